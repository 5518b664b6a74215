import type { Command, CommandCaller, CommandReply, WriteTry } from '@synod/jobs';

/** Limits of a CommandGateway. */
export interface GatewayLimits {
  /**
   * The most commands in flight, measured in sequence numbers from the oldest command that is not applied yet. Keep it
   * well below 4,096. The state machine remembers only 4,096 replies per sender, and needs those replies to recognize
   * resent commands.
   */
  readonly maxInFlight: number;
  /**
   * The most jobs, summed over all submissions, that may have been sent to the leader but not yet applied. This limits
   * how long applying those submissions takes. A byte limit would not, because 10,000 identical jobs encode to only 200
   * bytes. A single submission that exceeds the limit is still sent.
   */
  readonly maxJobsInFlight: number;
  /**
   * The most reports of attempts in the commands in flight. Those commands may all be applied in one turn of the event
   * loop, and a report takes up to 50 µs. A single command above the limit is still sent.
   */
  readonly maxReportsInFlight: number;
  /**
   * The most bytes of stored jobs that the commands in flight may have to decode. A cancellation or a report takes a
   * few hundred bytes, but can change a job whose journal has 256 KiB. A single command above the limit is still sent.
   */
  readonly maxDecodedBytesInFlight: number;
  /**
   * While the large sheddable commands that are not applied yet have this total size, further ones wait for their turn.
   * A lower value keeps log entries quick to apply, but limits a coordinator to this many bytes for each round trip.
   */
  readonly maxLargeBytes: number;
  /**
   * When this many commands are waiting to be sent or applied, new job submissions are refused. Only commands marked as
   * `sheddable` are refused.
   */
  readonly maxPending: number;
  /** When the pending commands reach this total size in bytes, new job submissions are refused. */
  readonly maxPendingBytes: number;
  /**
   * The target size of one batch of commands. A single larger command is sent on its own. Keep it below 8 MiB, the size
   * limit of a message between coordinators.
   */
  readonly maxBatchBytes: number;
  /**
   * How long to wait before resending a command that may have been lost without an error. There are two signs of loss.
   * Either a command has waited this long while a later command was applied, or no command at all was applied for this
   * long. A command that is merely slow is not resent, because that would add to an overload.
   */
  readonly resendAfterMs: number;
  /** How long a command that is marked `mayWait` waits for another command to share its log entry. */
  readonly maxWaitMs: number;
  /**
   * The most commands that wait in this way. Keep it well below 16. A worker stops sending when that many batches of
   * its reports are unacknowledged, even if its next report is urgent.
   */
  readonly maxWaiting: number;
}

/** The gateway's limits, and the ids that identify it to the state machine as the sender of its commands. */
export interface GatewayOptions extends GatewayLimits {
  readonly groupId: number;
  readonly nodeId: string;
  readonly incarnation: number;
}

const MIB = 1024 * 1024;

export const DEFAULT_GATEWAY_LIMITS: GatewayLimits = {
  maxInFlight: 2_048,
  maxJobsInFlight: 20_000,
  maxReportsInFlight: 2_000,
  maxDecodedBytesInFlight: 4 * MIB,
  maxLargeBytes: MIB / 2,
  maxPending: 20_000,
  maxPendingBytes: 64 * MIB,
  maxBatchBytes: MIB,
  resendAfterMs: 2_000,
  maxWaitMs: 10,
  maxWaiting: 8,
};

export interface ProposeOptions {
  readonly principal?: string;
  readonly caller?: CommandCaller;
  readonly traceContext?: string;
  /** The try of a caller's write that the command belongs to. */
  readonly write?: WriteTry | undefined;
  /**
   * If true, the command may be refused when the cluster is overloaded. That is so for job submissions, but not for
   * workers' reports, cancellations or administrative commands.
   */
  readonly sheddable: boolean;
  /**
   * Sheddable commands with the same sender, such as a stream, keep their order. Other commands may overtake a large
   * sheddable command.
   */
  readonly sender?: object;
  /**
   * How long to wait for the reply. On timeout, the error is `outcomeUnknown` if the command was sent, and `noLeader`
   * or `overloaded` if it wasn't.
   */
  readonly timeoutMs?: number;
  /**
   * If true, the command is sent at most once. Where another command would be resent, this one fails with
   * `outcomeUnknown`. Use it for a command that rests on what the current leader has observed, which would be out of
   * date under a new leader.
   */
  readonly once?: boolean;
  /**
   * If true, nobody is waiting for the command's effect. It is sent with this coordinator's next command, or after
   * `maxWaitMs`, so that it needs no flush of its own. No later command overtakes it.
   */
  readonly mayWait?: boolean;
}

export type Propose = (command: Command, options: ProposeOptions) => Promise<CommandReply>;
