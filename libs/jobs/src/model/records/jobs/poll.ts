import { count } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

export const pollPolicy = record({
  /** The wait between the end of a check and the next check. At least 1. */
  everyMs: count,
  /** How long the job polls, from the assignment of the first check that answered "not yet". At least `everyMs`. */
  timeoutMs: count,
  /** The exit statuses or HTTP statuses that mean "not yet", in ascending order. Empty for the task's default. */
  notYet: list(count),
});
/** Makes a command or a request run again for as long as it answers "not yet". Each attempt is called a check. */
export type PollPolicy = ValueOf<typeof pollPolicy>;

export const pollProgress = record({
  /** How many checks have answered "not yet". */
  checks: count,
  /** From this time on, the answer "not yet" fails the job. */
  deadlineMs: count,
});
/** All that a job remembers of its checks, apart from its last attempts. */
export type PollProgress = ValueOf<typeof pollProgress>;

const DEFAULT_NOT_YET = { exec: [1], http: [404] } as const;

/** Returns the exit statuses of a command, or the HTTP statuses of a request, that mean "not yet". */
export function notYetStatuses({ notYet }: PollPolicy, kind: 'exec' | 'http'): readonly number[] {
  return notYet.length > 0 ? notYet : DEFAULT_NOT_YET[kind];
}
