import { unreachable } from '@synod/base';
import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import type {
  Effect,
  Entry,
  HeldPromise,
  HostHealth,
  Input,
  MembersRefusal,
  MemberSet,
  Message,
  NodeId,
  Proposal,
  RefusalReason,
  Role,
  TransferOutcome,
} from '@synod/consensus';
import { equalMembers } from '@synod/consensus';
import type { Ballot, Replica, ReplicaStatus, Slot } from '@synod/consensus';
import { StorageError } from '@synod/storage';
import type { LogStore } from '@synod/storage';
import { EntryFailure, needsNewerVersion } from '../state/entry-failure.js';
import { logLeadership } from './leadership-log.js';

/** Receives the replica's events. All methods are called synchronously, in order. */
export interface ReplicaListener {
  /**
   * Called for each applied log entry, in slot order. `proposalIds` identifies the proposals in the entry. It is set
   * only if this node proposed the entry in its current term as leader.
   */
  applied(slot: Slot, entry: Entry, proposalIds: readonly number[] | undefined): void;
  refused(proposalIds: readonly number[], reason: RefusalReason, leader: NodeId | undefined): void;
  leadershipChanged(leadership: Leadership): void;
  /** Called when a peer reports a member set that is newer than any in this node's log. */
  membersReported(set: MemberSet): void;
}

/** The outcome of a membership change. `lost` means that this node lost leadership before the outcome was known. */
export type MembersOutcome = 'changed' | 'lost' | MembersRefusal;

export interface Leadership {
  readonly role: Role;
  readonly ballot: Ballot;
  readonly leader: NodeId | undefined;
  /** True if this node leads and has applied all entries that it recovered from earlier leaders. */
  readonly serving: boolean;
}

/**
 * Fetches and installs snapshots when the consensus core asks for that. An implementation reports results later,
 * through the `snapshot…` methods of `ReplicaHost`, and never synchronously from within these calls.
 */
export interface SnapshotPort {
  fetch(peer: NodeId, aboveSlot: Slot): void;
  install(slot: Slot): void;
  discard(slot: Slot): void;
}

/** The reasons for which a coordinator process exits immediately. */
export type DeathCause =
  | 'invariantBroken'
  /** A log entry threw when it was decoded or applied. */
  | 'entryFailed'
  /** The log contains an entry that only a newer version can apply. */
  | 'programOutdated'
  /** Running members keep the cluster below the lowest feature level at which this version serves. */
  | 'outdatedPeers'
  | 'persistFailed'
  /** The log was removed, moved or replaced while this node was running. */
  | 'logLost'
  /** The same happened to another file of the data directory, which doesn't prevent a restart. */
  | 'fileLost'
  /** A peer has seen this node id with a different data directory, so this node may have lost data (invariant I10). */
  | 'storageIdRefused'
  /**
   * This node's data directory was replaced by an older copy. The evidence is that the directory records fewer log
   * flushes than this node once reported to another member.
   */
  | 'oldCopy'
  /** This member was removed from the cluster, and the remaining members no longer need its data. */
  | 'removed'
  /** The cluster was replaced by a restored or recovered cluster that doesn't include this member. */
  | 'superseded'
  /** A majority of the members has a different state than this node at the same slot, which breaks invariant I11. */
  | 'stateDiffers';

/** Ends the process at once, with no chance to send anything. `slot` is given with the cause `entryFailed`. */
export type Die = (reason: string, cause: DeathCause, slot?: Slot) => void;

export interface ReplicaHostModules {
  readonly log: LogStore;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly listener: ReplicaListener;
  /** Returns the health of the disk and the event loop. Called on each tick. */
  readonly health: () => HostHealth;
  readonly send: (message: Message) => void;
  readonly snapshots: SnapshotPort;
  readonly die: Die;
}

/**
 * How stale the consensus core's time may get. The core has no clock, and learns the time from `tick` inputs. If the
 * last tick is at least this old, a new tick is sent before the next input.
 */
const MAX_TIME_LAG_MS = 10;

const NO_EFFECTS: readonly Effect[] = [];

/**
 * Runs the consensus core, which does no I/O itself. This class feeds the core its inputs, and executes the resulting
 * effects (such as sends and writes) immediately and in order. That is safe because the core emits a message only after
 * the writes that it depends on are flushed (invariant I6). There is one exception: a follower starts to write new
 * entries before it applies earlier ones, because the leader is waiting for that write.
 */
export class ReplicaHost {
  private readonly inputs: Input[] = [];
  private readonly reads = new Map<number, { resolve: (slot: Slot) => void; reject: (error: Error) => void }>();
  private stepping = false;
  /** The entries that a follower applies once its latest write has started, or before the core's next input. */
  private postponed: readonly Effect[] = NO_EFFECTS;
  private stopped = false;
  private readonly transfers = new Map<number, (outcome: TransferOutcome) => void>();
  private readonly memberChanges = new Map<MemberSet, (outcome: MembersOutcome) => void>();
  /**
   * For each peer, the id of the data directory (storage id) that the peer had when it first contacted this node. These
   * ids are remembered across restarts. A peer must never appear with a different id (invariant I10).
   */
  private readonly storageIds = new Map<NodeId, string>();
  private replica: Replica | undefined;
  private nextReadId = 1;
  private nextTransferId = 1;
  private cancelTick: CancelTimer = () => undefined;
  private lastTickMs = 0;
  private current: Leadership | undefined;

  constructor(private readonly modules: ReplicaHostModules) {}

  /**
   * Starts the consensus core and tells it the current time. Messages and other inputs that arrived before this call
   * have been dropped. The caller must already have brought the state machine up to the slot that `replica` regards as
   * applied.
   */
  start(replica: Replica, peers: ReadonlyMap<NodeId, string>): void {
    if (this.replica !== undefined || this.stopped) return;
    this.replica = replica;
    for (const [nodeId, storageId] of peers) this.storageIds.set(nodeId, storageId);
    this.tickOnTime();
  }

  stop(): void {
    this.stopped = true;
    this.inputs.length = 0;
    this.cancelTick();
    for (const read of this.reads.values()) read.reject(new NotLeading(undefined));
    this.reads.clear();
    for (const ended of this.transfers.values()) ended('notLeader');
    this.transfers.clear();
    this.endMemberChanges('lost');
  }

  /** Ends the process because of an error that leaves the replica or its state unusable. */
  fail(error: unknown): void {
    const { logger, die } = this.modules;
    this.stopped = true;
    if (error instanceof EntryFailure) {
      const { code: cause, slot } = error.facts;
      logger.error({ error: error.cause, cause, slot }, 'this coordinator cannot continue and stops');
      return die(error.message, cause, slot);
    }
    const cause = needsNewerVersion(error) ? 'programOutdated' : 'invariantBroken';
    logger.error({ error, cause }, 'this coordinator cannot continue and stops');
    die(error instanceof Error ? error.message : 'unknown failure', cause);
  }

  /**
   * This node's role and the current leader, as the consensus core last reported them. Undefined before the first
   * report.
   */
  get leadership(): Leadership | undefined {
    return this.current;
  }

  /**
   * True if this node is the leader and has applied all entries from earlier leaders, so that it can serve requests.
   */
  get serving(): boolean {
    return this.current?.serving ?? false;
  }

  /**
   * Returns the id of the data directory (storage id) that the peer had when it first contacted this node. Undefined if
   * the peer never has.
   */
  storageIdOf(peer: NodeId): string | undefined {
    return this.storageIds.get(peer);
  }

  /** Returns the replica's status; undefined before `start`. */
  status(): ReplicaStatus | undefined {
    return this.replica?.status();
  }

  /** This node's current Paxos promise. Undefined if the replica hasn't started or may not vote yet. */
  get promise(): HeldPromise | undefined {
    return this.replica?.promise;
  }

  propose(proposals: readonly Proposal[]): void {
    this.dispatch({ type: 'propose', proposals });
  }

  receive(message: Message): void {
    this.dispatch({ type: 'message', message });
  }

  peerDisconnected(peer: NodeId): void {
    this.dispatch({ type: 'peerDisconnected', peer });
  }

  /**
   * Confirms with a quorum that this node is still the leader, and resolves with its last applied slot. A read of the
   * state at that slot is linearizable. Only confirmations that are given after this call count. Rejects with {@link
   * NotLeading}.
   *
   * If a follower forwarded the read, pass the Paxos `promise` from its request, which counts as that follower's
   * confirmation.
   */
  read(promise?: HeldPromise): Promise<Slot> {
    if (this.replica === undefined || this.stopped) return Promise.reject(new NotLeading(undefined));
    const readId = this.nextReadId++;
    const answer = new Promise<Slot>((resolve, reject) => {
      this.reads.set(readId, { resolve, reject });
    });
    this.dispatch({ type: 'read', readId, promise });
    return answer;
  }

  /**
   * Transfers leadership to `to`, or else to the most up-to-date follower. Resolves when the transfer succeeds or
   * fails.
   */
  transferLeadership(to: NodeId | undefined): Promise<TransferOutcome> {
    if (this.replica === undefined || this.stopped) return Promise.resolve('notLeader');
    const transferId = this.nextTransferId++;
    const outcome = new Promise<TransferOutcome>((resolve) => this.transfers.set(transferId, resolve));
    this.dispatch({ type: 'transferLeadership', transferId, to });
    return outcome;
  }

  /** Proposes a membership change. `set` is the complete new set of members. */
  changeMembers(set: MemberSet): Promise<MembersOutcome> {
    if (this.replica === undefined || this.stopped) return Promise.resolve('notLeader');
    const outcome = new Promise<MembersOutcome>((resolve) => this.memberChanges.set(set, resolve));
    this.dispatch({ type: 'changeMembers', set });
    return outcome;
  }

  /** Reports to the core that the checkpoint at `slot` is durable. */
  checkpointFlushed(slot: Slot): void {
    this.dispatch({ type: 'checkpointFlushed', slot });
  }

  /**
   * Asks the consensus core to trim the log. The core never trims a slot that the checkpoint doesn't cover yet
   * (invariant I7).
   */
  trim(throughSlot: Slot): void {
    this.dispatch({ type: 'trim', throughSlot });
  }

  snapshotReceived(slot: Slot): void {
    this.dispatch({ type: 'snapshotReceived', slot });
  }

  snapshotFailed(peer: NodeId): void {
    this.dispatch({ type: 'snapshotFailed', peer });
  }

  /**
   * Tells the consensus core that a snapshot at `slot` has replaced both the state in memory and the checkpoint on
   * disk. The next entry to apply is `slot + 1`. `members` is the member set at `slot`, or undefined if the members
   * have never changed.
   */
  snapshotInstalled(slot: Slot, members?: MemberSet): void {
    this.dispatch({ type: 'snapshotInstalled', slot, members });
  }

  /**
   * Tells the consensus core the current time. Then sets a timer for the next moment at which the core has work to do,
   * so that an idle coordinator rarely wakes up.
   */
  private tickOnTime(): void {
    const { clock, timers } = this.modules;
    this.step(this.tick());
    if (this.replica === undefined || this.stopped) return;
    this.cancelTick = timers.after(Math.max(1, this.replica.nextTickMs - clock.monotonicMs()), () => {
      this.tickOnTime();
    });
  }

  private tick(): Input {
    const { clock, health } = this.modules;
    this.lastTickMs = clock.monotonicMs();
    const flushes = this.modules.log.flushesEver;
    return { type: 'timerTick', nowMs: this.lastTickMs, wallMs: clock.wallMs(), health: health(), flushes };
  }

  private dispatch(input: Input): void {
    if (this.replica === undefined || this.stopped) return;
    if (this.modules.clock.monotonicMs() - this.lastTickMs >= MAX_TIME_LAG_MS) this.step(this.tick());
    this.step(input);
  }

  /**
   * Feeds one input to the consensus core and executes the resulting effects. If an effect produces another input, that
   * input is queued, so that the core is never called recursively.
   */
  private step(input: Input): void {
    if (this.replica === undefined || this.stopped) return;
    this.inputs.push(input);
    this.drain();
  }

  private drain(): void {
    const { replica, postponed } = this;
    if (replica === undefined || this.stopped || this.stepping) return;
    this.stepping = true;
    this.postponed = NO_EFFECTS;
    try {
      for (const effect of postponed) this.execute(effect);
      for (let next = this.inputs.shift(); next !== undefined; next = this.inputs.shift()) {
        const effects = replica.step(next);
        if (this.mayWriteFirst(effects)) this.writeFirst(effects);
        else for (const effect of effects) this.execute(effect);
      }
    } catch (error) {
      this.fail(error);
    } finally {
      this.stepping = false;
    }
  }

  /** Whether a follower's effects only apply entries and then write, with no further input waiting. */
  private mayWriteFirst(effects: readonly Effect[]): boolean {
    if (effects.length < 2 || this.current?.role !== 'follower' || this.inputs.length > 0) return false;
    return effects.every(({ type }, index) => type === (index === effects.length - 1 ? 'persist' : 'apply'));
  }

  /** The log starts its write at the end of this turn of the event loop, and the entries are applied right after that. */
  private writeFirst(effects: readonly Effect[]): void {
    this.execute(effects.at(-1) as Effect);
    this.postponed = effects.slice(0, -1);
    setImmediate(() => this.drain());
  }

  private execute(effect: Effect): void {
    switch (effect.type) {
      case 'persist':
        return this.persist(effect);
      case 'send':
        return this.modules.send(effect.message);
      case 'apply':
        this.modules.listener.applied(effect.slot, effect.entry, effect.proposalIds);
        if (effect.entry.kind === 'members') this.membersApplied(effect.entry.set);
        return;
      case 'membersRefused':
        this.memberChanges.get(effect.set)?.(effect.reason);
        this.memberChanges.delete(effect.set);
        return;
      case 'membersReported':
        return this.modules.listener.membersReported(effect.set);
      case 'loadEntries':
        return this.load(effect);
      case 'proposalsRefused':
        return this.modules.listener.refused(effect.proposalIds, effect.reason, effect.leader);
      case 'readReady':
        return this.settleReads(effect.readIds, (read) => {
          read.resolve(effect.appliedSlot);
        });
      case 'readsRefused':
        return this.settleReads(effect.readIds, (read) => {
          read.reject(new NotLeading(effect.leader));
        });
      case 'roleChanged':
        return this.roleChanged(effect);
      case 'fetchSnapshot':
        return this.modules.snapshots.fetch(effect.peer, effect.aboveSlot);
      case 'installSnapshot':
        return this.modules.snapshots.install(effect.slot);
      case 'discardSnapshot':
        return this.modules.snapshots.discard(effect.slot);
      case 'transferEnded':
        return this.transferEnded(effect.transferId, effect.outcome);
      case 'fatal':
        this.stopped = true;
        this.modules.logger.error(
          { code: effect.code, reason: effect.reason },
          'the replica cannot continue: this coordinator stops',
        );
        return this.modules.die(effect.reason, effect.code);
      default:
        return unreachable(effect);
    }
  }

  private roleChanged({ role, ballot, leader, serving }: Extract<Effect, { type: 'roleChanged' }>): void {
    const before = this.current;
    this.current = { role, ballot, leader, serving };
    // A node that no longer leads can't tell how its pending membership changes will end, so report them as `lost`. A
    // leader that steps down because it removed itself has already reported that change as successful.
    if (role !== 'leader') this.endMemberChanges('lost');
    logLeadership(this.modules.logger, before, this.current, this.replica?.status().unfitReason ?? '');
    this.modules.listener.leadershipChanged(this.current);
  }

  private membersApplied(set: MemberSet): void {
    for (const [asked, ended] of this.memberChanges) {
      if (asked.version > set.version) continue;
      this.memberChanges.delete(asked);
      ended(equalMembers(asked, set) ? 'changed' : 'outdated');
    }
  }

  private endMemberChanges(outcome: MembersOutcome): void {
    for (const ended of this.memberChanges.values()) ended(outcome);
    this.memberChanges.clear();
  }

  private persist(effect: Extract<Effect, { type: 'persist' }>): void {
    const { token } = effect;
    for (const write of effect.writes) if (write.kind === 'peer') this.storageIds.set(write.nodeId, write.storageId);
    this.modules.log.append(effect.writes).then(
      () => {
        this.dispatch({ type: 'storageDone', token, ok: true });
      },
      (error: unknown) => {
        this.modules.logger.error({ error }, 'a flush of the log failed');
        this.dispatch({ type: 'storageDone', token, ok: false });
      },
    );
  }

  private load({ token, fromSlot, throughSlot, maxBytes }: Extract<Effect, { type: 'loadEntries' }>): void {
    try {
      const entries = this.modules.log
        .read(fromSlot, throughSlot, maxBytes)
        .map(({ slot, entry }) => ({ slot, entry }));
      this.dispatch({ type: 'entriesLoaded', token, entries });
    } catch (error) {
      if (!(error instanceof StorageError) || error.facts.code !== 'slotUnknown') throw error;
      const { slot: damagedSlot } = error.facts;
      this.modules.logger.warn(
        { slot: damagedSlot },
        'a record of the log is damaged: it is fetched from another member',
      );
      this.dispatch({ type: 'entriesLoaded', token, entries: [], damagedSlot });
    }
  }

  private transferEnded(transferId: number, outcome: TransferOutcome): void {
    this.transfers.get(transferId)?.(outcome);
    this.transfers.delete(transferId);
  }

  private settleReads(
    readIds: readonly number[],
    settle: (read: { resolve: (slot: Slot) => void; reject: (error: Error) => void }) => void,
  ): void {
    for (const readId of readIds) {
      const read = this.reads.get(readId);
      this.reads.delete(readId);
      if (read !== undefined) settle(read);
    }
  }
}

/** Thrown when this node is not the leader, or lost leadership before a quorum had confirmed that it still leads. */
export class NotLeading extends Error {
  override readonly name = 'NotLeading';

  constructor(readonly leader: NodeId | undefined) {
    super(leader === undefined ? 'no leader is known' : `${leader} leads`);
  }
}
