import { mkdirSync } from 'node:fs';
import { open } from 'lmdb';
import type { Database, RootDatabase } from 'lmdb';
import { blobBytes, gather, readBlob, writeBlob, writeBlobBytes } from './blobs.js';
import type { BlobTrees } from './blobs.js';
import {
  checkRecord,
  DEFAULT_MAX_RECORD_BYTES,
  endOfPrefix,
  finishKey,
  MAX_JOB_ID_BYTES,
  MAX_LISTED,
  MAX_NAME_BYTES,
  nameKey,
  readUint64,
  seal,
  uint64,
  unseal,
} from './encoding.js';
import { damaged, invalidArgument, TaskStoreError } from './task-store-error.js';
import type {
  BlobRange,
  BlobSource,
  ListedRecord,
  ListRecordsOptions,
  PruneOptions,
  TaskRecord,
  TaskStore,
  TaskStoreStats,
} from './task-store.js';

export interface EmbeddedTaskStoreOptions {
  /** A directory for this store alone, created if missing. The caller must ensure that only one process uses it. */
  readonly directory: string;
  /**
   * The maximum size of one blob, in bytes. Defaults to 64 MiB. This limits memory use, because a whole blob is held in
   * memory before it is written.
   */
  readonly maxBlobBytes?: number;
  /** The size limit of one job's record. Default 1 MiB. */
  readonly maxRecordBytes?: number;
  /** The maximum size of the writes waiting for the disk. Default 128 MiB; must exceed `maxBlobBytes`. */
  readonly maxQueuedBytes?: number;
}

type Tree = Database<Buffer, Buffer>;

interface Trees extends BlobTrees {
  /** Maps a job id to its finish time (8 bytes) and record, with a checksum. */
  readonly records: Tree;
  /** An index for pruning, oldest first. Keys are the finish time (8 bytes) and job id; values are empty. */
  readonly byFinish: Tree;
}

const NOTHING = Buffer.alloc(0);
/** The most records that `prune` deletes in one transaction. Short transactions let other writes run in between. */
const PRUNED_AT_ONCE = 500;

/**
 * Opens a task store in a local directory. Pass many records in one call: every write flushes the disk, and the
 * replicated log competes for that disk.
 *
 * LMDB's option `overlappingSync`, which lets a write resolve before it is flushed, is off. It would gain little,
 * because the next commit would still wait for the flush. It also has the pitfalls listed in the README of
 * `libs/storage`.
 */
export function openEmbeddedTaskStore(options: EmbeddedTaskStoreOptions): Promise<TaskStore> {
  mkdirSync(options.directory, { recursive: true });
  const root = open<Buffer, Buffer>({
    path: options.directory,
    noSubdir: false,
    mapSize: 2 ** 30,
    maxDbs: 5,
    overlappingSync: false,
    compression: false,
    encoding: 'binary',
    keyEncoding: 'binary',
    eventTurnBatching: false,
  });
  const tree = (name: string): Tree => root.openDB({ name, encoding: 'binary', keyEncoding: 'binary' });
  const blobTrees = { blobs: tree('blobs'), chunks: tree('chunks'), totals: tree('totals') };
  const trees = { records: tree('records'), byFinish: tree('byFinish'), ...blobTrees };
  return Promise.resolve(new EmbeddedTaskStore(options, root, trees));
}

class EmbeddedTaskStore implements TaskStore {
  readonly #maxBlobBytes: number;
  readonly #maxRecordBytes: number;
  readonly #maxQueuedBytes: number;
  #queuedBytes = 0;
  /**
   * The total size of all blobs, or undefined if it must be reloaded from disk. The total is tracked in memory, because
   * a transaction can't read a value that it has just written.
   */
  #blobBytes: number | undefined;
  #isClosed = false;
  /**
   * The promise of the most recently queued write. Each write waits for the previous write to finish, because it reads
   * data that the previous write may change.
   */
  #lastWrite: Promise<void> = Promise.resolve();

  constructor(
    options: EmbeddedTaskStoreOptions,
    private readonly root: RootDatabase<Buffer, Buffer>,
    private readonly trees: Trees,
  ) {
    this.#maxBlobBytes = options.maxBlobBytes ?? 64 * 2 ** 20;
    this.#maxRecordBytes = options.maxRecordBytes ?? DEFAULT_MAX_RECORD_BYTES;
    this.#maxQueuedBytes = options.maxQueuedBytes ?? 128 * 2 ** 20;
  }

  async putRecords(records: readonly TaskRecord[]): Promise<void> {
    const latest = new Map<string, { key: Buffer; finishedAtMs: number; sealed: Buffer }>();
    let bytes = 0;
    for (const record of records) {
      const { jobId, finishedAtMs, bytes: value } = record;
      const key = checkRecord(record, this.#maxRecordBytes);
      latest.set(jobId, { key, finishedAtMs, sealed: seal(key, uint64(finishedAtMs), value) });
      bytes += value.length;
    }
    await this.#write(bytes, () => {
      for (const { key, finishedAtMs, sealed } of latest.values()) {
        const before = finishedAtOf(key, this.trees.records.getBinary(key));
        if (before !== undefined && before !== finishedAtMs) put(this.trees.byFinish.remove(finishKey(before, key)));
        put(this.trees.records.put(key, sealed));
        put(this.trees.byFinish.put(finishKey(finishedAtMs, key), NOTHING));
      }
    });
  }

  async getRecord(jobId: string): Promise<Uint8Array | undefined> {
    this.#assertOpen();
    const key = nameKey(jobId, 'jobId', MAX_JOB_ID_BYTES);
    const sealed = this.trees.records.getBinary(key);
    if (sealed === undefined) return undefined;
    const value = unseal(key, sealed);
    if (value === undefined) throw damaged(jobId);
    return new Uint8Array(value.subarray(8));
  }

  async listRecords({
    beforeJobId,
    afterJobId,
    limit,
    maxBytes = Infinity,
  }: ListRecordsOptions): Promise<readonly ListedRecord[]> {
    this.#assertOpen();
    if (!Number.isSafeInteger(limit) || limit < 1 || limit > MAX_LISTED) throw invalidArgument('limit', '1 to 10,000');
    const before = beforeJobId === undefined ? undefined : nameKey(beforeJobId, 'beforeJobId', MAX_JOB_ID_BYTES);
    const start = afterJobId ? nameKey(afterJobId, 'afterJobId', MAX_JOB_ID_BYTES) : before;
    const from = start === undefined ? {} : { start, exclusiveStart: true };
    const listed: ListedRecord[] = [];
    let listedBytes = 0;
    for (const { key, value: sealed } of this.trees.records.getRange({
      ...from,
      reverse: afterJobId === undefined,
      limit,
    })) {
      const value = unseal(key, sealed);
      const finishedAtMs = value === undefined ? 0 : readUint64(value);
      const bytes = value === undefined ? undefined : new Uint8Array(value.subarray(8));
      listed.push({ jobId: key.toString(), finishedAtMs, bytes });
      listedBytes += bytes?.length ?? 0;
      if (listedBytes >= maxBytes) break;
    }
    return listed;
  }

  async deleteRecords(jobIds: readonly string[]): Promise<void> {
    // A transaction can't read its own writes, so a repeated id would subtract the size of its blobs twice.
    const keys = [...new Set(jobIds)].map((jobId) => nameKey(jobId, 'jobId', MAX_JOB_ID_BYTES));
    for (let at = 0; at < keys.length; at += PRUNED_AT_ONCE) {
      await this.#write(0, () => {
        for (const key of keys.slice(at, at + PRUNED_AT_ONCE))
          this.#dropRecord(finishKey(finishedAtOf(key, this.trees.records.getBinary(key)) ?? 0, key));
      });
    }
  }

  async putBlob(name: string, source: BlobSource): Promise<void> {
    this.#assertOpen();
    const key = nameKey(name, 'name', MAX_NAME_BYTES);
    const pieces = await gather(name, source, this.#maxBlobBytes);
    const bytes = pieces.reduce((sum, piece) => sum + piece.length, 0);
    await this.#write(bytes, () => this.#writeBlob(key, pieces));
  }

  async getBlob(name: string, range?: BlobRange): Promise<Uint8Array | undefined> {
    this.#assertOpen();
    return readBlob(this.trees, name, nameKey(name, 'name', MAX_NAME_BYTES), range);
  }

  async deleteBlob(name: string): Promise<void> {
    const key = nameKey(name, 'name', MAX_NAME_BYTES);
    await this.#write(0, () => this.#writeBlob(key, undefined));
  }

  async prune({ maxRecords = Infinity, finishedBeforeMs = 0, maxBlobBytes = Infinity }: PruneOptions): Promise<number> {
    let pruned = 0;
    for (;;) {
      let dropped = 0;
      await this.#write(0, () => (dropped = this.#dropOldest(maxRecords, finishedBeforeMs, maxBlobBytes)));
      pruned += dropped;
      if (dropped < PRUNED_AT_ONCE) return pruned;
    }
  }

  stats(): Promise<TaskStoreStats> {
    const { records, blobs } = this.trees;
    return Promise.resolve({ records: entriesOf(records), blobs: entriesOf(blobs), blobBytes: this.#countBlobBytes() });
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#lastWrite;
    await this.root.close();
  }

  #dropOldest(maxRecords: number, finishedBeforeMs: number, maxBlobBytes: number): number {
    const surplus = Math.max(0, entriesOf(this.trees.byFinish) - maxRecords);
    let dropped = 0;
    for (const key of this.trees.byFinish.getKeys({ limit: PRUNED_AT_ONCE })) {
      const isFew = dropped >= surplus && (maxBlobBytes === Infinity || this.#countBlobBytes() <= maxBlobBytes);
      if (isFew && readUint64(key) >= finishedBeforeMs) break;
      this.#dropRecord(key);
      dropped += 1;
    }
    return dropped;
  }

  #dropRecord(byFinish: Buffer): void {
    const jobId = byFinish.subarray(8);
    put(this.trees.byFinish.remove(byFinish));
    put(this.trees.records.remove(jobId));
    const prefix = Buffer.concat([jobId, Buffer.from('/')]);
    for (const name of this.trees.blobs.getKeys({ start: prefix, end: endOfPrefix(prefix) })) {
      this.#writeBlob(name, undefined);
    }
  }

  #countBlobBytes(): number {
    this.#blobBytes ??= blobBytes(this.trees);
    return this.#blobBytes;
  }

  #writeBlob(name: Buffer, pieces: readonly Buffer[] | undefined): void {
    const before = this.#countBlobBytes();
    this.#blobBytes = Math.max(0, before + writeBlob(this.trees, name, pieces));
    writeBlobBytes(this.trees, this.#blobBytes);
  }

  /** Runs `write` as one transaction, after all earlier writes. */
  #write(bytes: number, write: () => unknown): Promise<void> {
    if (this.#isClosed) return Promise.reject(closed());
    if (this.#queuedBytes + bytes > this.#maxQueuedBytes) return Promise.reject(this.#overloaded());
    this.#queuedBytes += bytes;
    const done = this.#lastWrite.then(() => this.root.batch(() => void write()));
    this.#lastWrite = done.then(
      () => void (this.#queuedBytes -= bytes),
      () => void (this.#queuedBytes -= bytes),
    );
    return done.then(
      () => undefined,
      (error: unknown) => {
        this.#blobBytes = undefined;
        return Promise.reject(unavailable(error));
      },
    );
  }

  #assertOpen(): void {
    if (this.#isClosed) throw closed();
  }

  #overloaded(): TaskStoreError {
    const maxQueuedBytes = this.#maxQueuedBytes;
    const message = `More than ${String(maxQueuedBytes)} bytes wait to be written to the task store. Try again when earlier writes are done.`;
    return new TaskStoreError({ code: 'overloaded', maxQueuedBytes }, message);
  }
}

/**
 * Ignores the rejection of one write inside a transaction, so that it isn't reported as unhandled. The error isn't
 * lost, because the promise of the whole transaction rejects too.
 */
function put(promise: Promise<boolean>): void {
  promise.catch(() => undefined);
}

function finishedAtOf(key: Buffer, sealed: Buffer | undefined): number | undefined {
  const value = unseal(key, sealed);
  return value === undefined ? undefined : readUint64(value);
}

function entriesOf(tree: Tree): number {
  return (tree.getStats() as { entryCount: number }).entryCount;
}

function closed(): TaskStoreError {
  return new TaskStoreError({ code: 'closed' }, 'The task store is closed. Open it again before using it.');
}

function unavailable(cause: unknown): TaskStoreError {
  const reason = (cause as { commitError?: Promise<unknown> }).commitError;
  reason?.catch(() => undefined);
  const message =
    'The task store could not be written. Look for disk errors and a full disk; nothing but history is affected.';
  return new TaskStoreError({ code: 'unavailable' }, message, { cause });
}
