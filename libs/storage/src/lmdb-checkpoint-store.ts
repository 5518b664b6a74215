import { statSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { assert } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { lockDirectory } from './directory-lock.js';
import type { DirectoryLock } from './directory-lock.js';
import { GroupCommit, killOwnProcess } from './group-commit.js';
import { encodeCheckpointManifest } from './checkpoint-manifest.js';
import type { CheckpointManifest, CheckpointSide } from './checkpoint-manifest.js';
import { DEFAULT_READING_MS } from './checkpoint-store.js';
import type {
  CheckpointAbsence,
  CheckpointBatch,
  CheckpointReading,
  CheckpointRecord,
  CheckpointState,
  CheckpointStore,
  CheckpointStoreStats,
  DiscardReason,
  ReadingOptions,
  SetAsideCheckpoint,
} from './checkpoint-store.js';
import { encodeKeyedRecord } from './keyed-record.js';
import {
  CHECKPOINT_MANIFEST_KEY,
  openCheckpointEnvironment,
  openEmptyEnvironment,
  treeOf,
} from './lmdb-checkpoint-open.js';
import type { CheckpointEnvironment } from './lmdb-checkpoint-open.js';
import { readCheckpointFile } from './lmdb-checkpoint-file.js';
import { LmdbCheckpointReading } from './lmdb-checkpoint-reading.js';
import { peekUint32 } from './lmdb-environment.js';
import { SetAsideFiles } from './set-aside-files.js';
import { imageDamaged, storeClosed } from './storage-error.js';

export interface OpenCheckpointStoreOptions {
  /** The node's data directory. The checkpoint is stored in its subdirectory `image`. */
  readonly directory: string;
  /**
   * A text of at most 512 bytes that identifies the node that owns the checkpoint (its cluster, group and storage id).
   * A checkpoint written under another owner is set aside. So a node never loads another node's state from a
   * directory that was moved or reformatted.
   */
  readonly owner: string;
  /** The initial size of LMDB's memory map, which grows automatically. Default 1 GiB. */
  readonly mapSizeBytes?: number;
  /** Called when a commit fails; the process must not carry on. Default: sends SIGKILL to this process. */
  readonly onFatal?: (error: Error) => void;
  readonly monotonicMs?: () => number;
}

/**
 * The maximum number of records that `replace` writes in one transaction. A larger transaction would block the process
 * for too long.
 */
const RECORDS_PER_COMMIT = 2_000;
const BYTES_PER_COMMIT = 4 * 2 ** 20;

/** While a commit reads the checksums of old records, it yields to the event loop at this interval. */
const READ_SLICE_MS = 10;

const NOTHING: Totals = { records: 0, recordSum: 0 };

/**
 * The maximum number of batches waiting for a flush. The caller normally writes one batch at a time, and collects
 * further changes until that batch is durable.
 */
const MAX_QUEUED_BATCHES = 64;

interface EncodedChange {
  readonly key: string;
  readonly keyBytes: Buffer;
  /** The record's new content, or undefined to delete the record. */
  readonly record: Buffer | undefined;
  /**
   * True if this key sorts after every other key in the LMDB tree, including the keys added by earlier changes in the
   * same list.
   */
  readonly isHighest: boolean;
}

/** The values that the checkpoint's manifest (its summary record) will have once a change is on disk. */
type Outcome = Pick<CheckpointManifest, 'phase' | 'slot' | 'stateHash'>;

/**
 * One atomic change to the records in one LMDB tree. (There are two trees: one holds the current checkpoint, and the
 * other is for building a replacement.) Several changes to the same tree may share a transaction.
 */
interface Step {
  readonly side: CheckpointSide;
  /** Whether to delete all existing records before applying `changes`. */
  readonly clear: boolean;
  readonly changes: readonly EncodedChange[];
  /**
   * The new values for the manifest, the record that describes the current checkpoint. If undefined, the manifest stays
   * unchanged.
   */
  readonly outcome: Outcome | undefined;
}

/** The number of records that one LMDB tree has on disk, and the sum of their checksums. */
interface Totals {
  readonly records: number;
  readonly recordSum: number;
}

/**
 * Opens the checkpoint store in `directory`, or creates an empty one. A damaged checkpoint is set aside, which leaves
 * none. Rejects with `directoryLocked` if the directory is already in use.
 */
export async function openCheckpointStore(options: OpenCheckpointStoreOptions): Promise<CheckpointStore> {
  const path = join(options.directory, 'image');
  const lock = lockDirectory(path);
  const { mapSizeBytes = 2 ** 30 } = options;
  try {
    const setAside = new SetAsideFiles(path, options.owner);
    const earlierSetAside = setAside.candidates();
    const opened = await openCheckpointEnvironment(path, { ...options, mapSizeBytes }, setAside);
    return new LmdbCheckpointStore(options, { ...opened, path, mapSizeBytes, lock, setAside, earlierSetAside });
  } catch (error) {
    lock.release();
    throw error;
  }
}

interface CheckpointModules {
  readonly path: string;
  readonly mapSizeBytes: number;
  readonly lock: DirectoryLock;
  readonly setAside: SetAsideFiles;
  /** The files that were set aside before the store was opened. */
  readonly earlierSetAside: readonly string[];
  readonly environment: CheckpointEnvironment;
  readonly manifest: CheckpointManifest | undefined;
  readonly absence: CheckpointAbsence | undefined;
}

class LmdbCheckpointStore implements CheckpointStore {
  readonly #path: string;
  readonly #owner: string;
  readonly #lock: DirectoryLock;
  readonly #mapSizeBytes: number;
  readonly #setAside: SetAsideFiles;
  readonly #earlierSetAside: readonly string[];
  #environment: CheckpointEnvironment;
  readonly #commits: GroupCommit<Step>;
  readonly #monotonicMs: () => number;
  readonly #readings = new Set<LmdbCheckpointReading>();
  /**
   * The manifest (the record that describes the checkpoint) as it is on disk. Undefined if there is no complete
   * checkpoint.
   */
  #manifest: CheckpointManifest | undefined;
  #absence: CheckpointAbsence | undefined;
  /**
   * The number of records and the sum of their checksums, for each of the store's two LMDB trees. One tree holds the
   * current checkpoint, and the other is a spare for building a replacement. The spare's totals are meaningless until
   * the spare is cleared.
   */
  readonly #totals: [Totals, Totals];
  /** The log slot of the most recent batch of changes, whether that batch is still queued or already on disk. */
  #lastSlot: Slot;
  /** The first checkpoint of this slot or a later one deletes the files that are set aside. */
  #keepSetAsideUntilSlot: Slot = Infinity;
  #isReplacing = false;
  #isClosed = false;

  constructor(options: OpenCheckpointStoreOptions, modules: CheckpointModules) {
    this.#path = modules.path;
    this.#owner = options.owner;
    this.#lock = modules.lock;
    this.#mapSizeBytes = modules.mapSizeBytes;
    this.#setAside = modules.setAside;
    this.#earlierSetAside = modules.earlierSetAside;
    this.#environment = modules.environment;
    this.#manifest = modules.manifest;
    this.#absence = modules.absence;
    this.#lastSlot = modules.manifest?.slot ?? 0;
    const totals = { records: modules.manifest?.records ?? 0, recordSum: modules.manifest?.recordSum ?? 0 };
    this.#totals = [totals, totals];
    this.#monotonicMs = options.monotonicMs ?? (() => performance.now());
    this.#commits = new GroupCommit({
      directory: modules.path,
      commit: (steps) => this.#commit(steps),
      onFatal: options.onFatal ?? killOwnProcess,
      monotonicMs: this.#monotonicMs,
      maxQueued: MAX_QUEUED_BATCHES,
    });
  }

  get state(): CheckpointState | undefined {
    if (this.#manifest === undefined) return undefined;
    const { slot, stateHash, records } = this.#manifest;
    return { slot, stateHash, records };
  }

  get absence(): CheckpointAbsence | undefined {
    return this.#absence;
  }

  get #side(): CheckpointSide {
    return this.#manifest?.side ?? 0;
  }

  openReading(options: ReadingOptions = {}): CheckpointReading | undefined {
    if (this.#isClosed) throw storeClosed();
    if (this.#manifest === undefined) return undefined;
    const limitMs = options.maxDurationMs ?? DEFAULT_READING_MS;
    const reading = LmdbCheckpointReading.open(this.#environment, this.#path, limitMs, (ended) =>
      this.#readings.delete(ended),
    );
    if (reading !== undefined) this.#readings.add(reading);
    return reading;
  }

  async *records(): AsyncGenerator<readonly CheckpointRecord[]> {
    const reading = this.openReading({ maxDurationMs: Infinity });
    if (reading === undefined) return;
    try {
      yield* reading.records();
    } finally {
      reading.close();
    }
  }

  write(batch: CheckpointBatch): Promise<void> {
    if (this.#isClosed) return Promise.reject(storeClosed());
    assert(!this.#isReplacing, 'no image is written while another takes its place');
    assert(batch.slot >= this.#lastSlot, 'an image never goes back', () => String(batch.slot));
    // A full write queue is a bug in the caller, so fail with an assertion. Rejecting only this batch would be unsafe.
    // A later batch could still be written, and the checkpoint would then lack this batch's changes.
    assert(this.#commits.queued < MAX_QUEUED_BATCHES, 'the host waits for batches before it writes more');
    const changes = batch.changes.map(({ key, bytes }) => encodeChange(key, bytes, false));
    const clear = this.#manifest === undefined && this.#commits.queued === 0;
    this.#lastSlot = batch.slot;
    const outcome: Outcome = { phase: 'whole', slot: batch.slot, stateHash: batch.stateHash };
    return this.#commits.submit({ side: this.#side, clear, changes, outcome });
  }

  async replace(state: CheckpointState, records: AsyncIterable<readonly CheckpointRecord[]>): Promise<void> {
    if (this.#isClosed) throw storeClosed();
    assert(!this.#isReplacing && this.#commits.queued === 0, 'no image is written while another takes its place');
    this.#isReplacing = true;
    try {
      const { slot, stateHash } = state;
      const before = this.#side;
      const side = before === 0 ? 1 : 0;
      const step = { side, clear: false, changes: [], outcome: undefined } as const;
      await this.#commits.submit({ ...step, clear: true });
      for await (const changes of inSteps(records)) await this.#commits.submit({ ...step, changes });
      const received = this.#totals[side].records;
      if (received !== state.records) {
        throw imageDamaged(this.#path, `${String(received)} records received instead of ${String(state.records)}`);
      }
      await this.#commits.submit({ ...step, outcome: { phase: 'whole', slot, stateHash } });
      this.#lastSlot = slot;
      await this.#commits.submit({ ...step, side: before, clear: true });
    } finally {
      this.#isReplacing = false;
    }
  }

  async discard(reason: DiscardReason = 'damaged'): Promise<void> {
    if (this.#isClosed) throw storeClosed();
    assert(!this.#isReplacing && this.#commits.queued === 0, 'no image is written while it is set aside');
    this.#lastSlot = 0;
    this.#keepSetAsideUntilSlot = Infinity;
    if (this.#manifest !== undefined) {
      this.#manifest = undefined;
      for (const reading of [...this.#readings]) reading.close();
      await this.#environment.close();
      await this.#setAside.add(reason);
      this.#environment = openEmptyEnvironment(this.#path, this.#mapSizeBytes);
    }
    const outcome: Outcome = { phase: 'discarded', slot: 0, stateHash: '' };
    await this.#commits.submit({ side: this.#side, clear: true, changes: [], outcome });
  }

  setAsidePaths(): readonly string[] {
    return this.#setAside.all();
  }

  async *readSetAside(): AsyncGenerator<SetAsideCheckpoint> {
    for (const path of this.#setAside.candidates().filter((it) => this.#earlierSetAside.includes(it))) {
      for await (const checkpoint of readCheckpointFile(path, this.#mapSizeBytes)) {
        if (checkpoint.owner === this.#owner) yield checkpoint;
      }
    }
  }

  keepSetAsideUntil(slot: Slot): Promise<void> {
    this.#keepSetAsideUntilSlot = slot;
    return this.#deleteSetAsideIfDue();
  }

  stats(): CheckpointStoreStats {
    const path = this.#path;
    return {
      flushes: this.#commits.flushes,
      // Read the file size only on demand. `statSync` blocks if the disk hangs, which shouldn't affect callers that
      // want only the other fields.
      get bytesOnDisk() {
        return statSync(join(path, 'data.mdb'), { throwIfNoEntry: false })?.size ?? 0;
      },
    };
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const reading of [...this.#readings]) reading.close();
    await this.#commits.close();
    await this.#environment.close();
    this.#lock.release();
  }

  async #commit(steps: readonly Step[]): Promise<void> {
    const last = steps.at(-1);
    assert(last !== undefined, 'a commit has a step');
    const { side, outcome } = last;
    assert(
      steps.every((step) => step.side === side),
      'a replacement waits for each of its steps',
    );
    const clear = steps.some((step) => step.clear);
    const changes = merge(steps);
    const records = treeOf(this.#environment, side);
    const totals = await this.#totalsAfter(side, clear, changes);
    const manifest = outcome === undefined ? undefined : { ...outcome, ...totals, side, owner: this.#owner };
    const { head } = this.#environment.trees;
    await this.#environment.commit((sink) => {
      if (clear) sink.clear(records);
      for (const { keyBytes, record, isHighest } of changes) {
        if (record === undefined) sink.remove(records, keyBytes);
        else if (isHighest) sink.append(records, keyBytes, record);
        else sink.put(records, keyBytes, record);
      }
      if (manifest !== undefined) sink.put(head, CHECKPOINT_MANIFEST_KEY, encodeCheckpointManifest(manifest));
    });
    this.#totals[side] = totals;
    if (manifest === undefined) return;
    this.#manifest = manifest.phase === 'whole' ? manifest : undefined;
    this.#absence = manifest.phase === 'whole' ? undefined : 'discarded';
    await this.#deleteSetAsideIfDue();
  }

  async #deleteSetAsideIfDue(): Promise<void> {
    if (this.#manifest === undefined || this.#manifest.slot < this.#keepSetAsideUntilSlot) return;
    this.#keepSetAsideUntilSlot = Infinity;
    await this.#setAside.deleteOwn();
  }

  /**
   * Returns a tree's record count and sum of checksums after `changes`. It reads the records that they replace. The
   * records of jobs that have waited long may have left the page cache, and then each read blocks on the disk.
   */
  async #totalsAfter(side: CheckpointSide, clear: boolean, changes: readonly EncodedChange[]): Promise<Totals> {
    const tree = treeOf(this.#environment, side);
    let { records, recordSum } = clear ? NOTHING : this.#totals[side];
    let sliceStartMs = this.#monotonicMs();
    for (const { keyBytes, record, isHighest } of changes) {
      if (this.#monotonicMs() - sliceStartMs >= READ_SLICE_MS) {
        await yieldToEventLoop();
        sliceStartMs = this.#monotonicMs();
      }
      const isNew = clear || isHighest;
      const replaced = isNew ? undefined : peekUint32(tree, keyBytes);
      if (replaced !== undefined) {
        records -= 1;
        recordSum = (recordSum - replaced) >>> 0;
      }
      if (record !== undefined) {
        records += 1;
        recordSum = (recordSum + record.readUInt32BE(0)) >>> 0;
      }
    }
    return { records, recordSum };
  }
}

/**
 * Combines the changes of several steps into one list with the same effect. Only the last change to each key is kept.
 * If a step deletes all records, the changes before that step are dropped.
 */
function merge(steps: readonly Step[]): readonly EncodedChange[] {
  const latest = new Map<string, EncodedChange>();
  for (const step of steps) {
    if (step.clear) latest.clear();
    for (const change of step.changes) latest.set(change.key, change);
  }
  return [...latest.values()];
}

function encodeChange(key: string, bytes: Uint8Array | undefined, isHighest: boolean): EncodedChange {
  const keyBytes = Buffer.from(key);
  return { key, keyBytes, record: bytes === undefined ? undefined : encodeKeyedRecord(keyBytes, bytes), isHighest };
}

/** Splits the records into batches of bounded size, and marks each key that is higher than all keys before it. */
async function* inSteps(source: AsyncIterable<readonly CheckpointRecord[]>): AsyncGenerator<readonly EncodedChange[]> {
  let step: EncodedChange[] = [];
  let bytes = 0;
  let highest = Buffer.alloc(0);
  for await (const chunk of source) {
    for (const { key, bytes: value } of chunk) {
      const keyBytes = Buffer.from(key);
      const isHighest = Buffer.compare(keyBytes, highest) > 0;
      if (isHighest) highest = keyBytes;
      const change = { key, keyBytes, isHighest, record: encodeKeyedRecord(keyBytes, value) };
      step.push(change);
      bytes += change.record.length;
      if (step.length < RECORDS_PER_COMMIT && bytes < BYTES_PER_COMMIT) continue;
      yield step;
      step = [];
      bytes = 0;
    }
  }
  if (step.length > 0) yield step;
}
