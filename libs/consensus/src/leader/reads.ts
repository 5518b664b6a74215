import type { Environment } from '../environment.js';
import type { Ballot, NodeId, Slot } from '../types.js';

interface ConfirmRound {
  readonly number: number;
  readonly readIds: readonly number[];
  readonly readIndex: Slot;
  votes: number;
  voters: number;
  sentAtMs: number;
}

interface ConfirmedReads {
  readonly readIds: readonly number[];
  readonly readIndex: Slot;
}

/**
 * Decides when the leader may answer a linearizable read. This is the read-index method from Ongaro, "Consensus:
 * Bridging Theory and Practice", section 6.4.
 *
 * A read waits for three conditions:
 *
 * 1. The leader has finished re-proposing all entries that it found in Paxos phase 1, and they are chosen. Any of them
 *    may be a write that the previous leader acknowledged, so it isn't enough that the first of them is chosen.
 * 2. After the read arrived, the leader sent a round of messages, and a phase-2 quorum replied that it has promised no
 *    higher ballot. So no newer leader can have chosen an entry before the read arrived (pitfall P7).
 * 3. The leader has applied every slot that was chosen when that round started.
 *
 * One round runs at a time, and serves all reads that arrived before it started. Round numbers are never reused. A read
 * skips the round if it arrives with proof that a quorum confirmed this leader after the client sent the read.
 */
export class Reads {
  private waiting: number[] = [];
  /**
   * Reads for which a quorum has already confirmed this leader. They still wait until the entries that this leader took
   * over from earlier leaders are chosen.
   */
  private waitingConfirmed: number[] = [];
  private round: ConfirmRound | undefined;
  private readonly confirmed: ConfirmedReads[] = [];
  private rounds = 0;
  private confirmedCount = 0;

  constructor(
    private readonly env: Environment,
    private readonly ballot: Ballot,
  ) {}

  get length(): number {
    const { waiting, waitingConfirmed, round, confirmedCount } = this;
    return waiting.length + waitingConfirmed.length + (round?.readIds.length ?? 0) + confirmedCount;
  }

  /**
   * Queues a read request, or returns false if the queue is full. Pass true for `isConfirmed` if, since the read
   * arrived, a quorum has already confirmed that this node is still the leader.
   */
  push(readId: number, isConfirmed = false): boolean {
    if (this.length >= this.env.options.maxQueuedReads) return false;
    if (isConfirmed) this.waitingConfirmed.push(readId);
    else this.waiting.push(readId);
    return true;
  }

  onConfirmed(from: NodeId, confirmRound: number): void {
    const index = this.env.membership.indexOf(from);
    if (index !== undefined && this.round?.number === confirmRound) this.vote(this.round, index);
  }

  /**
   * Moves the waiting read requests forward. If possible, asks a quorum to confirm that this node is still the leader.
   * Then lets each confirmed read proceed, provided that the log has been applied up to the slot that the read must
   * see.
   */
  settle(everythingRecoveredIsChosen: boolean, chosenThroughSlot: Slot, appliedSlot: Slot): void {
    if (everythingRecoveredIsChosen) {
      if (this.waitingConfirmed.length > 0) this.confirm(this.waitingConfirmed, chosenThroughSlot);
      this.waitingConfirmed = [];
      if (this.round === undefined && this.waiting.length > 0) this.start(chosenThroughSlot);
    }
    for (;;) {
      const oldest = this.confirmed[0];
      if (oldest === undefined || oldest.readIndex > appliedSlot) return;
      this.confirmed.shift();
      this.confirmedCount -= oldest.readIds.length;
      this.env.counters.readsConfirmed += oldest.readIds.length;
      this.env.outbox.emit({ type: 'readReady', readIds: oldest.readIds, appliedSlot });
    }
  }

  onTick(): void {
    if (this.round === undefined || this.env.nowMs - this.round.sentAtMs < this.env.options.resendAfterMs) return;
    this.env.counters.resends += 1;
    this.ask(this.round);
  }

  /**
   * Abandons the current round of leadership confirmation, because the group's members have changed. The reads that
   * waited for it are queued for a new round with the new members.
   */
  restart(): void {
    this.waiting = [...(this.round?.readIds ?? []), ...this.waiting];
    this.round = undefined;
  }

  /** Removes and returns all unanswered reads. Called when this node loses leadership. */
  drain(): number[] {
    const confirmed = this.confirmed.flatMap(({ readIds }) => readIds);
    const rest = [...confirmed, ...this.waitingConfirmed, ...(this.round?.readIds ?? []), ...this.waiting];
    this.waiting = [];
    this.waitingConfirmed = [];
    this.round = undefined;
    this.confirmed.length = 0;
    this.confirmedCount = 0;
    return rest;
  }

  private start(chosenThroughSlot: Slot): void {
    this.rounds += 1;
    this.env.counters.confirmRounds += 1;
    const readIds = this.waiting;
    this.waiting = [];
    const sentAtMs = this.env.nowMs;
    this.round = { number: this.rounds, readIds, readIndex: chosenThroughSlot, votes: 0, voters: 0, sentAtMs };
    this.ask(this.round);
    // Count the leader's own confirmation. It can't have promised a higher ballot, or it would have stepped down.
    this.vote(this.round, this.env.membership.selfIndex);
  }

  private ask(round: ConfirmRound): void {
    round.sentAtMs = this.env.nowMs;
    this.env.membership.peers.forEach((peer, index) => {
      const bit = 1 << (this.env.membership.indexOf(peer) ?? index);
      if ((round.votes & bit) !== 0) return;
      this.env.outbox.send(peer, { type: 'confirm', ballot: this.ballot, confirmRound: round.number });
    });
  }

  private vote(round: ConfirmRound, index: number): void {
    const bit = 1 << index;
    if ((round.votes & bit) !== 0) return;
    round.votes |= bit;
    round.voters += 1;
    if (round.voters < this.env.membership.phase2Quorum) return;
    this.round = undefined;
    this.confirm(round.readIds, round.readIndex);
  }

  private confirm(readIds: readonly number[], readIndex: Slot): void {
    this.confirmed.push({ readIds, readIndex });
    this.confirmedCount += readIds.length;
  }
}
