import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Slot } from '@synod/consensus';
import { uint64Key } from '../../bytes.js';
import { entryMatches } from '../entry-record.js';
import type { Manifest } from './head-records.js';
import { getBytes } from '../../lmdb-environment.js';
import type { LogEnvironment } from './lmdb-log-open.js';
import {
  firstBlockAbove,
  firstSlotOf,
  lastBlockThrough,
  SLOT_HELD,
  SLOT_UNKNOWN,
  SlotDigest,
  SLOTS_PER_BLOCK,
} from './slot-digest.js';

export interface LogScan {
  /**
   * The corrected digests that the caller must write to disk, by block number. A digest lists the entry checksums of
   * one block of log slots. The corrected ones mark the damaged slots that the scan found.
   */
  readonly repaired: ReadonlyMap<number, SlotDigest>;
  /** True if any slot that is still in the log is damaged, so that its content is unknown. */
  readonly hasUnknown: boolean;
  /**
   * A checksum over the whole log. Each block of log slots has a digest record, and this is the sum of those records'
   * checksums. It already includes the corrected digests in `repaired`, which are not on disk yet.
   */
  readonly digestSum: number;
}

/** The scan yields to the event loop each time it has checked this many blocks of log slots. */
const BLOCKS_PER_TURN = 16;

/**
 * Scans the log for damage, and marks each damaged slot as having unknown content.
 *
 * Each block of slots has a digest, which lists the checksums of the block's entries. An entry that doesn't match its
 * checksum is marked. If a digest is itself missing or damaged, its whole block is marked.
 *
 * The manifest stores a sum over the checksums of all digests. If every digest is valid but the sum is wrong, the disk
 * has returned an outdated digest. There is no way to tell which one, so all slots are marked.
 */
export async function scanLog(environment: LogEnvironment, manifest: Manifest): Promise<LogScan> {
  const digests: SlotDigest[] = [];
  const repaired = new Map<number, SlotDigest>();
  let sum = 0;
  let firstBlock = firstBlockAbove(manifest.trimmedThroughSlot);
  const lastBlock = lastBlockThrough(manifest.lastSlot);
  for (let block = firstBlock; block <= lastBlock; block++) {
    const bytes = readSafely(() => getBytes(environment.trees.digests, uint64Key(block)));
    const digest = SlotDigest.decode(bytes, block);
    if (digest !== undefined && bytes !== undefined) sum = (sum + bytes.readUInt32BE(0)) >>> 0;
    else repaired.set(block, allUnknown(block, manifest));
    digests.push(digest ?? repaired.get(block) ?? new SlotDigest(block));
    if (block % BLOCKS_PER_TURN === 0) await nextTurn();
  }
  const sumIsWrong = repaired.size === 0 && sum !== manifest.digestSum;
  for (const digest of digests) {
    const changed = sumIsWrong ? forgetAll(digest, manifest) : forgetDamaged(digest, environment, manifest);
    if (changed) repaired.set(digest.block, digest);
    if (++firstBlock % BLOCKS_PER_TURN === 0) await nextTurn();
  }
  return summarize(digests, repaired, manifest, sum);
}

function summarize(
  digests: readonly SlotDigest[],
  repaired: ReadonlyMap<number, SlotDigest>,
  manifest: Manifest,
  sum: number,
): LogScan {
  let hasUnknown = false;
  for (const digest of digests) {
    for (const slot of slotsOf(digest.block, manifest)) hasUnknown ||= digest.stateOf(slot) === SLOT_UNKNOWN;
  }
  let digestSum = sum;
  if (repaired.size > 0) {
    digestSum = digests.reduce((total, digest) => (total + digest.encode().readUInt32BE(0)) >>> 0, 0);
  }
  return { repaired, hasUnknown, digestSum };
}

function* slotsOf(block: number, manifest: Manifest): Generator<Slot> {
  const first = firstSlotOf(block);
  const from = Math.max(first, manifest.trimmedThroughSlot + 1);
  const through = Math.min(first + SLOTS_PER_BLOCK - 1, manifest.lastSlot);
  for (let slot = from; slot <= through; slot++) yield slot;
}

function allUnknown(block: number, manifest: Manifest): SlotDigest {
  const digest = new SlotDigest(block);
  forgetAll(digest, manifest);
  return digest;
}

/**
 * Marks the content of every log slot in one block as unknown. `digest` is the block's list of entry checksums, and
 * can't be trusted. Even a slot that the digest lists as empty is marked, because an entry may have been written there
 * since. Always returns true, which tells the caller that the digest changed.
 */
function forgetAll(digest: SlotDigest, manifest: Manifest): boolean {
  for (const slot of slotsOf(digest.block, manifest)) digest.markUnknown(slot);
  return true;
}

function forgetDamaged(digest: SlotDigest, environment: LogEnvironment, manifest: Manifest): boolean {
  let changed = false;
  for (const slot of slotsOf(digest.block, manifest)) {
    const state = digest.stateOf(slot);
    if (state === SLOT_UNKNOWN) continue;
    const bytes = readSafely(() => getBytes(environment.trees.entries, uint64Key(slot)));
    const fits = state === SLOT_HELD ? entryMatches(bytes, slot, digest.checksumOf(slot)) : bytes === undefined;
    if (fits) continue;
    digest.markUnknown(slot);
    changed = true;
  }
  return changed;
}

/**
 * Treats a read error as a missing record. The caller still detects the damage, because it knows which records should
 * exist.
 */
function readSafely(read: () => Buffer | undefined): Buffer | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
