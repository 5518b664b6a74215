// A write takes effect at most once, and never after its answer. Each scenario makes one write through a relay, which
// diverts the write's first try.
import { randomUUID } from 'node:crypto';
import { SynodClient } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../harness/cluster.js';
import { until } from '../harness/until.js';
import { divertFirstWrite, type WriteRelay } from '../harness/write-relay.js';
import { cliWriter, JOB, libraryWriter, WEBHOOK_SCHEDULE, type CreateWriter, type Writer } from './writers.js';

interface Setting {
  readonly writer: Writer;
  /** A client that doesn't use the relay. */
  readonly client: SynodClient;
  /** A name for a queue or a schedule that no other scenario uses. */
  readonly name: string;
}

/** Resolves with a check of whether the state is still as the scenario has left it. */
type Scenario = (setting: Setting) => Promise<() => Promise<boolean>>;

const WRITERS: Readonly<Record<string, CreateWriter>> = { library: libraryWriter, CLI: cliWriter };

const trigger: Scenario = async ({ writer, client, name }) => {
  await client.schedules.set(name, { overlap: 'allowAll', job: { ...JOB, queue: name } });
  const { jobId } = await writer.trigger(name);
  return async () => (await jobIdsIn(client, name)).join() === jobId;
};

/** Writes that would undo a later write, or double their own effect, if an old try took effect. */
const CONTRARY_WRITES: Readonly<Record<string, Scenario>> = {
  async 'pause, then resume'({ writer, client, name }) {
    await client.queues.set(name, { maxRunning: 1 });
    await writer.pause(name);
    await client.queues.resume(name);
    return async () => !(await client.queues.get(name)).paused;
  },

  async 'change twice'({ writer, client, name }) {
    const { jobId } = await client.submit({ ...JOB, queue: name });
    await writer.setPriority(jobId, 1);
    await client.change(jobId, { priority: 2 });
    return async () => (await client.get(jobId)).spec.priority === 2;
  },

  async 'retry, then cancel'({ writer, client, name }) {
    const jobId = await cancelledJob(client, name);
    await writer.retry(jobId);
    await client.cancel(jobId);
    return async () => (await client.get(jobId)).state === 'cancelled';
  },

  trigger,

  async 'submit to a full queue, then raise its cap'({ writer, client, name }) {
    await client.queues.set(name, { maxUnfinished: 1 });
    const { jobId } = await client.submit({ ...JOB, queue: name });
    const refusal = await writer.submit(name).catch(String);
    expect(refusal).toContain(name);
    expect(refusal).not.toContain('may have');
    await client.queues.set(name, { maxUnfinished: 10 });
    return async () => (await jobIdsIn(client, name)).join() === jobId;
  },
};

/** Writes whose second execution would fail, or would give another answer than the first. */
const UNREPEATABLE_WRITES: Readonly<Record<string, Scenario>> = {
  async cancel({ writer, client, name }) {
    const { jobId } = await client.submit({ ...JOB, queue: name });
    expect(await writer.cancel(jobId)).toMatchObject({ alreadyFinal: false });
    return async () => (await client.get(jobId)).state === 'cancelled';
  },

  async retry({ writer, client, name }) {
    const jobId = await cancelledJob(client, name);
    await writer.retry(jobId);
    return async () => (await client.get(jobId)).state === 'ready';
  },

  async delete({ writer, client, name }) {
    await writer.delete(await cancelledJob(client, name));
    return async () => (await jobIdsIn(client, name)).length === 0;
  },

  trigger,

  async 'generate a webhook key'({ writer, client, name }) {
    const key = (await writer.createWebhook(name)) ?? '';
    expect(key).not.toBe('');
    const withKey = { ...WEBHOOK_SCHEDULE, webhook: { ...WEBHOOK_SCHEDULE.webhook, key } };
    return async () => (await client.schedules.set(name, withKey)).change === 'unchanged';
  },
};

/** Freezes a coordinator, which then gets the first try of each write, and wakes it once the writes are answered. */
export async function expectFrozenCoordinatorToUndoNothing(
  cluster: LocalCluster,
  role: 'follower' | 'leader',
): Promise<void> {
  await cluster.allHealthy();
  const leader = await cluster.leader();
  const [follower = '', awake = ''] = cluster.coordinatorIds().filter((id) => id !== leader);
  const frozen = role === 'leader' ? leader : follower;
  const wake = () => cluster.process(frozen).kill('SIGCONT');
  cluster.process(frozen).kill('SIGSTOP');
  try {
    await expectScenariosToHold(cluster, CONTRARY_WRITES, { firstTryTo: frozen, othersTo: awake, afterAnswers: wake });
  } finally {
    wake();
  }
  await cluster.allHealthy();
}

export function expectFirstAnswersAfterLostOnes(cluster: LocalCluster): Promise<void> {
  return expectScenariosToHold(cluster, UNREPEATABLE_WRITES, { firstTryTo: 'c1', othersTo: 'c2' });
}

/** Runs the scenarios side by side, with each writer. Checks them when the diverted tries have been answered too. */
async function expectScenariosToHold(
  cluster: LocalCluster,
  scenarios: Readonly<Record<string, Scenario>>,
  { firstTryTo, othersTo, afterAnswers }: { firstTryTo: string; othersTo: string; afterAnswers?: () => void },
): Promise<void> {
  const client = new SynodClient({ addresses: [cluster.addressOf(othersTo)], deadlineMs: HANG_LIMIT_MS });
  const relays: WriteRelay[] = [];
  try {
    const runs = Object.entries(WRITERS).flatMap(([writerName, createWriter]) =>
      Object.entries(scenarios).map(async ([scenarioName, scenario]) => {
        const relay = await divertFirstWrite(cluster.addressOf(firstTryTo), cluster.addressOf(othersTo));
        relays.push(relay);
        const writer = createWriter(cluster, relay.address);
        const holds = await scenario({ writer, client, name: `write-${randomUUID()}` });
        return { title: `${writerName}: ${scenarioName}`, holds };
      }),
    );
    const checks = await Promise.all(runs);
    afterAnswers?.();
    await until('answers to the diverted tries', () => relays.every((it) => it.isFirstWriteAnswered()) || undefined);

    const broken: string[] = [];
    for (const { title, holds } of checks) if (!(await holds())) broken.push(title);
    expect(broken).toEqual([]);
  } finally {
    client.close();
    for (const relay of relays) relay.close();
  }
}

async function cancelledJob(client: SynodClient, queue: string): Promise<string> {
  const { jobId } = await client.submit({ ...JOB, queue });
  await client.cancel(jobId);
  return jobId;
}

async function jobIdsIn(client: SynodClient, queue: string): Promise<string[]> {
  const jobIds: string[] = [];
  for await (const { jobId } of client.list({ queue })) jobIds.push(jobId);
  return jobIds;
}
