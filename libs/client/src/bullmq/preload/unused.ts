/* eslint-disable no-restricted-imports, no-restricted-syntax -- the preload watches its whole process (ADR 0100) */
// The preload can't see a copy of BullMQ inside a bundle, so it warns if it has seen none. Most processes that inherit
// NODE_OPTIONS only start the application or help it. Those warn only if they connect to something, which may be Redis.
import { subscribe } from 'node:diagnostics_channel';
import { Socket } from 'node:net';
import { isMainThread } from 'node:worker_threads';
import { processState } from '../process-state.js';

/** How long a program may take to load BullMQ. */
const START_TIME_MS = 5_000;
/** Set for the children of a process that has loaded BullMQ. */
const HELPER_VARIABLE = 'SYNOD_PARENT_HAS_BULLMQ';
/** Package managers, pm2 and Synod's own commands open connections, but are never the application. */
const TOOL = /[\\/](npm|npx|pnpm|pnpx|yarn|corepack|pm2|pm2-runtime|synod|synod-move)(-cli|-[\d.]+)?(\.[cm]?js)?$/;

export function excuseChildren(): void {
  process.env[HELPER_VARIABLE] = 'true';
}

/**
 * Warns once if the process has seen no copy of BullMQ. A running process warns when the start time is over and it has
 * opened a connection, so that a program that is slow to load its modules doesn't. Any other warns at its exit.
 */
export function warnIfUnused(): void {
  const program = process.argv[1] ?? process.execPath;
  if (!isMainThread || TOOL.test(program)) return;
  let isLauncherOrHelper = process.env[HELPER_VARIABLE] !== undefined;
  let hasConnected = false;
  let isStarting = true;
  let hasWarned = false;

  function check(): void {
    if (hasWarned || processState().hasSeenBullmq) return;
    hasWarned = true;
    warn(program);
  }

  subscribe('child_process', () => (isLauncherOrHelper = true));
  process.once('worker', () => (isLauncherOrHelper = true));
  // `connect` is wrapped because on Node 20, the diagnostics channel `net.client.socket` reports no TLS connections.
  const connect = Reflect.get(Socket.prototype, 'connect') as (...args: unknown[]) => Socket;
  Socket.prototype.connect = function (...args: unknown[]) {
    hasConnected = true;
    if (!isStarting) check();
    return connect.apply(this, args);
  };
  setTimeout(() => {
    isStarting = false;
    if (hasConnected) check();
  }, START_TIME_MS).unref();
  process.once('exit', () => {
    if (hasConnected || !isLauncherOrHelper) check();
  });
}

function warn(program: string): void {
  const warning = new Error(
    `@synod/client/bullmq/register has seen no BullMQ in ${program}. A copy that a bundle or Jest loads stays on ` +
      'Redis: leave bullmq out of the bundle, or call useSynod() there. Ignore this if the program has no queues.',
  );
  // `emitWarning` waits for the next tick, which never comes at the exit.
  process.emit('warning', Object.assign(warning, { name: 'SynodWarning', code: 'SYNOD_BULLMQ_NOT_SEEN' }));
}
