import { EventEmitter } from 'node:events';
import { FINAL_JOB_STATES, PLACEMENT_POLICIES } from '@synod/jobs';
import type { JobSpec, JobState, PlacementPolicy, RetryPolicy } from '@synod/jobs';
import { jobSpecToWire } from '@synod/contracts';
import type { RpcError } from '@synod/rpc';
import { toRpcError } from '@synod/rpc';
import { SeededRandom } from '@synod/testkit';
import type { VirtualClock } from '@synod/testkit';
import { LatencyHistogram } from '../../common/latency.js';
import { unaryCall } from '../cluster/calls.js';
import type { MethodCodec } from '../cluster/calls.js';
import type { SchedulerChecker } from '../checker.js';
import { METHODS } from '../cluster/methods.js';
import { Operators } from './operators.js';
import { runParameterClients } from '../parameters/parameter-clients.js';
import type { SchedulerPlan } from '../plan.js';
import { MachineClock, SimulatedProcess } from '../cluster/process.js';
import { commandLine } from '../workers/process-table.js';
import { ScheduleClients } from '../schedules/schedule-clients.js';
import type { Streams } from '../cluster/streams.js';
import { runSignalClients } from '../signals/signal-clients.js';
import { runWorkflowClients } from '../workflows/workflow-clients.js';
import type { Workload } from '../workload.js';
import { expectThat } from '../../common/violation.js';
import type { WireSubmitJobsResponse } from '@synod/wire';

export interface ClientModules {
  /** Fails the run. Called when a client sees a broken guarantee. */
  readonly failed: (error: unknown) => void;
  readonly workload: Workload | undefined;
  readonly plan: SchedulerPlan;
  readonly time: VirtualClock;
  readonly random: SeededRandom;
  readonly streams: Streams;
  readonly checker: SchedulerChecker;
  readonly coordinators: readonly string[];
  readonly event: (name: string) => void;
}

const DEADLINE_MS = 3_000;
const POLL_MS = 100;
const MACHINE = 'clients';
const POLICIES = Object.keys(PLACEMENT_POLICIES) as PlacementPolicy[];
const OPERATORS_SALT = 0x5eed;
/** The errors that an operator can expect when the job has changed state in the meantime. */
const REFUSALS = ['JOB_STATE_UNFIT', 'JOB_UNKNOWN', 'JOB_RETIRED'];
type Callable = Pick<MethodCodec<unknown, unknown, unknown, unknown>, 'requestSerialize' | 'responseDeserialize'>;
/** The fraction of submissions without an idempotency key. They are not retried when their outcome is unknown. */
const KEYLESS_RATE = 0.1;

/** Simulated clients that submit, resubmit, cancel and read jobs through any coordinator, and check the responses. */
export class SchedulerClients {
  readonly acknowledged = new Set<string>();
  readonly latencies = new LatencyHistogram();
  readonly idle = new EventEmitter();
  retries = 0;
  reads = 0;
  private readonly process: SimulatedProcess;
  private readonly operators: Operators;
  private readonly seenRevision = new Map<string, number>();
  private submitted = 0;
  private submissions = 0;
  private stopped = false;
  private readonly answersByKey = new Map<string, string>();
  private isWorkloadDone = false;
  private underWay = 0;
  private readonly schedules: ScheduleClients;

  constructor(private readonly modules: ClientModules) {
    const clock = new MachineClock(modules.time, 1, 0);
    this.process = new SimulatedProcess(MACHINE, clock, modules.time);
    this.operators = new Operators({
      plan: modules.plan,
      random: new SeededRandom(modules.plan.seed ^ OPERATORS_SALT),
      checker: modules.checker,
      call: (method, request) => this.call(method, METHODS[method] as Callable, request, true, DEADLINE_MS, REFUSALS),
      wait: (delayMs) => this.wait(delayMs),
      go: (work) => this.go(work),
    });
    this.schedules = new ScheduleClients({
      random: modules.random.fork(),
      wait: (delayMs) => this.wait(delayMs),
      call: async (method, request, repeat, allowed) => {
        const codec = METHODS[method] as Callable;
        await this.call<unknown, unknown>(method, codec, request, repeat, DEADLINE_MS, allowed);
      },
      isStopped: () => this.stopped,
    });
  }

  /** The number of unanswered calls plus unfinished operator actions, such as a pause that is not yet resumed. */
  get unanswered(): number {
    return this.underWay + this.operators.underWay;
  }

  start(): void {
    if (this.modules.workload !== undefined) return this.go(this.runWorkload(this.modules.workload));
    this.operators.start();
    for (let index = 0; index < this.modules.plan.clients; index += 1) this.go(this.loop());
    this.go(this.schedules.run());
    const { plan, random, checker } = this.modules;
    if (plan.approvals !== undefined) this.go(this.giveSignals(plan.approvals));
    if (plan.hasParameters) this.go(this.startRunsWithParameters());
    if (plan.workflowSteps === undefined) return;
    this.go(
      runWorkflowClients(plan.workflowSteps, {
        random: random.fork(),
        acknowledged: this.acknowledged,
        isStopped: () => this.stopped,
        call: (method, request) => this.call(method, METHODS[method] as Callable, request, true, DEADLINE_MS, REFUSALS),
        wait: (delayMs) => this.wait(delayMs),
        stateOf: (jobId) => checker.stateOf(jobId),
        hasSucceededItem: (jobId) => checker.workflows.hasSucceededItem(jobId),
      }),
    );
  }

  stop(): void {
    this.stopped = true;
    this.operators.stop();
  }

  /** True once the workload has finished, or the schedule client has finished and no schedule fires any more. */
  get areQuiet(): boolean {
    return this.isWorkloadDone || this.schedules.quiet;
  }

  /** Runs a client task in the background. If the task throws, the run fails. */
  private go(work: Promise<void>): void {
    work.catch((error: unknown) => this.modules.failed(error));
  }

  private async loop(): Promise<void> {
    const { plan, random } = this.modules;
    while (!this.stopped && this.submitted < plan.jobs) {
      await this.wait(random.between(0.2, 1.8) * plan.meanThinkMs * plan.clients);
      if (this.stopped) return;
      const jobIds = await this.submit();
      const jobId = jobIds[0];
      if (jobId === undefined) continue;
      if (random.chance(0.5)) this.go(this.read(jobId));
      if (random.chance(plan.cancelRate)) this.go(this.cancelLater(jobId));
    }
  }

  private async runWorkload(workload: Workload): Promise<void> {
    const { random, checker, streams, coordinators } = this.modules;
    const caller = { machine: MACHINE, process: this.process, streams };
    const hasFinished = (jobId: string): boolean => FINAL_JOB_STATES.has(checker.stateOf(jobId) as JobState);
    await workload.run({
      random: random.fork(),
      caller,
      coordinators,
      call: (method, request) => this.call(method, METHODS[method] as Callable, request, true),
      callOnce: (method, codec, request) =>
        unaryCall(caller, random.pick(coordinators), method, codec, request, DEADLINE_MS),
      submit: (specs, refusals) => {
        this.submissions += 1;
        const request = { specs: specs.map((spec) => jobSpecToWire(spec)), idempotencyKey: `key-${this.submissions}` };
        return this.call('submit', METHODS.submit, request, true, DEADLINE_MS, refusals);
      },
      wait: (delayMs) => this.wait(delayMs),
      untilFinished: async (jobIds) => {
        for (const jobId of jobIds) this.acknowledged.add(jobId);
        while (!jobIds.every(hasFinished)) await this.wait(POLL_MS);
      },
      isStopped: () => this.stopped,
    });
    this.isWorkloadDone = true;
  }

  private startRunsWithParameters(): Promise<void> {
    const { random, checker } = this.modules;
    return runParameterClients({
      random: random.fork(),
      checker: checker.parameters,
      acknowledged: this.acknowledged,
      isStopped: () => this.stopped,
      call: (method, request, refusals) =>
        this.call(method, METHODS[method] as Callable, request, true, DEADLINE_MS, refusals),
      wait: (delayMs) => this.wait(delayMs),
    });
  }

  private async submit(): Promise<readonly string[]> {
    const { random, checker, time } = this.modules;
    const count = random.pick([1, 2, 3, 4, 6]);
    this.submitted += count;
    const key = random.chance(KEYLESS_RATE) ? '' : `key-${(this.submissions += 1)}`;
    const specs = Array.from({ length: count }, () => jobSpecToWire(this.spec()));
    const sinceMs = time.nowMs;
    const ask = (deadlineMs?: number) =>
      this.call('submit', METHODS.submit, { specs, idempotencyKey: key }, key !== '', deadlineMs);
    const answer = await ask();
    if (answer === undefined) return [];
    this.latencies.record(time.nowMs - sinceMs);
    this.checkAnswer(key, answer);
    for (const jobId of answer.jobIds) {
      expectThat(checker.jobs.all.has(jobId), 'what is acknowledged is applied', () => jobId);
      this.acknowledged.add(jobId);
    }
    if (key !== '' && random.chance(0.1)) {
      const again = await ask();
      if (again !== undefined) this.checkAnswer(key, again);
    }
    return answer.jobIds;
  }

  private checkAnswer(key: string, { jobIds, replayed }: WireSubmitJobsResponse): void {
    if (key === '') return;
    const first = this.answersByKey.get(key) ?? jobIds.join();
    expectThat(first === jobIds.join(), 'one submission for one key', () => `${key}: ${first} and ${jobIds.join()}`);
    this.answersByKey.set(key, first);
    if (replayed) this.modules.event('duplicateSubmissionReplayed');
  }

  /**
   * Checks that a read on any coordinator finds the job, at a revision no older than any read before (invariant P7).
   */
  private async read(jobId: string): Promise<void> {
    const atLeast = this.seenRevision.get(jobId) ?? 0;
    const answer = await this.call('getJob', METHODS.getJob, { jobId }, true);
    if (answer === undefined) return;
    this.reads += 1;
    const revision = Number(answer.job?.revision ?? 0);
    expectThat(revision >= atLeast, 'P7 reads are linearizable', () => `${jobId}: ${revision} after ${atLeast}`);
    this.seenRevision.set(jobId, Math.max(this.seenRevision.get(jobId) ?? 0, revision));
  }

  private async cancelLater(jobId: string): Promise<void> {
    await this.wait(this.modules.random.between(0, 1_500));
    await this.call('cancel', METHODS.cancel, { jobId, reason: 'simulated' }, true);
  }

  /**
   * Calls an RPC, trying the coordinators in turn until one responds. Returns undefined if the call fails with one of
   * the expected errors in `refusals`. Also returns undefined if the call's outcome is unknown and `repeat` is false.
   */
  private async call<RequestInput, Response>(
    method: string,
    codec: Pick<MethodCodec<unknown, RequestInput, Response, unknown>, 'requestSerialize' | 'responseDeserialize'>,
    request: RequestInput,
    repeat: boolean,
    deadlineMs = DEADLINE_MS,
    refusals: readonly string[] = [],
  ): Promise<Response | undefined> {
    const { random, streams, coordinators } = this.modules;
    this.underWay += 1;
    try {
      for (let tries = random.integer(0, coordinators.length - 1); ; tries += 1) {
        const to = coordinators[tries % coordinators.length] ?? '';
        try {
          const caller = { machine: MACHINE, process: this.process, streams };
          return await unaryCall(caller, to, method, codec, request, deadlineMs);
        } catch (error) {
          const failure = toRpcError(error);
          if (refusals.includes(failure.reason)) return undefined;
          // FEATURE_LEVEL_TOO_LOW is temporary too: the cluster enables newer features once all members have been up at
          // the same time.
          const retryable = isTransient(failure) || failure.reason === 'FEATURE_LEVEL_TOO_LOW';
          const detail = (): string => `${method}: ${failure.status} ${failure.reason} ${failure.message}`;
          expectThat(retryable, 'no client is answered by anything but success or try again', detail);
          this.retries += 1;
          if (!repeat && failure.reason !== 'NO_LEADER' && failure.reason !== 'OVERLOADED') return undefined;
        }
        await this.wait(random.between(20, 300));
      }
    } finally {
      this.underWay -= 1;
    }
  }

  private giveSignals(approvals: number): Promise<void> {
    const { plan, random, checker, event } = this.modules;
    return runSignalClients(approvals, plan.faultPhaseMs, {
      random: random.fork(),
      checker,
      event,
      acknowledged: this.acknowledged,
      isStopped: () => this.stopped,
      call: (method, request, refusals) =>
        this.call(method, METHODS[method] as Callable, request, true, DEADLINE_MS, refusals),
      wait: (delayMs) => this.wait(delayMs),
    });
  }

  private spec(): JobSpec {
    const { random, plan } = this.modules;
    const mode = random.pick(['oneLiveHolder', 'oneLiveHolder', 'oneLiveHolder', 'atLeastOnce', 'atMostOnce'] as const);
    const queue = random.pick(['default', 'default', 'default', ...Object.keys(plan.queues)]);
    const placement: PlacementPolicy = random.chance(0.4) ? 'leastLoaded' : random.pick(POLICIES);
    const exitCode = random.chance(0.1) ? 1 : 0;
    // One job in five runs long enough that its lease can expire if its worker is cut off from the cluster.
    const workMs = random.chance(0.2) ? random.integer(2_500, 5_500) : random.integer(10, plan.maxWorkMs);
    return {
      task: {
        kind: 'exec',
        command: 'simulated',
        args: commandLine(workMs, exitCode, random.chance(0.2)),
        env: {},
        cwd: '',
        stdin: '',
        user: '',
      },
      queue,
      ...this.timing(mode),
      ...(queue === 'keyed' || queue === 'slow' ? { limitKey: `customer-${random.integer(1, 10)}` } : {}),
      labels: {},
      workerLabels: random.chance(0.15) ? { zone: random.pick(['a', 'b']) } : {},
      placement,
      placementKey: placement.endsWith('Hash') ? `ring-${random.integer(1, 5)}` : '',
      ...(placement === 'spread' && random.chance(0.5) ? { placementOptions: { spreadLabel: 'zone' } } : {}),
      mode,
      lostAfterMs: random.pick([3_000, 3_000, 4_000, 6_000]),
      startToCloseTimeoutMs: random.chance(0.1) ? random.integer(200, 2_000) : 0,
      killGraceMs: random.pick([100, 500]),
      maxLostAttempts: random.pick([3, 5, 1_000]),
    };
  }

  /** Picks a job's random priority, delay, start deadline and retry policy. */
  private timing(mode: JobSpec['mode']): Partial<JobSpec> {
    const { random } = this.modules;
    const retry: RetryPolicy = {
      maxAttempts: random.integer(2, 4),
      backoff: 'exponential',
      initialMs: 100,
      maxMs: 1_500,
      jitterPercent: 30,
      notRetriedExitCodes: [],
      notRetriedErrors: ['timedOut'],
    };
    return {
      ...(random.chance(0.2) ? { priority: random.integer(-2, 2) || 1 } : {}),
      ...(random.chance(0.1) ? { delayMs: random.integer(50, 2_500) } : {}),
      ...(random.chance(0.05) ? { scheduleToStartTimeoutMs: random.integer(200, 2_000) } : {}),
      ...(mode !== 'atMostOnce' && random.chance(0.4) ? { retry } : {}),
    };
  }

  private wait(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.process.after(delayMs, () => resolve()));
  }
}

function isTransient(error: RpcError): boolean {
  return ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'RESOURCE_EXHAUSTED', 'ABORTED', 'CANCELLED'].includes(error.status);
}
