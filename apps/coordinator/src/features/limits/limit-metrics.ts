import type { JobsView, LimitRecord } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';

export function addLimitMetrics(metrics: ExposedMetrics, view: Pick<JobsView, 'limits'>): void {
  const addLimitGauge = (name: string, help: string, read: (limit: LimitRecord) => number | undefined): void => {
    metrics.observed(name, help, ['limit'], () =>
      view.limits.all().flatMap((limit) => {
        const value = read(limit);
        return value === undefined ? [] : { value, labels: { limit: limit.name } };
      }),
    );
  };
  addLimitGauge(
    'synod_limit_running_jobs',
    'Jobs that are assigned or running in the queues of a named limit',
    ({ running }) => running,
  );
  addLimitGauge(
    'synod_limit_running_limit_jobs',
    'Limit on concurrent attempts in the queues of a named limit; absent without one',
    ({ settings }) => settings.maxRunning || undefined,
  );
  addLimitGauge('synod_limit_paused', '1 while the named limit is paused', ({ paused }) => (paused ? 1 : 0));
}
