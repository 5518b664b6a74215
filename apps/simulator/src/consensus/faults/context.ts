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
  /** A source of randomness. Each injection replaces it with its own, seeded from its salt. */
  readonly random: SeededRandom;
  /** Sends a node many commands at once, so that many slots are undecided when it crashes. */
  readonly surge: (host: SimulatedHost) => void;
  /**
   * If true, a disk that lied comes back without its acknowledged writes and undetected, which Paxos can't tolerate.
   */
  readonly liarsReturn: boolean;
}

/** The context of one injection. It has its own `random`, and `named` is the target node if the plan specifies one. */
export interface FaultContext extends FaultModules, Disaster {
  /** The hosts of the current group. The checkers and the operator below also belong to that group. */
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
 * Injects a fault, and returns the function that repairs it. Returns undefined if there is no suitable target or the
 * fault budget forbids the fault.
 */
export type InjectFault = (context: FaultContext) => (() => void) | undefined;
