import type { JobPlace } from './history-index.js';

/**
 * Identifies a block of finished jobs. `slot` is the log slot at which the jobs moved from the replicated state to the
 * history. If those jobs fill several blocks, `part` numbers the blocks. Keys sort by slot, then by part.
 */
export interface BlockKey {
  readonly slot: number;
  readonly part: number;
}

/** A group of finished jobs that is stored as one value. A block has the same key on every member. */
export interface HistoryBlock extends BlockKey {
  /** When the last of the jobs finished, in Unix milliseconds. */
  readonly finishedAtMs: number;
  /**
   * Identifies the block's jobs, as a flat list of pairs: `[slot, index, slot, index, …]`. `slot` is the log slot in
   * which a job was submitted, and `index` is the job's position among the jobs of that slot.
   */
  readonly jobs: readonly number[];
  /**
   * The block's search index. It maps each search term to the jobs that have the term, where 0 means the block's first
   * job, 1 its second, and so on. A term is a 16-bit hash of a value that the caller chooses, so different values may
   * share a term.
   */
  readonly terms: ReadonlyMap<number, readonly number[]>;
  /** The encoded records of the block's jobs. The store treats them as opaque bytes. */
  readonly records: Uint8Array;
}

/** A block of finished jobs in the form in which one coordinator sends it to another. */
export type BlockRecords = Pick<HistoryBlock, 'slot' | 'part' | 'records'>;

/** A search query as an AND of ORs: a job matches if it has at least one term from each inner list. */
export type JobTerms = readonly (readonly number[])[];

/** One page of search results, newest first. `next` is the cursor for the next page; undefined at the end. */
export interface FoundJobs {
  readonly jobs: readonly JobPlace[];
  readonly next: number | undefined;
}

/**
 * A finished job, and the newest storage block that holds a record of it. A job that was retried can have records in
 * several blocks.
 */
export interface ListedJob extends JobPlace {
  readonly block: BlockKey;
}

/** A range of blocks of finished jobs that this coordinator lacks, and that it must fetch from other coordinators. */
export interface MissingBlocks {
  readonly from: BlockKey;
  /** The last slot of the missing range, inclusive. */
  readonly throughSlot: number;
  /**
   * The id of the coordinator to ask first for the missing blocks. This node installed a snapshot from that coordinator
   * instead of applying the log entries, which is why the blocks are missing here.
   */
  readonly preferredId: string;
  /**
   * About how many jobs in the range this coordinator had, but could not write or can no longer read. Absent if the
   * blocks are missing only because of a snapshot.
   */
  readonly droppedJobs?: number | undefined;
}

/** A range of log slots. Both ends are inclusive. */
export interface SlotRange {
  readonly fromSlot: number;
  readonly throughSlot: number;
}

/** The finished jobs whose records are gone for good. The range covers the slots of all of them. */
export interface HistoryLosses extends SlotRange {
  /** About how many jobs were lost. A damaged block counts as one. */
  readonly jobs: number;
  /** When the last loss was noticed, in Unix milliseconds. */
  readonly lastAtMs: number;
  /** The ids of the latest lost jobs, as far as they are known. */
  readonly jobIds: readonly string[];
  /** The latest ranges that no other member could supply. */
  readonly abandoned: readonly SlotRange[];
}

/**
 * Describes which finished jobs a history store holds. Jobs are stored in blocks, keyed by log slot. The store has all
 * blocks up to the log slot `throughSlot`, except those in the `missing` range.
 */
export interface HistoryExtent {
  readonly throughSlot: number;
  readonly missing: MissingBlocks | undefined;
  readonly losses?: HistoryLosses | undefined;
}

export interface HistoryBounds {
  /**
   * The number of finished jobs to keep. Above this number, the oldest jobs are deleted, but never so many that fewer
   * remain.
   */
  readonly maxJobs: number;
  /** Jobs that finished before this time (Unix milliseconds) are pruned. */
  readonly finishedBeforeMs: number;
  /**
   * A log slot. Jobs that moved to the history in this slot or later are never deleted, whatever the limits on count
   * and age. Slightly older jobs may be kept too, because jobs that were written in one transaction are deleted
   * together.
   */
  readonly keptFromSlot?: number;
}

/**
 * Stores finished jobs on disk, in blocks, indexed by the log slot in which each job was submitted. Its content is
 * derived from the replicated log, which remains the source of truth. Completed writes survive a crash, and a failed
 * write may be retried.
 */
export interface HistoryStore {
  /** Which blocks of finished jobs the store holds, as of the last write. */
  readonly extent: HistoryExtent;
  /** The number of jobs in all blocks. */
  readonly jobCount: number;
  /**
   * Writes blocks of finished jobs in one durable transaction. The blocks must be new and sorted by key. No block
   * already in the store may have a key between the first and the last of them. `change` receives the store's old
   * `extent` (the range of blocks that it holds) and returns the new one.
   */
  write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void>;
  /** Returns the blocks that contain this job, newest first. */
  blocksOf(job: JobPlace): Iterable<BlockKey>;
  /** Lists jobs older than `below`, newest first. Without `below`, starts at the newest job. */
  jobsBelow(below: JobPlace | undefined, limit: number): readonly ListedJob[];
  /**
   * True if the search index covers all stored jobs. Older Synod versions stored jobs without indexing them. After an
   * upgrade this is therefore false, and searches would miss jobs, until {@link index} has finished.
   */
  readonly isIndexed: boolean;
  /**
   * Returns one page of the finished jobs that match the search `terms`, newest first. Only jobs older than the job
   * `below` are returned.
   *
   * `from` is the page cursor. Pass undefined for the first page, and the previous page's `next` for later pages. A
   * page may be empty even if more pages follow.
   *
   * A job that was retried has one record for each time that it finished. The job is returned if any record matches.
   */
  jobsWith(terms: JobTerms, below: JobPlace | undefined, from: number | undefined): FoundJobs;
  /**
   * Completes the search index by adding the jobs that older Synod versions stored without indexing them. This may take
   * minutes. It yields to other work meanwhile, and stops when the store is closed.
   */
  index(describe: (block: BlockRecords) => HistoryBlock): Promise<void>;
  /** Whether the store has this block, even if it is damaged. */
  has(key: BlockKey): boolean;
  /** Replaces the records of a damaged block, and keeps its index entries. Does nothing if the block was deleted. */
  repair(block: BlockRecords): Promise<void>;
  /** Returns a block's records, or undefined if the block is missing or damaged. */
  records(key: BlockKey): Uint8Array | undefined;
  /**
   * Returns the blocks from `from` up to `throughSlot`, in key order. Stops at a total size of `maxBytes`, but returns
   * at least one block if any exists. Damaged blocks are skipped, and passed to `onDamaged`.
   */
  blocksFrom(
    from: BlockKey,
    throughSlot: number,
    maxBytes: number,
    onDamaged?: (key: BlockKey) => void,
  ): readonly BlockRecords[];
  /**
   * Deletes the oldest blocks, in transactions of bounded size. Blocks that were written together are deleted together.
   * Resolves with the number of jobs deleted.
   */
  prune(bounds: HistoryBounds): Promise<number>;
  /** Closes the store. Safe to call more than once. */
  close(): Promise<void>;
}
