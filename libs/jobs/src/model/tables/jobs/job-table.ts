import { assert } from '@synod/base';
import type { KeptOutput } from '../../commands/commands.js';
import type { HeldBack } from '../../records/schedules/day-uses.js';
import { parseJobId } from '../../records/jobs/job-id.js';
import type { JobId, JobRecord, JobState } from '../../records/jobs/job.js';
import { featuresOfJournal } from '../../records/journals/journal-needs.js';
import type { WaitReason } from '../../records/jobs/wait-reasons.js';
import { isDeadLetter } from '../../records/jobs/failures.js';
import { FINAL_JOB_STATES } from '../../records/jobs/job.js';
import { EMPTY_JOURNAL, withoutWaitsFor } from '../../records/journals/journal.js';
import type { Journal } from '../../records/journals/journal.js';
import { DEFAULT_KEPT_FOR_MS, retentionMs } from '../../records/queues/retention.js';
import { MAX_KEPT_ATTEMPTS } from '../../records/options.js';
import type { AttemptEntry } from '../../storage/attempt-entry.js';
import { FinishedChildren } from './finished-children.js';
import { FinishedJobs } from './finished-jobs.js';
import { JobEntry } from '../../storage/job-entry.js';
import type { JobRow } from '../../storage/job-entry.js';
import { isIndexed, JobIndex } from './job-index.js';
import { JobOrigins } from '../../storage/job-origins.js';
import type { JobOrigin } from '../../storage/job-origins.js';
import { JobTimers } from './job-timers.js';
import type { JobHandle } from '../../storage/job-handles.js';
import type { JobPack } from '../../storage/job-pack.js';
import { JobList, keyOfId } from '../../storage/job-list.js';
import { visitSlice } from '../../storage/job-range.js';
import type { JobRange } from '../../records/jobs/sweep.js';
import type { JobRows } from '../../storage/job-rows.js';
import type { JobStore } from '../../storage/job-store.js';
import type { ChildrenEntry } from '../../storage/children-entry.js';
import type { BundleTable } from '../bundle-table.js';
import { OrderRanks } from '../queues/queue-orders.js';
import type { QueueTable } from '../queues/queue-table.js';
import type { ReadyIndex } from '../queues/ready-index.js';
import type { ScheduleTable } from '../schedules/schedule-table.js';
import type { ClassifiedSpec, SharedSpec } from '../../storage/shared-specs.js';
import { RetentionEnds } from './retention-ends.js';
import { UniqueKeys } from './unique-keys.js';
import type { JobOrder } from '../../storage/ordered-jobs.js';
import { RunWaits } from './run-waits.js';
import { UNLIMITED } from '../backlog/work-budget.js';
import type { WorkBudget } from '../backlog/work-budget.js';

export interface FinishedBounds {
  readonly maxFinishedJobs: number;
  readonly maxFinishedTextUnits: number;
  readonly maxDeadLetters: number;
  readonly maxDeadLetterTextUnits: number;
  /** Whether the largest queue loses its jobs first. */
  readonly isFair: boolean;
}

/** A job's new definition. What it leaves out stays as it is. */
export interface Redefinition {
  readonly shared: SharedSpec;
  /** Set if the job gets another submitter, and with that another task, whose child jobs `parts` tracks. */
  readonly replacement?: { readonly origin: JobOrigin; readonly parts: ChildrenEntry | undefined };
  /** If true, the job keeps its place among the ready jobs. Its class, priority and limit key must then stay the same. */
  readonly keepsPlace?: boolean;
  /** A new journal for a finished job. An unfinished job gets one through `replaceJournal`. */
  readonly journal?: Journal | undefined;
}

/**
 * All jobs in the replicated state, in order of creation. Also keeps counts by job state and lists of the ready and
 * finished jobs.
 */
export class JobTable {
  readonly store: JobStore;
  private readonly jobs: JobList;
  /** Failed and expired jobs, which users may want to inspect or retry. */
  private readonly deadLetters = new FinishedJobs();
  /**
   * Succeeded and cancelled jobs that are still kept in this table. A job is kept, for example, while a worker that was
   * presumed lost may still send a report about it.
   */
  private readonly finished = new FinishedJobs();
  /**
   * If true, a job that finishes and is no longer needed (see `isSettled`) is removed from this table at once. The flag
   * becomes true when the cluster reaches feature level 4.
   */
  private settledLeave = false;
  /** Finished jobs that will be removed from this table once the current log entry has been applied. */
  private readonly leaving: JobEntry[] = [];
  /** How many succeeded jobs and how many cancelled jobs have been removed from this table. */
  left = { succeeded: 0, cancelled: 0 };
  /** Whether `left` counts child jobs too, as it does below feature level 10. */
  leftHasChildren = true;
  readonly origins = new JobOrigins();
  readonly orderRanks = new OrderRanks();
  readonly index: JobIndex;
  readonly unique: UniqueKeys;
  readonly timers: JobTimers;
  readonly runWaits: RunWaits;
  readonly retentionEnds: RetentionEnds;
  readonly finishedChildren = new FinishedChildren();
  private readonly byState = noJobsByState();
  private readonly childrenByState = noJobsByState();

  constructor(
    private readonly groupId: number,
    private readonly rows: JobRows,
    readonly ready: ReadyIndex,
    readonly queues: QueueTable,
    readonly schedules: ScheduleTable,
    private readonly bundles: Pick<BundleTable, 'countDeadLetter' | 'keepForRetiredDeadLetter'>,
  ) {
    this.store = rows.store;
    this.jobs = new JobList(this.store.handles);
    this.index = new JobIndex(this.jobs, this.store, this.byState);
    this.unique = new UniqueKeys(this.store);
    this.timers = new JobTimers(this.store);
    this.runWaits = new RunWaits(this.store.handles);
    this.retentionEnds = new RetentionEnds(queues);
  }

  get size(): number {
    return this.jobs.size;
  }

  get unfinishedCount(): number {
    return this.jobs.size - this.finished.size - this.deadLetters.size - this.leaving.length;
  }

  /**
   * The finished jobs in this table: dead letters in `deadLetters`, all others in `finished`. Each list has
   * its own size limits.
   */
  get finishedJobs(): { readonly finished: FinishedJobs; readonly deadLetters: FinishedJobs } {
    const { finished, deadLetters } = this;
    return { finished, deadLetters };
  }

  /** Returns a job that may be changed. */
  find(jobId: JobId): JobEntry | undefined {
    const handle = this.handleOf(jobId);
    return handle === undefined ? undefined : this.store.load(handle);
  }

  /** Returns a job for reading. Unlike `find`, this leaves no object behind. */
  peek(jobId: JobId): JobEntry | undefined {
    const handle = this.handleOf(jobId);
    return handle === undefined ? undefined : this.store.peek(handle);
  }

  /** Estimates a job's size as its share of its page's pack, without unpacking it. Returns 0 if there is no pack. */
  packedBytesOf(jobId: JobId): number {
    const handle = this.handleOf(jobId);
    if (handle === undefined) return 0;
    const { pack, size } = this.store.pageOf(handle);
    return (pack?.length ?? 0) / size;
  }

  /** Returns the pack that holds the job, or undefined if there is no such job or it is not packed. */
  packOf(jobId: JobId): JobPack | undefined {
    const handle = this.handleOf(jobId);
    return handle === undefined ? undefined : this.store.packOf(handle);
  }

  /** Returns the job with up to `count` older and `count` newer ones, in order of creation. */
  neighboursOf(job: JobEntry, count: number): JobHandle[] {
    const key = keyOfId(job);
    return [
      ...takeFirst(this.jobs.descending(key), count).reverse(),
      ...takeFirst(this.jobs.ascending(key), count + 1),
    ];
  }

  /** Visits the oldest `limit` jobs in a range, until `visit` returns false. Returns the rest of the range. */
  visitSlice(range: JobRange, limit: number, visit: (handle: JobHandle) => boolean): JobRange | undefined {
    return visitSlice(this.jobs, this.store.handles, range, limit, visit);
  }

  /** Whether this Paxos group may have issued the id. */
  isOwnId(jobId: JobId): boolean {
    return parseJobId(jobId)?.groupId === this.groupId;
  }

  private handleOf(jobId: JobId): JobHandle | undefined {
    const id = parseJobId(jobId);
    return id?.groupId === this.groupId ? this.jobs.find(id) : undefined;
  }

  add(job: JobEntry): void {
    this.rows.add(job);
    assert(this.jobs.insert(job.handle), 'job id is minted once', () => job.jobId);
    this.count(job, job.state, 1);
    this.queues.of(job).moved(job, undefined, job.state);
    this.index.add(job);
    this.unique.update(job);
  }

  /** Adds a new attempt to the job. The caller then changes the job's state with `move`. */
  give(job: JobEntry, attempt: AttemptEntry): void {
    const forgotten = job.addAttempt(attempt, MAX_KEPT_ATTEMPTS)?.workerId;
    if (!isIndexed(job)) return;
    this.index.workers.add(attempt.workerId, job);
    if (forgotten !== undefined && job.attempts.every(({ workerId }) => workerId !== forgotten))
      this.index.workers.remove(forgotten, job);
  }

  /** Removes the job's only attempt from its record. The caller then changes the job's state. */
  forgetAttempt(job: JobEntry, { workerId }: AttemptEntry): void {
    assert(job.attempts.length === 1, 'only a first attempt is forgotten', () => job.jobId);
    job.attempts = [];
    if (isIndexed(job)) this.index.workers.remove(workerId, job);
  }

  /** Moves the job's active attempt to another worker. */
  moveAttempt(job: JobEntry, attempt: AttemptEntry, workerId: string): void {
    const former = attempt.workerId;
    attempt.workerId = workerId;
    this.touch(job);
    if (!isIndexed(job)) return;
    this.index.workers.add(workerId, job);
    if (job.attempts.every((other) => other.workerId !== former)) this.index.workers.remove(former, job);
  }

  /** Changes the state of an unfinished job, and updates the counts and indexes. */
  move(job: JobEntry, state: JobState): void {
    assert(!FINAL_JOB_STATES.has(job.state), 'J1 a finished job never changes', () => `${job.jobId} to ${state}`);
    this.shift(job, state);
  }

  private shift(job: JobEntry, state: JobState): void {
    const from = job.state;
    this.count(job, from, -1);
    this.count(job, state, 1);
    job.state = state;
    if (state !== 'waiting') {
      if (job.waitReason === 'signal' || job.waitReason === 'select') this.index.signalWaits.remove(job.handle);
      job.waitReason = undefined;
      job.waitsUntilMs = 0;
      if (job.journal?.waitsFor !== undefined) job.journal = withoutWaitsFor(job.journal);
    }
    this.queues.of(job).moved(job, from, state);
    this.index.moved(job, from);
    this.touch(job);
  }

  /**
   * Reopens a finished job for a retry. The job becomes `ready`, or `running` if it has child jobs. It keeps its id,
   * and therefore its position among the jobs of its queue.
   */
  reopen(job: JobEntry, timeMs: number): void {
    assert(FINAL_JOB_STATES.has(job.state), 'a job is reopened after it has ended', () => job.jobId);
    this.takeFromFinished(job);
    // Reset these fields only after removing the job from the list of finished jobs, which is sorted by `finishedOrder`.
    job.finishedAtMs = undefined;
    job.finishedOrder = 0;
    job.failedAttempts = 0;
    job.snoozedAttempts = 0;
    job.polling = undefined;
    job.keptForMs = undefined;
    job.lostAttempts = 0;
    job.drainedAttempts = 0;
    job.cancelRequested = false;
    job.cancelReason = '';
    job.retriedAtMs = Math.max(1, timeMs);
    this.shift(job, job.parts === undefined ? 'ready' : 'running');
    // This files the job in the indexes again, so it has to follow all other changes.
    if (job.overtakenBy !== undefined) this.setOvertakenBy(job, undefined);
  }

  /**
   * Gives a job another definition. The job leaves every index under its old definition, and enters every index under its
   * new one, so this method needn't know what has changed. Call it through `redefineJob`.
   */
  redefine(job: JobEntry, { shared, replacement, journal, keepsPlace = false }: Redefinition): void {
    assert(job.activeAttempt === undefined || keepsPlace, 'limits held by an attempt stay', () => job.jobId);
    const queueBefore = this.queues.of(job);
    const isKeptFinished = FINAL_JOB_STATES.has(job.state) && !this.leaving.includes(job);

    if (!keepsPlace) queueBefore.moved(job, job.state, undefined);
    if (isKeptFinished) this.stopKeeping(job);
    this.index.remove(job);
    this.unique.remove(job);
    this.timers.remove(job);
    this.schedules.unfile(job);

    job.redefine(shared, replacement?.origin);
    if (replacement !== undefined) job.parts = replacement.parts;
    if (journal !== undefined) job.journal = journal;

    if (!keepsPlace) this.queues.of(job).moved(job, undefined, job.state);
    if (isKeptFinished) this.keepFinished(job);
    this.index.add(job);
    this.unique.update(job);
    this.timers.update(job);
    this.schedules.file(job);
    this.queues.dropIfEmpty(queueBefore);
  }

  /** Replaces the journal of an unfinished job. A ready job moves to another class if that changes what it needs. */
  setJournal(job: JobEntry, journal: Journal | undefined): void {
    const isRefiled = job.state === 'ready' && featuresOfJournal(journal) !== featuresOfJournal(job.journal);
    if (isRefiled) this.queues.of(job).moved(job, 'ready', undefined);
    job.journal = journal;
    this.index.updateAttention(job);
    if (isRefiled) this.queues.of(job).moved(job, undefined, 'ready');
    this.touch(job);
  }

  /**
   * Records that the job has changed by raising its revision. An assignment that was planned for an older revision is
   * then refused.
   */
  touch(job: JobEntry): void {
    job.revision += 1;
    this.timers.update(job);
    this.schedules.file(job);
    this.unique.update(job);
    this.rows.change(job);
  }

  /** Makes the job wait until `untilMs`. */
  wait(job: JobEntry, reason: WaitReason, untilMs: number): void {
    assert(untilMs > 0, 'a wait has an end', () => job.jobId);
    job.waitReason = reason;
    job.waitsUntilMs = untilMs;
    this.move(job, 'waiting');
  }

  /**
   * Makes the job wait for the entry `name` of its journal. The wait ends at `untilMs` at the latest, unless that is 0.
   */
  suspend(job: JobEntry, name: string, reason: WaitReason, untilMs: number): void {
    job.journal = { ...(job.journal ?? EMPTY_JOURNAL), waitsFor: name };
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

  /** Makes the job wait until the started job with its unique key has finished, or has given up its turn. */
  waitForUniqueKey(job: JobEntry): void {
    if (job.journal?.waitsFor !== undefined) job.journal = withoutWaitsFor(job.journal);
    job.waitReason = 'uniqueKey';
    job.waitsUntilMs = 0;
    this.move(job, 'waiting');
  }

  /** Makes a ready item wait until its step gives it a place. */
  waitForPlace(job: JobEntry): void {
    job.waitReason = 'stepFull';
    this.move(job, 'waiting');
  }

  /** Makes a retried called job wait until its caller may go on. */
  waitForCaller(job: JobEntry): void {
    job.waitReason = 'caller';
    this.move(job, 'waiting');
  }

  /** Makes the job wait until the stopped handlers that it follows have returned, or until `untilMs`. */
  waitForStoppedHandlers(job: JobEntry, untilMs: number): void {
    if (job.journal?.waitsFor !== undefined) job.journal = withoutWaitsFor(job.journal);
    if (job.waitReason === 'signal' || job.waitReason === 'select') this.index.signalWaits.remove(job.handle);
    this.wait(job, 'stoppedHandler', untilMs);
  }

  /** Makes a `wait` step wait for its signal. It times out at `untilMs`, or never if that is 0. */
  waitForSignal(job: JobEntry, untilMs: number): void {
    job.waitReason = 'signal';
    job.waitsUntilMs = untilMs;
    this.move(job, 'waiting');
  }

  /** Makes a `wait` step wait for the day in its `part.awaited`. It times out at `untilMs`, or never if that is 0. */
  waitForRun(job: JobEntry, untilMs: number): void {
    job.waitReason = 'scheduleRun';
    job.waitsUntilMs = untilMs;
    this.runWaits.add(job);
    this.move(job, 'waiting');
  }

  /** Records which steps of a run are held back by which days, so that the end of such a day's run wakes it. */
  setHeldBack(run: JobEntry & { readonly parts: ChildrenEntry }, heldBack: HeldBack | undefined): void {
    if (heldBack === run.parts.heldBack) return;
    this.runWaits.remove(run);
    run.parts.heldBack = heldBack;
    this.runWaits.add(run);
    this.touch(run);
  }

  /** Pass `mustStay` to keep even a settled job in this table, until {@link letLeaveIfSettled} is called. */
  finish(job: JobEntry, state: JobState, timeMs: number, order: number, mustStay = false): void {
    assert(FINAL_JOB_STATES.has(state), 'a job finishes in a final state', () => state);
    if (job.waitReason === 'scheduleRun') this.runWaits.remove(job);
    job.finishedAtMs = timeMs;
    job.finishedOrder = order;
    this.move(job, state);
    if (this.settledLeave && !mustStay && isSettled(job)) this.leaving.push(job);
    else this.keepFinished(job);
  }

  /** Sets `keptForMs` of a job that has just finished. That changes its size, which its list of finished jobs counts. */
  setKeptFor(job: JobEntry, keptForMs: number): void {
    const list = this.retentionEnds.has(job) ? this.finishedOf(job) : undefined;
    list?.remove(job);
    job.keptForMs = keptForMs;
    list?.add(job);
  }

  /** Sets `overtakenBy` of a job in any state. That changes its size, which its list of finished jobs counts. */
  setOvertakenBy(job: JobEntry, successorId: JobId | undefined): void {
    const list = this.retentionEnds.has(job) ? this.finishedOf(job) : undefined;
    list?.remove(job);
    job.overtakenBy = successorId;
    this.index.updateAttention(job);
    this.touch(job);
    list?.add(job);
  }

  /** Replaces the output of a job's finished attempts. That changes its size, which its list of finished jobs counts. */
  clearOutput(job: JobEntry, kept: readonly KeptOutput[]): void {
    const list = this.retentionEnds.has(job) ? this.finishedOf(job) : undefined;
    list?.remove(job);
    for (const attempt of job.attempts) {
      if (attempt.end === undefined) continue;
      const { stdout = '', stderr = '' } = kept.find((output) => output.attempt === attempt.attempt) ?? {};
      attempt.end = { ...attempt.end, stdoutTail: stdout, stderrTail: stderr };
      attempt.outputCleared = true;
    }
    this.touch(job);
    list?.add(job);
  }

  /** Like {@link letLeave}, but does nothing unless the job has finished and is no longer needed. */
  letLeaveIfSettled(job: JobEntry): void {
    if (this.retentionEnds.has(job) && isSettled(job)) this.letLeave(job);
  }

  /** Makes a finished job move to the history at the end of the current log entry. */
  letLeave(job: JobEntry): void {
    this.stopKeeping(job);
    this.leaving.push(job);
  }

  /** Removes a finished job at once. It does not move to the history. */
  delete(job: JobEntry): void {
    assert(FINAL_JOB_STATES.has(job.state), 'a job is deleted after it has ended', () => job.jobId);
    this.takeFromFinished(job);
    this.drop(job);
  }

  private keepFinished(job: JobEntry): void {
    this.finishedOf(job).add(job);
    this.retentionEnds.add(job);
    this.finishedChildren.add(job);
    if (isDeadLetter(job)) this.queues.of(job).deadLetters += 1;
    if (this.isOutermostDeadLetter(job)) this.bundles.countDeadLetter(job.specWithoutPackedPayload, 1);
  }

  private stopKeeping(job: JobEntry): void {
    this.finishedOf(job).remove(job);
    this.retentionEnds.remove(job);
    this.finishedChildren.remove(job);
    if (isDeadLetter(job)) this.queues.of(job).deadLetters -= 1;
    if (this.isOutermostDeadLetter(job)) this.bundles.countDeadLetter(job.specWithoutPackedPayload, -1);
  }

  /** Only a dead letter without a parent keeps bundles. A child job is retried through its parent, whose spec names all bundles. */
  private isOutermostDeadLetter(job: JobEntry): boolean {
    return job.part === undefined && this.finishedOf(job) === this.deadLetters;
  }

  /** The state no longer knows of a dead letter in the history, so its bundles stay for as long as it should be kept. */
  private keepBundlesOfEvicted(job: JobEntry): void {
    const keptMs = job.keptForMs ?? retentionMs(this.queues.retentions.get(job.terms.queue), job.state);
    const untilMs = (job.finishedAtMs ?? 0) + (keptMs ?? DEFAULT_KEPT_FOR_MS);
    this.bundles.keepForRetiredDeadLetter(job.specWithoutPackedPayload, untilMs);
  }

  /** Removes a finished job from the list that holds it, whether the job stays or is about to leave. */
  private takeFromFinished(job: JobEntry): void {
    const leaves = this.leaving.indexOf(job);
    if (leaves >= 0) this.leaving.splice(leaves, 1);
    else this.stopKeeping(job);
  }

  /**
   * Turns on the immediate removal of finished jobs that are no longer needed (see `isSettled`). Unneeded jobs that
   * finished before this call are removed too. Called when the cluster reaches feature level 4.
   */
  letSettledLeave(): void {
    if (this.settledLeave) return;
    this.settledLeave = true;
    for (const job of [...this.finished.values()]) if (isSettled(job)) this.letLeave(job);
  }

  /**
   * Puts a finished job back into this table, using the job's record from the job history. Returns undefined if the
   * job's id was issued by a different Paxos group.
   */
  bringBack(record: JobRecord, shared: SharedSpec, order: number): JobEntry | undefined {
    const job = this.entryOf({ ...record, finishedOrder: order }, shared);
    if (job === undefined) return undefined;
    this.add(job);
    this.keepFinished(job);
    // The job is in the table again, so subtract it from the count of removed jobs. That count may already be 0,
    // because jobs removed before feature level 4 were never counted.
    if (this.countsAsLeft(job) && (job.state === 'succeeded' || job.state === 'cancelled'))
      this.left[job.state] = Math.max(0, this.left[job.state] - 1);
    return job;
  }

  /** Makes the object for a stored row. Returns undefined if the row's id is invalid or of another group. */
  entryOf(row: JobRow, shared: ClassifiedSpec): JobEntry | undefined {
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

  private finishedOf(job: JobEntry): FinishedJobs {
    return isDeadLetter(job) ? this.deadLetters : this.finished;
  }

  /**
   * Indexes a job that was read from a checkpoint. Returns false if the job's id is already in the table.
   * The caller must afterwards call `finishRestore`, and for a finished job `restoreFinished` too.
   */
  restore(job: JobEntry): boolean {
    if (!this.jobs.insert(job.handle)) return false;
    this.count(job, job.state, 1);
    this.queues.of(job).moved(job, undefined, job.state);
    this.timers.restore(job);
    if (job.waitReason === 'scheduleRun' || job.parts?.heldBack !== undefined) this.runWaits.add(job);
    this.schedules.file(job);
    this.unique.restore(job);
    this.index.restore(job);
    return true;
  }

  /** Sorts the restored jobs into the indexes whose order is not that of their ids, pausing after each slice. */
  *finishRestore(): Generator<void> {
    yield* this.timers.finishRestore();
    yield* this.unique.finishRestore();
    yield* this.index.uniqueKeys.finishRestore();
  }

  /**
   * Rebuilds the lists of finished jobs when a checkpoint is loaded. `jobs` must be in the order in which they
   * finished.
   */
  restoreFinished(jobs: readonly JobEntry[]): void {
    assert(this.finished.size + this.deadLetters.size === 0, 'finished jobs are restored once');
    for (const job of jobs) this.keepFinished(job);
  }

  /**
   * Removes finished jobs from this table at the end of a log entry, and returns their records in finishing order. It
   * removes the jobs that have just finished and are no longer needed. It also evicts finished jobs while there
   * are more than `bounds` allows. A voter with little memory lowers those bounds at a stroke. So once the budget is
   * spent, only the jobs that exceed `hardBounds` are evicted, and later entries evict the others. Few entries
   * evict any job, so `budget` is called only then.
   */
  retire(
    bounds: FinishedBounds,
    hardBounds: Pick<FinishedBounds, 'maxFinishedJobs' | 'maxFinishedTextUnits'>,
    budget: () => WorkBudget,
  ): JobRecord[] {
    const { finished, deadLetters } = this;
    const retired = this.leaving.splice(0);
    for (const job of retired) this.drop(job);
    const settled = retired.length;
    if (finished.size > 0) {
      this.evict(finished, bounds.maxFinishedJobs, bounds.maxFinishedTextUnits, bounds.isFair, retired, budget);
      this.evict(finished, hardBounds.maxFinishedJobs, hardBounds.maxFinishedTextUnits, bounds.isFair, retired);
    }
    if (deadLetters.size > 0) {
      this.evict(deadLetters, bounds.maxDeadLetters, bounds.maxDeadLetterTextUnits, bounds.isFair, retired);
    }
    if (retired.length > settled) retired.sort((left, right) => left.finishedOrder - right.finishedOrder);
    const records: JobRecord[] = [];
    for (const job of retired) if (!job.leavesNoRecord) records.push(job.toRecord());
    return records;
  }

  /** Drops jobs from a list of finished jobs while it exceeds a limit, and appends them to `evicted`. */
  private evict(
    jobs: FinishedJobs,
    maxJobs: number,
    maxTextUnits: number,
    isFair: boolean,
    evicted: JobEntry[],
    budget = () => UNLIMITED,
  ): void {
    let within: WorkBudget | undefined;
    for (;;) {
      const job = jobs.nextToEvict(maxJobs, maxTextUnits, isFair);
      if (job === undefined) return;
      within ??= budget();
      if (within.isSpent) return;
      within.spendOn(job);
      this.stopKeeping(job);
      if (this.isOutermostDeadLetter(job)) this.keepBundlesOfEvicted(job);
      this.drop(job);
      evicted.push(job);
    }
  }

  private drop(job: JobEntry): void {
    if (this.settledLeave && this.countsAsLeft(job) && (job.state === 'succeeded' || job.state === 'cancelled'))
      this.left[job.state] += 1;
    this.count(job, job.state, -1);
    assert(this.jobs.remove(job.handle), 'finished job is in the table', () => job.jobId);
    this.index.remove(job);
    const queue = this.queues.of(job);
    queue.moved(job, job.state, undefined);
    this.queues.dropIfEmpty(queue);
    this.rows.remove(job);
  }

  private countsAsLeft({ part }: JobEntry): boolean {
    return part === undefined || this.leftHasChildren;
  }

  private count({ part }: JobEntry, state: JobState, change: number): void {
    this.byState[state] += change;
    if (part !== undefined) this.childrenByState[state] += change;
  }

  /** Counts the child jobs in this table, by job state. */
  childCounts(): Readonly<Record<JobState, number>> {
    return { ...this.childrenByState };
  }

  /** Counts the jobs in this table, by job state. */
  counts(): Readonly<Record<JobState, number>> {
    return { ...this.byState };
  }

  /** Yields the jobs for reading, oldest first, leaving out those that are older than `from`. */
  *values(from?: JobOrder): IterableIterator<JobEntry> {
    for (const handle of this.jobs.ascending(from && keyOfId(from))) yield this.store.peek(handle);
  }
}

function takeFirst<Item>(items: Iterable<Item>, count: number): Item[] {
  const taken: Item[] = [];
  for (const item of items) {
    if (taken.length === count) break;
    taken.push(item);
  }
  return taken;
}

function noJobsByState(): Record<JobState, number> {
  return { waiting: 0, ready: 0, assigned: 0, running: 0, succeeded: 0, failed: 0, cancelled: 0, expired: 0 };
}

/**
 * Whether a finished job can be removed from the state at once. Three conditions must hold. The job is no dead
 * letter. None of its attempts was lost, because that attempt's worker may still report a result. And no user ever
 * retried it, because a duplicate of the retry request may still arrive.
 */
function isSettled(job: JobEntry): boolean {
  const { attempts, retriedAtMs, part } = job;
  // A child job (a workflow step or array task) can be removed even if it failed. Users inspect and retry the parent
  // job instead.
  if ((isDeadLetter(job) && part === undefined) || retriedAtMs > 0) return false;
  return attempts.every(({ end }) => end?.outcome !== 'lost');
}
