import type { World } from '../../common/world.js';
import type { SchedulerPlan } from '../plan.js';
import { SchedulerRun } from '../run.js';
import { OFFERED } from '../workflows/workflow-shapes.js';
import type { CountEvent, Workload, WorkloadClients } from '../workload.js';
import { schedulerWorld } from '../world.js';
import { command } from '../clients/command.js';
import { StarvationChecker } from './starvation-checker.js';

const NAME = 'large-jobs';
const WORKERS = 3;
const SMALL_JOBS_PER_WORKER = 8;
const WORKER_CPU = OFFERED['cpu'] as number;

const MUST_REACH = {
  overdueJobStarted: 'a job that needs a whole worker started after it had waited for more than 3 s',
  smallJobStartedElsewhere: 'small jobs kept starting on other workers meanwhile',
  largeJobOutlivedLeader: 'the leader changed while a large job was waiting',
};

/** Jobs that need a whole worker compete with an endless supply of small jobs, under the scheduler's faults. */
export function largeJobsWorld(): World<SchedulerPlan> {
  const scheduler = schedulerWorld();
  return {
    ...scheduler,
    name: NAME,
    mustReach: MUST_REACH,
    plan: (seed) => {
      const plan = scheduler.plan(seed);
      // One slot is always free, so that jobs wait only for resources.
      const capacity = SMALL_JOBS_PER_WORKER + 1;
      const workers = plan.workers.slice(0, WORKERS).map((worker) => ({ ...worker, capacity }));
      return { ...plan, world: NAME, workers };
    },
    simulate: (plan) => new SchedulerRun(plan, {}, (event) => createWorkload(plan, event)).execute(),
  };
}

function createWorkload(plan: SchedulerPlan, event: CountEvent): Workload {
  const checker = new StarvationChecker(plan.workers.length, event);
  return {
    learn: (entry) => checker.learn(entry),
    run: async (clients) => {
      let isDone = false;
      const submitters = 2 * SMALL_JOBS_PER_WORKER * plan.workers.length;
      await Promise.all([
        ...Array.from({ length: submitters }, () => submitSmallJobs(clients, () => isDone)),
        submitLargeJobs(clients).then(() => (isDone = true)),
      ]);
    },
  };
}

async function submitSmallJobs({ submit, untilFinished, random }: WorkloadClients, isDone: () => boolean) {
  const options = { priority: -1_000, resources: { cpu: WORKER_CPU / SMALL_JOBS_PER_WORKER } };
  while (!isDone()) {
    const answer = await submit([command('small', random.integer(500, 2_500), options)]);
    await untilFinished(answer?.jobIds ?? []);
  }
}

/** Submits one large job at a time. The last comes after the faults, which can empty a worker by chance. */
async function submitLargeJobs({ submit, untilFinished, wait, isStopped }: WorkloadClients) {
  let isLast = false;
  while (!isLast) {
    isLast = isStopped();
    await wait(1_000);
    const answer = await submit([command('large', 200, { priority: 1_000, resources: { cpu: WORKER_CPU } })]);
    await untilFinished(answer?.jobIds ?? []);
  }
}
