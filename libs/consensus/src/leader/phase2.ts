import { assert, SlidingWindow } from '@synod/base';
import type { Acceptor } from '../acceptor.js';
import { entrySizeBytes, NOOP } from '../entry.js';
import type { Environment } from '../environment.js';
import type { AcceptedBody } from '../messages.js';
import { ACCEPT_HORIZON_WINDOWS } from '../options.js';
import { Queue } from '../queue.js';
import type { Ballot, Entry, MemberSet, NodeId, Slot, SlotEntry } from '../types.js';
import { FollowerProgress } from './follower-progress.js';
import type { ProposalQueue } from './proposal-queue.js';

/** A log slot for which this leader has proposed an entry. It is tracked until this node applies the entry. */
interface OpenSlot {
  readonly slot: Slot;
  readonly entry: Entry;
  readonly sizeBytes: number;
  readonly proposalIds: readonly number[] | undefined;
  /**
   * A bit mask with one bit per member, voting or not. A bit is set once that member has flushed this proposal to disk.
   */
  answered: number;
  /** How many voting members have flushed the entry to disk. Learners (members without a vote) are not counted. */
  voters: number;
  chosen: boolean;
  sentAtMs: number;
}

/**
 * A range of log slots that the leader is writing to its own disk. The leader's own vote for these slots counts only
 * once the write is flushed.
 */
interface OwnFlush {
  readonly token: number;
  readonly fromSlot: Slot;
  readonly throughSlot: Slot;
}

/**
 * Runs Paxos phase 2 for one leader and ballot, with many slots in flight at once. It first re-proposes the entries
 * that phase 1 found from earlier leaders, and then proposes queued commands. It sends accept messages to each
 * follower, and counts the votes to find out which slots are chosen. The leader's own vote counts only after the leader
 * has flushed the entry to its disk (pitfall P1 in docs/internals/mutants.md).
 *
 * While `maxFlushesInFlight` local flushes are running, new commands wait in the queue. They are then batched into one
 * log entry (group commit).
 */
export class Phase2 {
  followers: readonly FollowerProgress[] = [];
  /**
   * The last slot that this leader must re-propose after Paxos phase 1. Once that slot is applied, this leader's state
   * includes every write that earlier leaders acknowledged.
   */
  recoveredThroughSlot: Slot = 0;
  private recovered: readonly SlotEntry[] = [];
  private recoveredIndex = 0;
  private readonly open = new SlidingWindow<OpenSlot>();
  private readonly ownFlushes = new Queue<OwnFlush>();
  private nextSlot: Slot;
  private unchosenBytes = 0;
  /**
   * True once this leader has proposed a membership change. The leader then proposes nothing more until it has repeated
   * Paxos phase 1 with the new members.
   */
  private isEnding = false;

  constructor(
    private readonly env: Environment,
    private readonly acceptor: Acceptor,
    readonly ballot: Ballot,
    recovered: readonly SlotEntry[],
  ) {
    this.nextSlot = acceptor.chosenThroughSlot + 1;
    this.begin(recovered);
  }

  /**
   * Starts proposing entries. Called once the current members have completed Paxos phase 1. The `recovered` entries,
   * which phase 1 found from earlier leaders, are proposed before any new ones. Every slot that this leader proposed
   * before this call must already be chosen.
   */
  begin(recovered: readonly SlotEntry[]): void {
    const firstSlot = this.acceptor.chosenThroughSlot + 1;
    assert(firstSlot === this.nextSlot, 'members change between two slots', () => `${firstSlot} of ${this.nextSlot}`);
    // If Paxos phase 1 found no entries to re-propose, propose a no-op. A leader serves reads only after applying an
    // entry that it proposed itself. Without the no-op, reads would have to wait for the next client write.
    this.recovered = recovered.length > 0 ? recovered : [{ slot: firstSlot, entry: NOOP }];
    this.recoveredIndex = 0;
    this.recoveredThroughSlot = firstSlot + this.recovered.length - 1;
    this.isEnding = false;
    const { membership, nowMs } = this.env;
    this.followers = membership.followers.map(
      (nodeId) => new FollowerProgress(nodeId, membership.indexOf(nodeId), membership.bitOf(nodeId), firstSlot, nowMs),
    );
  }

  /** True if this leader has proposed a membership change and that change is now chosen. */
  get hasEnded(): boolean {
    return this.isEnding && this.openSlots === 0;
  }

  /**
   * Proposes a membership change. Returns false if another change is already proposed, if entries from earlier leaders
   * still have to be re-proposed, or if too many proposals are in flight.
   */
  proposeMembers(set: MemberSet): boolean {
    if (this.isEnding || this.recoveredIndex < this.recovered.length) return false;
    const entry = { kind: 'members', set } as const;
    const sizeBytes = entrySizeBytes(entry);
    if (!this.fits(sizeBytes)) return false;
    const slot = this.nextSlot;
    this.propose(entry, undefined, sizeBytes);
    this.ownFlushes.push({ token: this.env.outbox.coveringToken, fromSlot: slot, throughSlot: slot });
    return true;
  }

  get openSlots(): number {
    return this.nextSlot - 1 - this.acceptor.chosenThroughSlot;
  }

  get openBytes(): number {
    return this.unchosenBytes;
  }

  /**
   * Proposes queued commands until the limits on entries in flight are reached. Then sends the new entries to the
   * followers in Paxos accept messages.
   */
  pump(queue: ProposalQueue): void {
    const firstSlot = this.nextSlot;
    while (this.recoveredIndex < this.recovered.length) {
      const next = this.recovered[this.recoveredIndex];
      if (next === undefined) break;
      const sizeBytes = entrySizeBytes(next.entry);
      if (!this.fits(sizeBytes)) break;
      this.recoveredIndex += 1;
      this.propose(next.entry, undefined, sizeBytes);
    }
    if (this.recoveredIndex === this.recovered.length) this.proposeQueued(queue);
    if (this.nextSlot > firstSlot) {
      const token = this.env.outbox.coveringToken;
      this.ownFlushes.push({ token, fromSlot: firstSlot, throughSlot: this.nextSlot - 1 });
    }
    for (const follower of this.followers) this.stream(follower);
  }

  /** Called after a local disk flush. Counts the leader's own vote for each slot that is now on its disk. */
  onFlushed(): void {
    for (;;) {
      const flush = this.ownFlushes.peek();
      if (flush === undefined || flush.token > this.env.outbox.durableToken) return;
      this.ownFlushes.shift();
      for (let slot = flush.fromSlot; slot <= flush.throughSlot; slot += 1) {
        const { selfIndex } = this.env.membership;
        this.vote(slot, selfIndex, 1 << selfIndex);
      }
    }
  }

  /**
   * Counts a follower's votes (Paxos phase 2b). The caller has already dropped votes for any ballot but this leader's
   * (pitfall P5 in docs/internals/mutants.md).
   */
  onAccepted(from: NodeId, { slots }: AcceptedBody): void {
    const follower = this.followerOf(from);
    if (follower === undefined) return;
    for (const slot of slots) {
      this.vote(slot, follower.index, follower.bit);
      follower.noteAnswered(slot, this.env.nowMs);
    }
    if (follower.stalled) follower.resume(this.acceptor.chosenThroughSlot + 1);
  }

  /**
   * Resumes sending accept messages to a follower that had timed out or disconnected, and has now reported its status.
   * Slots that the follower already voted for aren't resent. A follower that is far behind would drop new accept
   * messages. Sending to such a follower stays paused until it has fetched more of the log (pitfall P19 in
   * docs/internals/mutants.md).
   */
  onSignOfLife(from: NodeId, followerChosenThroughSlot: Slot): void {
    const follower = this.followerOf(from);
    const firstSlot = this.acceptor.chosenThroughSlot + 1;
    const horizon = followerChosenThroughSlot + ACCEPT_HORIZON_WINDOWS * this.env.options.maxOpenSlots;
    if (follower?.stalled === true && firstSlot <= horizon) follower.resume(firstSlot);
  }

  /**
   * True if the follower is fully up to date: every proposed slot is chosen, the follower has flushed all of them, and
   * it has been told that they are chosen. `followerChosenThroughSlot` is the slot up to which the follower last
   * reported its log as chosen.
   */
  hasEverything(nodeId: NodeId, followerChosenThroughSlot: Slot): boolean {
    const follower = this.followerOf(nodeId);
    const lastSlot = this.nextSlot - 1;
    if (follower === undefined || this.openSlots > 0 || this.recoveredIndex < this.recovered.length) return false;
    if (followerChosenThroughSlot >= lastSlot) return true;
    return !follower.stalled && follower.answeredThroughSlot >= lastSlot && follower.sentChosenThroughSlot >= lastSlot;
  }

  onDisconnected(peer: NodeId): void {
    this.followerOf(peer)?.stall();
  }

  /** Marks slots as chosen in log order, up to the first slot that a quorum has not flushed yet. */
  advance(): void {
    for (;;) {
      const next = this.open.get(this.acceptor.chosenThroughSlot + 1);
      if (next === undefined || !next.chosen) return;
      this.unchosenBytes -= next.sizeBytes;
      this.acceptor.markChosen(next.slot);
    }
  }

  /**
   * Tells up-to-date followers which slots are chosen, if no proposal is in flight. Normally the next accept message
   * carries that information, but an idle leader sends no accept messages.
   */
  announceChosen(): void {
    if (this.openSlots > 0) return;
    const chosenThroughSlot = this.acceptor.chosenThroughSlot;
    for (const follower of this.followers) {
      if (follower.stalled || follower.nextSlot <= chosenThroughSlot) continue;
      if (follower.sentChosenThroughSlot >= chosenThroughSlot) continue;
      follower.sentChosenThroughSlot = chosenThroughSlot;
      this.env.outbox.send(follower.nodeId, { type: 'chosen', ballot: this.ballot, chosenThroughSlot });
    }
  }

  /** Resends accept messages that got no reply. Pauses sending to any follower that has been silent for too long. */
  onTick(): void {
    const { nowMs, options, counters } = this.env;
    for (const follower of this.followers) {
      if (follower.isOverdue(nowMs, options.resendAfterMs)) {
        follower.stall();
        counters.followersStalled += 1;
      }
      if (follower.stalled || nowMs - follower.resentAtMs < options.resendAfterMs) continue;
      follower.resentAtMs = nowMs;
      this.resend(follower);
    }
  }

  /** Stops tracking a log slot that is about to be applied. Returns the ids of the client proposals in that slot. */
  takeApplied(slot: Slot): readonly number[] | undefined {
    const applied = this.open.get(slot);
    this.open.delete(slot);
    return applied?.proposalIds;
  }

  /**
   * The ids of the proposals that are in the log but not yet applied. If this node loses leadership now, it can't tell
   * whether they will be chosen.
   */
  unappliedProposalIds(): number[] {
    return [...this.open.values()].flatMap(({ proposalIds }) => proposalIds ?? []);
  }

  private proposeQueued(queue: ProposalQueue): void {
    if (this.isEnding || this.ownFlushes.length >= this.env.options.maxFlushesInFlight) return;
    while (queue.length > 0 && this.fits(queue.nextBatchSizeBytes())) {
      const batch = queue.takeBatch();
      if (batch === undefined) return;
      this.env.counters.commandsProposed += batch.proposalIds.length;
      this.propose(batch.entry, batch.proposalIds, batch.sizeBytes);
    }
  }

  private fits(sizeBytes: number): boolean {
    const { maxOpenSlots, maxOpenBytes } = this.env.options;
    if (this.openSlots === 0) return true;
    return this.openSlots < maxOpenSlots && this.unchosenBytes + sizeBytes <= maxOpenBytes;
  }

  private propose(entry: Entry, proposalIds: readonly number[] | undefined, sizeBytes: number): void {
    const slot = this.nextSlot;
    const lastInWindow = this.acceptor.chosenThroughSlot + this.env.options.maxOpenSlots;
    assert(slot <= lastInWindow, 'I9 proposals stay inside the window', () => `slot ${slot} above ${lastInWindow}`);
    assert(!this.isEnding, 'I8 nothing is proposed above members that are not chosen', () => `slot ${slot}`);
    this.isEnding = entry.kind === 'members';
    this.nextSlot += 1;
    this.unchosenBytes += sizeBytes;
    const sentAtMs = this.env.nowMs;
    this.open.set(slot, { slot, entry, sizeBytes, proposalIds, answered: 0, voters: 0, chosen: false, sentAtMs });
    this.acceptor.accept(slot, this.ballot, entry, sizeBytes);
    this.env.counters.entriesProposed += 1;
  }

  private vote(slot: Slot, index: number | undefined, bit: number): void {
    const open = this.open.get(slot);
    if (open === undefined || (open.answered & bit) !== 0) return;
    open.answered |= bit;
    if (index === undefined) return;
    open.voters += 1;
    if (open.voters >= this.env.membership.phase2Quorum) open.chosen = true;
  }

  /**
   * Sends a follower the proposed entries that are still unsent. Stops when the entries awaiting the follower's reply
   * reach `maxOpenSlots` or `maxOpenBytes`.
   */
  private stream(follower: FollowerProgress): void {
    const { maxOpenSlots, maxOpenBytes, maxTransferBytes } = this.env.options;
    while (!follower.stalled && follower.nextSlot < this.nextSlot) {
      const entries: SlotEntry[] = [];
      let bytes = 0;
      while (follower.nextSlot < this.nextSlot && bytes < maxTransferBytes) {
        if (follower.inFlightSlots >= maxOpenSlots || follower.inFlightBytes >= maxOpenBytes) break;
        const held = this.acceptor.log.get(follower.nextSlot);
        if (held !== undefined && bytes > 0 && bytes + held.sizeBytes > maxTransferBytes) break;
        const slot = follower.nextSlot;
        follower.nextSlot += 1;
        // Skip an entry that is no longer in memory: the follower has to fetch that one itself. Also skip an entry that
        // the follower has already voted for.
        if (held === undefined || this.hasAnswered(slot, follower)) continue;
        entries.push({ slot, entry: held.entry });
        bytes += held.sizeBytes;
        follower.noteSent(slot, held.sizeBytes, this.env.nowMs);
      }
      if (entries.length === 0) return;
      this.sendAccept(follower, entries);
    }
  }

  /**
   * Resends overdue entries to a follower in one message, oldest first. An entry is overdue if it isn't chosen yet and
   * the follower hasn't acknowledged it within `resendAfterMs`.
   */
  private resend(follower: FollowerProgress): void {
    const { nowMs, options, counters } = this.env;
    const entries: SlotEntry[] = [];
    let bytes = 0;
    const throughSlot = Math.min(follower.nextSlot, this.nextSlot) - 1;
    for (let slot = this.acceptor.chosenThroughSlot + 1; slot <= throughSlot; slot += 1) {
      const open = this.open.get(slot);
      if (open === undefined || this.hasAnswered(slot, follower)) continue;
      if (nowMs - open.sentAtMs < options.resendAfterMs) break;
      if (bytes > 0 && bytes + open.sizeBytes > options.maxTransferBytes) break;
      entries.push({ slot, entry: open.entry });
      bytes += open.sizeBytes;
    }
    if (entries.length === 0) return;
    counters.resends += 1;
    this.sendAccept(follower, entries);
  }

  /**
   * Sends entries to a follower in an accept message. The message also tells the follower up to which slot the log is
   * chosen. That slot number is capped at the last slot sent to this follower. Without the cap, the follower would
   * think that it had missed entries, and would fetch entries that the leader is about to send anyway. A follower that
   * lost messages learns of the later chosen slots from poll replies.
   */
  private sendAccept(follower: FollowerProgress, entries: readonly SlotEntry[]): void {
    const chosenThroughSlot = Math.min(this.acceptor.chosenThroughSlot, follower.nextSlot - 1);
    follower.sentChosenThroughSlot = Math.max(follower.sentChosenThroughSlot, chosenThroughSlot);
    this.env.outbox.send(follower.nodeId, { type: 'accept', ballot: this.ballot, entries, chosenThroughSlot });
  }

  private hasAnswered(slot: Slot, { bit }: FollowerProgress): boolean {
    const open = this.open.get(slot);
    return open !== undefined && (open.answered & bit) !== 0;
  }

  private followerOf(nodeId: NodeId): FollowerProgress | undefined {
    return this.followers.find((follower) => follower.nodeId === nodeId);
  }
}
