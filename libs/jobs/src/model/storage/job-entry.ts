import { jobRecord } from '../records/jobs/job.js';
import type { Firing, JobId, JobRecord, JobSpec, JobState } from '../records/jobs/job.js';
import { featuresOfJournal } from '../records/journals/journal-needs.js';
import type { WaitReason } from '../records/jobs/wait-reasons.js';
import { mintJobId } from '../records/jobs/job-id.js';
import { expiryMs } from '../records/jobs/job-times.js';
import { ChildrenEntry } from './children-entry.js';
import type { ChildPlace } from '../records/workflows/workflow.js';
import { cleanUpEndMs, hasEntries } from '../records/journals/journal.js';
import type { CalledBy, Journal } from '../records/journals/journal.js';
import type { PollProgress } from '../records/jobs/poll.js';
import type { Signal } from '../records/workflows/signal.js';
import { TextCounter } from '../../record-declarations/hash-lanes.js';
import { count, optional } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';
import { AttemptEntry } from './attempt-entry.js';
import type { JobOrigin } from './job-origins.js';
import type { RowKind } from '../rows/rows.js';
import type { Summed } from '../rows/hash-sum.js';
import { encodeBase64 } from '../records/encodings.js';
import type { ByteRange } from '../records/encodings.js';
import { NO_HANDLE } from './job-handles.js';
import { withPayload } from './payloads.js';
import type { ClassifiedSpec } from './shared-specs.js';
import { waitProperties } from '../records/jobs/wait-reasons.js';
import type { AwaitedRun } from '../records/schedules/awaited-run.js';
import { NO_VALUES } from '../records/values/named-values.js';
import type { ValueRef } from '../records/values/value-ref.js';
import { awaitsKeyToCleanUp } from '../records/jobs/phase.js';

const {
  source,
  part,
  parts,
  signal,
  snoozedAttempts,
  polling,
  journal,
  calledBy,
  keptForMs,
  postponedMs,
  overtakenBy,
  ...releasedFields
} = jobRecord.fields;
// The order of these fields is the order on disk.
const jobRow = record({
  ...releasedFields,
  finishedOrder: optional(count),
  source,
  part,
  parts,
  signal,
  snoozedAttempts,
  polling,
  journal,
  calledBy,
  keptForMs,
  postponedMs,
  overtakenBy,
});
/** A job as it is stored in a checkpoint. A finished job also stores its rank in the order in which jobs finished. */
export type JobRow = ValueOf<typeof jobRow>;

/** The array is not frozen, because one frozen array makes every loop over attempts several times slower. */
const NO_ATTEMPTS: readonly AttemptEntry[] = [];

/** The fields of a spec other than its task. */
export type JobTerms = Omit<JobSpec, 'task'>;

/**
 * The mutable form of a job, used inside the state machine. Queries return an immutable {@link JobRecord} instead. A
 * waiting job usually has no such object until `JobStore` makes one.
 */
export class JobEntry implements Summed {
  state: JobState = 'waiting';
  revision = 0;
  /** Why the job is waiting, or undefined if it is not waiting. */
  waitReason: WaitReason | undefined = undefined;
  waitsUntilMs = 0;
  /** The job's most recent attempts, oldest first. Jobs without attempts share one empty array. */
  attempts: readonly AttemptEntry[] = NO_ATTEMPTS;
  lostAttempts = 0;
  drainedAttempts = 0;
  failedAttempts = 0;
  snoozedAttempts = 0;
  polling: PollProgress | undefined = undefined;
  keptForMs: number | undefined = undefined;
  postponedMs = 0;
  /** Change it with `JobTable.setOvertakenBy`. */
  overtakenBy: JobId | undefined = undefined;
  /** When the job was last retried manually, or 0 if never. */
  retriedAtMs = 0;
  /** Also true during a clean-up after a failure. Ask for the job's phase instead of reading this. */
  cancelRequested = false;
  cancelReason = '';
  /** True if the job was asked to stop without a grace period. */
  terminated = false;
  finishedAtMs: number | undefined = undefined;
  /**
   * The job's rank in the order in which jobs finished, or 0 while it is unfinished. When finished jobs have to be
   * removed from memory, the lowest rank goes first.
   */
  finishedOrder = 0;
  /** The child jobs of a workflow, an array or a broadcast. Undefined for other jobs. */
  parts: ChildrenEntry | undefined = undefined;
  /** The signal that ended a `wait` step. */
  signal: Signal | undefined = undefined;
  /** The durable steps and waits of the job's handler. Change it with `replaceJournal`. */
  journal: Journal | undefined = undefined;

  handle = NO_HANDLE;
  /** When the job's timer is due, or undefined if none is set. See `JobTimers`. */
  dueMs: number | undefined = undefined;
  summedA = 0;
  summedB = 0;
  /** True if the job has changed since its contribution to the state hash was computed. */
  isChanged = false;
  /** True if this object was made from a packed job, and has not changed since. */
  isPacked = false;
  /** The values whose counts of uses include this job. See `ValueUses`. */
  countedValues: readonly ValueRef[] = NO_VALUES;
  /** The job's spec without its task. Unlike `spec`, this never has to decode a payload. Change it with `redefine`. */
  terms: JobTerms;
  /** For a job that a schedule submitted: that schedule, and the time for which the run was scheduled. */
  firing: Firing | undefined;
  part: ChildPlace | undefined;
  calledBy: CalledBy | undefined;
  /**
   * Who submitted this job, and from which job file. Jobs that this job creates, such as its children, inherit these
   * values.
   */
  submittedBy: Pick<JobOrigin, 'principal' | 'source'>;
  /** The job's spec. It lacks its payload while `packedPayload` is set. */
  private decodedSpec: JobSpec;
  private specClassKey: string;
  private packedPayload: ByteRange | undefined = undefined;
  private mintedId: JobId | undefined = undefined;

  constructor(
    private readonly groupId: number,
    readonly slot: number,
    readonly index: number,
    { spec, classKey }: ClassifiedSpec,
    readonly submittedAtMs: number,
    origin: JobOrigin,
  ) {
    this.terms = spec;
    this.firing = origin.firing;
    this.part = origin.part;
    this.calledBy = origin.calledBy;
    this.submittedBy = origin;
    this.decodedSpec = spec;
    this.specClassKey = classKey;
  }

  /**
   * Rebuilds a job from its stored checkpoint row, as produced by `toRow`. The caller must check that the row is
   * consistent.
   */
  static of(
    row: JobRow,
    groupId: number,
    slot: number,
    index: number,
    shared: ClassifiedSpec,
    origin: JobOrigin,
  ): JobEntry {
    const job = new JobEntry(groupId, slot, index, shared, row.submittedAtMs, origin);
    job.part = row.part;
    job.calledBy = row.calledBy;
    if (row.parts !== undefined) job.parts = new ChildrenEntry(shared.spec, row.parts);
    job.state = row.state;
    job.revision = row.revision;
    job.finishedAtMs = row.finishedAtMs;
    job.finishedOrder = row.finishedOrder ?? 0;
    job.cancelRequested = row.cancelRequested;
    job.cancelReason = row.cancelReason;
    job.terminated = row.terminated === true;
    job.lostAttempts = row.lostAttempts;
    job.drainedAttempts = row.drainedAttempts;
    job.failedAttempts = row.failedAttempts ?? 0;
    job.waitReason = row.waitReason;
    job.waitsUntilMs = row.waitsUntilMs ?? 0;
    job.retriedAtMs = row.retriedAtMs ?? 0;
    job.signal = row.signal;
    job.snoozedAttempts = row.snoozedAttempts ?? 0;
    job.polling = row.polling;
    job.keptForMs = row.keptForMs;
    job.postponedMs = row.postponedMs ?? 0;
    job.overtakenBy = row.overtakenBy;
    job.journal = row.journal;
    if (row.attempts.length > 0) job.attempts = row.attempts.map((attempt) => AttemptEntry.of(attempt));
    return job;
  }

  /** The job's spec, except for a payload that is still in its pack. Unlike `spec`, this never decodes a payload. */
  get specWithoutPackedPayload(): JobSpec {
    return this.decodedSpec;
  }

  /** The size of the payload that `specWithoutPackedPayload` lacks, or 0. */
  get packedPayloadBytes(): number {
    return this.packedPayload === undefined ? 0 : this.packedPayload.end - this.packedPayload.start;
  }

  get spec(): JobSpec {
    if (this.packedPayload !== undefined) this.spec = withPayload(this.decodedSpec, encodeBase64(this.packedPayload));
    return this.decodedSpec;
  }

  set spec(spec: JobSpec) {
    this.terms = spec;
    this.decodedSpec = spec;
    this.packedPayload = undefined;
  }

  /** Encodes the job's queue and what it requires of a worker. The planner groups jobs by this key. */
  get classKey(): string {
    const features = featuresOfJournal(this.journal);
    if (features === undefined) return this.specClassKey;
    return `${this.specClassKey} with ${features === 'journals' ? 'journal' : features}`;
  }

  /** Replaces the job's spec, and optionally the record of who submitted it. Call it through `redefineJob`. */
  redefine({ spec, classKey }: ClassifiedSpec, origin?: JobOrigin): void {
    this.spec = spec;
    this.specClassKey = classKey;
    if (origin === undefined) return;
    this.firing = origin.firing;
    this.part = origin.part;
    this.calledBy = origin.calledBy;
    this.submittedBy = origin;
  }

  /** Sets `deadlineFromMs` in the firing of a run. The caller then records the change in the job table. */
  countDeadlineFrom(deadlineFromMs: number): void {
    this.firing &&= { ...this.firing, deadlineFromMs };
  }

  /** Sets `repairSlot` if the job is a run of a repair. The caller then records the change in the job table. */
  renewRepairSlot(repairSlot: number): void {
    if (this.firing?.repairSlot !== undefined) this.firing = { ...this.firing, repairSlot };
  }

  /** Sets `awaited` in the place of a step. The caller then records the change in the job table. */
  setAwaited(awaited: AwaitedRun): void {
    this.part &&= { ...this.part, awaited };
  }

  /** Makes a called job report to another job of its caller. Record the change in the job table afterwards. */
  setCaller(jobId: JobId): void {
    this.calledBy &&= { ...this.calledBy, jobId };
  }

  /** Records that this object was made from a packed job, whose spec lacks `payload`. */
  markPacked(payload: ByteRange | undefined): void {
    this.isPacked = true;
    this.packedPayload = payload;
  }

  markChanged(): void {
    this.isPacked = false;
    this.isChanged = true;
  }

  get jobId(): JobId {
    this.mintedId ??= mintJobId(this.groupId, this.slot, this.index);
    return this.mintedId;
  }

  /**
   * True if this finished job doesn't need to be stored in the job history. That is the case for a task of a very large
   * array that succeeded on its first attempt with no output, result or journal. The array's own record already shows
   * that the task succeeded.
   */
  get leavesNoRecord(): boolean {
    if (this.part?.quiet === undefined || hasEntries(this.journal) || this.journal?.mailbox) return false;
    const end = this.attempts[0]?.attempt === 1 ? this.attempts[0].end : undefined;
    if (end?.outcome !== 'succeeded' || (end.resultRef ?? end.outputs ?? end.progressValue) !== undefined) return false;
    return end.result === '' && end.stdoutTail === '' && end.stderrTail === '';
  }

  /** The total length of all strings in the job's record, in UTF-16 units. */
  get textUnits(): number {
    const counter = new TextCounter();
    jobRecord.mix(counter, this.toRecord());
    return counter.textUnits;
  }

  /** The job's current attempt, or undefined if the job has no attempt in progress. */
  get activeAttempt(): AttemptEntry | undefined {
    const last = this.attempts.at(-1);
    return last !== undefined && last.isActive ? last : undefined;
  }

  get lastAttemptNumber(): number {
    return this.attempts.at(-1)?.attempt ?? this.part?.previous?.lastAttempt ?? 0;
  }

  get priority(): number {
    return this.terms.priority ?? 0;
  }

  /**
   * The deadline by which a worker must start the job, or else the job expires. Undefined for a job that has no such
   * deadline, has already started, was retried manually, or waits for a stopped handler.
   */
  get expiryMs(): number | undefined {
    const { terms } = this;
    if (terms.expiresAtMs === undefined && terms.scheduleToStartTimeoutMs === undefined) return undefined;
    if (this.retriedAtMs > 0 || this.waitReason === 'stoppedHandler') return undefined;
    for (const attempt of this.attempts) if (attempt.startedAtMs !== undefined) return undefined;
    // The attempt that wrote the journal may no longer be among the kept ones.
    if (this.attempts.length > 0 && hasEntries(this.journal)) return undefined;
    if ((this.journal?.restarts ?? this.journal?.cleanUp) !== undefined) return undefined;
    const deadlineFromMs = this.firing?.deadlineFromMs;
    if (deadlineFromMs !== undefined && this.waitReason === 'overlap') return terms.expiresAtMs;
    return (expiryMs(terms, this.submittedAtMs, deadlineFromMs) as number) + this.postponedMs;
  }

  /**
   * When this job's next timer is due, or undefined if it has none. For a job that hasn't started, that is the end of
   * its wait or its expiry time. For a running workflow or array, it is the next time that its child jobs need
   * attention. A job that cleans up is due at its deadline at the latest.
   */
  get nextDueMs(): number | undefined {
    const cleanUp = this.journal?.cleanUp;
    if (cleanUp?.state === 'running') {
      if (cleanUp.awaitsCalledJobs || awaitsKeyToCleanUp(this)) return undefined;
      const dueMs = Math.min(cleanUpEndMs(cleanUp), cleanUp.awaitsHandlersUntilMs ?? Infinity);
      return Math.min(dueMs, this.waitsUntilMs || Infinity);
    }
    if (this.state !== 'waiting' && this.state !== 'ready') return this.parts?.nextDueMs;
    const { endTime, canExpire } = waitProperties(this.waitReason);
    const expiry = canExpire ? this.expiryMs : undefined;
    if (endTime === 'never' || this.waitsUntilMs === 0) return expiry;
    return expiry === undefined ? this.waitsUntilMs : Math.min(expiry, this.waitsUntilMs);
  }

  /** Appends an attempt. If the job already has `maxKept` attempts, removes the oldest one and returns it. */
  addAttempt(attempt: AttemptEntry, maxKept: number): AttemptEntry | undefined {
    const forgotten = this.attempts.length < maxKept ? undefined : this.attempts[0];
    this.attempts = this.attempts.length === 0 ? [attempt] : [...this.attempts.slice(-(maxKept - 1)), attempt];
    return forgotten;
  }

  toRecord(): JobRecord {
    const record: { -readonly [Field in keyof JobRecord]: JobRecord[Field] } = {
      jobId: this.jobId,
      spec: this.spec,
      state: this.state,
      revision: this.revision,
      submittedAtMs: this.submittedAtMs,
      finishedAtMs: this.finishedAtMs,
      cancelRequested: this.cancelRequested,
      cancelReason: this.cancelReason,
      lostAttempts: this.lostAttempts,
      drainedAttempts: this.drainedAttempts,
      principal: this.submittedBy.principal,
      attempts: this.attempts.map((attempt) => attempt.toRecord()),
    };
    if (this.failedAttempts > 0) record.failedAttempts = this.failedAttempts;
    if (this.waitReason !== undefined) {
      record.waitReason = this.waitReason;
      record.waitsUntilMs = this.waitsUntilMs;
    }
    if (this.retriedAtMs > 0) record.retriedAtMs = this.retriedAtMs;
    if (this.firing !== undefined) record.firing = this.firing;
    if (this.terminated) record.terminated = true;
    if (this.submittedBy.source !== undefined) record.source = this.submittedBy.source;
    if (this.part !== undefined) record.part = this.part;
    if (this.parts !== undefined) record.parts = this.parts.toRecord();
    if (this.signal !== undefined) record.signal = this.signal;
    if (this.snoozedAttempts > 0) record.snoozedAttempts = this.snoozedAttempts;
    if (this.polling !== undefined) record.polling = this.polling;
    if (this.journal !== undefined) record.journal = this.journal;
    if (this.calledBy !== undefined) record.calledBy = this.calledBy;
    if (this.keptForMs !== undefined) record.keptForMs = this.keptForMs;
    if (this.postponedMs > 0) record.postponedMs = this.postponedMs;
    if (this.overtakenBy !== undefined) record.overtakenBy = this.overtakenBy;
    return record;
  }

  toRow(): JobRow {
    const { finishedOrder } = this;
    return finishedOrder === 0 ? this.toRecord() : Object.assign(this.toRecord(), { finishedOrder });
  }
}

/**
 * Whether a job may be kept without an object. Workflows, arrays and their child jobs may not, because they refer to
 * each other's objects.
 */
export function isPackable({ state, part, parts }: JobRow | JobEntry): boolean {
  return (state === 'waiting' || state === 'ready') && part === undefined && parts === undefined;
}

export const JOB_ROWS: RowKind<JobEntry, JobRow> = {
  letter: 'j',
  shape: jobRow,
  valueOf: (job) => job.toRow(),
  // Keep pages small. A checkpoint stores jobs in pages, and a change to one job rewrites that job's whole page. The
  // jobs that change are usually scattered over many pages, so larger pages would mean more bytes written.
  rowsPerPage: 32,
};
