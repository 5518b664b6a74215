import type { Clock, MetricLabels } from '@synod/base';
import type { JobState, JobsView, QueueRecord } from '@synod/jobs';
import type { ExposedMetrics, ObservedValue } from '@synod/observability';
import { headWaitsMs } from '../stats/index.js';

export function addQueueMetrics(
  metrics: ExposedMetrics,
  view: Pick<JobsView, 'queues' | 'readyClasses' | 'job'>,
  clock: Pick<Clock, 'wallMs'>,
): void {
  addHeadMetric(metrics, view, clock);
  const ofQueues = (name: string, help: string, read: (queue: QueueRecord) => number | undefined): void => {
    metrics.observed(name, help, ['queue'], () => eachQueue(view.queues(), read));
  };
  metrics.observed('synod_queue_jobs', 'Jobs of the active state, by queue and state', ['queue', 'state'], () =>
    view
      .queues()
      .flatMap(({ queue, counts }) =>
        (Object.entries(counts) as [JobState, number][]).map(([state, value]) => ({ value, labels: { queue, state } })),
      ),
  );
  ofQueues('synod_queue_depth_jobs', 'Jobs that wait or are ready', ({ counts }) => counts.waiting + counts.ready);
  ofQueues(
    'synod_queue_running_jobs',
    'Jobs with an attempt under way',
    ({ counts }) => counts.assigned + counts.running,
  );
  ofQueues('synod_queue_running_limit_jobs', 'Attempts at the same time; absent without a limit', ({ settings }) =>
    settings.maxRunning === 0 ? undefined : settings.maxRunning,
  );
  ofQueues(
    'synod_queue_key_limit_jobs',
    'Attempts of one limit key at the same time; absent without a limit',
    ({ settings }) => (settings.maxRunningPerKey === 0 ? undefined : settings.maxRunningPerKey),
  );
  ofQueues(
    'synod_queue_waiting_for_key_jobs',
    'Ready, but held by the limit of their key',
    ({ waitingForKey }) => waitingForKey,
  );
  ofQueues('synod_queue_rate_tokens', 'Starts that the rate allows now; absent without a rate', ({ tokens }) => tokens);
  ofQueues(
    'synod_queue_dead_letter_jobs',
    'Failed or expired, and still to be redriven',
    ({ counts }) => counts.failed + counts.expired,
  );
  ofQueues('synod_queue_paused', '1 while nothing of it is assigned', ({ paused }) => (paused ? 1 : 0));
}

function* eachQueue(
  queues: readonly QueueRecord[],
  read: (queue: QueueRecord) => number | undefined,
): Generator<ObservedValue & { readonly labels: MetricLabels }> {
  for (const record of queues) {
    const value = read(record);
    if (value !== undefined) yield { value, labels: { queue: record.queue } };
  }
}

/** How long the job that is next waits: what says best whether there are too few workers. */
function addHeadMetric(
  metrics: ExposedMetrics,
  view: Pick<JobsView, 'readyClasses' | 'job'>,
  clock: Pick<Clock, 'wallMs'>,
): void {
  metrics.observed(
    'synod_queue_head_wait_seconds',
    'How long the longest waiting of the next jobs could have run already: since its submission, its time or its last attempt',
    ['queue'],
    () =>
      [...headWaitsMs(view, clock.wallMs())].map(([queue, waitMs]) => ({ value: waitMs / 1_000, labels: { queue } })),
  );
}
