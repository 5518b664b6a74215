import type { BasePlan, Injection } from '../common/world.js';
import type { ProcessMemory } from '@synod/coordinator';
import type { JobsOptions, WorkerFeature } from '@synod/jobs';
import { SeededRandom } from '@synod/testkit';
import type { LinkFaults } from '@synod/testkit';
import { SCHEDULER_FAULTS } from './faults/kinds.js';
import type { SchedulerFault } from './faults/kinds.js';
import type { StreamDelays } from './cluster/links.js';

export interface MachineClockPlan {
  readonly rate: number;
  readonly wallOffsetMs: number;
}

export interface WorkerPlan {
  readonly capacity: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly clock: MachineClockPlan;
  /** The features that the agent announces, in place of the usual ones. */
  readonly features?: readonly WorkerFeature[];
}

/** A rolling restart, in which every agent in turn is shut down gracefully and started again. */
export interface RollingRestartPlan {
  readonly onStop: 'drain' | 'keep';
  readonly fromMs: number;
  /** The time between one agent's SIGTERM and the next agent's. Several restarts can be in progress at once. */
  readonly everyMs: number;
  /** How long a stopping agent waits for running jobs. If they all finish in time, no job moves to another worker. */
  readonly stopTimeoutMs: number;
  /** The time between an agent's exit and the start of its replacement. */
  readonly downMs: number;
}

/** Everything that a seed determines before a run of the scheduler simulation starts. */
export interface SchedulerPlan extends BasePlan {
  readonly coordinators: readonly MachineClockPlan[];
  readonly workers: readonly WorkerPlan[];
  readonly link: LinkFaults;
  readonly stream: StreamDelays;
  readonly maxFlushMs: number;
  /** How many log slots before the latest checkpoint are kept when old log entries are deleted. */
  readonly keptSlots: number;
  readonly orphanGraceMs: number;
  /** The fraction of simulated crashes that the other nodes notice immediately, through a broken connection. */
  readonly noticedRate: number;
  readonly jobs: number;
  /** Ends the run with its fault phase, without waiting for the jobs. For tests that only compare two runs. */
  readonly skipsHealing?: boolean;
  readonly meanThinkMs: number;
  /** The longest run time of a normal simulated job, in milliseconds. A few special jobs deliberately run longer. */
  readonly maxWorkMs: number;
  readonly cancelRate: number;
  /** The settings of each configured queue. The `default` queue also exists, and has no settings. */
  readonly queues: Readonly<Record<string, PlannedQueue>>;
  /** The kinds of operation that the simulated human operators perform during the run. */
  readonly operations: readonly Operation[];
  readonly meanOperationMs: number;
  /** How many recent events a coordinator keeps for the clients that watch events. */
  readonly keptEvents: number;
  /** With more workers than this, coordinators ask each worker to send heartbeats less often. */
  readonly manyWorkers: number;
  /** The plan for restarting all agents one after another. Set only in the rolling-restart simulation. */
  readonly rollingRestart?: RollingRestartPlan;
  /** The number of workflows that wait for a signal. Set only in the signals simulation. */
  readonly approvals?: number;
  /** The number of steps in the large workflow. Set only in the workflows simulation. */
  readonly workflowSteps?: number;
  /** Whether clients also start runs with parameters. Set only in the parameters simulation. */
  readonly hasParameters?: true;
  /** Whether the coordinators run all of their features. Set only in the all-features simulation. */
  readonly hasAllFeatures?: true;
  /** Set if the coordinators, which must have all features, have keys for named secrets. */
  readonly hasSecretsKeys?: true;
  /** The limits of the state machine that are lower than in production. */
  readonly stateLimits?: Partial<JobsOptions>;
  /** The fraction of requests whose answer is lost, most of which are also held up. Set only in the writes simulation. */
  readonly mishapRate?: number;
  /** Set if workers report some failures with advice on a retry, or as losses that their host caused. */
  readonly variesFailures?: true;
  /** The ids of the library workers that run handlers with durable steps. */
  readonly handlerWorkers?: readonly string[];
  /** The memory of each coordinator. If undefined, they have plenty. Set only in the all-features simulation. */
  readonly memories?: readonly ProcessMemory[];
}

/** The complete settings of a simulated job queue, as stored in the replicated log. A limit of 0 means unlimited. */
export interface PlannedQueue {
  readonly maxRunning: number;
  readonly maxRunningPerKey: number;
  readonly rate?: { readonly tokens: number; readonly perMs: number; readonly burst: number };
}

export const OPERATIONS = ['changeLimits', 'pauseQueue', 'retryJob', 'changeJob', 'redriveQueue'] as const;

export type Operation = (typeof OPERATIONS)[number];

export const SCHEDULER_WORLD = 'scheduler';
const PLAN_VERSION = 2;

/**
 * The largest error in the speed of a simulated clock, as a fraction: 0.02 is 2 % fast or slow. Raising it can break
 * the simulation's safety checks. A worker that loses contact stops its jobs 700 ms before the cluster reassigns them.
 * Those 700 ms must cover the time to kill a job, plus the clock drift over up to 6 s.
 */
const MAX_DRIFT = 0.02;

export function planScheduler(seed: number): SchedulerPlan {
  const random = new SeededRandom(seed);
  const faultPhaseMs = random.integer(15_000, 22_000);
  const calm = random.chance(0.1);
  const clock = (): MachineClockPlan => ({
    rate: calm ? 1 : random.between(1 - MAX_DRIFT, 1 + MAX_DRIFT),
    wallOffsetMs: random.integer(-5_000, 5_000),
  });
  const maxDelayMs = random.pick([1, 3, 10]);
  const size = random.pick([3, 3, 3, 3, 3, 5]);
  const kinds = random.shuffle(SCHEDULER_FAULTS).slice(0, random.integer(10, 18));
  const workers = random.integer(5, 7);
  return {
    world: SCHEDULER_WORLD,
    version: PLAN_VERSION,
    seed,
    clients: random.integer(6, 9),
    faultPhaseMs,
    injections: calm ? [] : injections(random, kinds, faultPhaseMs),
    coordinators: Array.from({ length: size }, clock),
    workers: Array.from({ length: workers }, (_, index) => ({
      capacity: random.integer(6, 12),
      labels: { zone: index % 2 === 0 ? 'a' : 'b' },
      clock: clock(),
    })),
    link: {
      dropRate: calm ? 0 : random.pick([0, 0.005, 0.03]),
      duplicateRate: calm ? 0 : random.pick([0, 0.01, 0.05]),
      reorderRate: calm ? 0 : random.pick([0, 0.02, 0.2]),
      replayRate: calm ? 0 : random.pick([0, 0.002]),
      minDelayMs: 0.1,
      maxDelayMs,
    },
    stream: { minDelayMs: 0.1, maxDelayMs, lossRate: calm ? 0 : random.pick([0, 0.005, 0.03]) },
    maxFlushMs: random.pick([0.8, 2, 6]),
    keptSlots: random.pick([0, 10, 60, 1_000_000]),
    orphanGraceMs: random.integer(800, 2_000),
    noticedRate: random.pick([0, 0.5, 1]),
    jobs: random.integer(340, 420),
    meanThinkMs: faultPhaseMs / 260,
    maxWorkMs: random.pick([200, 600, 1_200]),
    cancelRate: random.pick([0.02, 0.08]),
    queues: planQueues(random),
    operations: random.shuffle(OPERATIONS).slice(0, random.integer(0, OPERATIONS.length)),
    meanOperationMs: random.pick([400, 1_200]),
    keptEvents: random.pick([300, 200_000]),
    manyWorkers: random.pick([1_500, 3]),
  };
}

/** Picks queue limits that are low enough to be reached, but high enough for the run to finish. */
export function planQueues(random: SeededRandom): Record<string, PlannedQueue> {
  const tokens = random.integer(4, 12);
  return {
    narrow: { maxRunning: random.integer(3, 8), maxRunningPerKey: 0 },
    keyed: { maxRunning: random.pick([0, 0, 9]), maxRunningPerKey: random.integer(1, 2) },
    slow: {
      maxRunning: random.pick([0, 0, 6]),
      maxRunningPerKey: random.pick([0, 2]),
      rate: { tokens, perMs: random.pick([700, 1_000]), burst: random.integer(1, 6) },
    },
  };
}

/**
 * The start and end of a period in which no fault hits a coordinator. Both are fractions of the time during which the
 * run injects faults. The period is needed because each new leader restarts every worker's heartbeat timeout. With
 * constant leader changes, no worker would ever be declared lost.
 */
const CALM = [0.38, 0.78] as const;

function affectsWorkers(kind: SchedulerFault): boolean {
  return /^(agent|guard|machine)/.test(kind);
}

/**
 * The worker faults to pick from, each with its shortest and longest duration in milliseconds. Some faults outlast the
 * worker's heartbeat timeout. When an agent crashes, the process that runs its jobs (the guard) waits a short time for
 * a new agent. `agentCrash` ends within that time, and `agentLostForGood` doesn't.
 */
const WORKER_FAULTS: readonly (readonly [SchedulerFault, minMs: number, maxMs: number])[] = [
  ['agentIsolated', 4_000, 9_000],
  ['agentCrash', 200, 700],
  ['agentLostForGood', 2_500, 5_000],
  ['guardStopped', 4_000, 9_000],
  ['machineStopped', 4_000, 9_000],
];

/** Plans the faults of a run. Every run loses its leader at least three times, to test failover. */
function injections(random: SeededRandom, kinds: readonly SchedulerFault[], faultPhaseMs: number): Injection[] {
  const all: Injection[] = [];
  const add = (kind: SchedulerFault, atMs: number, durationMs: number): void => {
    all.push({ kind, atMs: Math.round(atMs), durationMs: Math.round(durationMs), salt: random.nextUint32() });
  };
  for (const fraction of [0.1, 0.2, 0.28, 0.85]) {
    const kind = random.pick(['leaderCrash', 'leaderStopped', 'leaderIsolated'] as const);
    add(kind, (fraction + random.between(-0.04, 0.04)) * faultPhaseMs, random.integer(700, 2_000));
  }
  // Add two worker faults to every run. They test what happens when a worker misses its heartbeats for too long, or
  // when its agent crashes while jobs are running.
  for (const fraction of [0.2, 0.42]) {
    const [kind, minMs, maxMs] = random.pick(WORKER_FAULTS);
    add(kind, (fraction + random.between(-0.04, 0.04)) * faultPhaseMs, random.integer(minMs, maxMs));
  }
  const meanIntervalMs = random.integer(300, 1_100);
  for (let atMs = 1_000; ;) {
    atMs += random.between(0.2, 1.8) * meanIntervalMs;
    if (atMs > faultPhaseMs - 500) break;
    const kind = random.pick(kinds);
    const durationMs = random.between(0.2, 1.8) * meanDurationMs(kind);
    const [fromMs, untilMs] = CALM.map((fraction) => fraction * faultPhaseMs) as [number, number];
    const isCalm = atMs > fromMs - durationMs && atMs < untilMs;
    if (!isCalm || affectsWorkers(kind)) add(kind, atMs, durationMs);
  }
  return all.sort((left, right) => left.atMs - right.atMs);
}

/**
 * Returns the mean duration of a fault of this kind, in milliseconds. The durations are chosen so that a fault often
 * outlasts the timeout that it tests. A worker stops its jobs after 2 to 5 s without an acknowledged heartbeat. The
 * guard (the process that runs the jobs) waits up to 2 s for a crashed agent to return.
 */
function meanDurationMs(kind: SchedulerFault): number {
  switch (kind) {
    case 'agentIsolated':
    case 'agentStopped':
    case 'agentLostForGood':
    case 'machineCrash':
    case 'machineStopped':
    case 'agentOneWay':
      return 4_500;
    case 'coordinatorsUnreachable':
    case 'guardStopped':
    case 'agentLosesCoordinator':
      return 2_500;
    default:
      return 1_200;
  }
}

/**
 * Cuts a plan down to three coordinators whose clocks are close, and to `workers` workers. The log's time stands still
 * under a leader whose clock is behind, and little then reaches its delay, its rate or its next time.
 */
export function smallCluster(plan: SchedulerPlan, workers: number): SchedulerPlan {
  const coordinators = plan.coordinators
    .slice(0, 3)
    .map(({ rate, wallOffsetMs }) => ({ rate, wallOffsetMs: Math.floor(wallOffsetMs / 10) }));
  return { ...plan, coordinators, workers: plan.workers.slice(0, workers) };
}
