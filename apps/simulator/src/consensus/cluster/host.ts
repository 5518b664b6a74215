import { compareBallots } from '@synod/consensus';
import type {
  Ballot,
  DurableState,
  Effect,
  HeldPromise,
  HostHealth,
  Input,
  LogWrite,
  Message,
  NodeId,
  Replica,
  ReplicaCounters,
  ReplicaStatus,
  Role,
  Slot,
} from '@synod/consensus';
import { SimulatedDisk } from '@synod/testkit';
import type { NodeClock } from '@synod/testkit';
import type { CancelTimer } from '@synod/base';
import { expectThat } from '../../common/violation.js';
import type { SimulatedCheckpointStore, StoredCheckpoint } from './checkpoint-store.js';
import type { DurableView } from './durability.js';
import { DurableLog } from './durable-log.js';
import { HostHealthMonitor } from './host-health.js';
import type { HostModules } from './host-modules.js';
import { HostState } from './host-state.js';
import type { SimulatedStateMachine } from './key-value.js';
import type { Packet, SnapshotBody } from './packet.js';
import { SnapshotTransfer } from './snapshot-transfer.js';

/** What is left of a member whose group is gone. */
export interface Remains {
  readonly durable: DurableState;
  readonly machine: SimulatedStateMachine;
}

/** One machine: a replica, its log, its image and its state machine; it can crash, restart, pause, be unwell and lose its disk. */
export class SimulatedHost implements DurableView {
  readonly log: DurableLog;
  readonly disk: SimulatedDisk<LogWrite>;
  readonly health: HostHealthMonitor;
  readonly transfer: SnapshotTransfer;
  readonly counters: Partial<Record<keyof ReplicaCounters, number>> = {};
  readonly ownClock: NodeClock;
  alive = false;
  /** It doesn't start again: it was removed, or refused because its disk was lost (I10). */
  out = false;
  /** False from when its disk was lost: what it votes under its new storage id must not count. */
  genuine = true;
  incarnation = 0;
  role: Role = 'follower';
  serving = false;
  private ballot: Ballot | undefined;
  private replica: Replica | undefined;
  private readonly state: HostState;
  private paused = false;
  private deferred: (() => void)[] = [];
  private stopTimers: CancelTimer[] = [];

  constructor(
    readonly nodeId: NodeId,
    /** Of the disk that it has now. */
    public storageId: string,
    private readonly modules: HostModules,
  ) {
    const { clock, random, plan, events } = modules;
    this.log = new DurableLog(modules.origin.base);
    this.ownClock = modules.ownClock;
    this.health = new HostHealthMonitor(clock);
    this.disk = new SimulatedDisk<LogWrite>(
      { timers: clock, random, store: (writes) => this.store(writes) },
      plan.disk,
    );
    this.state = new HostState(this, modules);
    this.transfer = new SnapshotTransfer({
      clock,
      events,
      chunkBytes: plan.image.chunkBytes,
      send: (to, body) => this.sendSnapshot(to, body),
      checkpoint: () => this.checkpointToSend(),
      received: (slot) => this.input({ type: 'snapshotReceived', slot }),
      failed: (peer) => this.input({ type: 'snapshotFailed', peer }),
    });
  }

  get appliedSlot(): Slot {
    return this.state.appliedSlot;
  }

  get checkpoint(): SimulatedCheckpointStore {
    return this.state.checkpoint;
  }

  /** It has a vote in the latest set of members. */
  get voter(): boolean {
    return this.modules.checker.members.latest.voters.has(this.nodeId);
  }

  /** It can tell that another disk under that name is a false one. */
  knowsDiskOf({ nodeId, storageId }: SimulatedHost): boolean {
    const inForce = this.state.members ?? this.modules.origin.members;
    const member = inForce.members.find((it) => it.nodeId === nodeId);
    return member?.storageId === storageId || this.log.peers.get(nodeId) === storageId;
  }

  /** What the replica says of itself; undefined while it doesn't run. */
  get status(): ReplicaStatus | undefined {
    return this.paused ? undefined : this.replica?.status();
  }

  get leads(): boolean {
    return this.alive && this.role === 'leader';
  }

  get isServing(): boolean {
    return this.alive && this.serving;
  }

  get isPaused(): boolean {
    return this.paused;
  }

  get goodCheckpointSlot(): Slot {
    return this.checkpoint.isDamaged ? this.modules.origin.base : this.checkpoint.slot;
  }

  get impaired(): boolean {
    const { log } = this;
    if (!this.genuine || this.disk.hasLied || log.damaged.size > 0 || this.checkpoint.isDamaged) return true;
    return log.trimmedThroughSlot > this.goodCheckpointSlot;
  }

  /** The image is further than what the log itself knows chosen, as after an installed snapshot. */
  get checkpointIsAhead(): boolean {
    return !this.isInstalling && this.checkpoint.slot > this.log.chosenThroughSlot;
  }

  get isInstalling(): boolean {
    return this.state.isInstalling;
  }

  /** What a reader that came here takes along to the leader; undefined while it doesn't run. */
  get promise(): HeldPromise | undefined {
    return this.paused ? undefined : this.replica?.promise;
  }

  /** The state machine's content, for reads that consensus allowed. */
  read(key: string): string {
    return this.state.read(key);
  }

  /** As it is now, for a machine of its own. */
  copyState(): SimulatedStateMachine {
    return this.state.copy();
  }

  /** Boots from the disk: the image, and what the log knows chosen above it. */
  start(): void {
    if (this.alive || this.out) return;
    const { checker, clock, plan, events, createReplica } = this.modules;
    this.incarnation += 1;
    if (this.checkpoint.isDamaged) events.add('imagesFoundDamaged');
    const checkpoint = this.checkpoint.read();
    const { durable, replay } = this.log.load(this.checkpoint.slot);
    checker.onStart(this.nodeId, this.log, this.checkpoint.slot, replay);
    this.state.load(checkpoint, replay, durable.chosenThroughSlot);
    this.replica = createReplica(this.storageId, durable, this.state.members);
    this.alive = true;
    this.tick();
    this.stopTimers = [clock.every(plan.tickMs, () => this.tick())];
    if (plan.image.intervalMs !== undefined) {
      this.stopTimers.push(clock.every(plan.image.intervalMs, () => this.writeCheckpoint()));
    }
  }

  /** The disk comes with the state of another group, and the log begins behind it. */
  inherit(checkpoint: StoredCheckpoint): void {
    this.checkpoint.preload(checkpoint);
    this.log.store({ kind: 'trimmed', throughSlot: checkpoint.slot });
    this.log.store({ kind: 'chosenThrough', slot: checkpoint.slot });
  }

  /** What a recovery finds on the disk: the state, and what was accepted above it. */
  survey(): Remains {
    const checkpoint = this.checkpoint.read();
    const { durable, replay } = this.log.load(this.checkpoint.slot);
    return { durable, machine: this.state.rebuild(checkpoint, replay) };
  }

  /** Ends, and doesn't start again before it is called back. */
  shutDown(): void {
    this.crash();
    this.out = true;
  }

  /** Somebody starts it again. */
  bringBack(): void {
    this.out = false;
    this.start();
  }

  /** The process ends: loses memory and what isn't flushed. */
  crash(): void {
    if (!this.alive) return;
    this.stop();
    this.disk.crash();
  }

  /** The machine loses power. A disk that lied is lost with what it had acknowledged; true when so. */
  cutPower(forgets: boolean): boolean {
    if (this.alive) this.stop();
    const lost = this.disk.cutPower() > 0;
    if (lost && !forgets) this.loseDisk();
    return lost;
  }

  /** The disk is gone. Whoever sets up an empty one in its place under the same node id will be refused. */
  loseDisk(): void {
    this.crash();
    this.log.lose();
    this.checkpoint.drop();
    this.genuine = false;
    this.storageId += '+';
  }

  /** Process and disk are gone for good. */
  wipe(): void {
    this.loseDisk();
    this.out = true;
  }

  pause(): void {
    this.paused = this.alive;
  }

  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    const { incarnation } = this;
    for (const work of this.deferred.splice(0)) if (this.incarnation === incarnation) work();
  }

  receive(packet: Packet): void {
    if (packet.kind === 'core') return this.input({ type: 'message', message: packet.message });
    this.whenRunning(() => this.transfer.receive(packet.from, packet.body));
  }

  /** Gives the replica an input, or later if the process is paused. */
  input(input: Input): void {
    this.whenRunning(() => {
      this.observe(input);
      const effects = this.replica?.step(input) ?? [];
      this.observeSilence(input, effects);
      for (const effect of effects) if (this.alive) this.carryOut(effect);
    });
  }

  /** Adds what the replica counted to the host's totals. */
  retire(): void {
    const counters = this.replica?.status().counters;
    if (counters === undefined) return;
    for (const [name, count] of Object.entries(counters) as [keyof ReplicaCounters, number][]) {
      this.counters[name] = (this.counters[name] ?? 0) + count;
    }
  }

  describe(): string {
    const state = this.out ? ' out' : this.alive ? '' : ' down';
    const status = this.replica?.status();
    const needs = status?.needsSnapshot === true ? ' needs a snapshot' : '';
    return `${this.nodeId} applied ${this.appliedSlot} trimmed ${this.log.trimmedThroughSlot} checkpoint ${this.checkpoint.slot} ${this.role}${state}${needs}`;
  }

  private stop(): void {
    this.retire();
    this.alive = false;
    this.paused = false;
    this.role = 'follower';
    this.serving = false;
    this.deferred = [];
    this.replica = undefined;
    for (const cancel of this.stopTimers) cancel();
    this.state.crash();
    this.transfer.crash();
    this.health.crash();
    this.modules.listener.onStopped(this.nodeId);
  }

  whenRunning(work: () => void): void {
    if (!this.alive) return;
    if (this.paused) {
      this.deferred.push(() => this.whenRunning(work));
      return;
    }
    work();
  }

  private tick(): void {
    const { ownClock } = this.modules;
    // A paused process doesn't tick, and doesn't make up for the ticks it missed.
    if (this.paused) return;
    const health: HostHealth = this.health.report();
    this.input({ type: 'timerTick', nowMs: ownClock.monotonicMs(), wallMs: ownClock.wallMs(), health });
  }

  /** Counts moments that a campaign must have seen. */
  private observe(input: Input): void {
    const { events, checker } = this.modules;
    if (input.type === 'message' && input.message.body.type === 'prepare' && this.isInstalling) {
      events.add('preparesDuringInstall');
    }
    const deposed = this.role === 'leader' && this.ballot !== undefined && checker.isDeposed(this.ballot);
    if (input.type === 'read' && deposed) events.add('deposedLeadersAsked');
  }

  /** A full disk: what would have to be written isn't answered. */
  private observeSilence(input: Input, effects: readonly Effect[]): void {
    if (!this.health.reportedFull || input.type !== 'message') return;
    const { type } = input.message.body;
    if ((type === 'accept' || type === 'prepare') && !effects.some(({ type: kind }) => kind === 'persist')) {
      this.modules.events.add('fullDisksSilent');
    }
  }

  private carryOut(effect: Effect): void {
    const { checker, listener, events } = this.modules;
    switch (effect.type) {
      case 'persist':
        return this.persist(effect.token, effect.writes);
      case 'send':
        return this.send(effect.message);
      case 'apply':
        return this.apply(effect);
      case 'loadEntries':
        return this.load(effect);
      case 'proposalsRefused':
        return listener.onRefused(effect.proposalIds, effect.reason, effect.leader);
      case 'readReady':
        expectThat(!this.isInstalling, 'linearizable read', `${this.nodeId} reads while it installs a snapshot`);
        checker.onReadable(this.nodeId, this.appliedSlot, effect.appliedSlot);
        return listener.onReadReady(effect.readIds, effect.appliedSlot, this);
      case 'readsRefused':
        return listener.onReadsRefused(effect.readIds, effect.leader);
      case 'roleChanged':
        return this.changeRole(effect);
      case 'membersHeard':
      case 'membersRefused':
        // The operator looks again and again, and asks again.
        return;
      case 'fetchSnapshot':
        events.add('snapshotsAsked');
        return this.transfer.fetch(effect.peer, effect.aboveSlot);
      case 'installSnapshot':
        return this.state.install(effect.slot, this.transfer.take(effect.slot));
      case 'discardSnapshot':
        events.add('snapshotsDiscarded');
        this.transfer.take(effect.slot);
        return;
      case 'transferEnded':
        return listener.onTransferEnded(effect.outcome);
      case 'fatal':
        return this.end(effect.code);
    }
  }

  /** The replica says that this process must not go on. */
  private end(code: Extract<Effect, { type: 'fatal' }>['code']): void {
    const { durability, events } = this.modules;
    if (code === 'storageIdRefused') {
      expectThat(!this.genuine, 'I10', `${this.nodeId} is refused, and never lost its disk`);
      events.add('reusedIdsRefused');
    } else if (code === 'removed') {
      durability.expectUnneeded(this.nodeId);
      events.add('removedMembersTold');
    }
    this.out = code !== 'persistFailed';
    this.crash();
  }

  private send(message: Message): void {
    const { checker, listener, events } = this.modules;
    checker.onSend(this.nodeId, this.incarnation, this.log, message);
    if (message.body.type === 'rejected') events.add('storageIdsRejected');
    listener.onPacket(this.nodeId, message.header.to, { kind: 'core', message });
  }

  private sendSnapshot(to: NodeId, body: SnapshotBody): void {
    const { listener, origin } = this.modules;
    const { clusterId } = origin;
    listener.onPacket(this.nodeId, to, { kind: 'snapshot', clusterId, from: this.nodeId, to, body });
  }

  private apply({ slot, entry, proposalIds }: Extract<Effect, { type: 'apply' }>): void {
    const replies = this.state.apply(slot, entry);
    if (proposalIds !== undefined) this.modules.listener.onAnswered(proposalIds, slot, replies);
  }

  private changeRole({ role, ballot, serving }: Extract<Effect, { type: 'roleChanged' }>): void {
    const { checker, listener, events } = this.modules;
    if (this.role === 'leader' && role === 'follower') {
      const { unfitReason } = this.replica?.status() ?? {};
      if (unfitReason === 'clock') events.add('clockUnfitLeadersGaveWay');
    }
    const newLeader =
      role === 'leader' &&
      (this.role !== 'leader' || this.ballot === undefined || compareBallots(ballot, this.ballot) !== 0);
    this.role = role;
    this.ballot = ballot;
    this.serving = serving;
    if (!newLeader) return;
    checker.onLeader(ballot);
    listener.onLeader(ballot);
  }

  private persist(token: number, writes: readonly LogWrite[]): void {
    const { incarnation } = this;
    const { checker, durability } = this.modules;
    for (const write of writes) {
      const grows = write.kind === 'promised' || write.kind === 'accepted';
      expectThat(!(grows && this.health.reportedFull), 'P15', `${this.nodeId} writes ${write.kind} to a full disk`);
      if (!this.genuine) continue;
      checker.onWrite(this.nodeId, write);
      if (write.kind === 'trimmed') {
        durability.onTrim(this.nodeId, this.log.trimmedThroughSlot + 1, write.throughSlot, this.checkpoint.slot);
      }
    }
    this.health.flushStarted(token);
    this.disk.persist(writes, (ok) => {
      if (this.incarnation !== incarnation) return;
      this.health.flushFinished(token);
      this.input({ type: 'storageDone', token, ok });
    });
  }

  private store(writes: readonly LogWrite[]): () => void {
    const undo = writes.map((write) => this.log.store(write));
    // What a node writes under a storage id that isn't its first must not count for anything.
    if (this.genuine) for (const write of writes) this.modules.checker.onFlushed(this.nodeId, write);
    return () => {
      for (const takeBack of undo.reverse()) takeBack();
    };
  }

  private load(effect: Extract<Effect, { type: 'loadEntries' }>): void {
    const { incarnation } = this;
    const { clock, events, random } = this.modules;
    clock.after(random.chance(0.2) ? random.between(3, 100) : random.between(0.2, 3), () => {
      if (this.incarnation !== incarnation) return;
      if (effect.fromSlot <= this.log.trimmedThroughSlot) events.add('loadsOvertakenByTrim');
      const { entries, damagedSlot } = this.log.entries(effect.fromSlot, effect.throughSlot, effect.maxBytes);
      if (damagedSlot !== undefined) events.add('loadsFoundDamage');
      this.input({ type: 'entriesLoaded', token: effect.token, entries, damagedSlot });
    });
  }

  /** A coordinator always has an image before long; in a run without them one comes when a peer asks, as the last copy may be in memory. */
  private checkpointToSend(): StoredCheckpoint | undefined {
    if (this.isInstalling) return undefined;
    if (this.modules.plan.image.intervalMs === undefined) this.writeCheckpoint();
    return this.checkpoint.read();
  }

  private writeCheckpoint(): void {
    if (this.alive && !this.paused && !this.health.reportedFull) this.state.writeCheckpoint();
  }
}
