import { assert } from '@synod/base';
import type { KeyPlace } from './ready-view.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { endOfPriority, isAssignedFirst } from '../../storage/ordered-jobs.js';
import type { ReadyOrder } from '../../storage/ordered-jobs.js';
import { ShardedMap } from '../../../collections/sharded-map.js';
import { JobClasses } from './job-classes.js';
import type { KeyIndex, KeyLoad } from './key-loads.js';
import type { LimitEntry } from './limit-entry.js';
import { blockOfKey, roomOfKey } from './limiter.js';
import type { Limiter } from './limiter.js';
import { ReadyList } from './ready-list.js';
import type { OfferedJob, ReadyLists, ReadyRef } from './ready-list.js';

/** The queue whose jobs are grouped. */
export interface GroupedQueue extends Limiter {
  readonly limits: readonly LimitEntry[];
  /** Offers a job to the planner. */
  add(job: OfferedJob): void;
  /** Withdraws a job from the planner. */
  remove(job: OfferedJob): void;
}

/** The ready and running jobs of a queue that have the same `limitKey`, and so share its limits. */
class KeyGroup {
  /** The number of active attempts of the jobs that have this group's `limitKey`. */
  active = 0;
  /**
   * The group's ready jobs that the planner may assign, in queue order. There are only as many as the limits
   * for the group's `limitKey` leave room for.
   */
  readonly open: ReadyList;
  /** The group's other ready jobs, which are beyond the room that its `limitKey` has. */
  readonly parked: ReadyList;
  /** The number of parked jobs if the key had no room when it was last settled, and otherwise 0. */
  blocked = 0;

  constructor(
    readonly key: string,
    lists: ReadyLists,
  ) {
    this.open = new ReadyList(lists);
    this.parked = new ReadyList(lists);
  }

  get load(): KeyLoad {
    return { limitKey: this.key, ready: this.open.size + this.parked.size, running: this.active };
  }

  get isEmpty(): boolean {
    return this.active === 0 && this.open.size === 0 && this.parked.size === 0;
  }
}

export type KeyStatus = 'open' | 'full' | 'paused';

const MAX_SCANNED_KEYS = 10_000;

/**
 * Enforces the limits for each key on one queue's jobs: the queue's own, and those of its named limits. For each key, only
 * as many ready jobs as may still start are put into the index that the planner reads. The others are held back here. So
 * the planner never has to skip blocked jobs, and is as fast with a million keys as with one.
 *
 * This data is derived from the jobs, the limits and the keys' token buckets, and is not stored.
 */
export class KeyGroups implements KeyIndex {
  private readonly byKey = new ShardedMap<KeyGroup>();
  readonly classes: JobClasses;
  private parkedCount = 0;
  private blockedCount = 0;

  constructor(
    private readonly queue: GroupedQueue,
    private readonly lists: ReadyLists,
  ) {
    this.classes = new JobClasses(lists.classIds);
  }

  /** The number of ready jobs in the queue that are beyond the room that their `limitKey` has. */
  get parked(): number {
    return this.parkedCount;
  }

  /** The number of parked jobs whose `limitKey` has no room at all, because it has reached a limit or is paused. */
  get blocked(): number {
    return this.blockedCount;
  }

  /** Whether a ready job can't be assigned, because other jobs use up a limit for its `limitKey`. */
  isParked(job: JobEntry): boolean {
    const { limitKey } = job.terms;
    return limitKey !== undefined && this.byKey.get(limitKey)?.parked.has(job) === true;
  }

  /** Says whether one more ready job with this key would be offered to the planner, and if not, why. */
  statusOf(key: string): KeyStatus {
    if (this.isPaused(key)) return 'paused';
    const group = this.byKey.get(key);
    return (group?.open.size ?? 0) < this.room(key, group?.active ?? 0) ? 'open' : 'full';
  }

  /** Describes how the limits for its `limitKey` block a job. Returns undefined if they don't block the job. */
  placeOf(limitKey: string, job: JobEntry, isFair: boolean): KeyPlace | undefined {
    const { active, open, parked } = this.byKey.get(limitKey) ?? new KeyGroup(limitKey, this.lists);
    const before = open.countBefore(job) + parked.countBefore(job);
    if (before < this.room(limitKey, active)) return undefined;
    return {
      limitKey,
      limit: this.queue.setup?.maxRunningOfKey(limitKey) ?? Infinity,
      active,
      nextTokenMs: this.queue.rates?.nextTokenMs(limitKey),
      before,
      highestPriority: before === 0 ? undefined : (open.first() ?? parked.first())?.priority,
      // Where keys take turns, a younger job of another key may go first.
      ...this.othersBefore(limitKey, isFair ? endOfPriority(job.priority) : job),
    };
  }

  /**
   * Counts the other `limitKey` values that have a job which is blocked by a limit and is ahead of `job`
   * in the queue. This scans up to `MAX_SCANNED_KEYS` keys, so use it only to answer a user's query, not while
   * scheduling.
   */
  private othersBefore(limitKey: string, job: ReadyOrder): Pick<KeyPlace, 'otherKeys' | 'othersHighestPriority'> {
    let otherKeys = 0;
    let scanned = 0;
    let othersHighestPriority: number | undefined;
    for (const [key, { parked }] of this.groups()) {
      if ((scanned += 1) > MAX_SCANNED_KEYS) break;
      const first = parked.first();
      if (key === limitKey || first === undefined || !isAssignedFirst(first, job)) continue;
      // Raising the queue's limit frees no job of a paused key, and none that a named limit holds back.
      if (this.isPaused(key) || this.roomInLimits(key) === 0) continue;
      otherKeys += 1;
      othersHighestPriority = Math.max(first.priority, othersHighestPriority ?? first.priority);
    }
    return { otherKeys, othersHighestPriority };
  }

  /**
   * Adds a job that has become ready; `key` is its `limitKey`. The job is not offered to the planner yet. Call `settle`
   * next, which offers it if the key's limits allow.
   */
  enter(key: string, job: JobEntry): void {
    const group = this.ensure(key);
    assert(group.parked.insert(job), 'J11 a job is parked once', () => job.jobId);
    this.parkedCount += 1;
    this.classes.add(job.handle, job.classKey);
  }

  /** Removes a job that is no longer ready. */
  leave(key: string, job: JobEntry): void {
    const group = this.ensure(key);
    if (group.parked.remove(job)) {
      this.parkedCount -= 1;
    } else {
      this.close(group, job);
    }
    this.classes.remove(job.handle);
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
   * Enforces the limits for one `limitKey`. Offers the planner as many of that key's ready jobs as may still
   * start, in queue order, and holds back the rest. Call it after any change to the jobs with that key. Returns the
   * number of offered jobs.
   */
  settle(key: string): number {
    const group = this.byKey.get(key);
    if (group === undefined) return 0;
    const { open, parked } = group;
    const room = this.room(key, group.active);
    // While a queue is re-indexed, a key's running jobs may be counted after its ready jobs.
    while (open.size > room) this.parkLast(group);
    while (parked.size > 0) {
      const first = parked.first() as ReadyRef;
      if (open.size >= room) {
        const last = open.last();
        if (last === undefined || !isAssignedFirst(first, last)) break;
        this.parkLast(group);
      }
      this.openFirst(group, this.offered(group, first));
    }
    const blocked = room === 0 ? parked.size : 0;
    this.blockedCount += blocked - group.blocked;
    group.blocked = blocked;
    if (group.isEmpty) this.byKey.delete(key);
    return open.size;
  }

  /** Returns how many jobs `settle` would offer or withdraw, after a change in the key's room. */
  movesToSettle(key: string): number {
    const group = this.byKey.get(key);
    if (group === undefined) return 0;
    const { open, parked, active } = group;
    return Math.abs(Math.min(this.room(key, active), open.size + parked.size) - open.size);
  }

  /** Yields each `limitKey` with the jobs that have it. */
  groups(): IterableIterator<readonly [key: string, group: KeyGroup]> {
    return this.byKey.entries();
  }

  groupOf(key: string): KeyGroup | undefined {
    return this.byKey.get(key);
  }

  loadOf(key: string): KeyLoad | undefined {
    return this.byKey.get(key)?.load;
  }

  loadsOfShard(shard: number): KeyLoad[] {
    return this.byKey.valuesOfShard(shard).map(({ load }) => load);
  }

  firstOf(key: string): ReadyRef | undefined {
    const group = this.byKey.get(key);
    return group?.open.first() ?? group?.parked.first();
  }

  /** Returns how many more jobs with this key may start, while `active` of them are running in this queue. */
  room(key: string, active: number): number {
    return Math.min(roomOfKey(this.queue, key, active), this.roomInLimits(key));
  }

  private isPaused(key: string): boolean {
    return [this.queue, ...this.queue.limits].some((limiter) => blockOfKey(limiter, key) === 'keyPaused');
  }

  private roomInLimits(key: string): number {
    let room = Infinity;
    for (const limit of this.queue.limits) room = Math.min(room, limit.roomOfKey(key));
    return room;
  }

  private offered({ key }: KeyGroup, { handle, priority, slot, index }: ReadyRef): OfferedJob {
    return { handle, priority, slot, index, classKey: this.classes.of(handle), terms: { limitKey: key } };
  }

  private openFirst(group: KeyGroup, job: OfferedJob): void {
    group.parked.remove(job);
    this.parkedCount -= 1;
    group.open.insert(job);
    this.queue.add(job);
  }

  private parkLast(group: KeyGroup): void {
    const job = this.offered(group, group.open.last() as ReadyRef);
    this.close(group, job);
    assert(group.parked.insert(job), 'J11 a job is parked once', () => group.key);
    this.parkedCount += 1;
  }

  private close(group: KeyGroup, job: OfferedJob): void {
    assert(group.open.remove(job), 'J11 a job that may be assigned is in its group', () => group.key);
    this.queue.remove(job);
  }

  private ensure(key: string): KeyGroup {
    let group = this.byKey.get(key);
    if (group === undefined) this.byKey.set(key, (group = new KeyGroup(key, this.lists)));
    return group;
  }
}
