import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Limit, Queue } from '../api/types.js';
import { LinkTo, Usage } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { PauseBadge } from '../limits/pause-badge.js';
import { PauseOrResume } from '../limits/pause-buttons.js';
import { scopeOfQueue } from '../limits/scope.js';
import { roughly } from '../text/durations.js';
import { number } from '../text/format.js';
import { bottleneckOf } from './bottleneck.js';
import { Share } from './share.js';

interface Props {
  readonly queues: readonly Queue[];
  /** The named limits that the user may see. Undefined until they are loaded. */
  readonly limits: readonly Limit[] | undefined;
}

const SHARE: Column<Queue> = { title: 'Share of the cluster', variant: 'bare', cell: (queue) => <Share {...queue} /> };

export function QueueTable({ queues, limits = [] }: Props) {
  const hasShares = queues.some(({ share }) => share !== undefined);
  return (
    <Table
      label="Queues"
      rows={queues}
      columns={columnsOf(limits).filter((column) => column !== SHARE || hasShares)}
      keyOf={({ queue }) => queue}
      empty="No queue holds a job or has a limit."
    />
  );
}

function columnsOf(limits: readonly Limit[]): Column<Queue>[] {
  return [
    { title: 'Queue', variant: 'lead', cell: ({ queue }) => <LinkTo section="queues" id={queue} /> },
    {
      title: 'State',
      variant: 'bare',
      cell: (queue) => (
        <>
          <PauseBadge pause={queue} /> {queue.pauseReason}
        </>
      ),
    },
    { title: 'Running', cell: ({ running, settings }) => <Usage used={running} limit={settings?.maxRunning} /> },
    SHARE,
    {
      title: 'Held back by',
      cell: (queue) => {
        const bottleneck = bottleneckOf(queue, limits);
        return bottleneck && <a href={withBase(path`/queues/${queue.queue}`)}>{bottleneck}</a>;
      },
    },
    { title: 'Ready', variant: 'number', cell: ({ ready }) => number(ready) },
    { title: 'Oldest ready', variant: 'number', cell: ({ oldestReadyMs }) => oldestReadyMs && roughly(oldestReadyMs) },
    { title: 'Waiting', variant: 'number', cell: ({ waiting }) => number(waiting) },
    { title: 'Dead letters', variant: 'number', cell: ({ deadLetters }) => number(deadLetters) },
    { title: 'Actions', variant: 'buttons', cell: (it) => <PauseOrResume scope={scopeOfQueue(it)} pause={it} /> },
  ];
}
