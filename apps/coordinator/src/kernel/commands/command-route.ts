import type { OutgoingCommand } from './outgoing-command.js';

/** The outcome of a batch of commands. */
export type SendOutcome =
  /** The leader has applied the whole batch, so this replica will apply it too. */
  | 'applied'
  /** The leader was overloaded and refused every command in the batch, so none was proposed. */
  | 'shed'
  /** Some commands were refused, or no answer arrived. Any of them may or may not be in the log. */
  | 'unknown';

/** Where commands currently go: into the local log on the leader, or over the link to the leader on a follower. */
export interface CommandRoute {
  /**
   * Sends commands to the leader's log, in order. `onOutcome` is called at most once. It may never be called if
   * this route is replaced, for example after a leader change.
   */
  send(commands: readonly OutgoingCommand[], onOutcome: (outcome: SendOutcome) => void): void;
}
