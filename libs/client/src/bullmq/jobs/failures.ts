// Warns where the cluster keeps less of a job's failures than Redis does.
import type { Job } from '../../index.js';
import { warn } from '../errors.js';

const MAX_REASON_CHARACTERS = 2_000;
const MAX_STACK_BYTES = 4_000;

export function warnOfLongFailure(reason: string, stack: string): void {
  const advice = 'Log the details, or throw a shorter error.';
  if (reason.length > MAX_REASON_CHARACTERS)
    warn(`On Synod, a job's failedReason is cut to its first 2,000 characters. ${advice}`);
  if (Buffer.byteLength(stack) >= MAX_STACK_BYTES)
    warn(`On Synod, a job's stack is shortened to 4,000 bytes. ${advice}`);
}

/** `failures` is how many of the job's attempts have failed, including those that its record has dropped. */
export function warnOfDroppedStacks({ attempts }: Job, failures: number, stackTraceLimit = Infinity): void {
  if ((attempts[0]?.attempt ?? 1) === 1) return;
  if (attempts.filter(({ state }) => state === 'failed').length >= Math.min(failures, stackTraceLimit)) return;
  warn(
    "On Synod, a job's stacktrace and failedReason come only from its last 16 attempts. " +
      'Set a lower stackTraceLimit if you need no earlier ones.',
  );
}
