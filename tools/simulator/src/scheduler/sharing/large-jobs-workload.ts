import type { SchedulerPlan } from '../plan.js';
import { OFFERED } from '../workflows/workflow-shapes.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload, WorkloadClients } from '../workload.js';
import { command } from '../clients/command.js';
import { StarvationChecker } from './starvation-checker.js';

export const SMALL_JOBS_PER_WORKER = 8;
const WORKER_CPU = OFFERED['cpu'] as number;

/** Jobs that need a whole worker compete with an endless supply of small jobs. */
export function largeJobsWorkload(plan: SchedulerPlan, event: CountEvent): Workload {
  return {
    checkers: [new StarvationChecker(plan.workers.length, event)],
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
