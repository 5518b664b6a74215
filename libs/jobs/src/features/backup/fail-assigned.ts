import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import type { AssignedJob } from '../../model/tables/hold-row.js';
import { failParent } from '../../life-cycle/end-parent.js';
import { failJob } from '../../life-cycle/finish-job.js';

export const RECOVERED =
  'recovered: an omitted log entry may have started it, and mode atMostOnce forbids to run it again';

/**
 * Fails a job that an omitted log entry may have assigned, if the job is `atMostOnce` and would otherwise start. Returns
 * whether it failed a job.
 */
export function failAssigned(state: JobsState, entry: EntryContext, { jobId, part }: AssignedJob): boolean {
  const job = state.jobs.find(jobId);
  if (job === undefined || FINAL_JOB_STATES.has(job.state)) return false;
  entry.subject = job;
  if (part === undefined) return job.terms.mode === 'atMostOnce' && failUnstarted(state, entry, job);
  if (!hasChildren(job) || part >= job.parts.states.size) return false;
  // The child may have got its job while the cluster was frozen, for example because another step was cancelled.
  const child = job.parts.live.get(part);
  if (child !== undefined) return failUnstarted(state, entry, child);
  if (job.parts.states.get(part) !== 'waiting') return false;
  job.parts.end(part, 'failed', RECOVERED);
  state.jobs.touch(job);
  state.parents.changed.add(job);
  return true;
}

function failUnstarted(state: JobsState, entry: EntryContext, job: JobEntry): boolean {
  if (job.activeAttempt !== undefined) return false;
  if (hasChildren(job) && job.state === 'running') {
    // This is a step with items. It cancels its items, and then fails.
    failParent(entry, job, RECOVERED);
    state.jobs.touch(job);
    state.parents.changed.add(job);
  } else {
    failJob(state, entry, job, RECOVERED);
  }
  return true;
}
