import type { BacklogUsage } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';

export function addBacklogMetrics(metrics: ExposedMetrics, usage: () => BacklogUsage, memoryBytes: number): void {
  const gauge = (name: string, help: string, read: () => number | undefined) =>
    metrics.observed(name, help, [], () => {
      const value = read();
      return value === undefined ? [] : [{ value }];
    });
  gauge('synod_backlog_jobs', 'Unfinished jobs, including child jobs', () => usage().jobs);
  gauge('synod_backlog_max_jobs', 'The limit of unfinished jobs', () => usage().maxJobs);
  gauge('synod_backlog_used_bytes', 'Bytes that unfinished jobs take from the budget', () => usage().usedBytes);
  gauge(
    'synod_backlog_budget_bytes',
    'The limit in force: the budget, or what the memory of the voters allows',
    () => usage().budgetBytes,
  );
  gauge(
    'synod_backlog_reserve_free_bytes',
    'Memory left for the reports of attempts; below 0, few attempts start',
    () => usage().reserve?.roomBytes,
  );
  gauge('synod_memory_limit_bytes', 'The memory of the machine or container of this coordinator', () => memoryBytes);
}
