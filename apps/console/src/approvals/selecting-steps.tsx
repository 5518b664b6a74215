import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job, JobList } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { WaitingJob } from './waiting-steps.js';

const MAX_SHOWN = 5;

/** Shows the child jobs that wait in a `select` with a signal. Their parent reports such jobs only as ready. */
export function SelectingSteps({ parent: { jobId, state, parts } }: { parent: Job }) {
  const url = withQuery('/v1/jobs', { parent: jobId, awaitingSignal: true, view: 'summary', pageSize: 50 });
  const { data } = useLive<JobList>(state === 'running' && parts?.ready ? url : undefined, ['jobs']);
  const selecting = data?.jobs.filter(({ waitReason }) => waitReason === 'select') ?? [];
  return (
    <>
      {selecting.slice(0, MAX_SHOWN).map((job) => (
        <WaitingJob key={job.jobId} job={job} isListed />
      ))}
      {selecting.length > MAX_SHOWN && <a href={withBase('/approvals')}>More jobs that wait for a signal</a>}
    </>
  );
}
