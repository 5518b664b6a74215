import type { Slot } from '@synod/consensus';
import { readUint64, seal, unseal, writeUint64 } from './bytes.js';

/** Whether the stored checkpoint is usable: `whole` if it is complete, and `discarded` if it must not be used. */
export type CheckpointPhase = 'whole' | 'discarded';

/**
 * Says which of two LMDB databases holds the current checkpoint. A replacement checkpoint is built in the other
 * database, and then the two swap roles.
 */
export type CheckpointSide = 0 | 1;

/**
 * A checkpoint's metadata record. It is used to verify that the checkpoint's data records are complete and undamaged.
 */
export interface CheckpointManifest {
  readonly phase: CheckpointPhase;
  readonly side: CheckpointSide;
  readonly slot: Slot;
  readonly records: number;
  /**
   * The sum of all record checksums, modulo 2^32. It reveals a record that is missing or comes from an older commit.
   */
  readonly recordSum: number;
  readonly stateHash: string;
  /** Identifies the node that wrote the checkpoint. A node ignores a checkpoint that has a different owner. */
  readonly owner: string;
}

const VERSION = 2;
const PHASES: readonly CheckpointPhase[] = ['whole', 'discarded'];
/**
 * The checkpoint's metadata record stores its `phase` and `side` fields in one byte. This is the bit offset of `side`
 * in that byte.
 */
const SIDE_SHIFT = 4;
/**
 * The size of the manifest's fixed-length header: checksum (4 bytes), version (1), `phase` and `side` (1), `slot` (8),
 * `records` (8) and `recordSum` (4).
 */
const HEAD_BYTES = 26;

export function encodeCheckpointManifest(manifest: CheckpointManifest): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt8(VERSION, 4);
  head.writeUInt8(PHASES.indexOf(manifest.phase) | (manifest.side << SIDE_SHIFT), 5);
  writeUint64(head, manifest.slot, 6);
  writeUint64(head, manifest.records, 14);
  head.writeUInt32BE(manifest.recordSum, 22);
  return seal(Buffer.concat([head, text(manifest.stateHash), text(manifest.owner)]));
}

export function decodeCheckpointManifest(bytes: Buffer | undefined): CheckpointManifest | undefined {
  if (bytes === undefined || bytes.length < HEAD_BYTES || unseal(bytes)?.readUInt8(0) !== VERSION) return undefined;
  const phaseAndSide = bytes.readUInt8(5);
  const phase = PHASES[phaseAndSide & 0xf];
  const side = phaseAndSide >> SIDE_SHIFT;
  const slot = readUint64(bytes, 6);
  const records = readUint64(bytes, 14);
  const stateHash = readText(bytes, HEAD_BYTES);
  const owner = stateHash === undefined ? undefined : readText(bytes, stateHash.end);
  if (phase === undefined || (side !== 0 && side !== 1) || slot === undefined || records === undefined)
    return undefined;
  if (stateHash === undefined || owner?.end !== bytes.length) return undefined;
  const recordSum = bytes.readUInt32BE(22);
  return { phase, side, slot, records, recordSum, stateHash: stateHash.text, owner: owner.text };
}

function text(value: string): Buffer {
  const bytes = Buffer.from(`\0\0${value}`);
  bytes.writeUInt16BE(bytes.length - 2);
  return bytes;
}

function readText(bytes: Buffer, at: number): { readonly text: string; readonly end: number } | undefined {
  if (bytes.length < at + 2) return undefined;
  const end = at + 2 + bytes.readUInt16BE(at);
  return bytes.length < end ? undefined : { text: bytes.toString('utf8', at + 2, end), end };
}
