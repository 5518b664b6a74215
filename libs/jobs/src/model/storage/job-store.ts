import { assert } from '@synod/base';
import { Column } from '../../collections/column.js';
import { mintJobId } from '../records/jobs/job-id.js';
import type { JobId } from '../records/jobs/job.js';
import { isPackable, JobEntry } from './job-entry.js';
import type { JobRow } from './job-entry.js';
import type { SharedSpecs } from './shared-specs.js';
import { JobHandles } from './job-handles.js';
import type { JobHandle } from './job-handles.js';
import { joinRow, packJobs, splitJob, unpackJobs } from './job-pack.js';
import type { JobPack, JobToPack, PackedJob } from './job-pack.js';
import type { JobPage } from './job-page.js';
import { PackCache } from './pack-cache.js';
import type { LoadedPack, StoredPack } from './stored-pack.js';
import { WorkMeter } from './work-meter.js';
import { heldValuesOf } from './value-uses.js';

/**
 * Holds every job, either as an object or packed into bytes outside the JavaScript heap (ADR 0037). Which form a job has
 * differs between replicas, and never affects the result of a command.
 *
 * The object of a waiting job may be dropped between log entries. Whatever outlives an entry must keep the job's handle
 * instead.
 */
export class JobStore {
  readonly handles = new JobHandles();
  readonly pages = new Map<number, JobPage>();
  readonly meter = new WorkMeter();
  private readonly pageNumbers = new Column(Float64Array);
  private readonly places = new Column(Int32Array);
  /** The two halves of each packed job's hash. */
  private readonly hashesA = new Column(Int32Array);
  private readonly hashesB = new Column(Int32Array);
  private readonly cache = new PackCache();
  private readonly loaded: JobEntry[] = [];

  constructor(
    private readonly groupId: number,
    private readonly specs: SharedSpecs,
  ) {}

  idOf(handle: JobHandle): JobId {
    return mintJobId(this.groupId, this.handles.slots.get(handle), this.handles.indexes.get(handle));
  }

  pageOf(handle: JobHandle): JobPage {
    const page = this.pages.get(this.pageNumbers.get(handle));
    assert(page !== undefined, 'J16 a job is in its page');
    return page;
  }

  /** Returns the pack that has to be decoded to read the job, or undefined if the job is an object. */
  packOf(handle: JobHandle): JobPack | undefined {
    const { jobs, pack } = this.pageOf(handle);
    return typeof jobs[this.places.get(handle)] === 'number' ? pack : undefined;
  }

  /** Returns a job for reading. For a packed job, each call makes a new object, which must not be changed. */
  peek(handle: JobHandle): JobEntry {
    const job = this.objectOf(handle);
    this.meter.read(job);
    return job;
  }

  private objectOf(handle: JobHandle): JobEntry {
    const page = this.pageOf(handle);
    const place = this.places.get(handle);
    const stored = page.jobs[place];
    if (typeof stored === 'object') return stored;
    assert(stored === handle, 'J16 a job is in its page');
    const job = this.entryOf(this.packedAt(page, place), handle);
    job.dueMs = job.nextDueMs;
    return job;
  }

  /** Returns the fields that filters other than text search read. This is cheaper than `peek`. */
  fieldsOf(handle: JobHandle): JobEntry | JobRow {
    const page = this.pageOf(handle);
    const place = this.places.get(handle);
    const stored = page.jobs[place];
    return typeof stored === 'object' ? stored : this.packedAt(page, place).fields;
  }

  /** Returns a job that may be changed. Until the log entry ends, each call returns the same object. */
  load(handle: JobHandle): JobEntry {
    const job = this.objectOf(handle);
    this.meter.used(job);
    if (job.isPacked && !this.holds(job)) {
      this.pageOf(handle).jobs[this.places.get(handle)] = job;
      this.loaded.push(job);
      job.countedValues = heldValuesOf(job);
    }
    return job;
  }

  /** Whether this is the object that the store keeps for the job, rather than a copy. */
  holds(job: JobEntry): boolean {
    return this.pages.get(this.pageNumbers.get(job.handle))?.jobs[this.places.get(job.handle)] === job;
  }

  /** Returns the page of a job that may be changed. */
  pageOfLoaded(job: JobEntry): JobPage {
    const page = this.pages.get(this.pageNumbers.get(job.handle));
    const isLoaded = page !== undefined && page.jobs[this.places.get(job.handle)] === job;
    assert(isLoaded, 'J16 a job is loaded before it is changed', () => job.jobId);
    return page;
  }

  /** Drops the objects of the loaded jobs that have not changed. Returns the pages of those that changed and still wait. */
  unload(): JobPage[] {
    const toRepack: JobPage[] = [];
    for (const job of this.loaded.splice(0)) {
      if (!isPackable(job) || !this.holds(job)) continue;
      const page = this.pageOf(job.handle);
      if (job.isPacked) page.jobs[this.places.get(job.handle)] = job.handle;
      else if (page !== toRepack.at(-1)) toRepack.push(page);
    }
    return toRepack;
  }

  /** Gives a job its handle, and puts it at the end of the page. */
  add(job: JobEntry, page: JobPage): void {
    job.handle = this.handles.issue(job);
    this.append(job, page);
  }

  /**
   * Makes a pack from a checkpoint the content of an empty page. Returns its jobs for the caller to index. The store
   * doesn't keep those objects.
   */
  addPack({ pack, jobs, hashes }: LoadedPack, page: JobPage): JobEntry[] {
    const entries = jobs.map((job, place) => {
      const handle = this.handles.issue(job);
      this.setPlace(handle, page, place);
      this.hashesA.set(handle, hashes[2 * place] as number);
      this.hashesB.set(handle, hashes[2 * place + 1] as number);
      return this.entryOf(job, handle);
    });
    page.pack = pack;
    page.jobs = entries.map(({ handle }) => handle);
    page.size = entries.length;
    return entries;
  }

  /** Moves a job that is not packed to the end of another page. */
  move(job: JobEntry, page: JobPage): void {
    const source = this.pageOf(job.handle);
    source.jobs[this.places.get(job.handle)] = undefined;
    source.size -= 1;
    this.append(job, page);
  }

  remove({ handle }: JobEntry): void {
    const page = this.pageOf(handle);
    page.jobs[this.places.get(handle)] = undefined;
    page.size -= 1;
    if (page.size === 0) page.pack = undefined;
    this.handles.release(handle);
  }

  /**
   * Packs the waiting jobs of `page` and drops their objects, after moving the jobs of `absorbed` into the page. The
   * hashes of all these jobs must be up to date.
   */
  pack(page: JobPage, absorbed: readonly JobPage[] = []): void {
    if (absorbed.length === 0 && page.isCompact) return;
    const jobs: (JobEntry | JobHandle)[] = [];
    const toPack: (JobToPack | undefined)[] = [];
    for (const source of [page, ...absorbed]) {
      source.jobs.forEach((job, place) => {
        if (job === undefined) return;
        const handle = typeof job === 'number' ? job : job.handle;
        const packed = typeof job === 'number' ? this.packedAt(source, place) : this.splitIfPackable(job);
        this.setPlace(handle, page, jobs.length);
        jobs.push(packed === undefined ? job : handle);
        toPack.push(packed);
      });
      source.jobs = [];
      source.size = 0;
      source.pack = undefined;
    }
    // Unlike the array that was grown, its copy has no spare capacity.
    page.jobs = jobs.slice();
    page.size = jobs.length;
    if (toPack.some((job) => job !== undefined)) page.pack = packJobs(toPack);
  }

  /** Captures the rows of a page as they are now. The packed ones are decoded only when the result is called. */
  captureRows({ jobs, pack }: JobPage): () => JobRow[] {
    const captured = jobs.map((job) => (typeof job === 'number' ? job : job?.toRow()));
    return () => {
      const packed = pack === undefined ? [] : unpackJobs(pack);
      return captured
        .map((job, place) => (typeof job === 'number' ? joinRow(packed[place] as PackedJob, this.groupId) : job))
        .filter((row) => row !== undefined);
    };
  }

  /** Captures a page with packed jobs as it is now. If the pack has to be built again, calling the result does that. */
  capturePack(page: JobPage): () => StoredPack {
    const { groupId } = this;
    const pack = page.pack as JobPack;
    const otherRows = page.objects.map((job) => job.toRow());
    const places: number[] = [];
    const hashes: number[] = [];
    page.jobs.forEach((job, place) => {
      if (typeof job !== 'number') return;
      places.push(place);
      hashes.push(this.hashesA.get(job), this.hashesB.get(job));
    });
    if (places.length === page.jobs.length) return () => ({ groupId, pack, hashes, otherRows });
    // The pack may still hold the bytes of jobs that have changed or were deleted, which must not reach the disk.
    return () => {
      const jobs = unpackJobs(pack);
      return { groupId, pack: packJobs(places.map((place) => jobs[place])), hashes, otherRows };
    };
  }

  private entryOf({ slot, index, fields, payload }: PackedJob, handle: JobHandle): JobEntry {
    const { spec, principal, source, firing } = fields;
    const job = JobEntry.of(fields, this.groupId, slot, index, this.specs.classify(spec), {
      principal,
      source,
      firing,
    });
    job.handle = handle;
    job.summedA = this.hashesA.get(handle);
    job.summedB = this.hashesB.get(handle);
    job.markPacked(payload);
    return job;
  }

  private append(job: JobEntry, page: JobPage): void {
    this.setPlace(job.handle, page, page.jobs.length);
    page.jobs.push(job);
    page.size += 1;
  }

  private splitIfPackable(job: JobEntry): JobToPack | undefined {
    if (!isPackable(job)) return undefined;
    assert(!job.isChanged, 'J9 a job is hashed before it is packed', () => job.jobId);
    this.hashesA.set(job.handle, job.summedA);
    this.hashesB.set(job.handle, job.summedB);
    return splitJob(job);
  }

  private packedAt({ pack }: JobPage, place: number): PackedJob {
    return this.cache.read(pack as JobPack)[place] as PackedJob;
  }

  private setPlace(handle: JobHandle, page: JobPage, place: number): void {
    this.pageNumbers.set(handle, page.number);
    this.places.set(handle, place);
  }
}
