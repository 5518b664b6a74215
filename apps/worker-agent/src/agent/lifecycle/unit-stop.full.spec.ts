import { eventually, exitOf, fileText, isGroupAlive } from '../../shared/platform/process.spec-support.js';
import type { FakeCoordinator } from '../session/fake-coordinator.spec-support.js';
import {
  endAll,
  FOREVER,
  guardPid,
  processOf,
  startAgent,
  startCoordinator,
  startUsable,
  stop,
} from './agent.spec-support.js';
import type { UsableAgent } from './agent.spec-support.js';

afterAll(endAll);

/** Commands that each die of SIGTERM in a different way. */
const BY_SIGTERM = [
  'echo up; exec sleep 600',
  'echo up; sleep 600; echo never',
  'echo up; sleep 600 | cat',
  'set -e; (echo up; exec sleep 600); echo never',
  'trap "exit 143" TERM; echo up; while :; do sleep 0.05; done',
];
/**
 * Job commands that catch SIGTERM and exit with status 1 or 0, which looks like an ordinary end. The guard (the jobs'
 * parent process) can recognize a shutdown as the cause only if it receives SIGTERM too.
 */
const BY_CHOICE = [1, 0].map((status) => `trap "exit ${status}" TERM; echo up; while :; do sleep 0.05; done`);

interface Unit extends UsableAgent {
  readonly only: FakeCoordinator;
  readonly jobIds: readonly string[];
  readonly guard: number;
  /** Process groups of the jobs. */
  readonly groups: readonly number[];
}

/**
 * Starts an agent with some running jobs. Together they imitate a systemd unit: when systemd stops a unit, it signals
 * all of the unit's processes.
 */
async function unit(mode: string, scripts: readonly string[], jobs: number): Promise<Unit> {
  const only = await startCoordinator();
  const usable = await startUsable([only], [`--on-stop=${mode}`, `--capacity=${jobs}`, '--restart-grace=500ms']);
  const { session, data } = usable;
  const jobIds = Array.from({ length: jobs }, (_, job) => `job${job}`);
  jobIds.forEach((id, job) => session.assign(id, job + 1, scripts[job % scripts.length] ?? ''));
  const processes = await Promise.all(jobIds.map((id) => processOf(data, id)));
  await eventually('all jobs are up', () =>
    jobIds.every((id) => fileText(`${data}/attempts/${id}.1/stdout.0`) === 'up\n'),
  );
  return { ...usable, only, jobIds, guard: guardPid(data), groups: processes.map(({ pid }) => pid) };
}

function signalJobs({ groups }: Unit, signal: NodeJS.Signals): void {
  for (const group of groups) if (isGroupAlive(group, false)) process.kill(-group, signal);
}

/** The distinct outcomes of these jobs, as reported by the agent or, after its exit, by the guard. */
async function outcomes({ only, jobIds }: Unit): Promise<string[]> {
  const outcome = (id: string): string | undefined => {
    const reported = only.reportsOf(id).find((it) => it.end !== null)?.end?.outcome;
    const ended = only.guardsEnded.some((report) => report.ended.some(({ jobId }) => jobId === id));
    return reported ?? (ended ? 'ATTEMPT_STATE_LOST' : undefined);
  };
  await eventually('the cluster knows of every end', () => jobIds.every((id) => outcome(id) !== undefined));
  return [...new Set(jobIds.map((id) => outcome(id) ?? ''))];
}

/**
 * Stops the jobs with SIGTERM first. Once they have ended, sends SIGTERM to the guard (the jobs' parent process) and
 * the agent. Returns the outcomes reported for the jobs.
 *
 * The guard must get its own SIGTERM within 2 s, or it reports the killed jobs as failed. A slow machine can miss that
 * window. So if a job was reported as failed and the guard was signalled more than 1 s after the jobs, the scenario is
 * repeated.
 */
async function outcomesWhenJobsGoFirst(mode: string): Promise<string[]> {
  const all = await unit(mode, BY_SIGTERM, BY_SIGTERM.length);
  const signalledMs = performance.now();
  signalJobs(all, 'SIGTERM');
  await eventually('all have ended', () => !all.groups.some((group) => isGroupAlive(group, true)));
  process.kill(all.guard, 'SIGTERM');
  const wasLate = performance.now() - signalledMs > 1_000;
  all.agent.process.kill('SIGTERM');
  expect(await exitOf(all.agent.process)).toEqual({ code: 0, signal: null });
  const reported = await outcomes(all);
  return wasLate && reported.includes('ATTEMPT_STATE_FAILED') ? outcomesWhenJobsGoFirst(mode) : reported;
}

/** Runs the check for all `--on-stop` modes concurrently, since each run mostly waits. */
function inEachMode(check: (mode: string) => Promise<void>): Promise<unknown> {
  return Promise.all(['end', 'drain', 'keep'].map(check));
}

describe('when a service manager signals agent, guard and jobs alike, no job fails or succeeds', () => {
  test('SIGTERM to all at once, in each mode of --on-stop', () =>
    inEachMode(async (mode) => {
      const all = await unit(mode, [...BY_SIGTERM, ...BY_CHOICE], 20);
      all.agent.process.kill('SIGTERM');
      process.kill(all.guard, 'SIGTERM');
      signalJobs(all, 'SIGTERM');
      expect(await exitOf(all.agent.process)).toEqual({ code: 0, signal: null });
      expect(await outcomes(all)).toEqual(['ATTEMPT_STATE_LOST']);
    }));

  test('SIGTERM to the jobs, and to guard and agent when all of them have ended', () =>
    inEachMode(async (mode) => {
      expect(await outcomesWhenJobsGoFirst(mode)).toEqual(['ATTEMPT_STATE_LOST']);
    }));

  test('SIGHUP to all at once, which stops neither agent nor guard', async () => {
    const all = await unit('end', ['echo up; exec sleep 600'], 2);
    signalJobs(all, 'SIGHUP');
    process.kill(all.guard, 'SIGHUP');
    all.agent.process.kill('SIGHUP');
    expect(await outcomes(all)).toEqual(['ATTEMPT_STATE_LOST']);
    all.session.assign('next', 3, 'exit 0');
    expect((await all.only.ended('next')).end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
    await stop(all.agent);
  });

  test('SIGTERM to an agent, and to guard and jobs while it drains; SIGKILL to what is left', async () => {
    const stubborn = `trap "" TERM; echo up; ${FOREVER}`;
    const all = await unit('drain', [...BY_SIGTERM, ...BY_CHOICE, stubborn], 8);
    all.agent.process.kill('SIGTERM');
    await eventually('it drains', () => all.session.draining !== undefined);
    process.kill(all.guard, 'SIGTERM');
    signalJobs(all, 'SIGTERM');
    await eventually('one is left', () => all.groups.filter((group) => isGroupAlive(group, true)).length === 1);
    signalJobs(all, 'SIGKILL');
    process.kill(all.guard, 'SIGKILL');
    await all.agent.kill();
    const next = startAgent(all.data, [all.only.address]);
    expect(await outcomes(all)).toEqual(['ATTEMPT_STATE_LOST']);
    await next.ready();
    await stop(next);
  });
});
