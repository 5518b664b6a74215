import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { StuckJobList } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';
import { jobTitle } from '../text/job-title.js';
import { childNoun } from './definition-steps.js';

const STUCK_PATH = '/v1/jobs:stuck';

export function useStuckJobs(): Live<StuckJobList> {
  return useLive(STUCK_PATH, ['jobs', 'queues', 'workers'], {
    busyMs: 15_000,
    load: (stop) => read<StuckJobList>(STUCK_PATH, stop),
  });
}

/** One sentence that links to a stuck workflow or array, and says what holds it back. */
export function StuckJob({ job, childJob, reason }: StuckJobList['jobs'][number]) {
  if (job === undefined) return null;
  const child = childJob?.slice(job.jobId.length + 1);
  return (
    <>
      <a href={withBase(path`/jobs/${job.jobId}`)}>{jobTitle(job)}</a> can’t{' '}
      {child ? `start ${childNoun(job)} ${child}` : 'continue'}: {reason}
    </>
  );
}
