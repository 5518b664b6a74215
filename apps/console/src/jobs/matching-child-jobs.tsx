import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { Job, JobList } from '../api/types.js';
import { Card } from '../components/layout.js';
import { useLive } from '../live/use-live.js';
import { here } from '../shell/router.js';
import { findJobs } from './find-jobs.js';
import type { JobFilter } from './job-filter.js';
import { JobTable } from './job-table.js';

const MAX_SHOWN = 10;

/** Shows the first steps and items that a search for text finds, because the list of whole jobs leaves them out. */
export function MatchingChildJobs({ filter }: { filter: JobFilter }) {
  const urlOf = (pageToken: string) =>
    withQuery('/v1/jobs', { ...filter, childJobs: true, view: 'summary', pageSize: 50, pageToken });
  const { data } = useLive(urlOf(''), ['jobs'], {
    busyMs: 15_000,
    load: (stop) => findJobs((pageToken) => read<JobList>(urlOf(pageToken), stop), MAX_SHOWN, isChildJob),
  });
  if (data === undefined) return null;
  const { jobs, nextPageToken } = data;
  if (jobs.length === 0 && nextPageToken === '') return null;
  const link =
    jobs.length > 0 ? (
      <a href={withBase(here({ childJobs: true, pageToken: '' }))}>See all</a>
    ) : (
      <a href={withBase(here({ childJobs: true, sort: '', pageToken: nextPageToken }))}>Search older jobs</a>
    );
  return (
    <Card title="Matching steps and items" actions={link}>
      <JobTable jobs={jobs} empty="None so far. Older jobs may match." />
    </Card>
  );
}

function isChildJob({ parent }: Job): boolean {
  return parent !== undefined;
}
