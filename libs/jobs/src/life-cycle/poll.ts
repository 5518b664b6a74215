import { assert } from '@synod/base';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import type { AttemptEnd } from '../model/records/jobs/job.js';
import { timeoutText } from '../model/records/jobs/timeout-text.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { beginSnooze } from './snooze.js';
import { isStopping } from '../model/records/jobs/phase.js';
import { closeActiveAttempt } from './close-attempt.js';
import { finishAttempt } from './finish-attempt.js';
import { finishJob } from './finish-job.js';

/**
 * Ends the active attempt of a job that polls, after that check has answered "not yet" with `answer`. The job snoozes
 * until its next check, or fails if its deadline has passed.
 *
 * Only a check ends a poll, and never a timer. So a job whose deadline passed during an outage, or while no worker was
 * free, still finds the data that has arrived meanwhile.
 */
export function finishCheck(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  end: AttemptEnd,
  answer: string,
  finishedAtMs = entry.timeMs,
): void {
  const { poll } = job.terms;
  const attempt = job.activeAttempt;
  assert(poll !== undefined && attempt !== undefined, 'a check is an attempt of a job that polls', () => job.jobId);
  if (isStopping(job)) {
    const message = `not yet (${answer}), and the job was being cancelled`;
    return finishAttempt(state, entry, job, { ...end, outcome: 'cancelled', message }, finishedAtMs);
  }

  const checks = (job.polling?.checks ?? 0) + 1;
  const deadlineMs = job.polling?.deadlineMs ?? attempt.assignedAtMs + poll.timeoutMs;
  job.polling = { checks, deadlineMs };
  if (entry.timeMs >= deadlineMs) {
    const checksText = checks === 1 ? '1 check' : `${checks} checks`;
    const message = `gave up polling after ${timeoutText(poll.timeoutMs)} and ${checksText}: still not yet (${answer})`;
    closeActiveAttempt(
      state,
      entry,
      job,
      { ...end, outcome: 'timedOut', errorType: 'PollTimedOut', message },
      finishedAtMs,
    );
    return finishJob(state, entry, job, 'failed');
  }

  // The check has worked. Without this reset, a few unrelated mishaps in the course of days would end the job.
  job.failedAttempts = 0;
  job.lostAttempts = 0;
  job.drainedAttempts = 0;
  const snoozeMs = Math.min(poll.everyMs, deadlineMs - entry.timeMs);
  beginSnooze(state, entry, job, { ...end, snoozeMs, message: `not yet (${answer})` }, finishedAtMs);
}
