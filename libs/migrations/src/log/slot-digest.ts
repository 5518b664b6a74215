import type { Slot } from '@synod/consensus';
import { readUint64, unseal } from '@synod/storage/internals';

/** How many log slots have their checksums stored together in one record. */
export const SLOTS_PER_BLOCK = 128;

export const SLOT_HOLE = 0;
export const SLOT_HELD = 1;
export const SLOT_UNKNOWN = 2;

const VERSION = 1;
const STATES_AT = 13;
const CHECKSUMS_AT = STATES_AT + SLOTS_PER_BLOCK / 4;
const RECORD_BYTES = CHECKSUMS_AT + SLOTS_PER_BLOCK * 4;

export function blockOf(slot: Slot): number {
  return Math.floor((slot - 1) / SLOTS_PER_BLOCK);
}

export function firstSlotOf(block: number): Slot {
  return block * SLOTS_PER_BLOCK + 1;
}

/** Returns the index of the 128-slot block that contains `slot + 1`. */
export function firstBlockAbove(slot: Slot): number {
  return blockOf(slot + 1);
}

/** Returns the index of the 128-slot block that contains `slot`. Slot 0 stands for an empty log, and gives -1. */
export function lastBlockThrough(slot: Slot): number {
  return slot === 0 ? -1 : blockOf(slot);
}

/**
 * A summary of 128 consecutive log slots. For each slot it records a checksum, and whether the slot has an entry
 * (`held`), has none (`hole`) or is damaged (`unknown`). The summary is stored apart from the entries. Comparing it
 * with the entries reveals one that has vanished or reverted to an older version.
 */
export class SlotDigest {
  readonly #states = new Uint8Array(SLOTS_PER_BLOCK);
  readonly #checksums = new Uint32Array(SLOTS_PER_BLOCK);

  constructor(readonly block: number) {}

  stateOf(slot: Slot): number {
    return this.#states[this.#indexOf(slot)] ?? SLOT_UNKNOWN;
  }

  checksumOf(slot: Slot): number {
    return this.#checksums[this.#indexOf(slot)] ?? 0;
  }

  markUnknown(slot: Slot): void {
    this.#states[this.#indexOf(slot)] = SLOT_UNKNOWN;
    this.#checksums[this.#indexOf(slot)] = 0;
  }

  #indexOf(slot: Slot): number {
    return slot - firstSlotOf(this.block);
  }

  /**
   * Decodes the stored checksums (the digest) of the block of log slots with index `block`. Returns undefined if
   * `bytes` is damaged or belongs to another block.
   */
  static decode(bytes: Buffer | undefined, block: number): SlotDigest | undefined {
    if (bytes?.length !== RECORD_BYTES || unseal(bytes) === undefined) return undefined;
    if (bytes.readUInt8(4) !== VERSION || readUint64(bytes, 5) !== block) return undefined;
    const digest = new SlotDigest(block);
    for (let index = 0; index < SLOTS_PER_BLOCK; index++) {
      const state = ((bytes[STATES_AT + (index >> 2)] ?? 0) >> ((index & 3) * 2)) & 3;
      if (state > SLOT_UNKNOWN) return undefined;
      digest.#states[index] = state;
      digest.#checksums[index] = bytes.readUInt32BE(CHECKSUMS_AT + index * 4);
    }
    return digest;
  }
}
