import { acceptStream, apiError, bidi, createRpcServer, rpcError, serverStream } from '@synod/rpc';
import { encodeStatus, toRpcError, unary, unimplemented, type RpcServer } from '@synod/rpc';
import {
  services,
  type WireAttemptInput,
  type WireEventInput,
  type WireExplainJobResponseInput,
  type WireGetJobLogsRequest,
  type WireGetJobLogsResponseInput,
  type WireJobInput,
  type WireGetClusterStatusResponseInput,
  type WireJobSpec,
  type WireListJobsRequest,
  type WireNotKeptInput,
  type WireQueueInput,
  type WireQueueKeyInput,
  type WireScheduleDayInput,
  type WireLimitInput,
  type WireScheduleInput,
  type WireShowPlacementResponseInput,
  type WireSimulatePlacementResponseInput,
  type WireWatchEventsResponseInput,
  type WireSetWorkerSchedulingRequest,
  type WireSubmission,
  type WireSubmissionAnswerInput,
  type WireSubmitJobRequest,
  type WireSubmitStreamRequest,
  type WireWorkerInput,
} from '@synod/wire';
import { FAKE_ACCESS } from './fake-access.spec-support.js';
import { FakeBundles } from './fake-bundles.spec-support.js';
import { FakeValues } from './fake-values.spec-support.js';
import { fakeLimits } from './fake-limits.spec-support.js';
import { fakeNotifications, JOB_SET_ANSWERS } from './fake-insights.spec-support.js';

interface Watcher {
  write(response: WireWatchEventsResponseInput): unknown;
  end(): void;
}

/** The scripted outcome of a submitted job. */
export interface Fate {
  readonly state?: WireJobInput['state'];
  readonly attempt?: WireAttemptInput;
  readonly output?: readonly WireGetJobLogsResponseInput[];
  /** If true, the job runs until it is cancelled. */
  readonly runsOn?: boolean;
}

/** The state of the fake queue `mail`. */
const QUEUE: WireQueueInput = {
  queue: 'mail',
  settings: { maxRunning: 4, rate: { tokens: 10, perMs: 1_000, burst: 10 } },
  paused: true,
  pauseReason: 'server moves',
  revision: 3,
  waiting: 1,
  ready: 7,
  running: 4,
  deadLetters: 2,
  waitingForKey: 3,
  tokens: 0,
  nextTokenMs: 1_700_000_000_000,
};

const EXPLAINED: WireExplainJobResponseInput = {
  state: 'JOB_STATE_READY',
  jobsBefore: 5,
  summary: 'queue mail is paused: server moves',
  hindrances: [
    { code: 'queuePaused', message: 'queue mail is paused: server moves', remedy: 'synod queue resume mail' },
    { code: 'rateLimited', message: 'its rate is used', remedy: 'wait', untilMs: 1_700_000_000_000 },
  ],
};

/**
 * A fake coordinator on a loopback port that keeps jobs in memory. Jobs don't really run: the test scripts each job's
 * outcome as a {@link Fate}.
 */
export class FakeCluster {
  address = '';
  readonly bundles = new FakeBundles();
  readonly values = new FakeValues();
  readonly submitted: WireJobSpec[] = [];
  readonly keys: string[] = [];
  readonly keyLifetimesMs: string[] = [];
  /** The submitter and source file of each submitted job. */
  readonly sources: (readonly [submitter: string, file: string])[] = [];
  readonly cancelled: { readonly jobId: string; readonly reason: string }[] = [];
  readonly listed: WireListJobsRequest[] = [];
  /** Requests to the placement service. */
  readonly placements: unknown[] = [];
  /** The requests received to change jobs and queues. */
  readonly changes: unknown[] = [];
  readonly jobs = new Map<string, WireJobInput>();
  readonly logsAsked: WireGetJobLogsRequest[] = [];
  readonly scheduled: WireSetWorkerSchedulingRequest[] = [];
  /** The state of the fake worker w1. */
  worker: WireWorkerInput = WORKER;
  /** How many status requests it takes until the fake worker w1 reports that it has no active attempts. */
  pollsUntilIdle = 0;
  queue: WireQueueInput = QUEUE;
  /** The limit keys of any queue. */
  leftOutOfRedrive: { needOwnRetry?: number; progressLost?: number; valuesExpired?: number } = {};
  queueKeys: { busiest: WireQueueKeyInput[]; configured: WireQueueKeyInput[]; partial?: boolean } = {
    busiest: [],
    configured: [],
  };
  explained: WireExplainJobResponseInput = EXPLAINED;
  schedules: readonly WireScheduleInput[] = [];
  readonly limits: WireLimitInput[] = [];
  status: WireGetClusterStatusResponseInput = STATUS;
  events: WireEventInput[] = [];
  fate: Fate = {};
  /** The output of single attempts, by number, which takes precedence over `fate.output`. 0 is the latest attempt. */
  outputByAttempt: Map<number, NonNullable<Fate['output']>> | undefined;
  /** What lists of jobs say about jobs that are no longer kept. */
  notKept: WireNotKeptInput | undefined;
  /** The days of any schedule. */
  days: WireScheduleDayInput[] = [];
  /** The lines of any job's output. If undefined, a request for lines fails. */
  lines: readonly string[] | undefined = ['hi'];
  /** Returns the chunks of a backup for the given passphrase. */
  backup: (key: string) => Iterable<string> = (key) => ['a backup', key === '' ? '' : ` under ${key}`];
  /** The finished jobs for whose stopped handlers other jobs wait. */
  readonly awaitedJobIds = new Set<string>();
  /** How many `cluster release` requests took effect, letting a cluster restored from a backup start jobs again. */
  releases = 0;
  /** Resolves when a client starts watching events. */
  readonly watched: Promise<void>;
  private noteWatcher: () => void = () => undefined;
  private readonly watchers = new Set<Watcher>();
  private readonly logReaders = new Set<() => void>();
  private server: RpcServer | undefined;

  constructor() {
    this.watched = new Promise((resolve) => (this.noteWatcher = resolve));
  }

  async start(): Promise<this> {
    const server = createRpcServer({ security: { insecure: false }, reflection: false });
    server.addService(services.JobService, {
      submitJob: unary(async ({ spec, ...key }) => ({ jobId: this.submit(spec, key) })),
      submitJobs: unary(async ({ specs, ...key }) => ({
        jobIds: specs.map((spec, index) => this.submit(spec, key, `specs[${index}]`)),
      })),
      submitStream: bidi((stream) => {
        acceptStream(stream);
        stream.on('data', ({ submissions }: WireSubmitStreamRequest) => {
          stream.write({ answers: submissions.map((submission) => this.answer(submission)) });
        });
        stream.on('end', () => stream.end());
      }),
      getJob: unary(async ({ jobId }) => ({ job: this.find(jobId) })),
      listJobs: unary(async (request) => {
        this.listed.push(request);
        return { jobs: [...this.jobs.values()].reverse(), nextPageToken: '', notKept: this.notKept };
      }),
      cancelJob: unary(async ({ jobId, reason, force }) => this.cancel(jobId, reason, force)),
      retryJob: unary(async ({ jobId, ifRevision, fromEntry, fresh, dryRun }) => {
        const cut = { ...(fromEntry !== '' && { fromEntry }), ...(fresh && { fresh }), ...(dryRun && { dryRun }) };
        this.changes.push({ retry: jobId, ifRevision, ...cut });
        return {
          revision: 2,
          abandonedBy: this.jobs.get(jobId)?.calledBy ?? null,
          ...(fromEntry !== '' && { journal: { kept: ['charge'], removed: [fromEntry] } }),
        };
      }),
      changeJob: unary(async ({ jobId, priority, queue, delayMs, ifRevision }) => {
        this.changes.push({ change: jobId, priority, queue, delayMs, ifRevision });
        return { revision: 2 };
      }),
      signalJob: unary(async ({ jobId }) =>
        jobId.endsWith('.misspelt')
          ? { outcome: 'SIGNAL_OUTCOME_KEPT' as const, name: 'misspelt', waitsFor: 'approve' }
          : { outcome: 'SIGNAL_OUTCOME_DELIVERED' as const },
      ),
      sendMessage: unary(async (request) => {
        this.changes.push({ send: request });
        return { jobId: 'j1', created: request.jobId === '' };
      }),
      getJobTimeline: unary(async () => ({})),
      getTaskMap: unary(async () => ({})),
      getStepNeeds: unary(async () => ({})),
      countQueuedJobs: unary(async () => ({})),
      countWaitingSteps: unary(async () => ({})),
      listWaitingSteps: unary(async () => ({})),
      listStuckJobs: unary(async () => ({})),
      ...JOB_SET_ANSWERS,
      getJobLines: unary(async () => {
        if (this.lines === undefined) throw rpcError('NOT_FOUND', '', 'the output is gone');
        return { attempt: 1, lines: this.lines.map((text) => ({ text })), stdout: { to: 3, sizeBytes: 3 } };
      }),
      explainJob: unary(async () => this.explained),
      planJobs: unary(async () => ({
        jobs: [{ runs: 1, outcome: 'starts', message: 'at once', workers: { online: 2, fitting: 1 } }],
      })),
      checkFence: unary(async ({ jobId, fencingToken }) => {
        const { state, attempts } = this.find(jobId);
        const newestToken = attempts?.at(-1)?.fencingToken;
        return {
          current: newestToken === fencingToken,
          newestToken: String(newestToken),
          jobState: state ?? 'JOB_STATE_UNSPECIFIED',
        } as const;
      }),
      watchEvents: serverStream((_request, stream) => {
        this.watchers.add(stream);
        this.noteWatcher();
        stream.write({ events: this.events, cursor: 'c1' });
      }),
      getJobLogs: serverStream((request, stream) => {
        const { jobId } = request;
        this.logsAsked.push(request);
        const { state } = this.find(jobId);
        for (const chunk of this.outputByAttempt?.get(request.attempt) ?? this.fate.output ?? []) stream.write(chunk);
        if (state === 'JOB_STATE_RUNNING') this.logReaders.add(() => stream.end());
        else stream.end();
      }),
    });
    server.addService(services.WorkerService, {
      listWorkers: unary(async () => ({ workers: [this.worker] })),
      getWorker: unary(async ({ workerId }) => ({ worker: this.look(workerId) })),
      setWorkerScheduling: unary(async (request) => {
        this.worker = { ...this.look(request.workerId), scheduling: request.scheduling };
        this.scheduled.push(request);
        return {};
      }),
    });
    server.addService(services.QueueService, {
      listQueues: unary(async () => ({ queues: [this.queue] })),
      getQueue: unary(async () => ({ queue: this.queue })),
      explainQueue: unary(async () => ({})),
      setQueue: unary(async ({ queue, settings, ifRevision }) => {
        this.changes.push({ set: queue, settings, ifRevision });
        return { revision: 4 };
      }),
      pauseQueue: unary(async ({ queue, reason }) => {
        this.changes.push({ pause: queue, reason });
        return { revision: 4 };
      }),
      resumeQueue: unary(async ({ queue }) => {
        this.changes.push({ resume: queue });
        return { revision: 4 };
      }),
      resetQueue: unary(async ({ queue }) => {
        this.changes.push({ reset: queue });
        return {};
      }),
      redriveQueue: unary(async ({ queue, limit }) => {
        this.changes.push({ redrive: queue, limit });
        // Retry (redrive) at most five failed jobs per call, so that the CLI has to call again.
        return limit > 5 ? { redriven: 5, more: true } : { redriven: limit, more: false, ...this.leftOutOfRedrive };
      }),
      listQueueKeys: unary(async ({ pageSize, pageToken }) => {
        const { busiest, configured, partial = false } = this.queueKeys;
        const start = Number(pageToken);
        const end = start + pageSize;
        return {
          busiest: start === 0 ? busiest : [],
          configured: configured.slice(start, end),
          nextPageToken: end < configured.length ? String(end) : '',
          partial,
        };
      }),
      getQueueKey: unary(async ({ limitKey }) => {
        const { busiest, configured, partial = false } = this.queueKeys;
        return { key: [...busiest, ...configured].find((key) => key.limitKey === limitKey) ?? { limitKey }, partial };
      }),
      setQueueKey: unary(async ({ queue, limitKey, limits, ifRevision }) => {
        this.changes.push({ setKey: limitKey, queue, limits, ifRevision });
        return { revision: 9 };
      }),
      pauseQueueKey: unary(async ({ queue, limitKey, reason, forMs }) => {
        this.changes.push({ pauseKey: limitKey, queue, reason, forMs });
        return {};
      }),
      resumeQueueKey: unary(async ({ queue, limitKey }) => {
        this.changes.push({ resumeKey: limitKey, queue });
        return {};
      }),
      resetQueueKey: unary(async ({ queue, limitKey }) => {
        this.changes.push({ resetKey: limitKey, queue });
        return {};
      }),
    });
    server.addService(
      services.LimitService,
      fakeLimits(() => this.limits),
    );
    server.addService(services.NotificationService, fakeNotifications([]));
    server.addService(services.ScheduleService, {
      setSchedule: unimplemented,
      getSchedule: unary(async () => ({ schedule: this.schedules[0] })),
      deleteSchedule: unimplemented,
      pauseSchedule: unimplemented,
      resumeSchedule: unimplemented,
      triggerSchedule: unimplemented,
      backfillSchedule: unimplemented,
      previewSchedule: unimplemented,
      getCalendar: unimplemented,
      listScheduleDays: unary(async () => ({ days: this.days, timeZone: 'Europe/Berlin' })),
      listScheduleRuns: unimplemented,
      getDependents: unimplemented,
      getRecentRuns: unimplemented,
      setWorkdays: unimplemented,
      getWorkdays: unimplemented,
      listWorkdays: unary(() => ({ workdays: [] })),
      deleteWorkdays: unimplemented,
      listSchedules: unary(async () => ({ schedules: this.schedules })),
    });
    server.addService(services.AccessService, FAKE_ACCESS);
    server.addService(services.PlacementService, {
      showPlacement: unary(async (request) => {
        this.placements.push(request);
        return SHOWN;
      }),
      simulatePlacement: unary(async (request) => {
        this.placements.push(request);
        return SIMULATED;
      }),
    });
    server.addService(services.ClusterService, {
      getClusterStatus: unary(async () => this.status),
      transferLeadership: unary(async ({ targetId }) => {
        if (targetId === 'c3') throw apiError('TRANSFER_REFUSED', "c3 can't lead now.");
        const already = targetId === 'c2';
        const outcome = already ? 'TRANSFER_OUTCOME_ALREADY_LEADER' : 'TRANSFER_OUTCOME_TRANSFERRED';
        return { leaderId: targetId === '' ? 'c1' : targetId, outcome } as const;
      }),
      inviteMember: unary(async ({ ttlMs }) => ({ token: 'word', expiresAtMs: String(Number(ttlMs) + 1_000) })),
      removeMember: unary(async ({ id }) => {
        if (id === 'c2') throw apiError('REMOVAL_REFUSED', "Without it, c3 can't be reached.");
        return { wasMember: id === 'c3', memberIds: ['c1', 'c2'] };
      }),
      makeBackup: serverStream(({ key }, stream) => {
        for (const data of this.backup(key)) stream.write({ data: Buffer.from(data) });
        stream.end();
      }),
      releaseCluster: unary(async ({ dryRun }) => {
        if (!dryRun) this.releases += 1;
        const held = { backupMs: '1700000000000', notBeforeMs: '1700000060000' };
        return { wasHeld: true, readyJobs: 7, failedJobs: 2, schedules: 3, ...held };
      }),
      resetTime: unary(async () => ({ previousTimeMs: '1731536000000', timeMs: '1700000000000', schedules: 3 })),
      getMemberStatus: unimplemented,
      getStamp: unary(() => ({ stamp: '1' })),
      setBacklogBudget: unary(async () => ({})),
    });
    this.bundles.addTo(server);
    this.values.addTo(server);
    this.address = await server.listen('127.0.0.1:0');
    this.server = server;
    return this;
  }

  async stop(): Promise<void> {
    for (const watcher of this.watchers) watcher.end();
    for (const end of this.logReaders) end();
    await this.server?.stop(0);
  }

  private answer({ requestId, specs, ...key }: WireSubmission): WireSubmissionAnswerInput {
    try {
      return { requestId, jobIds: [this.submit(specs[0] ?? null, key)] };
    } catch (error) {
      return { requestId, error: encodeStatus(toRpcError(error).facts) };
    }
  }

  private submit(
    spec: WireJobSpec | null,
    key: Pick<WireSubmitJobRequest, 'idempotencyKey' | 'idempotencyKeyLifetimeMs' | 'submitter' | 'file'>,
    field = 'spec',
  ): string {
    if (spec === null || spec.exec?.command === 'refused')
      throw rpcError('INVALID_ARGUMENT', 'INVALID_REQUEST', 'bad', {
        violations: [{ field: `${field}.exec.command`, description: 'no' }],
      });
    this.submitted.push(spec);
    this.keys.push(key.idempotencyKey);
    this.keyLifetimesMs.push(key.idempotencyKeyLifetimeMs);
    this.sources.push([key.submitter, key.file]);
    const jobId = `j${this.submitted.length}`;
    const { state = 'JOB_STATE_SUCCEEDED', attempt, runsOn } = this.fate;
    const attempts = [{ attempt: 1, fencingToken: '281474976710657', workerId: 'w1', assignedAtMs: '1', ...attempt }];
    const running = runsOn === true ? ('JOB_STATE_RUNNING' as const) : state;
    this.jobs.set(jobId, { jobId, spec, state: running, submittedAtMs: '1700000000000', revision: '1', attempts });
    return jobId;
  }

  private look(workerId: string): WireWorkerInput {
    if (workerId !== 'w1') throw apiError('WORKER_UNKNOWN', `there is no worker ${workerId}`);
    this.pollsUntilIdle -= 1;
    if (this.pollsUntilIdle === 0) this.worker = { ...this.worker, activeAttempts: 0 };
    return this.worker;
  }

  private find(jobId: string): WireJobInput {
    const job = this.jobs.get(jobId);
    if (job === undefined) throw apiError('JOB_UNKNOWN', `there is no job ${jobId}; see: synod jobs`);
    return job;
  }

  private cancel(jobId: string, reason: string, force: boolean) {
    const job = this.find(jobId);
    const alreadyFinal = job.state !== 'JOB_STATE_RUNNING';
    this.cancelled.push({ jobId, reason, ...(force && { force }) });
    if (!alreadyFinal) {
      this.jobs.set(jobId, { ...job, state: 'JOB_STATE_CANCELLED', cancelReason: reason });
      for (const end of this.logReaders) end();
      for (const watcher of this.watchers)
        watcher.write({ events: [{ type: 'jobFinished', jobId, cursor: 'c2' }], cursor: 'c2' });
    }
    return { alreadyFinal, ...(alreadyFinal && force && this.awaitedJobIds.delete(jobId) && { endedWaits: true }) };
  }
}

const WORKER: WireWorkerInput = {
  workerId: 'w1',
  incarnation: '1',
  state: 'WORKER_STATE_ONLINE',
  labels: { zone: 'a' },
  capacity: 8,
  activeAttempts: 2,
  runsExec: true,
  runsHttp: true,
  handlers: ['resize'],
  host: 'host1',
  load: { running: 2, loadPerProcessor: 0.5, freeMemoryBytes: '1073741824' },
  coordinatorId: 'c1',
};

const STATUS: WireGetClusterStatusResponseInput = {
  clusterId: 'k1',
  leaderId: 'c2',
  members: [
    {
      id: 'c1',
      address: '127.0.0.1:7401',
      role: 'MEMBER_ROLE_FOLLOWER',
      appliedSlot: '17',
      stateHash: '00000000000000aa',
      problem: 'needsSnapshot',
      needsSnapshot: true,
      snapshot: { fromId: 'c2', slot: '15', receivedRecords: '40', totalRecords: '100', installing: false },
    },
    {
      id: 'c2',
      address: '127.0.0.1:7402',
      role: 'MEMBER_ROLE_LEADER',
      appliedSlot: '18',
      stateHash: '00000000000000ab',
      imageSlot: '16',
      trimmedThroughSlot: '9',
      logBytes: '1572864',
      featureLevel: 1,
      maxFeatureLevel: 2,
      diskState: 'DISK_STATE_LOW',
      diskFreeBytes: '314572800',
      clockOffsetMs: '-12',
    },
    { id: 'c3', address: '127.0.0.1:7403' },
  ],
  backlog: { jobs: 3, maxJobs: 10, usedBytes: 2_048, budgetBytes: 2 ** 32 },
  jobsByState: { ready: '3', failed: '0' },
};

export function output(stream: 'STDOUT' | 'STDERR', position: number, data: string): WireGetJobLogsResponseInput {
  return { attempt: 1, stream: `LOG_STREAM_${stream}`, position, data: Buffer.from(data, 'latin1') };
}

const SHOWN: WireShowPlacementResponseInput = {
  owner: 'w1',
  chosen: 'w2',
  preferred: [
    { workerId: 'w1', verdict: 'PLACEMENT_VERDICT_FULL', weight: 0.5, activeAttempts: 4, capacity: 4 },
    { workerId: 'w2', verdict: 'PLACEMENT_VERDICT_FREE', weight: 0.5, activeAttempts: 0, capacity: 4 },
  ],
};

const SIMULATED: WireSimulatePlacementResponseInput = {
  keys: 2,
  movedKeys: 1,
  moves: [{ key: 'customer-1', from: 'w1', to: 'w2' }],
  movedShare: 0.26,
  leastShare: 0.25,
  jobs: 3,
  placedBefore: 3,
  placedAfter: 3,
  movedJobs: 3,
  attemptsLeaving: 1,
  workers: [
    {
      workerId: 'w1',
      change: 'WORKER_CHANGE_LEAVES',
      activeAttempts: 4,
      capacity: 4,
      shareBefore: 0.25,
      shareAfter: 0,
      jobsBefore: 3,
      jobsAfter: 0,
    },
  ],
};
