import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  statSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import {
  decodeHeardFlushes,
  decodeIdentity,
  decodeManifest,
  decodePeers,
  decodePromise,
  encodeIdentity,
  encodeManifest,
  encodePromise,
  HEARD_KEY,
  IDENTITY_KEY,
  LOG_FORMAT_VERSION,
  MANIFEST_KEY,
  PEERS_KEY,
  PROMISE_KEY,
} from './head-records.js';
import type { Manifest } from './head-records.js';
import { getBytes, openEnvironment } from './lmdb-environment.js';
import type { Environment } from './lmdb-environment.js';
import { ZERO_BALLOT } from './log-store.js';
import type { LogIdentity } from './log-store.js';
import { checkSnapshots } from './snapshot-check.js';
import { promiseDamaged, StorageError, storeDamaged, unsupportedFormat } from './storage-error.js';
import type { Ballot, NodeId } from '@synod/consensus';

/**
 * The names of the log's LMDB trees (named databases):
 * - `head`: the node's identity, its Paxos promise, and the manifest that describes the log.
 * - `peers`: each peer's storage id and the number of disk flushes that it has reported.
 * - `digests`: the checksums of the log entries, in blocks of 128 slots.
 * - `entries`: the log entries, by slot.
 *
 * `head` must fit in one page (see snapshot-check.ts), so data that can grow large needs its own tree.
 */
export type LogTreeName = 'head' | 'peers' | 'digests' | 'entries';
export const LOG_TREE_NAMES: readonly LogTreeName[] = ['head', 'peers', 'digests', 'entries'];
export type LogEnvironment = Environment<LogTreeName>;

export interface LogHead {
  readonly identity: LogIdentity;
  readonly promised: Ballot;
  readonly promiseChecksum: number;
  readonly manifest: Manifest;
  readonly peers: ReadonlyMap<NodeId, string>;
  readonly heardFlushes: ReadonlyMap<string, number>;
}

export interface OpenedLog {
  readonly environment: LogEnvironment;
  readonly head: LogHead;
}

const LOG_DIRECTORY = 'log';
const IDENTITY_FILE = 'identity';

export function dataFileOf(directory: string): string {
  return join(directory, LOG_DIRECTORY, 'data.mdb');
}

/** True if this directory has, or once had, a log. */
export function isFormatted(directory: string): boolean {
  return existsSync(join(directory, IDENTITY_FILE));
}

/**
 * Opens the log's LMDB environment in `directory`, which the caller has locked. Initializes a new directory first.
 *
 * The last step of initialization writes the file `identity`. If that file exists but the log is missing or blank, the
 * log was lost. No new log is created then, because the node would have forgotten its Paxos votes (pitfall P3).
 */
export async function openLogEnvironment(
  directory: string,
  mapSizeBytes: number,
  identityIfNew: () => LogIdentity,
): Promise<OpenedLog> {
  const fresh = isFresh(directory);
  mkdirSync(join(directory, LOG_DIRECTORY), { recursive: true });
  const environment = guarded(directory, () =>
    openEnvironment<LogTreeName>({
      path: join(directory, LOG_DIRECTORY),
      treeNames: LOG_TREE_NAMES,
      mapSizeBytes,
    }),
  );
  try {
    if (fresh) await format(environment, identityIfNew());
    const head = guarded(directory, () => readHead(environment, directory));
    writeIdentityFile(directory, head.identity);
    return { environment, head };
  } catch (error) {
    await environment.close();
    throw error;
  }
}

/** Runs `read`, and converts LMDB's errors into `storeDamaged`. */
export function guarded<T>(directory: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof StorageError) throw error;
    const damage = storeDamaged(directory, error instanceof Error ? error.message : String(error));
    throw Object.assign(damage, { cause: error });
  }
}

function isFresh(directory: string): boolean {
  const formatted = existsSync(join(directory, IDENTITY_FILE));
  const file = dataFileOf(directory);
  if (!existsSync(file) || statSync(file).size === 0) {
    if (formatted) throw storeDamaged(directory, 'the log is gone, though the directory was formatted');
    return true;
  }
  const check = checkSnapshots(file, 'head');
  switch (check.kind) {
    case 'intact':
      return false;
    case 'damaged':
      throw storeDamaged(directory, check.detail);
    case 'foreign':
      throw unsupportedFormat(directory, check.detail);
    case 'unformatted':
      if (formatted) throw storeDamaged(directory, 'the log is blank, though the directory was formatted');
      return true;
  }
}

async function format(environment: LogEnvironment, identity: LogIdentity): Promise<void> {
  const { base = 0 } = identity;
  const promise = encodePromise(ZERO_BALLOT);
  const manifest = encodeManifest({
    commitSequence: 1,
    incarnation: 0,
    trimmedThroughSlot: base,
    lastSlot: base,
    chosenThroughSlot: base,
    digestSum: 0,
    promiseChecksum: promise.readUInt32BE(0),
    peersChecksum: 0,
  });
  const bytes = encodeIdentity({ ...identity, formatVersion: LOG_FORMAT_VERSION });
  await environment.commit((sink) => {
    sink.put(environment.trees.head, IDENTITY_KEY, bytes);
    sink.put(environment.trees.head, PROMISE_KEY, promise);
    sink.put(environment.trees.head, MANIFEST_KEY, manifest);
  });
}

function readHead(environment: LogEnvironment, directory: string): LogHead {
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
  return { identity, promised, promiseChecksum, manifest, peers, heardFlushes };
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

/**
 * Writes the `identity` file if it is missing or differs, as happens after a crash during formatting or after damage.
 */
function writeIdentityFile(directory: string, identity: LogIdentity): void {
  const file = join(directory, IDENTITY_FILE);
  const bytes = Buffer.from(`${JSON.stringify(identity, undefined, 2)}\n`);
  if (existsSync(file)) {
    const found = readFileSync(file);
    if (found.equals(bytes)) return;
    const other = storageIdOf(found);
    if (other !== undefined && other !== identity.storageId) {
      throw unsupportedFormat(directory, `the file ${IDENTITY_FILE} is of storage id ${other}, the log of another`);
    }
  }
  // A new file's name is durable only after its directory is flushed, and LMDB doesn't do that.
  for (const path of [join(directory, LOG_DIRECTORY), directory, dirname(directory)]) flushPath(path);
  const temporary = `${file}.new`;
  const descriptor = openSync(temporary, 'w', 0o644);
  writeSync(descriptor, bytes);
  fsyncSync(descriptor);
  closeSync(descriptor);
  renameSync(temporary, file);
  flushPath(directory);
}

function storageIdOf(bytes: Buffer): string | undefined {
  try {
    const { storageId } = JSON.parse(bytes.toString('utf8')) as { storageId?: unknown };
    return typeof storageId === 'string' ? storageId : undefined;
  } catch {
    return undefined;
  }
}

function flushPath(path: string): void {
  const descriptor = openSync(path, 'r');
  fsyncSync(descriptor);
  closeSync(descriptor);
}
