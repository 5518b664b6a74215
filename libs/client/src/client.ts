import type { Clock, Timers } from '@synod/base';
import { callUnary, ConcurrencyLimiter, knownFieldsMetadata } from '@synod/rpc';
import {
  readExplainJobResponse,
  readGetClusterStatusResponse,
  readInviteMemberResponse,
  readPlanJobsResponse,
  readReleaseClusterResponse,
  readRemoveMemberResponse,
  readResetTimeResponse,
  readRetryJobResponse,
  readSendMessageResponse,
  readShowPlacementResponse,
  readSimulatePlacementResponse,
  readTransferLeadershipResponse,
  writeShowPlacementRequest,
  writeSimulatePlacementRequest,
} from '@synod/wire';
import type { WireMakeBackupResponse } from '@synod/wire';
import { refuseUnset, rejectBadArguments, throwOnBadArguments, type MethodRules } from './arguments/check-arguments.js';
import { CLIENT_CALLS, CLIENT_CALLS_WITHOUT_PROMISE, checkClientOptions } from './arguments/client-rules.js';
import { AccessClient } from './admin/access.js';
import { addressesOr } from './connection/addresses.js';
import { allJobsOf, stepJobsOf } from './specs/inner-jobs.js';
import { Bundles } from './submit/bundles.js';
import { Calls, type CallOptions, type UnavailableNotice } from './connection/calls.js';
import { Channels, type ClientSecurity } from './connection/channels.js';
import { checked } from './convert/checks.js';
import { specsToWire, specToWire } from './convert/spec.js';
import { abortedError } from './errors.js';
import { toClientError } from './connection/faults.js';
import type {
  Bundle,
  ClusterRelease,
  TimeReset,
  ClusterStatus,
  DeleteResult,
  Explanation,
  FenceCheck,
  Invitation,
  Job,
  JobEvent,
  JobFilter,
  JobLines,
  KeyPlacement,
  LeadershipTransfer,
  LinesQuery,
  LogChunk,
  MemberRemoval,
  PlacementSimulation,
  PlannedJob,
  RetryResult,
  SendResult,
  ShowPlacementQuery,
  SignalResult,
  SimulatePlacementQuery,
  ValueRef,
  Worker,
} from './generated/api-types.js';
import { JobSets } from './jobs/job-sets.js';
import { checkFence, getJob, listJobs, type ListOptions } from './jobs/jobs.js';
import { packFiles, type UploadFilesOptions } from './submit/local-files.js';
import {
  outgoingMessage,
  recipientOf,
  type OutgoingMessage,
  type Recipient,
  type SendOptions,
} from './jobs/messages.js';
import { defaultLimitKey, withoutInheritance } from './limit-keys/default-key.js';
import { checkedMiddleware } from './middleware/chain.js';
import { submitWithMiddleware, type SubmitMiddleware } from './middleware/submissions.js';
import { keyOf } from './submit/own-keys.js';
import { submitInTurn } from './submit/submit-in-turn.js';
import { getLines } from './output/lines.js';
import { readLogs } from './output/logs.js';
import { Notifications } from './admin/notifications.js';
import { resultOf } from './jobs/job-result.js';
import { readStream } from './connection/read-stream.js';
import { jobProgress } from './output/job-progress.js';
import type { JobProgress, ProgressOptions } from './output/progress.js';
import { Definitions } from './admin/definitions.js';
import { LimitsClient } from './admin/limits.js';
import { QueuesClient } from './admin/queues.js';
import { BullmqReads } from './bullmq-reads.js';
import { Schedules } from './schedules/schedules.js';
import { Secrets } from './admin/secrets.js';
import { signalJob, type SignalOptions } from './jobs/signals.js';
import { dataToUpload, uploadData } from './stored-values/large-messages.js';
import { changeJob, type JobChange } from './jobs/change-job.js';
import { detachLargePayloads } from './stored-values/large-payloads.js';
import { sendSpecs } from './stored-values/send-specs.js';
import { loadStoredResult, type LoadResultOptions } from './stored-values/stored-results.js';
import { downloadValue, uploadPayloads, uploadValue, type ValueOwner } from './stored-values/transfers.js';
import { Workdays } from './schedules/workdays.js';
import { warnOfSubmission } from './submit/submission-warnings.js';
import { refuseOwnDuplicate } from './submit/own-duplicates.js';
import { SingleJobs } from './submit/single-jobs.js';
import { STREAMED_END } from './submit/streamed-end.js';
import { Submitter, type SubmitterOptions } from './submit/submitter.js';
import { systemTime } from './system-time.js';
import type { CertificateGrant, HandlerJob, JobSpec, LogOptions, WatchOptions } from './types.js';
import { JobWaits, type WaitOptions } from './waiting/wait.js';
import { watch } from './waiting/watch.js';
import { getWorker, listWorkers, setWorkerScheduling, type WorkerSchedulingChange } from './admin/workers.js';
import { credentialsOf, type Credentials } from './sso/credentials.js';
import type { Identity } from './sso/identity-session.js';
import { SsoClient } from './sso/sso-client.js';
import { warningsField } from './convert/warnings.js';
import { submitResultOf, submitResultsOf, type SubmitResult } from './submit/submit-results.js';

export interface SynodClientOptions {
  /**
   * The coordinators' addresses, as host:port. One is enough, and the others are used for failover. Defaults to the
   * comma-separated list in the environment variable `SYNOD_ADDRESS`, or else to the addresses that `synod dev` uses:
   * 127.0.0.1:7401, :7402 and :7403.
   */
  readonly addresses?: readonly string[];
  readonly security?: ClientSecurity;
  /**
   * The access token. Defaults to the environment variable `SYNOD_TOKEN`. A client without any credentials finds the
   * token of your own `synod dev` by itself. An empty string sends no token.
   */
  readonly token?: string | undefined;
  /**
   * A file with an OpenID Connect token, such as that of a Kubernetes service account. Without a `token`, the client signs
   * in with it, and keeps its session renewed. Defaults to the environment variable `SYNOD_IDENTITY_TOKEN_FILE`.
   */
  readonly identityTokenFile?: string | undefined;
  /**
   * The total time allowed for one call, including retries. Defaults to 30,000. Large submissions take turns, and the
   * time behind those that succeed doesn't count.
   */
  readonly deadlineMs?: number;
  /**
   * The time limit that replaces `deadlineMs` until a coordinator has responded to this client for the first time.
   * Every address is tried at least once, even if that takes longer. Defaults to `deadlineMs`.
   */
  readonly connectDeadlineMs?: number;
  /** A name that is stored with each submitted job, such as the program's name or `anna@web1`. Defaults to none. */
  readonly submitter?: string;
  /**
   * Called each time a request to a coordinator fails, so that the program can report a long outage while the client
   * keeps retrying.
   */
  readonly onUnavailable?: (notice: UnavailableNotice) => void;
  /**
   * Functions that run around each submission. The first is the outermost. They don't run for jobs that the cluster
   * creates from a stored spec, as for a schedule or `resubmit`.
   */
  readonly submitMiddleware?: readonly SubmitMiddleware[] | undefined;
  /**
   * If true, a job that a handler submits through this client gets the running job's limit key, unless something gives
   * another. `run` never inherits. Defaults to the option of the handler's worker, and otherwise to false.
   */
  readonly inheritLimitKey?: boolean | undefined;
}

/** @internal Lets tests replace the clock and the connections. */
export interface SynodClientModules {
  readonly time?: Clock & Timers;
  readonly channels?: Channels;
  /**
   * A lower bound for the timeout of each request. Tests that count requests set it high, so that a slow machine
   * doesn't cause timeouts and extra retries.
   */
  readonly minTryMs?: number | undefined;
  /** The command line's own source of identity tokens. */
  readonly identity?: Identity | undefined;
  /** Set by the backend of another library, which has its own rules for duplicates. */
  readonly isAdapter?: boolean;
}

export interface SubmitOptions extends CallOptions {
  /**
   * Submitting again with the same key returns the original result instead of creating another job. At most 256
   * characters. By default, each call generates a new key.
   */
  readonly idempotencyKey?: string;
  /** How long the cluster remembers `idempotencyKey`, for up to 7 days. Defaults to 24 hours. */
  readonly idempotencyKeyLifetimeMs?: number;
  /** The path of the job file that the jobs came from. It is stored with the jobs for information only. */
  readonly file?: string;
}

export interface CancelOptions extends CallOptions {
  /** If set, the call rejects with `aborted` unless the job has this revision, as it has until it changes or starts. */
  readonly ifRevision?: number;
  readonly reason?: string;
  /** If true, a job with `cleanUpTimeoutMs` doesn't clean up, or stops doing so, and its attempt gets no grace period. */
  readonly force?: boolean | undefined;
}

export interface RetryOptions extends CallOptions {
  readonly ifRevision?: number;
  /**
   * Applies to the retry of a step with items or array tasks. By default, all of them run again. If true, only those
   * that didn't succeed do.
   */
  readonly failedItemsOnly?: boolean;
  /**
   * A corrected definition of a workflow or of a schedule's run, with the same queue, steps and dependencies. It
   * replaces the old one.
   */
  readonly spec?: JobSpec;
  /** The file that `spec` comes from. */
  readonly file?: string;
  /** The names of further steps that run again, with all of their items and the steps that depend on them. */
  readonly alsoFrom?: readonly string[];
  /** The names of failed or cancelled steps that count as succeeded from now on, without a result. */
  readonly markSucceeded?: readonly string[];
  /** If true, steps and items that succeeded are kept even if they used a parameter that `spec` changes. */
  readonly keepResults?: boolean;
  /**
   * The name of a durable step or wait in a finished job's journal. That entry and all later entries run again, with
   * new keys. Cannot be combined with `fresh`.
   */
  readonly fromEntry?: string;
  /** If true, the finished job runs again with an empty journal and new keys, as do its child jobs that run again. */
  readonly fresh?: boolean;
  /** If true, the call only returns the `plan` or the `journal` of a finished job's retry, and changes nothing. */
  readonly dryRun?: boolean;
}

type AsynchronousMethod = {
  [Name in keyof SynodClient]: SynodClient[Name] extends (...given: never[]) => Promise<unknown> ? Name : never;
}[keyof SynodClient];

const DEFAULT_DEADLINE_MS = 30_000;
/**
 * The time added to a submission's timeout for each job in it. This is several times what an idle cluster needs per
 * job. It is generous because a timeout makes the client resend all the jobs, which adds load to a cluster that is
 * already busy.
 */
const TIMEOUT_PER_JOB_MS = 1;

/**
 * The timeout of one try to remove a member. It is long, because the remaining coordinators may first have to catch up
 * with the log.
 */
const REMOVAL_TRY_MS = 15_000;
const INVITATION_TRY_MS = 20_000;
/** How long `get` tries to load a stored result after a failure. A store that is down must not hide the job for long. */
const RESULT_RETRY_MS = 2_000;
/**
 * Messages longer than this can fill a mailbox, so that a coordinator has to store them. They take turns and get longer
 * tries, because each try that times out wastes an upload.
 */
const SMALL_MESSAGE_CHARACTERS = 256;
const MAX_CONCURRENT_SENDS = 64;
const SEND_TRY_MS = 5_000;

/**
 * A client that submits and monitors jobs. Calls fail over between coordinators and are retried automatically. Each
 * submission carries an idempotency key, so a retry never creates a duplicate job. All errors are instances of
 * {@link SynodClientError}.
 */
export class SynodClient {
  static {
    rejectBadArguments(this.prototype, CLIENT_CALLS satisfies MethodRules<SynodClient, AsynchronousMethod>);
    throwOnBadArguments(
      this.prototype,
      CLIENT_CALLS_WITHOUT_PROMISE satisfies MethodRules<SynodClient, keyof typeof CLIENT_CALLS_WITHOUT_PROMISE>,
    );
  }

  /** Applies schedules, queues, limits, working days and notifications declaratively, as `synod apply` does. */
  readonly definitions: Definitions;
  /** Manages schedules, which submit jobs at recurring times. */
  readonly schedules: Schedules;
  /** Manages the sets of working days that schedules refer to. */
  readonly workdays: Workdays;
  /** Manages named secrets, which the cluster keeps encrypted. */
  readonly secrets: Secrets;
  /** Uploads and downloads the archives of files that travel with jobs. */
  readonly bundles: Bundles;
  private readonly calls: Calls;
  private readonly waits: JobWaits;
  private readonly credentials: Credentials;
  private readonly singleJobs: SingleJobs;
  private readonly sendTurns = new ConcurrencyLimiter(MAX_CONCURRENT_SENDS);
  /** Manages queue settings, and reports job counts per queue. */
  readonly queues: QueuesClient;
  /** Manages named limits, which count the jobs of several queues together. */
  readonly limits: LimitsClient;
  /** Counts jobs, reports statistics, and acts on many jobs at once. */
  readonly bulk: JobSets;
  /** Manages notifications, which send alerts when something goes wrong. */
  readonly notifications: Notifications;
  /** Manages access tokens and reads the audit log. */
  readonly access: AccessClient;
  /** Single sign-on: providers, their rules, and sessions. */
  readonly sso: SsoClient;
  /** @internal */
  readonly bullmqReads: BullmqReads;
  private readonly submittedBy: string;
  private readonly checkAnswer: typeof refuseOwnDuplicate;
  private readonly submitMiddleware: readonly SubmitMiddleware[] | undefined;
  private readonly inheritLimitKey: boolean | undefined;

  constructor(options?: SynodClientOptions);
  /** @internal */
  constructor(options: SynodClientOptions, modules?: SynodClientModules);
  constructor(
    options: SynodClientOptions = {},
    { time = systemTime, channels, minTryMs, identity, isAdapter = false }: SynodClientModules = {},
  ) {
    checkClientOptions(options);
    this.checkAnswer = isAdapter ? (_specs, submitted) => submitted : refuseOwnDuplicate;
    const deadlineMs = options.deadlineMs ?? DEFAULT_DEADLINE_MS;
    this.submitMiddleware = checkedMiddleware('submitMiddleware', options.submitMiddleware);
    this.inheritLimitKey = options.inheritLimitKey;
    const addresses = channels?.addresses ?? addressesOr(options.addresses);
    this.credentials = credentialsOf(addresses, options, identity);
    this.calls = new Calls(
      channels ?? new Channels(addresses, this.credentials.security),
      {
        deadlineMs,
        connectDeadlineMs: options.connectDeadlineMs ?? deadlineMs,
        minTryMs,
        onUnavailable: options.onUnavailable,
      },
      time,
    );
    this.submittedBy = options.submitter ?? '';
    this.singleJobs = new SingleJobs(this.calls);
    this.waits = new JobWaits(this.calls);
    this.definitions = new Definitions(this.calls, this.submittedBy);
    this.schedules = new Schedules(this.calls, this.submittedBy);
    this.workdays = new Workdays(this.calls);
    this.secrets = new Secrets(this.calls);
    this.bundles = new Bundles(this.calls);
    this.bulk = new JobSets(this.calls);
    this.notifications = new Notifications(this.calls);
    this.queues = new QueuesClient(this.calls);
    this.limits = new LimitsClient(this.calls);
    this.access = new AccessClient(this.calls);
    this.sso = new SsoClient(this.calls);
    this.bullmqReads = new BullmqReads(this.calls);
  }

  /**
   * Submits a job. Resolves when a quorum of coordinators has written the job to disk. Concurrent calls share network
   * messages, but each call succeeds or fails on its own.
   */
  submit(spec: JobSpec, options?: SubmitOptions): Promise<SubmitResult> {
    const limitKey = defaultLimitKey(this.inheritLimitKey);
    if (this.submitMiddleware === undefined) return this.checkAnswer([spec], this.sendJob(spec, limitKey, options));
    return submitWithMiddleware(this.submitMiddleware, {
      specs: [spec],
      idempotencyKey: options?.idempotencyKey,
      send: (jobs) => this.checkAnswer(jobs, this.sendJob(jobs[0] as JobSpec, limitKey, options)),
      jobIdsOf: ({ jobId }) => [jobId],
    });
  }

  /** @internal Submits a job that has passed the middleware. `limitKey` is for a job without a key of its own. */
  protected async sendJob(
    spec: JobSpec,
    limitKey: string | undefined,
    { idempotencyKey, idempotencyKeyLifetimeMs, file = '', ...options }: SubmitOptions = {},
  ): Promise<SubmitResult> {
    const key = keyOf(idempotencyKey, idempotencyKeyLifetimeMs);
    const request = { spec: specToWire(spec, limitKey, idempotencyKey), submitter: this.submittedBy, file, ...key };
    if (spec.workflow !== undefined) {
      // Send even a single job through the `SubmitJobs` RPC, not `SubmitJob`. A coordinator decodes `SubmitJobs`
      // requests in small pieces, so a workflow with thousands of steps doesn't block the coordinator's other calls.
      const { jobIds, replayed, duplicates } = await sendSpecs(this.calls, [request.spec], options, () =>
        submitInTurn(this.calls, request, withSubmitTimeout([spec], options), ({ jobs }, once, sent) =>
          callUnary(jobs, 'submitJobs', { ...sent, specs: [sent.spec] }, once),
        ),
      ).then(warnOfSubmission);
      return submitResultOf({ jobId: jobIds[0] ?? '', replayed, duplicate: duplicates.length > 0 });
    }
    // Nothing else in a single job is large enough to take the room of its payload.
    if (spec.onFailure !== undefined || spec.params !== undefined) {
      return sendSpecs(this.calls, [request.spec], options, () => this.singleJobs.submit(request, options));
    }
    const large = detachLargePayloads([request.spec]);
    if (large.length > 0) await uploadPayloads(this.calls, large, options);
    return this.singleJobs.submit(request, options);
  }

  /** Submits up to 10,000 jobs atomically. Resolves with the job ids, in the order of `specs`. */
  async submitMany(specs: readonly JobSpec[], options?: SubmitOptions): Promise<readonly string[]> {
    return jobIdsOf(await this.submitJobs(specs, options));
  }

  /** Like {@link submitMany}, but resolves with a result for each job, which says whether it was a duplicate. */
  async submitBatch(specs: readonly JobSpec[], options?: SubmitOptions): Promise<readonly SubmitResult[]> {
    return this.submitJobs(specs, options);
  }

  private submitJobs(specs: readonly JobSpec[], options?: SubmitOptions): Promise<readonly SubmitResult[]> {
    if (Array.isArray(specs) && specs.length === 0) return Promise.resolve([]);
    const limitKey = defaultLimitKey(this.inheritLimitKey);
    if (this.submitMiddleware === undefined) return this.checkAnswer(specs, this.sendJobs(specs, limitKey, options));
    return submitWithMiddleware(this.submitMiddleware, {
      specs,
      idempotencyKey: options?.idempotencyKey,
      send: (jobs) => this.checkAnswer(jobs, this.sendJobs(jobs, limitKey, options)),
      jobIdsOf,
    });
  }

  /** @internal Submits jobs that have passed the middleware. */
  protected async sendJobs(
    specs: readonly JobSpec[],
    limitKey: string | undefined,
    { idempotencyKey, idempotencyKeyLifetimeMs, file = '', ...options }: SubmitOptions = {},
  ): Promise<readonly SubmitResult[]> {
    const source = { submitter: this.submittedBy, file };
    const request = {
      specs: specsToWire(specs, limitKey, idempotencyKey),
      ...keyOf(idempotencyKey, idempotencyKeyLifetimeMs),
      ...source,
    };
    const patient = withSubmitTimeout(specs, options);
    return sendSpecs(this.calls, request.specs, options, () =>
      submitInTurn(this.calls, request, patient, ({ jobs }, once, sent) => callUnary(jobs, 'submitJobs', sent, once)),
    )
      .then(warnOfSubmission)
      .then(submitResultsOf);
  }

  /**
   * Uploads local files and directories, and returns the value for the field `files` of a command or a workflow. Any
   * number of jobs can use that value. The files keep their paths relative to `cwd`, and their executable bits. Inside
   * a directory, `.gitignore` is heeded and `.git` is left out.
   * @throws SynodClientError `invalidArgument` if a path is missing or leads out of `cwd`, if the files are too large,
   * or if a directory has credentials, such as `.env`, that `paths` doesn't name
   */
  async uploadFiles(paths: readonly string[], { cwd, ...options }: UploadFilesOptions = {}): Promise<Bundle[]> {
    const { archive } = await packFiles(paths, cwd);
    const { sha256 } = await this.bundles.upload(archive, options);
    return [{ sha256, paths: [...paths] }];
  }

  /**
   * Stores 1 byte to 64 MiB in the cluster's value store, and returns the value for a handler's `payloadRef`. Large
   * payloads are uploaded without this call, so it only saves repeated uploads of one payload. `deadlineMs` limits the
   * time without progress.
   * @throws SynodClientError `failedPrecondition` if the cluster has no value store, or no room in it
   */
  uploadValue(bytes: Uint8Array, options: CallOptions = {}): Promise<ValueRef> {
    return uploadValue(this.calls, bytes, options);
  }

  /**
   * Streams a stored payload, result or output that a job or a schedule names. The value's hash is checked at its end,
   * so use the data only if the iteration ends without an error. `deadlineMs` limits the time without progress.
   * @throws SynodClientError `notFound` if the value has expired, and `dataLoss` if it is missing or damaged
   */
  downloadValue(owner: ValueOwner, ref: ValueRef, options: CallOptions = {}): AsyncIterableIterator<Uint8Array> {
    return downloadValue(this.calls, owner, ref, options);
  }

  /** Submits a copy of an existing job, which may have finished already. The copy has no delay and no expiry time. */
  async resubmit(
    jobId: string,
    { idempotencyKey, ...options }: CallOptions & Pick<SubmitOptions, 'idempotencyKey'> = {},
  ): Promise<SubmitResult> {
    const request = { jobId, submitter: this.submittedBy, ...keyOf(idempotencyKey) };
    return this.calls
      .write(({ jobs }, once) => callUnary(jobs, 'resubmitJob', request, once), options, request.idempotencyKey)
      .then(warnOfSubmission)
      .then((response) => ({ ...submitResultOf(response), ...warningsField(response.warnings) }));
  }

  /** Creates a {@link Submitter}, which batches submissions on one stream to reach thousands of jobs per second. */
  submitter(options?: SubmitterOptions): Submitter {
    const submitter = options?.submitter ?? this.submittedBy;
    return new Submitter(this.calls, { ...options, submitter }, this.submitMiddleware, this.inheritLimitKey);
  }

  /**
   * Returns a job. If its last attempt's result is in the value store, it is downloaded into that attempt's `result`.
   * If that fails, the job is still returned, and {@link resultOf} throws the cause.
   * @throws SynodClientError `notFound` if the job doesn't exist
   */
  async get(jobId: string, options: CallOptions & LoadResultOptions = {}): Promise<Job> {
    const job = await getJob(this.calls, jobId, options);
    if (options.loadResult === false) return job;
    const retryForMs = Math.min(RESULT_RETRY_MS, options.deadlineMs ?? this.calls.deadlineMs);
    await loadStoredResult(this.calls, job, { ...options, retryForMs });
    if (options.signal?.aborted) throw abortedError(options.signal);
    return job;
  }

  /** Iterates over the jobs that match `filter`, by default newest first. Pages are fetched on demand, and stored results are not. */
  list(filter: JobFilter = {}, options: ListOptions = {}): AsyncIterableIterator<Job> {
    return listJobs(this.calls, filter, options);
  }

  /**
   * Cancels a job. Resolves when the cluster has recorded the cancellation, and the job stops soon after.
   * `alreadyFinal` is true if the job had already finished. `endedWaits` is then set if `force` has ended the waits
   * of other jobs for its stopped handlers.
   */
  async cancel(
    jobId: string,
    { reason = '', force, ifRevision, ...options }: CancelOptions = {},
  ): Promise<{ readonly alreadyFinal: boolean; readonly endedWaits?: boolean }> {
    checked('CancelJobRequest', { force, ifRevision });
    const request = { jobId, reason, ...(force && { force }), ...(ifRevision && { ifRevision }) };
    const { alreadyFinal, endedWaits } = await this.calls.write(
      ({ jobs }, once) => callUnary(jobs, 'cancelJob', request, once),
      options,
    );
    return { alreadyFinal, ...(endedWaits && { endedWaits }) };
  }

  /**
   * Runs a finished job again under the same id, or makes a waiting job ready immediately. For a workflow or an array,
   * it reruns the child jobs that didn't succeed, or all of them if all succeeded. An id such as `ID.load` reruns the
   * step `load` and the steps that depend on it, and `ID.send.2` reruns one item of the step `send`. An id
   * such as `ID.each.2.load` names a step of a nested workflow.
   * Rejects with `failedPrecondition` if the job is in any other state or finished too long ago, and with `aborted` if
   * `ifRevision` doesn't match.
   *
   * A handler resumes after its recorded durable steps, unless the job had succeeded. The result's `journal` says what
   * is kept.
   */
  async retry(
    jobId: string,
    {
      ifRevision = 0,
      failedItemsOnly = false,
      spec,
      file = '',
      alsoFrom = [],
      markSucceeded = [],
      keepResults = false,
      fromEntry,
      fresh = false,
      dryRun = false,
      ...options
    }: RetryOptions = {},
  ): Promise<RetryResult> {
    if (fromEntry === '') throw new TypeError('fromEntry is empty: name a durable step, or leave it out');
    const corrected = spec && { spec: specToWire(spec), submitter: this.submittedBy, file };
    const request = {
      jobId,
      ifRevision,
      failedItemsOnly,
      alsoFrom,
      markSucceeded,
      keepResults,
      fromEntry: fromEntry ?? '',
      fresh,
      dryRun,
      ...corrected,
    };
    const send = dryRun ? 'patiently' : 'change';
    const known = corrected && { metadata: knownFieldsMetadata('JobSpec') };
    return readRetryJobResponse(
      await sendSpecs(this.calls, [corrected?.spec], { ...options, dryRun }, () =>
        this.calls[send](({ jobs }, once) => callUnary(jobs, 'retryJob', request, { ...once, ...known }), options),
      ),
    );
  }

  /**
   * Changes the priority, queue, delay or payload of a job that is not assigned to a worker. A finished job can get a
   * new payload too, which it uses when it is retried.
   */
  async change(jobId: string, change: CallOptions & JobChange): Promise<void> {
    await changeJob(this.calls, jobId, change);
  }

  /**
   * Deletes a finished job with its payload, its output and its child jobs. The job's idempotency key stays in force.
   * For a job that has only just finished, the call takes up to two seconds, so that waiting callers get the result.
   * With `immediate`, it doesn't wait for them.
   * Rejects with `failedPrecondition` if the job or its parent has not finished, and with `notFound` if there is no such
   * job.
   */
  async delete(
    jobId: string,
    {
      ifRevision = 0,
      immediate,
      ...options
    }: CallOptions & { readonly ifRevision?: number; readonly immediate?: boolean } = {},
  ): Promise<DeleteResult> {
    const { parent } = await this.calls.change(
      ({ jobs }, once) => callUnary(jobs, 'deleteJob', { jobId, ifRevision, ...(immediate && { immediate }) }, once),
      options,
    );
    return parent === undefined ? {} : { parent };
  }

  /**
   * Approves or rejects a `wait` step, such as `ID.approve`. A signal that comes before the step's turn is kept, and
   * repeating a signal changes nothing. Rejects with `failedPrecondition` if the step already has a different signal,
   * or has ended without one. A handler's `waitForSignal('approve')` is answered likewise, as `ID.approve`. The result
   * has `waitsFor` if the signal was kept while the handler waits for one with another name.
   */
  signal(jobId: string, options: SignalOptions = {}): Promise<SignalResult> {
    return signalJob(this.calls, jobId, this.submittedBy, options);
  }

  /**
   * Appends a message to a job's mailbox, from which its handler takes it with `receive`. `data` is sent as JSON, and
   * may take up to 64 MiB. Without a value store, or if the job's payload is secret, the limit is 64 KiB.
   *
   * `to` is a job's id, or a handler job with a `uniqueKey`. The message then goes to the key's
   * started job, or else to its pending job, or else that job is created. Rejects with `failedPrecondition` if the job
   * has finished, and with `resourceExhausted` if its mailbox is full.
   */
  async send(to: string | JobSpec, topic: string, data?: unknown, options: SendOptions = {}): Promise<SendResult> {
    const message = outgoingMessage(topic, data, options);
    const limitKey = defaultLimitKey(this.inheritLimitKey);
    if (typeof to === 'string' || this.submitMiddleware === undefined) {
      return this.sendMessage(recipientOf(to, limitKey), message, options);
    }
    return submitWithMiddleware(this.submitMiddleware, {
      specs: [to],
      idempotencyKey: options.idempotencyKey,
      send: ([job]) => this.sendMessage(recipientOf(job as JobSpec, limitKey), message, options),
      jobIdsOf: ({ jobId }) => [jobId],
    });
  }

  /** @internal Sends a message whose job has passed the middleware. */
  protected async sendMessage(to: Recipient, message: OutgoingMessage, options: CallOptions): Promise<SendResult> {
    const large = dataToUpload(to, message);
    const uploaded = large && { data: '', dataRef: await uploadData(this.calls, large, options) };
    const request = { ...to, ...message, ...uploaded, submitter: this.submittedBy };
    const isSmall = request.data.length <= SMALL_MESSAGE_CHARACTERS;
    const tryOptions = isSmall ? options : { ...options, firstTries: this.sendTurns, enoughMs: SEND_TRY_MS };
    const response = await sendSpecs(this.calls, 'spec' in to ? [to.spec] : [], options, () =>
      submitInTurn(this.calls, request, tryOptions, ({ jobs }, once, sent) =>
        callUnary(jobs, 'sendMessage', sent, once),
      ),
    );
    return readSendMessageResponse(response);
  }

  /** Reports what would happen to each job and step if `specs` were submitted now. Nothing is submitted. */
  async plan(specs: readonly JobSpec[], options: CallOptions = {}): Promise<readonly PlannedJob[]> {
    const request = { specs: specsToWire(specs, defaultLimitKey(this.inheritLimitKey)) };
    const response = await sendSpecs(this.calls, request.specs, { ...options, dryRun: true }, () =>
      this.calls.withFailover(({ jobs }, once) => callUnary(jobs, 'planJobs', request, once), options),
    );
    return readPlanJobsResponse(response).jobs;
  }

  /** Explains why a job is not running, and what would let it start. */
  async explain(jobId: string, options: CallOptions = {}): Promise<Explanation> {
    const response = await this.calls.withFailover(
      ({ jobs }, once) => callUnary(jobs, 'explainJob', { jobId }, once),
      options,
    );
    return readExplainJobResponse(response);
  }

  /**
   * Submits a job, waits for it, and resolves with its handler's return value. Rejects with `JobFailedError` if
   * the job finally fails, is cancelled or expires. If `signal` or `timeoutMs` ends the wait, the job keeps running.
   */
  async run<Result = unknown>(
    spec: HandlerJob<Result>,
    { timeoutMs, ...options }: SubmitOptions & WaitOptions = {},
  ): Promise<Result> {
    const streamed = { [STREAMED_END]: {} };
    const { jobId } = await withoutInheritance(() => this.submit(spec, { ...streamed, ...options }));
    const { signal } = options;
    const limits = { ...(signal && { signal }), ...(timeoutMs !== undefined && { timeoutMs }) };
    return resultOf<Result>(await this.wait(jobId, { ...streamed, ...limits }));
  }

  /** Waits for a job to finish, and resolves with the job. The wait survives coordinator failures. It includes the download of a stored result, as in {@link get}, and lasts while the value store is down. */
  wait(jobId: string, options: WaitOptions & LoadResultOptions = {}): Promise<Job> {
    return this.waits.wait(jobId, options);
  }

  /**
   * Streams a job's output: the stdout and stderr of a command, or the log of a handler function. No byte is delivered
   * twice, even after a switch to another coordinator. For a workflow or an array, streams the output of its child jobs,
   * and each chunk names its child in `part`.
   *
   * With `follow`, a job that runs again repeats its output in chunks with a higher `attempt`.
   *
   * The stream starts at the job's latest attempt. A handler with durable steps continues in a new attempt after each
   * wait, and doesn't repeat its earlier lines. To read those, pass the `attempt` of each of the job's `attempts`.
   */
  logs(jobId: string, options: LogOptions = {}): AsyncIterableIterator<LogChunk> {
    return readLogs(this.calls, jobId, options);
  }

  /**
   * Returns a range of lines from a job's output, and the output's size. For a workflow or an array, returns the lines of
   * its child jobs, and each line names its child in `part`.
   */
  lines(jobId: string, query: LinesQuery = {}, options: CallOptions = {}): Promise<JobLines> {
    return getLines(this.calls, jobId, query, options);
  }

  /**
   * Streams a job's progress updates from its latest attempt on, until the job finishes. A handler reports progress by
   * calling `progress`. A command prints a line such as `[progress 40%] 4 of 10 files` to stdout. A handler with
   * durable steps continues in a new attempt after a wait, so its stream begins with the last update before that attempt.
   */
  progress(jobId: string, options: ProgressOptions = {}): AsyncIterableIterator<JobProgress> {
    return jobProgress(this, jobId, options);
  }

  /**
   * Streams events from now, or after `options.cursor`. If the coordinator fails, the stream resumes on another
   * coordinator. Rejects with `outOfRange` if the cursor is too old.
   */
  async *watchEvents(options: WatchOptions = {}): AsyncGenerator<JobEvent, void, undefined> {
    let { onStart } = options;
    for await (const step of watch(this.calls, options)) {
      onStart?.();
      onStart = undefined;
      yield* step.events;
    }
  }

  /**
   * Checks whether the attempt that holds a fencing token is still the job's current attempt. Use it to protect an
   * external resource that can't compare tokens itself. The answer is up to date (linearizable), but the token can
   * become outdated right afterwards. Only a resource that remembers the highest token it has seen is fully protected.
   * Rejects with `notFound` if the job doesn't exist.
   */
  checkFence(jobId: string, fencingToken: string, options?: CallOptions): Promise<FenceCheck> {
    return checkFence(this.calls, jobId, fencingToken, options);
  }

  /** Lists workers, sorted by id. `includeGone` adds workers that are lost or have left. */
  workers(options: CallOptions & { readonly includeGone?: boolean } = {}): Promise<readonly Worker[]> {
    return listWorkers(this.calls, options);
  }

  /**
   * Returns a worker.
   * @throws SynodClientError `notFound` if the worker is unknown
   */
  worker(workerId: string, options: CallOptions = {}): Promise<Worker> {
    return getWorker(this.calls, workerId, options);
  }

  /**
   * Changes whether a worker gets jobs: cordons it (no new jobs), drains it (no new jobs, and running jobs must end),
   * or reactivates it. Resolves when the cluster has recorded the change.
   */
  setWorkerScheduling(workerId: string, change: WorkerSchedulingChange, options: CallOptions = {}): Promise<void> {
    return setWorkerScheduling(this.calls, workerId, change, options);
  }

  /** Returns the cluster's status, which one coordinator collects from all members. */
  async clusterStatus(options: CallOptions = {}): Promise<ClusterStatus> {
    const response = await this.calls.withFailover(
      ({ cluster }, once) => callUnary(cluster, 'getClusterStatus', {}, once),
      options,
    );
    return readGetClusterStatusResponse(response);
  }

  /**
   * Shows which worker a job's placement key maps to on the hash ring, and which worker would actually receive a job
   * with that key now.
   */
  async showPlacement(query: ShowPlacementQuery, options: CallOptions = {}): Promise<KeyPlacement> {
    const request = writeShowPlacementRequest(checked('ShowPlacementRequest', query));
    const response = await this.calls.withFailover(
      ({ placement }, once) => callUnary(placement, 'showPlacement', request, once),
      options,
    );
    return readShowPlacementResponse(response);
  }

  /**
   * Shows which jobs would be placed on other workers if workers joined or left, or if a queue used another placement
   * policy. This is only a simulation and changes nothing.
   */
  async simulatePlacement(query: SimulatePlacementQuery, options: CallOptions = {}): Promise<PlacementSimulation> {
    const request = writeSimulatePlacementRequest(checked('SimulatePlacementRequest', query));
    const response = await this.calls.withFailover(
      ({ placement }, once) => callUnary(placement, 'simulatePlacement', request, once),
      options,
    );
    return readSimulatePlacementResponse(response);
  }

  /**
   * Transfers leadership to the member `to`, or by default to the most up-to-date member. Rejects with
   * `failedPrecondition` if the target can't lead now. Rejects with `aborted` if the target didn't take over in time,
   * in which case the old leader continues.
   */
  async transferLeadership(to = '', options: CallOptions = {}): Promise<LeadershipTransfer> {
    const response = await this.calls.patiently(
      ({ cluster }, once) => callUnary(cluster, 'transferLeadership', { targetId: to }, once),
      options,
    );
    return readTransferLeadershipResponse(response);
  }

  /**
   * Creates a token with which another coordinator can join the cluster. The token is valid for `ttlMs`, by default one
   * hour. With the option `certificate`, creates a token with which a host can request a TLS certificate (`synod tls
   * join`) instead. Creating such a token rejects with `failedPrecondition` if no coordinator has the certificate
   * authority's key.
   */
  async inviteMember(
    ttlMs = 0,
    options: CallOptions & { readonly certificate?: CertificateGrant } = {},
  ): Promise<Invitation> {
    refuseUnset(options, { certificate: 'invite a coordinator' });
    // Inviting a host that needs a TLS certificate gets a longer timeout. The coordinator may have to ask every other
    // member to find the one that holds the certificate authority's key.
    const patience = options.certificate === undefined ? {} : { deadlineMs: INVITATION_TRY_MS };
    const response = await this.calls.withFailover(
      ({ cluster }, once) =>
        callUnary(cluster, 'inviteMember', { ...options.certificate, ttlMs }, { ...once, ...patience }),
      options,
    );
    return readInviteMemberResponse(response);
  }

  /**
   * Removes a coordinator from the cluster. Resolves when the coordinator's data directory is no longer needed. Rejects
   * with `failedPrecondition` if the cluster would have no quorum without that coordinator.
   */
  async removeMember(id: string, options: CallOptions = {}): Promise<MemberRemoval> {
    // Check beforehand whether `id` is a member. The response alone can mislead: if the removal succeeds but is
    // retried, the retry reports that `id` was not a member.
    const { members } = await this.clusterStatus(options);
    const response = await this.calls.withFailover(
      ({ cluster }, once) => callUnary(cluster, 'removeMember', { id }, { ...once, deadlineMs: REMOVAL_TRY_MS }),
      options,
    );
    const { wasMember, memberIds } = readRemoveMemberResponse(response);
    return { wasMember: wasMember || members.some((member) => member.id === id), memberIds };
  }

  /**
   * Streams a backup of everything acknowledged before the call, including finished jobs. If `key` is given, the backup
   * is encrypted with it. An interrupted backup is not resumed, so the caller must start again.
   */
  async *backup(...given: [key?: string]): AsyncGenerator<Uint8Array, void, undefined> {
    if (given.length > 0) refuseUnset({ key: given[0] }, { key: 'leave the backup unencrypted' });
    const [key = ''] = given;
    // The backup stream can't fail over to another coordinator. So first call `clusterStatus`, which can. Afterwards
    // the client is connected to a coordinator that responds, and the backup uses that one.
    await this.clusterStatus();
    const { channels } = this.calls;
    try {
      const stream = channels.makeBackup(channels.current(), { key });
      for await (const { data } of readStream<WireMakeBackupResponse>(stream, undefined)) yield data;
    } catch (error) {
      throw toClientError(error);
    }
  }

  /**
   * Lets a cluster that was restored from a backup resume work. Until this call, such a cluster starts no jobs. With
   * `dryRun`, only reports what would happen. Both read every job, so pass a long `deadlineMs` for a large backlog.
   */
  async releaseCluster({
    dryRun = false,
    ...options
  }: CallOptions & { readonly dryRun?: boolean } = {}): Promise<ClusterRelease> {
    const response = await this.calls[dryRun ? 'withFailover' : 'write'](
      ({ cluster }, once) => callUnary(cluster, 'releaseCluster', { dryRun }, once),
      // A dry run starts over with each try, so one try must be long enough to read a large backlog.
      { ...options, enoughMs: Math.floor((options.deadlineMs ?? 0) / 3) },
    );
    return readReleaseClusterResponse(response);
  }

  /**
   * Sets how many bytes the cluster's unfinished jobs may take, from 1 MiB to 1 TiB. No job is removed if they already
   * take more. {@link clusterStatus} reports the use.
   */
  async setBacklogBudget(budgetBytes: number, options: CallOptions = {}): Promise<void> {
    await this.calls.write(
      ({ cluster }, once) => callUnary(cluster, 'setBacklogBudget', { budgetBytes }, once),
      options,
    );
  }

  /**
   * Sets cluster time to the time that a majority of the coordinators' clocks shows, even if that is earlier. Schedules
   * and rate limits then restart from the new time. No job is changed.
   */
  async resetTime(options: CallOptions = {}): Promise<TimeReset> {
    const response = await this.calls.withFailover(
      ({ cluster }, once) => callUnary(cluster, 'resetTime', {}, once),
      options,
    );
    return readResetTimeResponse(response);
  }

  /**
   * Declares that no other cluster uses the value store, so that this cluster may remove everything from it that it
   * doesn't name. Call it after a restore, once the original cluster is gone, or after the store was replaced. It fails
   * while another cluster runs on the store. The cluster keeps the `objects` that it takes over for at least `keepForMs`.
   */
  async adoptValueStore(
    options: CallOptions = {},
  ): Promise<{ readonly location: string; readonly objects: number; readonly keepForMs: number }> {
    const { location, objects, keepForMs } = await this.calls.change(
      ({ values }, once) => callUnary(values, 'adoptValueStore', {}, once),
      // The cluster can't answer a resent adoption, so the first request gets the call's whole deadline.
      { ...options, enoughMs: options.deadlineMs ?? this.calls.deadlineMs, probesFirst: true },
    );
    return { location, objects: Number(objects), keepForMs: Number(keepForMs) };
  }

  /** Closes all connections, which fails any calls in progress. It is safe to call more than once. */
  close(): void {
    this.waits.close();
    this.singleJobs.close();
    this.calls.channels.close();
    this.credentials.release();
  }
}

function jobIdsOf(results: readonly SubmitResult[]): readonly string[] {
  return results.map(({ jobId }) => jobId);
}

function withSubmitTimeout(specs: readonly JobSpec[], options: CallOptions) {
  const jobs = specs.reduce((sum, spec) => sum + (spec.workflow ? allJobsOf(stepJobsOf<JobSpec>(spec)).length : 1), 0);
  return { ...options, enoughMs: jobs * TIMEOUT_PER_JOB_MS };
}
