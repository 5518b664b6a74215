import type { JobPlace } from './history-index.js';
import type {
  BlockKey,
  BlockRecords,
  FoundJobs,
  HistoryBlock,
  HistoryBounds,
  HistoryExtent,
  HistoryStore,
  JobTerms,
  ListedJob,
} from './history-store.js';

/**
 * An in-memory {@link HistoryStore}. Closing it does nothing, so its contents survive as they would on a disk.
 */
export class MemoryHistoryStore implements HistoryStore {
  extent: HistoryExtent = { throughSlot: 0, missing: undefined };
  jobCount = 0;
  private readonly writes: (readonly HistoryBlock[])[] = [];
  private readonly byKey = new Map<string, HistoryBlock>();
  /** For each job, the blocks that contain it, in no particular order. */
  private readonly byJob = new Map<string, readonly HistoryBlock[]>();
  /** A cached list of all jobs; undefined after a change. */
  private newestFirst: readonly ListedJob[] | undefined;

  /** `flush` simulates the disk write, which may be slow or fail. Default: succeeds at once. */
  constructor(private readonly flush: () => Promise<void> = () => Promise.resolve()) {}

  async write(blocks: readonly HistoryBlock[], change: (extent: HistoryExtent) => HistoryExtent): Promise<void> {
    await this.flush();
    this.extent = change(this.extent);
    if (blocks.length === 0) return;
    this.newestFirst = undefined;
    this.writes.push([...blocks]);
    this.writes.sort(([left], [right]) => compare(left as BlockKey, right as BlockKey));
    for (const block of blocks) this.add(block);
  }

  blocksOf(job: JobPlace): readonly BlockKey[] {
    const blocks = this.byJob.get(textOfJob(job)) ?? [];
    return blocks.map(({ slot, part }) => ({ slot, part })).sort((left, right) => compare(right, left));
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
      .filter((block) => compare(block, from) >= 0 && block.slot <= throughSlot)
      .filter(({ records }, index) => (bytes += records.length) <= maxBytes || index === 0);
  }

  prune({ maxJobs, finishedBeforeMs, keptFromSlot = Infinity }: HistoryBounds): Promise<number> {
    const before = this.jobCount;
    for (;;) {
      const [oldest = []] = this.writes;
      const jobs = oldest.reduce((sum, block) => sum + block.jobs.length / 2, 0);
      const isOld = oldest.every(({ finishedAtMs }) => finishedAtMs < finishedBeforeMs);
      const isHeld = oldest.some(({ slot }) => slot >= keptFromSlot);
      if (jobs === 0 || isHeld || (this.jobCount - jobs < maxJobs && !isOld))
        return Promise.resolve(before - this.jobCount);
      this.newestFirst = undefined;
      this.writes.shift();
      for (const block of oldest) this.forget(block);
    }
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  private add(block: HistoryBlock): void {
    this.jobCount += block.jobs.length / 2;
    this.byKey.set(textOfKey(block), block);
    for (const job of jobsOf(block)) this.byJob.set(job, [...(this.byJob.get(job) ?? []), block]);
  }

  private forget(block: HistoryBlock): void {
    this.jobCount -= block.jobs.length / 2;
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
    return this.writes.flat();
  }
}

function jobsOf({ jobs }: HistoryBlock): ReadonlySet<string> {
  return new Set(placesOf(jobs).map(textOfJob));
}

function placesOf(jobs: readonly number[]): JobPlace[] {
  const places: JobPlace[] = [];
  for (let at = 0; at < jobs.length; at += 2) places.push({ slot: jobs[at] as number, index: jobs[at + 1] as number });
  return places;
}

function textOfKey({ slot, part }: BlockKey): string {
  return `${String(slot)}.${String(part)}`;
}

function textOfJob({ slot, index }: JobPlace): string {
  return `${String(slot)}/${String(index)}`;
}

function compare(left: BlockKey, right: BlockKey): number {
  return left.slot - right.slot || left.part - right.part;
}

function compareJobs(left: JobPlace, right: JobPlace): number {
  return left.slot - right.slot || left.index - right.index;
}
