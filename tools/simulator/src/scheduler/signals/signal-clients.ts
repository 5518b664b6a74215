import { jobSpecToWire } from '@synod/contracts';
import { FINAL_JOB_STATES } from '@synod/jobs';
import type { InnerSpec, JobSpec, JobState, Step } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import type { WireSignalJobResponse } from '@synod/wire';
import type { SchedulerChecker } from '../checker.js';
import { commandLine } from '../workers/process-table.js';
import { PLAIN } from '../workflows/workflow-shapes.js';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';

export interface SignalClientModules {
  readonly random: SeededRandom;
  readonly checker: SchedulerChecker;
  /** Sends a request until it gets a response. Returns undefined if it is refused for one of `refusals`. */
  readonly call: (
    method: 'submit' | 'cancel' | 'retryJob' | 'signalJob',
    request: unknown,
    refusals: readonly string[],
  ) => Promise<unknown>;
  readonly wait: (delayMs: number) => Promise<void>;
  readonly event: CountEvent;
  readonly acknowledged: Set<string>;
  readonly isStopped: () => boolean;
}

const BEHAVIOURS = ['early', 'onTime', 'late', 'never', 'earlyThenCancel'] as const;
const SIGNAL_REFUSALS = ['SIGNAL_CONFLICT', 'SIGNAL_TOO_LATE'];
const PLAN_MS = 600;

/**
 * Submits `count` workflows that wait for an approval, spread over `spanMs`. Each is signalled early, on time, late or
 * never. Signals are repeated and contradicted, and the first request is sent once more after a retry.
 */
export async function runSignalClients(count: number, spanMs: number, modules: SignalClientModules): Promise<void> {
  await Promise.all(Array.from({ length: count }, (_, number) => follow(number, (number * spanMs) / count, modules)));
}

async function follow(number: number, startMs: number, modules: SignalClientModules): Promise<void> {
  const { random, checker, call, wait, isStopped } = modules;
  const behaviour = BEHAVIOURS[number % BEHAVIOURS.length];
  const timeoutMs = random.integer(1_000, 4_000);
  await wait(startMs);
  if (isStopped()) return;
  const submission = { specs: [jobSpecToWire(deployment(timeoutMs))], idempotencyKey: `approval-${number}` };
  const [jobId = ''] = ((await call('submit', submission, [])) as { readonly jobIds: readonly string[] }).jobIds;
  modules.acknowledged.add(jobId);

  const rows = random.integer(0, 3);
  const data = JSON.stringify({ rows, files: ['a', 'b', 'c'].slice(0, rows) });
  const signal = { data, reject: random.chance(0.35), idempotencyKey: 'first' };
  if (behaviour === 'onTime') await wait(PLAN_MS + random.between(0, timeoutMs));
  if (behaviour === 'late') await wait(PLAN_MS + timeoutMs + random.between(0, 2_000));
  const isAccepted = behaviour !== 'never' && (await give(jobId, signal, SIGNAL_REFUSALS, modules));
  if (isAccepted) {
    await give(jobId, { ...signal, idempotencyKey: '' }, [], modules);
    await give(jobId, { ...signal, reject: !signal.reject }, SIGNAL_REFUSALS, modules);
  }
  if (behaviour === 'earlyThenCancel') await call('cancel', { jobId, reason: 'simulated' }, []);

  const stateOf = () => checker.stateOf(jobId) as JobState;
  while (!isStopped() && !FINAL_JOB_STATES.has(stateOf())) await wait(200);
  if (isStopped() || stateOf() === 'succeeded') return;
  await call('retryJob', { jobId }, ['JOB_STATE_UNFIT']);
  if (isAccepted) await give(jobId, signal, SIGNAL_REFUSALS, modules);
  await wait(random.between(0, PLAN_MS + timeoutMs));
  if (random.chance(0.5))
    await give(jobId, { data, reject: false, idempotencyKey: 'second' }, SIGNAL_REFUSALS, modules);
}

/** Gives a signal, and returns whether it was acknowledged. */
async function give(
  jobId: string,
  signal: { readonly data: string; readonly reject: boolean; readonly idempotencyKey: string },
  refusals: readonly string[],
  { call, checker, event }: SignalClientModules,
): Promise<boolean> {
  const answer = await call('signalJob', { jobId: `${jobId}.approve`, ...signal }, refusals);
  if (answer === undefined) {
    event('signalRefused');
    return false;
  }
  const isInLog = checker.workflows.signals.some(
    (accepted) => accepted.jobId === jobId && accepted.rejected === signal.reject && accepted.data === signal.data,
  );
  expectThat(isInLog, 'an acknowledged signal was accepted', jobId);
  if ((answer as WireSignalJobResponse).outcome === 'SIGNAL_OUTCOME_REPEATED') event('signalRepeated');
  return true;
}

function deployment(timeoutMs: number): JobSpec {
  const approval: InnerSpec = { ...PLAIN, queue: 'default', task: { kind: 'wait', prompt: 'Apply?', timeoutMs } };
  const approved = { approve: 'succeeded' };
  const steps: Step[] = [
    { name: 'plan', needs: {}, job: command(PLAN_MS) },
    { name: 'approve', needs: { plan: 'succeeded' }, job: approval },
    { name: 'apply', needs: approved, when: 'approve.rows > 1', job: command(50) },
    { name: 'send', needs: approved, forEach: 'approve.files', job: command(50) },
  ];
  return { ...PLAIN, queue: 'default', task: { kind: 'workflow', steps } };
}

function command(workMs: number): InnerSpec {
  const args = [...commandLine(workMs, 0, false), '{}'];
  return {
    ...PLAIN,
    queue: 'default',
    task: { kind: 'exec', command: 'simulated', args, env: {}, cwd: '', stdin: '', user: '' },
  };
}
