import { createReplica, memberSet } from '@synod/consensus';
import type { DurableState, Member, MemberSet, NodeId, Replica } from '@synod/consensus';
import { NodeClock } from '@synod/testkit';
import { MAX_PRIORITY } from '../plan/plan.js';
import { SimulatedHost } from './host.js';
import type { HostModules } from './host-modules.js';
import { diskOf, GROUP_ID } from './identity.js';

export interface FleetModules extends Omit<HostModules, 'ownClock' | 'createReplica'> {
  /** Wraps or replaces the replica of a node; tests put broken ones here. */
  readonly wrapReplica:
    | ((create: (durable: DurableState) => Replica, durable: DurableState, nodeId: NodeId) => Replica)
    | undefined;
}

/** What a node has been told of the group when it starts for the first time. */
interface Introduction {
  readonly members: MemberSet;
  readonly contacts: MemberSet | undefined;
}

/** All hosts of a group: those with which it began, and whoever joins, until it is gone for good. */
export class Fleet {
  readonly hosts: SimulatedHost[] = [];
  private readonly former: SimulatedHost[] = [];

  constructor(private readonly modules: FleetModules) {
    const { members, clusterId, inherited } = modules.origin;
    for (const { nodeId } of members.members) {
      const host = this.add(nodeId, diskOf(nodeId, clusterId), { members, contacts: undefined });
      if (inherited !== undefined) host.inherit(inherited);
    }
  }

  get(nodeId: NodeId): SimulatedHost | undefined {
    return this.hosts.find((host) => host.nodeId === nodeId);
  }

  get serving(): SimulatedHost | undefined {
    return this.hosts.find(({ isServing }) => isServing);
  }

  /** An empty node starts, and knows nothing but who the members are. */
  join({ nodeId, storageId }: Member, contacts: MemberSet): void {
    this.add(nodeId, storageId, { members: memberSet([], [], -1), contacts }).start();
  }

  /** A node is gone for good, and so is its disk. */
  wipe(host: SimulatedHost): void {
    host.wipe();
    this.hosts.splice(this.hosts.indexOf(host), 1);
    this.former.push(host);
  }

  /** Ends all processes; gives every host that there ever was, for what it counted. */
  retire(): readonly SimulatedHost[] {
    for (const host of this.hosts) host.retire();
    return [...this.hosts, ...this.former];
  }

  private add(nodeId: NodeId, disk: string, introduction: Introduction): SimulatedHost {
    const { plan, clock, random, wrapReplica, origin } = this.modules;
    // Whoever joins has a clock like one of those before it.
    const node = plan.nodes[(this.hosts.length + this.former.length) % plan.nodes.length];
    const { clock: skew } = node ?? { clock: { rate: 1, wallOffsetMs: 0 } };
    const { members, contacts } = introduction;
    // A name that is used again after its node was removed makes other ballots.
    const priority = contacts === undefined ? (node?.priority ?? 0) : MAX_PRIORITY + contacts.version;
    const host = new SimulatedHost(nodeId, disk, {
      ...this.modules,
      random: random.fork(),
      ownClock: new NodeClock(clock, skew),
      createReplica: (storageId, durable, inForce) => {
        const config = {
          clusterId: origin.clusterId,
          groupId: GROUP_ID,
          nodeId,
          storageId,
          priority,
          contacts,
          members: inForce ?? members,
          options: plan.options,
        };
        const create = (state: DurableState): Replica => createReplica(config, state);
        return wrapReplica?.(create, durable, nodeId) ?? create(durable);
      },
    });
    this.hosts.push(host);
    return host;
  }
}
