import type { Command, CommandCaller, CommandReply } from '@synod/jobs';

/** Limits of a CommandGateway. */
export interface GatewayLimits {
  /**
   * The send window: the widest range of sequence numbers that may be sent and not yet applied. It must stay well below
   * the 4,096 replies that the state machine remembers per session.
   */
  readonly maxInFlight: number;
  /**
   * The most jobs in submissions that are sent and not yet applied; a single larger submission is still sent. A byte
   * limit would not bound the time to apply them, because 10,000 identical jobs encode to 200 bytes.
   */
  readonly maxJobsInFlight: number;
  /** With this many commands pending, sent or not, new job submissions (`sheddable` commands) are refused. */
  readonly maxPending: number;
  /** Like `maxPending`, for the total size of the pending commands. */
  readonly maxPendingBytes: number;
  /**
   * The target size of a batch, which always holds at least one command. Messages between coordinators may have 8 MiB.
   */
  readonly maxBatchBytes: number;
  /**
   * A command is resent if it was sent this long ago and a later command has been applied. The oldest commands are also
   * resent if nothing was applied for this long. This is a fallback for a route that never reports a batch's outcome.
   * Age alone causes no resend: under load every command is old, and resending would add to the load.
   */
  readonly resendAfterMs: number;
}

/** The identity of the gateway's client session, and its limits. */
export interface GatewayOptions extends GatewayLimits {
  readonly groupId: number;
  readonly nodeId: string;
  readonly incarnation: number;
}

const MIB = 1024 * 1024;

export const DEFAULT_GATEWAY_LIMITS: GatewayLimits = {
  maxInFlight: 2_048,
  maxJobsInFlight: 20_000,
  maxPending: 20_000,
  maxPendingBytes: 64 * MIB,
  maxBatchBytes: MIB,
  resendAfterMs: 2_000,
};

export interface ProposeOptions {
  readonly principal?: string;
  readonly caller?: CommandCaller;
  readonly traceContext?: string;
  /**
   * Whether the command may be refused under load. True for submissions; false for reports, cancels and administration.
   */
  readonly sheddable: boolean;
  /**
   * How long the caller waits. The error is `noLeader` or `overloaded` if the command was never sent, else
   * `outcomeUnknown`.
   */
  readonly timeoutMs?: number;
  /**
   * Sends the command at most once, and rejects with `outcomeUnknown` instead of resending. Use it for decisions based
   * on what only the current leader knows, which would be stale under another leader.
   */
  readonly once?: boolean;
}

export type Propose = (command: Command, options: ProposeOptions) => Promise<CommandReply>;
