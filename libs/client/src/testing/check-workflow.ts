import type { WireJobSpec, WireStep } from '@synod/wire';
import { clientError, type SynodClientError } from '../errors.js';

/** The largest array that a test client runs. The limit is low because the client creates all tasks at once. */
const MAX_ARRAY_SIZE = 10_000;

/**
 * Refuses a job, a workflow or an array that a test client can't run as a cluster would.
 * @throws SynodClientError `unimplemented`
 */
export function checkChildJobs(spec: WireJobSpec): void {
  if (spec.alias) throw needsCluster('a job with an alias');
  if (spec.broadcast) throw needsCluster('a broadcast');
  if (spec.array && !spec.handler) throw needsCluster('an array without a handler');
  if ((spec.array?.size ?? 0) > MAX_ARRAY_SIZE) throw needsCluster(`an array of more than ${MAX_ARRAY_SIZE} tasks`);
  if (spec.workflow) checkSteps(spec.workflow.steps);
  if (spec.onFailure) checkChildJobs(spec.onFailure);
}

/** Returns what a step waits for. The step that its `forEach` reads is among them. */
export function needsOf({ needs, forEach }: WireStep, steps: readonly WireStep[]): Readonly<Record<string, string>> {
  const [source = ''] = forEach.split('.');
  const readsParameter = source === 'params' && !steps.some(({ name }) => name === source);
  return source === '' || readsParameter ? needs : { [source]: 'succeeded', ...needs };
}

function checkSteps(steps: readonly WireStep[]): void {
  for (const { name, job, when, needs } of steps) {
    if (job?.workflow) throw needsCluster(`the step ${name}, which is a nested workflow`);
    if (!job?.handler) throw needsCluster(`the step ${name}, which has no handler`);
    if (when !== '') throw needsCluster(`the step ${name}, which has \`when\``);
    if (Object.values(needs).includes('watched')) throw needsCluster(`the step ${name}, which watches another step`);
    checkChildJobs(job);
  }
}

export function needsCluster(what: string): SynodClientError {
  return clientError('unimplemented', `a TestClient can't run ${what}: use synod dev`);
}
