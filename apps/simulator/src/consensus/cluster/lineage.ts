import type { NodeId } from '@synod/consensus';
import { FollowedCluster } from '@synod/rpc';
import type { SeededRandom, SimulatedNetwork, VirtualClock } from '@synod/testkit';
import type { Counts } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { RunPlan } from '../plan/plan.js';
import type { Clients } from './clients.js';
import type { Group } from './group.js';
import type { GroupOrigin } from './group-origin.js';
import type { SimulatedHost } from './host.js';
import { CLUSTER_ID } from './identity.js';
import { checkOutcome, truthAt } from './outcome.js';
import type { Packet } from './packet.js';
import { disagree, hasLastChosen, hasState, recovered, restored } from './recovery.js';
import type { Backup, Naming } from './recovery.js';

export interface LineageModules {
  readonly plan: RunPlan;
  readonly clock: VirtualClock;
  readonly events: Counts;
  readonly clients: Clients;
  readonly network: Pick<SimulatedNetwork<Packet>, 'isCut'>;
  readonly createGroup: (origin: GroupOrigin) => Group;
}

/** What goes with the loss of a group. */
export interface Disaster {
  readonly random: SeededRandom;
  /** Repairs what is broken: the next group begins on other machines, and with other faults. */
  readonly endFaults: () => void;
}

/** A group that another one has replaced. */
interface FormerGroup {
  readonly group: Group;
  /** Their machines are still there; somebody will start them again by mistake. */
  readonly remainingHosts: readonly SimulatedHost[];
  /** The present group can't be reached from them: it has moved. */
  readonly isApart: boolean;
  isBack: boolean;
}

/** Operators take their time: in so long no group takes as many slots as its successor is ahead. */
const HOUR_MS = 3_600_000;
/** Of a machine whose clock has lost its battery. */
const DEAD_CLOCK_MS = 60_000;
const POLL_INTERVAL_MS = 20;

/**
 * The present group, and those before it that were recovered or restored. Their members come back: nobody may follow them who is a member of
 * the present group, or has heard of it.
 */
export class Lineage {
  private readonly former: FormerGroup[] = [];
  private readonly followed = new FollowedCluster(undefined, undefined, () => 0);
  private isReplacing = false;

  constructor(
    private latest: Group,
    private readonly modules: LineageModules,
  ) {}

  get present(): Group {
    return this.latest;
  }

  /** In the order in which they began. */
  get all(): readonly Group[] {
    return [...this.former.map(({ group }) => group), this.latest];
  }

  /** Whom clients find: all hosts of the present group, and those of former ones that are back. */
  get nodeIds(): readonly NodeId[] {
    const names = this.latest.fleet.hosts.map(({ nodeId }) => nodeId);
    const back = this.former.flatMap(({ remainingHosts }) =>
      remainingHosts.filter(({ alive }) => alive).map(({ nodeId }) => nodeId),
    );
    return back.length === 0 ? names : [...new Set([...names, ...back])];
  }

  find(nodeId: NodeId): SimulatedHost | undefined {
    const hosts = [this.latest, ...this.former.map(({ group }) => group)].flatMap(
      ({ fleet }) => fleet.get(nodeId) ?? [],
    );
    return hosts.find(({ alive }) => alive) ?? hosts[0];
  }

  /** Names are used again: a packet comes to every host of that name, and some belong to another group. */
  deliver(from: NodeId, to: NodeId, packet: Packet): void {
    const clusterId = packet.kind === 'core' ? packet.message.header.clusterId : packet.clusterId;
    for (const group of this.all) {
      const { origin, fleet } = group;
      const host = fleet.get(to);
      const isOwn = origin.clusterId === clusterId;
      if (host === undefined || (!isOwn && (packet.kind === 'snapshot' || this.areApart(clusterId, group)))) continue;
      host.receive(packet);
      const isFormer = origin.formerClusterIds.includes(clusterId);
      if (isFormer && host.alive && !host.isPaused) this.shutDownOutdated(clusterId, from, to);
    }
  }

  /** Whether an answer of this group counts for clients that have heard of all groups that ever answered. */
  isFollowed({ origin: { clusterId, base } }: Group): boolean {
    try {
      this.followed.follow(clusterId, base);
    } catch {
      this.modules.events.add('formerGroupsRefused');
      return false;
    }
    expectThat(clusterId === this.latest.origin.clusterId, 'one group is followed', `${clusterId} is a former one`);
    return true;
  }

  /** Some that vote and have their disks, of whom one at least has its state; mostly one that lacks something. Nobody when there are none. */
  survivors(random: SeededRandom): readonly SimulatedHost[] {
    const { latest, voters } = this;
    const able = voters.filter((host) => hasState(latest, host));
    const behind = able.filter((host) => !hasLastChosen(latest, host));
    if (behind.length > 0 && random.chance(0.8)) return [random.pick(behind)];
    const survivors = random.shuffle(voters).slice(0, random.integer(1, Math.max(1, voters.length)));
    return survivors.some((host) => able.includes(host)) ? survivors : [];
  }

  /** Two of whom one has accepted what was chosen for a slot, and the other what was not, and neither knows: the moment to get it wrong. */
  get disagreeingPair(): readonly SimulatedHost[] | undefined {
    const { latest, voters } = this;
    const pairs = voters.flatMap((one, index) => voters.slice(index + 1).map((other) => [one, other]));
    return pairs.find((pair) => pair.some((host) => hasState(latest, host)) && disagree(latest, pair));
  }

  /** All others are declared gone for good, and come back later. */
  recover(survivors: readonly SimulatedHost[], disaster: Disaster): void {
    const { events } = this.modules;
    if (this.isReplacing || survivors.length === 0) return;
    const createOrigin = (group: Group): GroupOrigin => {
      if (disagree(group, survivors)) events.add('survivorsDisagreed');
      return recovered(group, survivors, this.naming(disaster.random.chance(0.3)), events);
    };
    this.replace(disaster, createOrigin, survivors);
  }

  /** As the group is now, with all that was acknowledged before; undefined when nobody can tell. */
  backUp(): Backup | undefined {
    const { latest } = this;
    const host = latest.fleet.serving;
    const slot = host?.appliedSlot ?? 0;
    if (host?.status === undefined || host.isInstalling || slot < latest.checker.acknowledgedThroughSlot)
      return undefined;
    const atMs = this.naming(false).wallMs;
    return { of: latest.origin, slot, atMs, machine: host.copyState(), truth: truthAt(latest, slot) };
  }

  /** Twice: somebody may do so on two hosts, and the later one is to count. */
  restore(backup: Backup, disaster: Disaster): void {
    if (this.isReplacing) return;
    const times = disaster.random.chance(0.5) ? 2 : 1;
    for (let time = 1; time <= times; time += 1) {
      const isOfPresent = backup.of === this.latest.origin;
      const nodeId = disaster.random.pick(this.latest.fleet.hosts).nodeId;
      this.replace(disaster, () => restored(backup, nodeId, this.naming(isOfPresent && disaster.random.chance(0.3))));
    }
    this.modules.events.add(times === 1 ? 'restored' : 'restoredTwice');
  }

  /** Those of former groups are back, and whoever could hear that there is another one has ended. */
  get areSettled(): boolean {
    return this.former.every(
      (former) => former.isBack && former.remainingHosts.every((host) => !this.shouldShutDown(former, host)),
    );
  }

  /** Members of former groups that still run. */
  describe(): string {
    const running = this.former.flatMap(({ remainingHosts, isApart }) => {
      return remainingHosts.filter(({ alive }) => alive).map((host) => `${host.describe()}${isApart ? ' apart' : ''}`);
    });
    return running.length === 0 ? '' : `; of former groups: ${running.join('; ')}`;
  }

  /** Nothing that a group has ever used is used again by a later one. */
  expectApart(): void {
    const { all } = this;
    all.forEach(({ origin: { clusterId, base } }, index) => {
      for (const earlier of all.slice(0, index)) {
        const { origin, checker } = earlier;
        expectThat(origin.clusterId !== clusterId, 'no group has the name of another', clusterId);
        const detail = `${clusterId} counts from ${base}, ${origin.clusterId} came to ${checker.highestSlot}`;
        expectThat(checker.highestSlot < base, 'no slot is used again', detail);
      }
    });
  }

  private get voters(): SimulatedHost[] {
    return this.latest.fleet.hosts.filter(({ genuine, out, voter }) => genuine && !out && voter);
  }

  private replace(
    { random, endFaults }: Disaster,
    createOrigin: (group: Group) => GroupOrigin,
    survivors: readonly SimulatedHost[] = [],
  ): void {
    const { clients, clock, createGroup, plan } = this.modules;
    const group = this.latest;
    this.isReplacing = true;
    const left = group.end();
    endFaults();
    checkOutcome(group, clients);
    const origin = createOrigin(group);
    const next = createGroup(origin);
    // The directory of which the new group was made is its own now.
    const isSpent = (host: SimulatedHost): boolean =>
      survivors.includes(host) && next.fleet.get(host.nodeId) !== undefined;
    const remainingHosts = left.filter((host) => !isSpent(host));
    const former = { group, remainingHosts, isApart: random.chance(0.5), isBack: false };
    this.former.push(former);
    this.latest = next;
    this.expectApart();
    clients.switchToGroup(next);
    next.start();
    for (let count = 1; count < plan.size; count += 1) next.operator.join();
    clock.after(random.between(0, 1_000), () => this.comeBack(former));
    this.isReplacing = false;
  }

  private naming(clockIsDead: boolean): Naming {
    const count = this.former.length;
    const wallMs = clockIsDead ? DEAD_CLOCK_MS : this.modules.clock.wallMs() + count * HOUR_MS;
    return { newId: `${CLUSTER_ID}-${count + 1}`, wallMs };
  }

  /** Whoever came back before anybody had heard of the present group would simply be followed. */
  private comeBack(former: FormerGroup): void {
    const { serving } = this.latest.fleet;
    if (serving !== undefined && this.isFollowed(this.latest)) {
      former.isBack = true;
      // Some were about to be wiped.
      const { hosts } = former.group.fleet;
      for (const host of former.remainingHosts) if (hosts.includes(host)) host.bringBack();
    } else this.modules.clock.after(POLL_INTERVAL_MS, () => this.comeBack(former));
  }

  /** To a member of a group that was replaced, by one of the group that did so. */
  private shutDownOutdated(clusterId: string, from: NodeId, by: NodeId): void {
    const outdated = this.former.find(({ group }) => group.origin.clusterId === clusterId)?.group.fleet.get(from);
    if (outdated?.alive !== true || this.modules.network.isCut(by, from)) return;
    outdated.shutDown();
    this.modules.events.add('formerMembersTold');
  }

  private areApart(clusterId: string, other: Group): boolean {
    return this.former.some(({ isApart, group }) => {
      return isApart && (group === other || group.origin.clusterId === clusterId);
    });
  }

  /** It runs, speaks to a member of the present group under its name, and belongs to a group whose state that one has. */
  private shouldShutDown({ group, isApart }: FormerGroup, host: SimulatedHost): boolean {
    const { origin, fleet } = this.latest;
    let ancestor = origin.parent;
    while (ancestor !== undefined && ancestor !== group.origin) ancestor = ancestor.parent;
    if (isApart || ancestor === undefined || !host.alive) return false;
    const others = host.status?.set.members.filter(({ nodeId }) => nodeId !== host.nodeId) ?? [];
    return others.some(({ nodeId }) => fleet.get(nodeId)?.alive === true);
  }
}
