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

/** What a recovery finds on a surviving member's disk. */
export interface Remains {
  readonly durable: DurableState;
  readonly machine: SimulatedStateMachine;
}

/**
 * One simulated machine with a replica, log, checkpoint and state machine. It can crash, restart, pause, become
 * unhealthy and lose its disk.
 */
export class SimulatedHost implements DurableView {
  readonly log: DurableLog;
  readonly disk: SimulatedDisk<LogWrite>;
  readonly health: HostHealthMonitor;
  readonly transfer: SnapshotTransfer;
  readonly counters: Partial<Record<keyof ReplicaCounters, number>> = {};
  readonly ownClock: NodeClock;
  alive = false;
  /**
   * True if the host must not restart. There are three causes: the host was removed from the group, it was shut down,
   * or the other members rejected it for having lost its disk (invariant I10).
   */
  out = false;
  /**
   * True while the host still has its original disk. Once that disk is lost, the simulation's safety checker no longer
   * counts the host's votes.
   */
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
    /** Identifies the host's current disk, and changes when the disk is lost. */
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

  /** Whether this host is a voter in the latest member set. */
  get voter(): boolean {
    return this.modules.checker.members.latest.voters.has(this.nodeId);
  }

  /**
   * Returns true if this host has recorded the id of the given host's current disk. It can then notice if that host
   * comes back with a different disk.
   */
  knowsDiskOf({ nodeId, storageId }: SimulatedHost): boolean {
    const inForce = this.state.members ?? this.modules.origin.members;
    const member = inForce.members.find((it) => it.nodeId === nodeId);
    return member?.storageId === storageId || this.log.peers.get(nodeId) === storageId;
  }

  /** The replica's status, or undefined while the process is down or paused. */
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

  get diskIsLying(): boolean {
    return this.disk.isLying;
  }

  get impaired(): boolean {
    const { log } = this;
    if (!this.genuine || this.disk.hasLied || log.damaged.size > 0 || this.checkpoint.isDamaged) return true;
    return log.trimmedThroughSlot > this.goodCheckpointSlot;
  }

  /**
   * True if the checkpoint's slot is above the last slot that the log records as chosen. This happens right after a
   * snapshot is installed.
   */
  get checkpointIsAhead(): boolean {
    return !this.isInstalling && this.checkpoint.slot > this.log.chosenThroughSlot;
  }

  get isInstalling(): boolean {
    return this.state.isInstalling;
  }

  /**
   * The highest Paxos ballot that the replica has promised, or undefined while the process is down or paused. This host
   * sends it with the reads that it forwards, so that the leader can confirm that it still leads.
   */
  get promise(): HeldPromise | undefined {
    return this.paused ? undefined : this.replica?.promise;
  }

  /**
   * Reads a key from the state machine. Call this only after the replica has confirmed that its state is recent enough
   * for the read.
   */
  read(key: string): string {
    return this.state.read(key);
  }

  /** Returns an independent copy of the current state machine. */
  copyState(): SimulatedStateMachine {
    return this.state.copy();
  }

  /**
   * Starts the simulated process from its disk: loads the checkpoint, then replays the chosen log entries that follow
   * it.
   */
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

  /**
   * Preloads the disk with a checkpoint taken from another group. This host's log starts after the checkpoint's slot.
   */
  inherit(checkpoint: StoredCheckpoint): void {
    this.checkpoint.preload(checkpoint);
    this.log.store({ kind: 'trimmed', throughSlot: checkpoint.slot });
    this.log.store({ kind: 'chosenThrough', slot: checkpoint.slot });
  }

  /**
   * Returns what a disaster recovery would find on this host's disk: the applied state, and the log entries accepted
   * after that state.
   */
  survey(): Remains {
    const checkpoint = this.checkpoint.read();
    const { durable, replay } = this.log.load(this.checkpoint.slot);
    return { durable, machine: this.state.rebuild(checkpoint, replay) };
  }

  /** Stops the process, and prevents restarts until `bringBack` is called. */
  shutDown(): void {
    this.crash();
    this.out = true;
  }

  /** Restarts a host that was stopped by `shutDown`. */
  bringBack(): void {
    this.out = false;
    this.start();
  }

  /** Kills the process, which loses its memory and all unflushed writes. */
  crash(): void {
    if (!this.alive) return;
    this.stop();
    this.disk.crash();
  }

  /**
   * Simulates a power cut. Returns true if the disk lost writes that it had already reported as flushed. If `forgets`
   * is true, the node keeps such a disk and doesn't notice the loss. Otherwise the disk is replaced by an empty one.
   */
  cutPower(forgets: boolean): boolean {
    if (this.alive) this.stop();
    const lost = this.disk.cutPower() > 0;
    if (lost && !forgets) this.loseDisk();
    return lost;
  }

  /** Replaces the disk with an empty one. Peers will refuse the node if it comes back under the same node id. */
  loseDisk(): void {
    this.crash();
    this.log.lose();
    this.checkpoint.drop();
    this.genuine = false;
    this.storageId += '+';
  }

  /** Permanently removes the process and its disk. */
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

  /** Passes an input to the replica. If the process is paused, the input waits until it resumes. */
  input(input: Input): void {
    this.whenRunning(() => {
      this.observe(input);
      const effects = this.replica?.step(input) ?? [];
      this.observeSilence(input, effects);
      for (const effect of effects) if (this.alive) this.carryOut(effect);
    });
  }

  /**
   * Adds the current replica's statistics counters to the host's totals, so that they outlive the replica's process.
   */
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

  /** Counts rare situations when they occur, so that a series of simulated runs can show that it covered them. */
  private observe(input: Input): void {
    const { events, checker } = this.modules;
    if (input.type === 'message' && input.message.body.type === 'prepare' && this.isInstalling) {
      events.add('preparesDuringInstall');
    }
    const deposed = this.role === 'leader' && this.ballot !== undefined && checker.isDeposed(this.ballot);
    if (input.type === 'read' && deposed) events.add('deposedLeadersAsked');
  }

  /** Counts the Paxos accept and prepare messages that the replica ignored because its disk is full. */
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
      case 'membersReported':
      case 'membersRefused':
        // Ignore the results of membership changes. The simulated operator who requested the change polls the leader's
        // status instead, and retries on its own.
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

  /** Stops the process after the replica has reported a fatal condition. */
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
    // Report the flushed writes to the safety checker, which counts them as Paxos votes. A node that has lost its
    // original disk must not be counted.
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

  /**
   * Returns the checkpoint to send to a peer that asked for a snapshot. Some simulation runs write no periodic
   * checkpoints. In such a run, this method also starts writing a checkpoint, since the peer might otherwise never get
   * one.
   */
  private checkpointToSend(): StoredCheckpoint | undefined {
    if (this.isInstalling) return undefined;
    if (this.modules.plan.image.intervalMs === undefined) this.writeCheckpoint();
    return this.checkpoint.read();
  }

  private writeCheckpoint(): void {
    if (this.alive && !this.paused && !this.health.reportedFull) this.state.writeCheckpoint();
  }
}
