import { path } from '../api/paths.js';
import type { Job } from '../api/types.js';
import type { Crumb } from '../components/breadcrumbs.js';
import { useLive } from '../live/use-live.js';
import { jobDetails, jobName, jobTitle } from '../text/job-title.js';

/** Loads the workflow or array that a job belongs to. It is not kept up to date, because only its name is shown. */
export function useParent(job: Job | undefined): Job | undefined {
  return useLive<Job>(job?.parent && path`/v1/jobs/${job.parent}`, [], { idleMs: Infinity }).data;
}

/** The breadcrumbs of a job: its schedule or the list of jobs, then its workflow and its array. */
export function useJobCrumbs(job: Job | undefined): Crumb[] {
  const parent = useParent(job);
  const grandparent = useParent(parent);
  const ancestors = [grandparent, parent].filter((it) => it !== undefined);
  const scheduleId = (ancestors[0] ?? job)?.scheduleId;
  const sections = scheduleId
    ? [
        { label: 'Schedules', to: '/schedules' },
        { label: scheduleId, to: path`/schedules/${scheduleId}` },
      ]
    : [{ label: 'Jobs', to: '/jobs' }];
  return [...sections, ...ancestors.map((it) => ({ label: crumbLabel(it), to: path`/jobs/${it.jobId}` }))];
}

/** Omits what the previous crumb already says: the schedule's name for a run, and the run's date for a step. */
function crumbLabel(job: Job): string {
  if (job.parent) return jobName(job);
  return jobName(job) === job.scheduleId ? jobDetails(job) || 'run' : jobTitle(job);
}
