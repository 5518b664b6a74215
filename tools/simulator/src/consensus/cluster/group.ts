import { memberSet } from '@synod/consensus';
import type { NodeId, Slot, Succession } from '@synod/consensus';
import type { SeededRandom } from '@synod/testkit';
import type { RunPlan } from '../plan/plan.js';
import { Checker } from './checker.js';
import { hashOf } from './checkpoint-store.js';
import { DurabilityChecker } from './durability.js';
import { Fleet } from './fleet.js';
import type { FleetModules } from './fleet.js';
import type { GroupOrigin } from './group-origin.js';
import type { SimulatedHost } from './host.js';
import { CLUSTER_ID, diskOf, firstMembers } from './identity.js';
import type { KeyValueMachine, SimulatedStateMachine } from './key-value.js';
import { MemberOperator } from './member-operator.js';

export function foundingOrigin(plan: RunPlan): GroupOrigin {
  const members = firstMembers(plan);
  const nothing = { parent: undefined, inherited: undefined, truth: undefined };
  return { clusterId: CLUSTER_ID, formerClusterIds: [], base: 0, members, ...nothing };
}

/**
 * Describes a new one-member group that takes over the state of an old group, as after a restore or recovery. Returns
 * the new group's identity and initial state.
 */
export function successorOrigin(
  parent: GroupOrigin,
  succession: Succession,
  nodeId: NodeId,
  { machine, truth }: { readonly machine: SimulatedStateMachine; readonly truth: KeyValueMachine },
): GroupOrigin {
  for (const copy of [machine, truth]) copy.startNewGroup();
  const storageId = diskOf(nodeId, succession.clusterId);
  const { version, members } = memberSet([nodeId]);
  const content = machine.snapshot();
  return {
    ...succession,
    parent,
    members: { version, members: members.map((member) => ({ ...member, storageId })) },
    inherited: { slot: succession.base + 1, content, hash: hashOf(content) },
    truth,
  };
}

export type GroupModules = Omit<FleetModules, 'random' | 'checker' | 'durability' | 'origin'>;

/** One consensus group: its hosts, its checkers, and the operator that changes its members. */
export class Group {
  readonly checker: Checker;
  readonly durability: DurabilityChecker;
  readonly fleet: Fleet;
  readonly operator: MemberOperator;

  constructor(
    readonly origin: GroupOrigin,
    modules: GroupModules,
    random: SeededRandom,
  ) {
    const { plan, clock } = modules;
    const { members } = origin;
    this.checker = new Checker(members, plan.options.maxOpenSlots, this.startsAfter);
    this.durability = new DurabilityChecker(this.checker, () => this.fleet.hosts);
    const { checker, durability } = this;
    this.fleet = new Fleet({ ...modules, origin, checker, durability, random: random.fork() });
    const { fleet } = this;
    this.operator = new MemberOperator({ clock, random: random.fork(), fleet, checker, durability, origin });
  }

  /** The log slot at which the group's initial state was taken. The group's own log entries come after this slot. */
  get startsAfter(): Slot {
    return this.origin.inherited?.slot ?? this.origin.base;
  }

  start(): void {
    for (const host of this.fleet.hosts) host.start();
    this.operator.start();
  }

  /**
   * Shuts down the hosts that are still part of the group, and returns them. They stay down until `bringBack` is
   * called.
   */
  end(): readonly SimulatedHost[] {
    this.operator.stop();
    const left = this.fleet.hosts.filter(({ out }) => !out);
    for (const host of left) host.shutDown();
    return left;
  }
}
