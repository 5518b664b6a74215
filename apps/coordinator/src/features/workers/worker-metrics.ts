import type { JobsView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { addGauge } from '../../kernel/kernel-metrics.js';

export function addWorkerMetrics(
  metrics: ExposedMetrics,
  view: Pick<JobsView, 'workers'>,
  sessionCount: () => number,
): void {
  metrics.observed('synod_workers', 'Workers by state', ['state'], () => {
    const counts = new Map<string, number>(['online', 'lost', 'left'].map((state) => [state, 0]));
    for (const { state } of view.workers()) counts.set(state, (counts.get(state) ?? 0) + 1);
    return [...counts].map(([state, value]) => ({ value, labels: { state } }));
  });
  metrics.observed(
    'synod_workers_closed',
    'Online workers that take no new work, by whether the worker or an operator closed them',
    ['by'],
    () => {
      const closed = view.workers().filter(({ state, scheduling }) => state === 'online' && scheduling !== 'active');
      const byThemselves = closed.filter(({ closedByItself }) => closedByItself).length;
      return [
        { value: byThemselves, labels: { by: 'worker' } },
        { value: closed.length - byThemselves, labels: { by: 'operator' } },
      ];
    },
  );
  addGauge(metrics, 'synod_agent_sessions', 'Workers that are connected to this coordinator', sessionCount);
}
