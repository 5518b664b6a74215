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
  /** For what isn't part of one injection, such as who notices a broken connection. */
  readonly random: SeededRandom;
  /** Sends a node many commands at once, so that much is open when it crashes. */
  readonly surge: (host: SimulatedHost) => void;
  /** A disk that lied comes back without what it had acknowledged, as if nothing were wrong: outside of what the protocol promises. */
  readonly liarsReturn: boolean;
}

/** What one injection works with: its own source of randomness, and the node that it is about, if the plan names one. */
export interface FaultContext extends FaultModules, Disaster {
  /** Those of the present group; so are all who look after it. */
  readonly hosts: readonly SimulatedHost[];
  readonly checker: Checker;
  readonly operator: MemberOperator;
  readonly durability: DurabilityChecker;
  readonly named: SimulatedHost | undefined;
  readonly durationMs: number;
  /** Some of those that lost a connection notice it after a moment. */
  notice(lost: SimulatedHost, hosts: readonly SimulatedHost[]): void;
}

/** Breaks something; gives what repairs it, or undefined when there is nothing to break, or the fault budget forbids it. */
export type InjectFault = (context: FaultContext) => (() => void) | undefined;
