import { SeededRandom } from '@synod/testkit';
import { ApiClient } from '../all-features/api-client.js';
import type { SchedulerPlan } from '../plan.js';
import type { CountEvent, Workload } from '../workload.js';
import { DurableChecks } from './durable-checks.js';
import { JobOwner } from './job-owner.js';

const SALT = 0x57e95;
const MEAN_PAUSE_MS = 650;
/** How long a submission whose answer was lost may still take effect. */
const FORGOTTEN_MS = 5_000;

/** Users who run jobs with durable steps. They have their own random numbers, so they can join any other workload. */
export function durableWorkload(
  plan: SchedulerPlan,
  event: CountEvent,
): Required<Pick<Workload, 'durable'>> & Workload {
  const checks = new DurableChecks(event);
  let hasJournals = false;
  return {
    durable: checks,
    learn: (entry) => {
      hasJournals ||= entry.envelopes.some(({ body }) => body.type === 'setFeatureLevel');
      checks.learn(entry);
    },
    run: async (clients) => {
      const { wait, isStopped, untilFinished } = clients;
      const random = new SeededRandom(plan.seed ^ SALT);
      const api = new ApiClient({ ...clients, random }, event);
      const modules = { api, random, wait, isStopped, model: checks.model };
      const owners: Promise<void>[] = [];
      while (!isStopped()) {
        if (hasJournals) owners.push(new JobOwner(owners.length, modules).run());
        await wait(random.between(0, 2 * MEAN_PAUSE_MS));
      }
      await Promise.all(owners);
      await wait(FORGOTTEN_MS);
      await untilFinished([...checks.model.jobs.keys()]);
    },
  };
}
