import { parseJoinToken } from '@synod/base';
import type { Clock, Timers } from '@synod/base';
import { callUnary } from '@synod/rpc';
import {
  readExplainJobResponse,
  readGetClusterStatusResponse,
  readInviteMemberResponse,
  readPlanJobsResponse,
  readReleaseClusterResponse,
  readRemoveMemberResponse,
  readShowPlacementResponse,
  readSimulatePlacementResponse,
  readTransferLeadershipResponse,
  writeShowPlacementRequest,
  writeSimulatePlacementRequest,
} from '@synod/wire';
import type { WireMakeBackupResponse } from '@synod/wire';
import { AccessClient } from './access.js';
import { addressesOr, tokenOr } from './addresses.js';
import { Calls, type CallOptions, type UnavailableNotice } from './calls.js';
import { Channels, type ClientSecurity } from './channels.js';
import { checked } from './convert/checks.js';
import { specsToWire, specToWire } from './convert/spec.js';
import { clientError } from './errors.js';
import { toClientError } from './faults.js';
import type {
  ClusterRelease,
  ClusterStatus,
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
  ShowPlacementQuery,
  SimulatePlacementQuery,
  Worker,
} from './generated/api-types.js';
import { JobSets } from './job-sets.js';
import { checkFence, getJob, listJobs } from './jobs.js';
import { keyOf, submitUnderKey } from './own-keys.js';
import { getLines } from './lines.js';
import { readLogs } from './logs.js';
import { Notifications } from './notifications.js';
import { resultOf } from './job-result.js';
import { readStream } from './read-stream.js';
import { readProgress, type JobProgress, type ProgressOptions } from './progress.js';
import { QueuesClient } from './queues.js';
import { Schedules } from './schedules.js';
import { Submitter, type SubmitterOptions } from './submitter.js';
import { systemTime } from './system-time.js';
import type { CertificateGrant, HandlerJob, JobSpec, LogOptions, WatchOptions } from './types.js';
import { JobWaits, type WaitOptions } from './wait.js';
import { watch } from './watch.js';
import { getWorker, listWorkers, setWorkerScheduling, type WorkerSchedulingChange } from './workers.js';

export interface SynodClientOptions {
  /**
   * Coordinators as host:port; any of them will do, the others are for when it fails. Default: those that the environment variable
   * `SYNOD_ADDRESS` names, separated by commas; else 127.0.0.1:7401, :7402 and :7403, where `synod dev` puts them.
   */
  readonly addresses?: readonly string[];
  readonly security?: ClientSecurity;
  /** For a cluster that needs one. Default: that of the environment variable `SYNOD_TOKEN`; empty: none. */
  readonly token?: string | undefined;
  /** Whole time for one call with all its retries; default 30,000. */
  readonly deadlineMs?: number;
  /** How long to look for a first coordinator, though each is tried; default: as long as `deadlineMs`. */
  readonly connectDeadlineMs?: number;
  /** Who submits, for people who look at the jobs later: a name of the program, or `anna@web1`. Default: nobody is named. */
  readonly submitter?: string;
  /** Told at each failed try, so that a long outage can be shown. */
  readonly onUnavailable?: (notice: UnavailableNotice) => void;
}

/** @internal For tests: another clock, no coordinators. */
export interface SynodClientModules {
  readonly time?: Clock & Timers;
  readonly channels?: Channels;
  /** Every try gets at least this long, so that a test that counts requests sees no repetition on a slow machine. */
  readonly minTryMs?: number | undefined;
}

export interface SubmitOptions extends CallOptions {
  /** The same key again gives the first answer, not another job; at most 256 characters. Default: a new one for each call. */
  readonly idempotencyKey?: string;
  /** For how long the key is remembered: a second to 7 days; default 24 hours. */
  readonly idempotencyKeyLifetimeMs?: number;
  /** Where the jobs stood, for people who look at them later. */
  readonly file?: string;
}

export interface JobChange {
  readonly priority?: number;
  readonly queue?: string;
  /** Rejects with `aborted` unless the job has this revision. */
  readonly ifRevision?: number;
}

export interface SubmitResult {
  readonly jobId: string;
  /** True when the key was used before, and this is the answer of then. */
  readonly replayed: boolean;
}

const DEFAULT_DEADLINE_MS = 30_000;
/** A few times what a cluster needs that has little else to do: thousands of jobs that are sent again would keep a busy one busier. */
const ENOUGH_MS_A_JOB = 1;

/** The coordinators that stay may have to be heard first, and to catch up. */
const REMOVAL_TRY_MS = 15_000;
const INVITATION_TRY_MS = 20_000;

/**
 * Submits jobs and follows them. Every call finds a coordinator that answers, and repeats what was lost on the way; a submit
 * carries an idempotency key, so that a repetition never makes a second job. All errors are `SynodClientError`s.
 */
export class SynodClient {
  /** Jobs that are submitted again and again. */
  readonly schedules: Schedules;
  private readonly calls: Calls;
  private readonly waits: JobWaits;
  /** What is set of queues, and what is in them. */
  readonly queues: QueuesClient;
  /** Counts, statistics, and actions on many jobs at once. */
  readonly bulk: JobSets;
  /** Who is told when something is wrong. */
  readonly notifications: Notifications;
  /** Tokens, and who did what. */
  readonly access: AccessClient;
  private readonly submittedBy: string;

  constructor(options?: SynodClientOptions);
  /** @internal */
  constructor(options: SynodClientOptions, modules?: SynodClientModules);
  constructor(options: SynodClientOptions = {}, { time = systemTime, channels, minTryMs }: SynodClientModules = {}) {
    const deadlineMs = options.deadlineMs ?? DEFAULT_DEADLINE_MS;
    this.calls = new Calls(
      channels ?? new Channels(addressesOr(options.addresses), { ...options.security, token: tokenOr(options.token) }),
      {
        deadlineMs,
        connectDeadlineMs: options.connectDeadlineMs ?? deadlineMs,
        minTryMs,
        onUnavailable: options.onUnavailable,
      },
      time,
    );
    this.submittedBy = options.submitter ?? '';
    this.waits = new JobWaits(this.calls);
    this.schedules = new Schedules(this.calls, this.submittedBy);
    this.bulk = new JobSets(this.calls);
    this.notifications = new Notifications(this.calls);
    this.queues = new QueuesClient(this.calls);
    this.access = new AccessClient(this.calls);
  }

  /** Resolves when a quorum of coordinators has the job on disk. */
  async submit(
    spec: JobSpec,
    { idempotencyKey, idempotencyKeyLifetimeMs, file = '', ...options }: SubmitOptions = {},
  ): Promise<SubmitResult> {
    const source = { submitter: this.submittedBy, file };
    const request = { spec: specToWire(spec), ...keyOf(idempotencyKey, idempotencyKeyLifetimeMs), ...source };
    if (spec.workflow !== undefined) {
      // Coordinators decode this call in slices, so that thousands of steps hold up nobody.
      const { jobIds, replayed } = await submitUnderKey(
        this.calls,
        request.idempotencyKey,
        patientFor([spec], options),
        ({ jobs }, once) => callUnary(jobs, 'submitJobs', { ...request, specs: [request.spec] }, once),
      );
      return { jobId: jobIds[0] ?? '', replayed };
    }
    const { jobId, replayed } = await submitUnderKey(this.calls, request.idempotencyKey, options, ({ jobs }, once) =>
      callUnary(jobs, 'submitJob', request, once),
    );
    return { jobId, replayed };
  }

  /** All or none, in one call: at most 10,000 jobs or 4 MiB. Ids come in the order of the specs. */
  async submitMany(
    specs: readonly JobSpec[],
    { idempotencyKey, idempotencyKeyLifetimeMs, file = '', ...options }: SubmitOptions = {},
  ): Promise<readonly string[]> {
    const source = { submitter: this.submittedBy, file };
    const request = { specs: specsToWire(specs), ...keyOf(idempotencyKey, idempotencyKeyLifetimeMs), ...source };
    const patient = patientFor(specs, options);
    const { jobIds } = await submitUnderKey(this.calls, request.idempotencyKey, patient, ({ jobs }, once) =>
      callUnary(jobs, 'submitJobs', request, once),
    );
    return jobIds;
  }

  /** A new job like this one, which may be in history. It starts at once: a delay and a time of expiry are left out. */
  async resubmit(
    jobId: string,
    { idempotencyKey, ...options }: CallOptions & Pick<SubmitOptions, 'idempotencyKey'> = {},
  ): Promise<SubmitResult> {
    const request = { jobId, submitter: this.submittedBy, ...keyOf(idempotencyKey, undefined) };
    return submitUnderKey(this.calls, request.idempotencyKey, options, ({ jobs }, once) =>
      callUnary(jobs, 'resubmitJob', request, once),
    );
  }

  /** For thousands of jobs a second: batches by itself, on one stream. */
  submitter(options?: SubmitterOptions): Submitter {
    return new Submitter(this.calls, { submitter: this.submittedBy, ...options });
  }

  /** @throws SynodClientError `notFound` */
  get(jobId: string, options?: CallOptions): Promise<Job> {
    return getJob(this.calls, jobId, options);
  }

  /** Newest first; pages are fetched as they are read. */
  list(filter: JobFilter = {}): AsyncIterableIterator<Job> {
    return listJobs(this.calls, filter);
  }

  /** Resolves when the cancellation is decided; the job ends soon after. True when it had ended before. */
  async cancel(
    jobId: string,
    { reason = '', ...options }: CallOptions & { readonly reason?: string } = {},
  ): Promise<{ readonly alreadyFinal: boolean }> {
    const { alreadyFinal } = await this.calls.withFailover(
      ({ jobs }, once) => callUnary(jobs, 'cancelJob', { jobId, reason }, once),
      options,
    );
    return { alreadyFinal };
  }

  /**
   * Runs a job again that has ended, under its id, or ends the wait of one that waits. Rejects with `failedPrecondition` in any other
   * state, and when it ended too long ago; with `aborted` when it hasn't the revision of `ifRevision`. A call that was repeated
   * because its answer was lost may be told `failedPrecondition` though it took effect. Of a workflow or an array it runs what didn't succeed,
   * or else all; `ID.load` runs that step and those behind it.
   */
  async retry(
    jobId: string,
    { ifRevision = 0, ...options }: CallOptions & { readonly ifRevision?: number } = {},
  ): Promise<void> {
    await this.calls.change(({ jobs }, once) => callUnary(jobs, 'retryJob', { jobId, ifRevision }, once), options);
  }

  /** Another priority or queue for a job that no worker has. */
  async change(jobId: string, { ifRevision = 0, priority, queue, ...options }: CallOptions & JobChange): Promise<void> {
    const request = { jobId, ifRevision, ...(priority === undefined ? {} : { priority }), queue: queue ?? '' };
    await this.calls.change(({ jobs }, once) => callUnary(jobs, 'changeJob', request, once), options);
  }

  /** What submitting these would do now, job by job and step by step. Nothing is submitted. */
  async plan(specs: readonly JobSpec[], options: CallOptions = {}): Promise<readonly PlannedJob[]> {
    const request = { specs: specsToWire(specs) };
    const response = await this.calls.withFailover(
      ({ jobs }, once) => callUnary(jobs, 'planJobs', request, once),
      options,
    );
    return readPlanJobsResponse(response).jobs;
  }

  /** Why a job does not run, and what would start it. */
  async explain(jobId: string, options: CallOptions = {}): Promise<Explanation> {
    const response = await this.calls.withFailover(
      ({ jobs }, once) => callUnary(jobs, 'explainJob', { jobId }, once),
      options,
    );
    return readExplainJobResponse(response);
  }

  /**
   * Submits a job and resolves with what its handler returned. Rejects with `JobFailedError` when the job failed for good, was
   * cancelled or expired. One that is given up (`signal`, `timeoutMs`) goes on.
   */
  async run<Result = unknown>(
    spec: HandlerJob<Result>,
    { timeoutMs, ...options }: SubmitOptions & WaitOptions = {},
  ): Promise<Result> {
    const { jobId } = await this.submit(spec, options);
    const { signal } = options;
    return resultOf<Result>(
      await this.wait(jobId, { ...(signal && { signal }), ...(timeoutMs !== undefined && { timeoutMs }) }),
    );
  }

  /** Resolves with the job when it has ended, whatever happens to coordinators meanwhile. */
  wait(jobId: string, options: WaitOptions = {}): Promise<Job> {
    return this.waits.wait(jobId, options);
  }

  /** Output of a command, or the log of a handler, each byte once. */
  logs(jobId: string, options: LogOptions = {}): AsyncIterableIterator<LogChunk> {
    return readLogs(this.calls, jobId, options);
  }

  /** Some lines of the output, from any place in it, and its size. */
  lines(jobId: string, query: LinesQuery = {}, options: CallOptions = {}): Promise<JobLines> {
    return getLines(this.calls, jobId, query, options);
  }

  /**
   * What a job says of its progress, through all of its attempts, until it ends: by a handler's `progress`, or by lines of a command's
   * stdout such as `[progress 40%] 4 of 10 files`.
   */
  progress(jobId: string, { signal, quietBytes }: ProgressOptions = {}): AsyncIterableIterator<JobProgress> {
    return readProgress(this.logs(jobId, { follow: true, ...(signal && { signal }) }), quietBytes);
  }

  /** Events from now, or from behind a cursor; goes on elsewhere when its coordinator is lost. `outOfRange`: the cursor is too old. */
  async *watchEvents(options: WatchOptions = {}): AsyncGenerator<JobEvent, void, undefined> {
    for await (const step of watch(this.calls, options)) yield* step.events;
  }

  /**
   * Whether a fencing token may still write, for resources that can't compare tokens themselves. Linearizable. A write that follows
   * is protected only if the resource remembers the highest token it saw. `notFound`: there is no such job.
   */
  checkFence(jobId: string, fencingToken: string, options?: CallOptions): Promise<FenceCheck> {
    return checkFence(this.calls, jobId, fencingToken, options);
  }

  /** Sorted by id; with `includeGone` also those that are lost or left. */
  workers(options: CallOptions & { readonly includeGone?: boolean } = {}): Promise<readonly Worker[]> {
    return listWorkers(this.calls, options);
  }

  /** @throws SynodClientError `notFound` */
  worker(workerId: string, options: CallOptions = {}): Promise<Worker> {
    return getWorker(this.calls, workerId, options);
  }

  /** Resolves when it is decided. `failedPrecondition` while a member of the cluster runs a program that can't do it. */
  setWorkerScheduling(workerId: string, change: WorkerSchedulingChange, options: CallOptions = {}): Promise<void> {
    return setWorkerScheduling(this.calls, workerId, change, options);
  }

  /** The cluster as one coordinator sees it by asking the others. */
  async clusterStatus(options: CallOptions = {}): Promise<ClusterStatus> {
    const response = await this.calls.withFailover(
      ({ cluster }, once) => callUnary(cluster, 'getClusterStatus', {}, once),
      options,
    );
    return readGetClusterStatusResponse(response);
  }

  /** Who owns a key, and who would get a job of it now. */
  async showPlacement(query: ShowPlacementQuery, options: CallOptions = {}): Promise<KeyPlacement> {
    const request = writeShowPlacementRequest(checked('ShowPlacementRequest', query));
    const response = await this.calls.withFailover(
      ({ placement }, once) => callUnary(placement, 'showPlacement', request, once),
      options,
    );
    return readShowPlacementResponse(response);
  }

  /** What would move if workers came, went, or a queue were placed otherwise; nothing is changed. */
  async simulatePlacement(query: SimulatePlacementQuery, options: CallOptions = {}): Promise<PlacementSimulation> {
    const request = writeSimulatePlacementRequest(checked('SimulatePlacementRequest', query));
    const response = await this.calls.withFailover(
      ({ placement }, once) => callUnary(placement, 'simulatePlacement', request, once),
      options,
    );
    return readSimulatePlacementResponse(response);
  }

  /**
   * Hands the lead to the member `to`, or to the one that is furthest. Rejects with `failedPrecondition` when it can't lead now, and
   * with `aborted` when it didn't take over in time: then the leader goes on.
   */
  async transferLeadership(to = '', options: CallOptions = {}): Promise<LeadershipTransfer> {
    const response = await this.calls.withFailover(
      ({ cluster }, once) => callUnary(cluster, 'transferLeadership', { targetId: to }, once),
      options,
    );
    return readTransferLeadershipResponse(response);
  }

  /**
   * A word with which other coordinators may join, for `ttlMs`; default an hour. With `certificate` it is one for `synod tls join`, and rejects with
   * `failedPrecondition` when no coordinator has the authority's key.
   */
  async inviteMember(
    ttlMs = 0,
    options: CallOptions & { readonly certificate?: CertificateGrant } = {},
  ): Promise<Invitation> {
    // The coordinator may have to ask each of the others for the key.
    const patience = options.certificate === undefined ? {} : { deadlineMs: INVITATION_TRY_MS };
    const response = await this.calls.withFailover(
      ({ cluster }, once) =>
        callUnary(cluster, 'inviteMember', { ...options.certificate, ttlMs }, { ...once, ...patience }),
      options,
    );
    if (options.certificate !== undefined && parseJoinToken(response.token) === undefined)
      throw clientError('failedPrecondition', 'this coordinator is too old to sign certificates: upgrade it');
    return readInviteMemberResponse(response);
  }

  /**
   * Takes a coordinator out of the cluster. When this resolves its data directory isn't needed any more. Rejects with `failedPrecondition`
   * when nothing could be decided without it.
   */
  async removeMember(id: string, options: CallOptions = {}): Promise<MemberRemoval> {
    // A try that took effect may be repeated, and would find that it is no member.
    const { members } = await this.clusterStatus(options);
    const response = await this.calls.withFailover(
      ({ cluster }, once) => callUnary(cluster, 'removeMember', { id }, { ...once, deadlineMs: REMOVAL_TRY_MS }),
      options,
    );
    const { wasMember, memberIds } = readRemoveMemberResponse(response);
    return { wasMember: wasMember || members.some((member) => member.id === id), memberIds };
  }

  /**
   * The bytes of a backup with all that was acknowledged before: the state, and the jobs that have ended. `key` encrypts it. One that breaks off is
   * begun anew by the caller.
   */
  async *backup(key = ''): AsyncGenerator<Uint8Array, void, undefined> {
    // Finds a coordinator that answers.
    await this.clusterStatus();
    const { channels } = this.calls;
    try {
      const stream = channels.makeBackup(channels.current(), { key });
      for await (const { data } of readStream<WireMakeBackupResponse>(stream, undefined)) yield data;
    } catch (error) {
      throw toClientError(error);
    }
  }

  /** Lets a cluster go on that was restored from a backup; `dryRun` only says what that would do. */
  async releaseCluster({
    dryRun = false,
    ...options
  }: CallOptions & { readonly dryRun?: boolean } = {}): Promise<ClusterRelease> {
    const response = await this.calls.withFailover(
      ({ cluster }, once) => callUnary(cluster, 'releaseCluster', { dryRun }, once),
      options,
    );
    return readReleaseClusterResponse(response);
  }

  /** Closes all connections; what is under way fails. Twice is fine. */
  close(): void {
    this.waits.close();
    this.calls.channels.close();
  }
}

function patientFor(specs: readonly JobSpec[], options: CallOptions) {
  const jobs = specs.reduce((sum, { workflow }) => sum + (workflow?.steps.length ?? 1), 0);
  return { ...options, enoughMs: jobs * ENOUGH_MS_A_JOB };
}
