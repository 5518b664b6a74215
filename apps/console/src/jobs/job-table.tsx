import { path, withQuery, type Query } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job, JobList } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { Card, Loaded } from '../components/layout.js';
import { Ago, Badge, LinkTo } from '../components/marks.js';
import { RanFor } from '../components/ran-for.js';
import { Table, type Column } from '../components/table.js';
import { taskOf } from '../text/jobs.js';
import { number } from '../text/format.js';

const COLUMNS: readonly Column<Job>[] = [
  { title: 'State', variant: 'bare', cell: ({ state }) => <Badge word={state} /> },
  { title: 'Id', variant: 'extra', cell: ({ jobId }) => <span class="mono muted whole">{jobId}</span> },
  { title: 'Queue', cell: ({ spec }) => <span class="name">{spec?.queue || 'default'}</span> },
  {
    title: 'Schedule',
    variant: 'extra',
    cell: ({ scheduleId }) =>
      scheduleId && (
        <span class="name">
          <LinkTo section="schedules" id={scheduleId} />
        </span>
      ),
  },
  { title: 'Worker', variant: 'extra', cell: ({ attempts }) => <span class="name">{attempts.at(-1)?.workerId}</span> },
  { title: 'Submitted', variant: 'bare', cell: ({ submittedAtMs }) => <Ago timeMs={submittedAtMs} /> },
  {
    title: 'Took',
    variant: 'number',
    cell: (job) => <RanFor job={job} />,
  },
];

interface Props {
  readonly jobs: readonly Job[];
  readonly empty: string;
  readonly selection?: { readonly ids: readonly string[]; readonly toggle: (jobId: string) => void } | undefined;
}

export function JobTable({ jobs, empty, selection }: Props) {
  const cell = ({ jobId, spec, parts }: Job) => (
    <div class="job-name">
      {selection && (
        <input
          type="checkbox"
          aria-label={`Select ${jobId}`}
          checked={selection.ids.includes(jobId)}
          onChange={() => selection.toggle(jobId)}
        />
      )}
      <a class="mono" href={withBase(path`/jobs/${jobId}`)}>
        {taskOf(spec).trim() || jobId}
      </a>
      {parts && (
        <small class="whole">
          {number(parts.succeeded)} of {number(parts.size)} succeeded
        </small>
      )}
      {parts?.pendingReason && <small>Pending: {parts.pendingReason.replace(`${jobId}.`, '')}</small>}
    </div>
  );
  return (
    <Table
      label="Jobs"
      rows={jobs}
      keyOf={({ jobId }) => jobId}
      empty={empty}
      columns={[{ title: 'Job', variant: 'lead wide', cell }, ...COLUMNS]}
    />
  );
}

export function NewestJobs({
  filter = {},
  title = 'Newest jobs',
  empty = 'No jobs yet.',
}: {
  filter?: Query;
  title?: string;
  empty?: string;
}) {
  const live = useLive<JobList>(withQuery('/v1/jobs', { ...filter, view: 'summary', pageSize: 20 }), ['jobs']);
  return (
    <Card title={title} actions={<a href={withBase(withQuery('/jobs', filter))}>See all</a>}>
      <Loaded from={live}>{({ jobs }) => <JobTable jobs={jobs} empty={empty} />}</Loaded>
    </Card>
  );
}
