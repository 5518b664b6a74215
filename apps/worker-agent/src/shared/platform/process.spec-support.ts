import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { allPids, isSameProcess, livingProcesses, processIdentity, signalGroup } from './process-table.js';

const ROOT = join(__dirname, '../../../../..');

const folders: string[] = [];

/** Creates a temporary directory, which {@link cleanUp} removes. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'synod-agent-'));
  folders.push(folder);
  return folder;
}

const processes: { readonly pid: number; readonly identity: string; readonly group: boolean }[] = [];

/** Registers a process to be killed after the test. With `group`, its whole process group is killed. */
export function endLater(pid: number, group = false): void {
  processes.push({ pid, identity: processIdentity(pid), group });
}

export function cleanUp(): void {
  for (const { pid, identity, group } of processes.splice(0)) {
    if (isSameProcess(pid, identity)) process.kill(group ? -pid : pid, 'SIGKILL');
  }
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
}

/**
 * Bundles a source file with esbuild, as the real build does, so that a test can run it as a separate process. Returns
 * the bundle's path.
 */
export function bundleEntry(entry: string, folder: string, name: string): string {
  const file = join(folder, name);
  execFileSync(
    join(ROOT, 'node_modules/.bin/esbuild'),
    [
      join(__dirname, '../..', entry),
      '--bundle',
      '--platform=node',
      '--format=cjs',
      '--target=node20',
      `--outfile=${file}`,
      '--external:lmdb',
      '--external:@grpc/reflection',
      '--external:grpc-health-check',
      '--log-level=error',
    ],
    { stdio: ['ignore', 'ignore', 'inherit'] },
  );
  return file;
}

/**
 * Runs a bundled script in a new Node process. `options.by` is an optional command prefix that launches Node. The
 * script's imports are resolved from the workspace's `node_modules`.
 */
export function startEntry(
  file: string,
  args: readonly string[],
  options: { readonly detached?: boolean; readonly by?: readonly string[] } = {},
): ChildProcess {
  const [command = process.execPath, ...rest] = [...(options.by ?? []), process.execPath, file, ...args];
  const child = spawn(command, rest, {
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: options.detached ?? false,
    env: { ...process.env, NODE_PATH: join(ROOT, 'node_modules') },
  });
  if (child.pid !== undefined) endLater(child.pid);
  return child;
}

/**
 * Whether the process group has members. With `thorough`, zombies don't count: orphaned zombies stay forever on a host
 * whose init process doesn't reap them.
 */
export function isGroupAlive(group: number, thorough: boolean): boolean {
  if (!signalGroup(group, 0)) return false;
  const pids = thorough ? allPids() : [];
  return pids.length === 0 || livingProcesses(pids).some((it) => it.group === group);
}

/** Polls until the callback returns a value. `what` describes the awaited condition for the timeout error. */
export async function eventually<Value>(what: string, poll: () => Value | undefined | false): Promise<Value> {
  const giveUpAt = Date.now() + HANG_LIMIT_MS;
  for (;;) {
    const value = poll();
    if (value !== undefined && value !== false) return value;
    if (Date.now() > giveUpAt) throw new Error(`not within ${HANG_LIMIT_MS} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

/**
 * A test scenario returns this value if its set-up was too slow to finish within the time limit. {@link withEnoughTime}
 * then runs the scenario again with a longer limit.
 */
export const TOO_SLOW = Symbol('too slow');

/**
 * Runs a test scenario whose set-up must finish before a real time limit in another process. For example, a command may
 * have to install a signal handler before it times out. If the set-up was too slow, the scenario returns {@link
 * TOO_SLOW}, and is run again with twice the limit. A failed assertion is never retried.
 */
export async function withEnoughTime<Value>(
  firstLimitMs: number,
  scenario: (limitMs: number, round: number) => Promise<Value | typeof TOO_SLOW>,
): Promise<Value> {
  for (let round = 1, limitMs = firstLimitMs; limitMs <= HANG_LIMIT_MS; round += 1, limitMs *= 2) {
    const value = await scenario(limitMs, round);
    if (value !== TOO_SLOW) return value;
  }
  throw new Error(`the set-up of the scenario did not fit into any limit up to ${HANG_LIMIT_MS} ms`);
}

export function fileText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

export function exitOf(child: ChildProcess): Promise<{ code: number | null; signal: NodeJS.Signals | null }> {
  if (child.exitCode !== null || child.signalCode !== null) {
    return Promise.resolve({ code: child.exitCode, signal: child.signalCode });
  }
  return new Promise((resolve) => child.once('exit', (code, signal) => resolve({ code, signal })));
}
