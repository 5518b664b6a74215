import type { WorkBudget } from '../backlog/work-budget.js';
import { NO_QUEUE_SETTINGS } from '../../records/queues/queue.js';
import type { QueueBlock, QueueRecord, SetupStatus } from '../../records/queues/queue.js';
import type { JobState } from '../../records/jobs/job.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { withResources } from '../../records/workers/resources.js';
import type { Resources } from '../../records/workers/resources.js';
import { KeyGroups } from './key-groups.js';
import type { GroupedQueue } from './key-groups.js';
import { KeyCounts } from './key-counts.js';
import type { JobCounts } from './key-loads.js';
import type { KeyRates } from './key-rates.js';
import { KeyTurns } from './key-turns.js';
import type { LimitEntry } from './limit-entry.js';
import { freePlaces, freeTokens } from './limiter.js';
import type { Limiter } from './limiter.js';
import { PriorityCounts } from './priority-counts.js';
import type { QueueOrders } from './queue-orders.js';
import type { QueueSetup } from './queue-setup.js';
import type { ReadyIndex } from './ready-index.js';
import type { OfferedJob } from './ready-list.js';
import type { QueueUsage } from './sharing.js';
import { JobList } from '../../storage/job-list.js';
import { countInRange, isInRange, rangeOf, visitSlice } from '../../storage/job-range.js';
import type { JobRange } from '../../records/jobs/sweep.js';

const MAX_SCANNED_FOR_READY = 2_000;

const NO_LIMITS: readonly LimitEntry[] = Object.freeze([]);

/** How many more jobs of a queue may start. */
export interface QueueRoom {
  /** Infinity for a queue without limits. */
  readonly room: number;
  /** What prevents a start, if `room` is 0. */
  readonly block: QueueBlock | undefined;
  /** The named limit that `block` comes from, if any. */
  readonly limit?: string;
}

/** A queue: its job counts and its settings, if it has any. */
export class QueueEntry implements QueueUsage, Limiter, GroupedQueue {
  setup: QueueSetup | undefined = undefined;
  /** The named limits that the queue is in, sorted by name. */
  limits = NO_LIMITS;
  /** The queue's jobs, grouped by `limitKey`. Set only while `groupsKeys` is true. */
  keys: KeyGroups | undefined = undefined;
  /** Set only while the queue has a limit per key. */
  rates: KeyRates | undefined = undefined;
  /** Set only while the queue is fair. */
  turns: KeyTurns | undefined = undefined;
  /** Set once this replica has listed the queue's jobs by due time or by priority. */
  orders: QueueOrders | undefined = undefined;
  /** The jobs that are ready or have an active attempt, by id. The queue's other indexes are built from this list. */
  readonly readyOrActive: JobList;
  /** While the queue is re-indexed: the jobs that are not yet in `keys`, in `turns` or in the index of ready jobs. */
  unindexed: JobRange | undefined = undefined;
  resources: Resources | undefined = undefined;
  lastTurn: number;
  readonly counts: Record<JobState, number> = {
    waiting: 0,
    ready: 0,
    assigned: 0,
    running: 0,
    succeeded: 0,
    failed: 0,
    cancelled: 0,
    expired: 0,
  };

  /** How many of the queue's dead letters the state keeps. */
  deadLetters = 0;
  /** How many of the jobs in `counts.waiting` are running workflows and arrays. */
  private runningParents = 0;
  private readyWithKey = 0;
  /** Unlike `keys`, these counts are complete in every queue, also while it is re-indexed. */
  private runningByKey: KeyCounts | undefined = undefined;
  private readyPriorities: PriorityCounts | undefined = undefined;

  constructor(
    readonly queue: string,
    private readonly ready: ReadyIndex,
    public lastServed: number,
  ) {
    this.readyOrActive = new JobList(ready.lists.store.handles);
    this.lastTurn = lastServed;
  }

  get weight(): number {
    return this.setup?.settings.weight ?? 1;
  }

  get isFair(): boolean {
    return this.setup?.settings.fair === true;
  }

  get maxPriority(): number {
    return this.setup?.settings.maxPriority ?? Infinity;
  }

  /** Whether the queue's own settings have a limit per key. */
  get limitsKeys(): boolean {
    const { maxRunningPerKey, ratePerKey } = this.setup?.settings ?? NO_QUEUE_SETTINGS;
    return maxRunningPerKey > 0 || ratePerKey !== undefined;
  }

  /** A named limit can pause any key at any time, so its queues always group their jobs by key. */
  get groupsKeys(): boolean {
    return this.limits.length > 0 || this.limitsKeys;
  }

  get members(): readonly QueueEntry[] {
    return [this];
  }

  get withoutKey(): JobCounts {
    return { ready: this.counts.ready - this.readyWithKey, running: this.running - (this.runningByKey?.total ?? 0) };
  }

  get running(): number {
    return this.counts.assigned + this.counts.running;
  }

  /** The number of jobs that count against `maxUnfinished`. Running workflows and arrays are included. */
  get unfinished(): number {
    return this.counts.waiting + this.counts.ready + this.running;
  }

  get isEmpty(): boolean {
    if (this.setup !== undefined || this.unindexed !== undefined || this.limits.length > 0) return false;
    for (const state in this.counts) if (this.counts[state as JobState] > 0) return false;
    return true;
  }

  /**
   * Updates the queue's job counts and its index of ready jobs after a job has changed state. `before` is undefined for
   * a job that enters the queue. `after` is undefined for a job that leaves the queue.
   */
  moved(job: JobEntry, before: JobState | undefined, after: JobState | undefined): void {
    const from = before && stateInQueue(job, before);
    const to = after && stateInQueue(job, after);
    if (from !== undefined) this.counts[from] -= 1;
    if (to !== undefined) this.counts[to] += 1;
    this.orders?.moved(job, before, after);
    if (job.parts !== undefined) this.runningParents += Number(after === 'running') - Number(before === 'running');
    const { resources, priority, limitKey } = job.terms;
    if (priority && (from === 'ready') !== (to === 'ready')) {
      this.readyPriorities ??= new PriorityCounts();
      this.readyPriorities.add(priority, to === 'ready' ? 1 : -1);
    }
    const runningChange = Number(isActive(to)) - Number(isActive(from));
    if (resources !== undefined && runningChange !== 0) {
      this.resources = withResources(this.resources, resources, runningChange > 0 ? 1 : -1);
    }
    if (limitKey !== undefined) {
      this.readyWithKey += Number(to === 'ready') - Number(from === 'ready');
      if (runningChange !== 0) (this.runningByKey ??= new KeyCounts()).add(limitKey, runningChange);
    }
    if (isReadyOrActive(from) !== isReadyOrActive(to)) {
      if (isReadyOrActive(to)) this.readyOrActive.insert(job.handle);
      else this.readyOrActive.remove(job.handle);
    }
    const limits = runningChange === 0 ? NO_LIMITS : this.limits;
    for (const limit of limits) limit.countRunning(limitKey, runningChange);
    if (this.isIndexed(job)) this.updateIndexes(job, from, to);
    if (limitKey === undefined) return;
    for (const limit of limits) if (limit.roomOfKey(limitKey) < Infinity) limit.settleKey(limitKey);
  }

  runningWithKey(key: string): number {
    return this.runningByKey?.of(key) ?? 0;
  }

  /** Returns the number of active attempts of each key that has any. The order differs between replicas. */
  runningKeys(): [key: string, running: number][] {
    return [...(this.runningByKey?.entries() ?? [])];
  }

  /** Whether a job of this queue and a job of the other one can compete for a place in a named limit. */
  sharesLimitWith(queue: string): boolean {
    return this.limits.some(({ queues }) => queues.includes(queue));
  }

  /** Only active jobs are passed over, and those are objects, so the search decodes at most one pack. */
  oldestReady(): JobEntry | undefined {
    let scanned = 0;
    for (const handle of this.readyOrActive.ascending()) {
      const job = this.ready.lists.store.peek(handle);
      if (job.state === 'ready') return job;
      scanned += 1;
      if (scanned === MAX_SCANNED_FOR_READY) break;
    }
    return undefined;
  }

  isIndexed(job: JobEntry): boolean {
    return this.unindexed === undefined || !isInRange(job, this.unindexed);
  }

  private updateIndexes(job: JobEntry, from: JobState | undefined, to: JobState | undefined): void {
    const key = job.terms.limitKey;
    if (this.keys === undefined || key === undefined) {
      if (from === 'ready') this.remove(job);
      if (to === 'ready') this.add(job);
      return;
    }
    if (from === 'ready') this.keys.leave(key, job);
    if (isActive(from) !== isActive(to)) {
      if (isActive(to)) this.keys.hold(key);
      else this.keys.release(key);
    }
    if (to === 'ready') this.keys.enter(key, job);
    this.keys.settle(key);
  }

  /** Offers a job to the planner. */
  add(job: OfferedJob): void {
    this.ready.add(job);
    this.turns?.add(job);
  }

  /** Withdraws a job from the planner. */
  remove(job: OfferedJob): void {
    this.ready.remove(job);
    this.turns?.remove(job);
  }

  /** Replaces the queue's indexes by empty ones that suit its settings. `indexSlice` fills them. */
  clearIndexes(): void {
    const { lists } = this.ready;
    if (this.counts.ready > 0) this.ready.removeQueue(this.queue);
    this.keys = this.groupsKeys ? new KeyGroups(this, lists) : undefined;
    this.turns = this.isFair ? new KeyTurns(this.maxPriority, lists) : undefined;
    this.unindexed = rangeOf(this.readyOrActive, lists.store.handles);
  }

  /**
   * Indexes the oldest `limit` jobs that are not indexed yet, except for those in the range `skipped`. Stops early once
   * `budget` is spent.
   */
  indexSlice(limit: number, { skipped, budget }: { skipped?: JobRange | undefined; budget?: WorkBudget }): void {
    if (this.unindexed === undefined) return;
    const { store } = this.ready.lists;
    this.unindexed = visitSlice(this.readyOrActive, store.handles, this.unindexed, limit, (handle) => {
      if (skipped !== undefined && isInRange(store.handles.orderOf(handle), skipped)) return true;
      const job = store.peek(handle);
      this.updateIndexes(job, undefined, job.state);
      budget?.spendOn(job);
      return budget?.isSpent !== true;
    });
  }

  /** Returns how many more jobs the queue's own limits and its named limits allow to start at `timeMs`. */
  room(timeMs: number): QueueRoom {
    const { setup, limits } = this;
    if (setup?.isPaused) return { room: 0, block: 'queuePaused' };
    for (const limit of limits) if (limit.setup.isPaused) return { room: 0, block: 'limitPaused', limit: limit.name };
    if (this.unindexed !== undefined) return { room: 0, block: 'queueReindexing' };
    if (setup === undefined && limits.length === 0) return UNLIMITED;
    const places = freePlaces(this);
    let room = Math.min(places, freeTokens(this, timeMs));
    if (room === 0) return { room, block: places === 0 ? 'queueFull' : 'rateLimited' };
    for (const limit of limits) {
      room = Math.min(room, limit.room(timeMs));
      if (room === 0)
        return { room, block: freePlaces(limit) === 0 ? 'limitFull' : 'limitRateLimited', limit: limit.name };
    }
    return { room, block: undefined };
  }

  toRecord(timeMs: number): QueueRecord {
    const { setup, limits } = this;
    const windowEndMs = setup?.windowEndMs(timeMs);
    const pausedLimit = limits.find((limit) => limit.setup.isPaused);
    return {
      queue: this.queue,
      settings: setup?.settings ?? NO_QUEUE_SETTINGS,
      counts: { ...this.counts, waiting: this.counts.waiting - this.runningParents },
      deadLetters: this.deadLetters,
      waitingForKey: this.keys?.blocked ?? 0,
      beyondKeyRoom: this.keys?.parked ?? 0,
      ...(setup?.status(timeMs) ?? NO_SETUP),
      ...(limits.length > 0 && { limits: limits.map(({ name }) => name) }),
      ...(pausedLimit && { pausedByLimit: pausedLimit.name }),
      ...(windowEndMs !== undefined && { windowEndMs }),
      ...(setup?.settings.maxUnfinished !== undefined && { unfinished: this.unfinished }),
      ...this.readyPriorities?.toRecord(),
      ...(this.unindexed && { jobsToReindex: countInRange(this.readyOrActive, this.unindexed) }),
    };
  }
}

/**
 * Returns the state under which a job appears in its queue's counts. A running workflow or array is counted as waiting,
 * because only its child jobs occupy workers and count against the queue's limits.
 */
export function stateInQueue(job: JobEntry, state: JobState): JobState {
  return state === 'running' && job.parts !== undefined ? 'waiting' : state;
}

const UNLIMITED: QueueRoom = Object.freeze({ room: Infinity, block: undefined });

const NO_SETUP: SetupStatus = {
  paused: false,
  pauseReason: '',
  revision: 0,
  tokens: undefined,
  nextTokenMs: undefined,
};

export function isReadyOrActive(state: JobState | undefined): boolean {
  return state === 'ready' || isActive(state);
}

function isActive(state: JobState | undefined): boolean {
  return state === 'assigned' || state === 'running';
}
