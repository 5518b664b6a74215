import type { Command, CommandCaller, CommandReply } from '@synod/jobs';

/** Limits of a CommandGateway. */
export interface GatewayLimits {
  /**
   * Limits the commands in flight: a command is sent only if its sequence number is within this distance of the oldest
   * unapplied command. Keep it well below 4,096. The state machine remembers only that many replies per client, and
   * needs them to recognize resent commands.
   */
  readonly maxInFlight: number;
  /**
   * The most jobs that may be in submissions that were sent but not yet applied. A single submission above the limit is
   * still sent. This bounds the time needed to apply them. A byte limit couldn't do that, because 10,000 identical jobs
   * encode to only 200 bytes.
   */
  readonly maxJobsInFlight: number;
  /** With this many commands pending, sent or not, new job submissions (`sheddable` commands) are refused. */
  readonly maxPending: number;
  /** Like `maxPending`, for the total size of the pending commands. */
  readonly maxPendingBytes: number;
  /**
   * The target size of one batch of commands. A single larger command is sent on its own. Keep it below 8 MiB, the size
   * limit of a message between coordinators.
   */
  readonly maxBatchBytes: number;
  /**
   * The timeout for resending commands that seem to be lost without any error. A command this old is resent if a later
   * command has already been applied. The oldest commands are also resent if nothing at all was applied for this long.
   * A command that is merely slow is not resent, because that would add to an overload.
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
   * How long to wait for the reply. On timeout, the error is `outcomeUnknown` if the command was sent, and `noLeader`
   * or `overloaded` if it wasn't.
   */
  readonly timeoutMs?: number;
  /**
   * If true, the command is never resent: the call rejects with `outcomeUnknown` instead. Use it for a command that is
   * based on the current leader's local knowledge, which would be out of date under a new leader.
   */
  readonly once?: boolean;
}

export type Propose = (command: Command, options: ProposeOptions) => Promise<CommandReply>;
