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
  /** Minted when this node's data directory was formatted (I10). */
  readonly storageId: string;
  /** The set of members after the slots that `DurableState` calls chosen. */
  readonly members: MemberSet;
  /** A later set of which this node has only heard, say when it joined: whom it asks for the log. */
  readonly contacts?: MemberSet | undefined;
  /** The highest feature level that this program supports; told to peers. Default 1. */
  readonly featureLevel?: number | undefined;
  /** Breaks ties between candidates of one round: the higher wins. A safe integer from 0. */
  readonly priority: number;
  readonly options: ReplicaOptions;
}

/**
 * One member of a Paxos group, as a pure step function: the same inputs give the same effects on every machine.
 *
 * The host carries effects out in order, and gives each `persist` back as `storageDone` when it is on the disk. The first input is a
 * tick. Time moves by ticks alone: the host ticks before an input when the last tick is 10 ms old, and without one when
 * `nextTickMs` has come. What `step` throws is an `InvariantViolation`: the process must stop.
 */
export interface Replica {
  step(input: Input): readonly Effect[];
  /** Latest time of the next tick, by the clock of the ticks. */
  readonly nextTickMs: number;
  /** To go with a read that is asked of the leader; undefined while this node may not vote after its start. */
  readonly promise: HeldPromise | undefined;
  status(): ReplicaStatus;
}

/** A replica that goes on from what its disk holds. */
export function createReplica(config: ReplicaConfig, durable: DurableState): Replica {
  return new PaxosReplica(config, createComponents(config, durable));
}
