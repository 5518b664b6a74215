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

/** A slot that this leader proposed at its ballot; kept until it is applied here. */
interface OpenSlot {
  readonly slot: Slot;
  readonly entry: Entry;
  readonly sizeBytes: number;
  readonly proposalIds: readonly number[] | undefined;
  /** Bit mask of the voters and learners that have flushed the entry at this ballot. */
  answered: number;
  /** How many voters have flushed the entry. Learners don't count towards a quorum. */
  voters: number;
  chosen: boolean;
  sentAtMs: number;
}

/** A range of the leader's own accepts that waits for one flush. */
interface OwnFlush {
  readonly token: number;
  readonly fromSlot: Slot;
  readonly throughSlot: Slot;
}

/**
 * Runs phase 2 as a pipeline, at one ballot. Proposes the entries recovered in phase 1, then the queued proposals.
 * Streams accepts to each follower within its window, and counts votes to find the chosen slots. The leader's own vote
 * counts only after its own flush (P1).
 *
 * Group commit: while `maxFlushesInFlight` local flushes are running, proposals queue up and become the next entry.
 */
export class Phase2 {
  followers: readonly FollowerProgress[] = [];
  /**
   * The last slot recovered in phase 1. Once it is applied, this leader has every write that earlier leaders
   * acknowledged.
   */
  recoveredThroughSlot: Slot = 0;
  private recovered: readonly SlotEntry[] = [];
  private recoveredIndex = 0;
  private readonly open = new SlidingWindow<OpenSlot>();
  private readonly ownFlushes = new Queue<OwnFlush>();
  private nextSlot: Slot;
  private unchosenBytes = 0;
  /**
   * True once a membership change is proposed. No later slot is proposed until the new members have promised this
   * ballot.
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
   * Starts proposing, once the current members have completed phase 1. The entries recovered in phase 1 go first, then
   * new entries. Every slot that this leader proposed earlier must already be chosen.
   */
  begin(recovered: readonly SlotEntry[]): void {
    const firstSlot = this.acceptor.chosenThroughSlot + 1;
    assert(firstSlot === this.nextSlot, 'members change between two slots', () => `${firstSlot} of ${this.nextSlot}`);
    // Propose at least a no-op at this ballot. Otherwise reads and `serving` would wait for the next client write.
    this.recovered = recovered.length > 0 ? recovered : [{ slot: firstSlot, entry: NOOP }];
    this.recoveredIndex = 0;
    this.recoveredThroughSlot = firstSlot + this.recovered.length - 1;
    this.isEnding = false;
    const { membership, nowMs } = this.env;
    this.followers = membership.followers.map(
      (nodeId) => new FollowerProgress(nodeId, membership.indexOf(nodeId), membership.bitOf(nodeId), firstSlot, nowMs),
    );
  }

  /** True once the proposed member set is chosen. */
  get hasEnded(): boolean {
    return this.isEnding && this.openSlots === 0;
  }

  /**
   * Proposes a new member set. Returns false if one is already proposed, recovered entries are still waiting to be
   * proposed, or the window is full.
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

  /** First slot not yet proposed. */
  get nextSlotToPropose(): Slot {
    return this.nextSlot;
  }

  get openSlots(): number {
    return this.nextSlot - 1 - this.acceptor.chosenThroughSlot;
  }

  get openBytes(): number {
    return this.unchosenBytes;
  }

  /** Proposes as many entries as the in-flight limits allow, then streams accepts to the followers. */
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

  /** Counts the leader's own votes for the slots that it has flushed. */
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

  /** Phase 2b of a follower. Only accepts at this leader's ballot reach this point (P5). */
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
   * Resumes sending accepts to a follower that had timed out or disconnected, and has now sent a status report. Slots
   * that it already voted for aren't resent. If the follower is so far behind that it would drop the accepts, sending
   * stays paused until it has fetched more of the log (P19).
   */
  onSignOfLife(from: NodeId, followerChosenThroughSlot: Slot): void {
    const follower = this.followerOf(from);
    const firstSlot = this.acceptor.chosenThroughSlot + 1;
    const horizon = followerChosenThroughSlot + ACCEPT_HORIZON_WINDOWS * this.env.options.maxOpenSlots;
    if (follower?.stalled === true && firstSlot <= horizon) follower.resume(firstSlot);
  }

  /**
   * True if every proposed slot is chosen, the follower has flushed them all, and it has been told that they are
   * chosen. `followerChosenThroughSlot` is the value that the follower last reported.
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

  /** Advances `chosenThroughSlot`, in order, over the slots that a quorum has flushed. */
  advance(): void {
    for (;;) {
      const next = this.open.get(this.acceptor.chosenThroughSlot + 1);
      if (next === undefined || !next.chosen) return;
      this.unchosenBytes -= next.sizeBytes;
      this.acceptor.markChosen(next.slot);
    }
  }

  /** Sends `chosen` to up-to-date followers when the pipeline is idle, because no accept will carry the news. */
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

  /** Resends lost accepts, and stalls followers that don't answer. */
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

  /** Returns the proposal ids of a slot that is about to be applied, and forgets the slot. */
  takeApplied(slot: Slot): readonly number[] | undefined {
    const applied = this.open.get(slot);
    this.open.delete(slot);
    return applied?.proposalIds;
  }

  /** The proposals in unapplied slots. Their outcome is unknown if this replica loses leadership. */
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

  /** Sends accepts from the follower's cursor while its window has room. */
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
        // Skip evicted slots, which the follower has to fetch, and slots that it voted for before the stream restarted.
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
   * Resends, in one message, the oldest unchosen slots that this follower hasn't acknowledged within `resendAfterMs`.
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
   * Sends an accept. The message reports slots as chosen only if they were already sent to this follower. Otherwise the
   * follower would fetch entries that are about to be streamed to it. A follower that lost messages learns of the
   * remaining chosen slots from the replies to its election polls.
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
