import { assert } from '@synod/base';
import type { Slot } from '@synod/consensus';
import { DEFAULT_READING_MS } from './checkpoint-store.js';
import type {
  CheckpointAbsence,
  CheckpointBatch,
  CheckpointChange,
  CheckpointReading,
  CheckpointRecord,
  CheckpointState,
  CheckpointStore,
  CheckpointStoreStats,
  DiscardReason,
  ReadingOptions,
  SetAsideCheckpoint,
} from './checkpoint-store.js';
import { checkKey } from './keyed-record.js';
import { directoryLocked, imageDamaged, readingTooLong, StorageError, storeClosed } from './storage-error.js';

/**
 * The state that survives a crash of {@link MemoryCheckpointStore}. Pass it to `openMemoryCheckpointStore` again to
 * restart.
 */
export interface MemoryCheckpointDisk {
  state: CheckpointState | undefined;
  absence: CheckpointAbsence | undefined;
  readonly records: Map<string, Uint8Array>;
  /** Keys whose record is damaged: reading them throws `imageDamaged`. Tests add to it. */
  readonly damagedKeys: Set<string>;
  /** The first checkpoint that was discarded for each reason. */
  readonly setAside: Map<DiscardReason, SetAsideContent>;
  holder: CheckpointStore | undefined;
}

interface SetAsideContent extends Pick<MemoryCheckpointDisk, 'records' | 'damagedKeys'> {
  readonly state: CheckpointState;
}

export function newMemoryCheckpointDisk(): MemoryCheckpointDisk {
  return {
    state: undefined,
    absence: 'new',
    records: new Map(),
    damagedKeys: new Set(),
    setAside: new Map(),
    holder: undefined,
  };
}

export interface MemoryCheckpointStoreOptions {
  readonly disk: MemoryCheckpointDisk;
  /** Simulates a flush, which may be slow or fail. Default: succeeds at once. */
  readonly flush?: () => Promise<void>;
  readonly onFatal?: (error: Error) => void;
  readonly monotonicMs?: () => number;
}

const RECORDS_PER_CHUNK = 1_000;

/** Opens an in-memory {@link CheckpointStore}, which follows the same contract without files or timers. */
export function openMemoryCheckpointStore(options: MemoryCheckpointStoreOptions): MemoryCheckpointStore {
  if (options.disk.holder !== undefined) throw directoryLocked('memory', undefined);
  const store = new MemoryCheckpointStore(options);
  options.disk.holder = store;
  return store;
}

export class MemoryCheckpointStore implements CheckpointStore {
  readonly #disk: MemoryCheckpointDisk;
  readonly #flush: () => Promise<void>;
  readonly #onFatal: (error: Error) => void;
  readonly #monotonicMs: () => number;
  /** Resolves when all writes queued so far are done. Writes run one at a time. */
  #tail: Promise<void> = Promise.resolve();
  #queued = 0;
  #flushes = 0;
  #lastSlot: Slot;
  readonly #earlierSetAside: SetAsideContent | undefined;
  #keepSetAsideUntilSlot: Slot = Infinity;
  #isReplacing = false;
  #status: 'open' | 'closed' | 'crashed' | 'failed' = 'open';

  constructor(options: MemoryCheckpointStoreOptions) {
    this.#disk = options.disk;
    this.#flush = options.flush ?? (() => Promise.resolve());
    this.#onFatal = options.onFatal ?? (() => undefined);
    this.#monotonicMs = options.monotonicMs ?? (() => 0);
    this.#lastSlot = options.disk.state?.slot ?? 0;
    this.#earlierSetAside = options.disk.setAside.get('damaged');
  }

  get state(): CheckpointState | undefined {
    return this.#disk.state;
  }

  get absence(): CheckpointAbsence | undefined {
    return this.#disk.absence;
  }

  openReading(options: ReadingOptions = {}): CheckpointReading | undefined {
    if (this.#status !== 'open') throw storeClosed();
    const { state } = this.#disk;
    if (state === undefined) return undefined;
    const damaged = new Set(this.#disk.damagedKeys);
    const limitMs = options.maxDurationMs ?? DEFAULT_READING_MS;
    const untilMs = this.#monotonicMs() + limitMs;
    let records: readonly CheckpointRecord[] | undefined = sorted(this.#disk.records);
    const check = (): void => {
      if (records === undefined || this.#status !== 'open') throw storeClosed();
      if (this.#monotonicMs() > untilMs) throw readingTooLong(limitMs);
    };
    return {
      state,
      records: () => chunksOf(records ?? [], state, damaged, check),
      close: () => (records = undefined),
    };
  }

  async *records(): AsyncGenerator<readonly CheckpointRecord[]> {
    const reading = this.openReading({ maxDurationMs: Infinity });
    if (reading !== undefined) yield* reading.records();
  }

  write(batch: CheckpointBatch): Promise<void> {
    if (this.#status !== 'open') return Promise.reject(storeClosed());
    assert(!this.#isReplacing, 'no image is written while another takes its place');
    assert(batch.slot >= this.#lastSlot, 'an image never goes back', () => String(batch.slot));
    for (const { key } of batch.changes) checkKey(key);
    this.#lastSlot = batch.slot;
    const changes = batch.changes.map(({ key, bytes }) => ({ key, bytes: bytes?.slice() }));
    return this.#step(() => {
      if (this.#disk.state === undefined) this.#clear();
      this.#change(changes);
      const { slot, stateHash } = batch;
      this.#set({ slot, stateHash, records: this.#disk.records.size }, undefined);
    });
  }

  async replace(state: CheckpointState, records: AsyncIterable<readonly CheckpointRecord[]>): Promise<void> {
    assert(!this.#isReplacing && this.#queued === 0, 'no image is written while another takes its place');
    this.#isReplacing = true;
    try {
      const replacement = new Map<string, Uint8Array>();
      await this.#step(() => undefined);
      for await (const chunk of records) {
        const copies = chunk.map(({ key, bytes }) => [key, bytes.slice()] as const);
        await this.#step(() => {
          for (const [key, bytes] of copies) replacement.set(key, bytes);
        });
      }
      if (replacement.size !== state.records)
        throw imageDamaged('memory', `${String(replacement.size)} records received`);
      await this.#step(() => {
        this.#clear();
        for (const [key, bytes] of replacement) this.#disk.records.set(key, bytes);
        this.#set({ ...state }, undefined);
      });
      this.#lastSlot = state.slot;
    } finally {
      this.#isReplacing = false;
    }
  }

  discard(reason: DiscardReason = 'damaged'): Promise<void> {
    this.#lastSlot = 0;
    this.#keepSetAsideUntilSlot = Infinity;
    return this.#step(() => {
      const { state, records, damagedKeys, setAside } = this.#disk;
      if (state !== undefined && !setAside.has(reason))
        setAside.set(reason, { state, records: new Map(records), damagedKeys: new Set(damagedKeys) });
      this.#clear();
      this.#set(undefined, 'discarded');
    });
  }

  setAsidePaths(): readonly string[] {
    return [...this.#disk.setAside.keys()].map((reason) => `memory.${reason}`);
  }

  async *readSetAside(): AsyncGenerator<SetAsideCheckpoint> {
    if (this.#earlierSetAside === undefined || !this.#disk.setAside.has('damaged')) return;
    const { state, records, damagedKeys } = this.#earlierSetAside;
    const read = () => chunksOf(sorted(records), state, damagedKeys, () => undefined);
    yield await Promise.resolve({ path: 'memory.damaged', state, records: read });
  }

  keepSetAsideUntil(slot: Slot): Promise<void> {
    this.#keepSetAsideUntilSlot = slot;
    this.#deleteSetAsideIfDue();
    return Promise.resolve();
  }

  stats(): CheckpointStoreStats {
    return { flushes: this.#flushes, bytesOnDisk: 0 };
  }

  async close(): Promise<void> {
    if (this.#status === 'crashed') return;
    if (this.#status === 'open') this.#status = 'closed';
    await this.#tail;
    if (this.#disk.holder === this) this.#disk.holder = undefined;
  }

  /**
   * Simulates SIGKILL: unflushed writes are lost, and the disk can be opened again. Pending calls never resolve or
   * reject.
   */
  crash(): void {
    this.#status = 'crashed';
    this.#disk.holder = undefined;
  }

  #step(change: () => void): Promise<void> {
    if (this.#status !== 'open') return Promise.reject(storeClosed());
    this.#queued += 1;
    const done = this.#tail.then(() => this.#run(change));
    this.#tail = done.catch(() => undefined);
    return done;
  }

  async #run(change: () => void): Promise<void> {
    if (this.#isOver()) return new Promise(() => undefined);
    try {
      await this.#flush();
    } catch (cause) {
      const error = new StorageError({ code: 'commitFailed', directory: 'memory' }, 'A flush failed.', { cause });
      this.#status = 'failed';
      this.#disk.holder = undefined;
      this.#onFatal(error);
      throw error;
    }
    if (this.#isOver()) return new Promise(() => undefined);
    change();
    this.#queued -= 1;
    this.#flushes += 1;
  }

  #isOver(): boolean {
    return this.#status === 'crashed' || this.#status === 'failed';
  }

  #clear(): void {
    this.#disk.records.clear();
    this.#disk.damagedKeys.clear();
  }

  #change(changes: readonly CheckpointChange[]): void {
    for (const { key, bytes } of changes) {
      this.#disk.damagedKeys.delete(key);
      if (bytes === undefined) this.#disk.records.delete(key);
      else this.#disk.records.set(key, bytes);
    }
  }

  #set(state: CheckpointState | undefined, absence: CheckpointAbsence | undefined): void {
    this.#disk.state = state;
    this.#disk.absence = absence;
    this.#deleteSetAsideIfDue();
  }

  #deleteSetAsideIfDue(): void {
    const { state, setAside } = this.#disk;
    if (state !== undefined && state.slot >= this.#keepSetAsideUntilSlot) setAside.clear();
  }
}

/** Sorts records by the UTF-8 bytes of their keys, as LMDB does. For some keys that differs from string order. */
function sorted(records: ReadonlyMap<string, Uint8Array>): readonly CheckpointRecord[] {
  const byKey = [...records].map(([key, bytes]) => ({ sort: Buffer.from(key), record: { key, bytes: bytes.slice() } }));
  return byKey.sort((a, b) => Buffer.compare(a.sort, b.sort)).map(({ record }) => record);
}

async function* chunksOf(
  records: readonly CheckpointRecord[],
  state: CheckpointState,
  damaged: ReadonlySet<string>,
  check: () => void,
): AsyncGenerator<readonly CheckpointRecord[]> {
  for (let from = 0; from < records.length; from += RECORDS_PER_CHUNK) {
    check();
    const chunk = records.slice(from, from + RECORDS_PER_CHUNK);
    const bad = chunk.find(({ key }) => damaged.has(key));
    if (bad !== undefined) throw imageDamaged('memory', `the record ${bad.key}`);
    yield await Promise.resolve(chunk);
  }
  check();
  if (records.length !== state.records) throw imageDamaged('memory', 'records are missing');
}
