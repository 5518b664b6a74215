import type { ChildProcess } from 'node:child_process';
import { attemptDirectory, attemptKey, dataDirectory, readJsonFile } from '../../shared/storage/data-directory.js';
import type { AttemptProcess } from '../../shared/protocol/guard-protocol.js';
import { FakeCoordinator, type FakeSession } from '../session/fake-coordinator.spec-support.js';
import {
  bundleEntry,
  cleanUp,
  endLater,
  eventually,
  exitOf,
  startEntry,
  temporaryFolder,
  TOO_SLOW,
  withEnoughTime,
} from '../../shared/platform/process.spec-support.js';

let file: string | undefined;

/**
 * Bundles the agent and its helper process (the guard) into one folder, once per spec file. Returns the agent's path.
 */
export function agentFile(): string {
  if (file !== undefined) return file;
  const folder = temporaryFolder();
  bundleEntry('guard/main.ts', folder, 'guard.cjs');
  file = bundleEntry('agent/main.ts', folder, 'main.cjs');
  return file;
}

export interface RunningAgent {
  readonly process: ChildProcess;
  readonly data: string;
  log(): string;
  ready(): Promise<void>;
  /** Sends SIGKILL and resolves when the agent has exited. */
  kill(): Promise<void>;
}

/** Starts an agent. `by` is a command prefix that launches it, and must exec it. */
export function startAgent(
  data: string,
  addresses: readonly string[],
  flags: readonly string[] = [],
  by: readonly string[] = [],
): RunningAgent {
  const id = flags.some((flag) => flag.startsWith('--id=')) ? [] : ['--id=w1'];
  const known = addresses.length === 0 ? [] : [`--coordinators=${addresses.join(',')}`];
  const args = [...id, `--data=${data}`, ...known, ...flags];
  const child = startEntry(agentFile(), args, { by });
  let out = '';
  let log = '';
  child.stdout?.on('data', (chunk: Buffer) => (out += chunk.toString()));
  child.stderr?.on('data', (chunk: Buffer) => (log += chunk.toString()));
  return {
    process: child,
    data,
    log: () => log,
    ready: async () => {
      await eventually('the agent is ready', () => {
        if (child.exitCode !== null) throw new Error(`the agent ended with ${child.exitCode}: ${log}`);
        return out.includes('"ready":true');
      });
      endLater(guardPid(data));
    },
    kill: async () => {
      child.kill('SIGKILL');
      await exitOf(child);
    },
  };
}

export function guardPid(data: string): number {
  return (readJsonFile(`${dataDirectory(data).guard}/guard.lock`) as { pid: number }).pid;
}

/** Waits until the first attempt of a job has started, and returns that attempt's process. */
export async function processOf(data: string, jobId: string): Promise<AttemptProcess> {
  const { startedFile } = attemptDirectory(dataDirectory(data), attemptKey(jobId, 1));
  const started = await eventually(`${jobId} starts`, () => readJsonFile(startedFile) as AttemptProcess | undefined);
  endLater(started.pid, true);
  return started;
}

const coordinators: FakeCoordinator[] = [];

export async function startCoordinator(): Promise<FakeCoordinator> {
  const coordinator = await new FakeCoordinator().start();
  coordinators.push(coordinator);
  return coordinator;
}

/** Stops everything that the tests of a spec file have started. */
export function endAll(): void {
  for (const coordinator of coordinators) coordinator.kill();
  cleanUp();
}

/** A command that SIGTERM doesn't end. */
export const FOREVER = 'trap "" TERM; while :; do sleep 0.2; done';

/**
 * Starts a job that runs forever and has a short lease. If the coordinator stops answering heartbeats, the agent stops
 * the job within seconds. `coordinator` must use a short heartbeat interval. The counter in the job's fencing token is
 * between 10 and 20, so a test can choose a lower or higher token.
 */
export function startLeasedJob(coordinator: FakeCoordinator, data: string): Promise<AttemptProcess> {
  return withEnoughTime(3_000, async (lostAfterMs, round) => {
    const jobId = `leased${round}`;
    const { startedFile } = attemptDirectory(dataDirectory(data), attemptKey(jobId, 1));
    const hasEnded = (): boolean => coordinator.reportsOf(jobId).some((it) => it.end !== null);
    coordinator.assign(jobId, 10 + round, FOREVER, { lostAfterMs });
    await eventually(`${jobId} starts or is lost`, () => hasEnded() || readJsonFile(startedFile) !== undefined);
    return hasEnded() ? TOO_SLOW : processOf(data, jobId);
  });
}

export interface UsableAgent {
  readonly agent: RunningAgent;
  readonly session: FakeSession;
  readonly data: string;
}

/** Starts an agent and waits for its first session. */
export async function startUsable(at: readonly FakeCoordinator[], flags: readonly string[] = []): Promise<UsableAgent> {
  const data = temporaryFolder();
  const agent = startAgent(
    data,
    at.map((it) => it.address),
    flags,
  );
  await agent.ready();
  const session = await eventually('a session opens', () => at.flatMap((it) => it.sessions).find((it) => it.hello));
  return { agent, session, data };
}

/** Stops an agent with SIGTERM, as a service manager such as systemd does. */
export async function stop(agent: RunningAgent): Promise<void> {
  agent.process.kill('SIGTERM');
  expect(await exitOf(agent.process)).toEqual({ code: 0, signal: null });
}
