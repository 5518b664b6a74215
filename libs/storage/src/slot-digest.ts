import type { Slot } from '@synod/consensus';
import { readUint64, seal, unseal, writeUint64 } from './bytes.js';

/**
 * How many slots share one digest record. A higher value makes each append write more; a lower value needs more
 * records.
 */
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

/** The block of the first slot above `slot`. */
export function firstBlockAbove(slot: Slot): number {
  return blockOf(slot + 1);
}

/** The block of `slot`; -1 when there is no slot yet. */
export function lastBlockThrough(slot: Slot): number {
  return slot === 0 ? -1 : blockOf(slot);
}

/**
 * A summary of 128 consecutive log slots: whether each slot is filled, empty or damaged ("unknown"), and the checksum
 * of each stored record. It is kept in a different LMDB tree from the records, so it reveals a record that has vanished
 * or reverted to an older version.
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

  hold(slot: Slot, checksum: number): void {
    this.#states[this.#indexOf(slot)] = SLOT_HELD;
    this.#checksums[this.#indexOf(slot)] = checksum;
  }

  markUnknown(slot: Slot): void {
    this.#states[this.#indexOf(slot)] = SLOT_UNKNOWN;
    this.#checksums[this.#indexOf(slot)] = 0;
  }

  #indexOf(slot: Slot): number {
    return slot - firstSlotOf(this.block);
  }

  /**
   * Encodes the digest. The first 4 bytes are its checksum, and the log's manifest stores the sum of these checksums.
   */
  encode(): Buffer {
    const bytes = Buffer.alloc(RECORD_BYTES);
    bytes.writeUInt8(VERSION, 4);
    writeUint64(bytes, this.block, 5);
    for (let index = 0; index < SLOTS_PER_BLOCK; index++) {
      const at = STATES_AT + (index >> 2);
      bytes[at] = (bytes[at] ?? 0) | ((this.#states[index] ?? 0) << ((index & 3) * 2));
      bytes.writeUInt32BE(this.#checksums[index] ?? 0, CHECKSUMS_AT + index * 4);
    }
    return seal(bytes);
  }

  /** The digest of `block`, or undefined when the record is damaged or belongs to another block. */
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
