import { formatBallot } from '@synod/consensus';
import type {
  DurableState,
  Message,
  NodeId,
  Proposal,
  Replica,
  ReplicaCounters,
  TransferOutcome,
} from '@synod/consensus';
import { PERFECT_DISK, PERFECT_LINK, SeededRandom, SimulatedNetwork, VirtualClock } from '@synod/testkit';
import type { MessageCodec } from '@synod/testkit';
import { Counts } from '../common/counts.js';
import { Digest } from '../common/digest.js';
import { expectThat, Violation } from '../common/violation.js';
import type { Failure, RunReport } from '../common/world.js';
import { Clients } from './cluster/clients.js';
import { mustBeRepaired } from './cluster/durability.js';
import type { Fleet } from './cluster/fleet.js';
import { foundingOrigin, Group } from './cluster/group.js';
import type { GroupOrigin } from './cluster/group-origin.js';
import type { SimulatedHost } from './cluster/host.js';
import type { HostListener } from './cluster/host-modules.js';
import { KeyValueMachine } from './cluster/key-value.js';
import type { StateMachineFactory } from './cluster/key-value.js';
import { Lineage } from './cluster/lineage.js';
import { countChanges } from './cluster/member-events.js';
import { checkOutcome } from './cluster/outcome.js';
import { jsonCodec, packetCodec } from './cluster/packet.js';
import type { Packet } from './cluster/packet.js';
import { Faults } from './faults/faults.js';
import type { RunPlan } from './plan/plan.js';

/** Replacements for the real components. Tests insert broken ones to check that the simulator detects them. */
export interface RunModules {
  /** Wraps or replaces the replica of a node. */
  readonly wrapReplica?: (create: (durable: DurableState) => Replica, durable: DurableState, nodeId: NodeId) => Replica;
  readonly createMachine?: StateMachineFactory;
  readonly codec?: MessageCodec<Message>;
  /**
   * If true, a node may restart after a power cut has destroyed writes that its disk had reported as durable. Paxos
   * can't tolerate that, so tests use it to provoke a violation.
   */
  readonly liarsReturn?: boolean;
}

/** After the last fault is repaired, the cluster has this long to converge and answer every client. */
const HEALING_LIMIT_MS = 20_000;
/**
 * At the end of a run, the simulator checks that the cluster still answers writes, and then that it answers reads. Each
 * of the two checks has this time limit.
 */
const SERVING_LIMIT_MS = 2_000;
/** The longest time that a read forwarded by another node takes to reach the leader. */
const MAX_READ_DELAY_MS = 50;
/** Time for pending flushes to finish at the end of a run, so that the final checks see durable state. */
const SETTLING_MS = 50;
/** How many log slots a non-voting member must have applied for the run's statistics to count it as caught up. */
const LEARNED_SLOTS = 50;

/**
 * One simulated run of the consensus algorithm. The same plan (settings, faults and random seed) always gives the same
 * run.
 */
export class Run {
  private readonly clock = new VirtualClock();
  private readonly digest = new Digest();
  private readonly events = new Counts();
  private readonly faultCounts = new Counts();
  private readonly network: SimulatedNetwork<Packet>;
  private readonly lineage: Lineage;
  private readonly clients: Clients;
  private readonly faults: Faults;
  private readonly leaders = new Set<string>();
  private healedAfterMs = 0;

  constructor(
    private readonly plan: RunPlan,
    private readonly modules: RunModules,
  ) {
    const random = new SeededRandom(plan.seed).fork();
    const { clock, events } = this;
    this.network = new SimulatedNetwork<Packet>(
      {
        timers: clock,
        nowMs: () => clock.nowMs,
        random: random.fork(),
        codec: packetCodec(modules.codec ?? jsonCodec),
        deliver: (from, to, packet) => this.lineage.deliver(from, to, packet),
      },
      plan.link,
    );
    const first = this.createGroup(foundingOrigin(plan), random);
    const find = (nodeId: NodeId): SimulatedHost | undefined => this.lineage.find(nodeId);
    const nodeIds = (): readonly NodeId[] => this.lineage.nodeIds;
    const gateway = {
      get nodeIds() {
        return nodeIds();
      },
      propose: (nodeId: NodeId, proposals: readonly Proposal[]) => find(nodeId)?.input({ type: 'propose', proposals }),
      read: (nodeId: NodeId, readId: number) => this.read(nodeId, readId),
    };
    this.clients = new Clients(plan, clock, random.fork(), gateway, first.checker);
    const { clients, network } = this;
    const faultRandom = random.fork();
    const later = random.fork();
    const createGroup = (origin: GroupOrigin): Group => this.createGroup(origin, later);
    this.lineage = new Lineage(first, { plan, clock, events, clients, network, createGroup });
    this.faults = this.createFaults(faultRandom);
  }

  execute(): RunReport {
    let failure: Failure | undefined;
    try {
      this.runThrough();
    } catch (error) {
      failure = { ...describe(error), atMs: Math.round(this.clock.nowMs) };
    }
    return this.report(failure);
  }

  /**
   * Sends a read request to a node. If `readId` is odd, the read simulates one that another node has forwarded. Such a
   * read arrives after a delay, and carries the Paxos ballot that the forwarding node has promised.
   */
  private read(nodeId: NodeId, readId: number): void {
    const { hosts } = this.fleet;
    const promise = readId % 2 === 0 ? undefined : hosts[readId % hosts.length]?.promise;
    const ask = (): void => this.lineage.find(nodeId)?.input({ type: 'read', readId, promise });
    if (promise === undefined) ask();
    else this.clock.after(readId % MAX_READ_DELAY_MS, ask);
  }

  private runThrough(): void {
    this.lineage.present.start();
    this.clients.start();
    this.faults.start();
    this.clock.advance(this.plan.faultPhaseMs);
    this.clients.stop();
    this.heal();
    const healedAtMs = this.clock.nowMs;
    const converged = this.clock.advanceUntil(() => this.isConverged(), HEALING_LIMIT_MS);
    this.healedAfterMs = this.clock.nowMs - healedAtMs;
    expectThat(converged, 'convergence', this.describeHosts());
    this.serveOnceMore();
    this.clock.advance(SETTLING_MS);
    this.lineage.expectApart();
    const { present } = this.lineage;
    const replica = checkOutcome(present, this.clients);
    for (const host of present.fleet.hosts) {
      if (!host.out) present.checker.onMachineDigest(host.nodeId, host.appliedSlot, replica.digestAt(host.appliedSlot));
      if (!host.voter && host.appliedSlot >= LEARNED_SLOTS) this.events.add('learnersCaughtUp');
    }
  }

  /**
   * After all faults are repaired, checks that the cluster still works: it must answer a command and a read for every
   * key.
   */
  private serveOnceMore(): void {
    const answered = this.clients.askOnceMore(this.fleet.serving?.nodeId);
    const serves = this.clock.advanceUntil(answered, SERVING_LIMIT_MS);
    expectThat(serves, 'liveness', `no answer after healing; ${this.describeHosts()}`);
    const readAll = this.clients.readAll(() => this.fleet.serving?.nodeId);
    const reads = this.clock.advanceUntil(readAll, SERVING_LIMIT_MS);
    expectThat(reads, 'liveness', `no read after healing; ${this.describeHosts()}`);
  }

  private heal(): void {
    this.faults.heal();
    this.network.setFaults(PERFECT_LINK);
    this.network.restoreAllLinks();
    for (const host of this.fleet.hosts) {
      host.health.unhealthyReason = '';
      host.health.full = false;
      host.ownClock.wallOffsetMs = 0;
      host.disk.setFaults(PERFECT_DISK);
      host.disk.leaveRoom(Infinity);
      host.disk.lie(undefined);
      host.disk.resume();
      host.resume();
      host.start();
    }
  }

  private isConverged(): boolean {
    const { checker, fleet, operator } = this.lineage.present;
    const { chosenThroughSlot } = checker;
    let serving = 0;
    for (const host of fleet.hosts) {
      if (host.out) continue;
      if (!host.genuine || !host.alive || host.appliedSlot !== chosenThroughSlot || host.isInstalling) return false;
      // The cluster hasn't healed while this node still has to repair damaged log records. Damage that the node hasn't
      // noticed doesn't count.
      if (host.log.foundDamaged.size > 0 && this.hasToRepair(host)) return false;
      if (host.isServing) serving += 1;
    }
    const leader = fleet.serving;
    if (serving !== 1 || leader === undefined || !operator.isIdle(leader)) return false;
    return this.clients.unanswered === 0 && this.lineage.areSettled;
  }

  private hasToRepair(host: SimulatedHost): boolean {
    const others = this.fleet.hosts.filter((other) => other !== host && !other.out);
    return [...host.log.foundDamaged].some((slot) => mustBeRepaired(slot, host.checkpoint.slot, others));
  }

  private get fleet(): Fleet {
    return this.lineage.present.fleet;
  }

  private createGroup(origin: GroupOrigin, random: SeededRandom): Group {
    const { plan, clock, events, modules } = this;
    const { wrapReplica, createMachine = () => new KeyValueMachine() } = modules;
    const listener = this.listener(() => group);
    const group: Group = new Group(origin, { plan, clock, events, wrapReplica, createMachine, listener }, random);
    return group;
  }

  /**
   * Creates the listener that passes the replies of a consensus group's nodes to the simulated clients. After a
   * recovery or restore, the clients switch to a new group. From then on, this listener turns the old group's replies
   * into refusals.
   */
  private listener(group: () => Group): HostListener {
    return {
      onPacket: (from, to, packet) => this.send(from, to, packet),
      onAnswered: (proposalIds, slot, replies) => {
        this.digest.number(slot).number(this.clock.nowMs * 1_000);
        if (this.lineage.isFollowed(group())) this.clients.onAnswered(proposalIds, slot, replies);
        else this.clients.onRefused(proposalIds, 'notLeader', undefined);
      },
      onRefused: (proposalIds, reason, leader) => this.clients.onRefused(proposalIds, reason, leader),
      onReadReady: (readIds, slot, host) => {
        if (this.lineage.isFollowed(group()))
          this.clients.onReadReady(readIds, slot, host.nodeId, (key) => host.read(key));
        else this.clients.onReadsRefused(readIds, undefined);
      },
      onReadsRefused: (readIds, leader) => this.clients.onReadsRefused(readIds, leader),
      onLeader: (ballot) => this.leaders.add(`${group().origin.clusterId} ${formatBallot(ballot)}`),
      onTransferEnded: (outcome) => this.events.add(TRANSFER_EVENTS[outcome]),
      onStopped: (node) => this.digest.text(node).number(this.clock.nowMs * 1_000),
    };
  }

  private createFaults(random: SeededRandom): Faults {
    const { plan, clock, network, lineage, faultCounts, events, modules } = this;
    return new Faults({
      plan,
      clock,
      random,
      lineage,
      network,
      events,
      counts: faultCounts,
      surge: ({ nodeId }) => this.clients.surge(nodeId),
      liarsReturn: modules.liarsReturn ?? false,
    });
  }

  private send(from: NodeId, to: NodeId, packet: Packet): void {
    const encoded = this.network.send(from, to, packet);
    const type = packet.kind === 'core' ? packet.message.body.type : packet.body.type;
    this.digest
      .text(from)
      .text(to)
      .text(type)
      .number(encoded.length)
      .number(this.clock.nowMs * 1_000);
  }

  private describeHosts(): string {
    const hosts = this.fleet.hosts.map((host) => host.describe());
    return `chosen through ${this.lineage.present.checker.chosenThroughSlot}, unanswered ${this.clients.unanswered}; ${hosts.join('; ')}${this.lineage.describe()}`;
  }

  private report(failure: Failure | undefined): RunReport {
    const { plan, clients, events } = this;
    const chosen = this.lineage.all.map(({ checker, startsAfter }) => checker.chosenThroughSlot - startsAfter);
    const chosenSlots = chosen.reduce((sum, count) => sum + count, 0);
    this.addUpEvents();
    this.digest
      .text(failure?.invariant ?? '')
      .number(chosenSlots)
      .number(clients.acknowledgedCount);
    return {
      world: plan.world,
      seed: plan.seed,
      size: plan.size,
      failure,
      digest: this.digest.value(),
      simulatedMs: this.clock.nowMs,
      leaderChanges: Math.max(0, this.leaders.size - 1),
      acknowledged: clients.acknowledgedCount,
      proposed: clients.proposed.size,
      retries: clients.retries,
      readsAnswered: clients.readsAnswered,
      chosenSlots,
      latencyHistogram: clients.latencies.toArray(),
      healedAfterMs: this.healedAfterMs,
      faults: this.faultCounts.toRecord(),
      events: events.toRecord(),
    };
  }

  /** Adds the counters of replicas, disks, clients and the network to the run's totals. */
  private addUpEvents(): void {
    const { events, faultCounts, lineage, network, clients } = this;
    for (const host of lineage.all.flatMap(({ fleet }) => fleet.retire())) {
      for (const [name, count] of Object.entries(host.counters) as [keyof ReplicaCounters, number][]) {
        events.add(name, count);
      }
      events.add('damagedRecordsRepaired', host.log.repaired);
      events.add('lossyCrashes', host.disk.counts.lossyCrashes);
      events.add('failedFlushes', host.disk.counts.failedFlushes);
      events.add('lies', host.disk.counts.lies);
      events.add('liesFound', host.disk.counts.brokenPromises > 0 ? 1 : 0);
    }
    for (const { checker } of lineage.all) countChanges(events, checker);
    events.add('clientsGaveUp', clients.gaveUp);
    events.add('readsAnswered', clients.readsAnswered);
    events.add('leaderChanges', this.leaders.size - 1);
    for (const name of ['sent', 'delivered', 'cut', 'clogged'] as const)
      events.add(`messages ${name}`, network.counts[name]);
    faultCounts.add('loss', network.counts.dropped);
    faultCounts.add('duplication', network.counts.duplicated);
    faultCounts.add('reordering', network.counts.reordered);
    faultCounts.add('replay', network.counts.replayed);
    faultCounts.add('clockRate', this.plan.nodes.some(({ clock }) => clock.rate !== 1) ? 1 : 0);
  }
}

const TRANSFER_EVENTS: Readonly<Record<TransferOutcome, string>> = {
  transferred: 'transfersDone',
  timedOut: 'transfersTimedOut',
  notLeader: 'transfersRefused',
  unfitTarget: 'transfersRefused',
  busy: 'transfersRefused',
};

function describe(error: unknown): { readonly invariant: string; readonly detail: string } {
  if (error instanceof Violation) return { invariant: error.invariant, detail: error.detail };
  if (error instanceof Error) return { invariant: error.name, detail: error.stack ?? error.message };
  return { invariant: 'unknown', detail: String(error) };
}
