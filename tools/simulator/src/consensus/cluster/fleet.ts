import { createReplica, memberSet } from '@synod/consensus';
import type { DurableState, Member, MemberSet, NodeId, Replica } from '@synod/consensus';
import { NodeClock } from '@synod/testkit';
import { MAX_PRIORITY } from '../plan/plan.js';
import { SimulatedHost } from './host.js';
import type { HostModules } from './host-modules.js';
import { diskOf, GROUP_ID } from './identity.js';

export interface FleetModules extends Omit<HostModules, 'ownClock' | 'createReplica'> {
  /** Wraps or replaces a node's replica. Tests use this to insert broken replicas. */
  readonly wrapReplica:
    | ((create: (durable: DurableState) => Replica, durable: DurableState, nodeId: NodeId) => Replica)
    | undefined;
}

/** What a node knows about the group when it first starts. */
interface Introduction {
  readonly members: MemberSet;
  readonly contacts: MemberSet | undefined;
}

/**
 * The simulated hosts of one consensus group, both the initial hosts and those that joined later. A host is removed
 * when its disk is wiped.
 */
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

  /** Starts a new node with an empty disk. It knows only which members to contact. */
  join({ nodeId, storageId }: Member, contacts: MemberSet): void {
    this.add(nodeId, storageId, { members: memberSet([], [], -1), contacts }).start();
  }

  /** Permanently removes a node and its disk. */
  wipe(host: SimulatedHost): void {
    host.wipe();
    this.hosts.splice(this.hosts.indexOf(host), 1);
    this.former.push(host);
  }

  /** Collects the final counters of all hosts, and returns every host that ever existed, including wiped ones. */
  retire(): readonly SimulatedHost[] {
    for (const host of this.hosts) host.retire();
    return [...this.hosts, ...this.former];
  }

  private add(nodeId: NodeId, disk: string, introduction: Introduction): SimulatedHost {
    const { plan, clock, random, wrapReplica, origin } = this.modules;
    // The run's plan has clock settings only for the initial nodes. A node that joins later reuses those of an initial
    // node.
    const node = plan.nodes[(this.hosts.length + this.former.length) % plan.nodes.length];
    const { clock: skew } = node ?? { clock: { rate: 1, wallOffsetMs: 0 } };
    const { members, contacts } = introduction;
    // Give a joining node a priority that no node has had before. The priority is part of every ballot. So the node
    // can't repeat a ballot of a removed node that had the same name.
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
          hasJoined: contacts !== undefined,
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
