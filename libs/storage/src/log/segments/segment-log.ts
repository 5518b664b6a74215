import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { assert } from '@synod/base';
import type { Logger } from '@synod/base';
import type { AcceptedEntry, Slot } from '@synod/consensus';
import { checksum } from '../../bytes.js';
import { flushDirectory } from '../../durable-file.js';
import type { FileLoss } from '../../file-presence.js';
import { encodeEntry } from '../entry-record.js';
import type { EncodedEntry } from '../entry-record.js';
import type { LogSegment } from '../log-store.js';
import type { SlotState } from '../recovery.js';
import type { LogState } from '../log-state.js';
import { encodeCommit, nextPlace, SEGMENT_FORMAT_VERSION } from './commit-format.js';
import type { Commit, Identities, Summary } from './commit-format.js';
import { assertValidCommit } from './commit-invariants.js';
import { listSegments, SegmentFile } from './segment-file.js';
import { findLostSegment } from './segment-presence.js';
import { scanSegments } from './segment-scan.js';
import type { ScannedLog } from './segment-scan.js';
import { FIRST_SEGMENT_BYTES, SegmentSpace } from './segment-space.js';
import { SlotIndex } from './slot-index.js';

/** The log moves on to the next segment when a commit leaves less than this share of the current one. */
const LEAST_SHARE_LEFT = 1 / 16;
/** How many commits in a row carry the identities when they are due. One of those commits may be lost. */
const IDENTITIES_COPIES = 2;
/** The most damaged slots that a report lists. */
const MAX_REPORTED_SLOTS = 20;

/**
 * The log in segment files. A commit is one synchronous write into preallocated space. segment-scan.ts explains the
 * design.
 */
export class SegmentLog {
  readonly #space: SegmentSpace;
  readonly #index: SlotIndex;
  readonly #logId: number;
  /** The last complete commit; undefined while a new log has none. */
  #last: Commit | undefined;
  #identitiesCopiesDue = IDENTITIES_COPIES;
  /** A failed commit leaves this at `writing`, because what it has put on the disk is not known. */
  #status: 'ready' | 'writing' | 'closed' = 'ready';

  private constructor(
    /** The state that the last commit wrote. */
    public state: LogState,
    space: SegmentSpace,
    index: SlotIndex,
    last: Commit | undefined,
  ) {
    this.#space = space;
    this.#index = index;
    this.#logId = checksum(Buffer.from(state.identity.storageId));
    this.#last = last;
  }

  /** Creates `directory` with one blank segment. The log can be opened again once it has a commit. */
  static async create(directory: string, state: LogState): Promise<SegmentLog> {
    await mkdir(directory);
    const first = await SegmentFile.create(directory, 1, FIRST_SEGMENT_BYTES);
    return new SegmentLog(state, new SegmentSpace(directory, [], first, undefined), new SlotIndex(), undefined);
  }

  /** Opens an existing log, and drops a torn commit. A log that is refused is left unchanged. */
  static async open(directory: string, logger: Logger | undefined): Promise<SegmentLog> {
    const files: SegmentFile[] = [];
    try {
      for (const number of await listSegments(directory)) files.push(await SegmentFile.open(directory, number));
      const scanned = await scanSegments(directory, files);
      const space = await prepareForWriting(directory, files, scanned, logger);
      reportDamage(scanned, logger);
      const log = new SegmentLog(scanned.state, space, scanned.index, scanned.last);
      await log.#repeatEntriesOf(scanned.last);
      return log;
    } catch (error) {
      for (const file of files) await file.close();
      throw error;
    }
  }

  /**
   * Writes the entries of the last commit again. If that commit failed and killed the process, Linux may still show its
   * bytes from the page cache, and yet never write them to the disk (pitfall P16).
   */
  async #repeatEntriesOf(last: Commit): Promise<void> {
    const entries = new Map<Slot, EncodedEntry>();
    for (const [slot] of last.summary.entries) {
      const accepted = this.read(slot);
      if (accepted !== undefined && accepted !== 'unknown') entries.set(slot, encodeEntry(accepted));
    }
    if (entries.size > 0) await this.commit(this.state, entries);
  }

  /** True if another commit would delete a trimmed segment. */
  get hasGarbage(): boolean {
    return this.#firstNeededSegment(this.state.trimmedThroughSlot) > this.#space.firstNumber;
  }

  get bytesOnDisk(): number {
    return this.#space.sizeBytes;
  }

  /** The files that trimming can delete, oldest first. */
  filledSegments(): readonly LogSegment[] {
    let throughSlot = 0;
    return this.#space.filledFiles.map(({ number, sizeBytes }) => {
      // Segments are deleted in order, so a segment also waits for the slots of those before it.
      throughSlot = Math.max(throughSlot, this.#index.highestSlotIn(number));
      return { throughSlot, sizeBytes };
    });
  }

  /** Says what is known about an untrimmed slot, without reading its entry. */
  stateOf(slot: Slot): SlotState {
    return this.#index.stateOf(slot);
  }

  /** Reads an untrimmed slot. Returns undefined if it is empty, and 'unknown' if its record is damaged. */
  read(slot: Slot): AcceptedEntry | 'unknown' | undefined {
    return this.#index.read(slot);
  }

  /**
   * Atomically replaces the state and adds the entries, which must lie in the new state's range of slots. Resolves when
   * both are durable. Only one commit may run at a time, and none after a failed one.
   */
  async commit(state: LogState, entries: ReadonlyMap<Slot, EncodedEntry>): Promise<void> {
    assert(this.#status === 'ready', 'a commit needs an open log whose previous commit has succeeded');
    this.#status = 'writing';
    const space = this.#space;
    const { current, spare } = space;
    const summary = this.#summarize(state, entries);
    const { commit, bytes } = encodeCommit(summary, entries.values());
    assertValidCommit(commit, this.#last);
    assert(summary.at.segment === current.number, 'a commit is written to the segment that it names');
    // A commit that doesn't fit is also written over zeros. If it extended the file itself, a torn write would look
    // like a truncated segment.
    if (commit.endOffset > current.sizeBytes) await current.growTo(commit.endOffset);
    await current.write(bytes, summary.at.offset);

    this.#index.add(current, commit);
    if (state.trimmedThroughSlot > this.state.trimmedThroughSlot) this.#index.trim(state.trimmedThroughSlot);
    this.state = state;
    this.#last = commit;
    if (summary.firstSegment > space.firstNumber) this.#deleteSegmentsBefore(summary.firstSegment);
    if (spare !== undefined && summary.nextSegmentBytes !== undefined) space.advanceTo(spare);
    else space.prepareIfDue(commit.endOffset);
    this.#status = 'ready';
  }

  #deleteSegmentsBefore(firstNeeded: number): void {
    for (let segment = this.#space.firstNumber; segment < firstNeeded; segment++) {
      assert(this.#index.highestSlotIn(segment) <= this.state.trimmedThroughSlot, 'only trimmed slots are deleted');
    }
    this.#space.deleteBefore(firstNeeded);
  }

  #summarize(state: LogState, entries: ReadonlyMap<Slot, EncodedEntry>): Summary {
    const { current, spare } = this.#space;
    const last = this.#last;
    const at = last === undefined ? { segment: current.number, offset: 0 } : nextPlace(last);
    const listed: [Slot, number, number][] = [];
    let leftBytes = current.sizeBytes - at.offset;
    for (const entry of entries.values()) {
      listed.push([entry.slot, entry.bytes.length, entry.checksum]);
      leftBytes -= entry.bytes.length;
    }
    return {
      version: SEGMENT_FORMAT_VERSION,
      logId: this.#logId,
      at,
      segmentBytes: current.sizeBytes,
      nextSegmentBytes: leftBytes < current.sizeBytes * LEAST_SHARE_LEFT ? spare?.sizeBytes : undefined,
      firstSegment: this.#firstNeededSegment(state.trimmedThroughSlot),
      previous: last && { at: last.summary.at, slots: last.summary.entries.map(([slot]) => slot) },
      entries: listed,
      flushes: state.flushes,
      incarnation: state.incarnation,
      promised: state.promised,
      trimmed: state.trimmedThroughSlot,
      last: state.lastSlot,
      chosen: state.chosenThroughSlot,
      identities: this.#takeIdentitiesIfDue(state, at.offset === 0),
    };
  }

  /** The identities are due after a start, after a change, and in a new segment, since older ones will be deleted. */
  #takeIdentitiesIfDue({ identity, peers, heardFlushes }: LogState, startsSegment: boolean): Identities | undefined {
    const hasChanged = peers !== this.state.peers || heardFlushes !== this.state.heardFlushes;
    if (hasChanged || startsSegment) this.#identitiesCopiesDue = IDENTITIES_COPIES;
    if (this.#identitiesCopiesDue === 0) return undefined;
    this.#identitiesCopiesDue -= 1;
    return { identity, peers: [...peers], heardFlushes: [...heardFlushes] };
  }

  /** Returns the number of the oldest segment that has a slot above the trim point, or else that of the current one. */
  #firstNeededSegment(trimmedThroughSlot: Slot): number {
    const { firstNumber, current } = this.#space;
    let segment = firstNumber;
    while (segment < current.number && this.#index.highestSlotIn(segment) <= trimmedThroughSlot) segment += 1;
    return segment;
  }

  /** Resolves when no segment is being prepared or deleted. A writer that waits for it never outruns the preparation. */
  idle(): Promise<void> {
    return this.#space.idle();
  }

  findLostSegment(): Promise<FileLoss | undefined> {
    return findLostSegment(this.#space);
  }

  close(): Promise<void> {
    this.#status = 'closed';
    return this.#space.close();
  }
}

/** Makes what the scan has read durable, erases a torn commit, and deletes the segments that aren't part of the log. */
async function prepareForWriting(
  directory: string,
  files: readonly SegmentFile[],
  { last, isTorn, dirtyEndOffset }: ScannedLog,
  logger: Logger | undefined,
): Promise<SegmentSpace> {
  const end = nextPlace(last);
  const isNeeded = ({ number }: SegmentFile): boolean => number >= last.summary.firstSegment && number <= end.segment;
  const filled = files.filter(isNeeded);
  const current = filled.pop();
  assert(current?.number === end.segment, 'the scan has found the segment in which the log ends');
  assert(end.offset <= dirtyEndOffset && dirtyEndOffset <= current.sizeBytes, 'a torn commit lies after the last one');

  // After a kill, the last commit and the name of the directory may be only in the page cache.
  await filled.at(-1)?.flush();
  await current.flush();
  await flushDirectory(dirname(directory));
  // The erasure is durable before the next commit starts, so the sectors of two commits can never mix.
  await current.erase(end.offset, dirtyEndOffset);
  if (isTorn) {
    logger?.warn(
      { file: current.path, offset: end.offset },
      'the last commit of the log was torn by a crash, before it was acknowledged, and is dropped',
    );
  }
  for (const file of files) if (!isNeeded(file)) await file.delete();
  return new SegmentSpace(directory, filled, current, logger);
}

function reportDamage({ damage }: ScannedLog, logger: Logger | undefined): void {
  if (damage.size === 0) return;
  const slots = [...damage.keys()].slice(0, MAX_REPORTED_SLOTS);
  const files = [...new Set(damage.values())];
  logger?.error({ count: damage.size, slots, files }, 'records of the log are damaged: check the disk');
}
