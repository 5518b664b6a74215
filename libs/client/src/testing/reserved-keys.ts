import type { WireJobSpec } from '@synod/wire';
import { clientError } from '../errors.js';
import type { TestJob } from './test-job.js';
import { testTime } from './test-time.js';

interface Reservation {
  readonly holder: TestJob;
  /** How long the key stays reserved after the holder's end. */
  durationMs: number;
}

/** Whether a job competes for a unique key. With the policy `allow`, the key serves only to find the job. */
export function competesForKey({ uniqueKey, onDuplicate }: WireJobSpec): boolean {
  return uniqueKey !== '' && onDuplicate !== 'DUPLICATE_POLICY_ALLOW';
}

/** The unique keys that a test client's jobs have reserved with `uniqueForMs`. They expire by the test's clock. */
export class ReservedKeys {
  private readonly reservations = new Map<string, Reservation>();

  /** Returns the job that has reserved the spec's key. That job may have finished. */
  holderOf(spec: WireJobSpec): TestJob | undefined {
    const reservation = this.reservations.get(keyOf(spec));
    if (reservation === undefined || !competesForKey(spec)) return undefined;
    const { holder, durationMs } = reservation;
    return testTime.wallMs() < Number(holder.job.finishedAtMs ?? Infinity) + durationMs ? holder : undefined;
  }

  /** Reserves a free key for the job that has answered a submission or a send, if the request's spec asks for that. */
  reserve(spec: WireJobSpec, holder: TestJob): void {
    if (!reservesKey(spec) || this.holderOf(spec) !== undefined) return;
    this.reservations.set(keyOf(spec), { holder, durationMs: Number(spec.uniqueForMs) });
  }

  /** Returns the spec that a pending job gets from `replace`, which may change its reservation but can't end it. */
  applyReplacement(spec: WireJobSpec): WireJobSpec {
    const reservation = this.holderOf(spec) && this.reservations.get(keyOf(spec));
    if (reservation === undefined) return spec;
    if (reservesKey(spec)) reservation.durationMs = Number(spec.uniqueForMs);
    return { ...spec, uniqueForMs: String(reservation.durationMs), consumer: false };
  }

  /** @throws SynodClientError `failedPrecondition` if another job has reserved this job's key */
  checkRetry(found: TestJob): void {
    const holder = this.holderOf(found.spec);
    if (holder === undefined || holder === found) return;
    const message = `job ${holder.job.jobId} has reserved the same unique key: retry that job, or delete it`;
    throw clientError('failedPrecondition', message, { reason: 'UNIQUE_KEY_TAKEN' });
  }

  /** Whether the job has a reservation, or would get one from a retry. Such a job never shares its key. */
  isOrder(found: TestJob): boolean {
    return reservesKey(found.spec) || this.holderOf(found.spec) === found;
  }

  /** Must be called just before a finished job is reopened. An expired reservation starts again from the job's spec. */
  renew(found: TestJob): void {
    if (this.holderOf(found.spec) !== undefined) return;
    this.release(found);
    this.reserve(found.spec, found);
  }

  release(found: TestJob): void {
    const key = keyOf(found.spec);
    if (this.reservations.get(key)?.holder === found) this.reservations.delete(key);
  }
}

export function reservesKey({ uniqueForMs }: WireJobSpec): boolean {
  return Number(uniqueForMs) > 0;
}

export function keyOf({ queue, uniqueKey }: WireJobSpec): string {
  return JSON.stringify([queue || 'default', uniqueKey]);
}
