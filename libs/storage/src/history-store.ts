import type { JobPlace } from './history-index.js';

/**
 * Identifies a block of finished jobs. `slot` is the log slot at which the jobs moved from the replicated state to the
 * history. If those jobs fill several blocks, `part` numbers the blocks. Keys sort by slot, then by part.
 */
export interface BlockKey {
  readonly slot: number;
  readonly part: number;
}

/** How many finished jobs a group has, and about how many bytes their records take. */
export interface GroupTotal {
  readonly jobs: number;
  readonly bytes: number;
}

/**
 * The jobs of one block that belong to one group. The caller puts each job into a group, such as the succeeded jobs of
 * one queue. The store counts the jobs of each group and finds its oldest, without reading any records.
 */
export interface BlockShare extends GroupTotal {
  /** The group's name: 1 to 400 bytes. */
  readonly group: string;
  /** The earliest and the latest finish time of these jobs, in Unix milliseconds. */
  readonly oldestMs: number;
  readonly newestMs: number;
  /** Which of the block's jobs these are, where 0 means its first job. Absent if the block has no other share. */
  readonly numbers?: readonly number[] | undefined;
}

export interface BlockSummary extends BlockKey {
  readonly shares: readonly BlockShare[];
}

/**
 * The jobs of one group in one batch. A batch is the blocks that were written together. It is named by the key of its
 * first block, and keeps that name if the block is removed.
 */
export interface BatchShare extends GroupTotal {
  readonly batch: BlockKey;
  readonly oldestMs: number;
}

export interface StoredBlock extends BlockKey {
  readonly batch: BlockKey;
}

/** Takes jobs out of one batch, or moves them to other groups. Each named block must be in that batch. */
export interface BatchChange {
  readonly batch: BlockKey;
  readonly removed: readonly BlockKey[];
  /** The new content of blocks. A block can only lose jobs. */
  readonly replaced: readonly Omit<HistoryBlock, 'terms'>[];
}

/**
 * Finished jobs that are stored as one value. A block has the same key on every member, but each member removes jobs
 * from it on its own.
 */
export interface HistoryBlock extends BlockSummary {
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
  readonly jobs: Iterable<JobPlace>;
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
   * `extent` (the range of blocks that it holds) and returns the new one. A block that was removed from the store may
   * be left out.
   */
  write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void>;
  /** Returns the blocks that contain this job, newest first. */
  blocksOf(job: JobPlace): Iterable<StoredBlock>;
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
  /** Like {@link jobsWith}, but for the jobs that are newer than `above`, oldest first. Without terms, all jobs match. */
  jobsAbove(terms: JobTerms, above: JobPlace, from: number | undefined): FoundJobs;
  /**
   * Completes the search index and the groups, by adding the jobs that older Synod versions stored without them. This
   * may take minutes. It yields to other work meanwhile, and stops when the store is closed. `describe` gets a damaged
   * block with empty records. Only one call may run at a time.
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
   * True if the groups cover all stored jobs. After an older Synod version has changed the store, or after damage, this
   * is false until {@link index} has finished. Until then, the groups are incomplete, no batch may be changed, and jobs
   * may lack the kinds of search term that the older version didn't know.
   */
  readonly isGrouped: boolean;
  /** The totals of all groups that have jobs, by name. */
  readonly groups: ReadonlyMap<string, GroupTotal>;
  /** Returns up to `limit` batches with jobs of this group, ordered by `oldestMs`, starting after the share `after`. */
  sharesOf(group: string, after: BatchShare | undefined, limit: number): readonly BatchShare[];
  /** Returns the blocks of a batch in key order, or none if it is gone. Throws if its summary is damaged. */
  batch(key: BlockKey): readonly BlockSummary[];
  /** Returns the batch that holds a block, or undefined if the block is gone. */
  batchOf(block: BlockKey): BlockKey | undefined;
  /**
   * Changes batches, each at most once, and sets notes, in one durable transaction. A removed job leaves no bytes in
   * any block or index. A note without a value is deleted.
   */
  rewrite(changes: readonly BatchChange[], notes?: ReadonlyMap<string, object | undefined>): Promise<void>;
  /** Small JSON values that the caller stores with the history, by name. All of them are held in memory. */
  readonly notes: ReadonlyMap<string, object>;
  /** Closes the store. Safe to call more than once. */
  close(): Promise<void>;
}

/** Returns a text that identifies the block, for use in maps and sets. */
export function textOfKey({ slot, part }: BlockKey): string {
  return `${String(slot)}.${String(part)}`;
}

/** Orders blocks by slot, and then by part. */
export function compareKeys(left: BlockKey, right: BlockKey): number {
  return left.slot - right.slot || left.part - right.part;
}
