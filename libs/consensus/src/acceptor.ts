import { assert } from '@synod/base';
import { compareBallots, equalBallots, formatBallot } from './ballot.js';
import { entrySizeBytes, equalEntries } from './entry.js';
import type { Environment } from './environment.js';
import type { DurableState } from './io.js';
import { EntryLog } from './log.js';
import type { HeldEntry } from './log.js';
import type { AcceptBody, PrepareBody } from './messages.js';
import { ACCEPT_HORIZON_WINDOWS } from './options.js';
import type { AcceptedEntry, Ballot, Entry, NodeId, Slot, SlotEntry } from './types.js';

/**
 * The acceptor and learner roles of "Paxos Made Simple", section 2.2, for all log slots. Every node has one, including
 * the leader. If a message carries a higher ballot, the caller must give up its own leadership or candidacy before
 * passing the message to this class.
 */
export class Acceptor {
  readonly log: EntryLog;
  readonly unknownSlots: Set<Slot>;
  private promisedBallot: Ballot;
  private durableBallot: Ballot;
  private promisedToken = 0;
  private chosenThrough: Slot;
  private applied: Slot;
  private checkpoint: Slot;
  private trimmed: Slot;
  private trimIsWritten = true;
  private installing: Slot | undefined;

  constructor(
    private readonly env: Environment,
    durable: DurableState,
  ) {
    this.promisedBallot = durable.promised;
    this.durableBallot = durable.promised;
    this.chosenThrough = durable.chosenThroughSlot;
    this.applied = durable.chosenThroughSlot;
    this.checkpoint = durable.imageSlot ?? 0;
    this.trimmed = durable.trimmedThroughSlot ?? 0;
    const describe = (): string => `trim ${this.trimmed}, checkpoint ${this.checkpoint}, applied ${this.applied}`;
    assert(this.checkpoint <= this.applied, 'I7 trim <= flushed image <= applied', describe);
    assert(this.trimmed <= this.checkpoint || this.checkpointLost, 'I7 trim <= flushed image <= applied', describe);
    if (this.checkpointLost) env.counters.startsWithLostImage += 1;
    else this.closeGap(durable);
    this.log = new EntryLog(this.applied, this.knownChosenSlot);
    this.unknownSlots = new Set((durable.unknownSlots ?? []).filter((slot) => slot > this.knownChosenSlot));
    for (const { slot, ballot, entry } of durable.accepted) this.load(slot, ballot, entry);
  }

  /** The highest ballot promised, flushed or not. The acceptor checks incoming ballots against this value. */
  get promised(): Ballot {
    return this.promisedBallot;
  }

  /**
   * The highest promised ballot that is known to be flushed to disk. Peers may be told this ballot at once, whereas a
   * newer promise must be flushed first.
   */
  get durablePromised(): Ballot {
    if (this.promiseIsDurable) this.durableBallot = this.promisedBallot;
    return this.durableBallot;
  }

  get promiseIsDurable(): boolean {
    return this.promisedToken <= this.env.outbox.durableToken;
  }

  /** Every slot up to this one is known to be chosen, and its value is either in memory or already applied. */
  get chosenThroughSlot(): Slot {
    return this.chosenThrough;
  }

  get appliedSlot(): Slot {
    return this.applied;
  }

  /** The last log slot that the checkpoint on disk includes. */
  get imageSlot(): Slot {
    return this.checkpoint;
  }

  /** Slots up to this one are no longer in the log. */
  get trimmedThroughSlot(): Slot {
    return this.trimmed;
  }

  /**
   * The highest slot up to which all slots are known to be chosen. This node may no longer have the values of those
   * slots, if it lost its checkpoint. Replies to a Paxos prepare include this number. Otherwise a new leader could
   * mistake those slots for empty and fill them with no-ops (pitfall P4).
   */
  get knownChosenSlot(): Slot {
    return Math.max(this.chosenThrough, this.trimmed);
  }

  /**
   * True if the checkpoint was lost and the log entries needed to rebuild it are already trimmed. The replica can then
   * recover only from a peer's snapshot that covers all trimmed slots.
   */
  get checkpointLost(): boolean {
    return this.chosenThrough < this.trimmed;
  }

  /** The slot of the snapshot that is currently replacing the state machine and the checkpoint, if any. */
  get installingSlot(): Slot | undefined {
    return this.installing;
  }

  /**
   * Promises to ignore ballots below `ballot`, and writes the promise to the log. Peers may be told of the promise only
   * after that write is flushed.
   */
  promise(ballot: Ballot): void {
    const rises = compareBallots(ballot, this.promisedBallot) > 0;
    assert(rises, 'I1 promised never falls', () => `${formatBallot(this.promisedBallot)} to ${formatBallot(ballot)}`);
    this.durableBallot = this.durablePromised;
    this.promisedBallot = ballot;
    this.promisedToken = this.env.outbox.write({ kind: 'promised', ballot });
  }

  /**
   * Handles a Paxos prepare message (phase 1b). The reply lists the entries that this node has accepted beyond the last
   * slot known to be chosen. It is sent in chunks, after the promise and the entries are flushed to disk.
   */
  onPrepare(from: NodeId, { ballot }: PrepareBody): void {
    const order = compareBallots(ballot, this.promisedBallot);
    if (order < 0) {
      this.env.counters.prepareRefusals += 1;
      return this.refuse(from, ballot);
    }
    if (order > 0) this.promise(ballot);
    const chosenThroughSlot = this.knownChosenSlot;
    const chunks = chunksOf(this.log.entriesFrom(chosenThroughSlot + 1), this.env.options.maxTransferBytes);
    const unknownSlots = this.sortedUnknownSlots();
    this.env.counters.promisesSent += 1;
    if (this.installing !== undefined) this.env.counters.promisesWhileInstalling += 1;
    if (chunks.length > 1) this.env.counters.promisesChunked += 1;
    chunks.forEach((accepted, chunkIndex) => {
      this.env.outbox.sendAfterFlush(from, {
        type: 'promised',
        ballot,
        chunkIndex,
        chunkCount: chunks.length,
        chosenThroughSlot,
        trimmedThroughSlot: this.trimmed,
        accepted,
        unknownSlots: chunkIndex === 0 ? unknownSlots : [],
      });
    });
  }

  /**
   * Handles a Paxos accept message (phase 2b). Returns false if the message was refused because this node has promised
   * a higher ballot.
   */
  onAccept(from: NodeId, { ballot, entries }: AcceptBody): boolean {
    const order = compareBallots(ballot, this.promisedBallot);
    if (order < 0) {
      this.env.counters.acceptRefusals += 1;
      this.refuse(from, ballot);
      return false;
    }
    if (order > 0) this.promise(ballot);
    const slots: Slot[] = [];
    for (const { slot, entry } of entries) {
      if (this.isBeyondHorizon(slot)) this.env.counters.droppedBeyondHorizon += 1;
      else {
        this.accept(slot, ballot, entry);
        slots.push(slot);
      }
    }
    if (slots.length > 0) this.env.outbox.sendAfterFlush(from, { type: 'accepted', ballot, slots });
    return true;
  }

  /** True if answering this prepare or accept requires a disk write. */
  hasToWrite({ ballot }: PrepareBody | AcceptBody, entries: readonly SlotEntry[]): boolean {
    const order = compareBallots(ballot, this.promisedBallot);
    if (order !== 0) return order > 0;
    return entries.some(({ slot }) => {
      if (slot <= this.trimmed || this.isBeyondHorizon(slot)) return false;
      const held = this.log.get(slot);
      return held === undefined || !equalBallots(held.ballot, ballot);
    });
  }

  /**
   * Accepts one entry at the promised ballot. Writes the entry to the log, unless it is already stored at that ballot.
   *
   * An entry for a slot that was already deleted (trimmed) from the log is accepted without being written. The leader
   * may not know yet that the slot is chosen, and may need this vote. Skipping the write is safe: only chosen slots are
   * trimmed, so the entry must equal the chosen value (invariant I4). Also, this node reports a trimmed slot as chosen,
   * so no candidate relies on this node's record of that slot.
   */
  accept(slot: Slot, ballot: Ballot, entry: Entry, sizeBytes = entrySizeBytes(entry)): void {
    assert(equalBallots(ballot, this.promisedBallot), 'I2 accepted ballot <= promised', () => {
      return `slot ${slot}: ${formatBallot(ballot)} against ${formatBallot(this.promisedBallot)}`;
    });
    if (slot <= this.trimmed) return;
    const held = this.log.get(slot);
    if (held !== undefined) {
      this.assertConsistent(held, ballot, entry);
      if (equalBallots(held.ballot, ballot)) return;
    }
    this.write(slot, ballot, entry, sizeBytes);
    this.env.counters.entriesAccepted += 1;
  }

  /**
   * Stores a chosen entry that was fetched from a peer. `slot` must be the first slot not yet known to be chosen.
   *
   * The entry is recorded as accepted at this node's promised ballot. That ballot is at least as high as the ballot
   * that chose the entry (see `FetchedBody.ballot`). Paxos allows a chosen value to be accepted again at any such
   * ballot, so invariants I2 and I3 still hold.
   */
  takeChosen(slot: Slot, entry: Entry): void {
    assert(slot === this.chosenThrough + 1, 'chosen slots are taken in order', () => String(slot));
    assert(slot > this.trimmed, 'nothing trimmed is taken again', () => String(slot));
    const held = this.log.get(slot);
    if (held === undefined || !equalEntries(held.entry, entry)) {
      if (held !== undefined) this.assertConsistent(held, this.promisedBallot, entry);
      this.write(slot, this.promisedBallot, entry, entrySizeBytes(entry));
    }
    this.markChosen(slot);
  }

  /**
   * Repairs a damaged log record by writing the slot's chosen entry again. The entry is recorded as accepted at this
   * node's promised ballot.
   */
  rewriteChosen(slot: Slot, entry: Entry): void {
    assert(slot > this.trimmed && slot <= this.chosenThrough, 'only what is chosen is repaired', () => String(slot));
    const held = this.log.get(slot);
    if (held !== undefined) this.assertConsistent(held, this.promisedBallot, entry);
    this.write(slot, this.promisedBallot, entry, entrySizeBytes(entry));
  }

  /**
   * Handles a leader's announcement that all slots up to `throughSlot` are chosen. A local entry from an older ballot
   * may hold a different value than the chosen one (pitfall P6). So a slot is marked as chosen only if its local entry
   * was accepted at the leader's `ballot`. Returns false if some slot's value must be fetched from a peer.
   */
  learn(ballot: Ballot, throughSlot: Slot): boolean {
    while (this.chosenThrough < throughSlot) {
      const held = this.log.get(this.chosenThrough + 1);
      if (held === undefined || !equalBallots(held.ballot, ballot)) return false;
      this.markChosen(held.slot);
    }
    return true;
  }

  /**
   * Marks `slot`, the first slot not yet known to be chosen, as chosen. The caller guarantees that this node's entry in
   * the slot is the value that Paxos chose.
   */
  markChosen(slot: Slot): void {
    const held = this.log.get(slot);
    assert(slot === this.chosenThrough + 1 && held !== undefined, 'I5 chosen in order, value at hand');
    this.chosenThrough = slot;
    if (held.entry.kind === 'members') this.env.membership.reach(held.entry.set);
    this.env.outbox.hintChosenThrough(slot);
  }

  /** Applies, in slot order, the entries that are both chosen and flushed locally. */
  applyReady(proposalIdsOf: (slot: Slot) => readonly number[] | undefined): void {
    const { outbox, counters, options } = this.env;
    if (this.installing !== undefined) return;
    while (this.applied < this.chosenThrough) {
      const held = this.log.get(this.applied + 1);
      assert(held !== undefined, 'I5 each slot applied once, in order', () => String(this.applied + 1));
      if (held.token > outbox.durableToken) break;
      const { slot, ballot, entry } = held;
      this.applied = slot;
      this.log.noteApplied(slot);
      counters.slotsApplied += 1;
      outbox.emit({ type: 'apply', slot, ballot, entry, proposalIds: proposalIdsOf(slot) });
    }
    this.log.evict(options.maxCachedBytes, outbox.durableToken);
  }

  /**
   * Records that a checkpoint of the state up to `slot` is on disk. Also writes a log record that marks the slots up to
   * `slot` as chosen, if no record does so yet. Without that mark, the next startup would distrust those log entries
   * and delete them (see `closeGap`).
   */
  checkpointFlushed(slot: Slot): void {
    assert(
      slot <= this.applied,
      'I7 trim <= flushed image <= applied',
      () => `checkpoint ${slot}, applied ${this.applied}`,
    );
    this.checkpoint = Math.max(this.checkpoint, slot);
    if (this.env.mayWrite) this.env.outbox.persistHint(slot);
  }

  /**
   * Deletes the log entries up to `throughSlot`, but never an entry that the checkpoint doesn't include yet (invariant
   * I7).
   *
   * Does nothing while a snapshot is replacing the checkpoint. A crash at that time could destroy the checkpoint, which
   * would leave the log as the only local copy of the data.
   */
  trim(throughSlot: Slot): void {
    const { counters } = this.env;
    const through = Math.min(throughSlot, this.checkpoint);
    if (through < throughSlot) counters.trimsClamped += 1;
    if (through <= this.trimmed || this.installing !== undefined) return;
    this.markTrimmed(through);
    this.log.trimThrough(through);
  }

  /**
   * Stops applying log entries while a peer's snapshot at `slot` is installed, until `finishInstall` is called. The
   * acceptor still answers Paxos prepare and accept messages in the meantime.
   */
  beginInstall(slot: Slot): void {
    const fits = slot > this.chosenThrough && slot >= this.trimmed && this.installing === undefined;
    assert(fits, 'P10 a snapshot closes the gap that it was fetched for', () => `${slot} at ${this.chosenThrough}`);
    this.installing = slot;
  }

  /**
   * Called once a peer's snapshot at `slot` has replaced the state machine and the checkpoint. A local log entry that
   * is not known to be chosen may differ from the value that the snapshot includes (pitfalls P6 and P10). So all
   * entries up to `slot` are deleted, unless the local log has meanwhile been marked as chosen that far. The promised
   * ballot and the later entries are kept.
   */
  finishInstall(slot: Slot): void {
    assert(slot === this.installing, 'snapshotInstalled answers installSnapshot', () => String(slot));
    assert(slot > this.applied, 'I5 each slot applied once, in order', () => `snapshot ${slot} at ${this.applied}`);
    this.installing = undefined;
    this.checkpoint = slot;
    if (this.chosenThrough < slot) {
      this.applied = slot;
      this.chosenThrough = slot;
      this.log.restartAbove(slot);
      for (const unknown of [...this.unknownSlots]) if (unknown <= slot) this.unknownSlots.delete(unknown);
      this.env.outbox.hintChosenThrough(slot);
      // Trim the log up to the snapshot's slot. If the snapshot replaces a lost checkpoint, the log may be trimmed that
      // far already.
      if (slot > this.trimmed) this.markTrimmed(slot);
      return;
    }
    for (; this.applied < slot; this.applied += 1) this.log.noteApplied(this.applied + 1);
  }

  /**
   * Writes to disk that the log's old entries were deleted (trimmed), if that is not written yet. The write is
   * postponed when the trim happens at startup or while the disk is full.
   */
  writeTrim(): void {
    if (this.trimIsWritten || !this.env.mayWrite) return;
    this.trimIsWritten = true;
    this.env.outbox.write({ kind: 'trimmed', throughSlot: this.trimmed });
  }

  /**
   * Rejects a message with an outdated `ballot`, by telling its sender the higher ballot that this node has promised.
   * The reply waits until that promise is flushed.
   */
  refuse(to: NodeId, ballot: Ballot): void {
    this.env.outbox.sendAfterFlush(to, { type: 'nacked', ballot, promised: this.promisedBallot });
  }

  /**
   * Returns true if the entry for `slot` should be ignored for now, to limit memory use. An ignored entry is fetched
   * later. There are two limits: how far the slot may be past the last chosen slot, and how many bytes the unapplied
   * entries may take.
   */
  private isBeyondHorizon(slot: Slot): boolean {
    const { maxOpenSlots, maxOpenBytes } = this.env.options;
    if (slot > this.knownChosenSlot + ACCEPT_HORIZON_WINDOWS * maxOpenSlots) return true;
    if (this.log.unappliedBytes < ACCEPT_HORIZON_WINDOWS * maxOpenBytes) return false;
    // The unapplied entries have reached their byte limit. Still take the entry for the first unchosen slot, because
    // applying it will free memory. That doesn't help while a snapshot is being installed, since nothing is applied
    // then.
    return this.installing !== undefined || slot > this.chosenThrough + 1;
  }

  sortedUnknownSlots(): Slot[] {
    return [...this.unknownSlots].filter((slot) => slot > this.knownChosenSlot).sort((left, right) => left - right);
  }

  /**
   * Called at startup to delete log entries that may hold wrong values. A checkpoint that came from a peer's snapshot
   * can cover slots that the local log never marked as chosen. The local entries in those slots may differ from the
   * chosen values. In that case, all entries up to the checkpoint are deleted. See `DurableState.logChosenThroughSlot`.
   */
  private closeGap(durable: DurableState): void {
    const unknown = this.chosenThrough > this.checkpoint ? this.chosenThrough : this.trimmed;
    if ((durable.logChosenThroughSlot ?? unknown) >= this.checkpoint || this.trimmed === this.checkpoint) return;
    this.env.counters.startsWithGap += 1;
    this.env.outbox.hintChosenThrough(this.chosenThrough);
    this.markTrimmed(this.checkpoint);
  }

  private markTrimmed(slot: Slot): void {
    const ordered = slot > this.trimmed && slot <= this.checkpoint && this.checkpoint <= this.applied;
    assert(ordered, 'I7 trim <= flushed image <= applied', () => `${slot} <= ${this.checkpoint} <= ${this.applied}`);
    this.env.counters.slotsTrimmed += slot - this.trimmed;
    this.trimmed = slot;
    this.trimIsWritten = false;
  }

  private load(slot: Slot, ballot: Ballot, entry: Entry): void {
    assert(compareBallots(ballot, this.promisedBallot) <= 0, 'I2 accepted ballot <= promised', () => `slot ${slot}`);
    if (slot > this.knownChosenSlot) this.log.put(slot, ballot, entry, entrySizeBytes(entry), 0);
  }

  private write(slot: Slot, ballot: Ballot, entry: Entry, sizeBytes: number): void {
    const token = this.env.outbox.write({ kind: 'accepted', accepted: { slot, ballot, entry } });
    this.log.put(slot, ballot, entry, sizeBytes, token);
    if (this.unknownSlots.delete(slot)) this.env.counters.recordsRepaired += 1;
  }

  private assertConsistent(held: HeldEntry, ballot: Ballot, entry: Entry): void {
    const sameBallot = equalBallots(held.ballot, ballot);
    if (!sameBallot && held.slot > this.chosenThrough) return;
    assert(
      equalEntries(held.entry, entry),
      sameBallot ? 'I3 one value per (slot, ballot)' : 'I4 once chosen, every higher ballot carries that value',
      () => `slot ${held.slot}, held at ${formatBallot(held.ballot)}, offered at ${formatBallot(ballot)}`,
    );
  }
}

/**
 * Splits the entries into chunks of about `maxBytes` at most. An entry that is larger gets a chunk of its own. An empty
 * list yields one empty chunk.
 */
function chunksOf(entries: readonly HeldEntry[], maxBytes: number): AcceptedEntry[][] {
  const chunks: AcceptedEntry[][] = [[]];
  let bytes = 0;
  for (const { slot, ballot, entry, sizeBytes } of entries) {
    if (bytes > 0 && bytes + sizeBytes > maxBytes) {
      chunks.push([]);
      bytes = 0;
    }
    chunks.at(-1)?.push({ slot, ballot, entry });
    bytes += sizeBytes;
  }
  return chunks;
}
