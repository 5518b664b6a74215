import { assert } from '@synod/base';
import type { KeyPlace } from '../../state-machine/state-machine-port.js';
import type { JobEntry } from '../jobs/state/job-entry.js';
import { isAssignedFirst } from '../jobs/state/ordered-jobs.js';
import type { ReadyOrder } from '../jobs/state/ordered-jobs.js';
import { OrderedSequence } from '../../collections/ordered-sequence.js';

/** The index of jobs that the planner may assign. */
export interface ReadyJobs {
  add(job: JobEntry): void;
  remove(job: JobEntry): void;
}

/** The ready and running jobs of a queue that have the same `limitKey`, and so share a concurrency limit. */
class KeyGroup {
  /** The number of active attempts of the jobs that have this group's `limitKey`. */
  active = 0;
  /**
   * The group's ready jobs that the planner may assign, in queue order. There are only as many as the concurrency limit
   * for the group's `limitKey` leaves room for.
   */
  readonly open: JobEntry[] = [];
  /** The ready jobs that can't start yet, because this group's `limitKey` has reached its concurrency limit. */
  parked: OrderedSequence<JobEntry, ReadyOrder> | undefined = undefined;

  get isEmpty(): boolean {
    return this.active === 0 && this.open.length === 0 && (this.parked?.size ?? 0) === 0;
  }
}

const SHARDS = 64;
const MAX_SCANNED_KEYS = 100_000;

/**
 * Enforces one queue's limit on how many jobs with the same key may run at once. For each key, only as many ready jobs
 * as may still start are put into the index that the planner reads. The others are held back here. So the planner never
 * has to skip blocked jobs, and is as fast with a million keys as with one.
 *
 * This data is derived from the jobs and the limit, and is not stored. The keys are spread over many Maps, because a
 * single Map with a million entries stalls for 100 ms when it grows.
 */
export class KeyGroups {
  private readonly shards: (Map<string, KeyGroup> | undefined)[] = new Array<undefined>(SHARDS).fill(undefined);
  private parkedCount = 0;

  constructor(
    readonly limit: number,
    private readonly ready: ReadyJobs,
  ) {}

  /**
   * The number of ready jobs in the queue that can't start because their `limitKey` has reached its concurrency limit.
   */
  get waiting(): number {
    return this.parkedCount;
  }

  /**
   * Describes why a job can't start under the concurrency limit for its `limitKey`. Returns undefined if that limit
   * doesn't block the job.
   */
  placeOf(limitKey: string, job: JobEntry): KeyPlace | undefined {
    const { active = 0, open = [], parked } = this.find(limitKey) ?? {};
    const before = placeIn(open, job) + (parked?.countBefore(job) ?? 0);
    if (active + before < this.limit) return undefined;
    const highestPriority = before === 0 ? undefined : (open[0] ?? parked?.first())?.priority;
    return { limitKey, limit: this.limit, active, before, highestPriority, ...this.othersBefore(limitKey, job) };
  }

  /**
   * Counts the other `limitKey` values that have a job which is blocked by its concurrency limit and is ahead of `job`
   * in the queue. This scans up to `MAX_SCANNED_KEYS` keys, so use it only to answer a user's query, not while
   * scheduling.
   */
  private othersBefore(limitKey: string, job: JobEntry): Pick<KeyPlace, 'otherKeys' | 'othersHighestPriority'> {
    let otherKeys = 0;
    let scanned = 0;
    let othersHighestPriority: number | undefined;
    for (const [key, { parked }] of this.groups()) {
      if ((scanned += 1) > MAX_SCANNED_KEYS) break;
      const first = parked?.first();
      if (key === limitKey || first === undefined || !isAssignedFirst(first, job)) continue;
      otherKeys += 1;
      othersHighestPriority = Math.max(first.priority, othersHighestPriority ?? first.priority);
    }
    return { otherKeys, othersHighestPriority };
  }

  /**
   * Adds a job that has become ready; `key` is its `limitKey`. The job is not offered to the planner yet. Call `settle`
   * next, which offers it if the key's concurrency limit allows.
   */
  enter(key: string, job: JobEntry): void {
    const group = this.ensure(key);
    group.parked ??= new OrderedSequence<JobEntry, ReadyOrder>(isAssignedFirst);
    assert(group.parked.insert(job), 'J11 a job is parked once', () => job.jobId);
    job.parked = true;
    this.parkedCount += 1;
  }

  /** Removes a job that is no longer ready. */
  leave(key: string, job: JobEntry): void {
    const group = this.ensure(key);
    if (job.parked) {
      assert(group.parked?.remove(job) === true, 'J11 a parked job is in its group', () => job.jobId);
      job.parked = false;
      this.parkedCount -= 1;
    } else {
      this.close(group, job);
    }
  }

  hold(key: string): void {
    this.ensure(key).active += 1;
  }

  release(key: string): void {
    const group = this.ensure(key);
    group.active -= 1;
    assert(group.active >= 0, 'J11 a limit is freed once', () => key);
  }

  /**
   * Enforces the concurrency limit for one `limitKey`. Offers the planner as many of that key's ready jobs as may still
   * start, in queue order, and holds back the rest. Call it after any change to the jobs with that key.
   */
  settle(key: string): void {
    const group = this.find(key);
    if (group === undefined) return;
    const { open, parked } = group;
    while (parked !== undefined && parked.size > 0) {
      const first = parked.first() as JobEntry;
      if (open.length + group.active >= this.limit) {
        const last = open.at(-1);
        if (last === undefined || !isAssignedFirst(first, last)) break;
        this.close(group, last);
        assert(parked.insert(last), 'J11 a job is parked once', () => last.jobId);
        last.parked = true;
        this.parkedCount += 1;
      }
      this.openFirst(group, first);
    }
    if (group.isEmpty) this.shards[shardOf(key)]?.delete(key);
  }

  /** Yields each `limitKey` with the jobs that have it. */
  *groups(): IterableIterator<readonly [key: string, group: KeyGroup]> {
    for (const shard of this.shards) if (shard !== undefined) yield* shard;
  }

  private openFirst(group: KeyGroup, job: JobEntry): void {
    group.parked?.remove(job);
    job.parked = false;
    this.parkedCount -= 1;
    group.open.splice(placeIn(group.open, job), 0, job);
    this.ready.add(job);
  }

  private close(group: KeyGroup, job: JobEntry): void {
    const at = placeIn(group.open, job);
    assert(group.open[at] === job, 'J11 a job that may be assigned is in its group', () => job.jobId);
    group.open.splice(at, 1);
    this.ready.remove(job);
  }

  private find(key: string): KeyGroup | undefined {
    return this.shards[shardOf(key)]?.get(key);
  }

  private ensure(key: string): KeyGroup {
    const at = shardOf(key);
    const shard = (this.shards[at] ??= new Map<string, KeyGroup>());
    let group = shard.get(key);
    if (group === undefined) shard.set(key, (group = new KeyGroup()));
    return group;
  }
}

function shardOf(key: string): number {
  let hash = 0;
  for (let at = 0; at < key.length; at += 1) hash = (Math.imul(hash, 31) + key.charCodeAt(at)) | 0;
  return (hash ^ (hash >>> 16)) & (SHARDS - 1);
}

function placeIn(jobs: readonly JobEntry[], job: JobEntry): number {
  let low = 0;
  let high = jobs.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isAssignedFirst(jobs[middle] as JobEntry, job)) low = middle + 1;
    else high = middle;
  }
  return low;
}
