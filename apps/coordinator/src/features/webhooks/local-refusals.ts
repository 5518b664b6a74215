import type { Clock } from '@synod/base';
import type { JobsView, RefusedDeliveries } from '@synod/jobs';
import type { WebhookRefusal } from '../../api/http/webhook-route.js';
import { PerSchedule } from './per-schedule.js';
import type { RefusalRecorder } from './refusal-recorder.js';

/** Counts the requests that got the same refusal without having been verified. */
export interface UnverifiedCount {
  readonly code: string;
  readonly count: number;
  readonly lastAtMs: number;
}

/** The refusals of one schedule that only one coordinator knows. */
export interface MemberRefusals {
  readonly unrecorded: readonly RefusedDeliveries[];
  readonly unverified: readonly UnverifiedCount[];
}

export interface LocalRefusalsModules {
  readonly view: Pick<JobsView, 'schedule'>;
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly recorder: Pick<RefusalRecorder, 'add' | 'unrecorded'>;
  /** Differs from that of every other coordinator, and from that of this coordinator's earlier starts. */
  readonly idPrefix: string;
}

const MAX_NAME_CHARACTERS = 100;

/**
 * Takes note of the requests that this coordinator refuses. Verified ones go to the log. Anyone can send the others, so
 * those are only counted, apart from the verified ones.
 */
export class LocalRefusals {
  private readonly unverified: PerSchedule<readonly UnverifiedCount[]>;
  private sequence = 0;

  constructor(private readonly modules: LocalRefusalsModules) {
    this.unverified = new PerSchedule(modules.view);
  }

  note({ scheduleId, status, code, delivery }: WebhookRefusal): void {
    const { clock, recorder, idPrefix } = this.modules;
    const atMs = Math.floor(clock.wallMs());
    if (delivery === undefined) {
      const earlier = this.unverified.get(scheduleId) ?? [];
      this.unverified.set(scheduleId, sumByCode([...earlier, { code, count: 1, lastAtMs: atMs }]));
      return;
    }
    this.sequence += 1;
    recorder.add(scheduleId, {
      refusalId: `${idPrefix}.${this.sequence}`,
      atMs,
      code,
      status,
      deliveryId: printable(delivery.deliveryId),
      event: printable(delivery.event),
      sizeBytes: delivery.sizeBytes,
    });
  }

  of(scheduleId: string): MemberRefusals {
    return {
      unrecorded: this.modules.recorder.unrecorded(scheduleId),
      unverified: this.unverified.get(scheduleId) ?? [],
    };
  }
}

/** Adds up the counts that have the same code. The result is sorted by code. */
export function sumByCode(counts: readonly UnverifiedCount[]): UnverifiedCount[] {
  const sums = new Map<string, UnverifiedCount>();
  for (const { code, count, lastAtMs } of counts) {
    const sum = sums.get(code) ?? { count: 0, lastAtMs };
    sums.set(code, { code, count: sum.count + count, lastAtMs: Math.max(sum.lastAtMs, lastAtMs) });
  }
  return [...sums.values()].sort((left, right) => (left.code < right.code ? -1 : 1));
}

/** Shortens a sender's text, and makes it safe to print on a terminal. */
function printable(name: string): string {
  return name.slice(0, MAX_NAME_CHARACTERS).replaceAll(/[^ -~]/g, '?');
}
