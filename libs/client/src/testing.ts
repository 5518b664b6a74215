import { services, type WireJobSpecInput } from '@synod/wire';
import { rejectBadArguments, throwOnBadArguments, type ArgumentRule } from './arguments/check-arguments.js';
import {
  checkTestClientOptions,
  CLIENT_CALLS,
  CLIENT_CALLS_WITHOUT_PROMISE,
  SUBMITTER_CALLS,
} from './arguments/client-rules.js';
import type { CallOptions } from './connection/calls.js';
import { SynodClient } from './client.js';
import type { CancelOptions, RetryOptions, SubmitOptions } from './client.js';
import { BULK_CALLS, SCHEDULE_CALLS, SCHEDULE_ITERATORS } from './arguments/group-rules.js';
import { specsToWire, specToWire } from './convert/spec.js';
import { clientError } from './errors.js';
import type {
  Bundle,
  DeleteResult,
  Job,
  JobFilter,
  LogChunk,
  RetryResult,
  SendResult,
  SignalResult,
  ValueRef,
} from './generated/api-types.js';
import { packFiles, type UploadFilesOptions } from './submit/local-files.js';
import type { OutgoingMessage, Recipient } from './jobs/messages.js';
import { withMiddleware, type DurableMiddleware } from './middleware/attempts.js';
import { checkedMiddleware } from './middleware/chain.js';
import type { SubmitMiddleware } from './middleware/submissions.js';
import { keyOf } from './submit/own-keys.js';
import { signalRequest, type SignalOptions } from './jobs/signals.js';
import { checkValueSize, type ValueOwner } from './stored-values/transfers.js';
import type { SubmitResult } from './submit/submit-results.js';
import type { Submitter } from './submit/submitter.js';
import { clusterRules } from './testing/cluster-rules.js';
import { NoChannels } from './testing/no-channels.js';
import { readRequest } from './testing/read-request.js';
import { TestBulk } from './testing/test-bulk.js';
import { TestJobs } from './testing/test-jobs.js';
import { TestSchedules } from './testing/test-schedules.js';
import { testTime } from './testing/test-time.js';
import type { JobSpec, LogOptions } from './types.js';
import type { WaitOptions } from './waiting/wait.js';
import type { WorkerEvents } from './worker/core/attempt-events.js';
import { handlersByName, type WorkerHandlers } from './worker/handlers/handlers.js';
import { testClientSafeguards, type SafeguardName } from './worker/safeguards/all.js';

export interface TestClientOptions {
  readonly handlers?: WorkerHandlers;
  /** Runs around each attempt, as in a `SynodWorker`. */
  readonly middleware?: readonly DurableMiddleware[] | undefined;
  /** Runs around each submission, as in a `SynodClient`. */
  readonly submitMiddleware?: readonly SubmitMiddleware[] | undefined;
  /**
   * If true, a handler is interrupted after each durable step, and replayed in a new attempt. That shows whether it
   * depends on anything that its journal doesn't hold. The interrupted attempts count as snoozed.
   */
  readonly interruptSteps?: boolean | undefined;
  /** Whether the jobs that a handler sends get its job's limit key, as in a `SynodWorker`. */
  readonly inheritLimitKey?: boolean | undefined;
  /** The safeguards to turn off, as in a `SynodWorker`. */
  readonly disableSafeguards?: readonly SafeguardName[] | 'all' | undefined;
}

/**
 * A client for tests that needs no cluster: it runs the jobs' handlers in this process. Payloads, results, errors, logs
 * and retries behave as they do with a cluster that has a value store. Delays, snoozes and backoff are skipped, and queue limits have no effect.
 * `exec` and `http` jobs are stored for `get` and `list`, but are not run. Workflows and arrays of handlers run, unless
 * a step has `when` or is a workflow itself. Schedules are recorded, and run only by `trigger`. Methods that need a
 * cluster reject with `unimplemented`.
 *
 * Durable sleeps and the back-offs of steps end at once. A wait for a signal or a message times out only while `wait` or
 * `run` waits for its job and no handler is running, so send before you wait.
 */
export class TestClient extends SynodClient {
  static {
    rejectBadArguments(this.prototype, CLIENT_CALLS);
    throwOnBadArguments(this.prototype, CLIENT_CALLS_WITHOUT_PROMISE);
  }

  private readonly jobs: TestJobs;

  constructor(options: TestClientOptions = {}) {
    (checkTestClientOptions satisfies ArgumentRule<keyof TestClientOptions>)(options);
    const { handlers = {}, middleware, submitMiddleware, interruptSteps = false, disableSafeguards } = options;
    super({ submitMiddleware }, { channels: new NoChannels() });
    this.jobs = new TestJobs(withMiddleware(handlersByName(handlers), middleware), {
      submitMiddleware: checkedMiddleware('submitMiddleware', submitMiddleware),
      interruptSteps,
      inheritLimitKey: options.inheritLimitKey,
      safeguards: testClientSafeguards(testTime, disableSafeguards),
    });
    new TestSchedules(this.jobs).replace(this.schedules);
    const bulk = new TestBulk(this.jobs);
    this.bulk.count = async (filter = {}, { groupBy } = {}) => bulk.count(filter, groupBy);
    this.bulk.cancel = async (selection) => bulk.cancel(selection);
    this.bulk.delete = async (selection) => bulk.delete(selection);
    rejectBadArguments(this.bulk, BULK_CALLS);
    rejectBadArguments(this.schedules, SCHEDULE_CALLS);
    throwOnBadArguments(this.schedules, SCHEDULE_ITERATORS);
  }

  /** Calls `listener` whenever an attempt ends in that way, as `SynodWorker.on` does. */
  on<Name extends keyof WorkerEvents>(name: Name, listener: (event: WorkerEvents[Name]) => unknown): this {
    this.jobs.events.on(name, listener);
    return this;
  }

  /** @internal */
  protected override async sendJob(
    spec: JobSpec,
    limitKey: string | undefined,
    options?: SubmitOptions,
  ): Promise<SubmitResult> {
    return this.store((key) => [specToWire(spec, key)], limitKey, options)[0] as SubmitResult;
  }

  /** @internal */
  protected override async sendJobs(
    specs: readonly JobSpec[],
    limitKey: string | undefined,
    options?: SubmitOptions,
  ): Promise<readonly SubmitResult[]> {
    return this.store((key) => specsToWire(specs, key), limitKey, options, true);
  }

  /** @internal */
  protected override async sendMessage(to: Recipient, message: OutgoingMessage): Promise<SendResult> {
    return this.jobs.values.sendSpecs('spec' in to ? [to.spec] : [], () => this.jobs.messages.send(to, message));
  }

  private store(
    toWire: (defaultLimitKey?: string) => WireJobSpecInput[],
    limitKey: string | undefined,
    options: SubmitOptions = {},
    isBatch = false,
  ): readonly SubmitResult[] {
    const specs = toWire(limitKey);
    const command = this.readSubmission(specs, options, isBatch);
    // An idempotency key ignores the limit key of a block or a running job.
    const compared = limitKey === undefined ? command : this.readSubmission(toWire(), options, isBatch);
    // JSON drops the properties that are undefined, which must not make two submissions differ.
    const content: unknown = JSON.parse(JSON.stringify(compared.specs.map(clusterRules.withoutTraceContext)));
    return this.jobs.submit(specs, options.idempotencyKey ?? '', content);
  }

  private readSubmission(specs: WireJobSpecInput[], options: SubmitOptions, isBatch: boolean) {
    const { SubmitJob, SubmitJobs } = services.JobService.service;
    const key = keyOf(options.idempotencyKey, options.idempotencyKeyLifetimeMs);
    return this.jobs.values.sendSpecs(specs, () =>
      isBatch
        ? readRequest(SubmitJobs, { specs, ...key }, clusterRules.submitJobsFromWire)
        : readRequest(SubmitJob, { spec: specs[0], ...key }, clusterRules.submitJobFromWire),
    );
  }

  /** Packs and checks the files, but stores nothing. */
  override async uploadFiles(paths: readonly string[], { cwd }: UploadFilesOptions = {}): Promise<Bundle[]> {
    const { sha256 } = await packFiles(paths, cwd);
    return [{ sha256, paths: [...paths] }];
  }

  override async uploadValue(bytes: Uint8Array, _options?: CallOptions): Promise<ValueRef> {
    checkValueSize(bytes);
    return this.jobs.values.put(bytes);
  }

  override async *downloadValue(
    _owner: ValueOwner,
    { sha256 }: ValueRef,
    _options?: CallOptions,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    yield this.jobs.values.get(sha256);
  }

  override submitter(): Submitter {
    const submitter: Pick<Submitter, 'submit' | 'submitMany' | 'room' | 'close'> = {
      submit: async (spec) => (await this.submit(spec)).jobId,
      submitMany: (specs) => this.submitMany(specs),
      room: () => Promise.resolve(),
      close: () => Promise.resolve(),
    };
    rejectBadArguments(submitter, SUBMITTER_CALLS);
    return submitter as Submitter;
  }

  override async get(jobId: string, _options?: CallOptions): Promise<Job> {
    return this.jobs.get(jobId);
  }

  override async *list(filter: JobFilter = {}): AsyncGenerator<Job, void, undefined> {
    yield* this.jobs.list(filter);
  }

  override async cancel(
    jobId: string,
    { reason = '', force, ifRevision }: CancelOptions = {},
  ): ReturnType<SynodClient['cancel']> {
    if (ifRevision) throw clientError('unimplemented', 'the cancel of a TestClient has no option ifRevision');
    readRequest(services.JobService.service.CancelJob, { jobId, reason }, clusterRules.cancelJobFromWire);
    const endsWaits = force === true && this.jobs.isAwaited(jobId);
    const alreadyFinal = this.jobs.cancel(jobId, reason, force);
    return { alreadyFinal, ...(alreadyFinal && endsWaits && { endedWaits: true }) };
  }

  override async signal(jobId: string, options: SignalOptions = {}): Promise<SignalResult> {
    return this.jobs.signal(signalRequest(jobId, '', options));
  }

  /** Runs a finished handler job again. It takes the options `fromEntry`, `fresh` and `dryRun`. */
  override async retry(jobId: string, options: RetryOptions = {}): Promise<RetryResult> {
    const { fromEntry, fresh, dryRun = false, signal: _signal, deadlineMs: _deadlineMs, ...others } = options;
    const [other] = Object.keys(others);
    if (other !== undefined) throw clientError('unimplemented', `the retry of a TestClient has no option ${other}`);
    return this.jobs.retry(jobId, { fromEntry, fresh }, dryRun);
  }

  override async delete(
    jobId: string,
    options?: CallOptions & { readonly ifRevision?: number },
  ): Promise<DeleteResult> {
    this.jobs.delete(jobId, options?.ifRevision);
    return {};
  }

  override wait(jobId: string, options: WaitOptions = {}): Promise<Job> {
    return this.jobs.wait(jobId, options);
  }

  override logs(jobId: string, options: LogOptions = {}): AsyncGenerator<LogChunk, void, undefined> {
    return this.jobs.logs(jobId, options);
  }
}
