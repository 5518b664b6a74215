import { TypedError } from '@synod/base';
import type { CommandRefusal } from '@synod/jobs';
import type { FieldViolation } from '@synod/wire';

export type ContractFacts =
  /** The request has invalid fields. */
  | { readonly code: 'invalidRequest'; readonly violations: readonly FieldViolation[] }
  /**
   * A 64-bit integer field holds a value that isn't a number, or that is too large for JavaScript to represent exactly.
   */
  | { readonly code: 'unsafeInteger'; readonly field: string; readonly value: string }
  /** A fencing token that is malformed or exceeds 64 bits. */
  | { readonly code: 'fencingTokenInvalid'; readonly value: string }
  /** A log command has a type, version or format that only a newer Synod understands. The replica must stop. */
  | { readonly code: 'unknownCommand'; readonly type: string; readonly version: number }
  /** The bytes can't be decoded as a command. */
  | { readonly code: 'damagedCommand' }
  /** The command doesn't fit in a log entry. */
  | { readonly code: 'commandTooLarge'; readonly sizeBytes: number; readonly limitBytes: number }
  | { readonly code: 'unknownRecord'; readonly version: number }
  | { readonly code: 'damagedRecord' }
  /** A consensus message from another coordinator has an unknown type or lacks a required field. */
  | { readonly code: 'damagedMessage'; readonly part: string }
  | { readonly code: 'cursorInvalid' };

/** Data from the network or from disk is invalid. */
export class ContractError extends TypedError<ContractFacts> {}

/**
 * The error for a command that the state machine refused. The RPC handler that proposed the command throws this error
 * to tell the client why.
 */
export class CommandRefusedError extends TypedError<CommandRefusal> {
  constructor(refusal: CommandRefusal) {
    super(refusal, `command refused: ${refusal.code}`);
  }
}

/** The reasons why a coordinator can refuse a request. */
export type RequestRefusal =
  /**
   * The coordinator is overloaded. Workers' reports about attempts, cancellations and admin requests are never refused
   * with this code.
   */
  | { readonly code: 'overloaded'; readonly retryAfterMs: number }
  /**
   * No leader is known. `unfit` lists the members that reported being unable to lead, as a map from member id to
   * reason.
   */
  | {
      readonly code: 'noLeader';
      readonly retryAfterMs: number;
      readonly unfit?: Readonly<Record<string, string>> | undefined;
    }
  /**
   * This coordinator isn't the leader, so the calling coordinator must ask `leaderId` instead. `leaderId` is empty if
   * the leader is unknown.
   */
  | { readonly code: 'notLeader'; readonly leaderId: string }
  /** The command may or may not have been committed to the log. The caller should retry it unchanged. */
  | { readonly code: 'outcomeUnknown' }
  /** The request has had no effect, because the worker that has prefetched its job didn't say whether that has started. */
  | { readonly code: 'recallUnanswered'; readonly jobId: string }
  | { readonly code: 'shuttingDown' }
  /** This coordinator's disk is full, so it refuses requests. Other coordinators may still serve them. */
  | { readonly code: 'diskFull' }
  /** This coordinator can't write checkpoints, and has no memory for more large requests until it can. */
  | { readonly code: 'checkpointFailing'; readonly cause: string }
  /** This coordinator has just joined the cluster, and hasn't received a copy of the replicated state yet. */
  | { readonly code: 'catchingUp' }
  | { readonly code: 'deadlineExceeded' }
  | { readonly code: 'jobUnknown'; readonly jobId: string }
  | { readonly code: 'workerUnknown'; readonly workerId: string }
  | { readonly code: 'queueUnknown'; readonly queue: string }
  /** The job has finished and was moved from the active state to the history, so it can no longer be changed. */
  | { readonly code: 'jobRetired'; readonly jobId: string; readonly state: string }
  /** The events after the cursor are no longer retained. `oldestCursor` is the earliest cursor that still works. */
  | { readonly code: 'cursorOutdated'; readonly oldestCursor: string }
  /**
   * A newer run of the same process has already registered under this node id. `newest` is that run's restart count
   * (incarnation).
   */
  | { readonly code: 'incarnationOutdated'; readonly newest: number }
  /** The peer belongs to another cluster or uses another protocol version. */
  | { readonly code: 'wrongCluster'; readonly clusterId: string }
  /**
   * The node id is already registered with a different disk (storage id). Either the node lost its data, or two nodes
   * use the same node id (invariant I10).
   */
  | { readonly code: 'storageIdRefused'; readonly nodeId: string }
  /**
   * Another coordinator asked for a snapshot of the state after log slot `aboveSlot`, but this coordinator has none
   * that new.
   */
  | { readonly code: 'snapshotUnavailable'; readonly aboveSlot: number }
  /**
   * The member `targetId` can't take over leadership. `why` is the reason that this member reported, or empty if it
   * reported none.
   */
  | {
      readonly code: 'transferRefused';
      readonly because: 'unknownTarget' | 'unfitTarget' | 'busy';
      readonly targetId: string;
      readonly why: string;
    }
  /** The target of a leadership transfer didn't take over in time, so the old leader continues to lead. */
  | { readonly code: 'transferTimedOut'; readonly targetId: string };

/** This coordinator refuses a request. `describeError` converts the refusal to a status for the caller. */
export class RequestRefusedError extends TypedError<RequestRefusal> {
  constructor(refusal: RequestRefusal, options?: { readonly cause?: unknown }) {
    super(refusal, `request refused: ${refusal.code}`, options);
  }
}
