import { parseJobId } from '@synod/jobs';
import type { CancelJob, ChangeJob, JobFilter, JobRecord, JobSpec, RetryJob, SubmitJobs } from '@synod/jobs';
import { JOBS_TOO_LARGE, JOURNAL_NAME_MAX_CHARACTERS } from '@synod/wire';
import type {
  WireCancelJobRequest,
  WireChangeJobRequest,
  WireGetJobLogsRequest,
  WireJobSpec,
  WireListJobsRequest,
  WireDeleteJobRequest,
  WireResubmitJobRequest,
  WireRetryJobRequest,
  WireSubmitJobRequest,
  WireSubmitJobsRequest,
  WireWatchEventsRequest,
} from '@synod/wire';
import { jobViews } from '../enums.js';
import { readFilter, FILTER_VALUE_RULE } from './job-filter.js';
import { readSorting, refuseToken, sortedFilter } from './job-sorting.js';
import type { Sorting } from './job-sorting.js';
import { readClearOutput } from './clear-output.js';
import { ContextFreeHasher } from './inherited-keys.js';
import { readCorrection } from './payload-correction.js';
import { readSource } from '../specs/job-source.js';
import type { GivenSource } from '../specs/job-source.js';
import { cursorFromWire } from './cursor.js';
import type { EventPosition } from './cursor.js';
import { EVENT_TYPES } from './events.js';
import { CLUSTER_DEFAULTS, readJobSpec } from '../specs/job-spec.js';
import type { SpecDefaults } from '../specs/job-spec.js';
import {
  KEY_LIFETIME_MAX_MS,
  PAGE_DEFAULT_JOBS,
  PAGE_MAX_JOBS,
  DELAY_MAX_MS,
  PRIORITY_MAX,
  SUBMIT_MAX_JOBS,
  WATCH_MAX_JOBS,
  WATCH_MAX_TYPES,
} from '@synod/wire';
import { SUBMIT_MAX_BYTES } from '../limits.js';
import { specBytes, specBytesBound } from '../formats/spec-bytes.js';
import { IDEMPOTENCY_KEY_RULE, JOB_ID_RULE, OUTPUT_CURSOR_RULE, QUEUE_RULE, REASON_RULE } from '../validation/rules.js';
import { shown, Violations } from '../validation/violations.js';
import { refuseRunWaits } from '../schedules/awaited-runs.js';
import { checkOptions } from '../specs/option-rules.js';
import { refuseAliases } from '../specs/aliases.js';

// The functions in this file validate JobService requests and convert them to commands and queries. For an invalid
// request, each throws one `invalidRequest` error that lists all invalid fields.

export function submitJobFromWire(
  request: Omit<WireSubmitJobRequest, keyof GivenSource> & GivenSource,
  defaults: SpecDefaults = CLUSTER_DEFAULTS,
): SubmitJobs {
  const violations = new Violations();
  const specs =
    request.spec === null || request.spec === undefined
      ? []
      : [readJobSpec(request.spec, 'spec', violations, defaults)];
  for (const spec of specs) refuseRunWaits(spec, 'spec', violations);
  if (specs.length === 0) violations.add('', 'spec', 'is missing: say what to run');
  const key = readKey(request, violations);
  const source = readSource(request, violations);
  violations.throwIfAny();
  const contextFree = new ContextFreeHasher();
  contextFree.add(specs[0] as JobSpec, request.spec as WireJobSpec);
  return { type: 'submitJobs', specs, ...key, ...source, ...contextFree.finish() };
}

/** A SubmitJobs request, or one message of a SubmitStream call. */
export type WireSubmissionChunk = Pick<WireSubmitJobsRequest, 'specs' | 'idempotencyKey'> & {
  readonly idempotencyKeyLifetimeMs?: string;
} & GivenSource;

export function submitJobsFromWire(
  request: WireSubmissionChunk,
  defaults: SpecDefaults = CLUSTER_DEFAULTS,
): SubmitJobs {
  const reader = new SubmissionReader(defaults);
  reader.add(request);
  return reader.finish();
}

/**
 * An invalid submission is read on, to list more of its problems, until the upper bound of its size reaches this. Invalid
 * specs can't be measured exactly.
 */
const INVALID_SUBMISSION_MAX_BYTES = 16 * SUBMIT_MAX_BYTES;

/**
 * Validates a job submission piece by piece, because validating ten thousand jobs at once would block the event loop
 * for too long. Call `add` with each chunk of the job specs, and then `finish`. Adding throws `invalidRequest` as
 * soon as the specs are too large, because what the steps of workflows inherit can multiply the size of a request.
 */
export class SubmissionReader {
  private readonly violations = new Violations();
  private readonly specs: JobSpec[] = [];
  private readonly contextFree = new ContextFreeHasher();
  /** The number of job specs received. Specs beyond the limit per submission are counted here, but not parsed. */
  private count = 0;
  /**
   * The exact encoded size in bytes of the job specs that have been measured so far. `measured` is the number of those
   * specs, and `boundBytes` is an upper bound on the size of the others.
   */
  private sizeBytes = 0;
  private measured = 0;
  private boundBytes = 0;
  private lastBoundBytes = 0;
  /**
   * The submission's idempotency key. A submission can arrive in several chunks. Any chunk may set this field,
   * `idempotencyKeyLifetimeMs`, `submitter` or `file`.
   */
  idempotencyKey = '';
  idempotencyKeyLifetimeMs = '0';
  submitter = '';
  file = '';

  constructor(private readonly defaults: SpecDefaults) {}

  /** Whether the submission has all the jobs that it may have. Further specs are only counted. */
  get isFull(): boolean {
    return this.count >= SUBMIT_MAX_JOBS;
  }

  add({ specs, idempotencyKey, idempotencyKeyLifetimeMs = '0', submitter, file }: WireSubmissionChunk): void {
    if (idempotencyKey !== '') this.idempotencyKey = idempotencyKey;
    this.submitter ||= submitter ?? '';
    this.file ||= file ?? '';
    if (idempotencyKeyLifetimeMs !== '0') this.idempotencyKeyLifetimeMs = idempotencyKeyLifetimeMs;
    for (const wire of specs) {
      this.count += 1;
      if (this.count > SUBMIT_MAX_JOBS) continue;
      const prefix = `specs[${this.count - 1}]`;
      const spec = readJobSpec(wire, prefix, this.violations, this.defaults);
      refuseRunWaits(spec, prefix, this.violations);
      this.take(spec);
      if (!this.violations.any) this.contextFree.add(spec, wire);
    }
  }

  /** Adds one more job with the same spec as the previous job. */
  addSame(): void {
    const last = this.specs.at(-1);
    this.count += 1;
    if (last === undefined || this.count > SUBMIT_MAX_JOBS) return;
    this.take(last);
    this.contextFree.addSame();
  }

  /**
   * Adds a job spec and tracks the submission's size. Measuring the exact size is slow, so this adds up a cheap upper
   * bound. Exact sizes are measured only when that bound exceeds the size limit.
   */
  private take(spec: JobSpec): void {
    if (spec !== this.specs.at(-1)) this.lastBoundBytes = specBytesBound(spec);
    this.specs.push(spec);
    this.boundBytes += this.lastBoundBytes;
    if (!this.violations.any) this.checkSize();
    else if (this.boundBytes > INVALID_SUBMISSION_MAX_BYTES) this.violations.throwIfAny();
  }

  private checkSize(): void {
    if (this.sizeBytes + this.boundBytes <= SUBMIT_MAX_BYTES) return;
    this.measure();
    if (this.sizeBytes <= SUBMIT_MAX_BYTES) return;
    const size = `take ${this.sizeBytes} bytes as stored, counting only the first ${this.measured}`;
    this.violations.add(
      '',
      'specs',
      `${size}; at most ${SUBMIT_MAX_BYTES} are allowed: submit them in parts`,
      JOBS_TOO_LARGE,
    );
    this.violations.throwIfAny();
  }

  private measure(): void {
    this.sizeBytes += bytesOf(this.specs.slice(this.measured));
    this.measured = this.specs.length;
    this.boundBytes = 0;
  }

  /**
   * Returns the command that submits all jobs read so far. Throws `invalidRequest`, listing every problem that was
   * found.
   */
  finish(): SubmitJobs {
    const { violations, specs, count } = this;
    if (count === 0) violations.add('', 'specs', 'is empty: give at least one');
    if (count > SUBMIT_MAX_JOBS) {
      const tooMany = new Violations();
      tooMany.add('', 'specs', `has ${count} jobs; at most ${SUBMIT_MAX_JOBS} are allowed: submit them in parts`);
      tooMany.throwIfAny();
    }
    const key = readKey(this, violations);
    const source = readSource(this, violations);
    violations.throwIfAny();
    return { type: 'submitJobs', specs, ...key, ...source, ...this.contextFree.finish() };
  }
}

/** Validates a request's idempotency key and the key's lifetime. */
export function readKey(
  request: { readonly idempotencyKey: string; readonly idempotencyKeyLifetimeMs?: string },
  violations: Violations,
): Pick<SubmitJobs, 'idempotencyKey' | 'idempotencyKeyLifetimeMs'> {
  const idempotencyKey = violations.text('', 'idempotency_key', request.idempotencyKey, IDEMPOTENCY_KEY_RULE);
  const field = 'idempotency_key_lifetime_ms';
  const lifetimeMs = violations.unsigned('', field, request.idempotencyKeyLifetimeMs);
  if (lifetimeMs === 0) return { idempotencyKey };
  if (lifetimeMs > KEY_LIFETIME_MAX_MS) {
    violations.add('', field, `must be at most ${KEY_LIFETIME_MAX_MS} ms, not ${lifetimeMs}`);
  }
  if (idempotencyKey === '') violations.add('', field, 'is given without idempotency_key: give the key, too');
  return { idempotencyKey, idempotencyKeyLifetimeMs: lifetimeMs };
}

/**
 * Returns how many bytes the job specs take when stored, including separators. To save time, a run of identical specs
 * is encoded only once.
 */
function bytesOf(specs: readonly JobSpec[]): number {
  let sum = 0;
  let bytes = 0;
  for (const [at, spec] of specs.entries()) {
    if (at === 0 || spec !== specs[at - 1]) bytes = specBytes(spec) + 1;
    sum += bytes;
  }
  return sum;
}

export function cancelJobFromWire(request: WireCancelJobRequest): CancelJob {
  const violations = new Violations();
  const jobId = violations.text('', 'job_id', request.jobId, JOB_ID_RULE);
  const reason = violations.text('', 'reason', request.reason, REASON_RULE);
  const ifRevision = readRevision(request.ifRevision, violations);
  violations.throwIfAny();
  return {
    type: 'cancelJob',
    jobId,
    reason,
    ...(ifRevision === undefined ? {} : { ifRevision }),
    ...(request.force && { force: true }),
  };
}

export function retryJobFromWire(
  request: Pick<WireRetryJobRequest, 'jobId' | 'ifRevision'> &
    Partial<Pick<WireRetryJobRequest, 'failedItemsOnly' | 'fromEntry' | 'fresh'>>,
): RetryJob {
  const violations = new Violations();
  const jobId = violations.text('', 'job_id', request.jobId, JOB_ID_RULE);
  const ifRevision = readRevision(request.ifRevision, violations);
  const { failedItemsOnly, fromEntry = '', fresh } = request;
  if ([...fromEntry].length > JOURNAL_NAME_MAX_CHARACTERS) {
    violations.add('', 'from_entry', `must have at most ${JOURNAL_NAME_MAX_CHARACTERS} characters`);
  }
  if (fromEntry !== '' && fresh) violations.add('', 'fresh', 'cannot be combined with from_entry');
  violations.throwIfAny();
  return {
    type: 'retryJob',
    jobId,
    ifRevision,
    ...(failedItemsOnly && { failedItemsOnly: true }),
    ...(fromEntry !== '' && { fromEntry }),
    ...(fresh && { fresh: true }),
  };
}

export function deleteJobFromWire(request: WireDeleteJobRequest): {
  readonly jobId: string;
  readonly ifRevision: number | undefined;
} {
  const violations = new Violations();
  const jobId = violations.text('', 'job_id', request.jobId, JOB_ID_RULE);
  const ifRevision = readRevision(request.ifRevision, violations);
  violations.throwIfAny();
  return { jobId, ifRevision };
}

/** Reads the corrected spec of a RetryJob request for `job`, and where that spec comes from. */
export function correctedSpecFromWire(
  wire: WireJobSpec,
  request: GivenSource,
  defaults: SpecDefaults,
  job?: Partial<Pick<JobRecord, 'firing' | 'spec'>>,
): Pick<RetryJob, 'source'> & { readonly spec: JobSpec } {
  const violations = new Violations();
  const spec = readJobSpec(wire, 'spec', violations, defaults);
  if (job?.spec?.task.kind === 'workflow' && !wire.workflow) {
    violations.add('', 'spec', 'must be a workflow: give all of its steps');
  }
  if (job?.firing !== undefined) {
    checkOptions('scheduled', spec, 'spec', violations);
    refuseAliases(spec, 'spec', violations);
  }
  if (job !== undefined && job.firing?.date === undefined) refuseRunWaits(spec, 'spec', violations);
  const source = readSource(request, violations);
  violations.throwIfAny();
  return { spec, ...source };
}

export function changeJobFromWire(request: WireChangeJobRequest): ChangeJob {
  const violations = new Violations();
  const jobId = violations.text('', 'job_id', request.jobId, JOB_ID_RULE);
  const ifRevision = readRevision(request.ifRevision, violations);
  const change = readChange(request, violations);
  const correction = readCorrection(request, violations);
  const releaseKey = violations.flag('', 'release_key', request.releaseKey);
  const changesMore = (change.priority ?? change.queue ?? change.delayMs ?? correction) !== undefined;
  const clearOutput = readClearOutput(request, violations);
  if (clearOutput && (releaseKey || changesMore))
    violations.add('', 'clear_output', 'excludes other changes: send it on its own');
  if (!releaseKey && !clearOutput && !changesMore)
    violations.add('', 'priority', 'is missing: give it, queue, delayMs or payload');
  if (releaseKey && changesMore) violations.add('', 'release_key', 'excludes other changes: send it on its own');
  violations.throwIfAny();
  return {
    type: 'changeJob',
    jobId,
    ifRevision,
    ...change,
    ...(correction && { correction }),
    ...(releaseKey && { releaseKey }),
    ...(clearOutput && { clearOutput }),
  };
}

/**
 * Converts a request to resubmit a job into a submit command. The command lacks its job specs, which the caller copies
 * from the original job.
 */
export function resubmitJobFromWire(request: WireResubmitJobRequest): Omit<SubmitJobs, 'specs'> {
  const violations = new Violations();
  const submission = {
    type: 'submitJobs',
    ...readKey(request, violations),
    ...readSource(request, violations),
  } as const;
  violations.throwIfAny();
  return submission;
}

export function readChange(
  request: Pick<WireChangeJobRequest, 'priority' | 'queue' | 'delayMs'>,
  violations: Violations,
): Pick<ChangeJob, 'priority' | 'queue' | 'delayMs'> {
  const range = { min: -PRIORITY_MAX, max: PRIORITY_MAX };
  const priority =
    request.priority === undefined ? undefined : violations.integer('', 'priority', request.priority, range);
  const queue = violations.text('', 'queue', request.queue, QUEUE_RULE);
  const delayMs = request.delayMs === undefined ? undefined : violations.unsigned('', 'delay_ms', request.delayMs);
  if ((delayMs ?? 0) > DELAY_MAX_MS) violations.add('', 'delay_ms', `must be at most ${DELAY_MAX_MS} ms`);
  return { priority, queue: queue === '' ? undefined : queue, ...(delayMs === undefined ? {} : { delayMs }) };
}

/** Reads the request's `if_revision` field. Returns undefined for 0, which means that any job revision is accepted. */
function readRevision(value: unknown, violations: Violations): number | undefined {
  const revision = violations.unsigned('', 'if_revision', value);
  return revision === 0 ? undefined : revision;
}

/** Validates and returns the job id of a request. */
export function jobIdFromWire(request: { readonly jobId: string }): string {
  const violations = new Violations();
  const jobId = violations.text('', 'job_id', request.jobId, JOB_ID_RULE);
  violations.throwIfAny();
  return jobId;
}

export interface ListJobsQuery {
  readonly filter: JobFilter;
  readonly limit: number;
  /** If true, each job is reduced to the fields that a table shows. */
  readonly summary: boolean;
  /** Set if only outdated runs are listed. That is no part of `filter`, because a job's record doesn't tell. */
  readonly outdated?: true;
  /** Set for a list that is not in the order of submission. Its cursor takes the place of `beforeJobId`. */
  readonly sorting?: Sorting;
  /**
   * Where the page starts. Normally it is a job id, and the list goes on after that job, in its order. When listing
   * the children of one job (`filter.parent`), it is the index of the child to continue from. Undefined for the first
   * page.
   */
  readonly beforeJobId: string | undefined;
}

export function listJobsFromWire(request: WireListJobsRequest): ListJobsQuery {
  const violations = new Violations();
  const limit = violations.integer('', 'page_size', request.pageSize, {
    min: 1,
    max: PAGE_MAX_JOBS,
    fallback: PAGE_DEFAULT_JOBS,
  });
  const selected: JobFilter = {
    ...readFilter(request, violations),
    ...(request.oldestFirst && { oldestFirst: true }),
    ...(typeof request.prioritized === 'boolean' && { prioritized: request.prioritized }),
    ...(request.kept && { kept: true }),
  };
  const sorting = readSorting(request, violations);
  const filter = sorting ? sortedFilter(selected, sorting.sort, violations) : selected;
  const before = sorting ? '' : request.pageToken;
  const parent = violations.text('', 'parent', request.parent, { ...JOB_ID_RULE, required: false });
  const isToken = parent === '' ? parseJobId(before) !== undefined : /^\d{1,7}$/.test(before);
  if (before !== '' && !isToken) refuseToken(violations);
  if (request.outdated && (parent !== '' || filter.childJobs || filter.awaitingSignal))
    violations.add('', 'outdated', 'selects whole runs: leave out parent, child_jobs and awaiting_signal');
  const summary = jobViews.fromWire(request.view) === 'summary';
  violations.throwIfAny();
  return {
    filter: parent === '' ? filter : { ...filter, parent },
    limit,
    summary,
    ...(request.outdated && { outdated: true }),
    ...(sorting && { sorting }),
    beforeJobId: before === '' ? undefined : before,
  };
}

/** The token for the next page of a listing. It is empty after the last page. */
export function pageTokenToWire(lastJobId: string | undefined): string {
  return lastJobId ?? '';
}

export interface WatchEventsQuery {
  /** The position in the event stream after which to start. If undefined, only new events are streamed. */
  readonly after: EventPosition | undefined;
  /** The ids of the jobs whose events are streamed. An empty set means all jobs. */
  readonly jobIds: ReadonlySet<string>;
  /** The event types to stream. An empty set means all types. */
  readonly types: ReadonlySet<string>;
  /** If set, only events of this queue are streamed. `schedule` and `parent` filter in the same way. */
  readonly queue?: string;
  readonly schedule?: string;
  readonly parent?: string;
  /**
   * If set, changes that happen within this many milliseconds are reported together. If absent, every event is sent.
   */
  readonly everyMs?: number;
}

export function watchEventsFromWire(request: WireWatchEventsRequest): WatchEventsQuery {
  const violations = new Violations();
  const jobIds = violations.list('', 'job_ids', request.jobIds, WATCH_MAX_JOBS);
  jobIds.forEach((jobId, index) => violations.text('', `job_ids[${index}]`, jobId, JOB_ID_RULE));
  const types = violations.list('', 'types', request.types, WATCH_MAX_TYPES);
  types.forEach((type, index) => {
    // Reject an unknown event type, such as a typo. No event would ever match it, so the caller would wait forever.
    if (!EVENT_TYPES.includes(type as string))
      violations.add(
        '',
        `types[${index}]`,
        `is no type of event here, ${shown(type)}: there are ${EVENT_TYPES.join(', ')}`,
      );
  });
  const queue = violations.text('', 'queue', request.queue, FILTER_VALUE_RULE);
  const schedule = violations.text('', 'schedule', request.schedule, FILTER_VALUE_RULE);
  const parent = violations.text('', 'parent', request.parent, FILTER_VALUE_RULE);
  const everyMs = violations.integer('', 'every_ms', request.everyMs, {
    min: 100,
    max: 60_000,
    fallback: 0,
    unit: 'ms',
  });
  violations.throwIfAny();
  return {
    ...(queue === '' ? {} : { queue }),
    ...(schedule === '' ? {} : { schedule }),
    ...(parent === '' ? {} : { parent }),
    ...(everyMs === 0 ? {} : { everyMs }),
    after: request.cursor === '' ? undefined : cursorFromWire(request.cursor),
    jobIds: new Set(jobIds as readonly string[]),
    types: new Set(types as readonly string[]),
  };
}

export interface JobLogsQuery {
  readonly jobId: string;
  /**
   * The number of the attempt whose output is read. If undefined, the latest attempt is read. With `follow`, undefined
   * also includes all later attempts.
   */
  readonly attempt: number | undefined;
  readonly follow: boolean;
  readonly stdoutPosition: number;
  readonly stderrPosition: number;
  /** If true, the read fails when the end of the output is unavailable, instead of returning partial output. */
  readonly whole: boolean;
  /** If true, the job is slowed down to this reader's pace so that no output is dropped. */
  readonly lossless: boolean;
  /** If true, the caller needs only the last part of stdout and stderr, so earlier output may be left out. */
  readonly endsOnly?: boolean;
  /** Where to resume in the output of a workflow or an array. */
  readonly cursor?: string;
}

export function jobLogsFromWire(request: WireGetJobLogsRequest): JobLogsQuery {
  const violations = new Violations();
  const jobId = violations.text('', 'job_id', request.jobId, JOB_ID_RULE);
  const attempt = violations.integer('', 'attempt', request.attempt, { min: 0, max: Number.MAX_SAFE_INTEGER });
  const follow = violations.flag('', 'follow', request.follow);
  const stdoutPosition = violations.unsigned('', 'stdout_position', request.stdoutPosition);
  const stderrPosition = violations.unsigned('', 'stderr_position', request.stderrPosition);
  const whole = violations.flag('', 'whole', request.whole);
  const lossless = violations.flag('', 'lossless', request.lossless);
  const cursor = violations.text('', 'cursor', request.cursor, OUTPUT_CURSOR_RULE);
  violations.throwIfAny();
  const positions = {
    stdoutPosition,
    stderrPosition,
    ...(request.endsOnly ? { endsOnly: true } : {}),
    ...(cursor === '' ? {} : { cursor }),
  };
  return { jobId, attempt: attempt === 0 ? undefined : attempt, follow, ...positions, whole, lossless };
}
