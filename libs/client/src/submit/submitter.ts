import { callUnary, decodeStatus } from '@synod/rpc';
import { addedFieldsIn, GENERATED_KEY_LIFETIME_MS, SUBMIT_MAX_JOBS } from '@synod/wire';
import type {
  WireJobSpecInput,
  WireSubmissionAnswer,
  WireSubmissionInput,
  WireSubmitStreamResponse,
} from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { SUBMITTER_CALLS } from '../arguments/client-rules.js';
import type { Calls, Outage } from '../connection/calls.js';
import type { Coordinator } from '../connection/channels.js';
import { requestBytes } from '../connection/request-bytes.js';
import { required } from '../convert/checks.js';
import { specsToWire } from '../convert/spec.js';
import { clientError, type SynodClientError } from '../errors.js';
import { isOverQueueCap, isRetryable, toClientError } from '../connection/faults.js';
import { unknownOutcomeError, Write } from '../connection/write.js';
import { defaultLimitKey } from '../limit-keys/default-key.js';
import { submitWithMiddleware, type SubmitMiddleware } from '../middleware/submissions.js';
import { generateKey } from './own-keys.js';
import { detachLargePayloads } from '../stored-values/large-payloads.js';
import { sendSpecs } from '../stored-values/send-specs.js';
import { isSizeRefusal, movableBytes } from '../stored-values/surplus-payloads.js';
import { uploadPayloads } from '../stored-values/transfers.js';
import { warnOfSubmission } from './submission-warnings.js';
import { refuseOwnDuplicate } from './own-duplicates.js';
import type { JobSpec } from '../types.js';

export interface SubmitterOptions {
  /**
   * The maximum number of jobs per batch, up to 10,000. Defaults to 500. A larger batch costs less per job, but takes
   * longer to be acknowledged.
   */
  readonly maxBatchJobs?: number;
  /** The maximum number of batches that are sent but not yet acknowledged. Defaults to 16. */
  readonly maxInFlightBatches?: number;
  /**
   * The maximum number of unacknowledged jobs, above which `submit` rejects with `submitterFull`. Defaults to 100,000.
   */
  readonly maxPendingJobs?: number;
  /**
   * A name for whoever submits the jobs, which is stored with each job. Defaults to the client's `submitter` option.
   */
  readonly submitter?: string;
}

/** The jobs of one `submit` or `submitMany` call. They always stay together in one batch. */
interface Unit {
  readonly specs: readonly WireJobSpecInput[];
  /** The estimated size of the job specs in `specs` once they are encoded, in bytes. */
  readonly bytes: number;
  resolve(jobIds: readonly string[]): void;
  reject(error: SynodClientError): void;
}

/**
 * A first-in, first-out queue of submissions. Its operations take amortized constant time, which matters because a
 * hundred thousand submissions may be waiting.
 */
class UnitQueue {
  private units: Unit[] = [];
  private head = 0;

  get size(): number {
    return this.units.length - this.head;
  }

  get first(): Unit | undefined {
    return this.units[this.head];
  }

  push(unit: Unit): void {
    this.units.push(unit);
  }

  shift(): void {
    this.head += 1;
    if (this.head * 2 < this.units.length) return;
    this.units = this.units.slice(this.head);
    this.head = 0;
  }

  takeAll(): Unit[] {
    const units = this.units.slice(this.head);
    this.units = [];
    this.head = 0;
    return units;
  }
}

/** One atomic submission: the cluster accepts either all of its jobs or none. */
interface Batch {
  readonly requestId: string;
  readonly idempotencyKey: string;
  readonly units: readonly Unit[];
  /** The estimated size of all units. */
  readonly bytes: number;
  /**
   * False if the batch is ordered, or uses a field that a coordinator may not know (ADR 0025). This stream would let the
   * coordinator ignore that field, so the batch is sent as a call of its own.
   */
  readonly isStreamed: boolean;
  /**
   * True if a job has a unique key, or if the batch may have to wait for uploads. Such batches are sent one at a time, so
   * that later jobs don't overtake them, and duplicates are merged in order.
   */
  readonly isOrdered: boolean;
  /** The batch's tries on the stream. */
  readonly write: Write;
}

/** The target size of a stream message, well below the 8 MiB limit. A larger batch is sent in its own message. */
const MAX_BUNDLE_BYTES = 1024 * 1024;

/** Separate submissions are joined into a batch only up to this size, because a coordinator applies a batch at once. */
const MAX_BATCH_BYTES = 512 * 1024;

/** No further batch is sent while the unanswered batches have this size together. */
const MAX_BYTES_IN_FLIGHT = 4 * 1024 * 1024;

/** A submission with more bytes of payloads may not fit a request, and then needs the value store. */
const MAX_INLINE_BYTES = 2 * 1024 * 1024;

/** `room` doesn't resolve while the payloads that wait for their upload take this much memory. */
const MAX_UPLOADING_BYTES = 256 * 1024 * 1024;

/** The refusals that a single job of a batch can cause, apart from an invalid argument and a queue's cap. */
const REASONS_ABOUT_A_JOB: ReadonlySet<string> = new Set([
  'HANDLER_CONFLICT',
  'FEATURE_LEVEL_TOO_LOW',
  'BACKLOG_BUDGET_TOO_SMALL',
  'RECALL_UNANSWERED',
  'UNIQUE_KEYS_FULL',
  'UNIQUE_KEY_TAKEN',
  'WRONG_QUEUE',
]);

type Stream = ReturnType<Coordinator['jobs']['submitStream']>;

/**
 * Submits many jobs over one stream. Jobs submitted while `maxInFlightBatches` batches are in flight are collected into
 * the next batch. If the coordinator fails, unacknowledged batches are resent to another coordinator with the same
 * idempotency keys, so no job is duplicated.
 */
export class Submitter {
  static {
    rejectBadArguments(this.prototype, SUBMITTER_CALLS satisfies MethodRules<Submitter, 'submit' | 'submitMany'>);
  }

  private readonly maxBatchJobs: number;
  private readonly maxInFlightBatches: number;
  private readonly maxPendingJobs: number;
  private readonly submittedBy: string;
  private readonly keyPrefix = generateKey();
  private nextRequest = 1;
  private readonly waiting = new UnitQueue();
  private readonly inFlight = new Map<string, Batch>();
  /** Resolves when the latest ordered batch has been answered. */
  private lastOrderedCall = Promise.resolve();
  /** How many submissions wait for an upload, their own or that of an earlier one. */
  private heldUnits = 0;
  /** Resolves when the latest of those submissions has been queued or has failed. */
  private lastHeldUnit = Promise.resolve();
  private uploadingBytes = 0;
  private pendingJobs = 0;
  /** The jobs that have entered the middleware, and are neither pending nor refused yet. */
  private jobsInMiddleware = 0;
  private stream: Stream | undefined;
  private connecting = false;
  private isFetchingStamp = false;
  private planned = false;
  private closing = false;
  private readonly outage: Outage;
  private roomWaiters: (() => void)[] = [];

  /** @internal Use `client.submitter()`. */
  constructor(
    private readonly calls: Calls,
    options: SubmitterOptions = {},
    private readonly middleware?: readonly SubmitMiddleware[],
    private readonly inheritLimitKey?: boolean,
  ) {
    this.maxBatchJobs = Math.min(SUBMIT_MAX_JOBS, options.maxBatchJobs ?? 500);
    this.maxInFlightBatches = options.maxInFlightBatches ?? 16;
    this.maxPendingJobs = options.maxPendingJobs ?? 100_000;
    this.submittedBy = options.submitter ?? '';
    this.outage = calls.outage(calls.deadlineMs);
  }

  /** Submits a job. Resolves with the job's id when a quorum of coordinators has stored the job. */
  submit(spec: JobSpec): Promise<string> {
    return this.submitMany([spec]).then(([jobId]) => jobId ?? '');
  }

  /** Submits up to 10,000 jobs atomically. Resolves with the job ids, in the order of `specs`. */
  submitMany(specs: readonly JobSpec[]): Promise<readonly string[]> {
    if (this.closing) return Promise.reject(clientError('closed', 'this submitter was closed: make a new one'));
    const limitKey = defaultLimitKey(this.inheritLimitKey);
    if (this.middleware !== undefined) return this.enqueueAfter(this.middleware, specs, limitKey);
    return refuseOwnDuplicate(specs, this.enqueue(specs, limitKey));
  }

  /** Counts the jobs while a middleware holds them, so that `room` and `close` don't overlook them. */
  private async enqueueAfter(
    middleware: readonly SubmitMiddleware[],
    specs: readonly JobSpec[],
    limitKey: string | undefined,
  ): Promise<readonly string[]> {
    let held = required(specs, 'specs').length;
    this.jobsInMiddleware += held;
    const release = (): void => {
      this.jobsInMiddleware -= held;
      held = 0;
    };
    const send = (jobs: readonly JobSpec[]): Promise<readonly string[]> => {
      release();
      return refuseOwnDuplicate(jobs, this.enqueue(jobs, limitKey));
    };
    try {
      return await submitWithMiddleware(middleware, { specs, send, jobIdsOf: (jobIds) => jobIds });
    } finally {
      release();
      this.proceed();
    }
  }

  private get unansweredJobs(): number {
    return this.pendingJobs + this.jobsInMiddleware;
  }

  private enqueue(specs: readonly JobSpec[], limitKey: string | undefined): Promise<readonly string[]> {
    return new Promise((resolve, reject) => {
      if (this.pendingJobs + specs.length > this.maxPendingJobs && this.pendingJobs > 0)
        throw clientError('submitterFull', `${this.pendingJobs} jobs are pending: await room() before submitting more`);
      if (specs.length === 0) return resolve([]);
      const wire = specsToWire(specs, limitKey);
      const large = detachLargePayloads(wire);
      // `outage` measures how long the cluster has not answered, and fails the pending jobs after a deadline. If no
      // jobs were pending, no answer was expected, so restart that measurement. Otherwise the idle time would count
      // against the new jobs.
      if (this.pendingJobs === 0) this.outage.reset();
      this.pendingJobs += specs.length;
      const unit = { specs: wire, bytes: requestBytes(wire), resolve, reject };
      if (large.length > 0 || this.heldUnits > 0) return this.queueAfterUpload(unit, large);
      this.waiting.push(unit);
      this.plan();
    });
  }

  /** Uploads run in parallel, but the submissions keep their order, on which duplicates and a queue's order depend. */
  private queueAfterUpload(unit: Unit, payloads: readonly Uint8Array[]): void {
    const bytes = payloads.reduce((sum, { length }) => sum + length, 0);
    const uploaded = uploadPayloads(this.calls, payloads, {}).then(() => undefined, toClientError);
    this.heldUnits += 1;
    this.uploadingBytes += bytes;
    this.lastHeldUnit = this.lastHeldUnit.then(async () => {
      const fault = await uploaded;
      this.heldUnits -= 1;
      this.uploadingBytes -= bytes;
      // The time of an upload is no outage.
      if (this.inFlight.size === 0) this.outage.reset();
      if (fault === undefined) this.waiting.push(unit);
      else this.fail(unit, fault);
      this.proceed();
    });
  }

  /**
   * Resolves as soon as fewer than half of `maxPendingJobs` jobs are pending, and less than 256 MiB of large payloads
   * wait for their upload. Await it to apply back-pressure.
   */
  room(): Promise<void> {
    if (this.unansweredJobs * 2 < this.maxPendingJobs && this.uploadingBytes < MAX_UPLOADING_BYTES)
      return Promise.resolve();
    return new Promise((resolve) => this.roomWaiters.push(resolve));
  }

  /** Stops accepting jobs, and resolves when every pending submission has succeeded or failed. */
  async close(): Promise<void> {
    this.closing = true;
    while (this.unansweredJobs > 0) await new Promise<void>((resolve) => this.roomWaiters.push(resolve));
    this.stream?.end();
    this.stream = undefined;
  }

  /** Schedules a single send for all jobs that are submitted in this turn of the event loop. */
  private plan(): void {
    if (this.planned) return;
    this.planned = true;
    setImmediate(() => {
      this.planned = false;
      this.send();
    });
  }

  private send(): void {
    if (this.waiting.size === 0 || this.connecting) return;
    if (this.calls.stamps.take(this.calls.time.monotonicMs()) === undefined) return void this.sendAfterStamp();
    this.stream ??= this.open();
    const batches: Batch[] = [];
    let isBlocked = [...this.inFlight.values()].some(({ isOrdered }) => isOrdered);
    let room = [...this.inFlight.values()].reduce((left, { bytes }) => left - bytes, MAX_BYTES_IN_FLIGHT);
    while (this.waiting.size > 0 && this.inFlight.size < this.maxInFlightBatches && !isBlocked && room > 0) {
      const batch = this.nextBatch();
      this.inFlight.set(batch.requestId, batch);
      batches.push(batch);
      isBlocked = batch.isOrdered;
      room -= batch.bytes;
    }
    this.start(batches);
  }

  private async sendAfterStamp(): Promise<void> {
    if (this.isFetchingStamp) return;
    this.isFetchingStamp = true;
    const fault = await this.calls.fetchStamp().catch(toClientError);
    this.isFetchingStamp = false;
    if (fault !== undefined) for (const unit of this.waiting.takeAll()) this.fail(unit, fault);
    this.proceed();
  }

  /** Sends batches for the first time. */
  private start(batches: readonly Batch[]): void {
    this.write(batches);
    for (const batch of batches) {
      if (batch.isOrdered) this.lastOrderedCall = this.lastOrderedCall.then(() => this.call(batch));
      else if (!batch.isStreamed) void this.call(batch);
    }
  }

  /** Submits a batch outside the stream, with retries of its own. */
  private async call(batch: Batch): Promise<void> {
    // An ordered batch may have failed with all others while it waited for its turn.
    if (!this.inFlight.has(batch.requestId)) return;
    const request = submissionOf(batch, this.submittedBy);
    const send = () =>
      this.calls.large.inTurn(batch.bytes, {}, (options) =>
        this.calls.change(({ jobs }, once) => callUnary(jobs, 'submitJobs', request, once), options),
      );
    try {
      // A batch of several submissions that is too large is split instead, which needs no value store.
      const response = await (batch.units.length === 1 ? sendSpecs(this.calls, request.specs ?? [], {}, send) : send());
      this.accepted(batch, warnOfSubmission(response).jobIds);
    } catch (error) {
      this.rejected(batch, toClientError(error));
    }
  }

  /** Writes the streamed batches, packing as many into each message as `MAX_BUNDLE_BYTES` allows. */
  private write(batches: Iterable<Batch>): void {
    const { stream } = this;
    if (stream === undefined) return;
    let message: { submissions: WireSubmissionInput[]; stamp: string; tryNumber: number } | undefined;
    let bytes = 0;
    for (const batch of batches) {
      if (!batch.isStreamed) continue;
      if (!batch.write.isInDoubt) batch.write.stamp = this.calls.stamps.latest;
      const { stamp, tryNumber } = batch.write.identity;
      if (message?.stamp !== stamp || message.tryNumber !== tryNumber || bytes + batch.bytes > MAX_BUNDLE_BYTES) {
        if (message !== undefined) stream.write(message);
        message = { submissions: [], stamp, tryNumber };
        bytes = 0;
      }
      message.submissions.push(submissionOf(batch, this.submittedBy));
      bytes += batch.bytes;
    }
    if (message !== undefined) stream.write(message);
  }

  private nextBatch(): Batch {
    const units: Unit[] = [];
    let jobs = 0;
    let bytes = 0;
    for (let unit = this.waiting.first; unit !== undefined; unit = this.waiting.first) {
      jobs += unit.specs.length;
      bytes += unit.bytes;
      if ((jobs > this.maxBatchJobs || bytes > MAX_BATCH_BYTES) && units.length > 0) break;
      units.push(unit);
      this.waiting.shift();
    }
    return this.batchOf(units);
  }

  private batchOf(units: readonly Unit[]): Batch {
    const requestId = String(this.nextRequest);
    this.nextRequest += 1;
    const first = units[0] as Unit;
    const mayNeedStore = first.bytes > MAX_INLINE_BYTES && movableBytes(first.specs) > MAX_INLINE_BYTES;
    const isOrdered = mayNeedStore || units.some(({ specs }) => specs.some(({ uniqueKey }) => Boolean(uniqueKey)));
    const isStreamed = !isOrdered && units.every(({ specs }) => addedFieldsIn('Submission', { specs }).length === 0);
    const write = new Write(this.calls.stamps);
    const bytes = units.reduce((sum, unit) => sum + unit.bytes, 0);
    return { requestId, idempotencyKey: `${this.keyPrefix}-${requestId}`, units, bytes, isStreamed, isOrdered, write };
  }

  private open(): Stream {
    const coordinator = this.calls.channels.current();
    const stream = coordinator.jobs.submitStream();
    let over = false;
    let isAccepted = false;
    const lost = (error: unknown) => {
      if (over) return;
      over = true;
      if (this.stream === stream) this.stream = undefined;
      // A coordinator may cut off a stream for any reason, such as an expired token, after it has accepted some jobs.
      const fault = isAccepted ? unknownOutcomeError(toClientError(error)) : toClientError(error);
      for (const batch of this.inFlight.values()) if (batch.isStreamed) batch.write.tryFailed(fault);
      if (this.pendingJobs > 0) void this.reconnect(error, coordinator);
    };
    stream.on('metadata', () => (isAccepted = true));
    stream.on('data', ({ answers, stamp }: WireSubmitStreamResponse) => {
      this.calls.stamps.received(stamp);
      for (const answer of answers) this.answer(answer);
    });
    stream.on('error', lost);
    stream.on('end', () => lost(clientError('unavailable', 'the coordinator ended the stream')));
    return stream;
  }

  private async reconnect(error: unknown, coordinator: Coordinator): Promise<void> {
    this.connecting = true;
    try {
      await this.outage.handleFailure(error, coordinator, undefined);
      this.connecting = false;
      this.stream = this.open();
      this.write(this.inFlight.values());
      this.send();
    } catch (fault) {
      this.connecting = false;
      this.failAll(toClientError(fault));
    }
  }

  private answer({ requestId, jobIds, error }: WireSubmissionAnswer): void {
    this.calls.answered();
    const batch = this.inFlight.get(requestId);
    if (batch === undefined) return;
    if (error) this.refused(batch, toClientError(decodeStatus(error)));
    else this.accepted(batch, jobIds);
  }

  private accepted(batch: Batch, jobIds: readonly string[]): void {
    if (!this.inFlight.delete(batch.requestId)) return;
    this.outage.reset();
    let from = 0;
    for (const unit of batch.units) {
      const ids = batch.units.length === 1 ? jobIds : jobIds.slice(from, from + unit.specs.length);
      from += unit.specs.length;
      this.settled(unit);
      unit.resolve(ids);
    }
    this.proceed();
  }

  private refused(batch: Batch, fault: SynodClientError): void {
    if (batch.write.tryFailed(fault) && isRetryable(fault) && this.outage.leftMs() > 0) {
      // The error is temporary, so resend the batch later with the same idempotency key. A new stream does so by itself.
      const { stream } = this;
      this.calls.time.after(fault.facts.retryAfterMs ?? 100, () => {
        if (this.inFlight.has(batch.requestId) && this.stream === stream) this.write([batch]);
      });
      return;
    }
    if (batch.units.length > 1 || !isSizeRefusal(fault)) return this.rejected(batch, batch.write.errorOf(fault));
    // Only a call of its own can move the batch's payloads to the value store.
    const unstreamed = { ...batch, isStreamed: false, isOrdered: true };
    this.inFlight.set(batch.requestId, unstreamed);
    this.start([unstreamed]);
  }

  private rejected(batch: Batch, fault: SynodClientError): void {
    if (!this.inFlight.delete(batch.requestId)) return;
    const isAboutAJob =
      fault.code === 'invalidArgument' || REASONS_ABOUT_A_JOB.has(fault.facts.reason) || isOverQueueCap(fault);
    if (isAboutAJob && batch.units.length > 1) this.sendApart(batch);
    else for (const unit of batch.units) this.fail(unit, fault);
    this.proceed();
  }

  /**
   * Splits a rejected batch, and resends the jobs of each `submit` or `submitMany` call separately. A batch succeeds or
   * fails as a whole, and one caller's invalid job must not fail other callers' jobs.
   */
  private sendApart(batch: Batch): void {
    for (const unit of batch.units) {
      const single = this.batchOf([unit]);
      this.inFlight.set(single.requestId, single);
      this.start([single]);
    }
  }

  private fail(unit: Unit, fault: SynodClientError): void {
    this.settled(unit);
    unit.reject(fault);
  }

  private failAll(fault: SynodClientError): void {
    for (const { units, isStreamed, write } of this.inFlight.values()) {
      // The stream's fault says nothing about a batch in a call of its own.
      const error = isStreamed ? write.errorOf(fault) : unknownOutcomeError(fault);
      for (const unit of units) this.fail(unit, error);
    }
    this.inFlight.clear();
    for (const unit of this.waiting.takeAll()) this.fail(unit, fault);
    this.proceed();
  }

  private settled(unit: Unit): void {
    this.pendingJobs -= unit.specs.length;
  }

  private proceed(): void {
    if (this.waiting.size > 0) this.plan();
    const limit = this.closing ? 1 : this.maxPendingJobs / 2;
    if (this.unansweredJobs >= limit || this.roomWaiters.length === 0) return;
    if (this.uploadingBytes >= MAX_UPLOADING_BYTES) return;
    const waiters = this.roomWaiters;
    this.roomWaiters = [];
    for (const resolve of waiters) resolve();
  }
}

function submissionOf({ requestId, idempotencyKey, units }: Batch, submitter: string): WireSubmissionInput {
  const [first] = units;
  const specs = units.length === 1 && first ? [...first.specs] : units.flatMap((unit) => [...unit.specs]);
  return { requestId, idempotencyKey, idempotencyKeyLifetimeMs: GENERATED_KEY_LIFETIME_MS, specs, submitter };
}
