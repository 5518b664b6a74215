import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Job, JobList, Parts } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { Output } from '../output/output.js';
import { Choice } from '../components/fields.js';
import { Card, Loaded } from '../components/layout.js';
import { Badge } from '../components/marks.js';
import { RanFor } from '../components/ran-for.js';
import { Table, type Column } from '../components/table.js';
import { toneOf } from '../components/tones.js';
import { here, navigate, parameter } from '../shell/router.js';
import { outcomeOf, stateOf } from '../text/jobs.js';
import { number } from '../text/format.js';
import { Graph } from './graph.js';

const STATES = [
  'succeeded',
  'failed',
  'skipped',
  'cancelled',
  'running',
  'ready',
  'awaiting a signal',
  'waiting',
] as const;
const FILTERS = { '': 'All', 'assigned,running': 'Running', 'failed,expired': 'Failed' };

const COLUMNS: readonly Column<Job>[] = [
  {
    title: 'Child job',
    variant: 'lead',
    cell: ({ parent = '', part = '' }) => (
      <a class="mono" href={withBase(path`/jobs/${parent}.${part}`)}>
        {part}
      </a>
    ),
  },
  {
    title: 'State',
    variant: 'bare',
    cell: (job) => (
      <>
        <Badge word={stateOf(job)} /> {job.state !== 'succeeded' && outcomeOf(job)}
      </>
    ),
  },
  { title: 'Worker', cell: ({ attempts }) => attempts.at(-1)?.workerId },
  {
    title: 'Took',
    variant: 'number',
    cell: (job) => <RanFor job={job} />,
  },
];

/** Shows the progress of a workflow or an array. */
export function Progress({ jobId, parts }: { jobId: string; parts: Parts }) {
  const { size, waiting, ready, running, steps, failedIndexes } = parts;
  // The API counts a step that waits for its signal as ready.
  const awaiting = steps.filter(({ awaitedSignal }) => awaitedSignal).length;
  const counts = { ...parts, ready: ready - awaiting, 'awaiting a signal': awaiting };
  const present = STATES.filter((state) => counts[state] > 0);
  return (
    <Card
      title="Progress"
      actions={
        <span>
          {number(size - waiting - ready - running)} of {number(size)} ended
        </span>
      }
    >
      <div class="track progress">
        {present.map((state) => (
          <i key={state} class={state === 'waiting' ? undefined : toneOf(state)} style={{ flexGrow: counts[state] }} />
        ))}
      </div>
      <p class="row legend">
        {present.map((state) => (
          <span key={state}>
            <i class={`dot ${toneOf(state)}`} /> {number(counts[state])} {state}
          </span>
        ))}
      </p>
      {failedIndexes && (
        <p>
          Failed indexes: <code>{failedIndexes}</code>
        </p>
      )}
      {steps
        .filter(({ warning }) => warning)
        .map(({ name, warning }) => (
          <p key={name} class="note warn">
            Step <strong>{name}</strong>: {warning}.
          </p>
        ))}
      {steps.length > 0 && <Graph jobId={jobId} steps={steps} />}
    </Card>
  );
}

/** Shows the output of a failed workflow step or array task, which explains the failure of its parent. */
export function FailedChildOutput({ parent, prefix = '' }: { parent: string; prefix?: string }) {
  const live = useLive<JobList>(withQuery('/v1/jobs', { parent, states: 'failed', view: 'summary', pageSize: 1 }), [
    'jobs',
  ]);
  const job = live.data?.jobs[0];
  if (job?.parts) return <FailedChildOutput parent={job.jobId} prefix={`${job.part}.`} />;
  const attempt = job?.attempts.at(-1)?.attempt;
  return job && attempt ? (
    <Output
      key={`${job.jobId} ${attempt}`}
      jobId={job.jobId}
      attempt={attempt}
      title={`Output of child job ${prefix}${job.part}`}
    />
  ) : null;
}

export function ChildJobList({ parent }: { parent: string }) {
  const states = parameter('states');
  const pageToken = parameter('pageToken');
  const live = useLive<JobList>(
    withQuery('/v1/jobs', { parent, states: states.split(','), pageToken, view: 'summary', pageSize: 50 }),
    ['jobs'],
  );
  return (
    <Card
      title="Child jobs"
      actions={
        <Choice
          label="States"
          options={FILTERS}
          value={states}
          set={(it) => navigate(here({ states: it, pageToken: '' }))}
        />
      }
    >
      <Loaded from={live}>
        {({ jobs, nextPageToken }) => (
          <>
            <Table label="Child jobs" rows={jobs} columns={COLUMNS} keyOf={({ part = '' }) => part} empty="None." />
            {pageToken && <a href={withBase(here({ pageToken: '' }))}>First child jobs</a>}
            {nextPageToken && <a href={withBase(here({ pageToken: nextPageToken }))}>Further child jobs</a>}
          </>
        )}
      </Loaded>
    </Card>
  );
}
