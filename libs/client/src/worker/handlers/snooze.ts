import { inspect } from 'node:util';
import { DELAY_MAX_MS, type WireAttemptEndInput } from '@synod/wire';

/** Thrown by `context.snooze` to leave the handler. A middleware also gets it when the job is suspended or restarts. */
export class Snoozed extends Error {
  override readonly name = 'Snoozed';

  constructor(
    readonly delayMs: number,
    /** The name of the wait or step that the job waits for. `delayMs` is then 0. */
    readonly suspendedOn?: string | undefined,
  ) {
    super(suspendedOn === undefined ? `the job is snoozed for ${delayMs} ms` : `the job waits for "${suspendedOn}"`);
  }
}

/** A reason to end an attempt and run its job again later, without using up a try. */
export type Deferral =
  | { readonly kind: 'snoozed'; readonly delayMs: number; readonly reason?: string; readonly isGivenBack?: true }
  | { readonly kind: 'heldByPatch'; readonly delayMs: number; readonly message: string }
  | { readonly kind: 'suspended'; readonly waitName: string }
  | { readonly kind: 'restarted'; readonly payload: Uint8Array }
  | { readonly kind: 'waitsForStore'; readonly cause: string };

/** The `delayMs` that {@link Snoozed} shows for a deferral. Only a snooze has a delay. */
export function delayMsOf(deferral: Deferral): number {
  return 'delayMs' in deferral ? deferral.delayMs : 0;
}

/** Rounds the argument of `context.snooze` up to whole milliseconds. A negative delay, a time in the past, is 0. */
export function checkedSnoozeMs(delayMs: number): number {
  if (!Number.isFinite(delayMs) || delayMs > DELAY_MAX_MS) {
    throw new RangeError(`snooze takes a number of milliseconds from now, up to 366 days, not ${inspect(delayMs)}`);
  }
  return Math.max(0, Math.ceil(delayMs));
}

/** Builds the outcome of an attempt that snoozed. */
export function endOfSnooze(snoozeMs: number): WireAttemptEndInput {
  return { outcome: 'ATTEMPT_STATE_FAILED', snoozeMs };
}

/** Builds the outcome of an attempt that waits for an entry of its journal. */
export function endOfSuspension(suspendedOn: string): WireAttemptEndInput {
  return { outcome: 'ATTEMPT_STATE_FAILED', suspendedOn };
}

/** Whether the outcome is a snooze, a suspension, a restart or a wait for the value store, which the protocol writes as failures. */
export function isSnooze({ snoozeMs, suspendedOn, restart, waitsForValueStore }: WireAttemptEndInput): boolean {
  return snoozeMs !== undefined || suspendedOn !== undefined || restart !== undefined || waitsForValueStore === true;
}
