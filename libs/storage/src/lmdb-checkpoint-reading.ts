import { setImmediate as nextTurn } from 'node:timers/promises';
import { decodeCheckpointManifest } from './checkpoint-manifest.js';
import type { CheckpointManifest } from './checkpoint-manifest.js';
import type { CheckpointReading, CheckpointRecord, CheckpointState } from './checkpoint-store.js';
import { viewKeyedRecord } from './keyed-record.js';
import { CHECKPOINT_MANIFEST_KEY, treeOf } from './lmdb-checkpoint-open.js';
import type { CheckpointEnvironment } from './lmdb-checkpoint-open.js';
import type { EnvironmentReading, TreeRecord } from './lmdb-environment.js';
import { imageDamaged, readingTooLong, storeClosed, StorageError } from './storage-error.js';

/**
 * The most records to read in one turn of the event loop. That is about 2 ms of work: each record takes 8 microseconds,
 * including the caller's processing.
 */
const RECORDS_PER_CHUNK = 250;
const BYTES_PER_CHUNK = 2 ** 18;

/** One read transaction over the whole checkpoint. */
export class LmdbCheckpointReading implements CheckpointReading {
  readonly state: CheckpointState;
  #ended: StorageError | undefined;
  readonly #timer: NodeJS.Timeout | undefined;

  private constructor(
    private readonly environment: CheckpointEnvironment,
    private readonly path: string,
    private readonly reading: EnvironmentReading,
    private readonly manifest: CheckpointManifest,
    limitMs: number,
    private readonly onEnd: (ended: LmdbCheckpointReading) => void,
  ) {
    const { slot, stateHash, records } = manifest;
    this.state = { slot, stateHash, records };
    if (limitMs === Infinity) return;
    // Limit how long the read transaction stays open. This needs a timer: a check on each read would never run if the
    // caller got stuck and stopped reading.
    this.#timer = setTimeout(() => this.#end(readingTooLong(limitMs)), limitMs).unref();
  }

  /** Starts a read transaction over the checkpoint. Returns undefined if there is no complete checkpoint on disk. */
  static open(
    environment: CheckpointEnvironment,
    path: string,
    limitMs: number,
    onEnd: (ended: LmdbCheckpointReading) => void,
  ): LmdbCheckpointReading | undefined {
    const reading = environment.openReading();
    try {
      // Read the manifest (the checkpoint's summary) in the same transaction as the records, so that the two match. The
      // copy that the store caches may come from a different commit.
      const manifest = decodeCheckpointManifest(reading.get(environment.trees.head, CHECKPOINT_MANIFEST_KEY));
      if (manifest?.phase === 'whole')
        return new LmdbCheckpointReading(environment, path, reading, manifest, limitMs, onEnd);
    } catch (error) {
      reading.close();
      throw damageOf(error, path);
    }
    reading.close();
    return undefined;
  }

  async *records(): AsyncGenerator<readonly CheckpointRecord[]> {
    let count = 0;
    let sum = 0;
    let after: Buffer | undefined;
    for (;;) {
      const found = this.#read(after);
      if (found.length === 0) break;
      count += found.length;
      // Stop at the expected record count, because a damaged tree may contain a cycle and never end.
      if (count > this.manifest.records) throw imageDamaged(this.path, 'more records than there should be');
      for (const { value } of found) sum = (sum + (value.length < 4 ? 0 : value.readUInt32BE(0))) >>> 0;
      after = found.at(-1)?.key;
      yield found.map((record) => this.#decode(record));
      await nextTurn();
    }
    if (count !== this.manifest.records) {
      const detail = `${String(count)} records instead of ${String(this.manifest.records)}`;
      throw imageDamaged(this.path, detail);
    }
    if (sum !== this.manifest.recordSum) throw imageDamaged(this.path, 'a record is from an older commit');
  }

  close(): void {
    this.#end(storeClosed());
  }

  #end(reason: StorageError): void {
    if (this.#ended !== undefined) return;
    this.#ended = reason;
    clearTimeout(this.#timer);
    this.reading.close();
    this.onEnd(this);
  }

  #read(after: Buffer | undefined): readonly TreeRecord[] {
    if (this.#ended !== undefined) throw this.#ended;
    try {
      const tree = treeOf(this.environment, this.manifest.side);
      return this.reading.range(tree, after, RECORDS_PER_CHUNK, BYTES_PER_CHUNK);
    } catch (error) {
      throw damageOf(error, this.path);
    }
  }

  #decode({ key, value }: TreeRecord): CheckpointRecord {
    const bytes = viewKeyedRecord(key, value);
    if (bytes === undefined) throw imageDamaged(this.path, `the record ${key.toString('utf8').slice(0, 64)}`);
    return { key: key.toString(), bytes };
  }
}

/** Converts an LMDB page error into `imageDamaged`. */
function damageOf(error: unknown, path: string): StorageError {
  if (error instanceof StorageError) return error;
  return Object.assign(imageDamaged(path, error instanceof Error ? error.message : String(error)), { cause: error });
}
