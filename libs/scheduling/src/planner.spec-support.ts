import type {
  AttemptReport,
  Command,
  CommandEnvelope,
  CommandReply,
  JobRecord,
  JobSpec,
  JobsView,
  ProposedAssignment,
  ReadyClass,
  ReadyJob,
  WorkerDescription,
  WorkerScheduling,
} from '@synod/jobs';
import { createJobsStateMachine, MAX_FEATURE_LEVEL } from '@synod/jobs';

export const everyone = () => true;

/** A test cluster backed by the real state machine, so that plans are validated just as they are in production. */
export class Cluster {
  readonly machine = createJobsStateMachine();
  /** The records of finished jobs that the state machine has already removed, by job id. */
  private readonly retired = new Map<string, JobRecord>();
  private sequence = 0;
  /** The timestamp of the next command. */
  nowMs = 1_000;

  /** Advances time by an hour, so that delays and retry backoffs expire. */
  waitLong(): void {
    this.nowMs += 3_600_000;
    this.command({ type: 'advanceTime' });
  }

  /** Returns the envelope that `body` gets if it is the next command. */
  protected nextEnvelope(body: Command): CommandEnvelope {
    const sequence = this.sequence + 1;
    const origin = { nodeId: 'c1', incarnation: 1, sequence, acknowledgedBelow: sequence };
    return { groupId: 0, version: 1, stampMs: this.nowMs, principal: '', traceContext: '', origin, body };
  }

  command(body: Command): CommandReply {
    const envelope = this.nextEnvelope(body);
    this.sequence += 1;
    const { replies, retired } = this.machine.apply(this.machine.appliedSlot + 1, [envelope]);
    for (const job of retired) this.retired.set(job.jobId, job);
    return replies[0] as CommandReply;
  }

  job(jobId: string): JobRecord | undefined {
    return this.machine.job(jobId) ?? this.retired.get(jobId);
  }

  open(workerId: string, changes: Partial<WorkerDescription> = {}): void {
    const description = { labels: {}, capacity: 2, runsExec: true, handlers: [], version: '', host: '' };
    this.command({
      type: 'openAgentSession',
      worker: { workerId, incarnation: 1, ...description, ...changes },
      held: [],
    });
  }

  /** Raises the feature level to the newest one that this version supports. */
  newestLevel(): void {
    this.command({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  }

  /** Activates, cordons or drains a worker, as an operator would. */
  schedule(workerId: string, scheduling: WorkerScheduling): void {
    if (this.machine.featureLevel < MAX_FEATURE_LEVEL) {
      this.command({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    }
    const command = { evictAtMs: undefined, incarnation: undefined, reason: '' };
    this.command({ type: 'setWorkerScheduling', workerId, scheduling, ...command });
  }

  close(workerId: string): void {
    this.command({ type: 'closeWorker', workerId, incarnation: 1, cause: 'left' });
  }

  submit(count: number, changes: Partial<JobSpec> = {}): readonly string[] {
    const specs = Array.from({ length: count }, () => aSpec(changes));
    const reply = this.command({ type: 'submitJobs', specs, idempotencyKey: '' });
    return reply.type === 'jobsSubmitted' ? reply.jobIds : [];
  }

  /** Applies the planner's assignments to the state machine, and returns how many of them were refused. */
  assign(assignments: readonly ProposedAssignment[]): number {
    const reply = this.command({ type: 'assignJobs', assignments });
    return reply.type === 'jobsAssigned' ? reply.refusals.filter((refusal) => refusal !== undefined).length : -1;
  }

  /** Reports the worker's active attempts as succeeded, at most `most` of them. */
  finishAll(workerId: string, most = Infinity): void {
    this.endAll(workerId, 'succeeded', most);
  }

  /** Reports all attempts that are assigned to the worker as started. */
  startAll(workerId: string): void {
    this.reportAll(workerId, { startedAtMs: 1_000, finishedAtMs: undefined, end: undefined });
  }

  endAll(workerId: string, outcome: 'succeeded' | 'failed', most = Infinity): void {
    const texts = { signal: '', message: '', result: '', stdoutTail: '', stderrTail: '' };
    const end = { outcome, exitCode: outcome === 'succeeded' ? 0 : 1, ...texts };
    this.reportAll(workerId, { startedAtMs: 1_000, finishedAtMs: 1_000, end }, most);
  }

  private reportAll(
    workerId: string,
    what: Pick<AttemptReport, 'startedAtMs' | 'finishedAtMs' | 'end'>,
    most = Infinity,
  ): void {
    const active = this.machine.activeAttempts(workerId).slice(0, most);
    const reports = active.map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken, ...what }));
    this.command({ type: 'reportAttempts', workerId, incarnation: 1, reports });
  }
}

export function aSpec(changes: Partial<JobSpec>): JobSpec {
  return {
    task: { kind: 'exec', command: 'true', args: [], env: {}, cwd: '', stdin: '', user: '' },
    queue: 'default',
    labels: {},
    workerLabels: {},
    placement: 'leastLoaded',
    placementKey: '',
    mode: 'oneLiveHolder',
    lostAfterMs: 10_000,
    startToCloseTimeoutMs: 0,
    killGraceMs: 1_000,
    maxLostAttempts: 3,
    ...changes,
  };
}

/** Wraps a view to count how many ready jobs the planner reads. */
export function counting(view: JobsView): { readonly view: JobsView; readonly steps: () => number } {
  let steps = 0;
  function* counted(jobs: Iterable<ReadyJob>): IterableIterator<ReadyJob> {
    for (const job of jobs) {
      steps += 1;
      yield job;
    }
  }
  function* classes(): IterableIterator<ReadyClass> {
    for (const readyClass of view.readyClasses()) {
      const { classKey, queue, task, workerLabels } = readyClass;
      const first = (): ReadyJob => {
        steps += 1;
        return readyClass.first();
      };
      yield { classKey, queue, task, workerLabels, first, jobs: () => counted(readyClass.jobs()) };
    }
  }
  const countingView = new Proxy(view, {
    get: (target, name) => {
      if (name === 'readyClasses') return classes;
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
  return { view: countingView, steps: () => steps };
}
