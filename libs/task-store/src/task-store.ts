/** The stored record of a finished job. The store doesn't interpret `bytes`: the caller chooses the encoding. */
export interface TaskRecord {
  /** The job's id, 1 to 200 bytes long. Sorting ids as ASCII puts jobs in order of creation. */
  readonly jobId: string;
  /**
   * When the job finished, in Unix milliseconds. The time comes from the replicated log, because the store has no
   * clock.
   */
  readonly finishedAtMs: number;
  readonly bytes: Uint8Array;
}

export interface ListedRecord {
  readonly jobId: string;
  readonly finishedAtMs: number;
  /** The record's content. Undefined if the record is damaged, or if the store has dropped it to make room. */
  readonly bytes: Uint8Array | undefined;
}

export interface PageSize {
  /** The maximum number of records to return, from 1 to 10,000. */
  readonly limit: number;
  /** Ends the list with the record that brings it to this size. By default, only `limit` ends it. */
  readonly maxBytes?: number;
}

export interface ListRecordsOptions extends PageSize {
  /** Lists only jobs created before this job. Pass the last id of the previous page. */
  readonly beforeJobId?: string;
  /** In place of `beforeJobId`, lists the jobs with a higher id, oldest first. Every id is higher than the empty text. */
  readonly afterJobId?: string;
}

export interface BlobRange {
  readonly offset: number;
  /** The number of bytes to read. Fewer are returned if the blob ends earlier. */
  readonly length: number;
}

export interface PruneOptions {
  /** The maximum number of records to keep. The jobs that finished first are deleted first. */
  readonly maxRecords?: number;
  /** Deletes the records of jobs that finished before this time (Unix milliseconds). */
  readonly finishedBeforeMs?: number;
  /** The maximum total size of all blobs. While it is exceeded, the oldest records are deleted with their blobs. */
  readonly maxBlobBytes?: number;
}

export interface TaskStoreStats {
  readonly records: number;
  readonly blobs: number;
  /** The total size of all blobs. */
  readonly blobBytes: number;
}

/** A blob's content, as one buffer or as a sequence of buffers. */
export type BlobSource = Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/**
 * Stores the records of finished jobs, large results, and job output that must outlive its worker. The replicated log
 * remains the source of truth: no scheduling decision depends on this store.
 *
 * Once a write has resolved, every later read sees it, and it survives a crash of the process. With some adapters, a
 * crash of the machine may lose the latest writes, but leaves the store consistent. Lost data isn't always written
 * again. All writes are idempotent.
 */
export interface TaskStore {
  /** Stores all the records or none. Existing records are replaced. */
  putRecords(records: readonly TaskRecord[]): Promise<void>;
  /** Returns a job's record, or undefined if there is none. Rejects with `damaged` if it can't be read. */
  getRecord(jobId: string): Promise<Uint8Array | undefined>;
  /** Lists records, newest job first. */
  listRecords(options: ListRecordsOptions): Promise<readonly ListedRecord[]>;
  /** Deletes records with their blobs, in transactions of limited size. A missing record is not an error. */
  deleteRecords(jobIds: readonly string[]): Promise<void>;
  /**
   * Creates or replaces a blob atomically. A blob named `<jobId>/<what>` belongs to that job, and is deleted when the
   * job's record is pruned.
   */
  putBlob(name: string, source: BlobSource): Promise<void>;
  /**
   * Returns the blob, or the given range of it, or undefined if the blob doesn't exist. Rejects with `damaged` if it
   * can't be read.
   */
  getBlob(name: string, range?: BlobRange): Promise<Uint8Array | undefined>;
  /** Deletes a blob. A missing blob is not an error. */
  deleteBlob(name: string): Promise<void>;
  /**
   * Deletes old records and their blobs, in transactions of limited size. Resolves with the number of deleted records.
   */
  prune(options: PruneOptions): Promise<number>;
  stats(): Promise<TaskStoreStats>;
  /** Closes the store. Safe to call more than once. */
  close(): Promise<void>;
}

/** What a store needs to know about a record in order to delete it at the right time. */
export interface RecordNote {
  readonly jobId: string;
  /** The job's parent. Deleting the parent's record deletes this record too. */
  readonly parentId?: string | undefined;
  /** When `dueRecords` starts to return the job, in Unix milliseconds. Undefined means never. */
  readonly dueAtMs?: number | undefined;
}

/**
 * An external store into which the leader copies finished jobs from the replicated log. The store itself remembers how
 * far the copying has got. A new leader can therefore resume at the right point, even if the store has lost its latest
 * writes.
 */
export interface FedTaskStore extends TaskStore {
  /**
   * Returns the store's position: a marker of how far the leader has got with copying finished jobs into the store. It
   * is the `to` argument of the last successful `feed` call, or an empty string if there was none.
   */
  position(): Promise<string>;
  /**
   * Stores the records and, in the same transaction, changes the store's position (its marker of how far copying has
   * got) from `from` to `to`. Writes nothing if the current position isn't `from`. Resolves with the position after the
   * call.
   */
  feed(records: readonly TaskRecord[], from: string, to: string): Promise<string>;
  /**
   * Stores notes about records, which need not exist yet. A job's due time replaces its earlier one, and an existing
   * record gets the store's current lifetime. Even a full store takes notes about records that exist.
   */
  putNotes(notes: readonly RecordNote[]): Promise<void>;
  /** Lists the jobs whose due time is at most `nowMs`. A job stays due until it is deleted or noted again. */
  dueRecords(nowMs: number, size: PageSize): Promise<readonly ListedRecord[]>;
  /**
   * Returns the storage server's policy for evicting keys when memory is full, and how many keys it has evicted since
   * it started. The count includes the keys of other applications on that server.
   */
  evictions(): Promise<{ readonly policy: string; readonly evictedKeys: number }>;
}
