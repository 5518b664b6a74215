import type { EntryContext } from '../model/entry-context.js';
import { emitJobEvent } from '../model/entry-context.js';
import type { JobsState } from '../model/jobs-state.js';
import { moveSleep } from './journal-waits.js';
import { redefineJob } from './redefine-job.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { waitProperties } from '../model/records/jobs/wait-reasons.js';
import { waitUntil } from './begin-wait.js';
import { resumeJob } from './make-ready.js';

/**
 * Makes a waiting or ready job start `delayMs` from now, in place of its earlier delay, its sleep or the wait for its
 * next retry. A job that waits for earlier jobs of its schedule or unique key keeps waiting for them too.
 */
export function changeDelay(state: JobsState, entry: EntryContext, job: JobEntry, delayMs: number): void {
  if (job.waitReason === 'sleep' || job.waitReason === 'stepBackOff') return moveSleep(state, entry, job, delayMs);
  // A spec's `delayMs` counts from the submission, so the new start is stored as a point in time.
  const { delayMs: _, ...spec } = job.spec;
  const runAtMs = entry.timeMs + delayMs;
  redefineJob(state, job, { shared: state.specs.share({ ...spec, runAtMs }) });
  emitJobEvent(entry, job, { type: 'jobChanged', jobId: job.jobId, priority: job.priority, queue: spec.queue });
  const { outlastsNewDelay, endTime } = waitProperties(job.waitReason);
  if (outlastsNewDelay) return;
  entry.transitions?.note(job, 'reschedule');
  const reason = endTime === 'never' ? undefined : job.waitReason;
  if (delayMs > 0) waitUntil(state, entry, job, reason ?? 'delay', runAtMs);
  else if (job.state === 'waiting') resumeJob(state, entry, job);
}
