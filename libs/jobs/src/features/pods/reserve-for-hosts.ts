import { redefineJob } from '../../life-cycle/redefine-job.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { HOST_LABEL, podObstacle } from '../../services/placement/pod-fit.js';

/** Gives a ready job the label {@link HOST_LABEL} if no pod can run it. Returns whether the job has changed. */
export function reserveForHosts(state: JobsState, job: JobEntry): boolean {
  const { spec } = job;
  const { task, workerLabels } = spec;
  if (task.kind !== 'exec' || task.image === undefined || HOST_LABEL in workerLabels) return false;
  if (podObstacle(task) === undefined) return false;
  const shared = state.specs.share({ ...spec, workerLabels: { ...workerLabels, [HOST_LABEL]: '' } });
  redefineJob(state, job, { shared });
  return true;
}
