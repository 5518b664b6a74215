import type { JobPlace } from './history-index.js';
import { countJobs, NO_JOBS, sharesByGroup, withShare } from './history-shares.js';
import { compareKeys, textOfKey } from './history-store.js';
import type {
  BatchChange,
  BatchShare,
  BlockKey,
  BlockRecords,
  BlockSummary,
  FoundJobs,
  GroupTotal,
  HistoryBlock,
  HistoryExtent,
  HistoryStore,
  JobTerms,
  ListedJob,
  StoredBlock,
} from './history-store.js';

type MemoryBlock = HistoryBlock & StoredBlock;

/**
 * An in-memory {@link HistoryStore}. Closing it does nothing, so its contents survive as they would on a disk.
 */
export class MemoryHistoryStore implements HistoryStore {
  extent: HistoryExtent = { throughSlot: 0, missing: undefined };
  jobCount = 0;
  readonly isGrouped = true;
  readonly groups = new Map<string, GroupTotal>();
  readonly notes = new Map<string, object>();
  private readonly batches = new Map<string, readonly MemoryBlock[]>();
  private readonly byKey = new Map<string, MemoryBlock>();
  /** For each job, the blocks that contain it, in no particular order. */
  private readonly byJob = new Map<string, readonly MemoryBlock[]>();
  /** A cached list of all jobs; undefined after a change. */
  private newestFirst: readonly ListedJob[] | undefined;

  /** `flush` simulates the disk write, which may be slow or fail. Default: succeeds at once. */
  constructor(private readonly flush: () => Promise<void> = () => Promise.resolve()) {}

  async write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void> {
    await this.flush();
    this.extent = change(this.extent);
    const start = blocks.findIndex((block) => !this.batches.has(textOfKey(block)));
    const first = blocks[start];
    if (first === undefined) return;
    const batch = { slot: first.slot, part: first.part };
    this.setBatch(
      batch,
      blocks.slice(start).map((block) => ({ ...block, batch })),
    );
  }

  blocksOf(job: JobPlace): readonly StoredBlock[] {
    const blocks = this.byJob.get(textOfJob(job)) ?? [];
    return blocks
      .map(({ slot, part, batch }) => ({ slot, part, batch }))
      .sort((left, right) => compareKeys(right, left));
  }

  jobsBelow(below: JobPlace | undefined, limit: number): readonly ListedJob[] {
    this.newestFirst ??= this.listAll();
    const from = below === undefined ? 0 : this.newestFirst.findIndex((job) => compareJobs(job, below) < 0);
    return from < 0 ? [] : this.newestFirst.slice(from, from + limit);
  }

  readonly isIndexed = true;

  jobsWith(terms: JobTerms, below: JobPlace | undefined): FoundJobs {
    const places = this.blocks().flatMap((block) => {
      const hasAll = (number: number): boolean =>
        terms.every((alternatives) => alternatives.some((term) => block.terms.get(term)?.includes(number) === true));
      return placesOf(block.jobs).filter((job, number) => hasAll(number) && (!below || compareJobs(job, below) < 0));
    });
    const jobs = new Map(places.map((job) => [textOfJob(job), job]));
    return { jobs: [...jobs.values()].sort((left, right) => compareJobs(right, left)), next: undefined };
  }

  jobsAbove(terms: JobTerms, above: JobPlace): FoundJobs {
    const jobs = [...this.jobsWith(terms, undefined).jobs].filter((job) => compareJobs(job, above) > 0);
    return { jobs: jobs.reverse(), next: undefined };
  }

  index(): Promise<void> {
    return Promise.resolve();
  }

  has(key: BlockKey): boolean {
    return this.byKey.has(textOfKey(key));
  }

  async repair({ slot, part, records }: BlockRecords): Promise<void> {
    await this.flush();
    const block = this.byKey.get(textOfKey({ slot, part }));
    if (block !== undefined) Object.assign(block, { records });
  }

  records(key: BlockKey): Uint8Array | undefined {
    return this.byKey.get(textOfKey(key))?.records;
  }

  blocksFrom(from: BlockKey, throughSlot: number, maxBytes: number): readonly BlockRecords[] {
    let bytes = 0;
    return this.blocks()
      .filter((block) => compareKeys(block, from) >= 0 && block.slot <= throughSlot)
      .filter(({ records }, index) => (bytes += records.length) <= maxBytes || index === 0);
  }

  sharesOf(group: string, after: BatchShare | undefined, limit: number): readonly BatchShare[] {
    const shares = [...this.batches.values()].flatMap((blocks) => {
      const share = sharesByGroup(blocks).get(group);
      return share === undefined ? [] : [{ batch: (blocks[0] as MemoryBlock).batch, ...share }];
    });
    return shares
      .filter((share) => after === undefined || compareShares(share, after) > 0)
      .sort(compareShares)
      .slice(0, limit);
  }

  batch(key: BlockKey): readonly BlockSummary[] {
    return this.batches.get(textOfKey(key)) ?? [];
  }

  batchOf(block: BlockKey): BlockKey | undefined {
    return this.byKey.get(textOfKey(block))?.batch;
  }

  async rewrite(
    changes: readonly BatchChange[],
    notes: ReadonlyMap<string, object | undefined> = new Map(),
  ): Promise<void> {
    await this.flush();
    for (const { batch, removed, replaced } of changes) {
      const gone = new Set(removed.map(textOfKey));
      const replacements = new Map(replaced.map((block) => [textOfKey(block), block]));
      const left = (this.batches.get(textOfKey(batch)) ?? []).filter((block) => !gone.has(textOfKey(block)));
      this.setBatch(
        batch,
        left.map((block) => withReplacement(block, replacements.get(textOfKey(block)))),
      );
    }
    for (const [name, note] of notes) {
      if (note === undefined) this.notes.delete(name);
      else this.notes.set(name, note);
    }
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  private setBatch(key: BlockKey, blocks: readonly MemoryBlock[]): void {
    const before = this.batches.get(textOfKey(key)) ?? [];
    this.newestFirst = undefined;
    this.count(before, -1);
    for (const block of before) this.forget(block);
    this.count(blocks, 1);
    for (const block of blocks) this.add(block);
    if (blocks.length > 0) this.batches.set(textOfKey(key), blocks);
    else this.batches.delete(textOfKey(key));
  }

  private count(blocks: readonly MemoryBlock[], sign: 1 | -1): void {
    this.jobCount += sign * countJobs(blocks);
    for (const [group, share] of sharesByGroup(blocks)) {
      const total = withShare(this.groups.get(group) ?? NO_JOBS, share, sign);
      if (total.jobs > 0) this.groups.set(group, total);
      else this.groups.delete(group);
    }
  }

  private add(block: MemoryBlock): void {
    this.byKey.set(textOfKey(block), block);
    for (const job of jobsOf(block)) this.byJob.set(job, [...(this.byJob.get(job) ?? []), block]);
  }

  private forget(block: MemoryBlock): void {
    this.byKey.delete(textOfKey(block));
    for (const job of jobsOf(block)) {
      const others = this.byJob.get(job)?.filter((other) => other !== block) ?? [];
      if (others.length > 0) this.byJob.set(job, others);
      else this.byJob.delete(job);
    }
  }

  private listAll(): readonly ListedJob[] {
    const newest = new Map<string, ListedJob>();
    for (const { slot, part, jobs } of this.blocks()) {
      const block = { slot, part };
      for (const job of placesOf(jobs)) newest.set(textOfJob(job), { ...job, block });
    }
    return [...newest.values()].sort((left, right) => compareJobs(right, left));
  }

  private blocks(): readonly HistoryBlock[] {
    return [...this.byKey.values()].sort(compareKeys);
  }
}

/** Returns the block with the replacement's content, and with the search terms of the jobs that are left. */
function withReplacement(block: MemoryBlock, replacement: BatchChange['replaced'][number] | undefined): MemoryBlock {
  if (replacement === undefined) return block;
  const numberOf = new Map(placesOf(replacement.jobs).map((job, number) => [textOfJob(job), number]));
  const newNumbers = placesOf(block.jobs).map((job) => numberOf.get(textOfJob(job)));
  const terms = new Map(
    [...block.terms].map(([term, numbers]) => [term, numbers.flatMap((number) => newNumbers[number] ?? [])]),
  );
  return { ...replacement, terms, batch: block.batch };
}

function jobsOf({ jobs }: HistoryBlock): ReadonlySet<string> {
  return new Set(placesOf(jobs).map(textOfJob));
}

function placesOf(jobs: readonly number[]): JobPlace[] {
  const places: JobPlace[] = [];
  for (let at = 0; at < jobs.length; at += 2) places.push({ slot: jobs[at] as number, index: jobs[at + 1] as number });
  return places;
}

function textOfJob({ slot, index }: JobPlace): string {
  return `${String(slot)}/${String(index)}`;
}

function compareShares(left: BatchShare, right: BatchShare): number {
  return left.oldestMs - right.oldestMs || compareKeys(left.batch, right.batch);
}

function compareJobs(left: JobPlace, right: JobPlace): number {
  return left.slot - right.slot || left.index - right.index;
}
