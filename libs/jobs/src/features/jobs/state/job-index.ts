import { matchesFilter } from '../job-filter.js';
import { parseJobId } from '../job-id.js';
import type { JobId, JobRecord, JobState } from '../job.js';
import type { FoundJobs, JobFilter } from '../../../state-machine/state-machine-port.js';
import type { JobEntry } from './job-entry.js';
import { isOlder, OrderedJobs } from './ordered-jobs.js';
import type { JobOrder } from './ordered-jobs.js';

/** Jobs by a word that is true of them. */
class JobsByWord {
  private readonly lists = new Map<string, OrderedJobs<JobEntry>>();

  of(word: string): OrderedJobs<JobEntry> {
    return this.lists.get(word) ?? NO_JOBS;
  }

  /** Once or more often. */
  add(word: string, job: JobEntry): void {
    let list = this.lists.get(word);
    if (list === undefined) this.lists.set(word, (list = new OrderedJobs()));
    list.insert(job);
  }

  remove(word: string, job: JobEntry): void {
    const list = this.lists.get(word);
    if (list?.remove(job) === true && list.size === 0) this.lists.delete(word);
  }

  /** For invariants. */
  get count(): number {
    let count = 0;
    for (const { size } of this.lists.values()) count += size;
    return count;
  }
}

const MAX_SCANNED_FOR_READY = 2_000;
/** Opening the pack of a page takes as long as a look at this many jobs. */
const UNPACK_SCAN_COST = 100;
const NO_JOBS = new OrderedJobs<JobEntry>();

/**
 * Finds jobs for people who ask, without a look at all of them. It follows from the jobs, and decides nothing. Most jobs of a large backlog are in
 * one list, that of their queue: a pointer each.
 */
export class JobIndex {
  readonly queues = new JobsByWord();
  readonly schedules = new JobsByWord();
  /** By each worker that had one of the attempts that are kept. */
  readonly workers = new JobsByWord();
  /** Those that are neither waiting nor ready. */
  readonly begun = new OrderedJobs<JobEntry>();

  constructor(private readonly all: OrderedJobs<JobEntry>) {}

  add(job: JobEntry): void {
    if (!isIndexed(job)) return;
    this.queues.add(job.terms.queue, job);
    if (job.firing !== undefined) this.schedules.add(job.firing.scheduleId, job);
    for (const { workerId } of job.attempts) this.workers.add(workerId, job);
    if (hasBegun(job.state)) this.begun.insert(job);
  }

  remove(job: JobEntry): void {
    if (!isIndexed(job)) return;
    this.queues.remove(job.terms.queue, job);
    if (job.firing !== undefined) this.schedules.remove(job.firing.scheduleId, job);
    for (const { workerId } of job.attempts) this.workers.remove(workerId, job);
    if (hasBegun(job.state)) this.begun.remove(job);
  }

  /** Its state was another. */
  moved(job: JobEntry, from: JobState): void {
    if (job.part?.quiet) return this.add(job);
    if (hasBegun(from) === hasBegun(job.state)) return;
    if (hasBegun(job.state)) this.begun.insert(job);
    else this.begun.remove(job);
  }

  /** Newest first, from below `beforeJobId`; at most `maxScanned` jobs are scanned at. */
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

  /** The shortest list that has all jobs of the filter. */
  private shortest({ states, queue, schedule = '', worker = '' }: JobFilter): OrderedJobs<JobEntry> {
    const lists = [this.all];
    if (queue !== '') lists.push(this.queues.of(queue));
    if (schedule !== '') lists.push(this.schedules.of(schedule));
    if (worker !== '') lists.push(this.workers.of(worker));
    if (states.length > 0 && states.every(hasBegun)) lists.push(this.begun);
    return lists.reduce((shortest, list) => (list.size < shortest.size ? list : shortest));
  }

  /** The place below which the jobs of a filter lie: later ones have higher ids. */
  private endOf({ untilMs }: JobFilter, before: JobOrder | undefined): JobOrder | undefined {
    const end = untilMs === undefined ? undefined : this.all.firstThat((job) => job.submittedAtMs >= untilMs);
    return end === undefined || (before !== undefined && isOlder(before, end)) ? before : end;
  }
}

/** A quiet part is, once it has ended with a record. Until then it is found through its parent. */
export function isIndexed(job: JobEntry): boolean {
  return job.part?.quiet === undefined || (job.finishedOrder > 0 && !job.leavesNoRecord);
}

function hasBegun(state: JobState): boolean {
  return state !== 'waiting' && state !== 'ready';
}
