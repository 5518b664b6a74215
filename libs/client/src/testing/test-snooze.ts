import type { WireAttemptInput, WireJobSpec } from '@synod/wire';

/** A test client skips the waits, so a handler that always snoozes or restarts would never let its test end. */
const MAX_SNOOZES = 100;
const MAX_RESTARTS = 10_000;

/** Returns the outcome of an attempt that asked to snooze, after its job has snoozed `snoozes` times. */
export function snoozeOutcome({ mode }: WireJobSpec, snoozes: number): WireAttemptInput {
  if (mode === 'EXECUTION_MODE_AT_MOST_ONCE') return refused('mode atMostOnce forbids running it again');
  if (snoozes >= MAX_SNOOZES) return refused(`a TestClient allows a job only ${MAX_SNOOZES} snoozes`);
  return { state: 'ATTEMPT_STATE_SNOOZED', errorType: '', message: 'snoozed' };
}

export function suspensionOutcome(waitName: string): WireAttemptInput {
  return { state: 'ATTEMPT_STATE_SNOOZED', message: `suspended for "${waitName}"` };
}

/** Returns the outcome of an attempt that restarts its job, after the job has restarted `restarts` times. */
export function restartOutcome(restarts: number): WireAttemptInput {
  if (restarts < MAX_RESTARTS) return { state: 'ATTEMPT_STATE_SNOOZED', message: 'restarted', result: Buffer.alloc(0) };
  const message = `a TestClient allows a job only ${MAX_RESTARTS} restarts: end the loop, or cancel the job`;
  return { state: 'ATTEMPT_STATE_FAILED', errorType: 'RestartRefused', message };
}

function refused(reason: string): WireAttemptInput {
  return { state: 'ATTEMPT_STATE_FAILED', errorType: 'SnoozeRefused', message: `it asked to snooze, but ${reason}` };
}
