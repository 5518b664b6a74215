import { awaitsSignal } from '../../records/jobs/awaits-signal.js';
import { matchesFilter, scheduleIdOf, uniqueKeysOf } from '../../records/jobs/job-filter.js';
import { parseJobId } from '../../records/jobs/job-id.js';
import { FINAL_JOB_STATES } from '../../records/jobs/job.js';
import type { JobId, JobRecord, JobState } from '../../records/jobs/job.js';
import type { JobFilter } from '../../records/jobs/job-filter.js';
import { needsAttention } from '../../records/jobs/needs-attention.js';
import { textSearchCost } from '../../records/jobs/text-search.js';
import { dependentStepQueues } from '../../records/workflows/step-graph.js';
import type { JobHandle, JobHandles } from '../../storage/job-handles.js';
import { JobList, keyOfId } from '../../storage/job-list.js';
import type { JobPack } from '../../storage/job-pack.js';
import type { JobStore } from '../../storage/job-store.js';
import type { JobEntry } from '../../storage/job-entry.js';
import { isOlder } from '../../storage/ordered-jobs.js';
import type { JobOrder } from '../../storage/ordered-jobs.js';
import { JobsByUniqueKey } from './jobs-by-unique-key.js';

/** One page of matching jobs. To get the next page, pass `next` as `beforeJobId`. It is undefined on the last page. */
export interface FoundJobs {
  readonly jobs: readonly JobRecord[];
  readonly next: JobId | undefined;
}

/** Lists of jobs, indexed by a string such as a queue name, schedule id or worker id. */
export class JobsByWord {
  private readonly lists = new Map<string, JobList>();
  /** The word whose list was emptied last. That list is kept, because the next job will probably join it. */
  private lastEmptied: string | undefined = undefined;

  constructor(private readonly handles: JobHandles) {}

  of(word: string): JobList {
    return this.lists.get(word) ?? new JobList(this.handles);
  }

  /** Adds the job to the list for `word`. Adding a job twice has no effect. */
  add(word: string, job: JobEntry): void {
    let list = this.lists.get(word);
    if (list === undefined) this.lists.set(word, (list = new JobList(this.handles)));
    list.insert(job.handle);
  }

  remove(word: string, job: JobEntry): void {
    const list = this.lists.get(word);
    if (list?.remove(job.handle) !== true || list.size > 0 || word === this.lastEmptied) return;
    if (this.lastEmptied !== undefined && this.lists.get(this.lastEmptied)?.size === 0) {
      this.lists.delete(this.lastEmptied);
    }
    this.lastEmptied = word;
  }

  /** The total number of entries in all lists, for invariant checks. */
  get count(): number {
    let count = 0;
    for (const { size } of this.lists.values()) count += size;
    return count;
  }
}

/** Decoding a pack of jobs takes about as long as checking this many jobs, plus one for each `BYTES_PER_SCAN`. */
const UNPACK_SCAN_COST = 100;
const BYTES_PER_SCAN = 1_024;

/**
 * Indexes of jobs by queue, schedule, worker and unique key, so that listing jobs needs no full scan. They are derived
 * from the jobs and never affect what a command does. They need little memory: a job that is waiting to run usually
 * costs just one handle, in the list for its queue.
 */
export class JobIndex {
  readonly queues: JobsByWord;
  readonly schedules: JobsByWord;
  /** For each worker id, the jobs whose record lists an attempt on that worker. */
  readonly workers: JobsByWord;
  /** For each queue, the outermost workflows that have a step in that queue which needs other steps. */
  readonly stepQueues: JobsByWord;
  readonly uniqueKeys: JobsByUniqueKey;
  /** The jobs that have been assigned to a worker, are running or have finished. */
  readonly begun: JobList;
  /** The jobs for which `awaitsSignal` holds. */
  readonly signalWaits: JobList;
  /** The jobs for which `needsAttention` holds. Each of them has a journal, or has been overtaken. */
  readonly attention: JobList;
  /** The child jobs of workflows and arrays, including those that are in no other index. */
  readonly children: JobList;
  /** The unfinished tasks of very large arrays, which the lists by queue, schedule, worker and state lack. */
  readonly quietTasks: JobList;

  constructor(
    private readonly all: JobList,
    private readonly store: JobStore,
    private readonly counts: Readonly<Record<JobState, number>>,
  ) {
    this.queues = new JobsByWord(store.handles);
    this.schedules = new JobsByWord(store.handles);
    this.workers = new JobsByWord(store.handles);
    this.stepQueues = new JobsByWord(store.handles);
    this.uniqueKeys = new JobsByUniqueKey(store.handles);
    this.begun = new JobList(store.handles);
    this.signalWaits = new JobList(store.handles);
    this.attention = new JobList(store.handles);
    this.children = new JobList(store.handles);
    this.quietTasks = new JobList(store.handles);
  }

  add(job: JobEntry): void {
    this.addToListsById(job);
    if (isIndexed(job)) this.uniqueKeys.add(job);
  }

  /** Like `add`, for a job from a checkpoint. The caller must afterwards call `uniqueKeys.finishRestore`. */
  restore(job: JobEntry): void {
    this.addToListsById(job);
    if (isIndexed(job)) this.uniqueKeys.restore(job);
  }

  private addToListsById(job: JobEntry): void {
    if (job.part !== undefined) this.children.insert(job.handle);
    else if (job.parts !== undefined)
      for (const queue of dependentStepQueues(job.spec)) this.stepQueues.add(queue, job);
    if (isUnfinishedQuietTask(job)) this.quietTasks.insert(job.handle);
    else if (job.part?.quiet) this.quietTasks.remove(job.handle);
    if (job.waitReason !== undefined && awaitsSignal(job)) this.signalWaits.insert(job.handle);
    if ((job.journal ?? job.overtakenBy) !== undefined) this.updateAttention(job);
    if (!isIndexed(job)) return;
    this.queues.add(job.terms.queue, job);
    const scheduleId = scheduleIdOf(job);
    if (scheduleId !== undefined) this.schedules.add(scheduleId, job);
    for (const { workerId } of job.attempts) this.workers.add(workerId, job);
    if (hasBegun(job.state)) this.begun.insert(job.handle);
  }

  remove(job: JobEntry): void {
    if (job.part !== undefined) this.children.remove(job.handle);
    else if (job.parts !== undefined)
      for (const queue of dependentStepQueues(job.spec)) this.stepQueues.remove(queue, job);
    if (job.part?.quiet) this.quietTasks.remove(job.handle);
    if ((job.journal ?? job.overtakenBy) !== undefined) this.attention.remove(job.handle);
    if (!isIndexed(job)) return;
    this.queues.remove(job.terms.queue, job);
    this.uniqueKeys.remove(job);
    const scheduleId = scheduleIdOf(job);
    if (scheduleId !== undefined) this.schedules.remove(scheduleId, job);
    for (const { workerId } of job.attempts) this.workers.remove(workerId, job);
    if (hasBegun(job.state)) this.begun.remove(job.handle);
  }

  /** Updates the indexes after the job's state changed. `from` is the previous state. */
  moved(job: JobEntry, from: JobState): void {
    if (job.waitReason !== undefined && awaitsSignal(job)) this.signalWaits.insert(job.handle);
    if (job.part?.quiet) return this.add(job);
    if (job.journal !== undefined) this.updateAttention(job);
    const isBegun = hasBegun(job.state);
    if (isBegun === hasBegun(from)) return;
    if (isBegun) this.begun.insert(job.handle);
    else this.begun.remove(job.handle);
  }

  /** Must be called after each change of the job's state, journal or `overtakenBy`. */
  updateAttention(job: JobEntry): void {
    if (needsAttention(job)) this.attention.insert(job.handle);
    else this.attention.remove(job.handle);
  }

  /** Finds matching jobs, in the filter's order, from the cursor on. Scans at most `maxScanned` jobs. */
  find(
    filter: JobFilter,
    beforeJobId: JobId | undefined,
    limit: number,
    maxScanned: number,
    timeResetSlot = 0,
  ): FoundJobs {
    const before = beforeJobId === undefined ? undefined : parseJobId(beforeJobId);
    const found: JobRecord[] = [];
    if (limit <= 0 || (beforeJobId !== undefined && before === undefined)) return { jobs: found, next: undefined };
    let scanned = 0;
    const unpackCost = this.unpackCosts();
    const candidates = filter.oldestFirst
      ? this.oldestCandidates(filter, before, timeResetSlot)
      : this.candidates(filter, this.endOf(filter, before, timeResetSlot));
    for (const handle of candidates) {
      const job = filter.text === undefined ? this.store.fieldsOf(handle) : this.store.peek(handle);
      if (!filter.oldestFirst && job.submittedAtMs < (filter.sinceMs ?? 0)) break;
      if (matchesFilter(job, filter)) found.push(this.store.peek(handle).toRecord());
      scanned += filter.text === undefined ? 1 : textSearchCost(job.spec.task);
      scanned += unpackCost(handle);
      if (found.length >= limit || scanned >= maxScanned) return { jobs: found, next: this.store.idOf(handle) };
    }
    return { jobs: found, next: undefined };
  }

  /**
   * Returns the next slice of a queue's jobs after the job `after`, oldest first. Some jobs of other queues may be among
   * them. `last` is undefined if the slice reaches the end.
   */
  scanQueue(queue: string, after: JobOrder | undefined, maxScanned: number): { handles: JobHandle[]; last?: JobOrder } {
    const handles: JobHandle[] = [];
    const unpackCost = this.unpackCosts();
    let scanned = 0;
    for (const handle of this.oldestCandidates({ queue, states: [], childJobs: true, oldestFirst: true }, after, 0)) {
      handles.push(handle);
      scanned += 1 + unpackCost(handle);
      if (scanned >= maxScanned) return { handles, last: this.store.handles.orderOf(handle) };
    }
    return { handles };
  }

  /** Returns a function that says what it costs to decode the pack of each next job of a scan. */
  private unpackCosts(): (handle: JobHandle) => number {
    let lastPack: JobPack | undefined;
    return (handle) => {
      const { pack } = this.store.pageOf(handle);
      if (pack === undefined || pack === lastPack) return 0;
      lastPack = pack;
      return UNPACK_SCAN_COST + Math.floor(pack.length / BYTES_PER_SCAN);
    };
  }

  /** Returns the jobs to scan for this filter that are older than `end`, newest first. */
  private candidates(filter: JobFilter, end: JobOrder | undefined): Iterable<JobHandle> {
    const ofKeys = uniqueKeysOf(filter)?.map((key) => this.uniqueKeys.candidates(key, end));
    return ofKeys ? this.merge(filter, ofKeys) : this.walk(filter, (list) => list.descending(end && keyOfId(end)));
  }

  /** Yields the jobs to scan for this filter that are newer than `after`, oldest first. */
  private *oldestCandidates(
    filter: JobFilter,
    after: JobOrder | undefined,
    timeResetSlot: number,
  ): Iterable<JobHandle> {
    const first =
      after === undefined ? this.startOf(filter, timeResetSlot) : { slot: after.slot, index: after.index + 1 };
    if (first === undefined) return;
    const end = this.endOf(filter, undefined, timeResetSlot);
    const ofKeys = uniqueKeysOf(filter)?.map((key) => this.uniqueKeys.candidatesFrom(key, first));
    const handles = ofKeys ? this.merge(filter, ofKeys) : this.walk(filter, (list) => list.ascending(keyOfId(first)));
    for (const handle of handles) {
      if (end !== undefined && !isOlder(this.store.handles.orderOf(handle), end)) return;
      yield handle;
    }
  }

  /** Walks the shortest list for this filter. A search for child jobs also walks the tasks of very large arrays. */
  private walk(filter: JobFilter, handlesOf: (list: JobList) => IterableIterator<JobHandle>): Iterable<JobHandle> {
    const listed = handlesOf(this.shortest(filter));
    if (!filter.childJobs || this.quietTasks.size === 0) return listed;
    return this.merge(filter, [listed, handlesOf(this.quietTasks)]);
  }

  /** Merges sequences of jobs that are each in the filter's order. */
  private merge(filter: JobFilter, sequences: readonly IterableIterator<JobHandle>[]): IterableIterator<JobHandle> {
    if (sequences.length <= 1) return sequences[0] ?? [].values();
    const half = Math.floor(sequences.length / 2);
    const { handles } = this.store;
    const comesFirst = (left: JobHandle, right: JobHandle): boolean =>
      isOlder(handles.orderOf(left), handles.orderOf(right)) === (filter.oldestFirst === true);
    return union(this.merge(filter, sequences.slice(0, half)), this.merge(filter, sequences.slice(half)), comesFirst);
  }

  /** Returns where an oldest-first search starts, or undefined if all jobs are too old. After a reset of the time, any job may match. */
  private startOf({ sinceMs }: JobFilter, timeResetSlot: number): JobOrder | undefined {
    if (sinceMs === undefined || timeResetSlot > 0) return { slot: 0, index: 0 };
    const first = this.all.firstThat((handle) => this.store.fieldsOf(handle).submittedAtMs >= sinceMs);
    return first === undefined ? undefined : this.store.handles.orderOf(first);
  }

  /**
   * Picks the list of jobs to scan for this filter: the shortest index list that is sure to contain every matching job.
   */
  private shortest(filter: JobFilter): JobList {
    // The other lists lack the unfinished tasks of very large arrays.
    if (filter.needsAttention) return this.attention;
    const { states, queue, schedule = '', worker = '', parent, childJobs, awaitingSignal } = filter;
    // A state without jobs needs no search. That shortcut isn't taken for child jobs, of which `begun` lacks some.
    const isUnused = (state: JobState): boolean => this.counts[state] === 0 && parent === undefined && !childJobs;
    const lists = [this.all];
    if (queue !== '') lists.push(this.queues.of(queue));
    if (schedule !== '') lists.push(this.schedules.of(schedule));
    if (worker !== '') lists.push(this.workers.of(worker));
    if (filter.dependentStepQueue !== undefined) lists.push(this.stepQueues.of(filter.dependentStepQueue));
    if (parent !== undefined) lists.push(this.children);
    if (states.length > 0 && states.every((state) => hasBegun(state) || isUnused(state))) lists.push(this.begun);
    if (awaitingSignal) lists.push(this.signalWaits);
    return lists.reduce((shortest, list) => (list.size < shortest.size ? list : shortest));
  }

  /**
   * Returns the job position at which a newest-first search starts; only older jobs are searched. There are two limits,
   * and the older one applies: `before`, and the first job submitted at or after `untilMs`. A time can be turned into a
   * position because the jobs are sorted by id, and ids after `timeResetSlot` grow with submission time.
   */
  private endOf({ untilMs }: JobFilter, before: JobOrder | undefined, timeResetSlot: number): JobOrder | undefined {
    if (untilMs === undefined) return before;
    const firstTooNew = this.all.firstThat(
      (handle) =>
        this.store.handles.orderOf(handle).slot > timeResetSlot && this.store.fieldsOf(handle).submittedAtMs >= untilMs,
    );
    const end = firstTooNew === undefined ? undefined : this.store.handles.orderOf(firstTooNew);
    return end === undefined || (before !== undefined && isOlder(before, end)) ? before : end;
  }
}

/**
 * Whether the job belongs in the indexes. The tasks of very large array jobs (marked `quiet`) are indexed only once
 * they have finished and their record is kept. Until then they are found through their array job, or by a search for
 * child jobs. All other jobs are always indexed.
 */
export function isIndexed(job: JobEntry): boolean {
  return job.part?.quiet === undefined || (job.finishedOrder > 0 && !job.leavesNoRecord);
}

export function isUnfinishedQuietTask({ part, state }: JobEntry): boolean {
  return part?.quiet === true && !FINAL_JOB_STATES.has(state);
}

/** Merges two sorted sequences of jobs. A job that is in both is yielded once. */
function* union(
  left: Iterator<JobHandle>,
  right: IterableIterator<JobHandle>,
  comesFirst: (left: JobHandle, right: JobHandle) => boolean,
): IterableIterator<JobHandle> {
  let next = left.next();
  for (const handle of right) {
    for (; !next.done && (next.value === handle || comesFirst(next.value, handle)); next = left.next()) {
      if (next.value !== handle) yield next.value;
    }
    yield handle;
  }
  for (; !next.done; next = left.next()) yield next.value;
}

function hasBegun(state: JobState): boolean {
  return state !== 'waiting' && state !== 'ready';
}
