import { redefineJob } from '../../life-cycle/redefine-job.js';
import { reservationsOfJob } from '../../life-cycle/reserved-keys.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { isParent } from '../../model/records/jobs/is-parent.js';
import { waitProperties } from '../../model/records/jobs/wait-reasons.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { hasUniqueKey } from '../../model/tables/jobs/unique-keys.js';
import { isAlias } from '../../model/records/jobs/key-reservation.js';
import { endWait, releaseUniqueKey } from '../../life-cycle/end-wait.js';

/** False if more depends on the job's key than the merging of duplicates: a reservation, messages or child jobs. */
export function mayGiveUpKey(state: JobsState, job: JobEntry): boolean {
  const { spec } = job;
  if (isParent(spec) || spec.consumer || job.journal !== undefined) return false;
  return spec.uniqueForMs === undefined && reservationsOfJob(state, job.jobId).every(isAlias);
}

/** Gives the job the duplicate policy `allow`. It no longer waits for its key, and no other job waits for it. */
export function giveUpKey(state: JobsState, entry: EntryContext, job: JobEntry): void {
  const { terms: before } = job;
  if (!hasUniqueKey(before)) return;
  const { maxDelayMs: _, ...spec } = job.spec;
  const shared = state.specs.share(Object.assign(spec, { onDuplicate: 'allow' as const }));
  redefineJob(state, job, { shared, keepsPlace: job.activeAttempt !== undefined });
  if (job.waitReason === 'stoppedHandler' || waitProperties(job.waitReason).waitsOnlyForKey) endWait(state, entry, job);
  releaseUniqueKey(state, entry, before);
}
