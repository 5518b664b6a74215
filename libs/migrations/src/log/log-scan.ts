import type { Slot } from '@synod/consensus';
import { entryMatches, getBytes, uint64Key } from '@synod/storage/internals';
import type { Manifest } from './head-records.js';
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

/**
 * Returns the log's digests by their block, with each damaged slot marked as unknown.
 *
 * Each block of slots has a digest, which lists the checksums of the block's entries. An entry that doesn't match its
 * checksum is marked. If a digest is itself missing or damaged, its whole block is marked.
 *
 * The manifest stores a sum over the checksums of all digests. If every digest is valid but the sum is wrong, the disk
 * has returned an outdated digest. There is no way to tell which one, so all slots are marked.
 */
export function scanLog(environment: LogEnvironment, manifest: Manifest): ReadonlyMap<number, SlotDigest> {
  const digests = new Map<number, SlotDigest>();
  let isDigestLost = false;
  let sum = 0;
  const lastBlock = lastBlockThrough(manifest.lastSlot);
  for (let block = firstBlockAbove(manifest.trimmedThroughSlot); block <= lastBlock; block++) {
    const bytes = readSafely(() => getBytes(environment.trees.digests, uint64Key(block)));
    const digest = SlotDigest.decode(bytes, block);
    if (digest !== undefined && bytes !== undefined) sum = (sum + bytes.readUInt32BE(0)) >>> 0;
    else isDigestLost = true;
    digests.set(block, digest ?? allUnknown(block, manifest));
  }
  const sumIsWrong = !isDigestLost && sum !== manifest.digestSum;
  for (const [block, digest] of digests) {
    if (sumIsWrong) digests.set(block, allUnknown(block, manifest));
    else markDamaged(digest, environment, manifest);
  }
  return digests;
}

function* slotsOf(block: number, manifest: Manifest): Generator<Slot> {
  const first = firstSlotOf(block);
  const from = Math.max(first, manifest.trimmedThroughSlot + 1);
  const through = Math.min(first + SLOTS_PER_BLOCK - 1, manifest.lastSlot);
  for (let slot = from; slot <= through; slot++) yield slot;
}

/**
 * Returns the digest for a block whose stored digest can't be trusted. Even a slot that the stored digest lists as empty
 * is unknown, because an entry may have been written there since.
 */
function allUnknown(block: number, manifest: Manifest): SlotDigest {
  const digest = new SlotDigest(block);
  for (const slot of slotsOf(block, manifest)) digest.markUnknown(slot);
  return digest;
}

function markDamaged(digest: SlotDigest, environment: LogEnvironment, manifest: Manifest): void {
  for (const slot of slotsOf(digest.block, manifest)) {
    const state = digest.stateOf(slot);
    if (state === SLOT_UNKNOWN) continue;
    const bytes = readSafely(() => peekEntry(environment, slot));
    const fits = state === SLOT_HELD ? entryMatches(bytes, slot, digest.checksumOf(slot)) : bytes === undefined;
    if (!fits) digest.markUnknown(slot);
  }
}

/** Returns a slot's record without copying it. The bytes are valid only until the next read. */
function peekEntry({ trees }: LogEnvironment, slot: Slot): Buffer | undefined {
  const shared = trees.entries.getBinaryFast(uint64Key(slot));
  // LMDB overrides the `length` of its buffer, which is really longer than the record.
  return shared?.subarray(0, shared.length);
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
