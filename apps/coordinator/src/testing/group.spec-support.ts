import { EventEmitter } from 'node:events';
import type { Message, NodeId } from '@synod/consensus';
import { decodePaxosMessage, encodePaxosMessage } from '@synod/contracts';
import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { AppliedEntry, Command, CommandReply, JobRecord } from '@synod/jobs';
import {
  MemoryHistoryStore,
  newMemoryCheckpointDisk,
  newMemoryDisk,
  openMemoryCheckpointStore,
  openMemoryLogStore,
} from '@synod/storage';
import type {
  DiskLevel,
  MemoryCheckpointDisk,
  MemoryCheckpointStore,
  MemoryDisk,
  MemoryLogStore,
} from '@synod/storage';
import { SeededRandom, VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import type {
  WireFetchHistoryRequestInput,
  WireFetchHistoryResponse,
  WireFetchSnapshotRequestInput,
  WireFetchSnapshotResponse,
  WireForwardRequest,
  WireForwardRequestInput,
} from '@synod/wire';
import { proposeForCallers } from '../api/access/propose-for.js';
import type { EventLog } from '../features/events/event-log.js';
import { eventsFeature } from '../features/events/index.js';
import { jobsFeature } from '../features/jobs/index.js';
import { answerForwarded } from '../features/peers/forwarding.js';
import { forwardingOf } from '../features/peers/index.js';
import { placementFeature } from '../features/placement/index.js';
import { schedulesFeature } from '../features/schedules/index.js';
import { workersFeature } from '../features/workers/index.js';
import type { Workers } from '../features/workers/index.js';
import { CoordinatorKernel } from '../kernel/coordinator-kernel.js';
import type { FeatureHooks } from '../kernel/feature-hooks.js';
import { History } from '../kernel/history/history.js';
import type { ForwardCall } from '../kernel/leadership/leader-link.js';
import { membersOf, Roster } from '../kernel/members/roster.js';
import type { Replication } from '../kernel/replica/replication.js';
import type { CatchUp } from '../kernel/snapshots/catch-up.js';
import { quiet, settled } from './basics.spec-support.js';
import { MemorySnapshots } from './memory-snapshots.spec-support.js';
import type { MemorySnapshotDisk } from './memory-snapshots.spec-support.js';

const { Forward, Exchange, FetchHistory, FetchSnapshot } = services.PaxosService.service;
const LATENCY_MS = 1;
/** The largest message that gRPC carries between members. */
const MAX_MESSAGE_BYTES = 8 * 2 ** 20;

/** The data of a node that survives a crash. */
interface NodeDisk {
  readonly log: MemoryDisk;
  readonly checkpoint: MemoryCheckpointDisk;
  readonly snapshots: MemorySnapshotDisk;
  readonly history: MemoryHistoryStore;
}

/** One in-memory coordinator, without servers or a real disk. */
export class TestNode {
  readonly applied: AppliedEntry[] = [];
  readonly kernel: CoordinatorKernel;
  readonly replication: Replication;
  readonly workers: Workers;
  readonly catchUp: CatchUp;
  readonly checkpoint: MemoryCheckpointStore;
  readonly snapshots: MemorySnapshots;
  readonly history: History;
  readonly events: EventLog;
  diskLevel: DiskLevel = 'ok';
  died: string | undefined;

  constructor(
    readonly id: NodeId,
    readonly log: MemoryLogStore,
    readonly disk: NodeDisk,
    readonly group: TestGroup,
  ) {
    const { clock } = group;
    const hostClock = {
      monotonicMs: () => clock.monotonicMs(),
      wallMs: () => clock.wallMs() + (group.clockErrorsMs.get(id) ?? 0),
    };
    const roster = new Roster(id, membersOf(log.identity));
    this.checkpoint = openMemoryCheckpointStore({ disk: disk.checkpoint, flush: () => group.checkpointFlush() });
    this.snapshots = new MemorySnapshots(disk.snapshots, this.checkpoint, log.identity.clusterId);
    const limits = { maxRecords: 1_000_000, keptForMs: 30 * 86_400_000 };
    this.history = new History(disk.history, { clock: hostClock, timers: clock, logger: quiet, groupId: 0, limits });
    const { checkpoint, history, snapshots } = this;
    const die = (reason: string): void => {
      // Ignore calls from a node that has already crashed.
      if (group.running(id) !== this) return;
      this.died = reason;
      group.deaths.push(`${id}: ${reason}`);
      group.crash(id);
    };
    const kernel = new CoordinatorKernel({
      clock: hostClock,
      timers: clock,
      random: new SeededRandom(1),
      logger: quiet,
      memory: { memoryBytes: 16 * 2 ** 30, heapLimitBytes: 4 * 2 ** 30 },
      storage: { log, checkpoint, history, snapshots, roster },
      featureLevel: group.featureLevel,
      die,
      diskLevel: () => this.diskLevel,
      transport: {
        send: (message) => group.send(id, message),
        openForward: (leader) => group.openForward(id, leader),
        fetchSnapshot: (peer, request) => group.fetchSnapshot(id, peer, request),
        fetchHistory: (peer, request) => group.fetchHistory(id, peer, request),
      },
    });
    kernel.onApplied((entry) => this.applied.push(entry));
    const { findJob } = kernel;
    const propose = proposeForCallers(kernel.propose, kernel.view);
    const workers = kernel.createFeature('workers', workersFeature, { propose });
    const events = kernel.createFeature('events', eventsFeature, { findJob });
    const placement = placementFeature(kernel, { workers: workers.exports });
    const jobs = jobsFeature(kernel, {
      propose,
      findJob,
      finishedJobs: history,
      workers: workers.exports,
      transport: { jobClient: () => undefined },
      failed: () => undefined,
    });
    kernel.install([
      ...group.moreFeatures(kernel),
      events,
      workers,
      placement,
      jobs,
      schedulesFeature(kernel, { propose, findJob, finishedJobs: kernel.history }),
    ]);
    this.kernel = kernel;
    this.replication = kernel.replication;
    this.catchUp = kernel.catchUp;
    this.workers = workers.exports;
    this.events = events.exports.log;
  }

  findJob(jobId: string): Promise<JobRecord | undefined> {
    return this.catchUp.findJob(jobId);
  }

  get serving(): boolean {
    return this.kernel.leadership.serving;
  }

  async start(): Promise<void> {
    this.kernel.start(await this.kernel.load());
  }

  stop(): void {
    this.kernel.stopLeaderTasks();
    this.workers.heartbeats.stop();
    void this.replication.checkpointWriter.pause();
    this.kernel.stopReplica();
  }

  propose(command: Command, sheddable = false): Promise<CommandReply> {
    return this.replication.propose(command, { sheddable, timeoutMs: 60_000 });
  }

  answerForward(request: WireForwardRequest) {
    return answerForwarded(
      forwardingOf(this.replication, this.workers, () => undefined),
      request,
    );
  }
}

function newDisk(): NodeDisk {
  return {
    log: newMemoryDisk(),
    checkpoint: newMemoryCheckpointDisk(),
    snapshots: { outgoing: undefined, incoming: undefined },
    history: new MemoryHistoryStore(),
  };
}

/**
 * An in-memory version of the gRPC stream on which a follower forwards commands to the leader. Messages are serialized,
 * as on a real connection.
 */
class MemoryForward extends EventEmitter {
  private open = true;

  constructor(
    private readonly group: TestGroup,
    private readonly from: TestNode,
    private readonly to: TestNode | undefined,
  ) {
    super();
    if (to === undefined) this.break();
  }

  write(request: WireForwardRequestInput): boolean {
    const bytes = Forward.requestSerialize(request);
    this.carry(this.from.id, this.to?.id, () => {
      void this.to?.answerForward(Forward.requestDeserialize(bytes)).then((response) => {
        const answer = Forward.responseSerialize(response);
        this.carry(this.to?.id, this.from.id, () => {
          this.emit('data', Forward.responseDeserialize(answer));
        });
      });
    });
    return true;
  }

  cancel(): void {
    this.open = false;
  }

  /** Fails the stream, as when the process at the other end dies. */
  break(): void {
    this.group.clock.after(LATENCY_MS, () => {
      if (this.open) this.emit('error', new Error('broken'));
      this.open = false;
    });
  }

  private carry(from: NodeId | undefined, to: NodeId | undefined, deliver: () => void): void {
    if (from === undefined || to === undefined || this.group.isCut(from, to)) return;
    const alive = this.group.running(from) !== undefined;
    if (!alive) return;
    this.group.clock.after(LATENCY_MS, () => {
      if (this.open && this.group.running(to) !== undefined) deliver();
    });
  }
}

/** Coordinators over in-memory links and logs, under one virtual clock. */
export class TestGroup {
  readonly clock = new VirtualClock();
  /** How far each node's wall clock is ahead of the true time. The default is 0. */
  readonly clockErrorsMs = new Map<NodeId, number>();
  /** Creates additional features for each node that is started from now on. */
  moreFeatures: (kernel: CoordinatorKernel) => readonly FeatureHooks[] = () => [];
  readonly ids: readonly NodeId[];
  private readonly disks = new Map<NodeId, NodeDisk>();
  /** The highest feature level that the nodes which are started from now on support. */
  featureLevel = MAX_FEATURE_LEVEL;
  /** If set, a snapshot stream fails once, after this many chunks. */
  breakSnapshotAfter: number | undefined;
  snapshotChunks = 0;
  /** How long a checkpoint flush takes. With 0, it completes immediately. */
  checkpointFlushMs = 0;
  /** The nodes that stopped on a fatal error, each with the reason. */
  readonly deaths: string[] = [];
  private readonly nodes = new Map<NodeId, TestNode>();
  private readonly links: { from: NodeId; to: NodeId; link: MemoryForward }[] = [];
  private readonly cuts = new Set<string>();

  /** Creates a group in which no node runs yet. */
  constructor(count: number) {
    this.ids = Array.from({ length: count }, (_none, index) => `c${String(index + 1)}`);
  }

  /** Starts all nodes, and waits until a leader has raised them to `featureLevel`, which is at least 18. */
  static async start(count = 3, featureLevel = MAX_FEATURE_LEVEL): Promise<TestGroup> {
    const group = new TestGroup(count);
    group.featureLevel = featureLevel;
    for (const id of group.ids) await group.startNode(id);
    await group.until('the feature level', () =>
      group.all.every(({ kernel }) => kernel.view.featureLevel === featureLevel),
    );
    return group;
  }

  async startNode(id: NodeId): Promise<TestNode> {
    const disk = this.disks.get(id) ?? newDisk();
    this.disks.set(id, disk);
    const initialMembers = this.ids.map((member) => ({ id: member, address: '' }));
    const identityIfNew = () => ({
      formatVersion: 1,
      clusterId: 'k1',
      groupId: 0,
      nodeId: id,
      storageId: `${id}-disk`,
      initialMembers,
    });
    const node = new TestNode(id, await openMemoryLogStore({ disk: disk.log, identityIfNew }), disk, this);
    this.nodes.set(id, node);
    await node.start();
    return node;
  }

  running(id: NodeId): TestNode | undefined {
    return this.nodes.get(id);
  }

  node(id: NodeId): TestNode {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`${id} does not run`);
    return node;
  }

  get all(): TestNode[] {
    return [...this.nodes.values()];
  }

  /** The node that serves as leader and can reach a majority, if there is such a node. */
  leader(): TestNode | undefined {
    return this.all.find(
      (node) => node.serving && this.all.filter((other) => !this.isCut(node.id, other.id)).length > this.ids.length / 2,
    );
  }

  theLeader(): TestNode {
    const leader = this.leader();
    if (leader === undefined) throw new Error('there is no leader');
    return leader;
  }

  followers(): TestNode[] {
    return this.all.filter((node) => node !== this.leader());
  }

  /** Kills a node without a shutdown. Only flushed data survives. */
  crash(id: NodeId): void {
    const node = this.nodes.get(id);
    this.nodes.delete(id);
    node?.log.crash();
    node?.checkpoint.crash();
    node?.stop();
    for (const { from, to, link } of this.links) if (from === id || to === id) link.break();
    for (const other of this.all) other.replication.host.peerDisconnected(id);
  }

  /** Partitions the given nodes from the others. Messages are dropped silently, without a disconnect. */
  cutOff(...ids: readonly NodeId[]): void {
    for (const one of ids) {
      for (const other of this.ids) {
        if (ids.includes(other)) continue;
        this.cuts.add(`${one}>${other}`);
        this.cuts.add(`${other}>${one}`);
      }
    }
  }

  heal(): void {
    this.cuts.clear();
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.cuts.has(`${from}>${to}`);
  }

  send(from: NodeId, message: Message): void {
    const { to } = message.header;
    const bytes = Exchange.requestSerialize({ messages: [encodePaxosMessage(message)] });
    if (this.isCut(from, to) || this.nodes.get(from) === undefined) return;
    this.clock.after(LATENCY_MS, () => {
      for (const wire of Exchange.requestDeserialize(bytes).messages) {
        this.nodes.get(to)?.replication.host.receive(decodePaxosMessage(wire));
      }
    });
  }

  checkpointFlush(): Promise<void> {
    const { checkpointFlushMs } = this;
    if (checkpointFlushMs === 0) return Promise.resolve();
    return new Promise((resolve) => this.clock.after(checkpointFlushMs, resolve));
  }

  /** A node's disk. It is available even while the node is down. */
  diskOf(id: NodeId): NodeDisk {
    const disk = this.disks.get(id);
    if (disk === undefined) throw new Error(`${id} never ran`);
    return disk;
  }

  async *fetchSnapshot(
    from: NodeId,
    to: NodeId,
    request: WireFetchSnapshotRequestInput,
  ): AsyncGenerator<WireFetchSnapshotResponse> {
    const asked = FetchSnapshot.requestDeserialize(FetchSnapshot.requestSerialize(request));
    const server = this.nodes.get(to);
    if (server === undefined || this.isCut(from, to)) throw new Error('unreachable');
    for await (const response of server.catchUp.server.serve(from, asked)) {
      await new Promise<void>((resolve) => this.clock.after(LATENCY_MS, resolve));
      if (this.nodes.get(to) !== server || this.nodes.get(from) === undefined || this.isCut(to, from)) {
        throw new Error('broken');
      }
      if (this.breakSnapshotAfter !== undefined && this.breakSnapshotAfter-- <= 0) {
        this.breakSnapshotAfter = undefined;
        throw new Error('broken');
      }
      this.snapshotChunks += 1;
      yield FetchSnapshot.responseDeserialize(withinMessageLimit(FetchSnapshot.responseSerialize(response)));
    }
  }

  async *fetchHistory(
    from: NodeId,
    to: NodeId,
    request: WireFetchHistoryRequestInput,
  ): AsyncGenerator<WireFetchHistoryResponse> {
    const server = this.nodes.get(to);
    if (server === undefined || this.isCut(from, to)) throw new Error('unreachable');
    const asked = FetchHistory.requestDeserialize(FetchHistory.requestSerialize(request));
    for await (const response of server.catchUp.serveHistory(asked)) {
      await new Promise<void>((resolve) => this.clock.after(LATENCY_MS, resolve));
      yield FetchHistory.responseDeserialize(withinMessageLimit(FetchHistory.responseSerialize(response)));
    }
  }

  openForward(from: NodeId, to: NodeId): ForwardCall {
    const link = new MemoryForward(this, this.node(from), this.nodes.get(to));
    this.links.push({ from, to, link });
    return link;
  }

  /** Advances virtual time. */
  async pass(durationMs: number, stepMs = 1): Promise<void> {
    await settled();
    for (let passedMs = 0; passedMs < durationMs; passedMs += stepMs) {
      this.clock.advance(stepMs);
      await settled();
    }
  }

  /** Describes each node's status, for the error message of a wait that timed out. */
  private describe(): string {
    const nodes = this.all.map((node) => {
      const status = node.replication.host.status();
      const { role, leader, appliedSlot, chosenThroughSlot, imageSlot, trimmedThroughSlot, unfitReason } = status ?? {};
      const facts = { role, leader, appliedSlot, chosenThroughSlot, imageSlot, trimmedThroughSlot, unfitReason };
      return `${node.id} ${JSON.stringify({ ...facts, snapshot: node.catchUp.fetcher.progress })}`;
    });
    return [...nodes, ...this.deaths].join('; ');
  }

  /** Advances virtual time until the condition holds. Throws after `limitMs`. */
  async until(what: string, holds: () => boolean, limitMs = 20_000): Promise<void> {
    await settled();
    for (let passedMs = 0; !holds(); passedMs += 1) {
      if (passedMs > limitMs) throw new Error(`timed out waiting for ${what}: ${this.describe()}`);
      this.clock.advance(1);
      await settled();
    }
  }

  /** Advances virtual time until the promise settles, and returns its result. */
  async outcome<T>(what: string, promise: Promise<T>): Promise<T> {
    let done = false;
    const end = (): void => {
      done = true;
    };
    promise.then(end, end);
    await this.until(what, () => done);
    return promise;
  }

  stop(): void {
    for (const id of [...this.nodes.keys()]) this.crash(id);
  }
}

function withinMessageLimit(message: Buffer): Buffer {
  if (message.length > MAX_MESSAGE_BYTES) throw new Error(`gRPC refuses a message of ${message.length} bytes`);
  return message;
}
