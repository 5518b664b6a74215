import { MIN_SERVING_LEVEL } from '@synod/jobs';
import { SeededRandom } from '@synod/testkit';
import { ApiClient } from '../all-features/api-client.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload } from '../workload.js';
import type { Program } from './program.js';

const POLL_MS = 200;
/** How long a submission whose answer was lost may still take effect. */
const FORGOTTEN_MS = 5_000;

/** Runs only the users and handlers of some programs, without scripted jobs. */
export function programsWorkload(
  seed: number,
  programs: readonly Program[],
  event: CountEvent,
  { listsStoppedHandlers = false } = {},
): Workload {
  const ignore = (): void => undefined;
  let hasFeatureLevel = false;
  return {
    durable: { observer: { answered: ignore, stepStarted: ignore, ended: ignore }, programs, listsStoppedHandlers },
    checkers: [...programs, { learn: ({ view }) => (hasFeatureLevel = view.featureLevel >= MIN_SERVING_LEVEL) }],
    run: async (clients) => {
      const { wait, isStopped, untilFinished } = clients;
      const random = new SeededRandom(seed).fork();
      const users = { api: new ApiClient({ ...clients, random }, event), random, wait, isStopped, untilFinished };
      while (!hasFeatureLevel && !isStopped()) await wait(POLL_MS);
      await Promise.all(programs.map((program) => program.use(users)));
      await wait(FORGOTTEN_MS);
      for (const program of programs) await program.finish(users);
    },
  };
}
