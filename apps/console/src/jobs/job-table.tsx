import { taskName } from '@synod/wire/browser';
import { path, withQuery, type Query } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { Job, JobList } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';
import { Copyable } from '../components/copyable.js';
import { Card, Loaded } from '../components/layout.js';
import { Ago, JobBadges, LinkTo } from '../components/marks.js';
import { RanFor } from '../components/ran-for.js';
import { ShortDescription } from '../components/description.js';
import { NotKeptNote } from '../components/not-kept.js';
import { Table, type Column } from '../components/table.js';
import { suspensionOf } from '../journal/entries.js';
import { jobsOfKey } from '../keys/key-jobs.js';
import { givenName, jobDetails, jobName, jobTitle } from '../text/job-title.js';
import { allowedFailuresOf, outdatedOf, taskOf } from '../text/jobs.js';
import { dayOf, shortClockOf, timeOf } from '../text/times.js';
import { counted, number } from '../text/format.js';
import { childNoun } from '../workflow/definition-steps.js';
import { findJobs } from './find-jobs.js';
import { SORT_COLUMNS } from './job-sort.js';

const NEWEST_COUNT = 20;

const KEY: Column<Job> = {
  title: 'Key',
  cell: ({ spec }) =>
    spec?.limitKey && (
      <a class="name" title={spec.limitKey} href={withBase(jobsOfKey(spec.limitKey))}>
        {spec.limitKey}
      </a>
    ),
};

const SUBMITTED: Column<Job> = {
  title: 'Submitted',
  variant: 'bare',
  cell: ({ submittedAtMs }) => <Ago timeMs={submittedAtMs} />,
};

const COLUMNS: readonly Column<Job>[] = [
  { title: 'State', variant: 'bare', cell: (job) => <JobBadges job={job} /> },
  { title: 'Queue', variant: 'extra', cell: ({ spec }) => <span class="name">{spec?.queue || 'default'}</span> },
  KEY,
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
  SUBMITTED,
  {
    title: 'Took',
    variant: 'number',
    cell: (job) => <RanFor job={job} />,
  },
  {
    title: 'Id',
    variant: 'extra',
    cell: ({ jobId }) => (
      <span class="muted whole">
        <Copyable text={jobId} />
      </span>
    ),
  },
];

interface Props {
  readonly jobs: readonly Job[];
  readonly empty: string;
  readonly sort?: string;
  readonly selection?: { readonly ids: readonly string[]; readonly toggle: (jobId: string) => void } | undefined;
}

export function JobTable({ jobs, empty, sort = '', selection }: Props) {
  const cell = (job: Job) => (
    <div class="job-name">
      {selection && (
        <input
          type="checkbox"
          aria-label={`Select ${job.jobId}`}
          checked={selection.ids.includes(job.jobId)}
          onChange={() => selection.toggle(job.jobId)}
        />
      )}
      <div>
        <a href={withBase(path`/jobs/${job.jobId}`)} title={jobTitle(job)}>
          <strong>{jobName(job)}</strong>
          {jobDetails(job) && ` · ${jobDetails(job)}`}
        </a>
        <ShortDescription text={job.spec?.description} />
        <small title={subtitleOf(job)}>{subtitleOf(job)}</small>
      </div>
    </div>
  );
  const hasKeys = jobs.some(({ spec }) => spec?.limitKey);
  const sortColumn = SORT_COLUMNS[sort] ?? SUBMITTED;
  const columns = COLUMNS.filter((column) => column !== KEY || hasKeys).map((column) =>
    column === SUBMITTED ? sortColumn : column,
  );
  return (
    <Table
      label="Jobs"
      rows={jobs}
      keyOf={({ jobId }) => jobId}
      empty={empty}
      columns={[{ title: 'Job', variant: 'lead wide', cell }, ...columns]}
    />
  );
}

/** The second line of a job's row. The scheduled time tells the runs of one day apart. */
function subtitleOf(job: Job): string {
  const { nominalMs, date } = job;
  const time = nominalMs && (dayOf(nominalMs) === date ? shortClockOf(nominalMs) : timeOf(nominalMs));
  return [time, outdatedOf(job), activityOf(job), suspensionOf(job)].filter(Boolean).join(' · ');
}

/** Describes the progress of a job's child jobs, or what the job runs if its name doesn't say so. */
function activityOf(job: Job): string | undefined {
  const { jobId, parts, spec } = job;
  // A child job's title is its step, so its own name, such as that of a job in a BullMQ flow, goes here.
  if (job.part !== undefined && spec?.handler && !parts) return taskName(spec.handler.handler, spec.labels['name']);
  if (parts === undefined) return givenName(job) && taskOf(spec);
  const progress = `${number(parts.succeeded)} of ${counted(parts.size, childNoun(job))} succeeded`;
  const pending = parts.pendingReason && `Pending: ${parts.pendingReason.replace(`${jobId}.`, '')}`;
  return [progress, allowedFailuresOf(job), pending ?? parts.failure].filter(Boolean).join(' · ');
}

export function useNewestJobs(filter: Query = {}): Live<JobList> {
  const urlOf = (pageToken: string) =>
    withQuery('/v1/jobs', { ...filter, view: 'summary', pageSize: NEWEST_COUNT, pageToken });
  return useLive(urlOf(''), ['jobs'], {
    load: (stop) => findJobs((pageToken) => read<JobList>(urlOf(pageToken), stop), NEWEST_COUNT),
  });
}

interface NewestJobsProps {
  readonly filter?: Query;
  readonly title?: string;
  readonly empty?: string;
}

export function NewestJobs(props: NewestJobsProps) {
  return <NewestJobsCard {...props} jobs={useNewestJobs(props.filter)} />;
}

export function NewestJobsCard({
  jobs,
  filter = {},
  title = 'Newest jobs',
  empty = 'No jobs yet.',
}: NewestJobsProps & { jobs: Live<JobList> }) {
  const emptyText = ({ nextPageToken, notKept }: JobList) => {
    if (nextPageToken) return 'None so far. Older jobs may match.';
    return notKept ? 'No jobs to show.' : empty;
  };
  return (
    <Card title={title} actions={<a href={withBase(withQuery('/jobs', filter))}>See all</a>}>
      <Loaded from={jobs}>
        {(list) => (
          <>
            <JobTable jobs={list.jobs} empty={emptyText(list)} />
            <NotKeptNote notKept={list.notKept} />
          </>
        )}
      </Loaded>
    </Card>
  );
}
