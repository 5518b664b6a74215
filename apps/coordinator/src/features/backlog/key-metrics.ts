import type { Clock } from '@synod/base';
import type { KeyDrops, KeyPoolUsage, KeysView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import { isWarnedOf } from './key-warnings.js';

export function addKeyMetrics(metrics: ExposedMetrics, keys: KeysView, clock: Pick<Clock, 'wallMs'>): void {
  const ofPools = (name: string, help: string, read: (pool: KeyPoolUsage) => number) =>
    metrics.observed(name, help, ['kind'], () =>
      keys.pools().map((pool) => ({ value: read(pool), labels: { kind: pool.kind } })),
    );
  const ofQueues = (name: string, help: string, read: (drops: KeyDrops) => number) =>
    metrics.observed(name, help, ['kind', 'queue'], () =>
      keys.drops().map((drops) => ({ value: read(drops), labels: { kind: drops.kind, queue: drops.queue } })),
    );
  metrics.observed('synod_reserved_keys', 'Unique keys that uniqueForMs has reserved', [], () => [
    { value: keys.reservations().keys, labels: {} },
  ]);
  metrics.observed('synod_reserved_max_keys', 'The limit of reserved unique keys', [], () => [
    { value: keys.reservations().maxKeys, labels: {} },
  ]);
  ofPools('synod_idempotency_keys', 'Stored idempotency keys', (pool) => pool.keys);
  ofPools('synod_idempotency_max_keys', 'The limit of idempotency keys', (pool) => pool.maxKeys);
  ofQueues(
    'synod_idempotency_dropped_keys',
    'Idempotency keys that were dropped before the end of their lifetime',
    (drops) => drops.count,
  );
  ofQueues(
    'synod_idempotency_problem',
    '1 while a repeated request may create a second job, because its idempotency key was dropped',
    (drops) => Number(isWarnedOf(drops, clock.wallMs())),
  );
}
