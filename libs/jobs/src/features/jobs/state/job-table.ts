import { assert } from '@synod/base';
import { parseJobId } from '../job-id.js';
import type { JobId, JobRecord, JobState, WaitReason } from '../job.js';
import { FINAL_JOB_STATES } from '../job.js';
import { MAX_KEPT_ATTEMPTS } from '../../../state-machine/options.js';
import type { AttemptEntry } from './attempt-entry.js';
import { FinishedJobs } from './finished-jobs.js';
import { JobEntry } from './job-entry.js';
import type { JobRow } from './job-entry.js';
import { isIndexed, JobIndex } from './job-index.js';
import { JobOrigins } from './job-origins.js';
import { OrderedJobs } from './ordered-jobs.js';
import type { QueueTable } from '../../queues/queue-table.js';
import type { ReadyIndex } from '../../queues/ready-index.js';
import type { RowTable } from '../../../checkpoints/rows.js';
import type { ScheduleTable } from '../../schedules/schedule-table.js';
import type { SharedSpec } from './shared-specs.js';
import type { TimerIndex } from '../../../collections/timer-index.js';

export interface FinishedBounds {
  readonly maxFinishedJobs: number;
  readonly maxFinishedTextUnits: number;
  readonly maxDeadLetters: number;
  readonly maxDeadLetterTextUnits: number;
}

/**
 * All jobs in the replicated state, in order of creation. Also keeps counts by job state and lists of the ready and
 * finished jobs.
 */
export class JobTable {
  private readonly jobs = new OrderedJobs<JobEntry>();
  /** Failed and expired jobs, which users may want to inspect or retry. */
  private readonly deadLetters = new FinishedJobs();
  /** Other finished jobs that are kept, for example because a lost attempt may still report. */
  private readonly finished = new FinishedJobs();
  /**
   * True from feature level 4: a finished job that is no longer needed (see `isSettled`) is removed by the log entry
   * that finishes it.
   */
  private settledLeave = false;
  /** The jobs that leave the state at the end of the current entry. */
  private readonly leaving: JobEntry[] = [];
  /** Counts the succeeded and cancelled jobs that have left the state. */
  left = { succeeded: 0, cancelled: 0 };
  readonly origins = new JobOrigins();
  readonly index = new JobIndex(this.jobs);
  private readonly byState: Record<JobState, number> = {
    waiting: 0,
    ready: 0,
    assigned: 0,
    running: 0,
    succeeded: 0,
    failed: 0,
    cancelled: 0,
    expired: 0,
  };

  constructor(
    private readonly groupId: number,
    private readonly rows: RowTable<JobEntry>,
    private readonly timers: TimerIndex,
    readonly ready: ReadyIndex,
    readonly queues: QueueTable,
    readonly schedules: ScheduleTable,
  ) {}

  get size(): number {
    return this.jobs.size;
  }

  get unfinishedCount(): number {
    return this.jobs.size - this.finished.size - this.deadLetters.size - this.leaving.length;
  }

  /** The two lists of finished jobs. Each has its own limits. */
  get finishedJobs(): { readonly finished: FinishedJobs; readonly deadLetters: FinishedJobs } {
    const { finished, deadLetters } = this;
    return { finished, deadLetters };
  }

  find(jobId: JobId): JobEntry | undefined {
    const parts = parseJobId(jobId);
    return parts === undefined || parts.groupId !== this.groupId ? undefined : this.jobs.find(parts.slot, parts.index);
  }

  add(job: JobEntry): void {
    assert(this.jobs.insert(job), 'job id is minted once', () => job.jobId);
    this.byState[job.state] += 1;
    this.queues.of(job).moved(job, undefined, job.state);
    this.index.add(job);
    if (job.parts === undefined) this.rows.add(job);
    else this.rows.addAlone(job);
  }

  /** Adds a new attempt to the job. The caller then changes the job's state with `move`. */
  give(job: JobEntry, attempt: AttemptEntry): void {
    const forgotten = job.addAttempt(attempt, MAX_KEPT_ATTEMPTS)?.workerId;
    if (!isIndexed(job)) return;
    this.index.workers.add(attempt.workerId, job);
    if (forgotten !== undefined && job.attempts.every(({ workerId }) => workerId !== forgotten))
      this.index.workers.remove(forgotten, job);
  }

  /** Changes the state of an unfinished job, and updates the counts and indexes. */
  move(job: JobEntry, state: JobState): void {
    assert(!FINAL_JOB_STATES.has(job.state), 'J1 a finished job never changes', () => `${job.jobId} to ${state}`);
    this.shift(job, state);
  }

  private shift(job: JobEntry, state: JobState): void {
    const from = job.state;
    if (state !== 'waiting' && state !== 'ready') job.unpack();
    this.byState[from] -= 1;
    this.byState[state] += 1;
    job.state = state;
    if (state !== 'waiting') {
      job.waitReason = undefined;
      job.waitsUntilMs = 0;
    }
    this.queues.of(job).moved(job, from, state);
    this.index.moved(job, from);
    this.touch(job);
  }

  /**
   * Makes a finished job ready again (or running, for a parent). The job keeps its id and so its place in the order.
   */
  reopen(job: JobEntry, timeMs: number): void {
    assert(FINAL_JOB_STATES.has(job.state), 'a job is reopened after it has ended', () => job.jobId);
    const leaves = this.leaving.indexOf(job);
    if (leaves >= 0) this.leaving.splice(leaves, 1);
    else this.finishedOf(job).remove(job);
    // Reset the fields only after the removal, which must subtract the same text size that was added when the job
    // finished.
    job.finishedAtMs = undefined;
    job.finishedOrder = 0;
    job.failedAttempts = 0;
    job.lostAttempts = 0;
    job.drainedAttempts = 0;
    job.cancelRequested = false;
    job.cancelReason = '';
    job.retriedAtMs = Math.max(1, timeMs);
    this.shift(job, job.parts === undefined ? 'ready' : 'running');
  }

  /**
   * Replaces the job's spec, which may change its queue, its worker requirements and its priority. Not allowed while an
   * attempt is active.
   */
  respecify(job: JobEntry, { spec, classKey }: SharedSpec): void {
    assert(job.state === 'waiting' || job.state === 'ready', 'limits held by an attempt stay', () => job.jobId);
    const before = this.queues.of(job);
    before.moved(job, job.state, undefined);
    this.index.queues.remove(job.terms.queue, job);
    job.spec = spec;
    job.classKey = classKey;
    if (isIndexed(job)) this.index.queues.add(spec.queue, job);
    this.queues.of(job).moved(job, undefined, job.state);
    this.queues.dropIfEmpty(before);
    this.touch(job);
  }

  /** Records any change to the job. The revision increases, so assignments that were planned earlier are refused. */
  touch(job: JobEntry): void {
    job.revision += 1;
    this.timers.set(job, job.nextDueMs);
    this.schedules.file(job);
    this.rows.change(job);
  }

  /** Makes the job wait until `untilMs`. */
  wait(job: JobEntry, reason: WaitReason, untilMs: number): void {
    assert(untilMs > 0, 'a wait has an end', () => job.jobId);
    job.waitReason = reason;
    job.waitsUntilMs = untilMs;
    this.move(job, 'waiting');
  }

  /** Makes the job wait until the other active jobs of its schedule have finished. */
  waitForOthers(job: JobEntry): void {
    assert(job.firing !== undefined, 'only a schedule has others', () => job.jobId);
    job.waitReason = 'overlap';
    this.move(job, 'waiting');
  }

  finish(job: JobEntry, state: JobState, timeMs: number, order: number): void {
    assert(FINAL_JOB_STATES.has(state), 'a job finishes in a final state', () => state);
    job.finishedAtMs = timeMs;
    job.finishedOrder = order;
    this.move(job, state);
    if (this.settledLeave && isSettled(job)) this.leaving.push(job);
    else this.finishedOf(job).add(job);
  }

  /**
   * Enables the behaviour of feature level 4: finished jobs that are no longer needed are removed from the state at
   * once. This also applies to jobs that finished earlier.
   */
  letSettledLeave(): void {
    if (this.settledLeave) return;
    this.settledLeave = true;
    for (const job of [...this.finished.values()]) {
      if (!isSettled(job)) continue;
      this.finished.remove(job);
      this.leaving.push(job);
    }
  }

  /** Adds a finished job back from its history record. Returns undefined if the id belongs to another group. */
  bringBack(record: JobRecord, shared: SharedSpec, order: number): JobEntry | undefined {
    const job = this.entryOf({ ...record, finishedOrder: order }, shared);
    if (job === undefined) return undefined;
    this.add(job);
    this.finishedOf(job).add(job);
    // Clamp at 0, because a job that left before feature level 4 was never counted.
    if (job.state === 'succeeded' || job.state === 'cancelled')
      this.left[job.state] = Math.max(0, this.left[job.state] - 1);
    return job;
  }

  private entryOf(row: JobRow, shared: SharedSpec): JobEntry | undefined {
    const id = parseJobId(row.jobId);
    if (id?.groupId !== this.groupId) return undefined;
    return JobEntry.of(
      row,
      this.groupId,
      id.slot,
      id.index,
      shared,
      this.origins.of(row.principal, row.source, row.firing),
    );
  }

  private finishedOf({ state }: JobEntry): FinishedJobs {
    return state === 'failed' || state === 'expired' ? this.deadLetters : this.finished;
  }

  /**
   * Restores a job from a checkpoint; `restoreFinished` orders finished jobs later. Returns undefined for a duplicate
   * or invalid id.
   */
  restore(row: JobRow, shared: SharedSpec): JobEntry | undefined {
    const job = this.entryOf(row, shared);
    if (job === undefined || !this.jobs.insert(job)) return undefined;
    this.byState[job.state] += 1;
    this.queues.of(job).moved(job, undefined, job.state);
    this.timers.set(job, job.nextDueMs);
    this.schedules.file(job);
    this.index.add(job);
    return job;
  }

  /** Restores the lists of finished jobs. `jobs` must be in finishing order. */
  restoreFinished(jobs: readonly JobEntry[]): void {
    assert(this.finished.size + this.deadLetters.size === 0, 'finished jobs are restored once');
    for (const job of jobs) this.finishedOf(job).add(job);
  }

  /**
   * Removes the jobs that the current log entry finished and that are no longer needed. Also removes the oldest
   * finished jobs while there are more than `bounds` allows. Returns the removed jobs in the order in which they
   * finished.
   */
  retire(bounds: FinishedBounds): JobRecord[] {
    const { finished, deadLetters } = this;
    const retired = this.leaving.splice(0);
    for (const job of retired) this.drop(job);
    const settled = retired.length;
    const take = (jobs: FinishedJobs, maxJobs: number, maxTextUnits: number): void => {
      for (;;) {
        const job = jobs.oldestAbove(maxJobs, maxTextUnits);
        if (job === undefined) return;
        jobs.remove(job);
        this.drop(job);
        retired.push(job);
      }
    };
    take(finished, bounds.maxFinishedJobs, bounds.maxFinishedTextUnits);
    take(deadLetters, bounds.maxDeadLetters, bounds.maxDeadLetterTextUnits);
    if (retired.length > settled) retired.sort((left, right) => left.finishedOrder - right.finishedOrder);
    return retired.filter((job) => !job.leavesNoRecord).map((job) => job.toRecord());
  }

  private drop(job: JobEntry): void {
    if (this.settledLeave && (job.state === 'succeeded' || job.state === 'cancelled')) this.left[job.state] += 1;
    this.byState[job.state] -= 1;
    assert(this.jobs.remove(job), 'finished job is in the table', () => job.jobId);
    this.index.remove(job);
    const queue = this.queues.of(job);
    queue.moved(job, job.state, undefined);
    this.queues.dropIfEmpty(queue);
    this.rows.remove(job);
  }

  /** Counts the jobs in this table, by job state. */
  counts(): Readonly<Record<JobState, number>> {
    return { ...this.byState };
  }

  /** Oldest first. */
  values(): IterableIterator<JobEntry> {
    return this.jobs.ascending();
  }
}

/**
 * Whether a finished job can leave the state. It can if it succeeded or was cancelled, has no lost attempt that may
 * still report, and was never retried manually (the same retry might arrive twice).
 */
function isSettled({ state, attempts, retriedAtMs, part }: JobEntry): boolean {
  // A failed child job may leave too. Only its parent is kept for users to inspect or retry.
  if ((state !== 'succeeded' && state !== 'cancelled' && part === undefined) || retriedAtMs > 0) return false;
  return attempts.every(({ end }) => end?.outcome !== 'lost');
}
