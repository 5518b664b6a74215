import { assert } from '@synod/base';
import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { JOURNALS_V2_LEVEL } from '../model/records/feature-levels.js';
import type { AttemptEnd, AttemptOutcome } from '../model/records/jobs/job.js';
import type { Cause } from '../model/records/jobs/phase.js';
import { withInferredCatches } from '../model/records/journals/inferred-catches.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { supportsFeature } from '../services/placement/worker-features.js';
import { releasePod } from './attempt-pods.js';
import { releaseWorker } from './release-worker.js';
import { startParentOfPrefetched } from './start-attempt.js';

const CAUSE_OF_OUTCOME: Readonly<Record<AttemptOutcome, Cause>> = {
  succeeded: 'attemptSucceeded',
  failed: 'attemptFailed',
  timedOut: 'attemptFailed',
  cancelled: 'attemptCancelled',
  lost: 'attemptLost',
  snoozed: 'attemptSnoozed',
};

/** Ends the job's active attempt and frees its worker. The caller must move the job to its next state. */
export function closeActiveAttempt(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  finishedAtMs: number,
): void {
  const attempt = job.activeAttempt;
  assert(attempt !== undefined, 'an attempt ends once', () => job.jobId);
  entry.transitions?.note(job, CAUSE_OF_OUTCOME[end.outcome]);
  const { workerId, fencingToken } = attempt;
  startParentOfPrefetched(state, job, attempt);
  const worker = releaseWorker(state, job, attempt);
  state.backlog.countAttempts(job, -1);
  attempt.close(end, finishedAtMs);
  if (attempt.pod !== undefined) releasePod(state, worker, attempt.pod, entry.timeMs);
  if (job.journal !== undefined && state.featureLevel >= JOURNALS_V2_LEVEL) {
    const recordsCatches = supportsFeature(worker.description.labels, 'journalsV2');
    job.journal = withInferredCatches(job.journal, job.attempts, recordsCatches);
  }
  state.backlog.countAttempts(job, 1);
  if (job.leavesNoRecord) return;
  emitJobEvent(entry, job, {
    type: 'attemptFinished',
    jobId: job.jobId,
    attempt: attempt.attempt,
    fencingToken,
    workerId,
    end,
  });
}
