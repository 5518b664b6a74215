import type {
  Ballot,
  DurableState,
  MemberSet,
  NodeId,
  RefusalReason,
  Replica,
  Slot,
  TransferOutcome,
} from '@synod/consensus';
import type { NodeClock, SeededRandom, VirtualClock } from '@synod/testkit';
import type { Counts } from '../../common/counts.js';
import type { RunPlan } from '../plan/plan.js';
import type { Checker } from './checker.js';
import type { DurabilityChecker } from './durability.js';
import type { GroupOrigin } from './group-origin.js';
import type { StateMachineFactory } from './key-value.js';
import type { Packet } from './packet.js';

/** Creates a node's replica. `inForce` is the member set in the node's applied state, if there is one. */
export type ReplicaFactory = (storageId: string, durable: DurableState, inForce: MemberSet | undefined) => Replica;

/** A host whose state machine can answer reads. */
export interface ReadableHost {
  readonly nodeId: NodeId;
  read(key: string): string;
}

export interface HostListener {
  onPacket(from: NodeId, to: NodeId, packet: Packet): void;
  onAnswered(proposalIds: readonly number[], slot: Slot, replies: readonly string[]): void;
  onRefused(proposalIds: readonly number[], reason: RefusalReason, leader: NodeId | undefined): void;
  onReadReady(readIds: readonly number[], appliedSlot: Slot, host: ReadableHost): void;
  onReadsRefused(readIds: readonly number[], leader: NodeId | undefined): void;
  onLeader(ballot: Ballot): void;
  onTransferEnded(outcome: TransferOutcome): void;
  onStopped(node: NodeId): void;
}

export interface HostModules {
  readonly plan: RunPlan;
  readonly clock: VirtualClock;
  readonly ownClock: NodeClock;
  readonly random: SeededRandom;
  readonly origin: GroupOrigin;
  readonly checker: Checker;
  readonly durability: DurabilityChecker;
  readonly events: Counts;
  readonly createReplica: ReplicaFactory;
  readonly createMachine: StateMachineFactory;
  readonly listener: HostListener;
}
