import { jobSpecToWire } from '@synod/contracts';
import { FINAL_JOB_STATES } from '@synod/jobs';
import type { JobSpec, JobState } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import { NESTING_MAX_LEVELS } from '@synod/wire';
import { longLoop, nestedLoops, randomArray, randomWorkflow } from './workflow-shapes.js';

export interface WorkflowClientModules {
  readonly random: SeededRandom;
  /** Sends a request, and retries until it gets a response. */
  readonly call: (method: 'submit' | 'cancel' | 'retryJob', request: unknown) => Promise<unknown>;
  readonly wait: (delayMs: number) => Promise<void>;
  readonly stateOf: (jobId: string) => string | undefined;
  readonly hasSucceededItem: (jobId: string) => boolean;
  readonly acknowledged: Set<string>;
  readonly isStopped: () => boolean;
}

interface Run {
  readonly spec: JobSpec;
  readonly cancel: 'never' | 'soon' | 'withinLoop';
}

const SMALL_ONES = 10;
const LONG_LOOPS = 2;
const NESTED_ONES = 3;

/**
 * Submits one workflow with `steps` steps, plus several small workflows and arrays. Some of the small ones are
 * cancelled, and so are a few workflows in the middle of a long loop. Nested workflows fail, are cancelled and time out.
 * Any that finishes without success before the clients stop is retried once.
 */
export async function runWorkflowClients(steps: number, modules: WorkflowClientModules): Promise<void> {
  const { random } = modules;
  const small = Array.from({ length: SMALL_ONES }, () =>
    random.chance(0.4) ? randomWorkflow(random, 20) : randomArray(random),
  );
  const runs: readonly Run[] = [
    { spec: randomWorkflow(random, steps), cancel: 'never' },
    ...Array.from({ length: LONG_LOOPS }, (): Run => ({ spec: longLoop(random), cancel: 'withinLoop' })),
    ...nestedRuns(random),
    ...small.map((spec): Run => ({ spec, cancel: random.chance(0.3) ? 'soon' : 'never' })),
  ];
  await Promise.all(runs.map((run, number) => follow(run, number, modules)));
}

function nestedRuns(random: SeededRandom): readonly Run[] {
  const tangled = Array.from({ length: NESTED_ONES }, () => randomWorkflow(random, 6, NESTING_MAX_LEVELS));
  return [
    { spec: nestedLoops(random), cancel: 'withinLoop' },
    { spec: nestedLoops(random, random.integer(0, NESTING_MAX_LEVELS)), cancel: 'never' },
    ...tangled.map((spec): Run => ({ spec, cancel: random.chance(0.3) ? 'soon' : 'never' })),
  ];
}

async function follow({ spec, cancel }: Run, number: number, modules: WorkflowClientModules): Promise<void> {
  const { random, call, wait, stateOf, isStopped } = modules;
  await wait(number * 700);
  const answer = await call('submit', { specs: [jobSpecToWire(spec)], idempotencyKey: `parent-${number}` });
  const [jobId = ''] = (answer as { readonly jobIds: readonly string[] }).jobIds;
  modules.acknowledged.add(jobId);
  const isOver = () => isStopped() || FINAL_JOB_STATES.has(stateOf(jobId) as JobState);
  await wait(random.between(0, 500));
  if (cancel === 'withinLoop') while (!isOver() && !modules.hasSucceededItem(jobId)) await wait(100);
  if (cancel !== 'never') await call('cancel', { jobId, reason: 'simulated' });
  while (!isOver()) await wait(300);
  if (!isStopped() && stateOf(jobId) !== 'succeeded') await call('retryJob', { jobId });
}
