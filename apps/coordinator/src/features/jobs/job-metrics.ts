import type { JobState, JobsView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';

export function addJobMetrics(metrics: ExposedMetrics, view: Pick<JobsView, 'counts'>): void {
  metrics.observed('synod_jobs', 'Jobs in the active state, by job state', ['state'], () =>
    (Object.entries(view.counts()) as [JobState, number][]).map(([state, value]) => ({ value, labels: { state } })),
  );
}
