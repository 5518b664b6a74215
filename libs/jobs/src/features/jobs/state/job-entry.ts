import { jobRecord } from '../job.js';
import type { Firing, JobId, JobRecord, JobSpec, JobState, WaitReason } from '../job.js';
import { mintJobId } from '../job-id.js';
import { expiryMs } from '../job-times.js';
import { ChildrenEntry } from '../../workflows/children-entry.js';
import type { ChildPlace } from '../../workflows/records.js';
import type { Signal } from '../../signals/records.js';
import { HashLanes } from '../../../record-declarations/hash-lanes.js';
import { count, optional } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { AttemptEntry } from './attempt-entry.js';
import type { JobOrigin } from './job-origins.js';
import { FIRST_FREE_FLAG, Row } from '../../../checkpoints/rows.js';
import type { RowKind } from '../../../checkpoints/rows.js';
import type { SharedSpec } from './shared-specs.js';
import type { JobTerms, SpecPack } from './spec-packer.js';
import type { Timed } from '../../../collections/timer-index.js';

const { source, part, parts, signal, snoozedAttempts, ...releasedFields } = jobRecord.fields;
// The order of these fields is the order on disk.
const jobRow = record({
  ...releasedFields,
  finishedOrder: optional(count),
  source,
  part,
  parts,
  signal,
  snoozedAttempts,
});
/** A job as it is stored in a checkpoint. A finished job also stores its rank in the order in which jobs finished. */
export type JobRow = ValueOf<typeof jobRow>;

const NO_ATTEMPTS: readonly AttemptEntry[] = Object.freeze([]);

/**
 * The fields of a job that usually keep their default values until the job runs. They are in a separate object so that
 * all jobs with the defaults can share one instance, which saves memory.
 */
interface JobPast {
  finishedAtMs: number | undefined;
  finishedOrder: number;
  cancelReason: string;
  lostAttempts: number;
  drainedAttempts: number;
  failedAttempts: number;
  retriedAtMs: number;
  parts: ChildrenEntry | undefined;
  /** Only `wait` steps have this property, so that it takes no memory in other jobs. */
  signal?: Signal | undefined;
  /** Only jobs that have snoozed have this property. */
  snoozedAttempts?: number | undefined;
}

const NO_PAST: JobPast = Object.freeze({
  finishedAtMs: undefined,
  finishedOrder: 0,
  cancelReason: '',
  lostAttempts: 0,
  drainedAttempts: 0,
  failedAttempts: 0,
  retriedAtMs: 0,
  parts: undefined,
});

const CANCEL_REQUESTED = FIRST_FREE_FLAG;
const TERMINATED = 2 * FIRST_FREE_FLAG;
const PARKED = 4 * FIRST_FREE_FLAG;
const PACKABLE = 8 * FIRST_FREE_FLAG;

/** The mutable form of a job, used inside the state machine. Queries return an immutable {@link JobRecord} instead. */
export class JobEntry extends Row implements Timed {
  state: JobState = 'waiting';
  revision = 0;
  /** Why the job is waiting, or undefined if it is not waiting. */
  waitReason: WaitReason | undefined = undefined;
  waitsUntilMs = 0;
  dueMs = 0;
  timerPlace = -1;
  /**
   * Holds the fields that usually keep their default values until the job runs. To save memory, all jobs with only
   * default values share one object, `NO_PAST`. A job gets its own object when one of the fields is set.
   */
  private past: JobPast = NO_PAST;
  /** The job's most recent attempts, oldest first. Jobs without attempts share one empty array. */
  attempts: readonly AttemptEntry[] = NO_ATTEMPTS;

  /**
   * The job's spec without its task and labels. These fields are always cheap to read. The task and labels, in
   * contrast, may be serialized to save memory.
   */
  terms: JobTerms;
  /** Holds the spec's task and labels in serialized form, to save memory. Undefined if they are not serialized. */
  private packed: SpecPack | undefined = undefined;
  private placeInPack = 0;
  /** Encodes the job's queue and what it requires of a worker. The planner groups jobs by this key. */
  classKey: string;

  constructor(
    private readonly groupId: number,
    readonly slot: number,
    readonly index: number,
    { spec, classKey, isPackable }: SharedSpec,
    readonly submittedAtMs: number,
    private origin: JobOrigin,
  ) {
    super();
    this.terms = spec;
    this.classKey = classKey;
    this.setFlag(PACKABLE, isPackable);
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
    shared: SharedSpec,
    origin: JobOrigin,
  ): JobEntry {
    const job = new JobEntry(
      groupId,
      slot,
      index,
      shared,
      row.submittedAtMs,
      row.part === undefined ? origin : { ...origin, part: row.part },
    );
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
    if (row.attempts.length > 0) job.attempts = row.attempts.map((attempt) => AttemptEntry.of(attempt));
    return job;
  }

  /** The full spec. If it is stored in serialized form to save memory, each read builds a new object. */
  get spec(): JobSpec {
    const { terms, packed } = this;
    return packed === undefined ? (terms as JobSpec) : Object.assign({}, terms, packed.at(this.placeInPack));
  }

  /** Replaces the spec. The new spec is always kept as an object, never serialized to save memory. */
  set spec(spec: JobSpec) {
    this.terms = spec;
    this.packed = undefined;
    this.setFlag(PACKABLE, false);
  }

  /** Replaces the job's definition, and the record of who submitted it. */
  redefine({ spec, classKey }: SharedSpec, origin: JobOrigin): void {
    this.spec = spec;
    this.classKey = classKey;
    this.origin = origin;
  }

  get isPacked(): boolean {
    return this.packed !== undefined;
  }

  /**
   * Whether the job's spec may be kept in serialized form to save memory. A serialized spec must be decoded on every
   * read, so this is false where reads are frequent: for workflows, arrays, their child jobs and started jobs.
   */
  get isPackable(): boolean {
    const waits = this.state === 'waiting' || this.state === 'ready';
    return this.hasFlag(PACKABLE) && waits && this.parts === undefined && this.part === undefined;
  }

  /** Switches the spec to its serialized form, which takes less memory. */
  pack(terms: JobTerms, pack: SpecPack, place: number): void {
    this.terms = terms;
    this.packed = pack;
    this.placeInPack = place;
  }

  /** If the job's spec was serialized to save memory, decodes it and keeps it as an object from now on. */
  unpack(): void {
    const { spec } = this;
    this.spec = spec;
  }

  /** The job's id. It is computed on each read, because storing the ids of a million waiting jobs would take 40 MB. */
  get jobId(): JobId {
    return mintJobId(this.groupId, this.slot, this.index);
  }

  /** For a job that a schedule submitted: that schedule, and the time for which the run was scheduled. */
  get firing(): Firing | undefined {
    return this.origin.firing;
  }

  /**
   * Who submitted this job, and from which job file. Jobs that this job creates, such as its children, inherit these
   * values.
   */
  get submittedBy(): Pick<JobOrigin, 'principal' | 'source'> {
    return this.origin;
  }

  get part(): ChildPlace | undefined {
    return this.origin.part;
  }

  /**
   * Tracks this job's child jobs. Only a workflow, an array job or a broadcast job has children; for others it is
   * undefined.
   */
  get parts(): ChildrenEntry | undefined {
    return this.past.parts;
  }

  set parts(value: ChildrenEntry | undefined) {
    this.setPast('parts', value);
  }

  /**
   * True if this finished job doesn't need to be stored in the job history. That is the case for a task of a very large
   * array that succeeded on its first attempt with no output and no result. The array's own record already shows that
   * the task succeeded.
   */
  get leavesNoRecord(): boolean {
    const end = this.part?.quiet && this.attempts[0]?.attempt === 1 ? this.attempts[0].end : undefined;
    return end?.outcome === 'succeeded' && end.result === '' && end.stdoutTail === '' && end.stderrTail === '';
  }

  get cancelRequested(): boolean {
    return this.hasFlag(CANCEL_REQUESTED);
  }

  set cancelRequested(value: boolean) {
    this.setFlag(CANCEL_REQUESTED, value);
  }

  /** True if the job was asked to stop without a grace period. */
  get terminated(): boolean {
    return this.hasFlag(TERMINATED);
  }

  set terminated(value: boolean) {
    this.setFlag(TERMINATED, value);
  }

  /** True if the job is ready but can't be assigned, because other jobs use up a limit for its `limitKey`. */
  get parked(): boolean {
    return this.hasFlag(PARKED);
  }

  set parked(value: boolean) {
    this.setFlag(PARKED, value);
  }

  get finishedAtMs(): number | undefined {
    return this.past.finishedAtMs;
  }

  set finishedAtMs(value: number | undefined) {
    this.setPast('finishedAtMs', value);
  }

  /**
   * The job's rank in the order in which jobs finished, or 0 while it is unfinished. When finished jobs have to be
   * removed from memory, the lowest rank goes first.
   */
  get finishedOrder(): number {
    return this.past.finishedOrder;
  }

  set finishedOrder(value: number) {
    this.setPast('finishedOrder', value);
  }

  get cancelReason(): string {
    return this.past.cancelReason;
  }

  set cancelReason(value: string) {
    this.setPast('cancelReason', value);
  }

  get lostAttempts(): number {
    return this.past.lostAttempts;
  }

  set lostAttempts(value: number) {
    this.setPast('lostAttempts', value);
  }

  get drainedAttempts(): number {
    return this.past.drainedAttempts;
  }

  set drainedAttempts(value: number) {
    this.setPast('drainedAttempts', value);
  }

  get failedAttempts(): number {
    return this.past.failedAttempts;
  }

  set failedAttempts(value: number) {
    this.setPast('failedAttempts', value);
  }

  get snoozedAttempts(): number {
    return this.past.snoozedAttempts ?? 0;
  }

  set snoozedAttempts(value: number) {
    this.setPast('snoozedAttempts', value === 0 ? undefined : value);
  }

  /** When the job was last retried manually, or 0 if never. */
  get retriedAtMs(): number {
    return this.past.retriedAtMs;
  }

  set retriedAtMs(value: number) {
    this.setPast('retriedAtMs', value);
  }

  /** The signal that ended a `wait` step. */
  get signal(): Signal | undefined {
    return this.past.signal;
  }

  set signal(value: Signal | undefined) {
    this.setPast('signal', value);
  }

  private setPast<Field extends keyof JobPast>(field: Field, value: JobPast[Field]): void {
    if (this.past[field] === value) return;
    if (this.past === NO_PAST) this.past = { ...NO_PAST };
    this.past[field] = value;
  }

  /** The total length of all strings in the job's record, in UTF-16 units. Computing it reads every string. */
  get textUnits(): number {
    const lanes = new HashLanes().begin(0);
    jobRecord.mix(lanes, this.toRecord());
    return lanes.textUnits;
  }

  /** The job's current attempt, or undefined if the job has no attempt in progress. */
  get activeAttempt(): AttemptEntry | undefined {
    const last = this.attempts.at(-1);
    return last !== undefined && last.isActive ? last : undefined;
  }

  get lastAttemptNumber(): number {
    return this.attempts.at(-1)?.attempt ?? this.part?.previous?.lastAttempt ?? 0;
  }

  get timerKind(): 'job' {
    return 'job';
  }

  firesBefore(other: JobEntry): boolean {
    return this.slot < other.slot || (this.slot === other.slot && this.index < other.index);
  }

  get priority(): number {
    return this.terms.priority ?? 0;
  }

  /**
   * The deadline by which a worker must start the job, or else the job expires. Undefined for a job that has no such
   * deadline, has already started, or was retried manually.
   */
  get expiryMs(): number | undefined {
    const { terms } = this;
    if (terms.expiresAtMs === undefined && terms.scheduleToStartTimeoutMs === undefined) return undefined;
    if (this.retriedAtMs > 0) return undefined;
    for (const attempt of this.attempts) if (attempt.startedAtMs !== undefined) return undefined;
    return expiryMs(terms, this.submittedAtMs);
  }

  /**
   * When this job's next timer is due, or undefined if it has none. For a job that hasn't started, that is the end of
   * its wait or its expiry time. For a running workflow or array, it is the next time that its child jobs need
   * attention.
   */
  get nextDueMs(): number | undefined {
    if (this.state !== 'waiting' && this.state !== 'ready') return this.parts?.nextDueMs;
    if (this.waitReason === 'signal') return this.waitsUntilMs || undefined;
    const expiry = this.expiryMs;
    if (this.waitReason === undefined || this.waitReason === 'overlap' || this.waitReason === 'uniqueKey')
      return expiry;
    return expiry === undefined ? this.waitsUntilMs : Math.min(expiry, this.waitsUntilMs);
  }

  /** Appends an attempt. If the job already has `maxKept` attempts, removes the oldest one and returns it. */
  addAttempt(attempt: AttemptEntry, maxKept: number): AttemptEntry | undefined {
    const forgotten = this.attempts.length < maxKept ? undefined : this.attempts[0];
    this.attempts = [...this.attempts.slice(-(maxKept - 1)), attempt];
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
      principal: this.origin.principal,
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
    if (this.origin.source !== undefined) record.source = this.origin.source;
    if (this.part !== undefined) record.part = this.part;
    if (this.parts !== undefined) record.parts = this.parts.toRecord();
    if (this.signal !== undefined) record.signal = this.signal;
    if (this.snoozedAttempts > 0) record.snoozedAttempts = this.snoozedAttempts;
    return record;
  }

  toRow(): JobRow {
    const { finishedOrder } = this;
    return finishedOrder === 0 ? this.toRecord() : Object.assign(this.toRecord(), { finishedOrder });
  }
}

export const JOB_ROWS: RowKind<JobEntry, JobRow> = {
  letter: 'j',
  shape: jobRow,
  valueOf: (job) => job.toRow(),
  // Keep pages small. A checkpoint stores jobs in pages, and a change to one job rewrites that job's whole page. The
  // jobs that change are usually scattered over many pages, so larger pages would mean more bytes written.
  rowsPerPage: 32,
};
