import { checkpointKey } from '../rows/checkpoint-keys.js';
import { BYTES_PER_ROW, MAX_PAGE_BYTES, pageRecord } from '../rows/page-records.js';
import type { CheckpointedRows } from '../rows/rows.js';
import type { StateChange, StateRecord } from '../rows/state-record.js';
import { estimateBytes } from '../../record-declarations/estimate-bytes.js';
import type { HashSum } from '../rows/hash-sum.js';
import { JOB_ROWS } from './job-entry.js';
import type { JobEntry } from './job-entry.js';
import { JobPage } from './job-page.js';
import type { JobStore } from './job-store.js';
import { writeStoredPack } from './stored-pack.js';
import type { LoadedPack } from './stored-pack.js';
import { heldValuesOf } from './value-uses.js';
import type { ValueUses } from './value-uses.js';

/** A changed job counts once more for each this many bytes of its spec, so that large jobs are written sooner. */
const BYTES_PER_CHANGE = 4_096;
/** These bound the time that one log entry spends on packing. The next checkpoint packs the rest. */
const MAX_REPACKED_PAGES = 40;
const MAX_REPACKED_BYTES = 2 * 2 ** 20;
/** These bound the outdated pages that one checkpoint writes again, well below what makes it count as behind. */
const MAX_REWRITTEN_PAGES = 250;
const MAX_REWRITTEN_BYTES = 2 * 2 ** 20;

/**
 * Keeps the state hash and the checkpoint up to date with the jobs, as `RowTable` does for all other rows. A job that
 * still waits when its page is written is likely to wait longer, so that is when it is packed.
 */
export class JobRows implements CheckpointedRows {
  readonly letter = JOB_ROWS.letter;
  /** The page that takes new jobs. */
  private open: JobPage | undefined = undefined;
  private lastNumber = 0;
  private changed: JobPage[] = [];
  private changedJobs = 0;
  /** What large jobs add to `changedCount`. */
  private changedBySize = 0;
  /** The size of the packs of the pages that the next checkpoint has to write again. */
  changedPackBytes = 0;
  private unsettled: JobPage[] = [];
  /** The pages that `prepare` visits. A page joins when it first changes, so a busy page can't keep `prepare` busy. */
  private toPrepare: JobPage[] = [];
  private nextToPrepare = 0;
  private storesPacks = false;
  /** The numbers of the pages that the checkpoint may still hold as rows, although it could hold their packs. */
  private outdated: number[] = [];

  constructor(
    readonly store: JobStore,
    private readonly sum: HashSum,
    private readonly valueUses: ValueUses,
  ) {}

  get changedCount(): number {
    return this.changedJobs + this.changedBySize + this.changed.length;
  }

  get hasOutdatedPages(): boolean {
    return this.outdated.length > 0;
  }

  /** Writes pages with packed jobs as stored packs from now on. */
  beginStoringPacks(): void {
    if (this.storesPacks) return;
    this.storesPacks = true;
    for (const { number, pack, wasStoredAsPack } of this.store.pages.values()) {
      if (pack !== undefined && !wasStoredAsPack) this.outdated.push(number);
    }
  }

  /** Makes the next checkpoint write some of the outdated pages again. */
  rewriteOutdatedPages(): void {
    let bytes = 0;
    for (let pages = 0; pages < MAX_REWRITTEN_PAGES && bytes < MAX_REWRITTEN_BYTES && this.hasOutdatedPages;) {
      const page = this.store.pages.get(this.outdated.pop() as number);
      if (page?.pack === undefined) continue;
      this.changePage(page);
      pages += 1;
      bytes += page.pack.length;
    }
  }

  add(job: JobEntry): void {
    const page = job.parts === undefined ? this.pageWithRoom() : this.createPage(this.lastNumber + 1);
    this.store.add(job, page);
    if (page.isChanged) this.changedJobs += 1;
    this.change(job);
  }

  /** Records that the job's replicated data has changed. */
  change(job: JobEntry): void {
    const page = this.store.pageOfLoaded(job);
    this.store.meter.used(job);
    if (!job.isChanged) this.changedBySize += Math.floor(estimateBytes(job.terms) / BYTES_PER_CHANGE);
    job.markChanged();
    this.valueUses.jobChanged(job);
    this.changePage(page);
    this.unsettle(page);
  }

  remove(job: JobEntry): void {
    this.store.meter.used(job);
    const page = this.store.pageOf(job.handle);
    this.sum.replace(job, 0, 0);
    this.valueUses.jobRemoved(job);
    this.changePage(page);
    this.store.remove(job);
    this.changedJobs -= 1;
    this.dropIfEmpty(page);
  }

  /**
   * Restores one page from a checkpoint: the jobs of its stored pack, if it has one, and the jobs that were stored as
   * rows. Returns the jobs of the pack for the caller to index, or undefined if the page exists already.
   */
  restore(number: number, stored: LoadedPack | undefined, others: readonly JobEntry[]): JobEntry[] | undefined {
    if (this.store.pages.has(number)) return undefined;
    const page = this.createPage(number);
    page.isCheckpointed = true;
    page.wasStoredAsPack = stored !== undefined;
    const packed = stored === undefined ? [] : this.store.addPack(stored, page);
    for (const { summedA, summedB } of packed) this.sum.mixHash(summedA, summedB);
    for (const job of others) {
      this.store.add(job, page);
      this.hash(job);
      job.countedValues = heldValuesOf(job);
    }
    this.store.pack(page);
    return packed;
  }

  /**
   * Ends a log entry by packing again the jobs that it has loaded and that still wait. Otherwise a million jobs that
   * fall due together would be objects until the next checkpoint, and would then be hashed all at once.
   */
  repackLoaded(): void {
    let bytes = 0;
    for (const page of this.store.unload().slice(0, MAX_REPACKED_PAGES)) {
      if (page.isCompact) continue;
      bytes += page.pack?.length ?? 0;
      if (bytes > MAX_REPACKED_BYTES) return;
      this.splitIfLarge(page);
      this.hashChanged(page);
      this.store.pack(page);
    }
  }

  settle(): void {
    if (this.unsettled.length === 0) return;
    for (const page of this.unsettled) {
      page.isUnsettled = false;
      if (page.prepared === undefined) this.hashChanged(page);
    }
    this.unsettled = [];
  }

  prepare(wanted: number): number {
    let done = 0;
    while (done < wanted && this.nextToPrepare < this.toPrepare.length) {
      const page = this.toPrepare[this.nextToPrepare] as JobPage;
      this.nextToPrepare += 1;
      if (page.size === 0 || page.prepared !== undefined) continue;
      if (page.isChanged) this.splitIfLarge(page);
      const absorbed = this.takePagesThatFit(page);
      for (const source of [page, ...absorbed]) this.hashChanged(source);
      this.store.pack(page, absorbed);
      for (const source of absorbed) this.dropIfEmpty(source);
      if (page.isChanged) page.prepared = this.recordOf(page);
      // Each job is hashed in full, even if it shares its task with its neighbours.
      const bytes = page.objects.reduce((sum, { terms }) => sum + estimateBytes(terms), page.pack?.length ?? 0);
      done += Math.max(page.size, Math.floor(bytes / BYTES_PER_ROW));
    }
    return done;
  }

  take(changes: StateChange[]): void {
    for (const page of this.changed) if (page.prepared === undefined) this.splitIfLarge(page);
    // A page that was not prepared, or that changed again afterwards, is packed during the next checkpoint.
    const unpacked = new Set(this.toPrepare.slice(this.nextToPrepare));
    for (const page of this.changed) {
      if (page.size > 0) changes.push(page.prepared ?? this.recordOf(page));
      else if (page.isCheckpointed) changes.push({ key: checkpointKey(this.letter, page.number), value: undefined });
      if (page.prepared === undefined) unpacked.add(page);
      page.isChanged = false;
      page.isCheckpointed = page.size > 0;
      page.prepared = undefined;
    }
    this.changed = [];
    this.changedJobs = 0;
    this.changedPackBytes = 0;
    this.changedBySize = 0;
    this.toPrepare = [...unpacked].filter(({ size }) => size > 0);
    this.nextToPrepare = 0;
  }

  *records(): IterableIterator<StateRecord> {
    const pages = [...this.store.pages.values()].sort((left, right) => left.number - right.number);
    for (const page of pages) if (page.size > 0) yield this.recordOf(page);
  }

  addAllTo(sum: HashSum): void {
    for (const { jobs } of this.store.pages.values()) {
      for (const job of jobs) {
        if (job !== undefined) sum.mix(JOB_ROWS, typeof job === 'number' ? this.store.peek(job) : job);
      }
    }
  }

  /**
   * Moves jobs from a changed page to new pages until it is small enough. The new pages count as changed, so they are
   * split in their turn. Packed jobs stay, because they have not grown since their page was last checked.
   */
  private splitIfLarge(page: JobPage): void {
    while (page.size > 1 && (page.holdsParent || page.estimatedBytes > MAX_PAGE_BYTES)) {
      const moved = page.objects.slice(-Math.floor(page.size / 2));
      if (moved.length === 0) return;
      const target = this.createPage(this.lastNumber + 1);
      this.changePage(target);
      this.unsettle(target);
      for (const job of moved) this.store.move(job, target);
    }
  }

  /**
   * Takes the next pages to prepare for as long as their jobs fit into `page`. Without merging, a delayed job that was
   * submitted among short ones would keep a page to itself. Only changed pages are merged, which adds no writes.
   */
  private takePagesThatFit(page: JobPage): JobPage[] {
    const taken = new Set<JobPage>();
    let room = this.isMergeable(page) ? JOB_ROWS.rowsPerPage - page.size : 0;
    let bytes = room > 0 ? page.estimatedBytes : 0;
    for (; room > 0 && this.nextToPrepare < this.toPrepare.length; this.nextToPrepare += 1) {
      const next = this.toPrepare[this.nextToPrepare] as JobPage;
      if (next.size === 0 || next === page || taken.has(next)) continue;
      if (next.size > room || !this.isMergeable(next)) break;
      bytes += next.estimatedBytes;
      if (bytes > MAX_PAGE_BYTES) break;
      taken.add(next);
      room -= next.size;
    }
    return [...taken];
  }

  private isMergeable(page: JobPage): boolean {
    return page.isChanged && page !== this.open && !page.holdsParent;
  }

  private hashChanged({ jobs }: JobPage): void {
    for (const job of jobs) if (typeof job === 'object' && job.isChanged) this.hash(job);
  }

  private hash(job: JobEntry): void {
    job.isChanged = false;
    this.sum.add(JOB_ROWS, job, job.toRow());
  }

  private recordOf(page: JobPage): StateRecord {
    if (!this.storesPacks || !page.hasPackedJobs)
      return pageRecord(JOB_ROWS, page.number, this.store.captureRows(page));
    const captured = this.store.capturePack(page);
    return {
      key: checkpointKey(this.letter, page.number),
      get value() {
        return writeStoredPack(captured());
      },
    };
  }

  private pageWithRoom(): JobPage {
    const previous = this.open;
    if (previous !== undefined && previous.jobs.length < JOB_ROWS.rowsPerPage) return previous;
    this.open = this.createPage(this.lastNumber + 1);
    if (previous !== undefined) this.dropIfEmpty(previous);
    return this.open;
  }

  private createPage(number: number): JobPage {
    const page = new JobPage(number);
    this.store.pages.set(number, page);
    this.lastNumber = Math.max(this.lastNumber, number);
    return page;
  }

  private dropIfEmpty(page: JobPage): void {
    if (page.size === 0 && page !== this.open) this.store.pages.delete(page.number);
  }

  private unsettle(page: JobPage): void {
    if (page.isUnsettled) return;
    page.isUnsettled = true;
    this.unsettled.push(page);
  }

  private changePage(page: JobPage): void {
    page.prepared = undefined;
    if (page.isChanged) return;
    page.isChanged = true;
    this.changed.push(page);
    this.toPrepare.push(page);
    this.changedJobs += page.size;
    this.changedPackBytes += page.pack?.length ?? 0;
  }
}
