import type { ItemOutcome } from '../specs/workflow.js';
import { hasFinished, hasStarted, type TestJob } from './test-job.js';

// A cluster's rules for the steps with `allowFailure`.

/** Returns how many items of a finished step have failed with `allowFailure`, or 1 if a step without items has. */
export function allowedFailuresOf(step: TestJob): number {
  const { job, place, children } = step;
  if (!place?.step?.allowFailure || !hasFinished(step)) return 0;
  if (children !== undefined) return allowsFailedItems(step) ? unsuccessfulItems(step).length : 0;
  const wasStopped = job.cancelRequested && place.parent.job.cancelRequested && !place.step.always;
  if (hasItems(step) || wasStopped) return 0;
  return job.state === 'JOB_STATE_FAILED' || (job.state === 'JOB_STATE_CANCELLED' && hasStarted(step)) ? 1 : 0;
}

/** Whether the workflow goes on whatever the items of this step have done. Call it after all of them have finished. */
export function allowsFailedItems(step: TestJob): boolean {
  const { job, spec, place, children } = step;
  if (!place?.step?.allowFailure || children === undefined || job.cancelRequested) return false;
  return unsuccessfulItems(step).length < (spec.array?.maxFailed || Infinity);
}

/** Returns the list that later steps receive as `NAME.outcomes`. */
export function outcomesText({ children = [] }: TestJob): string {
  const outcomes = children.map((task, index) => ({ index, item: task.place?.item, state: outcomeOf(task) }));
  return JSON.stringify(outcomes);
}

function outcomeOf(task: TestJob): ItemOutcome['state'] {
  if (hasSucceeded(task)) return 'succeeded';
  if (task.job.skipped) return 'skipped';
  return task.job.state === 'JOB_STATE_CANCELLED' ? 'cancelled' : 'failed';
}

export function hasItems({ spec, place }: TestJob): boolean {
  return Boolean(place?.step?.forEach || place?.step?.items.length || spec.array);
}

export function hasSucceeded({ job }: TestJob): boolean {
  return job.state === 'JOB_STATE_SUCCEEDED';
}

function unsuccessfulItems({ children = [] }: TestJob): readonly TestJob[] {
  return children.filter((item) => !hasSucceeded(item) && !item.job.skipped);
}
