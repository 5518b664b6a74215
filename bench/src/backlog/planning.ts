import { PerformanceObserver } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createJobsStateMachine, MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { CheckedJobsStateMachine, Command, CommandReply, JobSpec, ProposedAssignment } from '@synod/jobs';
import { Planner } from '@synod/scheduling';
import { median } from '../report.js';
import type { Span } from '../report.js';

export interface PlanningOptions {
  readonly backlog: number;
  readonly queues: number;
  readonly workers: number;
  readonly rounds: number;
}

export interface PlanningFigures {
  /** The planning time per job in microseconds, as the median over all rounds. */
  readonly perJobUs: number;
  /**
   * The longest time that one run of the planner blocked the event loop. Each run has the same time and size limits as
   * in a real coordinator.
   */
  readonly longestSliceMs: number;
  /** Like `longestSliceMs`, but excluding garbage collection pauses. */
  readonly longestOwnSliceMs: number;
}

/** Keep these two limits equal to the constants with the same names in the coordinator's `planner-loop.ts`. */
const MAX_ASSIGNMENTS_PER_PASS = 1_000;
const MAX_PASS_MS = 2;
const JOBS_PER_COMMAND = 1_000;
const WARM_UP_ROUNDS = 20;
const START_MS = 1_800_000_000_000;

/**
 * Times the planner on a real state machine in this process. Each round plans 1,000 jobs, finishes them and submits as
 * many new ones.
 */
export async function measurePlanning({ backlog, queues, workers, rounds }: PlanningOptions): Promise<PlanningFigures> {
  const group = new Group();
  const capacity = Math.ceil((2 * MAX_ASSIGNMENTS_PER_PASS) / workers);
  for (let at = 0; at < workers; at += 1) group.openWorker(`w${at}`, capacity);
  let submitted = 0;
  const submit = (count: number): void => {
    group.submit(Array.from({ length: count }, (_, at) => separateJob(submitted + at, queues)));
    submitted += count;
  };
  for (let left = backlog; left > 0; left -= JOBS_PER_COMMAND) submit(Math.min(left, JOBS_PER_COMMAND));
  const planner = new Planner();
  const perJobUs: number[] = [];
  const slices: Span[] = [];
  const collections: Span[] = [];
  const observer = new PerformanceObserver((list) => {
    for (const { startTime, duration } of list.getEntries()) {
      collections.push({ from: startTime, to: startTime + duration });
    }
  });
  observer.observe({ entryTypes: ['gc'] });
  for (let round = -WARM_UP_ROUNDS; round < rounds; round += 1) {
    let planned = 0;
    let tookMs = 0;
    while (planned < Math.min(backlog, MAX_ASSIGNMENTS_PER_PASS)) {
      const before = performance.now();
      const goesOn = (): boolean => performance.now() < before + MAX_PASS_MS;
      const plan = planner.plan(group.machine, () => true, MAX_ASSIGNMENTS_PER_PASS - planned, goesOn);
      const after = performance.now();
      if (plan.length === 0) throw new Error('nothing was planned');
      planned += plan.length;
      tookMs += after - before;
      if (round >= 0) slices.push({ from: before, to: after });
      group.assign(plan);
      planner.settled(plan);
    }
    if (round >= 0) perJobUs.push((tookMs * 1_000) / planned);
    group.finishAll(workers);
    submit(planned);
  }
  // Wait two event loop turns, because the PerformanceObserver is told about garbage collections only on a later turn.
  await nextTurn();
  await nextTurn();
  observer.disconnect();
  const lengthMs = ({ from, to }: Span): number => Math.max(0, to - from);
  const shared = (one: Span, other: Span): Span => ({
    from: Math.max(one.from, other.from),
    to: Math.min(one.to, other.to),
  });
  const collectingMs = (slice: Span): number =>
    collections.reduce((sum, collection) => sum + lengthMs(shared(slice, collection)), 0);
  return {
    perJobUs: median(perJobUs),
    longestSliceMs: Math.max(...slices.map(lengthMs)),
    longestOwnSliceMs: Math.max(...slices.map((slice) => lengthMs(slice) - collectingMs(slice))),
  };
}

/** A job with its own arguments and label, so that jobs can't all share the same strings in memory. */
function separateJob(number: number, queues: number): JobSpec {
  return {
    task: {
      kind: 'exec',
      command: '/usr/bin/process-order',
      args: ['--order', `order-${number}`],
      env: {},
      cwd: '',
      stdin: '',
      user: '',
    },
    queue: `queue-${number % queues}`,
    labels: { order: `order-${number}` },
    workerLabels: {},
    placement: 'leastLoaded',
    placementKey: '',
    mode: 'oneLiveHolder',
    lostAfterMs: 10_000,
    startToCloseTimeoutMs: 0,
    killGraceMs: 5_000,
    maxLostAttempts: 3,
  };
}

/** The jobs state machine, with helpers that apply commands to it as if they came from the replicated log. */
class Group {
  readonly machine: CheckedJobsStateMachine = createJobsStateMachine();
  private sequence = 0;

  constructor() {
    this.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  }

  openWorker(workerId: string, capacity: number): void {
    const description = { labels: {}, capacity, runsExec: true, handlers: [], version: '', host: '' };
    this.apply({ type: 'openAgentSession', worker: { workerId, incarnation: 1, ...description }, held: [] });
  }

  submit(specs: readonly JobSpec[]): void {
    const reply = this.apply({ type: 'submitJobs', specs, idempotencyKey: '' });
    if (reply.type !== 'jobsSubmitted') throw new Error(JSON.stringify(reply));
  }

  assign(assignments: readonly ProposedAssignment[]): void {
    const reply = this.apply({ type: 'assignJobs', assignments });
    const refused =
      reply.type === 'jobsAssigned' ? reply.refusals.find((refusal) => refusal !== undefined) : reply.type;
    if (refused !== undefined) throw new Error(refused);
  }

  finishAll(workers: number): void {
    const texts = { signal: '', message: '', result: '', stdoutTail: '', stderrTail: '' };
    const end = { outcome: 'succeeded', exitCode: 0, ...texts } as const;
    for (let at = 0; at < workers; at += 1) {
      const workerId = `w${at}`;
      const reports = this.machine.activeAttempts(workerId).map(({ jobId, attempt, fencingToken }) => {
        return { jobId, attempt, fencingToken, startedAtMs: START_MS, finishedAtMs: START_MS, end };
      });
      if (reports.length > 0) this.apply({ type: 'reportAttempts', workerId, incarnation: 1, reports });
    }
  }

  private apply(body: Command): CommandReply {
    this.sequence += 1;
    const origin = { nodeId: 'c1', incarnation: 1, sequence: this.sequence, acknowledgedBelow: this.sequence };
    const envelope = { groupId: 0, version: 1, stampMs: START_MS, principal: '', traceContext: '', origin, body };
    return this.machine.apply(this.machine.appliedSlot + 1, [envelope]).replies[0] as CommandReply;
  }
}
