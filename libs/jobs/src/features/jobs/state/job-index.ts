import { matchesFilter, scheduleIdOf } from '../job-filter.js';
import { parseJobId } from '../job-id.js';
import type { JobId, JobRecord, JobState } from '../job.js';
import type { FoundJobs, JobFilter } from '../../../state-machine/state-machine-port.js';
import { textSearchCost } from '../text-search.js';
import type { JobEntry } from './job-entry.js';
import { isOlder, OrderedJobs } from './ordered-jobs.js';
import type { JobOrder } from './ordered-jobs.js';

/** Lists of jobs, indexed by a string such as a queue name, schedule id or worker id. */
class JobsByWord {
  private readonly lists = new Map<string, OrderedJobs<JobEntry>>();

  of(word: string): OrderedJobs<JobEntry> {
    return this.lists.get(word) ?? NO_JOBS;
  }

  /** Adds the job to the list for `word`. Adding a job twice has no effect. */
  add(word: string, job: JobEntry): void {
    let list = this.lists.get(word);
    if (list === undefined) this.lists.set(word, (list = new OrderedJobs()));
    list.insert(job);
  }

  remove(word: string, job: JobEntry): void {
    const list = this.lists.get(word);
    if (list?.remove(job) === true && list.size === 0) this.lists.delete(word);
  }

  /** The total number of entries in all lists, for invariant checks. */
  get count(): number {
    let count = 0;
    for (const { size } of this.lists.values()) count += size;
    return count;
  }
}

const MAX_SCANNED_FOR_READY = 2_000;
/**
 * Estimates the cost of a search: deserializing one batch of job specs takes about as long as scanning this many jobs.
 */
const UNPACK_SCAN_COST = 100;
const NO_JOBS = new OrderedJobs<JobEntry>();

/**
 * Indexes of jobs by queue, schedule and worker, so that listing jobs needs no full scan. They are derived from the
 * jobs and never affect what a command does. They need little memory: a job that is waiting to run usually costs just
 * one pointer, in the list for its queue.
 */
export class JobIndex {
  readonly queues = new JobsByWord();
  readonly schedules = new JobsByWord();
  /** For each worker id, the jobs whose record lists an attempt on that worker. */
  readonly workers = new JobsByWord();
  /** The jobs that have been assigned to a worker, are running or have finished. */
  readonly begun = new OrderedJobs<JobEntry>();
  /** The jobs of `wait` steps. */
  readonly waitSteps = new OrderedJobs<JobEntry>();

  constructor(private readonly all: OrderedJobs<JobEntry>) {}

  add(job: JobEntry): void {
    if (!isIndexed(job)) return;
    this.queues.add(job.terms.queue, job);
    const scheduleId = scheduleIdOf(job);
    if (scheduleId !== undefined) this.schedules.add(scheduleId, job);
    for (const { workerId } of job.attempts) this.workers.add(workerId, job);
    if (hasBegun(job.state)) this.begun.insert(job);
    if (isWaitStep(job)) this.waitSteps.insert(job);
  }

  remove(job: JobEntry): void {
    if (!isIndexed(job)) return;
    this.queues.remove(job.terms.queue, job);
    const scheduleId = scheduleIdOf(job);
    if (scheduleId !== undefined) this.schedules.remove(scheduleId, job);
    for (const { workerId } of job.attempts) this.workers.remove(workerId, job);
    if (hasBegun(job.state)) this.begun.remove(job);
    if (isWaitStep(job)) this.waitSteps.remove(job);
  }

  /** Updates the indexes after the job's state changed. `from` is the previous state. */
  moved(job: JobEntry, from: JobState): void {
    if (job.part?.quiet) return this.add(job);
    if (hasBegun(from) === hasBegun(job.state)) return;
    if (hasBegun(job.state)) this.begun.insert(job);
    else this.begun.remove(job);
  }

  /** Finds matching jobs, newest first, starting below `beforeJobId`. Scans at most `maxScanned` jobs. */
  find(filter: JobFilter, beforeJobId: JobId | undefined, limit: number, maxScanned: number): FoundJobs {
    const before = beforeJobId === undefined ? undefined : parseJobId(beforeJobId);
    const found: JobRecord[] = [];
    if (limit <= 0 || (beforeJobId !== undefined && before === undefined)) return { jobs: found, next: undefined };
    let scanned = 0;
    let lastPage: JobEntry['page'];
    for (const job of this.shortest(filter).descending(this.endOf(filter, before))) {
      if (job.submittedAtMs < (filter.sinceMs ?? 0)) break;
      if (matchesFilter(job, filter)) found.push(job.toRecord());
      scanned += job.isPacked && job.page !== lastPage ? UNPACK_SCAN_COST : 1;
      if (filter.text !== undefined && !job.isPacked) scanned += textSearchCost(job.spec.task) - 1;
      lastPage = job.page;
      if (found.length >= limit || scanned >= maxScanned) return { jobs: found, next: job.jobId };
    }
    return { jobs: found, next: undefined };
  }

  oldestReady(queue: string): JobEntry | undefined {
    let scanned = 0;
    for (const job of this.queues.of(queue).ascending()) {
      if (job.state === 'ready') return job;
      if ((scanned += 1) >= MAX_SCANNED_FOR_READY) break;
    }
    return undefined;
  }

  /**
   * Picks the list of jobs to scan for this filter: the shortest index list that is sure to contain every matching job.
   */
  private shortest({ states, queue, schedule = '', worker = '', awaitingSignal }: JobFilter): OrderedJobs<JobEntry> {
    const lists = [this.all];
    if (queue !== '') lists.push(this.queues.of(queue));
    if (schedule !== '') lists.push(this.schedules.of(schedule));
    if (worker !== '') lists.push(this.workers.of(worker));
    if (states.length > 0 && states.every(hasBegun)) lists.push(this.begun);
    if (awaitingSignal) lists.push(this.waitSteps);
    return lists.reduce((shortest, list) => (list.size < shortest.size ? list : shortest));
  }

  /**
   * Returns the job position at which a newest-first search starts; only older jobs are searched. There are two limits,
   * and the older one applies: `before`, and the first job submitted at or after `untilMs`. A time can be turned into a
   * position because the jobs are sorted by id, and ids grow with submission time.
   */
  private endOf({ untilMs }: JobFilter, before: JobOrder | undefined): JobOrder | undefined {
    const end = untilMs === undefined ? undefined : this.all.firstThat((job) => job.submittedAtMs >= untilMs);
    return end === undefined || (before !== undefined && isOlder(before, end)) ? before : end;
  }
}

/**
 * Whether the job belongs in the indexes. The tasks of very large array jobs (marked `quiet`) are indexed only once
 * they have finished and their record is kept. Until then they are found through their array job. All other jobs are
 * always indexed.
 */
export function isIndexed(job: JobEntry): boolean {
  return job.part?.quiet === undefined || (job.finishedOrder > 0 && !job.leavesNoRecord);
}

function isWaitStep(job: JobEntry): boolean {
  return job.part?.step !== undefined && job.spec.task.kind === 'wait';
}

function hasBegun(state: JobState): boolean {
  return state !== 'waiting' && state !== 'ready';
}
