import { path } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import { read } from '../api/requests.js';
import type { Limit, Queue, QueueExplanation } from '../api/types.js';
import { Card, Loaded } from '../components/layout.js';
import { useLive } from '../live/use-live.js';
import { counted } from '../text/format.js';
import { bottleneckOf } from './bottleneck.js';

interface Props {
  readonly queue: Queue;
  /** The named limits that the user may see. */
  readonly limits: readonly Limit[];
}

/** Says why the queue's ready jobs don't start. */
export function QueueExplanationCard({ queue, limits }: Props) {
  const url = path`/v1/queues/${queue.queue}/explain`;
  const live = useLive(url, ['queues', 'jobs', 'workers'], {
    busyMs: 10_000,
    load: (stop) => read<QueueExplanation>(url, stop),
  });
  return (
    <Loaded from={live}>
      {(explanation) => <PendingReasons queue={queue} limits={limits} explanation={explanation} />}
    </Loaded>
  );
}

function PendingReasons({ queue, limits, explanation: { reasons } }: Props & { explanation: QueueExplanation }) {
  const bottleneck = bottleneckOf(queue, limits);
  return (
    <Card title="What holds it back">
      {reasons.map(({ code, message, remedy, jobId }) => (
        <div key={code} class="note warn">
          <strong>{message}</strong>
          {remedy && <p>What helps: {remedy}</p>}
          <p class="row links">
            <a href={withBase(path`/jobs/${jobId}`)}>See the job</a>
            {/worker/i.test(code) && <a href={withBase('/workers')}>See the workers</a>}
          </p>
        </div>
      ))}
      {reasons.length === 0 && (
        <p class="empty">
          {bottleneck
            ? `${counted(queue.ready, 'job')} ready: ${bottleneck}.`
            : 'Nothing. All ready jobs have started.'}
        </p>
      )}
    </Card>
  );
}
