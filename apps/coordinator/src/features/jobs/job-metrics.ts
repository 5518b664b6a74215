import type { ExposedMetrics } from '@synod/observability';
import { listedJobCounts } from './job-counts.js';
import type { CountsView } from './job-counts.js';

const UNFINISHED_STATES = ['waiting', 'ready', 'assigned', 'running'] as const;

export function addJobMetrics(metrics: ExposedMetrics, view: CountsView): void {
  metrics.observed('synod_jobs', 'Jobs in the active state, by job state', ['state'], () =>
    Object.entries(listedJobCounts(view)).map(([state, value]) => ({ value, labels: { state } })),
  );
  metrics.observed('synod_child_jobs', 'Unfinished steps and array tasks, by job state', ['state'], () => {
    const counts = view.childCounts();
    return UNFINISHED_STATES.map((state) => ({ value: counts[state], labels: { state } }));
  });
}
