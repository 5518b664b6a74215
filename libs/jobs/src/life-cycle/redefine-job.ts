import type { JobsState } from '../model/jobs-state.js';
import { FINAL_JOB_STATES } from '../model/records/jobs/job.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { Redefinition } from '../model/tables/jobs/job-table.js';

/**
 * Gives a job another definition. Every change of a spec goes through this function: a new priority, queue or delay, a
 * duplicate that replaces the job, and a corrected payload or retry. The caller reopens or touches a finished job afterwards.
 */
export function redefineJob(state: JobsState, job: JobEntry, redefinition: Redefinition): void {
  const { jobs, backlog, bundles } = state;
  // A finished job has no charge in the backlog, and uses no bundles.
  if (FINAL_JOB_STATES.has(job.state)) return jobs.redefine(job, redefinition);
  if (job.part === undefined) {
    bundles.retain(redefinition.shared.spec);
    bundles.release(job.spec);
  }
  backlog.remove(job);
  jobs.redefine(job, redefinition);
  backlog.add(job);
  jobs.touch(job);
}
