import { inspect } from 'node:util';
import { DELAY_MAX_MS, type WireAttemptEndInput } from '@synod/wire';

/** Thrown by `context.snooze` to leave the handler. */
export class Snoozed extends Error {
  override readonly name = 'Snoozed';

  constructor(readonly delayMs: number) {
    super(`the job is snoozed for ${delayMs} ms`);
  }
}

/** Rounds the argument of `context.snooze` up to whole milliseconds. A negative delay, a time in the past, is 0. */
export function checkedSnoozeMs(delayMs: number): number {
  if (!Number.isFinite(delayMs) || delayMs > DELAY_MAX_MS) {
    throw new RangeError(`snooze takes a number of milliseconds from now, up to 366 days, not ${inspect(delayMs)}`);
  }
  return Math.max(0, Math.ceil(delayMs));
}

/** Builds the outcome of an attempt that snoozed. Only a cluster that ignores `snoozeMs` records the failure. */
export function endOfSnooze(snoozeMs: number): WireAttemptEndInput {
  return {
    outcome: 'ATTEMPT_STATE_FAILED',
    errorType: 'SnoozeRefused',
    message: 'it asked to snooze, which needs feature level 11: upgrade all coordinators',
    snoozeMs,
  };
}
