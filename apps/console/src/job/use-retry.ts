import { createContext } from 'preact';
import { path } from '../api/paths.js';
import { may } from '../api/session.js';
import type { Job } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { addressOf } from '../text/job-title.js';
import { hasEnded } from '../text/jobs.js';
import { retryObstacleOf, type RetryObstacle } from './retry-obstacle.js';

export interface Retry {
  /** The outermost job, which a retry reopens. Set only if the page's job can be retried now, by this user. */
  readonly run?: Job;
  /** Set if the user may retry, but the cluster would refuse. */
  readonly obstacle?: RetryObstacle;
}

/** Tells all retry buttons of a job's page whether they can work. */
export const RetryContext = createContext<Retry>({});

/** Finds out whether a job can be retried. For a finished child job, that takes a look at its outermost job. */
export function useRetry(job: Job | undefined): Retry {
  const needsRun = job?.parent !== undefined && hasEnded(job) && may('retryJob');
  const [runId = ''] = needsRun ? addressOf(job).split('.') : [];
  const outer = useLive<Job>(needsRun ? path`/v1/jobs/${runId}` : undefined, ['jobs']);
  const run = needsRun ? outer.data : job;
  if (job === undefined || run === undefined || !may('retryJob', run.spec?.queue)) return {};
  const obstacle = retryObstacleOf(job, run);
  return obstacle === undefined ? { run } : { obstacle };
}
