// A step is recorded only when it ends, so a journal doesn't show a step whose attempt was cut short. `patched` must know
// of such a step, or new code would repeat its work under another name and key.
import { journalScopeOf } from '../../life-cycle/journal-scope.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { AttemptEnd } from '../../model/records/jobs/job.js';
import { mayHideStep } from '../../model/records/journals/inferred-catches.js';
import { MAX_KEPT_ATTEMPTS } from '../../model/records/options.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import type { ActiveAttempt } from '../../model/storage/attempt-entry.js';
import type { Parents } from '../../model/tables/jobs/parents.js';
import { lastRetryInScope } from './retry-stamp.js';

/** Whether an earlier attempt may have run a step after the last outcome that the job's journal has recorded. */
export function mayHaveUnrecordedStep({ jobs, parents }: JobsState, active: ActiveAttempt): boolean {
  const { jobId, attempt, part } = active;
  if (attempt === 1 && !isRerun(parents, part)) return false;
  const job = jobs.peek(jobId);
  if (job === undefined) return false;

  // A retry that gives the steps new keys asks for their work to be done again.
  const newKeysAtMs = lastRetryInScope(journalScopeOf(parents, job));
  for (const { attempt: number, assignedAtMs, end } of job.attempts.toReversed()) {
    if (end === undefined) continue;
    if (assignedAtMs < newKeysAtMs) return false;
    if (end.restarted || end.suspendedOn !== undefined) return false;
    const steps = job.journal?.entries.filter((entry) => entry.kind === 'step' && entry.attempt === number) ?? [];
    if (mayHaveLostStep(end) || steps.some(({ state }) => state === 'interrupted')) return true;
    if (steps.length > 0) return false;
  }

  // The record lacks the job's oldest attempts, and those of a child's earlier job.
  if (job.attempts.length >= MAX_KEPT_ATTEMPTS && job.lostAttempts + job.drainedAttempts > 0) return true;
  return part !== undefined && isRerun(parents, part) && newKeysAtMs < lastRetryAbove(parents, part);
}

/** A step's result is also lost if it can't be stored. */
function mayHaveLostStep(end: AttemptEnd): boolean {
  return mayHideStep(end) || end.waitsForValueStore === true || end.errorType === 'DurableStepError';
}

/** Whether a child may have had an earlier job. A large array doesn't remember that for each of its tasks. */
function isRerun(parents: Parents, part: ChildPlace | undefined): boolean {
  if (part?.previous !== undefined) return true;
  return part?.quiet === true && lastRetryAbove(parents, part) > 0;
}

/** Returns the time of the last retry of the workflows and arrays that contain a child job, or 0. */
function lastRetryAbove(parents: Parents, place: ChildPlace): number {
  const { retriedAtMs, part } = parents.of(place);
  return part === undefined ? retriedAtMs : Math.max(retriedAtMs, lastRetryAbove(parents, part));
}
