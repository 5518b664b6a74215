import type { WireAttemptInput, WireJobSpec } from '@synod/wire';

/** A test client skips the waits, so a handler that always snoozes would otherwise never let its test end. */
const MAX_SNOOZES = 100;

/** Returns the outcome of an attempt that asked to snooze, after its job has snoozed `snoozes` times. */
export function snoozeOutcome({ mode }: WireJobSpec, snoozes: number): WireAttemptInput {
  if (mode === 'EXECUTION_MODE_AT_MOST_ONCE') return refused('mode atMostOnce forbids running it again');
  if (snoozes >= MAX_SNOOZES) return refused(`a TestClient allows a job only ${MAX_SNOOZES} snoozes`);
  return { state: 'ATTEMPT_STATE_SNOOZED', errorType: '', message: 'snoozed' };
}

export function suspensionOutcome(waitName: string): WireAttemptInput {
  return { state: 'ATTEMPT_STATE_SNOOZED', message: `suspended for "${waitName}"` };
}

function refused(reason: string): WireAttemptInput {
  return { state: 'ATTEMPT_STATE_FAILED', errorType: 'SnoozeRefused', message: `it asked to snooze, but ${reason}` };
}
