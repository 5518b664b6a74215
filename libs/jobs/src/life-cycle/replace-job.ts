import { emitJobEvent } from '../model/entry-context.js';
import type { EntryContext } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { isParent } from '../model/records/jobs/is-parent.js';
import { notBeforeMs } from '../model/records/jobs/job-times.js';
import type { JobSpec } from '../model/records/jobs/job.js';
import { waitProperties } from '../model/records/jobs/wait-reasons.js';
import { onlyMailbox } from '../model/records/journals/mailbox.js';
import { ChildrenEntry } from '../model/storage/children-entry.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { JobOrigin } from '../model/storage/job-origins.js';
import { waitForDelay } from './begin-wait.js';
import { resumeJob } from './make-ready.js';
import { redefineJob } from './redefine-job.js';
import { replaceJournal } from './replace-journal.js';
import { phaseOf } from '../model/records/jobs/phase.js';

/**
 * Gives a pending job a new spec and submitter. The job keeps its id, and with it its place in the queue. Call {@link
 * rescheduleReplaced} afterwards, or `beginJob` if the job is new.
 */
export function replaceJob(
  state: JobsState,
  entry: EntryContext,
  job: JobEntry,
  given: JobSpec,
  origin: JobOrigin,
): void {
  if (phaseOf(job) !== 'new') entry.transitions?.note(job, 'reschedule');
  const shared = state.specs.share(withStartTime(given, job, entry.timeMs));
  const { spec } = shared;
  // A workflow or array is never `ready`, because no worker runs it.
  if (job.state === 'ready' && isParent(spec)) state.jobs.move(job, 'waiting');
  // The new definition has its own deadlines for starting.
  job.postponedMs = 0;
  // Early signals were given to the earlier definition. Messages were sent to the key, so they stay.
  if (job.journal !== undefined) replaceJournal(state, job, onlyMailbox(job.journal));
  // A job that left its queue with every replacement could lose its key's turn each time.
  const keepsPlace =
    shared.classKey === state.specs.classify(job.specWithoutPackedPayload).classKey &&
    (spec.priority ?? 0) === job.priority &&
    spec.limitKey === job.terms.limitKey;
  const parts = isParent(spec) ? new ChildrenEntry(spec) : undefined;
  redefineJob(state, job, { shared, replacement: { origin, parts }, keepsPlace });
  emitJobEvent(entry, job, { type: 'jobChanged', jobId: job.jobId, priority: job.priority, queue: spec.queue });
}

/**
 * Returns a replacement's spec with its start as a point in time. A delay or a timeout for starting would otherwise
 * count from the job's first submission.
 */
function withStartTime(spec: JobSpec, job: JobEntry, nowMs: number): JobSpec {
  const { delayMs, ...rest } = spec;
  if ((delayMs ?? spec.runAtMs ?? spec.scheduleToStartTimeoutMs) === undefined) return spec;
  const latestMs = job.submittedAtMs + (spec.maxDelayMs ?? Infinity);
  const runAtMs = Math.max(nowMs, Math.min(notBeforeMs(spec, nowMs), latestMs));
  return Object.assign(rest, { runAtMs });
}

/** Makes a replaced job wait for its new start time, or go on if that has come. */
export function rescheduleReplaced(state: JobsState, entry: EntryContext, job: JobEntry): void {
  if (waitForDelay(state, entry, job)) return;
  if (job.state === 'waiting' && !waitProperties(job.waitReason).waitsOnlyForKey) resumeJob(state, entry, job);
}
