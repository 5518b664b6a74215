import type { Acceptor } from './acceptor.js';
import { entrySizeBytes } from './entry.js';
import type { Environment } from './environment.js';
import type { FetchedBody } from './messages.js';
import { SNAPSHOT_FOR_NEWCOMERS } from './options.js';
import type { SnapshotFetch } from './snapshot-fetch.js';
import type { NodeId, Slot } from './types.js';

interface Fetch {
  readonly peer: NodeId;
  readonly sentAtMs: number;
}

/**
 * Fetches the chosen (committed) log entries that this replica is missing. It asks one peer at a time for one chunk of
 * entries. It moves on to the next peer if a peer doesn't answer or doesn't have the entries.
 *
 * When the fetch starts depends on how the missing entries were noticed. If a message from the leader skips them, they
 * were lost on the way, so the fetch starts at once. If a peer's periodic status report shows them, the leader's
 * message is probably still on its way, so the fetch starts only if they are still missing a little later.
 */
export class Catchup {
  /** For each peer, the log slot up to which it last reported all entries as chosen (committed). */
  private readonly chosenAt = new Map<NodeId, Slot>();
  /** For each peer, the log slot up to which it has deleted its old entries. It can't supply those entries any more. */
  private readonly trimmedAt = new Map<NodeId, Slot>();
  /**
   * Peers that didn't answer a request for log entries and have sent nothing since. Such a peer may be dead. It is
   * still asked for entries, but if no responsive peer has those entries, a snapshot is requested as well. Otherwise
   * this replica could wait for a dead peer forever (pitfall P19).
   */
  private readonly silent = new Set<NodeId>();
  private readonly heardAtMs = new Map<NodeId, number>();
  /** The peers whose connection broke. They aren't asked for log entries until they send a message again. */
  private readonly gone = new Set<NodeId>();
  private fetch: Fetch | undefined;
  private nextPeer = 0;
  /**
   * The earliest time for the next request for log entries. It is set after a reply without usable entries, to avoid a
   * busy loop. `start` ignores this time when its caller names a peer that is known to have the entries.
   */
  private notBeforeMs = 0;
  private laggingSinceMs: number | undefined;
  private lastChosenThroughSlot: Slot = 0;
  private snapshotNeeded = false;
  /** The average size in bytes of the log entries in the last reply fetched from a peer. */
  private bytesPerSlot = 0;

  constructor(
    private readonly env: Environment,
    private readonly acceptor: Acceptor,
    private readonly snapshots: SnapshotFetch,
    private readonly base: Slot,
  ) {}

  /** True while this replica can only catch up through a snapshot. */
  get needsSnapshot(): boolean {
    return (
      this.acceptor.checkpointLost ||
      (this.isBehind && this.sourcesOf(this.acceptor.chosenThroughSlot + 1).onlySnapshots)
    );
  }

  /** The highest slot that any peer reports as chosen. */
  get highestKnownChosen(): Slot {
    let highest = 0;
    for (const slot of this.chosenAt.values()) highest = Math.max(highest, slot);
    return highest;
  }

  chosenThroughOf(peer: NodeId): Slot {
    return this.chosenAt.get(peer) ?? 0;
  }

  trimmedThroughOf(peer: NodeId): Slot {
    return this.trimmedAt.get(peer) ?? 0;
  }

  /** True while a fetch from `peer` is outstanding. */
  asks(peer: NodeId): boolean {
    return this.fetch?.peer === peer;
  }

  noteTrimmed(peer: NodeId, trimmedThroughSlot: Slot): void {
    if (trimmedThroughSlot > this.trimmedThroughOf(peer)) this.trimmedAt.set(peer, trimmedThroughSlot);
  }

  note(peer: NodeId, chosenThroughSlot: Slot): void {
    this.chosenAt.set(peer, chosenThroughSlot);
    this.gone.delete(peer);
    this.silent.delete(peer);
    this.heardAtMs.set(peer, this.env.nowMs);
  }

  /**
   * Requests missing log entries, unless a request is already in progress. `preferred` is the peer to ask if possible.
   */
  start(preferred?: NodeId): void {
    if (this.fetch !== undefined || this.acceptor.installingSlot !== undefined || !this.env.mayWrite) return;
    if (preferred === undefined && this.env.nowMs < this.notBeforeMs) return;
    const fromSlot = this.acceptor.chosenThroughSlot + 1;
    const peer = this.choosePeer(fromSlot, preferred);
    if (peer === undefined) return;
    this.fetch = { peer, sentAtMs: this.env.nowMs };
    this.env.counters.fetchesSent += 1;
    this.env.outbox.send(peer, { type: 'fetch', fromSlot, throughSlot: this.chosenThroughOf(peer) });
  }

  /**
   * Stores the log entries that a peer sent. If this replica lacked any of them, requests the next entries, preferably
   * from the same peer.
   */
  onFetched(from: NodeId, body: FetchedBody): void {
    this.note(from, body.chosenThroughSlot);
    if (this.fetch?.peer === from) this.fetch = undefined;
    const before = this.acceptor.chosenThroughSlot;
    const bytes = body.entries.reduce((sum, { entry }) => sum + entrySizeBytes(entry), 0);
    const isFirstReply = this.bytesPerSlot === 0;
    if (bytes > 0) this.bytesPerSlot = bytes / body.entries.length;
    // The first reply shows how large the entries are. Applying them is wasted work if a snapshot replaces the result.
    if (isFirstReply && this.preferSnapshot()) return;
    for (const { slot, entry } of this.mayTake ? body.entries : []) {
      if (slot !== this.acceptor.chosenThroughSlot + 1) continue;
      this.acceptor.takeChosen(slot, entry);
      this.env.counters.entriesFetched += 1;
    }
    this.noteTrimmed(from, body.trimmedThroughSlot);
    const progressed = this.acceptor.chosenThroughSlot > before;
    if (progressed) return this.start(from);
    this.nextPeer += 1;
    this.notBeforeMs = this.env.nowMs + this.env.options.resendAfterMs;
  }

  onDisconnected(peer: NodeId): void {
    this.gone.add(peer);
    if (this.fetch?.peer !== peer) return;
    this.fetch = undefined;
    this.nextPeer += 1;
    this.start();
  }

  onTick(): void {
    const { nowMs, options } = this.env;
    const chosenThroughSlot = this.acceptor.chosenThroughSlot;
    if (this.fetch !== undefined && nowMs - this.fetch.sentAtMs >= options.resendAfterMs) {
      if ((this.heardAtMs.get(this.fetch.peer) ?? 0) < this.fetch.sentAtMs) this.silent.add(this.fetch.peer);
      this.fetch = undefined;
      this.nextPeer += 1;
      this.start();
    }
    const lagging = this.isBehind;
    if (!lagging || chosenThroughSlot > this.lastChosenThroughSlot) this.laggingSinceMs = lagging ? nowMs : undefined;
    this.lastChosenThroughSlot = chosenThroughSlot;
    if (!lagging) return;
    this.laggingSinceMs ??= nowMs;
    if (nowMs - this.laggingSinceMs >= options.resendAfterMs) this.start();
  }

  private get isBehind(): boolean {
    return this.highestKnownChosen > this.acceptor.chosenThroughSlot;
  }

  /**
   * True if this node is not a voter, and is so far behind that fetching a snapshot is faster than fetching the log.
   * Always false once the node has installed a snapshot: the remaining entries are then fetched from the log.
   */
  private get isFarBehind(): boolean {
    if (this.env.membership.selfVotes || this.snapshots.hasInstalled) return false;
    const { chosenThroughSlot } = this.acceptor;
    const slots = this.highestKnownChosen - chosenThroughSlot;
    const { slots: most, largeSlots, bytes } = SNAPSHOT_FOR_NEWCOMERS;
    const lacksMostOfLog = slots > chosenThroughSlot - this.base;
    return slots > most || ((slots > largeSlots || lacksMostOfLog) && slots * this.bytesPerSlot > bytes);
  }

  /** Requests a snapshot if this node is far behind. Returns true if that snapshot is on its way. */
  private preferSnapshot(): boolean {
    if (!this.isFarBehind) return false;
    this.snapshots.request(this.sourcesOf(this.acceptor.chosenThroughSlot + 1).holders);
    return this.snapshots.isUnderWay;
  }

  /**
   * Whether fetched log entries may be stored now. They may not be in these cases:
   * - This node can't write to its disk.
   * - A snapshot is being installed. No entries are applied meanwhile, so they would pile up in memory.
   * - This node has lost its checkpoint. It has no state to apply the entries to until a snapshot arrives.
   */
  private get mayTake(): boolean {
    return this.env.mayWrite && this.acceptor.installingSlot === undefined && !this.acceptor.checkpointLost;
  }

  /**
   * Picks the peer to ask for the log entries from `fromSlot` on. If every peer that is ahead of this replica has
   * already deleted that slot from its log, requests a snapshot instead. If only unresponsive peers still have the
   * slot, picks one of them and also requests a snapshot.
   */
  private choosePeer(fromSlot: Slot, preferred: NodeId | undefined): NodeId | undefined {
    const { env } = this;
    const { able, holders, onlySnapshots: needed } = this.sourcesOf(fromSlot);
    if (!needed && this.preferSnapshot()) return undefined;
    if (needed && !this.snapshotNeeded) env.counters.snapshotsNeeded += 1;
    this.snapshotNeeded = needed;
    if (needed) this.snapshots.request(holders);
    if (preferred !== undefined && able.includes(preferred)) return preferred;
    return able[this.nextPeer % Math.max(1, able.length)];
  }

  /**
   * Finds the peers that this replica can catch up from. `able` lists the peers to ask for log entries: those that
   * still have `fromSlot` in their log. `holders` lists the peers to ask for a snapshot. A peer in `able` that has left
   * a request unanswered is not listed in `holders`.
   */
  private sourcesOf(fromSlot: Slot): {
    readonly able: NodeId[];
    readonly holders: NodeId[];
    readonly onlySnapshots: boolean;
  } {
    const { acceptor, env } = this;
    const ahead = env.membership.others.filter(
      (peer) => !this.gone.has(peer) && this.chosenThroughOf(peer) >= Math.max(fromSlot, acceptor.trimmedThroughSlot),
    );
    const able = acceptor.checkpointLost ? [] : ahead.filter((peer) => this.trimmedThroughOf(peer) < fromSlot);
    const holders = ahead.filter((peer) => !this.silent.has(peer) || !able.includes(peer));
    const onlySnapshots = holders.length > 0 && able.every((peer) => this.silent.has(peer));
    return { able, holders, onlySnapshots };
  }
}
