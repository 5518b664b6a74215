import type { WorkBudget } from '../backlog/work-budget.js';
import { NO_QUEUE_SETTINGS } from '../../records/queues/queue.js';
import type { QueueBlock, QueueRecord } from '../../records/queues/queue.js';
import type { JobState } from '../../records/jobs/job.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { withResources } from '../../records/workers/resources.js';
import type { Resources } from '../../records/workers/resources.js';
import { KeyGroups } from './key-groups.js';
import type { ReadyJobs } from './key-groups.js';
import { MAX_REFILLING_KEYS } from './key-rates.js';
import type { KeyRates } from './key-rates.js';
import { KeyTurns } from './key-turns.js';
import { PriorityCounts } from './priority-counts.js';
import type { QueueSetup } from './queue-setup.js';
import type { ReadyIndex } from './ready-index.js';
import type { OfferedJob } from './ready-list.js';
import type { QueueUsage } from './sharing.js';
import { JobList } from '../../storage/job-list.js';
import { countInRange, isInRange, rangeOf, visitSlice } from '../../storage/job-range.js';
import type { JobRange } from '../../records/jobs/sweep.js';

const MAX_SCANNED_FOR_READY = 2_000;

/** A queue: its job counts and its settings, if it has any. */
export class QueueEntry implements QueueUsage, ReadyJobs {
  setup: QueueSetup | undefined = undefined;
  /** The queue's jobs, grouped by `limitKey`. Set only while the queue has a limit per key. */
  keys: KeyGroups | undefined = undefined;
  /** Set only while the queue has a limit per key. */
  rates: KeyRates | undefined = undefined;
  /** Set only while the queue is fair. */
  turns: KeyTurns | undefined = undefined;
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

  /** How many of the jobs in `counts.waiting` are running workflows and arrays. */
  private runningParents = 0;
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

  get limitsKeys(): boolean {
    const { maxRunningPerKey, ratePerKey } = this.setup?.settings ?? NO_QUEUE_SETTINGS;
    return maxRunningPerKey > 0 || ratePerKey !== undefined;
  }

  /** The number of assigned or running jobs. These count against the queue's concurrency limits. */
  get running(): number {
    return this.counts.assigned + this.counts.running;
  }

  /** The number of jobs that count against `maxUnfinished`. Running workflows and arrays are included. */
  get unfinished(): number {
    return this.counts.waiting + this.counts.ready + this.running;
  }

  get isEmpty(): boolean {
    if (this.setup !== undefined || this.unindexed !== undefined) return false;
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
    if (job.parts !== undefined) this.runningParents += Number(after === 'running') - Number(before === 'running');
    const { resources, priority } = job.terms;
    if (priority && (from === 'ready') !== (to === 'ready')) {
      this.readyPriorities ??= new PriorityCounts();
      this.readyPriorities.add(priority, to === 'ready' ? 1 : -1);
    }
    if (resources !== undefined && isActive(from) !== isActive(to)) {
      this.resources = withResources(this.resources, resources, isActive(to) ? 1 : -1);
    }
    if (isReadyOrActive(from) !== isReadyOrActive(to)) {
      if (isReadyOrActive(to)) this.readyOrActive.insert(job.handle);
      else this.readyOrActive.remove(job.handle);
    }
    if (this.isIndexed(job)) this.updateIndexes(job, from, to);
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
    const { setup, rates } = this;
    if (this.counts.ready > 0) this.ready.removeQueue(this.queue);
    this.keys = setup && rates && new KeyGroups(setup, rates, this, lists);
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

  /**
   * Returns how many more jobs the queue's limits allow to start at `timeMs`, or Infinity for a queue without limits.
   * If `room` is 0, `block` says what prevents a start.
   */
  room(timeMs: number): { readonly room: number; readonly block: QueueBlock | undefined } {
    const { setup } = this;
    if (setup?.paused || setup?.timedPause) return { room: 0, block: 'queuePaused' };
    if (this.unindexed !== undefined) return { room: 0, block: 'queueReindexing' };
    if (setup === undefined) return UNLIMITED;
    const { maxRunning, ratePerKey } = setup.settings;
    const free = maxRunning === 0 ? Infinity : Math.max(0, maxRunning - this.running);
    if (free === 0) return { room: 0, block: 'queueFull' };
    const freeBuckets = ratePerKey === undefined ? Infinity : MAX_REFILLING_KEYS - (this.rates?.size ?? 0);
    const tokens = Math.min(setup.tokensAt(timeMs) ?? Infinity, freeBuckets);
    return tokens === 0 ? { room: 0, block: 'rateLimited' } : { room: Math.min(free, tokens), block: undefined };
  }

  toRecord(timeMs: number): QueueRecord {
    const { setup } = this;
    const tokens = setup?.tokensAt(timeMs);
    const windowEndMs = setup?.windowEndMs(timeMs);
    return {
      queue: this.queue,
      settings: setup?.settings ?? NO_QUEUE_SETTINGS,
      paused: setup?.paused ?? false,
      pauseReason: (setup?.paused ? setup.pauseReason : setup?.timedPause?.reason) ?? '',
      ...(setup?.timedPause && { pausedUntilMs: setup.timedPause.untilMs }),
      revision: setup?.revision ?? 0,
      counts: { ...this.counts, waiting: this.counts.waiting - this.runningParents },
      waitingForKey: this.keys?.waiting ?? 0,
      tokens,
      nextTokenMs: tokens === 0 ? setup?.nextTokenMs : undefined,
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

const UNLIMITED = Object.freeze({ room: Infinity, block: undefined });

export function isReadyOrActive(state: JobState | undefined): boolean {
  return state === 'ready' || isActive(state);
}

function isActive(state: JobState | undefined): boolean {
  return state === 'assigned' || state === 'running';
}
