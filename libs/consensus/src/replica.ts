import type { DurableState, Effect, HeldPromise, Input } from './io.js';
import type { ReplicaOptions } from './options.js';
import { createComponents } from './components.js';
import { PaxosReplica } from './paxos-replica.js';
import type { ReplicaStatus } from './status.js';
import type { MemberSet, NodeId } from './types.js';

export interface ReplicaConfig {
  readonly clusterId: string;
  readonly groupId: number;
  readonly nodeId: NodeId;
  /** Generated when this node's data directory was formatted (I10). */
  readonly storageId: string;
  /** The member set in force after `DurableState.chosenThroughSlot`. */
  readonly members: MemberSet;
  /**
   * A newer member set that this node's log hasn't reached, for example from joining. The node fetches the log from
   * these members.
   */
  readonly contacts?: MemberSet | undefined;
  /** The highest feature level that this software supports, which is reported to peers. Default 1. */
  readonly featureLevel?: number | undefined;
  /** Breaks ties between candidates of one round: the higher wins. A safe integer from 0. */
  readonly priority: number;
  readonly options: ReplicaOptions;
}

/**
 * One member of a Paxos group, as a pure step function: the same inputs give the same effects on every machine.
 *
 * The host carries out effects in order, and answers each `persist` with `storageDone` once it is durable. The first
 * input must be a tick. Only ticks advance time: the host sends one at `nextTickMs`, and before any input if the last
 * tick is 10 ms old. If `step` throws (an `InvariantViolation`), the process must stop.
 */
export interface Replica {
  step(input: Input): readonly Effect[];
  /** The deadline for the next tick, on the same clock as the ticks' `nowMs`. */
  readonly nextTickMs: number;
  /**
   * This node's promised ballot, to attach to a read that is forwarded to the leader. Undefined after a start, until
   * the node has verified that its disk is not an older copy.
   */
  readonly promise: HeldPromise | undefined;
  status(): ReplicaStatus;
}

/** Creates a replica that resumes from its durable state. */
export function createReplica(config: ReplicaConfig, durable: DurableState): Replica {
  return new PaxosReplica(config, createComponents(config, durable));
}
