import type { BulkResult, JobSpec, ScheduleDefinition } from '@synod/client';
import { BACKLOG_BUDGET_MIN_BYTES } from '@synod/wire';
import type { Writer } from './writer.js';

// All users share a few names, so that a request that was refused would often succeed a moment later.

/** One thing that a user does, which may take several calls. */
export type Action = (writer: Writer) => Promise<unknown>;

const NAMES = ['a', 'b'];
/** This queue is often full. */
const CAPPED_QUEUE = 'capped';
/** This queue has no jobs, and its limit keys get settings. */
const KEYED_QUEUE = 'keyed';
const GENERATED_KEY = 'synod-auto-0b9e4c1a-7d52-4f3e-9a68-c2d41e5f7b80';
const NEVER = () => false;

/** No worker has the handler, so the job waits until it expires. */
function job(queue = 'jobs', scheduleToStartTimeoutMs = 3_000): JobSpec {
  return { handler: { handler: 'absent' }, queue, scheduleToStartTimeoutMs };
}

function schedule({ random }: Writer): ScheduleDefinition {
  return { cron: `${random.integer(0, 1)} 12 * * *`, job: job('runs', 500), overlap: 'allowAll' };
}

function someName({ random }: Writer): string {
  return random.pick(NAMES);
}

function someJobs({ random }: Writer, count = random.integer(1, 2)): JobSpec[] {
  return new Array<JobSpec>(count).fill(job(random.pick([CAPPED_QUEUE, 'a']), 300));
}

/** Half of the keys count as generated, so that a full pool drops them. It refuses the others. */
function someKey({ random }: Writer): { readonly idempotencyKey?: string } {
  if (!random.chance(0.3)) return {};
  const number = random.nextUint32();
  return { idempotencyKey: `${number % 2 === 0 ? GENERATED_KEY : 'key'}-${number}` };
}

function burst({ random }: Writer, send: () => Promise<unknown>): Promise<unknown> {
  return Promise.all(Array.from({ length: random.integer(1, 3) }, send));
}

export const SUBMISSIONS: readonly Action[] = [
  (writer) => writer.write(({ queues }) => queues.set(CAPPED_QUEUE, { maxUnfinished: 2 })),
  (writer) => writer.submit(someJobs(writer), (specs) => writer.client.submitMany(specs, someKey(writer))),
  // The first try goes over a stream, and the others are SubmitJob calls.
  (writer) =>
    burst(writer, () =>
      writer.submit(someJobs(writer, 1), async ([spec]) => {
        const { jobId } = await writer.client.submit(spec as JobSpec, someKey(writer));
        return [jobId];
      }),
    ),
  async (writer) => {
    const submitter = writer.client.submitter();
    await burst(writer, () => writer.submit(someJobs(writer), (specs) => submitter.submitMany(specs)));
    await submitter.close();
  },
];

export const JOB_ACTIONS: readonly Action[] = [
  async (writer) => {
    const [jobId] = await writer.submit([job()]);
    if (jobId === undefined) return;
    const cancel = () =>
      writer.write(
        (client) => client.cancel(jobId),
        ({ alreadyFinal }) => !alreadyFinal,
      );
    const steps = [
      cancel,
      cancel,
      () => writer.write((client) => client.change(jobId, { priority: 1 })),
      () => writer.write((client) => client.retry(jobId)),
      () => writer.write((client) => client.resubmit(jobId)),
      () => writer.write((client) => client.send(jobId, 'topic', 1)),
      () => writer.write((client) => client.signal(`${jobId}.approve`)),
      () => writer.write((client) => client.delete(jobId, { immediate: true })),
    ];
    for (const step of writer.random.shuffle(steps)) await step();
  },
];

export const BULK_ACTIONS: readonly Action[] = [
  async (writer) => {
    const jobIds = await writer.submit([job(), job(), job(), job()]);
    const hasActed = (result: BulkResult) => result.jobIds.length > 0;
    await writer.write(({ bulk }) => bulk.change({ jobIds, priority: 1 }), hasActed);
    await writer.write(({ bulk }) => bulk.cancel({ jobIds }), hasActed);
    await writer.write(({ bulk }) => bulk.retry({ jobIds: jobIds.slice(0, 2) }), hasActed);
    await writer.write(({ bulk }) => bulk.delete({ jobIds }), hasActed);
  },
];

export const DEFINITION_ACTIONS: readonly Action[] = [
  (writer) => writer.write(({ queues }) => queues.set(someName(writer), { maxRunning: writer.random.integer(1, 2) })),
  (writer) => writer.write(({ queues }) => queues.pause(someName(writer))),
  (writer) => writer.write(({ queues }) => queues.resume(someName(writer))),
  (writer) => writer.write(({ queues }) => queues.reset(someName(writer))),
  (writer) => writer.write(({ queues }) => queues.redrive(someName(writer), { limit: 1 })),

  async (writer) => {
    await writer.write(({ queues }) => queues.set(KEYED_QUEUE, { maxRunningPerKey: 2 }));
    await writer.write(({ queues }) => queues.setKey(KEYED_QUEUE, someName(writer), { maxRunning: 1 }));
  },
  (writer) => writer.write(({ queues }) => queues.pauseKey(KEYED_QUEUE, someName(writer))),
  (writer) => writer.write(({ queues }) => queues.resumeKey(KEYED_QUEUE, someName(writer))),
  (writer) => writer.write(({ queues }) => queues.resetKey(KEYED_QUEUE, someName(writer))),

  (writer) => writer.write(({ limits }) => limits.set(someName(writer), { queues: [KEYED_QUEUE], maxRunning: 2 })),
  (writer) => writer.write(({ limits }) => limits.pause(someName(writer))),
  (writer) => writer.write(({ limits }) => limits.resume(someName(writer))),
  (writer) => writer.write(({ limits }) => limits.reset(someName(writer))),
  (writer) => writer.write(({ limits }) => limits.delete(someName(writer))),
  (writer) => writer.write(({ limits }) => limits.setKey(someName(writer), 'acme', { maxRunning: 1 })),
  (writer) => writer.write(({ limits }) => limits.pauseKey(someName(writer), 'acme')),
  (writer) => writer.write(({ limits }) => limits.resumeKey(someName(writer), 'acme')),
  (writer) => writer.write(({ limits }) => limits.resetKey(someName(writer), 'acme')),

  (writer) => writer.write(({ workdays }) => workdays.set(someName(writer), { weekdays: ['mon'] })),
  (writer) => writer.write(({ workdays }) => workdays.delete(someName(writer))),

  (writer) =>
    writer.write(({ notifications }) =>
      notifications.set(someName(writer), { to: ['mailto:ops@example.org'], on: ['signal'] }),
    ),
  (writer) => writer.write(({ notifications }) => notifications.redrive(someName(writer))),
  (writer) => writer.write(({ notifications }) => notifications.delete(someName(writer))),

  (writer) =>
    writer.write(({ definitions }) => definitions.apply({ name: 'applied', set: 'prod', schedule: schedule(writer) })),
  (writer) => writer.write(({ definitions }) => definitions.prune({ kind: 'schedule', name: 'applied', set: 'prod' })),
];

const setSchedule: Action = (writer) =>
  writer.write(({ schedules }) => schedules.set(someName(writer), schedule(writer)));

export const SCHEDULE_ACTIONS: readonly Action[] = [
  setSchedule,
  setSchedule,
  (writer) => writer.write(({ schedules }) => schedules.pause(someName(writer))),
  (writer) => writer.write(({ schedules }) => schedules.resume(someName(writer))),
  (writer) => writer.write(({ schedules }) => schedules.delete(someName(writer))),
  (writer) => writer.write(({ schedules }) => schedules.trigger(someName(writer), someKey(writer))),
  (writer) => {
    const span = { from: '2020-01-01', through: '2020-01-02', overlap: 'allowAll', ...someKey(writer) } as const;
    return writer.write(({ schedules }) => schedules.backfill(someName(writer), span));
  },
];

export const OPERATOR_ACTIONS: readonly Action[] = [
  (writer) => writer.write(({ secrets }) => secrets.set(someName(writer), { value: 'correct horse', queues: ['a'] })),
  (writer) => writer.write(({ secrets }) => secrets.delete(someName(writer))),
  (writer) =>
    writer.write(
      ({ secrets }) => secrets.rekey(),
      ({ rekeyed }) => rekeyed > 0,
    ),

  async (writer) => {
    // Creating a token is an exempt write.
    const token = await writer.client.access.createToken({ role: 'reader', name: 'deploy' }).catch(() => undefined);
    if (token !== undefined) await writer.write(({ access }) => access.revokeToken(token.id));
  },
  (writer) => writer.write(({ access }) => access.set('open')),
  (writer) => {
    const rules = [{ claims: { groups: 'data' }, role: 'reader', allQueues: true }] as const;
    const provider = {
      name: someName(writer),
      issuer: 'https://login.invalid',
      audience: 'synod',
      for: 'people',
      rules,
    } as const;
    return writer.write(({ sso }) => sso.set([provider]));
  },
  (writer) => writer.write(({ sso }) => sso.revokeSessions('ann')),

  (writer) =>
    writer.write((client) =>
      client.setWorkerScheduling('w1', { scheduling: writer.random.pick(['cordoned', 'active'] as const) }),
    ),
  (writer) =>
    writer.write((client) => client.setBacklogBudget(writer.random.integer(64, 65) * BACKLOG_BUDGET_MIN_BYTES)),
  (writer) => writer.write((client) => client.adoptValueStore()),
  (writer) => writer.write((client) => client.releaseCluster(), NEVER),
];
