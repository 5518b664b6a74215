import { jobRecord } from '../job.js';
import type { Firing, JobId, JobRecord, JobSpec, JobState, WaitReason } from '../job.js';
import { mintJobId } from '../job-id.js';
import { expiryMs } from '../job-times.js';
import { ChildrenEntry } from '../../workflows/children-entry.js';
import type { ChildPlace } from '../../workflows/records.js';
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

const { source, part, parts, ...releasedFields } = jobRecord.fields;
// The order of fields is that on the disk.
const jobRow = record({ ...releasedFields, finishedOrder: optional(count), source, part, parts });
/** What of a job is replicated: its record, and its place in the order of finishing, if it has one. */
export type JobRow = ValueOf<typeof jobRow>;

const NO_ATTEMPTS: readonly AttemptEntry[] = Object.freeze([]);

/** What a job has behind it. Most of those that wait have nothing, and a million of them are what memory is made for. */
interface JobPast {
  finishedAtMs: number | undefined;
  finishedOrder: number;
  cancelReason: string;
  lostAttempts: number;
  drainedAttempts: number;
  failedAttempts: number;
  retriedAtMs: number;
  parts: ChildrenEntry | undefined;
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

/** A job as the state machine changes it; readers get a {@link JobRecord}, which never changes after. */
export class JobEntry extends Row implements Timed {
  state: JobState = 'waiting';
  revision = 0;
  /** Set while the job waits, with the time until when. */
  waitReason: WaitReason | undefined = undefined;
  waitsUntilMs = 0;
  dueMs = 0;
  timerPlace = -1;
  /** Shared by all jobs that have no past. */
  private past: JobPast = NO_PAST;
  /** Oldest first; shared while empty. */
  attempts: readonly AttemptEntry[] = NO_ATTEMPTS;

  /** Its spec without task and labels: cheap to read, even while those are packed. */
  terms: JobTerms;
  /** Undefined: `terms` is the whole spec. */
  private packed: SpecPack | undefined = undefined;
  private placeInPack = 0;
  /** Jobs with equal keys need the same of a worker. */
  classKey: string;

  constructor(
    private readonly groupId: number,
    readonly slot: number,
    readonly index: number,
    { spec, classKey, isPackable }: SharedSpec,
    readonly submittedAtMs: number,
    private readonly origin: JobOrigin,
  ) {
    super();
    this.terms = spec;
    this.classKey = classKey;
    this.setFlag(PACKABLE, isPackable);
  }

  /** As `toRow` had it. That what it says goes together is for the caller to see. */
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
    if (row.attempts.length > 0) job.attempts = row.attempts.map((attempt) => AttemptEntry.of(attempt));
    return job;
  }

  /** While it is packed, each reading makes it anew. */
  get spec(): JobSpec {
    const { terms, packed } = this;
    return packed === undefined ? (terms as JobSpec) : { ...terms, ...packed.at(this.placeInPack) };
  }

  /** As it is given: it won't be packed. */
  set spec(spec: JobSpec) {
    this.terms = spec;
    this.packed = undefined;
    this.setFlag(PACKABLE, false);
  }

  get isPacked(): boolean {
    return this.packed !== undefined;
  }

  /** Parents and their parts are read all the time, and so are jobs that have begun. */
  get isPackable(): boolean {
    const waits = this.state === 'waiting' || this.state === 'ready';
    return this.hasFlag(PACKABLE) && waits && this.parts === undefined && this.part === undefined;
  }

  /** The same spec, in less room. */
  pack(terms: JobTerms, pack: SpecPack, place: number): void {
    this.terms = terms;
    this.packed = pack;
    this.placeInPack = place;
  }

  /** For good. */
  unpack(): void {
    const { spec } = this;
    this.spec = spec;
  }

  /** Made when it is asked for: of a million jobs that wait, their ids would take 40 MB. */
  get jobId(): JobId {
    return mintJobId(this.groupId, this.slot, this.index);
  }

  /** Of the schedule that submitted it. */
  get firing(): Firing | undefined {
    return this.origin.firing;
  }

  /** Of a job that this one submits. */
  get submittedBy(): Pick<JobOrigin, 'principal' | 'source'> {
    return this.origin;
  }

  get part(): ChildPlace | undefined {
    return this.origin.part;
  }

  /** There for a workflow, an array or a broadcast. */
  get parts(): ChildrenEntry | undefined {
    return this.past.parts;
  }

  set parts(value: ChildrenEntry | undefined) {
    this.setPast('parts', value);
  }

  /** A quiet part whose first attempt succeeded without output or result: its parent says all that there is to say. */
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

  /** It was told to end without grace. */
  get terminated(): boolean {
    return this.hasFlag(TERMINATED);
  }

  set terminated(value: boolean) {
    this.setFlag(TERMINATED, value);
  }

  /** Ready, but not to be assigned while others of its key are; follows from those. */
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

  /** Place in the order of finishing, which decides who retires first; 0 before. */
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

  /** When it was last retried by hand; 0: never. */
  get retriedAtMs(): number {
    return this.past.retriedAtMs;
  }

  set retriedAtMs(value: number) {
    this.setPast('retriedAtMs', value);
  }

  private setPast<Field extends keyof JobPast>(field: Field, value: JobPast[Field]): void {
    if (this.past[field] === value) return;
    if (this.past === NO_PAST) this.past = { ...NO_PAST };
    this.past[field] = value;
  }

  /** UTF-16 units of all texts in its record. Reads all of them. */
  get textUnits(): number {
    const lanes = new HashLanes().begin(0);
    jobRecord.mix(lanes, this.toRecord());
    return lanes.textUnits;
  }

  /** The last attempt while it has not ended. */
  get activeAttempt(): AttemptEntry | undefined {
    const last = this.attempts.at(-1);
    return last !== undefined && last.isActive ? last : undefined;
  }

  get lastAttemptNumber(): number {
    return this.attempts.at(-1)?.attempt ?? 0;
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

  /** When it expires unless a worker has started it; undefined: never, or no more. */
  get expiryMs(): number | undefined {
    const { terms } = this;
    if (terms.expiresAtMs === undefined && terms.scheduleToStartTimeoutMs === undefined) return undefined;
    if (this.retriedAtMs > 0) return undefined;
    for (const attempt of this.attempts) if (attempt.startedAtMs !== undefined) return undefined;
    return expiryMs(terms, this.submittedAtMs);
  }

  /** When something happens to it unless something else does before; undefined: it waits for no time. */
  get nextDueMs(): number | undefined {
    if (this.state !== 'waiting' && this.state !== 'ready') return this.parts?.nextDueMs;
    const expiry = this.expiryMs;
    if (this.waitReason === undefined || this.waitReason === 'overlap') return expiry;
    return expiry === undefined ? this.waitsUntilMs : Math.min(expiry, this.waitsUntilMs);
  }

  /** Gives the attempt that is no longer kept, if there is one. */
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
    return record;
  }

  toRow(): JobRow {
    return this.finishedOrder === 0 ? this.toRecord() : { ...this.toRecord(), finishedOrder: this.finishedOrder };
  }
}

export const JOB_ROWS: RowKind<JobEntry, JobRow> = {
  letter: 'j',
  shape: jobRow,
  valueOf: (job) => job.toRow(),
  // Jobs that wait for long change in any order: each such change writes its page anew.
  rowsPerPage: 32,
};
