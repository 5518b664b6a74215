import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { CliError, EXIT } from '../errors/failure.js';
import type { DevFiles } from './files.js';
import { portsOf, type DevOptions, type PlannedProcess } from './plan.js';

const CONSUL_TIMEOUT_MS = 3_000;
const POLL_INTERVAL_MS = 20;

/** Throws CliError `platformUnsupported` on Windows, which lacks the signals and process groups that Synod needs. */
export function checkPlatform(): void {
  if (process.platform !== 'win32') return;
  throw new CliError('platformUnsupported', 'on Windows, synod dev needs WSL. Run this command in a WSL terminal.');
}

/**
 * Returns the path of the built script (`main.cjs`) that a process of `synod dev` runs. Throws CliError `buildMissing`
 * if the script doesn't exist.
 */
export function mainOf({ app }: PlannedProcess, appsDir: string): string {
  const main = join(appsDir, app, 'main.cjs');
  if (existsSync(main)) return main;
  throw new CliError('buildMissing', `${main} is not there; build it with: npx nx build cli (or run npm start)`);
}

/**
 * Waits for the child processes of a killed `synod dev` to exit. They exit by themselves, but until then their ports
 * and directories can't be reused. Throws CliError `leftovers` if any is still running after `withinMs`.
 */
export async function awaitLeftovers(files: DevFiles, withinMs: number, signal: AbortSignal): Promise<void> {
  const giveUpAtMs = Date.now() + withinMs;
  let left = files.leftovers();
  while (left.length > 0 && Date.now() < giveUpAtMs && !signal.aborted) {
    await pause(POLL_INTERVAL_MS);
    left = files.leftovers();
  }
  if (left.length === 0 || signal.aborted) return;
  const names = left.map(({ id, pid }) => `${id} (pid ${pid})`).join(', ');
  const pids = left.map(({ pid }) => pid).join(' ');
  throw new CliError(
    'leftovers',
    `an earlier synod dev was killed and left ${names} running; stop them with: kill ${pids}`,
  );
}

/** Checks that all ports of the cluster are free. @throws CliError `portInUse` */
export async function checkPorts(options: DevOptions): Promise<void> {
  if (Math.max(...portsOf(options)) > 65_535)
    throw new CliError('portInUse', `--base-port ${options.basePort} is too high: ports end at 65535`, EXIT.usage);
  const free = await Promise.all(portsOf(options).map(async (port) => ({ port, problem: await bindProblem(port) })));
  const taken = free.filter(({ problem }) => problem !== undefined);
  const [first] = taken;
  if (first === undefined) return;
  const ports = taken.map(({ port }) => port).join(', ');
  const why = first.problem === 'EADDRINUSE' ? 'in use by another process' : `not to be had (${first.problem})`;
  throw new CliError('portInUse', `port ${ports} of 127.0.0.1 is ${why}; stop that, or choose another --base-port`);
}

function bindProblem(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(undefined)));
  });
}

/**
 * Checks that Consul is reachable, if the options select Consul for service discovery. Throws CliError `consulMissing`
 * if it is not.
 */
export async function checkConsul({ nodeStore, consul }: DevOptions): Promise<void> {
  if (nodeStore !== 'consul') return;
  const problem = await consulProblem(consul);
  if (problem === undefined) return;
  throw new CliError(
    'consulMissing',
    `no Consul answers at ${consul} (${problem}); start one (consul agent -dev), give its --consul, or use --node-store embedded`,
  );
}

async function consulProblem(consul: string): Promise<string | undefined> {
  try {
    const response = await fetch(new URL('/v1/status/leader', consul), {
      signal: AbortSignal.timeout(CONSUL_TIMEOUT_MS),
    });
    return response.ok ? undefined : `HTTP ${response.status}`;
  } catch (error) {
    const cause = error instanceof Error ? (error.cause as NodeJS.ErrnoException | undefined) : undefined;
    return cause?.code ?? (error instanceof Error ? error.name : String(error));
  }
}
