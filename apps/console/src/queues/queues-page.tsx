import { may } from '../api/session.js';
import { DialogButton } from '../components/dialog.js';
import { Loaded, Page } from '../components/layout.js';
import { useLimits } from '../limits/use-limits.js';
import { useQueues } from './load-queues.js';
import { QueueEditor } from './queue-editor.js';
import { QueueTable } from './queue-table.js';

export function QueuesPage() {
  const live = useQueues();
  const limits = useLimits(live.data?.queues.some((queue) => queue.limits.length > 0) ?? false).data?.limits;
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
        <Loaded from={live}>{({ queues }) => <QueueTable queues={queues} limits={limits} />}</Loaded>
      </div>
    </Page>
  );
}
