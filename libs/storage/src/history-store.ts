import type { JobPlace } from './history-index.js';

/** Where finished jobs lie that left the state with one log entry, or a part of them. Keys rise by slot, then by part. */
export interface BlockKey {
  readonly slot: number;
  readonly part: number;
}

/** Some finished jobs as one piece. The same block has the same key on every member. */
export interface HistoryBlock extends BlockKey {
  /** When the last of them ended, Unix time. */
  readonly finishedAtMs: number;
  /** Which jobs these are, two numbers for each: slot and index of its submission. */
  readonly jobs: readonly number[];
  /**
   * By what these jobs are looked for: for each term those that have it, by their number in `jobs`. A term is a number below 65,536, the hash of
   * something that the caller knows; several things may share one.
   */
  readonly terms: ReadonlyMap<number, readonly number[]>;
  /** Their records, in the caller's encoding. */
  readonly records: Uint8Array;
}

/** A block as it goes from one member to another. */
export type BlockRecords = Pick<HistoryBlock, 'slot' | 'part' | 'records'>;

/** What a search asks for: all of these, and of each one of its terms. */
export type JobTerms = readonly (readonly number[])[];

/** Some jobs of a search, newest first, and where it goes on; undefined at the end. */
export interface FoundJobs {
  readonly jobs: readonly JobPlace[];
  readonly next: number | undefined;
}

/** A job, and the newest block that has it. */
export interface ListedJob extends JobPlace {
  readonly block: BlockKey;
}

/** Blocks that other members have and this one lacks. */
export interface MissingBlocks {
  readonly from: BlockKey;
  /** Inclusive. */
  readonly throughSlot: number;
  /** Whom to ask first: the member whose snapshot left them out. */
  readonly preferredId: string;
}

/** What a history holds: all blocks through a slot, but for those that are missing. */
export interface HistoryExtent {
  readonly throughSlot: number;
  readonly missing: MissingBlocks | undefined;
}

export interface HistoryBounds {
  /** Jobs that stay, at the least. */
  readonly maxJobs: number;
  /** Unix time: what ended before it goes. */
  readonly finishedBeforeMs: number;
  /** Blocks of this slot and later ones stay, whatever the other bounds say; so may those of the write before. */
  readonly keptFromSlot?: number;
}

/**
 * Finished jobs on a disk, in blocks, each found by the slots in which its jobs were submitted. The replicated log is the truth, and
 * this never is. What was written is there after a crash; a write that failed may be tried again.
 */
export interface HistoryStore {
  /** As of the last write. */
  readonly extent: HistoryExtent;
  /** Jobs in all blocks. */
  readonly jobCount: number;
  /**
   * One durable step. The blocks are new and in the order of their keys, and no other lies between them. `change` is given the extent
   * that the step before has left.
   */
  write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void>;
  /** Blocks that hold this job, newest first. */
  blocksOf(job: JobPlace): Iterable<BlockKey>;
  /** Newest first, from below the one given; undefined: from the newest. */
  jobsBelow(below: JobPlace | undefined, limit: number): readonly ListedJob[];
  /** False until `index` is done, in a history that an earlier version wrote: `jobsWith` would miss jobs. */
  readonly isIndexed: boolean;
  /**
   * Jobs that have all of these terms, or had them when they ended before, some at a time: all of some slots side by side, which may be none. `from`:
   * `next` of the call before; undefined: begins with the newest below this one.
   */
  jobsWith(terms: JobTerms, below: JobPlace | undefined, from: number | undefined): FoundJobs;
  /** Notes the terms of blocks that were written without. It may take minutes, and others get between. Ends when the store is closed. */
  index(describe: (block: BlockRecords) => HistoryBlock): Promise<void>;
  /** Undefined when there is no such block, or it is damaged. */
  records(key: BlockKey): Uint8Array | undefined;
  /** In the order of their keys, until they have `maxBytes`; one at least when there is any. Damaged ones are left out. */
  blocksFrom(from: BlockKey, throughSlot: number, maxBytes: number): readonly BlockRecords[];
  /** Drops the oldest, all that one write brought at a time, in bounded steps. Resolves with the number of jobs. */
  prune(bounds: HistoryBounds): Promise<number>;
  /** Twice is fine. */
  close(): Promise<void>;
}
