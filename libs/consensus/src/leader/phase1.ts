import { assert } from '@synod/base';
import type { Acceptor } from '../acceptor.js';
import { compareBallots, equalBallots, formatBallot } from '../ballot.js';
import { equalEntries, NOOP } from '../entry.js';
import type { Environment } from '../environment.js';
import type { PromisedBody } from '../messages.js';
import type { AcceptedEntry, Ballot, NodeId, Slot, SlotEntry } from '../types.js';

/** One acceptor's reply to a prepare message (its Paxos promise). A large reply arrives in several chunks. */
interface Report {
  readonly chosenThroughSlot: Slot;
  readonly trimmedThroughSlot: Slot;
  readonly chunkCount: number;
  readonly chunks: Map<number, readonly AcceptedEntry[]>;
  readonly unknownSlots: Set<Slot>;
}

/**
 * The result of Paxos phase 1 so far. Either this node can't lead yet, or it can and must first re-propose the given
 * entries of earlier leaders.
 */
export type Phase1Outcome =
  | { readonly kind: 'waiting' }
  /**
   * This node's log is behind. It must fetch the chosen slots up to `chosenThroughSlot` before it proposes anything.
   */
  | { readonly kind: 'behind'; readonly chosenThroughSlot: Slot }
  | { readonly kind: 'recovered'; readonly entries: readonly SlotEntry[] };

const WAITING: Phase1Outcome = Object.freeze({ kind: 'waiting' });

/**
 * Runs Paxos phase 1 for one ballot of this node, for all undecided slots at once ("Paxos Made Simple", section 3). For
 * each slot, it takes the reported value with the highest ballot, or else a no-op. Two more rules keep this from
 * overwriting a chosen value (pitfalls P4, P14).
 *
 * 1. An acceptor doesn't report the slots that it knows to be chosen. So this node first fetches every slot that any of
 * the answering acceptors knows to be chosen, and takes values from the reports only for later slots.
 *
 * 2. An acceptor with a damaged record can't say what it accepted for that slot. So it doesn't count towards the quorum
 * for that slot, and phase 1 may have to wait for another acceptor.
 */
export class Phase1 {
  private readonly reports = new Map<NodeId, Report>();
  private progressedAtMs: number;
  private preparedAtMs: number;
  private readonly startedAtMs: number;
  private passedTrim = false;
  /**
   * The version number of the membership when prepare messages were last sent. If the membership changes, they are sent
   * again.
   */
  private askedVersion = -1;

  constructor(
    private readonly env: Environment,
    private readonly acceptor: Acceptor,
    readonly ballot: Ballot,
  ) {
    this.startedAtMs = env.nowMs;
    this.progressedAtMs = env.nowMs;
    this.preparedAtMs = env.nowMs;
  }

  /** The time, in milliseconds, at which this node's Paxos phase 1 last made progress. */
  get lastProgressMs(): number {
    return this.progressedAtMs;
  }

  noteProgress(): void {
    this.progressedAtMs = this.env.nowMs;
  }

  /**
   * Sends the prepare messages (phase 1a). They leave only after this node's own promise is on disk. Otherwise the node
   * could forget the ballot in a crash and use it again (pitfall P2).
   */
  start(): void {
    this.askedVersion = this.env.membership.version;
    for (const peer of this.env.membership.peers) if (!this.isComplete(peer)) this.prepare(peer);
  }

  /** Resends the Paxos prepare message to each peer whose reply (its promise) has not fully arrived. */
  onTick(): void {
    if (this.env.nowMs - this.preparedAtMs < this.env.options.resendAfterMs) return;
    this.preparedAtMs = this.env.nowMs;
    for (const peer of this.env.membership.peers) {
      if (this.isComplete(peer)) continue;
      this.env.counters.resends += 1;
      this.prepare(peer);
    }
  }

  /**
   * Stores one chunk of an acceptor's Paxos promise. A resent promise may be split differently, if the acceptor has
   * since learned of more chosen slots. So the earlier chunks are discarded if `chosenThroughSlot` or `chunkCount` has
   * changed.
   */
  onPromised(from: NodeId, body: PromisedBody): void {
    if (!equalBallots(body.ballot, this.ballot) || this.isComplete(from)) return;
    const { chosenThroughSlot, trimmedThroughSlot, chunkCount } = body;
    let report = this.reports.get(from);
    if (report?.chosenThroughSlot !== chosenThroughSlot || report.chunkCount !== chunkCount) {
      report = { chosenThroughSlot, trimmedThroughSlot, chunkCount, chunks: new Map(), unknownSlots: new Set() };
      this.reports.set(from, report);
    }
    report.chunks.set(body.chunkIndex, body.accepted);
    for (const slot of body.unknownSlots) report.unknownSlots.add(slot);
    this.noteProgress();
  }

  evaluate(): Phase1Outcome {
    if (!this.acceptor.promiseIsDurable) return WAITING;
    // This node may have fetched a membership change since it sent its prepare messages. If so, send them again, to the
    // new members.
    if (this.askedVersion !== this.env.membership.version) this.start();
    const counted = this.countedReports();
    if (counted.length < this.env.membership.phase1Quorum) return WAITING;
    let chosenThroughSlot = this.acceptor.chosenThroughSlot;
    for (const report of counted) chosenThroughSlot = Math.max(chosenThroughSlot, report.chosenThroughSlot);
    if (this.acceptor.chosenThroughSlot < chosenThroughSlot) {
      const lacking = this.acceptor.chosenThroughSlot + 1;
      if (counted.some(({ trimmedThroughSlot }) => trimmedThroughSlot >= lacking)) this.passedTrim = true;
      return { kind: 'behind', chosenThroughSlot };
    }
    const entries = this.recover(counted, chosenThroughSlot + 1);
    if (entries === undefined) return WAITING;
    if (this.passedTrim) this.env.counters.recoveredWithTrimmedAcceptor += 1;
    return { kind: 'recovered', entries };
  }

  /**
   * Finishes Paxos phase 1 without the acceptors whose chosen log is ahead of this node's. Normally this node would
   * first fetch the chosen slots that it lacks. This fallback is for when fetching fails, for example after the only
   * acceptor with those slots lost its checkpoint. The remaining acceptors must still form a quorum. They have reported
   * every value that they accepted for the lacking slots, so no chosen value can be missed.
   */
  recoverWithoutThoseAhead(): readonly SlotEntry[] | undefined {
    const chosenThroughSlot = this.acceptor.knownChosenSlot;
    const level = this.countedReports().filter((report) => report.chosenThroughSlot <= chosenThroughSlot);
    if (level.length < this.env.membership.phase1Quorum) return undefined;
    const entries = this.recover(level, chosenThroughSlot + 1);
    if (entries !== undefined) this.env.counters.recoveredWithTrimmedAcceptor += 1;
    return entries;
  }

  /**
   * True if it is still worth waiting for a peer's Paxos promise: some promise is missing, and phase 1 began less than
   * `electionRoundMs` ago.
   */
  get awaitsPromises(): boolean {
    if (this.env.nowMs - this.startedAtMs >= this.env.options.electionRoundMs) return false;
    return this.env.membership.peers.some((peer) => !this.isComplete(peer));
  }

  private prepare(peer: NodeId): void {
    const fromSlot = this.acceptor.chosenThroughSlot + 1;
    this.env.outbox.sendAfterFlush(peer, { type: 'prepare', ballot: this.ballot, fromSlot });
  }

  private isComplete(peer: NodeId): boolean {
    const report = this.reports.get(peer);
    return report !== undefined && report.chunks.size === report.chunkCount;
  }

  /**
   * Returns the Paxos promises that count towards a quorum: those that have fully arrived from voting members,
   * including this node's own promise.
   */
  private countedReports(): Report[] {
    const { membership } = this.env;
    const complete = [...this.reports]
      .filter(([peer]) => membership.isVoter(peer) && this.isComplete(peer))
      .map(([, report]) => report);
    complete.push(this.ownReport());
    return complete;
  }

  private ownReport(): Report {
    const { acceptor } = this;
    return {
      chosenThroughSlot: acceptor.knownChosenSlot,
      trimmedThroughSlot: acceptor.trimmedThroughSlot,
      chunkCount: 1,
      chunks: new Map([[0, acceptor.log.entriesFrom(acceptor.knownChosenSlot + 1)]]),
      unknownSlots: acceptor.unknownSlots,
    };
  }

  /**
   * Returns the value to propose for each slot, from `fromSlot` to the last slot that an acceptor reported. The result
   * ends early at the first entry that changes the membership, because later slots need a quorum of the new members.
   * Returns undefined if damaged log records leave some slot with fewer readable reports than a quorum.
   */
  private recover(counted: readonly Report[], fromSlot: Slot): SlotEntry[] | undefined {
    const best = new Map<Slot, { readonly accepted: AcceptedEntry; readonly reporters: number }>();
    let lastSlot = fromSlot - 1;
    for (const report of counted) {
      for (const accepted of [...report.chunks.values()].flat()) {
        if (accepted.slot < fromSlot || report.unknownSlots.has(accepted.slot)) continue;
        const known = best.get(accepted.slot);
        best.set(accepted.slot, known === undefined ? { accepted, reporters: 1 } : higher(known, accepted));
        lastSlot = Math.max(lastSlot, accepted.slot);
      }
      for (const slot of report.unknownSlots) lastSlot = Math.max(lastSlot, slot);
    }
    const { counters, membership } = this.env;
    for (let slot = fromSlot; slot <= lastSlot; slot += 1) {
      if (best.get(slot)?.accepted.entry.kind === 'members') lastSlot = slot;
      const knowing = counted.filter((report) => !report.unknownSlots.has(slot)).length;
      if (knowing >= membership.phase1Quorum) continue;
      counters.phase1BlockedByUnknown += 1;
      return undefined;
    }
    const entries: SlotEntry[] = [];
    for (let slot = fromSlot; slot <= lastSlot; slot += 1) {
      const found = best.get(slot);
      if (found === undefined) counters.holesFilled += 1;
      else counters.valuesRecovered += 1;
      if (found !== undefined && found.reporters < membership.phase2Quorum) counters.minorityValuesRecovered += 1;
      entries.push({ slot, entry: found?.accepted.entry ?? NOOP });
    }
    return entries;
  }
}

/**
 * Returns whichever of two accepted entries for a slot has the higher ballot. Entries with the same ballot must have
 * the same value (invariant I3).
 */
function higher(
  known: { readonly accepted: AcceptedEntry; readonly reporters: number },
  accepted: AcceptedEntry,
): { readonly accepted: AcceptedEntry; readonly reporters: number } {
  const order = compareBallots(accepted.ballot, known.accepted.ballot);
  if (order > 0) return { accepted, reporters: 1 };
  if (order < 0) return known;
  assert(equalEntries(accepted.entry, known.accepted.entry), 'I3 one value per (slot, ballot)', () => {
    return `slot ${accepted.slot} at ${formatBallot(accepted.ballot)}`;
  });
  return { accepted, reporters: known.reporters + 1 };
}
