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
  /** Sends a node many commands at once, so that many slots are undecided when it crashes. */
  readonly surge: (host: SimulatedHost) => void;
  /**
   * If true, a disk that acknowledged writes before they were durable returns from a power cut without those writes,
   * and nobody detects the loss. Paxos can't tolerate that.
   */
  readonly liarsReturn: boolean;
}

/** What one injected fault can use. It has its own `random`. `named` is the target node, if the plan specifies one. */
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
 * Injects a fault, and returns the function that repairs it. Returns undefined if there is no suitable target, or if
 * the fault would damage more nodes than the cluster can tolerate.
 */
export type InjectFault = (context: FaultContext) => (() => void) | undefined;
