import { KeyedRow, keyedRowKind } from '../rows/keyed-rows.js';
import type { RowTable } from '../rows/rows.js';
import { count, text, texts } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import type { JobId } from '../records/jobs/job.js';

// All replicas must use the same limits, so changing one of the three needs a new feature level.

/** How long a delivery is remembered. GitHub lets its users redeliver for three days. */
export const DELIVERY_LIFETIME_MS = 3 * 86_400_000;
/** The most deliveries remembered for one schedule. At the limit, the schedule's oldest delivery is forgotten. */
export const MAX_DELIVERIES_PER_SCHEDULE = 20_000;
/** The most deliveries remembered in all. At the limit, the schedule that has the most forgets its oldest. */
export const MAX_DELIVERIES = 100_000;

const acceptedDelivery = record({ scheduleId: text, fingerprints: texts, jobId: text, atMs: count, order: count });
/** A webhook delivery that has started a job. */
export type AcceptedDelivery = ValueOf<typeof acceptedDelivery>;

export const DELIVERY_ROWS = { ...keyedRowKind('z', acceptedDelivery), rowsPerPage: 64 };

type DeliveryRow = KeyedRow<AcceptedDelivery>;

interface ScheduleDeliveries {
  readonly oldestFirst: Set<DeliveryRow>;
  readonly byFingerprint: Map<string, DeliveryRow>;
}

/**
 * The recent webhook deliveries of each schedule, by which repeats are recognized. They are kept apart from idempotency
 * keys, so that a busy sender can't push out the keys of users.
 */
export class DeliveryTable {
  private readonly oldestFirst = new Set<DeliveryRow>();
  private readonly bySchedule = new Map<string, ScheduleDeliveries>();
  private restored: DeliveryRow[] = [];

  constructor(
    private readonly rows: RowTable<DeliveryRow>,
    private readonly limits = { perSchedule: MAX_DELIVERIES_PER_SCHEDULE, total: MAX_DELIVERIES },
  ) {}

  /** Returns the job of the schedule's earlier delivery that has one of these fingerprints, if there is one. */
  jobOf(scheduleId: string, fingerprints: readonly string[], nowMs: number): JobId | undefined {
    const byFingerprint = this.bySchedule.get(scheduleId)?.byFingerprint;
    return fingerprints
      .map((fingerprint) => byFingerprint?.get(fingerprint)?.value)
      .find((delivery) => delivery !== undefined && !isExpired(delivery, nowMs))?.jobId;
  }

  /**
   * Remembers a delivery that repeats no other. Returns the delivery that was forgotten early to make room, if
   * any.
   */
  add(delivery: AcceptedDelivery): AcceptedDelivery | undefined {
    for (const row of this.oldestFirst) {
      if (!isExpired(row.value, delivery.atMs)) break;
      this.forget(row);
    }
    // After a reset of the time, an expired delivery can be behind one that has not expired.
    for (const fingerprint of delivery.fingerprints) {
      const expired = this.bySchedule.get(delivery.scheduleId)?.byFingerprint.get(fingerprint);
      if (expired !== undefined) this.forget(expired);
    }
    const row = new KeyedRow(delivery);
    this.rows.add(row);
    const { oldestFirst } = this.file(row);
    const isScheduleFull = oldestFirst.size > this.limits.perSchedule;
    if (!isScheduleFull && this.oldestFirst.size <= this.limits.total) return undefined;
    const dropped = isScheduleFull ? oldestOf(oldestFirst) : this.oldestOfBusiestSchedule();
    this.forget(dropped);
    return dropped.value;
  }

  forgetSchedule(scheduleId: string): void {
    for (const row of this.bySchedule.get(scheduleId)?.oldestFirst ?? []) this.forget(row);
  }

  /** Restores a delivery from a checkpoint. Deliveries may arrive in any order. */
  restore(delivery: AcceptedDelivery): DeliveryRow {
    const row = new KeyedRow(delivery);
    this.restored.push(row);
    return row;
  }

  finishRestore(): void {
    for (const row of this.restored.sort((left, right) => left.value.order - right.value.order)) this.file(row);
    this.restored = [];
  }

  private file(row: DeliveryRow): ScheduleDeliveries {
    const { scheduleId, fingerprints } = row.value;
    const deliveries = this.bySchedule.get(scheduleId) ?? { oldestFirst: new Set(), byFingerprint: new Map() };
    this.bySchedule.set(scheduleId, deliveries);
    this.oldestFirst.add(row);
    deliveries.oldestFirst.add(row);
    for (const fingerprint of fingerprints) deliveries.byFingerprint.set(fingerprint, row);
    return deliveries;
  }

  private forget(row: DeliveryRow): void {
    const { scheduleId, fingerprints } = row.value;
    const deliveries = this.bySchedule.get(scheduleId) as ScheduleDeliveries;
    this.rows.remove(row);
    this.oldestFirst.delete(row);
    deliveries.oldestFirst.delete(row);
    for (const fingerprint of fingerprints) deliveries.byFingerprint.delete(fingerprint);
    if (deliveries.oldestFirst.size === 0) this.bySchedule.delete(scheduleId);
  }

  /** Breaks ties by age, because the order of the schedules differs on a replica restored from a checkpoint. */
  private oldestOfBusiestSchedule(): DeliveryRow {
    const schedules = [...this.bySchedule.values()].map(({ oldestFirst }) => oldestFirst);
    const most = schedules.reduce((max, { size }) => Math.max(max, size), 0);
    return schedules
      .filter(({ size }) => size === most)
      .map(oldestOf)
      .reduce((oldest, row) => (row.value.order < oldest.value.order ? row : oldest));
  }
}

function oldestOf(rows: ReadonlySet<DeliveryRow>): DeliveryRow {
  return rows.values().next().value as DeliveryRow;
}

function isExpired({ atMs }: AcceptedDelivery, nowMs: number): boolean {
  return nowMs >= atMs + DELIVERY_LIFETIME_MS;
}
