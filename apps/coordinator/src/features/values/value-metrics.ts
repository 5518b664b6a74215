import type { Metrics } from '@synod/base';
import type { ValuesView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import type { StoreMonitor } from './store-monitor.js';
import type { Direction } from './transfers.js';
import type { Loss } from './value-errors.js';

type Counter = ReturnType<Metrics['counter']>;

/** The metrics of the value store. They have samples only while the cluster or this coordinator has a store. */
export class ValueMetrics {
  private transferredBytes: Counter | undefined;
  private losses: Counter | undefined;

  constructor(
    private readonly values: ValuesView,
    private readonly monitor: Pick<StoreMonitor, 'own' | 'usableStore'>,
  ) {}

  register(metrics: ExposedMetrics): void {
    const { values, monitor } = this;
    const gauge = (name: string, help: string, value: () => number): void => {
      metrics.observed(name, help, [], () => ((monitor.own ?? values.store()) ? [{ value: value() }] : []));
    };
    gauge('synod_value_store_up', '1 if this coordinator can use the value store', () => (monitor.usableStore ? 1 : 0));
    gauge('synod_values', 'Stored values', () => values.usage().count);
    gauge(
      'synod_value_used_bytes',
      'Bytes that values and uploads take from the budget',
      () => values.usage().usedBytes,
    );
    gauge(
      'synod_value_budget_bytes',
      'The budget for values, from --value-budget',
      () => values.store()?.budgetBytes ?? 0,
    );
    this.transferredBytes = metrics.counter(
      'synod_value_transferred_bytes_total',
      'Bytes of values that this coordinator has streamed',
      ['direction'],
    );
    this.losses = metrics.counter('synod_value_losses_total', 'Downloads that found a value missing or damaged', [
      'loss',
    ]);
  }

  transferred(direction: Direction, bytes: number): void {
    this.transferredBytes?.add(bytes, { direction });
  }

  lost(loss: Loss): void {
    this.losses?.add(1, { loss });
  }
}
