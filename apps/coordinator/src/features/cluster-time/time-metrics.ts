import type { ExposedMetrics } from '@synod/observability';
import type { SteadyClock } from '../../kernel/time/steady-clock.js';

export function addTimeMetrics(
  metrics: ExposedMetrics,
  clock: Pick<SteadyClock, 'hostMs' | 'mayPruneByAge'>,
  clusterTimeMs: () => number,
): void {
  metrics.observed(
    'synod_cluster_time_offset_seconds',
    "How far cluster time is ahead of this host's clock",
    [],
    () => [{ value: (clusterTimeMs() - clock.hostMs()) / 1_000, labels: {} }],
  );
  metrics.observed(
    'synod_age_pruning_paused',
    '1 while this coordinator removes nothing for its age, because its clock may be wrong',
    [],
    () => [{ value: Number(!clock.mayPruneByAge()), labels: {} }],
  );
}
