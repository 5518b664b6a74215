import { randomUUID } from 'node:crypto';
import { defineHandler, SynodWorker } from '@synod/client';
import type { JobSpec, SynodClient } from '@synod/client';

export const RETENTION_MS = 60_000;
const LONG_DELAY_MS = 3_600_000;

const echo = defineHandler<string, string>('echo', { queue: 'plain' });
const failTimes = defineHandler<number, void>('fail-times', { queue: 'plain', retry: { maxAttempts: 2 } });
const durable = defineHandler<string, string>('durable', { queue: 'plain' });
/** The handler of `soak_handlers.py`. */
const pythonEcho = defineHandler<string, string>('python-echo', { queue: 'plain' });
const COMMAND: JobSpec = { queue: 'commands', exec: { command: 'seq', args: ['200'] } };

export function createWorker(addresses: readonly string[]): SynodWorker {
  const handlers = [
    echo.handler(({ payload, log }) => {
      log(payload);
      return payload;
    }),
    failTimes.handler(({ payload, attempt }) => {
      if (attempt <= payload) throw new Error('a planned failure');
    }),
    durable.handler(async ({ payload, step, sleep, call }) => {
      const text = await step('first', () => payload);
      await sleep('pause', 500);
      return call('second', echo.job(text));
    }),
  ];
  return new SynodWorker({ addresses, handlers, log: false });
}

export async function setQueuesAndSchedules({ queues, schedules }: SynodClient): Promise<void> {
  const retention = { keepSucceededMs: RETENTION_MS, keepFailedMs: RETENTION_MS };
  await queues.set('plain', retention);
  await queues.set('commands', retention);
  await queues.set('tenants', { ...retention, fair: true, maxRunningPerKey: 2 });
  await schedules.set('handler', { timing: { everyMs: 2_000 }, keepRuns: 5, job: echo.job('on time') });
  await schedules.set('workflow', { timing: { everyMs: 5_000 }, keepRuns: 5, job: workflow('on time') });
}

/** Runs one job of each kind, with keys that no earlier job had. Rejects if a job ends in an unexpected state. */
export async function runMixedWork(client: SynodClient): Promise<void> {
  const key = randomUUID();
  const submit = async (spec: JobSpec) => (await client.submit(spec, shortLivedKey())).jobId;
  const expectEnd = async (jobId: string, expected: string) => {
    const { state } = await client.wait(jobId);
    if (state !== expected) throw new Error(`job ${jobId} is ${state} instead of ${expected}`);
  };
  const run = async (spec: JobSpec, expected = 'succeeded') => expectEnd(await submit(spec), expected);
  const cancelUniqueJob = async () => {
    const spec = { ...echo.job(key), uniqueKey: key, delayMs: LONG_DELAY_MS };
    const [jobId] = await Promise.all([submit(spec), submit(spec)]);
    await client.cancel(jobId);
    await expectEnd(jobId, 'cancelled');
  };
  const followCommand = async () => {
    const jobId = await submit(COMMAND);
    const chunks = [];
    for await (const chunk of client.logs(jobId, { follow: true })) chunks.push(chunk);
    if (chunks.length === 0) throw new Error(`job ${jobId} has no output`);
    await expectEnd(jobId, 'succeeded');
  };
  await Promise.all([
    run(failTimes.job(1)),
    run(failTimes.job(1_000), 'failed'),
    run(durable.job(key)),
    run(workflow(key)),
    cancelUniqueJob(),
    followCommand(),
    ...Array.from({ length: 5 }, () => run({ ...echo.job(key), queue: 'tenants', limitKey: key })),
    ...Array.from({ length: 5 }, () => run(pythonEcho.job(key))),
  ]);
}

export function runLoneJob(client: SynodClient): Promise<string> {
  return client.run(echo.job('alone'), shortLivedKey());
}

/** Submits jobs that each have a new payload and a new limit key, and cancels them one by one before they are due. */
export async function cancelNewJobs(client: SynodClient, count: number): Promise<void> {
  const keys = Array.from({ length: count }, () => randomUUID());
  const specs = keys.map((key) => ({ ...echo.job(key), limitKey: key, delayMs: LONG_DELAY_MS }));
  const jobIds = await client.submitMany(specs, shortLivedKey());
  await Promise.all(jobIds.map((jobId) => client.cancel(jobId)));
}

/** Submits jobs that each have a queue of their own, and cancels them together before they are due. */
export async function cancelJobsOfNewQueues(client: SynodClient, count: number): Promise<void> {
  const queues = Array.from({ length: count }, () => randomUUID());
  const specs = queues.map((queue) => ({ ...echo.job(''), queue, delayMs: LONG_DELAY_MS }));
  const jobIds = await client.submitMany(specs, shortLivedKey());
  await client.bulk.cancel({ jobIds });
}

/** The keys that the library generates are kept for an hour, so their number would grow throughout the run. */
function shortLivedKey() {
  return { idempotencyKey: randomUUID(), idempotencyKeyLifetimeMs: RETENTION_MS };
}

function workflow(text: string): JobSpec {
  const steps = [
    { name: 'first', job: echo.job(text) },
    { name: 'second', job: pythonEcho.job(text), needs: { first: 'succeeded' } },
    { name: 'third', job: COMMAND, needs: { first: 'succeeded' } },
  ] as const;
  return { queue: 'plain', workflow: { steps } };
}
