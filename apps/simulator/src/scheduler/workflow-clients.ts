import { jobSpecToWire } from '@synod/contracts';
import { FINAL_JOB_STATES } from '@synod/jobs';
import type { JobSpec, JobState } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import { randomArray, randomWorkflow } from './workflow-shapes.js';

export interface WorkflowClientModules {
  readonly random: SeededRandom;
  /** Sends a request, and retries until it gets a response. */
  readonly call: (method: 'submit' | 'cancel' | 'retryJob', request: unknown) => Promise<unknown>;
  readonly wait: (delayMs: number) => Promise<void>;
  readonly stateOf: (jobId: string) => string | undefined;
  readonly acknowledged: Set<string>;
  readonly isStopped: () => boolean;
}

const SMALL_ONES = 10;

/**
 * Submits one workflow with `steps` steps, plus several small workflows and arrays. Some of the small ones are
 * cancelled. Any that finishes without success before the clients stop is retried once.
 */
export async function runWorkflowClients(steps: number, modules: WorkflowClientModules): Promise<void> {
  const { random } = modules;
  const small = Array.from({ length: SMALL_ONES }, () =>
    random.chance(0.4) ? randomWorkflow(random, 20) : randomArray(random),
  );
  await Promise.all([randomWorkflow(random, steps), ...small].map((spec, number) => follow(spec, number, modules)));
}

async function follow(spec: JobSpec, number: number, modules: WorkflowClientModules): Promise<void> {
  const { random, call, wait, stateOf, isStopped } = modules;
  await wait(number * 1_000);
  const answer = await call('submit', { specs: [jobSpecToWire(spec)], idempotencyKey: `parent-${number}` });
  const [jobId = ''] = (answer as { readonly jobIds: readonly string[] }).jobIds;
  modules.acknowledged.add(jobId);
  await wait(random.between(0, 500));
  if (number > 0 && random.chance(0.3)) await call('cancel', { jobId, reason: 'simulated' });
  while (!isStopped() && !FINAL_JOB_STATES.has(stateOf(jobId) as JobState)) await wait(300);
  if (!isStopped() && stateOf(jobId) !== 'succeeded') await call('retryJob', { jobId });
}
