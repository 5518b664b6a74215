import { useLayoutEffect, useState } from 'preact/hooks';
import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Cluster, Worker, WorkerList } from '../api/types.js';
import { alertsOf, isDown } from '../cluster/health.js';
import { HealthSummary } from '../cluster/health-summary.js';
import { useLive, type Live } from '../live/use-live.js';
import { Field } from '../components/fields.js';
import { Card, Loaded, Page } from '../components/layout.js';
import { Ago, Badge, Meter } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { parameter } from '../shell/router.js';
import { counted, number, pairs, size } from '../text/format.js';
import { WorkerActions } from './worker-actions.js';
import { rankOf, statusOf, whyAvoided } from './worker-text.js';

/** A worker with more handlers or labels than this shows only their number at first. */
const MAX_UNFOLDED = 5;

const COLUMNS: readonly Column<Worker>[] = [
  {
    title: 'Worker',
    variant: 'lead',
    cell: ({ workerId, host, version }) => (
      <>
        <a href={withBase(withQuery('/jobs', { worker: workerId }))}>{workerId}</a>
        <small>{[host, version].filter(Boolean).join(' · ')}</small>
      </>
    ),
  },
  {
    title: 'State',
    variant: 'bare',
    cell: (it) => (
      <>
        <Badge word={statusOf(it)} />
        <small>{whyAvoided(it)}</small>
        <Hold {...it} />
      </>
    ),
  },
  { title: 'Busy', cell: (it) => it.state === 'online' && <Meter used={it.activeAttempts} of={it.capacity} /> },
  {
    title: 'Load',
    cell: ({ load }) => load && `${load.loadPerProcessor.toFixed(2)} per processor, ${size(load.freeMemoryBytes)} free`,
  },
  { title: 'Runs', cell: (it) => <Runs {...it} /> },
  { title: 'Actions', variant: 'buttons', cell: (it) => <WorkerActions {...it} /> },
];

export function WorkersPage({ cluster }: { cluster: Live<Cluster> }) {
  const live = useLive<WorkerList>('/v1/workers?includeGone=true', ['workers', 'jobs'], { idleMs: 10_000 });
  const linked = parameter('find');
  const [text, setText] = useState(linked);
  useLayoutEffect(() => setText(linked), [linked]);
  const matches = (it: Worker) =>
    [it.workerId, it.host, statusOf(it), pairs(it.labels), ...it.handlers]
      .join(' ')
      .toLowerCase()
      .includes(text.toLowerCase());
  const find = (
    <Field label="Find a worker" type="search" placeholder="Name, state or label" value={text} set={setText} />
  );
  return (
    <Page title="Workers">
      {!isDown(cluster) && alertsOf(cluster, 'workers').length > 0 && (
        <HealthSummary cluster={cluster} section="workers" />
      )}
      <Loaded from={live}>
        {({ workers }) => (
          <Card title={summaryOf(workers.filter(({ state }) => state === 'online'))} actions={find}>
            <Table
              label="Workers"
              rows={workers.filter(matches).sort((left, right) => rankOf(left) - rankOf(right))}
              columns={COLUMNS}
              keyOf={({ workerId }) => workerId}
              empty={workers.length > 0 ? 'No worker matches.' : 'No worker has joined yet. Jobs wait until one does.'}
            />
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

/** Shows what a worker can run, and its labels. Long lists are folded, so that each worker's row stays low. */
function Runs({ runsExec, runsHttp, podTemplates, handlers, labels }: Worker) {
  const kinds = [runsExec && 'commands', runsHttp && 'requests', podTemplates?.length && 'pods'].filter(Boolean);
  const foldsHandlers = handlers.length > MAX_UNFOLDED;
  const labelCount = Object.keys(labels).length;
  return (
    <>
      {[...kinds, ...(foldsHandlers ? [] : handlers)].join(', ')}
      {foldsHandlers && <Folded summary={counted(handlers.length, 'handler')} text={handlers.join(', ')} />}
      {labelCount > MAX_UNFOLDED ? (
        <Folded summary={counted(labelCount, 'label')} text={pairs(labels)} />
      ) : (
        <small>{pairs(labels)}</small>
      )}
    </>
  );
}

function Folded({ summary, text }: { summary: string; text: string }) {
  return (
    <details>
      <summary>{summary}</summary>
      <small>{text}</small>
    </details>
  );
}

function Hold({ heldSinceMs, heldForJobId }: Worker) {
  if (heldSinceMs === undefined) return null;
  return (
    <small>
      Making room for{' '}
      {heldForJobId ? (
        <a href={withBase(path`/jobs/${heldForJobId}`)}>
          <u>a large job</u>
        </a>
      ) : (
        'a large job'
      )}
      , or for one that must run apart after lost attempts. The hold started <Ago timeMs={heldSinceMs} />.
    </small>
  );
}

function summaryOf(online: readonly Worker[]): string {
  const sum = (field: 'activeAttempts' | 'capacity') => number(online.reduce((total, it) => total + it[field], 0));
  return `${number(online.length)} online, running ${sum('activeAttempts')} of ${sum('capacity')}`;
}
