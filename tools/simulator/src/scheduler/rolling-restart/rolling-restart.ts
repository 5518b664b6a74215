import { FINAL_JOB_STATES } from '@synod/jobs';
import type { RunReport, World } from '../../common/world.js';
import { planScheduler } from '../plan.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import { schedulerWorld } from '../world.js';
import type { JobProcess } from '../workers/process-table.js';
import type { KnownJob } from '../../checkers/jobs/job-model.js';
import type { JobSpec } from '@synod/jobs';

export const ROLLING_RESTART_WORLD = 'rolling-restart';

/**
 * How the agents are stopped for their restart. The run's seed selects one style.
 * - `drained`: an agent waits for its jobs to finish.
 * - `kept`: an agent leaves its jobs running.
 * - `hurried`: an agent waits only briefly for its jobs.
 */
type RestartStyle = 'drained' | 'kept' | 'hurried';
const STYLES: readonly RestartStyle[] = ['drained', 'kept', 'hurried'];

const WORKERS = 200;
const FROM_MS = 1_500;
/**
 * The time from one agent's restart to the next agent's. An agent waits about two seconds for its jobs to finish, so
 * about 50 of the 200 agents are restarting at any moment.
 */
const EVERY_MS = 40;
/** A stop timeout for agents that is long enough for every job to finish. The longest job takes 5.5 s. */
const PATIENT_MS = 6_500;
const HURRIED_MS = 300;
const DOWN_MS = 150;
const JOBS_PER_WORKER = 10;
const CAPACITY = 2;
/**
 * How many workers the queue limits of the ordinary scheduler simulation are designed for. This simulation has 200
 * workers, so it scales those limits up in proportion. Otherwise most workers would be idle.
 */
const WORKERS_OF_USUAL_PLAN = 6;

/**
 * Restarts all workers of a loaded cluster in turn, with several restarts overlapping. Links and disks have no faults,
 * so nothing may be lost. Runs all checks of the scheduler simulation, and also checks the guarantees of a graceful
 * restart.
 */
export function rollingRestartWorld(): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: ROLLING_RESTART_WORLD,
    faultKinds: [],
    faultDescriptions: {},
    mustReach: {
      agentRestartedInOrder: 'an agent stopped in order, and its successor started',
      agentAdoptedAttempts: 'attempts that ran went on under the next agent',
      jobRunAgainAfterLoss: 'a job ran again that its agent had no time for',
    },
    plan: planRollingRestart,
    keepFaults: (plan) => plan,
    simpler: () => [],
    simulate: async (plan) => {
      const run = new SchedulerRun(plan, {});
      const report = await run.execute();
      return { ...report, failure: report.failure ?? brokenPromise(run, report) };
    },
  };
}

function styleOf(seed: number): RestartStyle {
  return STYLES[seed % STYLES.length] ?? 'drained';
}

function planRollingRestart(seed: number): SchedulerPlan {
  const calm = schedulerWorld().keepFaults(planScheduler(seed), []);
  const style = styleOf(seed);
  const stopTimeoutMs = style === 'hurried' ? HURRIED_MS : PATIENT_MS;
  const faultPhaseMs = FROM_MS + WORKERS * EVERY_MS + PATIENT_MS + 1_000;
  const jobs = WORKERS * JOBS_PER_WORKER;
  return {
    ...calm,
    world: ROLLING_RESTART_WORLD,
    faultPhaseMs,
    clients: 12,
    workers: Array.from({ length: WORKERS }, (_value, index) => ({
      capacity: CAPACITY,
      labels: { zone: index % 2 === 0 ? 'a' : 'b' },
      clock: { rate: 1, wallOffsetMs: 0 },
    })),
    coordinators: calm.coordinators.slice(0, 3),
    jobs,
    // Spread the submissions over the whole run, so that they continue until the last agent has restarted. The factor 3
    // is the average number of jobs in a submission.
    meanThinkMs: (faultPhaseMs * 3) / jobs,
    queues: widened(calm.queues, WORKERS / WORKERS_OF_USUAL_PLAN),
    // Simulate no operator actions. An operator's manual retry would start a job a second time, and this simulation
    // treats that as a violation.
    operations: [],
    keptEvents: 200_000,
    orphanGraceMs: 2_000,
    rollingRestart: {
      onStop: style === 'kept' ? 'keep' : 'drain',
      stopTimeoutMs,
      fromMs: FROM_MS,
      everyMs: EVERY_MS,
      downMs: DOWN_MS,
    },
  };
}

function widened(queues: SchedulerPlan['queues'], factor: number): SchedulerPlan['queues'] {
  const times = (limit: number): number => Math.ceil(limit * factor);
  return Object.fromEntries(
    Object.entries(queues).map(([queue, { maxRunning, maxRunningPerKey, rate }]) => [
      queue,
      {
        maxRunning: times(maxRunning),
        maxRunningPerKey: times(maxRunningPerKey),
        ...(rate === undefined ? {} : { rate: { ...rate, tokens: times(rate.tokens), burst: times(rate.burst) } }),
      },
    ]),
  );
}

/** A job with the processes that it has had. */
interface EndedJob extends KnownJob {
  readonly spec: JobSpec;
  readonly processes: readonly JobProcess[];
}

/** The minimum number of jobs per worker. A run with fewer jobs had too little load to test the restarts. */
const LEAST_JOBS_PER_WORKER = 5;

function brokenPromise({ plan, checker }: SchedulerRun, { events, simulatedMs }: RunReport): RunReport['failure'] {
  const jobs = [...checker.jobs.all.values()].map((job) => ({
    ...job,
    spec: checker.jobs.specOf(job.jobId),
    processes: checker.processes.of(job.jobId),
  }));
  const workers = plan.workers.length;
  const { agentRestartedInOrder = 0, declaredLost = 0, leaseLapsed = 0, orphanKilled = 0 } = events;
  const { agentAdoptedAttempts = 0, jobRunAgainAfterLoss = 0 } = events;
  const style = styleOf(plan.seed);
  const violation = (invariant: string, found: readonly (EndedJob | string)[]): RunReport['failure'] => ({
    invariant,
    atMs: simulatedMs,
    detail: `${found.length} of ${jobs.length}: ${found.slice(0, 5).map(describe).join(', ')}`,
  });
  if (agentRestartedInOrder !== workers) return violation('every agent is restarted', [String(agentRestartedInOrder)]);
  if (jobs.length < workers * LEAST_JOBS_PER_WORKER) return violation('there is load all the time', jobs);
  const open = jobs.filter(({ state }) => !FINAL_JOB_STATES.has(state));
  if (open.length > 0) return violation('every job ends', open);
  if (declaredLost + leaseLapsed + orphanKilled > 0) {
    return violation('nobody waits for a lease', [`${declaredLost} ${leaseLapsed} ${orphanKilled}`]);
  }
  if (style === 'kept' && agentAdoptedAttempts === 0) return violation('guards keep what runs for the next agent', []);
  if (style === 'hurried' && jobRunAgainAfterLoss === 0) return violation('what has no time to end runs again', []);
  const again = jobs.filter(wasStartedUnasked);
  const wrongly = style === 'hurried' ? again.filter(mayRunOnce) : again;
  if (wrongly.length > 0) return violation('nothing is started twice', wrongly);
  const neverRun = jobs.filter(({ state, processes }) => state === 'failed' && processes.length === 0);
  if (neverRun.length > 0) return violation('nothing fails that was never begun', neverRun);
  const lostForGood = jobs.filter((job) => mayRunOnce(job) && job.state === 'failed' && !endedBadly(job));
  if (lostForGood.length > 0) return violation('what may run at most once is not lost', lostForGood);
  return undefined;
}

function endedBadly({ spec, processes }: EndedJob): boolean {
  return spec.startToCloseTimeoutMs > 0 || processes.some(({ end }) => end !== undefined && (end.code ?? 0) !== 0);
}

function mayRunOnce({ spec }: EndedJob): boolean {
  return spec.mode === 'atMostOnce';
}

/**
 * True if the job was started more than once without a valid reason. The only valid reason for another start is that
 * the job's previous process exited with a non-zero code.
 */
function wasStartedUnasked({ processes }: EndedJob): boolean {
  return processes.slice(0, -1).some(({ end }) => end === undefined || end.code === 0 || end.code === null);
}

function describe(found: EndedJob | string): string {
  if (typeof found === 'string') return found;
  const { jobId, spec, state, lostAttempts, processes } = found;
  const ends = processes.map(({ workerId, end }) => `${workerId} ${end?.code ?? end?.signal ?? 'runs'}`);
  return `${jobId} (${spec.mode}) ${state}, ${lostAttempts} lost, ran at ${ends.join(' and ')}`;
}
