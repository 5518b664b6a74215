import type { Ballot, NodeId, Slot } from '@synod/consensus';
import type { LogIdentity } from '@synod/storage';
import { readBallot, readUint64, unseal } from '@synod/storage/internals';

export const IDENTITY_KEY = Buffer.from('identity');
export const MANIFEST_KEY = Buffer.from('manifest');
export const PROMISE_KEY = Buffer.from('promise');
/**
 * The database key of the record that lists the id of each peer's data directory. The record is in the LMDB tree named
 * `peers`. `LogTreeName` describes the trees.
 */
export const PEERS_KEY = Buffer.from('peers');
/**
 * The key of the record that stores how many commits each peer has reported making to its own disk. It is stored in the
 * database tree `peers`.
 */
export const HEARD_KEY = Buffer.from('heard');

const VERSION = 1;
const MANIFEST_BYTES = 57;

/** A fixed-size summary of the log, rewritten by every commit. */
export interface Manifest {
  /**
   * The sequence number of the database commit that wrote this manifest, starting at 1. LMDB keeps the last two commits
   * on disk, so the two stored manifests must have consecutive numbers.
   */
  readonly commitSequence: number;
  readonly incarnation: number;
  /**
   * The last log slot that was discarded. The log consists of the slots after it, up to and including `lastSlot`.
   * Entries at or below this slot may still be on disk, but only until they are deleted.
   */
  readonly trimmedThroughSlot: Slot;
  readonly lastSlot: Slot;
  readonly chosenThroughSlot: Slot;
  /**
   * A checksum over all digests, which reveals a digest that is left over from an older commit. A digest lists the
   * checksums of the entries in one block of log slots, and has a checksum of its own. This value is the sum of those
   * digest checksums, modulo 2^32, over the blocks still in the log.
   */
  readonly digestSum: number;
  /**
   * The checksum of the record that holds the Paxos promise. A mismatch reveals that the disk returned an outdated
   * promise.
   */
  readonly promiseChecksum: number;
  /** The checksum of the record that lists the peers' storage ids. 0 if that record doesn't exist yet. */
  readonly peersChecksum: number;
}

export function decodeManifest(bytes: Buffer | undefined): Manifest | undefined {
  const body = unseal(bytes);
  if (bytes?.length !== MANIFEST_BYTES || body?.readUInt8(0) !== VERSION) return undefined;
  const [commitSequence, incarnation, trimmedThroughSlot, lastSlot, chosenThroughSlot] = [5, 13, 21, 29, 37].map((at) =>
    readUint64(bytes, at),
  );
  if (commitSequence === undefined || incarnation === undefined || trimmedThroughSlot === undefined) return undefined;
  if (lastSlot === undefined || chosenThroughSlot === undefined) return undefined;
  const slots = { trimmedThroughSlot, lastSlot, chosenThroughSlot };
  const [digestSum, promiseChecksum, peersChecksum] = [45, 49, 53].map((at) => bytes.readUInt32BE(at)) as Three;
  return { commitSequence, incarnation, ...slots, digestSum, promiseChecksum, peersChecksum };
}

type Three = [number, number, number];

export function decodePromise(bytes: Buffer | undefined): Ballot | undefined {
  if (bytes === undefined || unseal(bytes)?.readUInt8(0) !== VERSION) return undefined;
  const read = readBallot(bytes, 5);
  return read?.end === bytes.length ? read.ballot : undefined;
}

export function decodePeers(bytes: Buffer | undefined): Map<NodeId, string> | undefined {
  if (bytes === undefined || bytes.length < 7 || unseal(bytes)?.readUInt8(0) !== VERSION) return undefined;
  const ids: string[] = [];
  let offset = 7;
  while (offset < bytes.length) {
    const end = offset + 1 + bytes.readUInt8(offset);
    if (end > bytes.length) return undefined;
    ids.push(bytes.toString('utf8', offset + 1, end));
    offset = end;
  }
  if (ids.length !== 2 * bytes.readUInt16BE(5)) return undefined;
  const peers = new Map<NodeId, string>();
  for (let index = 0; index < ids.length; index += 2) peers.set(ids[index] ?? '', ids[index + 1] ?? '');
  return peers;
}

/**
 * Decodes the commit counts that peers have reported. A damaged record decodes as empty. That is acceptable, because
 * the counts only serve to detect a peer that runs on an old copy of its disk.
 */
export function decodeHeardFlushes(bytes: Buffer | undefined): Map<string, number> {
  const body = unseal(bytes);
  if (body?.readUInt8(0) !== VERSION) return new Map();
  return new Map(JSON.parse(body.toString('utf8', 1)) as [string, number][]);
}

export function decodeIdentity(bytes: Buffer | undefined): LogIdentity | undefined {
  const body = unseal(bytes);
  if (body?.readUInt8(0) !== VERSION) return undefined;
  return JSON.parse(body.toString('utf8', 1)) as LogIdentity;
}
