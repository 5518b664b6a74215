import type { SeededRandom, SimulatedNetwork, VirtualClock } from '@synod/testkit';
import type { Counts } from '../../common/counts.js';
import type { Checker } from '../cluster/checker.js';
import type { DurabilityChecker } from '../cluster/durability.js';
import type { SimulatedHost } from '../cluster/host.js';
import type { Disaster, Lineage } from '../cluster/lineage.js';
import type { MemberOperator } from '../cluster/member-operator.js';
import type { Packet } from '../cluster/packet.js';
import type { RunPlan } from '../plan/plan.js';

export interface FaultModules {
  readonly plan: RunPlan;
  readonly clock: VirtualClock;
  readonly lineage: Lineage;
  readonly network: SimulatedNetwork<Packet>;
  readonly counts: Counts;
  readonly events: Counts;
  /** A source of randomness. Each injected fault replaces it with a generator that has the fault's own seed. */
  readonly random: SeededRandom;
  /**
   * Sends many commands to a node at once. Use it before crashing the node, so that the crash leaves many log slots
   * undecided.
   */
  readonly surge: (host: SimulatedHost) => void;
  /**
   * If true, simulates disks that lie about flushing: a power cut loses acknowledged writes, and the node rejoins
   * without anyone noticing the loss. Paxos is not safe under this fault.
   */
  readonly liarsReturn: boolean;
}

/**
 * Everything that the code of one injected fault can use. Each fault gets its own random number generator. `named` is
 * the node to attack, if the simulation's plan specifies one.
 */
export interface FaultContext extends FaultModules, Disaster {
  /**
   * The hosts of the current consensus group. A simulated disaster recovery replaces the group, and this field then
   * holds the new group's hosts. `checker`, `operator` and `durability` also belong to the current group.
   */
  readonly hosts: readonly SimulatedHost[];
  readonly checker: Checker;
  readonly operator: MemberOperator;
  readonly durability: DurabilityChecker;
  readonly named: SimulatedHost | undefined;
  readonly durationMs: number;
  /** Makes a random subset of `hosts` notice, after a short delay, that the connection to `lost` has broken. */
  notice(lost: SimulatedHost, hosts: readonly SimulatedHost[]): void;
}

/**
 * Injects a fault, and returns the function that repairs it. Returns undefined if there is no suitable target, or if
 * the fault would damage more nodes than the cluster can tolerate.
 */
export type InjectFault = (context: FaultContext) => (() => void) | undefined;
