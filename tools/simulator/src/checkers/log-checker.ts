import type { JobEvent } from '@synod/jobs';
import type { Moment, ObservedCommand, ObservedEntry } from './observed-entry.js';

/**
 * Follows one log, and throws a `Violation` when the log breaks a rule. For each entry, a checker sees a command, then
 * the events of that command, then the next command, and last the whole entry.
 */
export interface LogChecker {
  learnCommand?(command: ObservedCommand, entry: ObservedEntry): void;
  learnEvent?(event: JobEvent, moment: Moment): void;
  learn?(entry: ObservedEntry): void;
  /** Called after a restore or a recovery, which changes the state without a log entry. */
  beginNewGroup?(): void;
}
