import type { JobSpec, RateLimit, RetryPolicy } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import { throttledRequest } from '../workers/requests.js';
import { PLAIN } from '../workflows/workflow-shapes.js';
import type { Workload, WorkloadClients } from '../workload.js';
import { command } from '../clients/command.js';

/** A key's burst takes longer to come back than a leader lasts, so a new leader must know what the key has used. */
const RATE: RateLimit = { tokens: 2, perMs: 3_000, burst: 3 };
const MAX_UNFINISHED = 20;
const RETRY: RetryPolicy = {
  maxAttempts: 2,
  backoff: 'exponential',
  initialMs: 300,
  maxMs: 1_000,
  jitterPercent: 30,
  notRetriedExitCodes: [],
  notRetriedErrors: [],
};

/** Submits more jobs than the rates, the cap and the unique keys of a few queues let through. */
export function keyLimitsWorkload(): Workload {
  return {
    run: async (clients) => {
      const { call, random } = clients;
      const settings = {
        ratePerKey: RATE,
        maxUnfinished: MAX_UNFINISHED,
        fair: random.chance(0.5),
        maxRunningPerKey: random.pick([0, 2]),
      };
      await call('setQueue', { queue: 'rated', settings });
      const kinds = [ratedJob, keptJob, replacingJob, debouncedJob, snoozingJob];
      await Promise.all(kinds.map((create) => keepSubmitting(clients, create)));
    },
  };
}

async function keepSubmitting(clients: WorkloadClients, create: (random: SeededRandom) => JobSpec): Promise<void> {
  const { submit, wait, random, isStopped, untilFinished } = clients;
  const jobIds: string[] = [];
  while (!isStopped()) {
    const specs = Array.from({ length: random.integer(1, 3) }, () => create(random));
    const answer = await submit(specs, ['QUEUE_CAP_REACHED']);
    jobIds.push(...(answer?.jobIds ?? []));
    await wait(random.between(0, 800));
  }
  await untilFinished(jobIds);
}

function ratedJob(random: SeededRandom): JobSpec {
  return flakyCommand(random, 'rated', { limitKey: pickKey(random) });
}

function keptJob(random: SeededRandom): JobSpec {
  return flakyCommand(random, 'kept', { uniqueKey: pickKey(random) });
}

function replacingJob(random: SeededRandom): JobSpec {
  return flakyCommand(random, 'replaced', { uniqueKey: pickKey(random), onDuplicate: 'replace' });
}

function debouncedJob(random: SeededRandom): JobSpec {
  const uniqueKey = pickKey(random);
  return flakyCommand(random, 'debounced', { uniqueKey, onDuplicate: 'replace', delayMs: 800, maxDelayMs: 2_000 });
}

function snoozingJob(random: SeededRandom): JobSpec {
  return { queue: 'snoozing', uniqueKey: pickKey(random), task: throttledRequest(random.integer(1, 3)), ...PLAIN };
}

/** All queues use the same keys, which must not affect each other. */
function pickKey(random: SeededRandom): string {
  return `customer-${random.integer(1, 3)}`;
}

/** Creates a command that may fail and be retried, and whose result tells it from its duplicates. */
function flakyCommand(random: SeededRandom, queue: string, options: Partial<JobSpec>): JobSpec {
  const end = { exitCode: random.chance(0.2) ? 1 : 0, result: String(random.nextUint32()) };
  return command(queue, random.integer(20, 1_200), { retry: RETRY, ...options }, end);
}
