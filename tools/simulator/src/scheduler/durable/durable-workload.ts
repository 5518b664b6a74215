import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { SeededRandom } from '@synod/testkit';
import { ApiClient } from '../all-features/api-client.js';
import type { SchedulerPlan } from '../plan.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload } from '../workload.js';
import { Bookings } from './bookings/bookings.js';
import { DurableChecks } from './durable-checks.js';
import { JobOwner } from './job-owner.js';
import type { JobOwnerModules } from './job-owner.js';
import { Consumers } from './messages/consumers.js';

const SALT = 0x57e95;
const MEAN_PAUSE_MS = 650;
/** How long a submission whose answer was lost may still take effect. */
const FORGOTTEN_MS = 5_000;

/** Users who run jobs with durable steps. They have their own random numbers, so they can join any other workload. */
export function durableWorkload(
  plan: SchedulerPlan,
  event: CountEvent,
): Required<Pick<Workload, 'durable' | 'checkers'>> & Workload {
  const checks = new DurableChecks(event);
  const programs = [new Consumers(event), new Bookings(event)];
  let hasJournals = false;
  return {
    durable: { observer: checks, programs },
    checkers: [checks, ...programs, { learn: ({ view }) => (hasJournals = view.featureLevel >= MIN_SERVING_LEVEL) }],
    run: async (clients) => {
      const { wait, isStopped, untilFinished } = clients;
      const random = new SeededRandom(plan.seed ^ SALT);
      const api = new ApiClient({ ...clients, random }, event);
      const users = { api, random, wait, isStopped, untilFinished };
      while (!hasJournals && !isStopped()) await wait(MEAN_PAUSE_MS);
      await Promise.all([
        runScriptedJobs({ ...users, model: checks.model }),
        ...programs.map((program) => program.use(users)),
      ]);
      await wait(FORGOTTEN_MS);
      await untilFinished([...checks.model.jobs.keys()]);
      for (const program of programs) await program.finish(users);
    },
  };
}

async function runScriptedJobs(modules: JobOwnerModules): Promise<void> {
  const { random, wait, isStopped } = modules;
  const owners: Promise<void>[] = [];
  while (!isStopped()) {
    owners.push(new JobOwner(owners.length, modules).run());
    await wait(random.between(0, 2 * MEAN_PAUSE_MS));
  }
  await Promise.all(owners);
}
