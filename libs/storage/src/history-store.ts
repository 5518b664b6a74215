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
   * Identifies the block's jobs, with two consecutive numbers for each job: the log slot in which it was submitted, and
   * its index within that slot.
   */
  readonly jobs: readonly number[];
  /**
   * The block's search index. It maps each search term to the jobs that have the term, where 0 means the block's first
   * job, 1 its second, and so on. A term is a 16-bit hash of a value that the caller chooses, so different values may
   * share a term.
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
  /** The last slot of the missing range, inclusive. */
  readonly throughSlot: number;
  /**
   * The id of the member to ask first for the missing blocks. It is the member whose snapshot this node installed; the
   * blocks are missing because that snapshot skipped their slots.
   */
  readonly preferredId: string;
}

/**
 * Describes which blocks of finished jobs a history store holds: all blocks up to `throughSlot`, except those in the
 * `missing` range.
 */
export interface HistoryExtent {
  readonly throughSlot: number;
  readonly missing: MissingBlocks | undefined;
}

export interface HistoryBounds {
  /** When old jobs are deleted because there are too many, at least this many are kept. */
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
   * Writes blocks in one durable transaction. The blocks must be new and sorted by key, and no stored block may sort
   * between them. `change` updates the record of which blocks the store holds: it receives the old extent and returns
   * the new one.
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
   * Returns one page of the jobs that match `terms`, newest first.
   *
   * For the first page, pass undefined as `from`; the search then starts with the newest job that is older than
   * `below`. For later pages, pass the previous page's `next`. A page may be empty even if more follow. A job that
   * finished more than once (after a retry) also matches by the terms of its earlier records.
   */
  jobsWith(terms: JobTerms, below: JobPlace | undefined, from: number | undefined): FoundJobs;
  /**
   * Adds the blocks that an earlier version wrote without search terms to the search index. This may take minutes. It
   * yields to other work meanwhile, and stops when the store is closed.
   */
  index(describe: (block: BlockRecords) => HistoryBlock): Promise<void>;
  /** Returns a block's records, or undefined if the block is missing or damaged. */
  records(key: BlockKey): Uint8Array | undefined;
  /**
   * Returns the blocks from `from` up to `throughSlot`, in key order. Stops at a total size of `maxBytes`, but returns
   * at least one block if any exists. Damaged blocks are skipped.
   */
  blocksFrom(from: BlockKey, throughSlot: number, maxBytes: number): readonly BlockRecords[];
  /**
   * Deletes the oldest blocks, in transactions of bounded size. Blocks that were written together are deleted together.
   * Resolves with the number of jobs deleted.
   */
  prune(bounds: HistoryBounds): Promise<number>;
  /** Closes the store. Safe to call more than once. */
  close(): Promise<void>;
}
