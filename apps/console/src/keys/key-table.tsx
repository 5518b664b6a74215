import { withBase } from '../api/public-url.js';
import type { JobsWithoutKey, Limit, QueueKey } from '../api/types.js';
import { Usage } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { limitsText } from '../limits/limit-text.js';
import type { Scope } from '../limits/scope.js';
import { roughly } from '../text/durations.js';
import { number } from '../text/format.js';
import { hasKeyActions, KeyActions } from './key-actions.js';
import { KeyBlock } from './key-block.js';
import { countedJobsOfKey } from './key-jobs.js';

type Row = QueueKey | JobsWithoutKey;

interface Props {
  readonly label: string;
  readonly scope: Scope;
  /** The named limits that the user may see. */
  readonly limits: readonly Limit[];
  readonly rows: readonly Row[];
  /** True if not all jobs were counted. */
  readonly partial: boolean;
  readonly empty: string;
}

const PARTIAL_TEXTS = {
  queue: 'This queue is large, so only its newest jobs were counted.',
  limit: 'A queue is still reindexing its jobs, so the counts may be too low.',
};

export function KeyTable({ label, scope, limits, rows, partial, empty }: Props) {
  const columns = columnsOf(scope, limits, partial);
  return (
    <>
      <Table label={label} rows={rows} columns={columns} keyOf={(it) => (isKey(it) ? it.limitKey : '')} empty={empty} />
      {partial && <small>{PARTIAL_TEXTS[scope.kind]}</small>}
    </>
  );
}

function isKey(row: Row): row is QueueKey {
  return 'limitKey' in row;
}

function columnsOf(scope: Scope, limits: readonly Limit[], partial: boolean): Column<Row>[] {
  const queues: Column<Row> = {
    title: 'Jobs by queue',
    variant: 'bare',
    cell: (row) => isKey(row) && row.queues.length > 0 && <QueueLoads entry={row} />,
  };
  const actions: Column<Row> = {
    title: 'Actions',
    variant: 'buttons',
    cell: (row) => isKey(row) && <KeyActions scope={scope} entry={row} limits={limits} />,
  };
  return [
    {
      title: 'Key',
      variant: 'lead',
      cell: (row) => (isKey(row) ? <KeyName scope={scope} entry={row} /> : <em class="muted">Jobs without a key</em>),
    },
    {
      title: 'Running',
      cell: (row) => (
        <Usage used={row.running} limit={isKey(row) ? (row.limits?.maxRunning ?? scope.maxRunningPerKey) : undefined} />
      ),
    },
    { title: 'Ready', variant: 'number', cell: ({ ready }) => number(ready) + (partial ? '+' : '') },
    ...(scope.kind === 'limit' ? [queues] : []),
    {
      title: "Next job's wait",
      variant: scope.kind === 'limit' ? 'extra' : 'number',
      cell: (row) => isKey(row) && row.nextJobWaitMs && roughly(row.nextJobWaitMs),
    },
    {
      title: 'What holds it back',
      variant: 'bare',
      cell: (row) => isKey(row) && <KeyBlock scope={scope} entry={row} limits={limits} />,
    },
    ...(hasKeyActions(scope, limits) ? [actions] : []),
  ];
}

/** A key, with its own limits below it. A queue's key links to its jobs; a limit's key has a link for each queue. */
function KeyName({ scope, entry: { limitKey, limits, ready, running } }: { scope: Scope; entry: QueueKey }) {
  const ownLimits = limitsText(limits?.maxRunning, limits?.rate);
  return (
    <>
      {scope.kind === 'queue' ? (
        <a class="limit-key" title={limitKey} href={withBase(countedJobsOfKey(limitKey, scope.name))}>
          {limitKey}
        </a>
      ) : (
        <span class="limit-key" title={limitKey}>
          {limitKey}
        </span>
      )}
      {ownLimits && <small>Own limits: {ownLimits}</small>}
      {ready + running === 0 && <small>No job is ready or running</small>}
    </>
  );
}

function QueueLoads({ entry: { limitKey, queues } }: { entry: QueueKey }) {
  return (
    <ul class="queue-loads">
      {queues.map(({ queue, running, ready }) => (
        <li key={queue}>
          <a href={withBase(countedJobsOfKey(limitKey, queue))}>
            {queue}: {number(running)} running, {number(ready)} ready
          </a>
        </li>
      ))}
    </ul>
  );
}
