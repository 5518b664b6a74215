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

/** The inputs for a simulated disaster, in which the consensus group is destroyed and replaced by a new one. */
export interface Disaster {
  readonly random: SeededRandom;
  /**
   * Ends all injected faults that are still active. It is called when the consensus group is replaced, because the new
   * group starts on fresh machines.
   */
  readonly endFaults: () => void;
}

/** A consensus group that was replaced by a new one, through disaster recovery or a restore from a backup. */
interface FormerGroup {
  readonly group: Group;
  /** The old group's hosts that still exist. They are restarted later, as if by mistake. */
  readonly remainingHosts: readonly SimulatedHost[];
  /** True if the old hosts can't reach the current group, as if it had moved to another network. */
  readonly isApart: boolean;
  isBack: boolean;
}

/**
 * How far the simulated wall clock is moved forward for each disaster recovery. The new group computes its first log
 * slot number from the clock. Moving forward by an hour makes that number higher than every slot that the old group
 * used.
 */
const HOUR_MS = 3_600_000;
/** The wall-clock time on a machine whose clock battery has died: one minute after the epoch. */
const DEAD_CLOCK_MS = 60_000;
const POLL_INTERVAL_MS = 20;

/**
 * Tracks the current consensus group and the former groups that it replaced, through disaster recovery or a restore
 * from backup. The simulation later restarts the members of former groups. It checks that they are ignored by the
 * current members, and by every client that has seen the current group.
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

  /** All groups, oldest first. */
  get all(): readonly Group[] {
    return [...this.former.map(({ group }) => group), this.latest];
  }

  /**
   * The ids of the nodes that clients can reach: all hosts of the current consensus group, plus the running hosts of
   * the groups that it replaced.
   */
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

  /**
   * Delivers a packet to every host named `to`. A replacement group can reuse the node names of the group that it
   * replaced, so the packet may also reach hosts outside the sender's group.
   */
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

  /**
   * True if clients still accept replies from this consensus group. Clients stop accepting them once they have seen a
   * newer group that replaced this one.
   */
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

  /**
   * Picks the voting hosts that survive a disaster. A new group is then recovered from their disks. Most of the time
   * this picks a single host whose log is behind, and otherwise a random subset. Returns an empty list if none of the
   * picked hosts holds the replicated state.
   */
  survivors(random: SeededRandom): readonly SimulatedHost[] {
    const { latest, voters } = this;
    const able = voters.filter((host) => hasState(latest, host));
    const behind = able.filter((host) => !hasLastChosen(latest, host));
    if (behind.length > 0 && random.chance(0.8)) return [random.pick(behind)];
    const survivors = random.shuffle(voters).slice(0, random.integer(1, Math.max(1, voters.length)));
    return survivors.some((host) => able.includes(host)) ? survivors : [];
  }

  /**
   * Finds the two voters from whose disks a disaster recovery would be hardest. They accepted different values for the
   * same log slot. Paxos chose one of those values, but neither voter knows which.
   */
  get disagreeingPair(): readonly SimulatedHost[] | undefined {
    const { latest, voters } = this;
    const pairs = voters.flatMap((one, index) => voters.slice(index + 1).map((other) => [one, other]));
    return pairs.find((pair) => pair.some((host) => hasState(latest, host)) && disagree(latest, pair));
  }

  /**
   * Replaces the group with a new one that is built from the survivors' disks. The recovery assumes that all other
   * members are gone for good, but the simulation restarts them later.
   */
  recover(survivors: readonly SimulatedHost[], disaster: Disaster): void {
    const { events } = this.modules;
    if (this.isReplacing || survivors.length === 0) return;
    const createOrigin = (group: Group): GroupOrigin => {
      if (disagree(group, survivors)) events.add('survivorsDisagreed');
      return recovered(group, survivors, this.naming(disaster.random.chance(0.3)), events);
    };
    this.replace(disaster, createOrigin, survivors);
  }

  /**
   * Takes a backup that includes everything acknowledged so far. Returns undefined if no leader can provide one now.
   */
  backUp(): Backup | undefined {
    const { latest } = this;
    const host = latest.fleet.serving;
    const slot = host?.appliedSlot ?? 0;
    if (host?.status === undefined || host.isInstalling || slot < latest.checker.acknowledgedThroughSlot)
      return undefined;
    const atMs = this.naming(false).wallMs;
    return { of: latest.origin, slot, atMs, machine: host.copyState(), truth: truthAt(latest, slot) };
  }

  /**
   * Replaces the group with one restored from a backup. Half of the time, the backup is restored twice in a row, and
   * the second restored group must then replace the first.
   */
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

  /**
   * True once the hosts of every replaced group have been restarted, and all those that can learn that their group was
   * replaced have shut themselves down.
   */
  get areSettled(): boolean {
    return this.former.every(
      (former) => former.isBack && former.remainingHosts.every((host) => !this.shouldShutDown(former, host)),
    );
  }

  /** Returns a text that lists the nodes that are still running although their consensus group has been replaced. */
  describe(): string {
    const running = this.former.flatMap(({ remainingHosts, isApart }) => {
      return remainingHosts.filter(({ alive }) => alive).map((host) => `${host.describe()}${isApart ? ' apart' : ''}`);
    });
    return running.length === 0 ? '' : `; of former groups: ${running.join('; ')}`;
  }

  /** Checks that each replacement group has a new cluster id, and starts its log above all slots of earlier groups. */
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
    // Recovery rewrites the disk of each surviving host that joins the new group. Such a host no longer has the old
    // group's data, so it can't be restarted as a member of the old group.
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

  /**
   * Restarts the hosts of a consensus group that has been replaced. The restart is postponed until clients have seen
   * the new group. Before that, clients could not tell that the old group's replies are outdated.
   */
  private comeBack(former: FormerGroup): void {
    const { serving } = this.latest.fleet;
    if (serving !== undefined && this.isFollowed(this.latest)) {
      former.isBack = true;
      // Restart the old group's hosts, except those that were permanently removed since the group was replaced.
      const { hosts } = former.group.fleet;
      for (const host of former.remainingHosts) if (hosts.includes(host)) host.bringBack();
    } else this.modules.clock.after(POLL_INTERVAL_MS, () => this.comeBack(former));
  }

  /**
   * Shuts down node `from`, a member of the replaced group `clusterId`. This simulates node `by`, a member of the new
   * group, telling it that its group was replaced. Does nothing if the network link between the two nodes is cut.
   */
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

  /**
   * True if `host`, a member of a replaced group, is certain to learn that its group was replaced, and so must shut
   * down. That takes three conditions. First, the host is running and can reach the current group. Second, the current
   * group descends from the host's group through recoveries or restores. Third, a running member of the current group
   * has the name of one of the host's old peers, since the host sends messages only to those names.
   */
  private shouldShutDown({ group, isApart }: FormerGroup, host: SimulatedHost): boolean {
    const { origin, fleet } = this.latest;
    let ancestor = origin.parent;
    while (ancestor !== undefined && ancestor !== group.origin) ancestor = ancestor.parent;
    if (isApart || ancestor === undefined || !host.alive) return false;
    const others = host.status?.set.members.filter(({ nodeId }) => nodeId !== host.nodeId) ?? [];
    return others.some(({ nodeId }) => fleet.get(nodeId)?.alive === true);
  }
}
