/**
 * The bytes of one commit: `summary · entries · padding · summary again · last sector`. segment-scan.ts explains why,
 * and FORMAT.md has the details.
 */
import { assert } from '@synod/base';
import type { Ballot, NodeId, Slot } from '@synod/consensus';
import { seal, unseal } from '../../bytes.js';
import type { EncodedEntry } from '../entry-record.js';
import type { LogIdentity } from '../log-store.js';
import {
  BLOCK_BYTES,
  contentOf,
  contentOffsetOf,
  LAST_STAMP,
  SECTOR_BYTES,
  sectorBytesFor,
  spreadContent,
  SUMMARY_STAMP,
} from './sectors.js';

export const SEGMENT_FORMAT_VERSION = 1;
/** A summary's record starts with 4 bytes of checksum and 4 of length. */
const SUMMARY_HEAD_BYTES = 8;

/** Where a commit starts: the number of a segment, and a byte offset in it. */
export interface Place {
  readonly segment: number;
  readonly offset: number;
}

/** What the log knows about its own disk and its peers' disks. It is large and seldom changes, so most commits omit it. */
export interface Identities {
  readonly identity: LogIdentity;
  readonly peers: readonly (readonly [NodeId, string])[];
  readonly heardFlushes: readonly (readonly [string, number])[];
}

/** What a commit says about itself, about its neighbours and about the whole log. */
export interface Summary {
  readonly version: number;
  /** The checksum of the log's storage id. */
  readonly logId: number;
  readonly at: Place;
  /** The size of this commit's segment before the commit. A segment never shrinks. */
  readonly segmentBytes: number;
  /** If present, the next commit starts the next segment, which exists and has this size. */
  readonly nextSegmentBytes: number | undefined;
  /** The oldest segment that the log still needs. */
  readonly firstSegment: number;
  /** Where the previous commit is, and which slots it wrote. Absent in a log's first commit. */
  readonly previous: { readonly at: Place; readonly slots: readonly Slot[] } | undefined;
  readonly entries: readonly (readonly [slot: Slot, length: number, checksum: number])[];
  readonly flushes: number;
  readonly incarnation: number;
  readonly promised: Ballot;
  readonly trimmed: Slot;
  readonly last: Slot;
  readonly chosen: Slot;
  readonly identities: Identities | undefined;
}

/** A commit, and where its parts lie in its segment. */
export interface Commit {
  readonly summary: Summary;
  /** The content offset of the first entry. The others follow without gaps, in the summary's order. */
  readonly entriesOffset: number;
  /** The byte offset just after the commit. */
  readonly endOffset: number;
}

export function nextPlace({ summary, endOffset }: Commit): Place {
  const { segment } = summary.at;
  return summary.nextSegmentBytes === undefined ? { segment, offset: endOffset } : { segment: segment + 1, offset: 0 };
}

export function isSamePlace(a: Place, b: Place): boolean {
  return a.segment === b.segment && a.offset === b.offset;
}

/** Encodes a commit. `entries` must be those that the summary lists, in the same order. */
export function encodeCommit(summary: Summary, entries: Iterable<EncodedEntry>): { commit: Commit; bytes: Buffer } {
  const json = JSON.stringify(summary);
  const summaryBytes = SUMMARY_HEAD_BYTES + Buffer.byteLength(json);
  const commit = layOut(summary, summaryBytes);
  const bytes = Buffer.alloc(commit.endOffset - summary.at.offset);

  bytes.writeUInt32BE(summaryBytes, 4);
  bytes.write(json, SUMMARY_HEAD_BYTES);
  seal(bytes.subarray(0, summaryBytes));
  let contentOffset = summaryBytes;
  let count = 0;
  for (const entry of entries) {
    const [slot, length] = summary.entries[count] ?? [];
    assert(entry.slot === slot && entry.bytes.length === length, 'a summary lists its entries in order');
    count += 1;
    bytes.set(entry.bytes, contentOffset);
    contentOffset += entry.bytes.length;
  }
  assert(count === summary.entries.length, 'a commit has every entry that its summary lists');
  const lastOffset = bytes.length - SECTOR_BYTES;
  const copyOffset = lastOffset - sectorBytesFor(summaryBytes);
  assert(contentOffset <= contentOffsetOf(copyOffset), 'the copy of the summary lies after the entries');
  bytes.copyWithin(contentOffsetOf(copyOffset), 0, summaryBytes);

  spreadContent(bytes);
  bytes.writeUInt32BE(SUMMARY_STAMP, 0);
  bytes.writeUInt32BE(SUMMARY_STAMP, copyOffset);
  bytes.writeUInt32BE(LAST_STAMP, lastOffset);
  return { commit, bytes };
}

/** Returns the summary record that starts in the sector at `offset` of a segment, or undefined if no intact one does. */
export function summaryRecordAt(segment: Buffer, offset: number): Buffer | undefined {
  if (segment.readUInt32BE(offset) !== SUMMARY_STAMP) return undefined;
  const length = contentOf(segment.subarray(offset, offset + SECTOR_BYTES)).readUInt32BE(4);
  const endOffset = offset + sectorBytesFor(length);
  if (endOffset > segment.length) return undefined;
  const record = contentOf(segment.subarray(offset, endOffset)).subarray(0, length);
  return unseal(record) === undefined ? undefined : record;
}

/** Decodes an intact summary record. Returns undefined if it is of another version. */
export function decodeCommit(record: Buffer): Commit | undefined {
  const summary = JSON.parse(record.toString('utf8', SUMMARY_HEAD_BYTES)) as Summary;
  return summary.version === SEGMENT_FORMAT_VERSION ? layOut(summary, record.length) : undefined;
}

function layOut(summary: Summary, summaryBytes: number): Commit {
  let entryBytes = 0;
  for (const [, length] of summary.entries) entryBytes += length;
  const usedBytes = sectorBytesFor(summaryBytes + entryBytes) + sectorBytesFor(summaryBytes) + SECTOR_BYTES;
  const { offset } = summary.at;
  return {
    summary,
    entriesOffset: contentOffsetOf(offset) + summaryBytes,
    endOffset: offset + Math.ceil(usedBytes / BLOCK_BYTES) * BLOCK_BYTES,
  };
}
