import type { JobPlace } from './history-index.js';

/**
 * Identifies a block: the log slot in which its jobs left the state, and a part number if they fill several blocks.
 * Keys sort by slot, then by part.
 */
export interface BlockKey {
  readonly slot: number;
  readonly part: number;
}

/** A group of finished jobs that is stored as one value. A block has the same key on every member. */
export interface HistoryBlock extends BlockKey {
  /** When the last of the jobs finished, in Unix milliseconds. */
  readonly finishedAtMs: number;
  /** The block's jobs as a flat list of pairs: submission slot, then index within that slot. */
  readonly jobs: readonly number[];
  /**
   * The search index: for each term, the positions in `jobs` (counted in pairs) of the jobs that have it. A term is a
   * hash below 65,536 of a value that the caller defines, so different values may collide.
   */
  readonly terms: ReadonlyMap<number, readonly number[]>;
  /** The jobs' records, in the caller's encoding. */
  readonly records: Uint8Array;
}

/** A block as it is sent from one member to another. */
export type BlockRecords = Pick<HistoryBlock, 'slot' | 'part' | 'records'>;

/** A search query as an AND of ORs: a job matches if it has at least one term from each inner list. */
export type JobTerms = readonly (readonly number[])[];

/** One page of search results, newest first. `next` is the cursor for the next page; undefined at the end. */
export interface FoundJobs {
  readonly jobs: readonly JobPlace[];
  readonly next: number | undefined;
}

/** A job and the newest block that contains it. */
export interface ListedJob extends JobPlace {
  readonly block: BlockKey;
}

/** A range of blocks that other members have and this member lacks. */
export interface MissingBlocks {
  readonly from: BlockKey;
  /** Inclusive. */
  readonly throughSlot: number;
  /** The member to ask first: the one whose snapshot caused the gap. */
  readonly preferredId: string;
}

/** The blocks that a history holds: all through `throughSlot`, except the `missing` range. */
export interface HistoryExtent {
  readonly throughSlot: number;
  readonly missing: MissingBlocks | undefined;
}

export interface HistoryBounds {
  /** Pruning by count keeps at least this many jobs. */
  readonly maxJobs: number;
  /** Jobs that finished before this time (Unix milliseconds) are pruned. */
  readonly finishedBeforeMs: number;
  /**
   * Blocks from this slot on are never pruned, whatever the limits on count and age. Slightly older blocks may be kept
   * too, because blocks that were written together are deleted together.
   */
  readonly keptFromSlot?: number;
}

/**
 * Stores finished jobs on disk in blocks, indexed by the slot in which each job was submitted. The replicated log is
 * the source of truth, never this store. Completed writes survive a crash, and a failed write may be retried.
 */
export interface HistoryStore {
  /** The extent after the last write. */
  readonly extent: HistoryExtent;
  /** The number of jobs in all blocks. */
  readonly jobCount: number;
  /**
   * Writes blocks in one durable transaction. They must be new and in key order, with no stored block between them.
   * `change` receives the extent after the previous write and returns the new one.
   */
  write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void>;
  /** Returns the blocks that contain this job, newest first. */
  blocksOf(job: JobPlace): Iterable<BlockKey>;
  /** Lists jobs older than `below`, newest first. Without `below`, starts at the newest job. */
  jobsBelow(below: JobPlace | undefined, limit: number): readonly ListedJob[];
  /**
   * False until {@link index} has added search terms to a history written by an earlier version. Until then, searches
   * would miss jobs.
   */
  readonly isIndexed: boolean;
  /**
   * Returns one page of the jobs that match `terms`. A job that was retried also matches by the terms that it had when
   * it finished before. A page covers a range of submission slots and may be empty. `from` is the previous page's
   * `next`; if undefined, the search starts with the newest job older than `below`.
   */
  jobsWith(terms: JobTerms, below: JobPlace | undefined, from: number | undefined): FoundJobs;
  /**
   * Adds search terms for blocks that were written without them. It may take minutes, yields to other work, and stops
   * when the store is closed.
   */
  index(describe: (block: BlockRecords) => HistoryBlock): Promise<void>;
  /** Returns a block's records, or undefined if the block is missing or damaged. */
  records(key: BlockKey): Uint8Array | undefined;
  /** Returns blocks in key order up to `maxBytes`, but at least one if any exists. Damaged blocks are skipped. */
  blocksFrom(from: BlockKey, throughSlot: number, maxBytes: number): readonly BlockRecords[];
  /**
   * Deletes the oldest blocks, in transactions of bounded size. Blocks that were written together are deleted together.
   * Resolves with the number of jobs deleted.
   */
  prune(bounds: HistoryBounds): Promise<number>;
  /** Closes the store. Safe to call more than once. */
  close(): Promise<void>;
}
