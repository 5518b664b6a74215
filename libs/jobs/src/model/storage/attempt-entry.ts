import type { AttemptEnd, AttemptRecord, AttemptState, FencingToken, Firing, JobSpec } from '../records/jobs/job.js';
import type { CalledBy, Journal } from '../records/journals/journal.js';
import type { WorkerChoice } from '../records/workers/placement.js';
import type { AttemptPod } from '../records/workers/pod.js';
import type { JobEntry } from './job-entry.js';
import type { AttemptRef } from '../commands/commands.js';
import type { ChildPlace } from '../records/workflows/workflow.js';
import { hasCleanUpAttempt, mustAttemptStop } from '../records/jobs/phase.js';

export interface ActiveAttempt extends AttemptRef {
  readonly workerIncarnation: number;
  readonly spec: JobSpec;
  readonly started: boolean;
  /** True if the attempt must stop because of a cancellation. False for an attempt that still has time to clean up. */
  readonly cancelRequested: boolean;
  /** True if the job was cancelled, and this attempt is for cleaning up. */
  readonly cleansUp?: true;
  /**
   * True if the attempt must stop because its worker is being drained (emptied of jobs). The attempt's outcome will be
   * `lost`.
   */
  readonly evicting: boolean;
  /** True if the attempt was cancelled and must stop immediately, without a grace period. */
  readonly terminated?: true;
  /** The schedule and the scheduled time that the job was submitted for, if any. */
  readonly firing?: Firing;
  readonly part?: ChildPlace;
  readonly gpus?: readonly number[];
  /** True if the worker was full when it got the attempt. */
  readonly prefetched?: true;
  /** How many earlier attempts count towards the limit of the job's retry policy. Absent means 0. */
  readonly failedAttempts?: number;
  readonly journal?: Journal;
  readonly calledBy?: CalledBy;
  readonly pod?: AttemptPod;
}

/** The mutable form of an attempt, used inside the state machine. Queries get an {@link AttemptRecord} instead. */
export class AttemptEntry {
  state: AttemptState = 'assigned';
  startedAtMs: number | undefined = undefined;
  finishedAtMs: number | undefined = undefined;
  end: AttemptEnd | undefined = undefined;
  /** True once the worker has been told to stop this attempt because the worker is being emptied of jobs (drained). */
  evicting = false;
  gpus: readonly number[] | undefined = undefined;
  choice: WorkerChoice | undefined = undefined;
  /** True if the worker was full when it got the attempt. */
  prefetched = false;
  imageDigest: string | undefined = undefined;
  pod: AttemptPod | undefined = undefined;
  outputCleared = false;

  constructor(
    readonly attempt: number,
    readonly fencingToken: FencingToken,
    /** Change it with `JobTable.moveAttempt`. */
    public workerId: string,
    public workerIncarnation: number,
    readonly assignedAtMs: number,
  ) {}

  static of(record: AttemptRecord): AttemptEntry {
    const { attempt, fencingToken, workerId, workerIncarnation, assignedAtMs } = record;
    const entry = new AttemptEntry(attempt, fencingToken, workerId, workerIncarnation, assignedAtMs);
    entry.state = record.state;
    entry.startedAtMs = record.startedAtMs;
    entry.finishedAtMs = record.finishedAtMs;
    entry.end = record.end;
    entry.evicting = record.evicting === true;
    entry.gpus = record.gpus;
    entry.choice = record.choice;
    entry.prefetched = record.prefetched === true;
    entry.imageDigest = record.imageDigest;
    entry.pod = record.pod;
    entry.outputCleared = record.outputCleared === true;
    return entry;
  }

  get isActive(): boolean {
    return this.end === undefined;
  }

  close(end: AttemptEnd, finishedAtMs: number): void {
    this.state = end.outcome;
    this.end = end;
    this.finishedAtMs = finishedAtMs;
  }

  toRecord(): AttemptRecord {
    const record: Writable<AttemptRecord> = {
      attempt: this.attempt,
      fencingToken: this.fencingToken,
      workerId: this.workerId,
      workerIncarnation: this.workerIncarnation,
      state: this.state,
      assignedAtMs: this.assignedAtMs,
      startedAtMs: this.startedAtMs,
      finishedAtMs: this.finishedAtMs,
      end: this.end,
    };
    if (this.evicting) record.evicting = true;
    if (this.gpus !== undefined) record.gpus = this.gpus;
    if (this.choice !== undefined) record.choice = this.choice;
    if (this.prefetched) record.prefetched = true;
    if (this.imageDigest !== undefined) record.imageDigest = this.imageDigest;
    if (this.pod !== undefined) record.pod = this.pod;
    if (this.outputCleared) record.outputCleared = true;
    return record;
  }

  /** Returns the attempt together with the job fields that its worker needs. */
  toActive(job: JobEntry): ActiveAttempt {
    const active: Writable<ActiveAttempt> = {
      jobId: job.jobId,
      attempt: this.attempt,
      fencingToken: this.fencingToken,
      workerIncarnation: this.workerIncarnation,
      spec: job.spec,
      started: this.startedAtMs !== undefined,
      cancelRequested: mustAttemptStop(job),
      evicting: this.evicting,
    };
    if (job.terminated) active.terminated = true;
    if (job.firing !== undefined) active.firing = job.firing;
    if (job.part !== undefined) active.part = job.part;
    if (this.gpus !== undefined) active.gpus = this.gpus;
    if (this.prefetched) active.prefetched = true;
    if (this.pod !== undefined) active.pod = this.pod;
    if (job.failedAttempts > 0) active.failedAttempts = job.failedAttempts;
    if (job.calledBy !== undefined) active.calledBy = job.calledBy;
    if (job.journal === undefined) return active;
    active.journal = job.journal;
    if (hasCleanUpAttempt(job)) active.cleansUp = true;
    return active;
  }
}

type Writable<Type> = { -readonly [Key in keyof Type]: Type[Key] };
