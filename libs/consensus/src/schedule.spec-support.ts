import fc from 'fast-check';
import { TestCluster } from './cluster.spec-support.js';
import { NO_CHECKPOINT } from './disk.spec-support.js';
import type { ClusterOptions } from './cluster.spec-support.js';
import type { ReplicaOptions } from './options.js';
import { compareBallots } from './ballot.js';
import type { ReplicaStatus } from './status.js';
import type { Ballot, Entry, Member, MemberSet, NodeId } from './types.js';

/** One step of a random sequence of events. `pick` selects among the options that exist when the step runs. */
export type Step =
  | { readonly do: 'deliver' | 'lose' | 'repeat'; readonly pick: number }
  | { readonly do: 'tick'; readonly node: number; readonly ms: number }
  | { readonly do: 'flush' | 'crash' | 'restart' | 'propose' | 'read'; readonly node: number }
  | { readonly do: 'disconnect' | 'cut'; readonly node: number; readonly other: number }
  | { readonly do: 'heal' }
  | { readonly do: 'image' | 'trim'; readonly node: number; readonly back: number }
  | { readonly do: 'snapshot' | 'installAndCrash' | 'fill' | 'handOver'; readonly node: number }
  | { readonly do: 'damage'; readonly node: number; readonly pick: number }
  | { readonly do: 'clock'; readonly node: number; readonly ms: number }
  | { readonly do: 'loseImage' }
  | { readonly do: 'join' | 'promote' | 'remove' | 'replace'; readonly pick: number }
  | { readonly do: 'wipe' };

const node = fc.nat(4);
const pick = fc.nat(200);
const basics = [
  { weight: 30, arbitrary: fc.record({ do: fc.constant('deliver' as const), pick }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('lose' as const), pick }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('repeat' as const), pick }) },
  {
    weight: 12,
    arbitrary: fc.record({ do: fc.constant('tick' as const), node, ms: fc.constantFrom(1, 30, 130, 250) }),
  },
  { weight: 16, arbitrary: fc.record({ do: fc.constant('flush' as const), node }) },
  { weight: 8, arbitrary: fc.record({ do: fc.constant('propose' as const), node }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('read' as const), node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('crash' as const), node }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant('restart' as const), node }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('disconnect' as const), node, other: node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('cut' as const), node, other: node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('heal' as const) }) },
] as const;

/** Generates message deliveries, flushes, crashes and link cuts in any order. */
export const anyStep: fc.Arbitrary<Step> = fc.oneof(...basics);

const back = fc.constantFrom(0, 0, 1, 3);
/** Generates the events of `anyStep`, plus checkpoints, log trims, snapshots and disk faults (tests pitfall P10). */
export const anyStepWithSnapshots: fc.Arbitrary<Step> = fc.oneof(
  ...basics,
  { weight: 8, arbitrary: fc.record({ do: fc.constant('image' as const), node, back }) },
  { weight: 8, arbitrary: fc.record({ do: fc.constant('trim' as const), node, back }) },
  { weight: 8, arbitrary: fc.record({ do: fc.constant('snapshot' as const), node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('installAndCrash' as const), node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('fill' as const), node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('handOver' as const), node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('damage' as const), node, pick }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('clock' as const), node, ms: fc.constantFrom(0, 2_000) }) },
  { weight: 1, arbitrary: fc.constant({ do: 'loseImage' as const }) },
);

/** Generates the random events of `anyStep`, plus events in which members join and leave. */
export const anyStepWithMembers: fc.Arbitrary<Step> = fc.oneof(
  ...basics,
  { weight: 3, arbitrary: fc.record({ do: fc.constantFrom('join' as const, 'promote', 'remove', 'replace'), pick }) },
  { weight: 1, arbitrary: fc.constant({ do: 'wipe' as const }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('image' as const), node, back }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('trim' as const), node, back }) },
  { weight: 4, arbitrary: fc.record({ do: fc.constant('snapshot' as const), node }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant('handOver' as const), node }) },
);

export const tightOptions: fc.Arbitrary<Partial<ReplicaOptions>> = fc.record({
  maxOpenSlots: fc.constantFrom(1, 3, 256),
  maxFlushesInFlight: fc.constantFrom(1, 3),
  maxEntryCommands: fc.constantFrom(1, 100),
  maxCachedBytes: fc.constantFrom(0, 1_000_000),
  maxEntryBytes: fc.constant(20),
  maxTransferBytes: fc.constantFrom(60, 1_000_000),
});

/** Runs a random sequence of events on a cluster, one message and one flush at a time. */
export class Schedule {
  readonly cluster: TestCluster;
  readonly reads = new Map<number, number>();
  acknowledged = 0;
  private isDamaged = false;
  private proposals = 0;
  private readonly promised = new Map<string, Ballot>();
  private readonly changes = new MemberChanges();

  constructor(size: number, options: Partial<ReplicaOptions>, more: Partial<ClusterOptions> = {}) {
    this.cluster = new TestCluster({ ...more, size, options });
    for (const id of this.cluster.ids) this.cluster.tickOne(id);
    this.cluster.onEffect = (nodeId, effect) => {
      if (effect.type === 'apply') this.changes.applied(effect.entry);
      if (effect.type === 'apply' && effect.proposalIds !== undefined)
        this.acknowledged = Math.max(this.acknowledged, effect.slot);
      if (effect.type === 'readReady') {
        for (const id of effect.readIds) expect(effect.appliedSlot).toBeGreaterThanOrEqual(this.reads.get(id) ?? 0);
      }
      if (effect.type !== 'persist') return;
      for (const write of effect.writes) {
        if (write.kind !== 'promised') continue;
        const before = this.promised.get(nodeId);
        if (before !== undefined) expect(compareBallots(write.ballot, before)).toBeGreaterThan(0);
        this.promised.set(nodeId, write.ballot);
      }
    };
  }

  run(steps: readonly Step[]): void {
    for (const next of steps) {
      this.perform(next);
      this.startWhoJoined();
    }
    for (const { disk, replica } of this.cluster.alive) {
      const { appliedSlot, chosenThroughSlot, promised, durablePromised } = replica.status();
      expect(appliedSlot).toBeLessThanOrEqual(chosenThroughSlot);
      expect(compareBallots(durablePromised, promised)).toBeLessThanOrEqual(0);
      const isLost = this.isDamaged || disk.image.slot < disk.trimmedThroughSlot;
      if (!isLost) expect(disk.chosenThroughSlot).toBeLessThanOrEqual(chosenThroughSlot);
    }
  }

  /** Heals all faults, and checks that all nodes converge, serve, and hold every acknowledged command. */
  converge(): void {
    const { cluster } = this;
    cluster.heal();
    cluster.holdSnapshots = false;
    for (const { nodeId } of cluster.nodes.values()) {
      cluster.node(nodeId).mayWrite = true;
      cluster.node(nodeId).wallOffsetMs = 0;
    }
    for (const id of cluster.ids) if (!cluster.node(id).alive) this.restart(id);
    cluster.run(1_500);
    cluster.start();
    this.startWhoJoined();
    // Make every node write a checkpoint. A node that lost its own checkpoint can then get a snapshot from a peer.
    for (const nodeId of cluster.ids) cluster.flushImage(nodeId);
    cluster.run(1_500);
    cluster.start();
    const id = cluster.propose(cluster.leader.nodeId, 'last');
    cluster.run(500);
    expect(cluster.ids.some((each) => cluster.node(each).answered.includes(id))).toBe(true);
    const { members } = cluster.leader.status.set;
    expect(new Set(members.map(({ nodeId }) => cluster.node(nodeId).texts.join(' '))).size).toBe(1);
    expect(cluster.leader.applied.length).toBeGreaterThanOrEqual(this.acknowledged);
  }

  private perform(next: Step): void {
    const { cluster } = this;
    const idOf = (index: number): string => cluster.ids[index % cluster.ids.length] ?? '';
    switch (next.do) {
      case 'deliver':
      case 'lose':
      case 'repeat': {
        const index = next.pick % Math.max(1, cluster.messages.length);
        const message = cluster.messages[index];
        if (message === undefined) return;
        if (next.do !== 'repeat') cluster.messages.splice(index, 1);
        if (next.do !== 'lose') cluster.deliver(message);
        return;
      }
      case 'tick':
        cluster.nowMs += next.ms;
        return cluster.tickOne(idOf(next.node));
      case 'flush':
        cluster.flush(idOf(next.node));
        return;
      case 'propose':
        this.proposals += 1;
        cluster.propose(idOf(next.node), `p${this.proposals}`);
        return;
      case 'read': {
        const before = this.acknowledged;
        this.reads.set(cluster.read(idOf(next.node)), before);
        return;
      }
      case 'crash':
        return cluster.crash(idOf(next.node));
      case 'restart':
        if (!cluster.node(idOf(next.node)).alive) this.restart(idOf(next.node));
        return;
      case 'disconnect':
        return cluster.input(idOf(next.node), { type: 'peerDisconnected', peer: idOf(next.other) });
      case 'cut':
        if (idOf(next.node) !== idOf(next.other)) cluster.cutOneWay(idOf(next.node), idOf(next.other));
        return;
      case 'heal':
        return cluster.heal();
      case 'join':
      case 'promote':
      case 'remove':
      case 'replace':
        for (const { nodeId, status } of cluster.alive) {
          if (!status.serving) continue;
          const set = this.changes.next(status.set, next.do, next.pick);
          if (set !== undefined) cluster.input(nodeId, { type: 'changeMembers', set });
        }
        return;
      case 'wipe':
        for (const { status } of cluster.alive) for (const id of this.changes.unneeded(status)) cluster.wipe(id);
        return;
      default:
        return this.performOnDisk(next, idOf);
    }
  }

  private performOnDisk(next: Step, idOf: (index: number) => string): void {
    const { cluster } = this;
    switch (next.do) {
      case 'image':
        return cluster.flushImage(idOf(next.node), cluster.node(idOf(next.node)).applied.length - next.back);
      case 'trim': {
        const node = cluster.node(idOf(next.node));
        return cluster.trim(node.nodeId, node.applied.length - next.back);
      }
      case 'snapshot':
        cluster.moveSnapshot(idOf(next.node));
        return;
      case 'installAndCrash': {
        const node = cluster.node(idOf(next.node));
        if (!node.alive || !node.installing) return;
        cluster.install(node, false);
        return cluster.crash(node.nodeId);
      }
      case 'fill': {
        const node = cluster.node(idOf(next.node));
        node.mayWrite = !node.mayWrite;
        return cluster.tickOne(node.nodeId);
      }
      case 'handOver': {
        this.proposals += 1;
        const input = { type: 'transferLeadership' as const, transferId: this.proposals, to: undefined };
        for (const node of cluster.alive) if (node.status.role === 'leader') cluster.input(node.nodeId, input);
        return;
      }
      case 'damage':
        return this.damage(idOf(next.node), next.pick);
      case 'clock':
        cluster.node(idOf(next.node)).wallOffsetMs = next.ms;
        return;
      case 'loseImage': {
        // Damage at most one disk per run, so that the group can recover. The node notices the loss when it restarts.
        const node = cluster.node('c1');
        if (node.installing || this.isDamaged) return;
        cluster.crash('c1');
        node.disk.image = NO_CHECKPOINT;
        this.isDamaged = true;
        return;
      }
      default:
        throw new Error(`unknown step ${next.do}`);
    }
  }

  private startWhoJoined(): void {
    const { cluster } = this;
    for (const { status } of cluster.alive) {
      for (const { nodeId } of status.set.members) {
        if (cluster.nodes.has(nodeId) || this.changes.hasLeft(nodeId)) continue;
        cluster.join(nodeId, status.set);
        cluster.tickOne(nodeId);
      }
    }
  }

  /**
   * Damages one log record on one node. A test run damages only one record, because more damage could destroy the last
   * copy of a chosen value.
   */
  private damage(id: string, choice: number): void {
    const { disk } = this.cluster.node(id);
    const held = [...disk.accepted.keys()].filter((slot) => slot > disk.trimmedThroughSlot);
    const slot = held[choice % Math.max(1, held.length)];
    if (slot === undefined || this.isDamaged || this.cluster.voters.length < 3) return;
    this.isDamaged = true;
    this.cluster.crash(id);
    disk.unknownSlots.add(slot);
  }

  private restart(id: string): void {
    this.cluster.restart(id);
    this.promised.set(id, this.cluster.node(id).disk.promised);
    this.cluster.tickOne(id);
  }
}

/** Generates membership changes for a random test run, and tracks which members have been removed. */
class MemberChanges {
  private chosen: MemberSet | undefined;
  private joined = 0;
  /** The id of each removed member, with the version of the member list that removed it. */
  private readonly left = new Map<NodeId, number>();

  applied(entry: Entry): void {
    if (entry.kind !== 'members' || entry.set.version <= (this.chosen?.version ?? 0)) return;
    const { version, members } = entry.set;
    const before = this.chosen?.members.map(({ nodeId }) => nodeId) ?? ['c1', 'c2', 'c3'];
    for (const id of before) if (members.every(({ nodeId }) => nodeId !== id)) this.left.set(id, version);
    this.chosen = entry.set;
  }

  hasLeft(id: NodeId): boolean {
    return this.left.has(id);
  }

  /**
   * Returns the removed members whose disks may be wiped, because the given replica status shows that the group no
   * longer needs their data.
   */
  unneeded({ set, setIsSettled }: ReplicaStatus): NodeId[] {
    return [...this.left].filter(([, version]) => setIsSettled && version <= set.version).map(([id]) => id);
  }

  next({ version, members }: MemberSet, what: string, pick: number): MemberSet | undefined {
    const voters = members.filter(({ votes }) => votes);
    const learners = members.filter(({ votes }) => !votes);
    const gone = voters[pick % voters.length]?.nodeId;
    const promoted = learners[pick % Math.max(1, learners.length)]?.nodeId;
    if (what === 'join') {
      if (members.length >= 6) return undefined;
      this.joined += 1;
      const nodeId = `n${this.joined}`;
      const joining = { nodeId, address: '', storageId: `disk-${nodeId}`, votes: false };
      return { version: version + 1, members: [...members, joining] };
    }
    if (what === 'remove' ? voters.length < 2 : promoted === undefined) return undefined;
    const staying = what === 'promote' ? members : members.filter(({ nodeId }) => nodeId !== gone);
    const promote = (member: Member): Member => (member.nodeId === promoted ? { ...member, votes: true } : member);
    return { version: version + 1, members: what === 'remove' ? staying : staying.map(promote) };
  }
}
