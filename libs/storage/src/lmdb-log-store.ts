import { statSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import { assert } from '@synod/base';
import type { AcceptedEntry, Ballot, LogWrite, NodeId, Slot } from '@synod/consensus';
import { uint64Key } from './bytes.js';
import { DigestLedger } from './digest-ledger.js';
import { lockDirectory } from './directory-lock.js';
import type { DirectoryLock } from './directory-lock.js';
import { encodeEntry } from './entry-record.js';
import type { EncodedEntry } from './entry-record.js';
import { GroupCommit, killOwnProcess } from './group-commit.js';
import {
  encodeHeardFlushes,
  encodeManifest,
  encodePeers,
  encodePromise,
  HEARD_KEY,
  MANIFEST_KEY,
  PEERS_KEY,
  PROMISE_KEY,
} from './head-records.js';
import type { Manifest } from './head-records.js';
import type { WriteSink } from './lmdb-environment.js';
import { dataFileOf, openLogEnvironment } from './lmdb-log-open.js';
import type { LogEnvironment, LogHead } from './lmdb-log-open.js';
import { isLowerBallot } from './log-store.js';
import type { LogIdentity, LogStore, LogStoreStats, RecoveredLog } from './log-store.js';
import { LogGarbage } from './log-garbage.js';
import { LogReader } from './log-reader.js';
import { scanLog } from './log-scan.js';
import type { LogScan } from './log-scan.js';
import { notePeer, recoverLog } from './recovery.js';
import { StorageError, storeClosed } from './storage-error.js';

export interface OpenLogStoreOptions {
  /** The node's data directory. The log is stored in its subdirectory `log`. */
  readonly directory: string;
  /**
   * Returns the identity to store in a new log. The function is not called for an existing log. The `formatVersion` in
   * its result is ignored.
   */
  readonly identityIfNew: () => LogIdentity;
  /** The initial size of LMDB's memory map, which grows automatically. Default 1 GiB. */
  readonly mapSizeBytes?: number;
  /** The maximum number of appends waiting for a flush. Default 65,536, far more than the Paxos code has in flight. */
  readonly maxQueuedAppends?: number;
  /** Called when a commit fails; the process must not carry on. Default: sends SIGKILL to this process. */
  readonly onFatal?: (error: Error) => void;
  readonly monotonicMs?: () => number;
  /**
   * A lower bound for the node's incarnation, a number that must increase with each restart. Pass the wall time in
   * milliseconds. The incarnation then exceeds every value that peers have seen, even after the disk was replaced or
   * rolled back. Default 1.
   */
  readonly leastIncarnation?: number;
}

/** The writes of one `append` call, encoded at the time of the call. */
interface PendingAppend {
  readonly entries: readonly (EncodedEntry & { readonly slot: Slot })[];
  readonly promised: Ballot | undefined;
  readonly trimmedThroughSlot: Slot;
  /** The encoded record of all known peers; undefined if this append adds no peer. */
  readonly peers: Buffer | undefined;
  readonly heard: Buffer | undefined;
}

/** An empty append. Submit it to force a commit, which always rewrites the log's metadata record (the manifest). */
const NOTHING: PendingAppend = {
  entries: [],
  promised: undefined,
  trimmedThroughSlot: 0,
  peers: undefined,
  heard: undefined,
};

/**
 * Opens the log in `directory`, formatting it if it is new, and durably increases the node's restart number (its
 * incarnation). Rejects with `directoryLocked`, `unsupportedFormat`, `promiseDamaged` or `storeDamaged`.
 */
export async function openLogStore(options: OpenLogStoreOptions): Promise<LogStore> {
  const lock = lockDirectory(options.directory);
  try {
    const mapSizeBytes = options.mapSizeBytes ?? 2 ** 30;
    const { environment, head } = await openLogEnvironment(options.directory, mapSizeBytes, options.identityIfNew);
    try {
      const scan = await scanLog(environment, head.manifest);
      const store = new LmdbLogStore(options, { lock, environment, head, scan });
      await store.start();
      return store;
    } catch (error) {
      await environment.close();
      throw error;
    }
  } catch (error) {
    lock.release();
    throw error;
  }
}

interface LogModules {
  readonly lock: DirectoryLock;
  readonly environment: LogEnvironment;
  readonly head: LogHead;
  readonly scan: LogScan;
}

class LmdbLogStore implements LogStore {
  readonly identity: LogIdentity;
  readonly incarnation: number;

  readonly #directory: string;
  readonly #environment: LogEnvironment;
  readonly #lock: DirectoryLock;
  readonly #commits: GroupCommit<PendingAppend>;
  readonly #ledger: DigestLedger;
  readonly #reader: LogReader;
  readonly #garbage: LogGarbage;
  /**
   * Whether new entries may be written with LMDB's MDB_APPEND flag. That flag relies on the highest key in the tree
   * being correct, so this is false if the log was found damaged at startup.
   */
  readonly #mayAppend: boolean;
  /**
   * The record that holds the log's metadata. Each commit writes an updated copy to disk, and then stores that copy in
   * this field.
   */
  #manifest: Manifest;
  /**
   * The highest Paxos ballot that this node has promised. This field and the three below it are updated before the
   * corresponding write reaches the disk.
   */
  #promised: Ballot;
  #chosenThroughSlot: Slot;
  #trimmedThroughSlot: Slot;
  readonly #peers: Map<NodeId, string>;
  /**
   * How many times this node and each of its peers had flushed their logs, as stored on disk when the log was opened.
   * The counts reveal a node whose disk was replaced with an older copy.
   */
  readonly #found: { readonly flushes: number; readonly heardFlushes: ReadonlyMap<string, number> };
  /**
   * All log slots up to this one must be treated as deleted, as `recover` found at startup. The next commit records the
   * deletion on disk.
   */
  #recoveredTrim: Slot = 0;
  #isClosed = false;

  constructor(options: OpenLogStoreOptions, modules: LogModules) {
    const { manifest, identity, promised, peers } = modules.head;
    this.identity = identity;
    this.incarnation = Math.max(manifest.incarnation + 1, options.leastIncarnation ?? 1);
    this.#directory = options.directory;
    this.#environment = modules.environment;
    this.#lock = modules.lock;
    this.#ledger = new DigestLedger(modules.environment.trees.digests, modules.scan);
    this.#reader = new LogReader(options.directory, modules.environment);
    this.#garbage = new LogGarbage(modules.environment);
    this.#mayAppend = !modules.scan.hasUnknown;
    this.#manifest = { ...manifest, incarnation: this.incarnation, digestSum: modules.scan.digestSum };
    this.#promised = promised;
    this.#chosenThroughSlot = manifest.chosenThroughSlot;
    this.#trimmedThroughSlot = manifest.trimmedThroughSlot;
    this.#peers = new Map(peers);
    this.#found = { flushes: manifest.commitSequence, heardFlushes: modules.head.heardFlushes };
    this.#commits = new GroupCommit({
      directory: options.directory,
      commit: (appends) => this.#commit(appends),
      onFatal: options.onFatal ?? killOwnProcess,
      monotonicMs: options.monotonicMs ?? (() => performance.now()),
      maxQueued: options.maxQueuedAppends ?? 65_536,
    });
  }

  /**
   * Saves two things to disk: the number that identifies this start of the node (its incarnation), and the log slots
   * that were found damaged at startup. This must finish before the node sends its first message.
   */
  async start(): Promise<void> {
    await this.#commits.submit(NOTHING);
  }

  get flushesEver(): number {
    return this.#manifest.commitSequence;
  }

  recover(imageSlot: Slot = 0): RecoveredLog {
    const { lastSlot, trimmedThroughSlot, commitSequence } = this.#manifest;
    const recovered = recoverLog(
      {
        promised: this.#promised,
        chosenThroughHint: this.#chosenThroughSlot,
        lastSlot,
        trimmedThroughSlot,
        peers: this.#peers,
        stateOf: (slot) => this.#reader.stateOf(slot, commitSequence),
        read: (slot) => this.#reader.slot(slot, commitSequence),
      },
      imageSlot,
    );
    this.#recoveredTrim = recovered.trimmedThroughSlot;
    this.#trimmedThroughSlot = Math.max(this.#trimmedThroughSlot, this.#recoveredTrim);
    return { ...recovered, ...this.#found };
  }

  append(writes: readonly LogWrite[]): Promise<void> {
    if (this.#isClosed) return Promise.reject(storeClosed());
    const pending = { ...NOTHING, entries: [] as (EncodedEntry & { slot: Slot })[] };
    let isHintOnly = true;
    for (const write of writes) {
      isHintOnly &&= write.kind === 'chosenThrough' && write.isAwaited !== true;
      this.#note(write, pending);
    }
    return isHintOnly ? Promise.resolve() : this.#commits.submit(pending);
  }

  #note(write: LogWrite, pending: Writable<PendingAppend> & { entries: (EncodedEntry & { slot: Slot })[] }): void {
    switch (write.kind) {
      case 'chosenThrough':
        this.#chosenThroughSlot = Math.max(this.#chosenThroughSlot, write.slot);
        return;
      case 'promised':
        assert(!isLowerBallot(write.ballot, this.#promised), 'I1 promised never falls');
        pending.promised = this.#promised = write.ballot;
        return;
      case 'accepted':
        assert(write.accepted.slot > this.#trimmedThroughSlot, 'I7 nothing is accepted below the trim');
        pending.entries.push({ slot: write.accepted.slot, ...encodeEntry(write.accepted) });
        return;
      case 'trimmed':
        this.#trimmedThroughSlot = Math.max(this.#trimmedThroughSlot, write.throughSlot);
        pending.trimmedThroughSlot = this.#trimmedThroughSlot;
        return;
      case 'peer':
        if (notePeer(this.#peers, write.nodeId, write.storageId)) pending.peers = encodePeers(this.#peers);
        return;
      case 'heardFlushes':
        pending.heard = encodeHeardFlushes(write.byStorageId);
        return;
    }
  }

  read(fromSlot: Slot, throughSlot: Slot, maxBytes: number): readonly AcceptedEntry[] {
    if (this.#isClosed) throw storeClosed();
    const { lastSlot, commitSequence } = this.#manifest;
    const from = Math.max(this.#trimmedThroughSlot + 1, fromSlot);
    return this.#reader.read(from, Math.min(throughSlot, lastSlot), maxBytes, commitSequence);
  }

  stats(): LogStoreStats {
    const directory = this.#directory;
    return {
      flushes: this.#commits.flushes,
      lastFlushDurationMs: this.#commits.lastFlushDurationMs,
      oldestOutstandingFlushMs: this.#commits.oldestOutstandingMs,
      queuedAppends: this.#commits.queued,
      // Read the file size only on demand. A coordinator polls the other fields a hundred times per second, and a hung
      // disk must not block that.
      get bytesOnDisk() {
        return statSync(dataFileOf(directory)).size;
      },
    };
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#chosenThroughSlot > this.#manifest.chosenThroughSlot) {
      await this.#commits.submit(NOTHING);
    }
    await this.#commits.close();
    await this.#environment.close();
    this.#lock.release();
  }

  /** Writes all queued appends to LMDB in one transaction, together with the updated checksums and log metadata. */
  async #commit(appends: readonly PendingAppend[]): Promise<void> {
    const before = this.#manifest;
    const latest = merge(appends, Math.max(before.trimmedThroughSlot, this.#recoveredTrim));
    const slots = [...latest.entries.keys()].sort((a, b) => a - b);
    const { trimmedThroughSlot } = latest;
    const lastSlot = Math.max(before.lastSlot, trimmedThroughSlot, slots.at(-1) ?? 0);
    const digests = this.#ledger.update(latest.entries, before, { trimmedThroughSlot, lastSlot });
    const promise = latest.promised === undefined ? undefined : encodePromise(latest.promised);
    const manifest: Manifest = {
      ...before,
      commitSequence: before.commitSequence + 1,
      trimmedThroughSlot,
      lastSlot,
      chosenThroughSlot: this.#chosenThroughSlot,
      digestSum: digests.sum,
      promiseChecksum: promise?.readUInt32BE(0) ?? before.promiseChecksum,
      peersChecksum: latest.peers?.readUInt32BE(0) ?? before.peersChecksum,
    };
    const garbage = this.#garbage.next(trimmedThroughSlot);
    const { trees } = this.#environment;
    await this.#environment.commit((sink) => {
      for (const key of garbage.entries) sink.remove(trees.entries, key);
      for (const key of garbage.digests) sink.remove(trees.digests, key);
      for (const slot of slots) {
        const entry = latest.entries.get(slot);
        if (entry !== undefined) this.#putEntry(sink, slot > before.lastSlot, slot, entry.bytes);
      }
      for (const [block, bytes] of digests.records) sink.put(trees.digests, uint64Key(block), bytes);
      if (promise !== undefined) sink.put(trees.head, PROMISE_KEY, promise);
      if (latest.peers !== undefined) sink.put(trees.peers, PEERS_KEY, latest.peers);
      if (latest.heard !== undefined) sink.put(trees.peers, HEARD_KEY, latest.heard);
      sink.put(trees.head, MANIFEST_KEY, encodeManifest(manifest));
    });
    this.#manifest = manifest;
    this.#ledger.evict();
    if (garbage.isMore) this.#collectMore();
  }

  /** Schedules another commit, to delete more of the obsolete entries. Each commit deletes only a limited number. */
  #collectMore(): void {
    this.#commits.submit(NOTHING).catch((error: unknown) => {
      // A StorageError is safe to ignore here. If the commit was refused before it started, a later commit deletes the
      // obsolete entries. If writing to disk failed, `onFatal` has already been called.
      if (!(error instanceof StorageError)) throw error;
    });
  }

  #putEntry(sink: WriteSink, isHighest: boolean, slot: Slot, bytes: Buffer): void {
    const { entries } = this.#environment.trees;
    if (isHighest && this.#mayAppend) sink.append(entries, uint64Key(slot), bytes);
    else sink.put(entries, uint64Key(slot), bytes);
  }
}

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };

interface Merged {
  readonly entries: ReadonlyMap<Slot, EncodedEntry>;
  readonly promised: Ballot | undefined;
  readonly trimmedThroughSlot: Slot;
  readonly peers: Buffer | undefined;
  readonly heard: Buffer | undefined;
}

/**
 * Merges several pending `append` calls into one set of writes. A later write to a slot replaces an earlier one.
 * Entries for slots that are already deleted are dropped.
 */
function merge(appends: readonly PendingAppend[], trimmedBefore: Slot): Merged {
  const entries = new Map<Slot, EncodedEntry>();
  let { promised, trimmedThroughSlot, peers, heard } = { ...NOTHING, trimmedThroughSlot: trimmedBefore };
  for (const append of appends) {
    for (const entry of append.entries) entries.set(entry.slot, entry);
    promised = append.promised ?? promised;
    peers = append.peers ?? peers;
    heard = append.heard ?? heard;
    trimmedThroughSlot = Math.max(trimmedThroughSlot, append.trimmedThroughSlot);
  }
  for (const slot of [...entries.keys()]) if (slot <= trimmedThroughSlot) entries.delete(slot);
  return { entries, promised, trimmedThroughSlot, peers, heard };
}
