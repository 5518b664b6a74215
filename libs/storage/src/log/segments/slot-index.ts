import type { AcceptedEntry, Slot } from '@synod/consensus';
import { decodeEntry } from '../entry-record.js';
import type { SlotState } from '../recovery.js';
import type { Commit } from './commit-format.js';
import type { SegmentFile } from './segment-file.js';

/** Where the latest record of a slot is, and the checksum that its commit lists for it. */
interface RecordPlace {
  readonly file: SegmentFile;
  readonly contentOffset: number;
  readonly length: number;
  readonly checksum: number;
}

/** Finds the latest record of each untrimmed slot. It lives in memory, and each start builds it again. */
export class SlotIndex {
  readonly #records = new Map<Slot, RecordPlace | 'unknown'>();
  /** The highest slot that was written to each segment, by the segment's number. */
  readonly #highestSlots = new Map<number, Slot>();

  /** Adds the entries of a commit in `file`. They replace earlier records of their slots. */
  add(file: SegmentFile, commit: Commit): void {
    let contentOffset = commit.entriesOffset;
    for (const [slot, length, checksum] of commit.summary.entries) {
      this.#set(file.number, slot, { file, contentOffset, length, checksum });
      contentOffset += length;
    }
  }

  /** Notes that the latest record of `slot` is damaged, and that it lies in the segment with this number. */
  markUnknown(segment: number, slot: Slot): void {
    this.#set(segment, slot, 'unknown');
  }

  #set(segment: number, slot: Slot, record: RecordPlace | 'unknown'): void {
    this.#records.set(slot, record);
    if (slot > this.highestSlotIn(segment)) this.#highestSlots.set(segment, slot);
  }

  /** Returns the highest slot that was written to a segment, or 0 if the segment has no entries or is all trimmed. */
  highestSlotIn(segment: number): Slot {
    return this.#highestSlots.get(segment) ?? 0;
  }

  trim(throughSlot: Slot): void {
    for (const slot of this.#records.keys()) if (slot <= throughSlot) this.#records.delete(slot);
    for (const [segment, slot] of this.#highestSlots) if (slot <= throughSlot) this.#highestSlots.delete(segment);
  }

  stateOf(slot: Slot): SlotState {
    const record = this.#records.get(slot);
    if (record === undefined) return 'hole';
    return record === 'unknown' ? 'unknown' : 'held';
  }

  /** Reads a slot from disk and checks it, so that damage which appears after the start is found too. */
  read(slot: Slot): AcceptedEntry | 'unknown' | undefined {
    const record = this.#records.get(slot);
    if (record === undefined || record === 'unknown') return record;
    const bytes = record.file.readContent(record.contentOffset, record.length);
    return decodeEntry(bytes, slot, record.checksum) ?? 'unknown';
  }
}
