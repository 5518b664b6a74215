import { count, only, text } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

const refusedDelivery = record({
  /** Unique in the cluster, so that a record which arrives twice is listed once. */
  refusalId: text,
  atMs: count,
  /** The code and the HTTP status of the answer. */
  code: text,
  status: count,
  deliveryId: text,
  event: text,
  sizeBytes: count,
});
/** A verified request to a webhook that started no job. */
export type RefusedDelivery = ValueOf<typeof refusedDelivery>;

export const refusedDeliveries = record({
  /** Oldest first. */
  deliveries: list(refusedDelivery),
  /** How many further deliveries were refused, and are no longer listed. */
  dropped: count,
});
/** A bounded list of the deliveries that one schedule's webhook has refused. */
export type RefusedDeliveries = ValueOf<typeof refusedDeliveries>;

export const recordRefusedDeliveriesCommand = record({
  type: only('recordRefusedDeliveries'),
  scheduleId: text,
  batch: refusedDeliveries,
});
/** Adds the deliveries that a coordinator has refused to their schedule. Available since feature level 13. */
export type RecordRefusedDeliveries = ValueOf<typeof recordRefusedDeliveriesCommand>;

export const NO_REFUSED_DELIVERIES: RefusedDeliveries = { deliveries: [], dropped: 0 };

/** The longest list of one schedule. All replicas must use the same limit, so changing it needs a new feature level. */
export const MAX_REFUSED_DELIVERIES = 50;

/** Adds a batch to a list. A batch is ignored if the list has one of its entries, because it was added before. */
export function withRefusedDeliveries(kept: RefusedDeliveries, batch: RefusedDeliveries): RefusedDeliveries {
  const knownIds = new Set(kept.deliveries.map(({ refusalId }) => refusalId));
  if (batch.deliveries.some(({ refusalId }) => knownIds.has(refusalId))) return kept;
  const deliveries = [...kept.deliveries, ...batch.deliveries].sort((left, right) => left.atMs - right.atMs);
  return trimRefusedDeliveries({ deliveries, dropped: kept.dropped + batch.dropped }, MAX_REFUSED_DELIVERIES);
}

/**
 * Shortens a list to `maxCount` entries. The most frequent code loses its oldest entries first, so a flood of one kind
 * of refusal doesn't hide a rare one.
 */
export function trimRefusedDeliveries(refused: RefusedDeliveries, maxCount: number): RefusedDeliveries {
  const deliveries = [...refused.deliveries];
  let { dropped } = refused;
  while (deliveries.length > maxCount) {
    const counts = new Map<string, number>();
    for (const { code } of deliveries) counts.set(code, (counts.get(code) ?? 0) + 1);
    const highest = Math.max(...counts.values());
    const oldest = deliveries.findIndex(({ code }) => counts.get(code) === highest);
    deliveries.splice(oldest, 1);
    dropped += 1;
  }
  return { deliveries, dropped };
}
