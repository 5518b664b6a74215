import type { Clock, MetricLabels } from '@synod/base';
import type { JobState, JobsView, QueueRecord } from '@synod/jobs';
import type { ExposedMetrics, ObservedValue } from '@synod/observability';
import { queueShares, startableJobs } from '@synod/scheduling';
import type { QueueShare } from '@synod/scheduling';
import { headWaitsMs } from '../stats/index.js';

export function addQueueMetrics(
  metrics: ExposedMetrics,
  view: Pick<
    JobsView,
    | 'hold'
    | 'limits'
    | 'queues'
    | 'queueRoom'
    | 'queueBlock'
    | 'readyClasses'
    | 'job'
    | 'workers'
    | 'sharing'
    | 'prefetching'
  >,
  clock: Pick<Clock, 'wallMs'>,
): void {
  addHeadMetric(metrics, view, clock);
  addShareMetrics(metrics, view);
  const addQueueGauge = (name: string, help: string, read: (queue: QueueRecord) => number | undefined): void => {
    metrics.observed(name, help, ['queue'], () => eachQueue(view.queues(), read));
  };
  metrics.observed('synod_queue_jobs', 'Jobs in the active state, by queue and job state', ['queue', 'state'], () =>
    view
      .queues()
      .flatMap(({ queue, counts }) =>
        (Object.entries(counts) as [JobState, number][]).map(([state, value]) => ({ value, labels: { queue, state } })),
      ),
  );
  addQueueGauge(
    'synod_queue_depth_jobs',
    'Jobs that are waiting or ready',
    ({ counts }) => counts.waiting + counts.ready,
  );
  addQueueGauge(
    'synod_queue_startable_jobs',
    'Ready jobs that wait only for a worker, and not for a pause, limit or rate of their queue',
    (queue) => startableJobs(view, queue),
  );
  addQueueGauge(
    'synod_queue_running_jobs',
    'Jobs that are assigned or running',
    ({ counts }) => counts.assigned + counts.running,
  );
  addQueueGauge(
    'synod_queue_running_limit_jobs',
    'Limit on concurrent attempts; absent without a limit',
    ({ settings }) => (settings.maxRunning === 0 ? undefined : settings.maxRunning),
  );
  addQueueGauge(
    'synod_queue_key_limit_jobs',
    'Limit on concurrent attempts per limit key; absent without a limit',
    ({ settings }) => (settings.maxRunningPerKey === 0 ? undefined : settings.maxRunningPerKey),
  );
  addQueueGauge(
    'synod_queue_waiting_for_key_jobs',
    'Ready jobs that are held back by the limit of their key',
    ({ waitingForKey }) => waitingForKey,
  );
  addQueueGauge(
    'synod_queue_rate_tokens',
    'Job starts that the rate limit allows now; absent without a rate limit',
    ({ tokens }) => tokens,
  );
  addQueueGauge(
    'synod_queue_dead_letter_jobs',
    'Failed or expired jobs that can be redriven',
    ({ deadLetters }) => deadLetters,
  );
  addQueueGauge(
    'synod_queue_unfinished_jobs',
    'Jobs that count against the cap on unfinished jobs; absent without a cap',
    ({ unfinished }) => unfinished,
  );
  addQueueGauge(
    'synod_queue_unfinished_limit_jobs',
    'Cap on unfinished jobs; absent without a cap',
    ({ settings }) => settings.maxUnfinished,
  );
  addQueueGauge(
    'synod_queue_paused',
    '1 while the queue or one of its named limits is paused',
    ({ paused, limits = [] }) => Number(paused || limits.some((name) => view.limits.get(name)?.paused)),
  );
}

function addShareMetrics(
  metrics: ExposedMetrics,
  view: Pick<JobsView, 'workers' | 'queues' | 'queueBlock' | 'sharing' | 'prefetching'>,
): void {
  const addShareGauge = (name: string, help: string, field: keyof QueueShare): void => {
    metrics.observed(name, `${help}; absent until some queue has a weight`, ['queue'], () => {
      if (!view.sharing.isWeighted) return [];
      return [...queueShares(view)].map(([queue, share]) => ({ value: share[field], labels: { queue } }));
    });
  };
  addShareGauge('synod_queue_weight', 'Weight of the queue', 'weight');
  addShareGauge(
    'synod_queue_share_ratio',
    'Largest fraction of capacity or of a resource that the queue uses',
    'share',
  );
  addShareGauge(
    'synod_queue_fair_share_ratio',
    'Weight of the queue as a fraction of the weights of all busy queues',
    'fairShare',
  );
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

/** Adds the wait time of the next job in each queue, which is the best indicator of a shortage of workers. */
function addHeadMetric(
  metrics: ExposedMetrics,
  view: Pick<JobsView, 'readyClasses' | 'job'>,
  clock: Pick<Clock, 'wallMs'>,
): void {
  metrics.observed(
    'synod_queue_head_wait_seconds',
    'Longest wait among the jobs that are next in the queue, counted from submission, due time or last attempt',
    ['queue'],
    () =>
      [...headWaitsMs(view, clock.wallMs())].map(([queue, waitMs]) => ({ value: waitMs / 1_000, labels: { queue } })),
  );
}
