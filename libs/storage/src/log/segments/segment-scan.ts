/**
 * Reads a log's segments at startup, and tells a torn write from damage.
 *
 * **The question.** A record fails its checksum. If the power failed while it was being written, nobody was told of it,
 * and it must be dropped, or no member could start by itself after a power cut. If it was damaged later, it was
 * acknowledged, and dropping it would take back a Paxos vote. Most logs cut off everything from the first bad record
 * on, and so turn one flipped bit into a silent loss ("Protocol-Aware Recovery for Consensus-Based Storage", 2018).
 *
 * **Torn or damaged.** A commit is written over zeros, and only after the commit before it is durable. So only the last
 * commit can be torn, and a torn commit has a sector that is still blank (as in etcd's WAL). A written sector never
 * looks blank, because it starts with a stamp. That gives the rule: the last commit is torn if one of its sectors is
 * blank, and every other bad record is damage.
 *
 * **What was damaged.** A slot can be accepted several times, so it isn't enough to skip a damaged record: an older
 * value of its slot would come back. The log has to know which slots the record held. Like the paper and TigerBeetle's
 * journal, we store that apart from the record, but in the same write, so that a commit costs one flush. A commit's
 * summary lists its slots, and holds the promise and the rest of the log's state. The summary is written at both ends
 * of the commit, and the next commit repeats the list of slots. Thus:
 *
 * - A damaged entry makes its slot unknown.
 * - A damaged summary costs nothing, because it has a copy.
 * - A commit that is lost whole makes its slots unknown. The next commit has a state that is at least as new.
 *
 * **What is missing.** The commits form a chain. Each names its own place, the place of the one before it, the oldest
 * segment that is needed, and the next segment if the log continues there. So a segment can't be missing, truncated,
 * swapped or taken from another log without breaking the chain.
 *
 * **Limits.** The log is refused if two commits in a row are lost whole, or the last one is, because its promise and
 * slots are then not known. If a disk turns a sector of the last commit back into zeros, that commit is taken for torn.
 * A clean stop ends the log with an empty commit, so one bad block there costs no entry. A log whose last commits are
 * all zeros again looks like an older copy of itself. Such a log is intact; only the peers can notice it, by its flush
 * count.
 */
import type { Slot } from '@synod/consensus';
import { storeDamaged, unsupportedFormat } from '../../storage-error.js';
import type { StorageError } from '../../storage-error.js';
import { entryMatches } from '../entry-record.js';
import type { LogState } from '../log-state.js';
import { decodeCommit, isSamePlace, nextPlace, summaryRecordAt } from './commit-format.js';
import type { Commit, Place, Identities, Summary } from './commit-format.js';
import {
  BLOCK_BYTES,
  contentOf,
  contentOffsetOf,
  isBlank,
  isStamped,
  LAST_STAMP,
  SECTOR_BYTES,
  sectorOffsets,
} from './sectors.js';
import { segmentName } from './segment-file.js';
import type { SegmentFile } from './segment-file.js';
import { SlotIndex } from './slot-index.js';

export interface ScannedLog {
  readonly state: LogState;
  readonly index: SlotIndex;
  /** The last complete commit. */
  readonly last: Commit;
  /** Whether a torn commit follows `last`. */
  readonly isTorn: boolean;
  /** The offset up to which the space after `last` must be erased before it is written again. */
  readonly dirtyEndOffset: number;
  /** The untrimmed slots whose latest record is damaged, each with the path of that record's segment. */
  readonly damage: ReadonlyMap<Slot, string>;
}

/** Checks the whole log without changing it, one segment at a time. Throws `storeDamaged` or `unsupportedFormat`. */
export function scanSegments(directory: string, files: readonly SegmentFile[]): Promise<ScannedLog> {
  return new SegmentScan(directory, files).run();
}

class SegmentScan {
  readonly #index = new SlotIndex();
  readonly #damage = new Map<Slot, string>();
  #loaded: { readonly file: SegmentFile; readonly bytes: Buffer } | undefined;

  constructor(
    private readonly directory: string,
    private readonly files: readonly SegmentFile[],
  ) {}

  async run(): Promise<ScannedLog> {
    const last = await this.#findLastCompleteCommit();
    const tail = await this.#inspectTail(nextPlace(last));
    const identities = await this.#replayThrough(last);
    const state = stateOf(last.summary, identities);
    this.#index.trim(state.trimmedThroughSlot);
    const damage = [...this.#damage].filter(([slot]) => this.#index.stateOf(slot) === 'unknown');
    return { state, index: this.#index, last, damage: new Map(damage), ...tail };
  }

  async #findLastCompleteCommit(): Promise<Commit> {
    let torn: Commit | undefined;
    for (const file of this.files.toReversed()) {
      for (const commit of (await this.#commitsIn(file)).reverse()) {
        if (torn === undefined && (await this.#isTorn(commit))) {
          torn = commit;
        } else if (torn === undefined || isSamePlace(nextPlace(commit), torn.summary.at)) {
          return commit;
        } else {
          throw this.#lost(nextPlace(commit));
        }
      }
    }
    throw storeDamaged(this.directory, 'no segment has a commit that can be read');
  }

  /** Whether the last commit that has a readable summary is torn. It isn't if a later commit was begun. */
  async #isTorn(commit: Commit): Promise<boolean> {
    const { at } = commit.summary;
    const bytes = await this.#load(at.segment);
    if (!sectorOffsets(at.offset, commit.endOffset).some((offset) => isBlank(bytes, offset))) return false;
    const next = nextPlace(commit);
    const following = await this.#load(next.segment);
    return !sectorOffsets(next.offset, following.length).some((offset) => isStamped(following, offset));
  }

  /** Looks at the space after the last complete commit. It may hold a torn commit or stray damage, but no whole commit. */
  async #inspectTail(end: Place): Promise<Pick<ScannedLog, 'isTorn' | 'dirtyEndOffset'>> {
    const bytes = await this.#load(end.segment);
    const offsets = sectorOffsets(end.offset, bytes.length);
    const firstBlankOffset = offsets.find((offset) => isBlank(bytes, offset)) ?? bytes.length;
    const written = sectorOffsets(end.offset, firstBlankOffset);
    // A whole commit would fill at least a block. A torn one has intact stamps, and breaks off before its last sector.
    const breaksOff = written.every((offset) => isStamped(bytes, offset) && bytes.readUInt32BE(offset) !== LAST_STAMP);
    if (firstBlankOffset - end.offset >= BLOCK_BYTES && !breaksOff) throw this.#lost(end);

    const lastDirtyOffset = offsets.findLast((offset) => !isBlank(bytes, offset));
    return {
      isTorn: offsets.some((offset) => isStamped(bytes, offset)),
      dirtyEndOffset: lastDirtyOffset === undefined ? end.offset : lastDirtyOffset + SECTOR_BYTES,
    };
  }

  /** Follows the chain from the oldest segment that is needed, and fills the index. Returns the latest identities. */
  async #replayThrough(last: Commit): Promise<Identities> {
    const { firstSegment, at: lastPlace, logId } = last.summary;
    let expected: Place = { segment: firstSegment, offset: 0 };
    let identities: Identities | undefined;
    for (let segment = firstSegment; segment <= lastPlace.segment; segment++) {
      for (const commit of await this.#commitsIn(this.#file(segment))) {
        const { summary } = commit;
        if (summary.logId !== logId) {
          const names = `${segmentName(segment)} and ${segmentName(lastPlace.segment)}`;
          throw storeDamaged(this.directory, `${names} belong to different logs`);
        }
        if (!isSamePlace(summary.at, expected)) this.#noteLostCommit(expected, summary);
        this.#addEntries(commit, await this.#load(segment));
        identities = summary.identities ?? identities;
        if (summary.nextSegmentBytes !== undefined) this.#checkSize(segment + 1, summary.nextSegmentBytes);
        if (isSamePlace(summary.at, lastPlace)) break;
        expected = nextPlace(commit);
      }
    }
    if (identities === undefined) throw storeDamaged(this.directory, 'no commit has the identity of the log');
    return identities;
  }

  /** Marks the slots of the unreadable commit at `place` as unknown. `next` is the first readable summary after it. */
  #noteLostCommit(place: Place, { previous }: Summary): void {
    if (previous === undefined || !isSamePlace(previous.at, place)) throw this.#lost(place);
    for (const slot of previous.slots) this.#markUnknown(place.segment, slot);
  }

  #addEntries(commit: Commit, bytes: Buffer): void {
    const { at, entries } = commit.summary;
    this.#index.add(this.#file(at.segment), commit);
    const content = contentOf(bytes.subarray(at.offset, commit.endOffset));
    let start = commit.entriesOffset - contentOffsetOf(at.offset);
    for (const [slot, length, checksum] of entries) {
      if (!entryMatches(content.subarray(start, start + length), slot, checksum)) this.#markUnknown(at.segment, slot);
      start += length;
    }
  }

  #markUnknown(segment: number, slot: Slot): void {
    this.#index.markUnknown(segment, slot);
    this.#damage.set(slot, this.#file(segment).path);
  }

  /** Returns the commits in a segment that have a readable copy of their summary. */
  async #commitsIn(file: SegmentFile): Promise<Commit[]> {
    const bytes = await this.#load(file.number);
    const name = segmentName(file.number);
    const commits: Commit[] = [];
    for (let offset = 0; offset < bytes.length;) {
      const record = summaryRecordAt(bytes, offset);
      if (record === undefined) {
        offset += SECTOR_BYTES;
        continue;
      }
      const commit = decodeCommit(record);
      if (commit === undefined) throw unsupportedFormat(this.directory, `${name} has a later format`);
      const { at, segmentBytes } = commit.summary;
      if (at.segment !== file.number || offset < at.offset || offset >= commit.endOffset) {
        throw storeDamaged(this.directory, `${name} has a commit that belongs elsewhere, at byte ${String(offset)}`);
      }
      this.#checkSize(file.number, Math.max(segmentBytes, commit.endOffset));
      commits.push(commit);
      offset = commit.endOffset;
    }
    return commits;
  }

  #checkSize(segment: number, leastBytes: number): void {
    if (this.#file(segment).sizeBytes < leastBytes) {
      throw storeDamaged(this.directory, `${segmentName(segment)} is truncated`);
    }
  }

  #file(segment: number): SegmentFile {
    const file = this.files.find(({ number }) => number === segment);
    if (file === undefined) throw storeDamaged(this.directory, `${segmentName(segment)} is missing`);
    return file;
  }

  /** Returns the bytes of a segment. Only the segment that was loaded last stays in memory. */
  async #load(segment: number): Promise<Buffer> {
    if (this.#loaded?.file.number !== segment) {
      const file = this.#file(segment);
      this.#loaded = { file, bytes: await file.readAll() };
    }
    return this.#loaded.bytes;
  }

  #lost({ segment, offset }: Place): StorageError {
    return storeDamaged(this.directory, `${segmentName(segment)} can't be read from byte ${String(offset)} on`);
  }
}

function stateOf(summary: Summary, identities: Identities): LogState {
  return {
    identity: identities.identity,
    flushes: summary.flushes,
    incarnation: summary.incarnation,
    promised: summary.promised,
    trimmedThroughSlot: summary.trimmed,
    lastSlot: summary.last,
    chosenThroughSlot: summary.chosen,
    peers: new Map(identities.peers),
    heardFlushes: new Map(identities.heardFlushes),
  };
}
