import { assert } from '@synod/base';
import type { Acceptor } from '../acceptor.js';
import { compareBallots, equalBallots, formatBallot } from '../ballot.js';
import { equalEntries, NOOP } from '../entry.js';
import type { Environment } from '../environment.js';
import type { PromisedBody } from '../messages.js';
import type { AcceptedEntry, Ballot, NodeId, Slot, SlotEntry } from '../types.js';

/** One acceptor's promise. It is complete when all its chunks have arrived. */
interface Report {
  readonly chosenThroughSlot: Slot;
  readonly trimmedThroughSlot: Slot;
  readonly chunkCount: number;
  readonly chunks: Map<number, readonly AcceptedEntry[]>;
  readonly unknownSlots: Set<Slot>;
}

/** The result of phase 1 so far: why the candidate can't lead yet, or the entries that it must propose first. */
export type Phase1Outcome =
  | { readonly kind: 'waiting' }
  /** Slots through `chosenThroughSlot` are chosen, and must be fetched before anything is proposed. */
  | { readonly kind: 'behind'; readonly chosenThroughSlot: Slot }
  | { readonly kind: 'recovered'; readonly entries: readonly SlotEntry[] };

const WAITING: Phase1Outcome = Object.freeze({ kind: 'waiting' });

/**
 * Phase 1 over the suffix of the log ("Paxos Made Simple", section 3), at one ballot of this node.
 *
 * The naive rule, "take the value of the highest reported ballot and fill the rest with no-ops", loses values in two
 * ways. First, an acceptor doesn't report slots that it knows to be chosen. So the candidate fetches through the
 * highest `chosenThroughSlot` of its quorum, and recovers only the slots above it, which all of them reported. Second,
 * a damaged record would look like an empty slot. So that acceptor isn't counted for the slot, and a slot without a
 * counted quorum blocks phase 1 until another acceptor answers (P4, P14).
 */
export class Phase1 {
  private readonly reports = new Map<NodeId, Report>();
  private progressedAtMs: number;
  private preparedAtMs: number;
  private readonly startedAtMs: number;
  private passedTrim = false;
  /** The version of the member set that the prepares were last sent to. */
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

  /** When phase 1 last made progress. */
  get lastProgressMs(): number {
    return this.progressedAtMs;
  }

  noteProgress(): void {
    this.progressedAtMs = this.env.nowMs;
  }

  /** Phase 1a. The prepares wait until this node's own promise is flushed, or a restart could reuse the ballot (P2). */
  start(): void {
    this.askedVersion = this.env.membership.version;
    for (const peer of this.env.membership.peers) if (!this.isComplete(peer)) this.prepare(peer);
  }

  /** Resends the prepare to peers whose promise is missing or incomplete. */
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
   * Collects one chunk of a promise. A resent promise may be split differently, if its acceptor has since learned of
   * more chosen slots; the earlier chunks are then discarded.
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
    // Entries fetched in the meantime may have changed the member set.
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
   * The fallback for a candidate that can't fetch what other acceptors know to be chosen, for example because the only
   * such acceptor lost its checkpoint. Recovers from a quorum of the acceptors that are not ahead, as if the others
   * were silent. This is safe because each of them reported every slot above this node's chosen slots, which is all
   * that phase 1 requires.
   */
  recoverWithoutThoseAhead(): readonly SlotEntry[] | undefined {
    const chosenThroughSlot = this.acceptor.knownChosenSlot;
    const level = this.countedReports().filter((report) => report.chosenThroughSlot <= chosenThroughSlot);
    if (level.length < this.env.membership.phase1Quorum) return undefined;
    const entries = this.recover(level, chosenThroughSlot + 1);
    if (entries !== undefined) this.env.counters.recoveredWithTrimmedAcceptor += 1;
    return entries;
  }

  /** True while a peer's promise is missing and may still arrive, because less than one election round has passed. */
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

  /** The complete promises of voters, including this node's own. */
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
   * Returns the value for each slot from `fromSlot` to the last reported slot, or undefined while any of them lacks a
   * quorum of readable records. The result stops at the first membership entry: once that is chosen, a quorum of the
   * new members must decide the slots above it.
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

/** Returns the report with the higher ballot. Two reports with the same ballot must have the same value (I3). */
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
