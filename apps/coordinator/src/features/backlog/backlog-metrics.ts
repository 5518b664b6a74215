import type { JobsView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';

export function addBacklogMetrics(metrics: ExposedMetrics, view: Pick<JobsView, 'backlog'>, memoryBytes: number): void {
  const gauge = (name: string, help: string, read: () => number | undefined) =>
    metrics.observed(name, help, [], () => {
      const value = read();
      return value === undefined ? [] : [{ value }];
    });
  gauge('synod_backlog_jobs', 'Unfinished jobs, including child jobs', () => view.backlog().jobs);
  gauge('synod_backlog_max_jobs', 'The limit of unfinished jobs', () => view.backlog().maxJobs);
  gauge('synod_backlog_used_bytes', 'Bytes that unfinished jobs take from the budget', () => view.backlog().usedBytes);
  gauge('synod_backlog_budget_bytes', 'The budget for unfinished jobs', () => view.backlog().budgetBytes);
  gauge('synod_memory_limit_bytes', 'The memory of the machine or container of this coordinator', () => memoryBytes);
}
