import type { JobRecord } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { durationMs, OUTCOMES, waitMs } from '../stats/index.js';

/** Histogram bucket bounds, in seconds. */
const JOB_BUCKETS = [0.01, 0.1, 0.5, 1, 5, 15, 60, 300, 900, 3_600, 14_400, 86_400];

/**
 * Registers the metrics of finished jobs, and returns the function that records them. Only the leader calls that
 * function, so the sum over all coordinators counts each job once.
 */
export function endedJobMetrics(metrics: ExposedMetrics): (jobs: readonly JobRecord[]) => void {
  const finished = metrics.counter('synod_jobs_finished_total', 'Jobs that ended while this coordinator led', [
    'queue',
    'outcome',
  ]);
  const durations = metrics.histogram('synod_job_duration_seconds', 'Of the last attempt of those jobs', JOB_BUCKETS, [
    'queue',
  ]);
  const waits = metrics.histogram(
    'synod_job_wait_seconds',
    'From when they could run until they were given to a worker',
    JOB_BUCKETS,
    ['queue'],
  );
  return (jobs) => {
    const counts = new Map<string, Partial<Record<string, number>>>();
    for (const job of jobs) {
      const { queue } = job.spec;
      const ofQueue = counts.get(queue) ?? {};
      counts.set(queue, ofQueue);
      ofQueue[job.state] = (ofQueue[job.state] ?? 0) + 1;
      const tookMs = durationMs(job);
      const waitedMs = waitMs(job);
      if (tookMs !== undefined) durations.observe(tookMs / 1_000, { queue });
      if (waitedMs !== undefined) waits.observe(waitedMs / 1_000, { queue });
    }
    // Add 0 for the other outcomes too, because Prometheus sees no increase in a series that starts at 1.
    for (const [queue, ofQueue] of counts)
      for (const outcome of OUTCOMES) finished.add(ofQueue[outcome] ?? 0, { queue, outcome });
  };
}
