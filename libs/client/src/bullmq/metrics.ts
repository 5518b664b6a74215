import type { IQueueBackend } from 'bullmq';
import { warn } from './errors.js';
import { rangeOf } from './lists.js';
import type { Scope } from './scope.js';

/** The cluster has statistics for one day, and a data point is a minute. */
export const MAX_DATA_POINTS = 1_440;
const DAY_MS = 86_400_000;

export function metricsMethods({ client, queue }: Scope) {
  return {
    async getMetrics(type, start = 0, end = -1) {
      const { points, partial, notKept } = await client.bulk.stats({
        queue,
        childJobs: true,
        sinceMs: Date.now() - DAY_MS,
      });
      if (partial || notKept)
        warn("Some jobs may be missing from getMetrics, because the cluster's statistics are incomplete.");
      const counts = points.map((point) => (type === 'completed' ? point.succeeded : point.failed));
      const minuteStartMs = points.at(-1)?.startMs ?? 0;
      // Exporters take the total for a counter, which may start again at 0, but must not shrink as old minutes expire.
      const midnightMs = minuteStartMs - (minuteStartMs % DAY_MS);
      const today = counts.slice(points.findIndex(({ startMs }) => startMs >= midnightMs));
      const total = today.reduce((sum, count) => sum + count, 0);
      const meta = [total, minuteStartMs, total - (counts.at(-1) ?? 0)];
      // As on Redis, the data has the whole minutes since the first job, newest first.
      const minutes = counts.slice(0, -1).toReversed();
      const data = minutes.slice(0, minutes.findLastIndex((count) => count > 0) + 1);
      return [meta.map(String), rangeOf(data, start, end).map(String), data.length];
    },
  } satisfies Partial<IQueueBackend>;
}
