import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Ballot, NodeId } from '@synod/consensus';
import type { LogIdentity } from '@synod/storage';
import {
  getBytes,
  guarded,
  isWellFormed,
  LOG_FORMAT_VERSION,
  openEnvironment,
  placeholderOf,
  promiseDamaged,
  storeDamaged,
  unsupportedFormat,
} from '@synod/storage/internals';
import type { Environment } from '@synod/storage/internals';
import {
  decodeHeardFlushes,
  decodeIdentity,
  decodeManifest,
  decodePeers,
  decodePromise,
  HEARD_KEY,
  IDENTITY_KEY,
  MANIFEST_KEY,
  PEERS_KEY,
  PROMISE_KEY,
} from './head-records.js';
import type { Manifest } from './head-records.js';
import { checkSnapshots } from './snapshot-check.js';

/**
 * The names of the log's LMDB trees (named databases):
 * - `head`: the node's identity, its Paxos promise, and the manifest that describes the log.
 * - `peers`: each peer's storage id and the number of disk flushes that it has reported.
 * - `digests`: the checksums of the log entries, in blocks of 128 slots.
 * - `entries`: the log entries, by slot.
 */
type LogTreeName = 'head' | 'peers' | 'digests' | 'entries';
const LOG_TREE_NAMES: readonly LogTreeName[] = ['head', 'peers', 'digests', 'entries'];
export type LogEnvironment = Environment<LogTreeName>;

export interface LogHead {
  readonly identity: LogIdentity;
  readonly promised: Ballot;
  readonly manifest: Manifest;
  readonly peers: ReadonlyMap<NodeId, string>;
  readonly heardFlushes: ReadonlyMap<string, number>;
}

/** The initial size of LMDB's memory map, which grows automatically. */
const MAP_SIZE_BYTES = 2 ** 30;

/** The log's data file, which a conversion replaces with the placeholder. */
export function dataFileOf(directory: string): string {
  return placeholderOf(directory);
}

/** Whether `directory` has a log in LMDB. Throws if it has a data file that LMDB can't open safely. */
export function hasLmdbLog(directory: string): boolean {
  const file = dataFileOf(directory);
  if (!existsSync(file)) return false;
  const check = checkSnapshots(file, 'head');
  switch (check.kind) {
    case 'intact':
      if (!isWellFormed(file, 'writing')) throw storeDamaged(directory, `a page of ${file} is malformed`);
      return true;
    case 'damaged':
      throw storeDamaged(directory, check.detail);
    case 'foreign':
      throw unsupportedFormat(directory, check.detail);
    case 'unformatted':
      return false;
  }
}

/** Opens the log's LMDB environment in `directory`, which the caller has locked. */
export function openLogEnvironment(directory: string): LogEnvironment {
  const path = dirname(dataFileOf(directory));
  return guarded(directory, () => openEnvironment({ path, treeNames: LOG_TREE_NAMES, mapSizeBytes: MAP_SIZE_BYTES }));
}

export function readHead(environment: LogEnvironment, directory: string): LogHead {
  const { head } = environment.trees;
  const identity = decodeIdentity(getBytes(head, IDENTITY_KEY));
  if (identity === undefined) throw storeDamaged(directory, 'the identity record is damaged');
  if (identity.formatVersion !== LOG_FORMAT_VERSION) {
    throw unsupportedFormat(directory, `format version ${String(identity.formatVersion)}`);
  }
  const manifest = decodeManifest(getBytes(head, MANIFEST_KEY));
  if (manifest === undefined) throw storeDamaged(directory, 'the manifest is damaged');
  const promiseBytes = getBytes(head, PROMISE_KEY);
  const promised = decodePromise(promiseBytes);
  if (promised === undefined || promiseBytes === undefined) throw promiseDamaged(directory, 'its checksum is wrong');
  const promiseChecksum = promiseBytes.readUInt32BE(0);
  if (promiseChecksum !== manifest.promiseChecksum) throw promiseDamaged(directory, 'it is an older one');
  const peers = readPeers(environment, directory, manifest);
  const heardFlushes = decodeHeardFlushes(getBytes(environment.trees.peers, HEARD_KEY));
  return { identity, promised, manifest, peers, heardFlushes };
}

/**
 * Reads each peer's storage id, which identifies the peer's disk. Throws if the record is damaged. Without the ids,
 * this node wouldn't notice a peer that comes back with a different disk (invariant I10).
 */
function readPeers(environment: LogEnvironment, directory: string, manifest: Manifest): ReadonlyMap<NodeId, string> {
  const bytes = getBytes(environment.trees.peers, PEERS_KEY);
  if (bytes === undefined && manifest.peersChecksum === 0) return new Map();
  const peers = decodePeers(bytes);
  if (peers === undefined || bytes === undefined) throw storeDamaged(directory, 'the record of peers is damaged');
  if (bytes.readUInt32BE(0) !== manifest.peersChecksum) {
    throw storeDamaged(directory, 'the record of peers is an older one');
  }
  return peers;
}
