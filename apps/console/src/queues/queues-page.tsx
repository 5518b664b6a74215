import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { may } from '../api/session.js';
import type { Queue, QueueList } from '../api/types.js';
import { useLive } from '../live/use-live.js';
import { DialogButton } from '../components/dialog.js';
import { Loaded, Page } from '../components/layout.js';
import { Badge, LinkTo, Meter } from '../components/marks.js';
import { Table, type Column } from '../components/table.js';
import { roughly } from '../text/durations.js';
import { number } from '../text/format.js';
import { bottleneckOf } from './bottleneck.js';
import { isPaused } from './pause.js';
import { PauseOrResume } from './queue-actions.js';
import { QueueEditor } from './queue-editor.js';
import { Share } from './share.js';

const SHARE: Column<Queue> = { title: 'Share of the cluster', variant: 'bare', cell: (queue) => <Share {...queue} /> };

const COLUMNS: readonly Column<Queue>[] = [
  { title: 'Queue', variant: 'lead', cell: ({ queue }) => <LinkTo section="queues" id={queue} /> },
  {
    title: 'State',
    variant: 'bare',
    cell: (queue) => (
      <>
        <Badge word={isPaused(queue) ? 'paused' : 'active'} /> {queue.pauseReason}
      </>
    ),
  },
  {
    title: 'Running',
    cell: ({ running, settings }) =>
      settings?.maxRunning ? <Meter used={running} of={settings.maxRunning} /> : number(running),
  },
  SHARE,
  {
    title: 'Held back by',
    cell: (it) => bottleneckOf(it) && <a href={withBase(path`/queues/${it.queue}`)}>{bottleneckOf(it)}</a>,
  },
  { title: 'Ready', variant: 'number', cell: ({ ready }) => number(ready) },
  { title: 'Oldest ready', variant: 'number', cell: ({ oldestReadyMs }) => oldestReadyMs && roughly(oldestReadyMs) },
  { title: 'Waiting', variant: 'number', cell: ({ waiting }) => number(waiting) },
  { title: 'Dead letters', variant: 'number', cell: ({ deadLetters }) => number(deadLetters) },
  { title: 'Actions', variant: 'buttons', cell: (queue) => <PauseOrResume {...queue} /> },
];

export function QueuesPage() {
  const live = useLive<QueueList>('/v1/queues', ['queues', 'jobs'], { idleMs: 10_000 });
  return (
    <Page
      title="Queues"
      actions={
        may('setQueue') && (
          <DialogButton class="primary" dialog={<QueueEditor />}>
            New queue
          </DialogButton>
        )
      }
    >
      <div class="card stack">
        <Loaded from={live}>
          {({ queues }) => (
            <Table
              label="Queues"
              rows={queues}
              columns={COLUMNS.filter((column) => column !== SHARE || queues.some(({ share }) => share !== undefined))}
              keyOf={({ queue }) => queue}
              empty="No queue holds a job or has a limit."
            />
          )}
        </Loaded>
      </div>
    </Page>
  );
}
