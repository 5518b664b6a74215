import type { JobsState } from '../model/jobs-state.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import type { SharedSpec } from '../model/storage/shared-specs.js';

/** Changes the queue, priority or start time of an unfinished job, and updates the backlog's charges. */
export function respecifyJob({ jobs, backlog }: JobsState, job: JobEntry, shared: SharedSpec): void {
  backlog.shared.count(job, -1);
  jobs.respecify(job, shared);
  backlog.shared.count(job, 1);
}
