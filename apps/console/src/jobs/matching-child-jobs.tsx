import { withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { JobList } from '../api/types.js';
import { Card } from '../components/layout.js';
import { useLive } from '../live/use-live.js';
import { here } from '../shell/router.js';
import type { JobFilter } from './job-filter.js';
import { JobTable } from './job-table.js';

const MAX_SHOWN = 10;

/** Shows the first steps and items that a search for text finds, because the list of whole jobs leaves them out. */
export function MatchingChildJobs({ filter }: { filter: JobFilter }) {
  const url = withQuery('/v1/jobs', { ...filter, childJobs: true, view: 'summary', pageSize: 50 });
  const { data } = useLive<JobList>(url, ['jobs'], { busyMs: 15_000 });
  const children = data?.jobs.filter(({ parent }) => parent !== undefined) ?? [];
  if (children.length === 0) return null;
  const all = <a href={withBase(here({ childJobs: true, pageToken: '' }))}>See all</a>;
  return (
    <Card title="Matching steps and items" actions={all}>
      <JobTable jobs={children.slice(0, MAX_SHOWN)} empty="" />
    </Card>
  );
}
