import { spawn } from 'node:child_process';
import { closeSync, openSync, renameSync, statSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { sleep } from '@synod/base';
import type { Logger, Timers } from '@synod/base';
import { guardArguments, type GuardArguments } from '../../shared/protocol/guard-arguments.js';
import { guardSocketPath, readJsonFile, type DataDirectory } from '../../shared/storage/data-directory.js';
import {
  encodeLine,
  GUARD_PROTOCOL_VERSION,
  LineReader,
  type AgentMessage,
  type AttemptEnding,
  type AttemptProcess,
  type AttemptSnapshot,
  type GuardMessage,
  type ReportTarget,
} from '../../shared/protocol/guard-protocol.js';
import { DeferredKeys } from '../base/deferred-keys.js';
import { errnoOf, messageOf } from '../../shared/platform/platform.js';
import { isSameProcess } from '../../shared/platform/process-table.js';
import { AgentError } from '../base/errors.js';

export interface GuardLinkOptions {
  readonly directory: DataDirectory;
  /** The path of the script that runs the guard, the separate process that supervises jobs. */
  readonly guardEntry: string;
  readonly guard: Omit<GuardArguments, 'data'>;
  readonly workerId: string;
  readonly incarnation: number;
  readonly target: ReportTarget;
}

export interface GuardListener {
  welcomed(attempts: readonly AttemptSnapshot[]): void;
  started(process: AttemptProcess): void;
  ended(key: string, ending: AttemptEnding): void;
}

/** How long to wait for the guard (the process that supervises jobs) to answer before treating it as broken. */
const WELCOME_TIMEOUT_MS = 5_000;

/** A guard that is too old puts the results of all attempts that have ended into its welcome, which is one line. */
const MAX_GUARD_LINE_BYTES = 256 * 1024 * 1024;

/** The initial delay before retrying after the guard (the process that supervises jobs) failed to start. */
const RETRY_MS = 250;
const MAX_RETRY_MS = 5_000;

/**
 * How many times a starting agent tries to start its guard (the process that supervises jobs). After that it gives up,
 * because the cause is probably a configuration error.
 */
const START_TRIES = 3;

const MAX_LOG_BYTES = 1024 * 1024;

/**
 * The agent's connection to its guard, the separate process that supervises its jobs. Connects to the running guard or
 * starts one, and reconnects when needed.
 */
export class GuardLink {
  #socket: Socket | undefined;
  #target: ReportTarget;
  #stopped = false;
  #features: ReadonlySet<string> = new Set();
  #welcome: (() => void) | undefined;
  readonly #forgotten: DeferredKeys;

  constructor(
    readonly options: GuardLinkOptions,
    readonly modules: { readonly timers: Timers; readonly log: Logger },
    readonly listener: GuardListener,
  ) {
    this.#target = options.target;
    this.#forgotten = new DeferredKeys(modules.timers, (keys) => this.#write({ type: 'forget', keys }));
  }

  /** Whether the agent is connected to its guard (the process that supervises jobs) and has completed the handshake. */
  get connected(): boolean {
    return this.#socket !== undefined;
  }

  /**
   * Whether the guard is too old to be given jobs. The agent still takes over the attempts that such a guard has, so
   * that they finish and are reported.
   */
  get isTooOld(): boolean {
    return this.connected && !this.#features.has('resultCopies');
  }

  /** Whether the guard passes its whole environment on to jobs, as a guard of version 0.8 does. */
  get leaksEnvironment(): boolean {
    return !this.#features.has('keepEnv');
  }

  /** Connects to the guard process, starting it if necessary. Throws `guardUnusable` if no guard can be started. */
  async start(): Promise<void> {
    await this.#obtain(START_TRIES);
  }

  /**
   * Sends a message to the guard (the process that supervises jobs). The message is dropped if no guard is connected.
   * A `forget` waits briefly for the next message, so that the guard wakes up once for both. Messages stay in order.
   */
  send(message: AgentMessage): void {
    if (message.type === 'forget') {
      for (const key of message.keys) this.#forgotten.add(key);
      return;
    }
    this.#socket?.cork();
    this.#forgotten.flush();
    this.#write(message);
    this.#socket?.uncork();
  }

  /** Tells the guard (the process that supervises jobs) which coordinators to notify if this agent dies. */
  setTarget(target: ReportTarget): void {
    this.#target = target;
    this.send({ type: 'target', target });
  }

  /**
   * Disconnects from the guard, the process that supervises jobs. `retire` makes the guard kill its jobs and exit.
   * `leave` keeps the guard and its jobs running, so that a restarted agent can reconnect.
   */
  async stop(how: 'leave' | 'retire'): Promise<void> {
    this.#stopped = true;
    this.#forgotten.flush();
    const socket = this.#socket;
    if (socket === undefined) return;
    const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
    if (how === 'retire') this.send({ type: 'retire' });
    // A guard process that is told to `retire` exits, which closes the socket. With `leave` the guard keeps running, so
    // the agent must close the socket itself.
    if (how === 'leave') socket.end();
    await Promise.race([closed, sleep(this.modules.timers, WELCOME_TIMEOUT_MS)]);
    socket.destroy();
  }

  #write(message: AgentMessage): void {
    this.#socket?.write(encodeLine(message));
  }

  async #obtain(maxTries: number): Promise<void> {
    for (let tries = 1; !this.#stopped; tries++) {
      try {
        return await this.#connect();
      } catch (error) {
        const code = errnoOf(error);
        if (code !== 'ENOENT' && code !== 'ECONNREFUSED') this.#replace(error);
      }
      try {
        await this.#spawn();
      } catch (error) {
        this.modules.log.error({ error: messageOf(error) }, 'the guard could not be started');
        if (tries >= maxTries) throw error;
        await sleep(this.modules.timers, Math.min(RETRY_MS * tries, MAX_RETRY_MS));
      }
    }
  }

  async #connect(): Promise<void> {
    const socket = await new Promise<Socket>((resolve, reject) => {
      const connection = connect(guardSocketPath(this.options.directory), () =>
        resolve(connection.off('error', reject)),
      );
      connection.once('error', reject);
    });
    const lines = new LineReader(MAX_GUARD_LINE_BYTES);
    const { workerId, incarnation } = this.options;
    await new Promise<void>((resolve, reject) => {
      const cancel = this.modules.timers.after(WELCOME_TIMEOUT_MS, () =>
        reject(new Error('the guard does not answer')),
      );
      this.#welcome = () => {
        cancel();
        this.#socket = socket;
        resolve();
      };
      socket.on('error', () => undefined);
      socket.on('close', () => {
        cancel();
        reject(new Error('the guard closed the connection'));
        if (this.#socket === socket) this.#lost();
      });
      socket.on('data', (chunk) => {
        for (const line of lines.push(chunk)) this.#receive(JSON.parse(line) as GuardMessage, reject);
      });
      const hello = { version: GUARD_PROTOCOL_VERSION, workerId, incarnation, target: this.#target };
      socket.write(encodeLine({ type: 'hello', ...hello }));
    }).catch((error: unknown) => {
      socket.destroy();
      throw error;
    });
  }

  #receive(message: GuardMessage, refuse: (error: Error) => void): void {
    switch (message.type) {
      case 'welcome':
        this.#features = new Set(message.features ?? []);
        this.#welcome?.();
        this.modules.log.info({ guardPid: message.pid, attempts: message.attempts.length }, 'guard connected');
        return this.listener.welcomed(message.attempts);
      case 'started':
        return this.listener.started(message.process);
      case 'ended':
        return this.listener.ended(message.key, message.ending);
      case 'refused':
        return refuse(new AgentError({ code: 'guardUnusable', reason: message.code }, message.message));
    }
  }

  #lost(): void {
    this.#socket = undefined;
    // Drop the waiting `forget` like any other message. The next guard's welcome shows what it still has to forget.
    this.#forgotten.flush();
    if (this.#stopped) return;
    this.modules.log.warn({}, 'connection to the guard lost');
    // Never stop trying to reconnect to a guard (the process that supervises jobs). If the old guard died, its jobs may
    // still be running. The agent can clean them up only after it has connected to a new guard.
    void this.#obtain(Number.POSITIVE_INFINITY);
  }

  /**
   * Kills a guard (the process that supervises jobs) that is running but unusable, so that a new one can start. The
   * attempts that it supervised count as lost, and the agent later kills their processes.
   */
  #replace(error: unknown): void {
    const holder = readJsonFile(join(this.options.directory.guard, 'guard.lock')) as
      | { readonly pid: number; readonly identity: string }
      | undefined;
    this.modules.log.error({ error: messageOf(error), guardPid: holder?.pid }, 'the guard is unusable: replacing it');
    if (holder !== undefined && isSameProcess(holder.pid, holder.identity)) process.kill(holder.pid, 'SIGKILL');
  }

  async #spawn(): Promise<void> {
    const { directory, guardEntry, guard } = this.options;
    if ((statSync(directory.guardLog, { throwIfNoEntry: false })?.size ?? 0) > MAX_LOG_BYTES) {
      renameSync(directory.guardLog, `${directory.guardLog}.old`);
    }
    const log = openSync(directory.guardLog, 'a', 0o600);
    const child = spawn(process.execPath, [guardEntry, ...guardArguments({ data: directory.root, ...guard })], {
      stdio: ['ignore', 'pipe', log],
      detached: true,
    });
    closeSync(log);
    child.unref();
    const { stdout } = child;
    await new Promise<void>((resolve, reject) => {
      // Wait until the new guard process prints a line, which means that it is ready. If it exits with status 75
      // instead, another guard is already running. That also counts as success, because the agent can connect to that
      // one.
      stdout?.once('data', () => resolve());
      child.once('error', reject);
      child.once('exit', (code) => {
        if (code === 75) return resolve();
        const message = `the guard ended with status ${code} when it started: see ${directory.guardLog}`;
        reject(new AgentError({ code: 'guardUnusable', reason: 'start' }, message));
      });
    });
    child.removeAllListeners();
    stdout?.destroy();
  }
}
