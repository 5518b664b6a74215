import { Column } from '../../../collections/column.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import type { JobEntry } from '../../storage/job-entry.js';
import type { JobHandle, JobHandles } from '../../storage/job-handles.js';
import { JobList } from '../../storage/job-list.js';
import type { JobOrder } from '../../storage/ordered-jobs.js';
import { UnsortedJobs } from '../../storage/unsorted-jobs.js';

const AFTER_ALL_JOBS: JobOrder = { slot: Infinity, index: 0 };

/**
 * Finds the jobs with a unique key for listings. Unlike `UniqueKeys`, it spans all queues and includes the finished jobs
 * that are still in the state. The jobs are sorted by a hash of their key, so that the keys can stay in the packed jobs.
 */
export class JobsByUniqueKey {
  private readonly hashes = new Column(Int32Array);
  private readonly lanes = new HashLanes();
  private readonly jobs: JobList;
  private readonly restored: UnsortedJobs;

  constructor(handles: JobHandles) {
    this.jobs = new JobList(handles, this.hashes);
    this.restored = new UnsortedJobs(this.jobs, this.hashes);
  }

  get size(): number {
    return this.jobs.size;
  }

  add({ terms, handle }: JobEntry): void {
    if (terms.uniqueKey === undefined) return;
    this.hashes.set(handle, this.hashOf(terms.uniqueKey));
    this.jobs.insert(handle);
  }

  /** Like `add`, for a job from a checkpoint. The job is found only after `finishRestore`. */
  restore({ terms, handle }: JobEntry): void {
    if (terms.uniqueKey === undefined) return;
    this.hashes.set(handle, this.hashOf(terms.uniqueKey));
    this.restored.add(handle);
  }

  finishRestore(): Generator<void> {
    return this.restored.insertAll();
  }

  /** Removes a job from the index. Call this before the job's key changes. */
  remove({ terms, handle }: JobEntry): void {
    if (terms.uniqueKey !== undefined) this.jobs.remove(handle);
  }

  /** Yields the jobs that may have this key and are older than `below`, newest first. The caller compares the keys. */
  *candidates(uniqueKey: string, below = AFTER_ALL_JOBS): IterableIterator<JobHandle> {
    const hash = this.hashOf(uniqueKey);
    for (const handle of this.jobs.descending({ rank: hash, slot: below.slot, index: below.index })) {
      if (this.hashes.get(handle) !== hash) return;
      yield handle;
    }
  }

  /** Like {@link candidates}, but oldest first, beginning with `first`. */
  *candidatesFrom(uniqueKey: string, first: JobOrder): IterableIterator<JobHandle> {
    const hash = this.hashOf(uniqueKey);
    for (const handle of this.jobs.ascending({ rank: hash, slot: first.slot, index: first.index })) {
      if (this.hashes.get(handle) !== hash) return;
      yield handle;
    }
  }

  private hashOf(uniqueKey: string): number {
    return this.lanes.begin(0).text(uniqueKey).finish().a;
  }
}
