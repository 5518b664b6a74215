import { SynodClient, SynodWorker } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { loseAnswerTo } from '../harness/lost-answer.js';
import { until } from '../harness/until.js';
import { expectOneJobForEachId } from './bullmq-race.spec-support.js';
import { expectFirstAnswersAfterLostOnes, expectFrozenCoordinatorToUndoNothing } from './final-answers.spec-support.js';
import { expectKeysToKeepTheirSettings } from './key-settings.spec-support.js';
import { expectNewestJobsToWin } from './newest-wins.spec-support.js';
import { order, ORDER_KEYS, ORDER_QUEUE, OrderCallers, orderJob, type RoundAnswers } from './order-callers.js';

const CLIENTS = 50;
/** How many clients submit and get their response before the leader is killed. */
const BEFORE = 10;
const MEANWHILE = 25;

describe('one job for each key (3 coordinators)', () => {
  let cluster: LocalCluster;
  const clients: SynodClient[] = [];

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, joining: 1, agents: 0 });
  });

  afterEach(() => {
    for (const client of clients.splice(0)) client.close();
  });

  afterAll(() => cluster.stop());

  async function jobIdsIn(queue: string, client = cluster.client): Promise<string[]> {
    const jobIds: string[] = [];
    for await (const { jobId } of client.list({ queue })) jobIds.push(jobId);
    return jobIds;
  }

  async function submitByLibrary(queue: string, address: string): Promise<string> {
    const client = new SynodClient({ addresses: [address], deadlineMs: HANG_LIMIT_MS });
    clients.push(client);
    return (await client.submit({ exec: { command: 'true' }, queue })).jobId;
  }

  async function submitByCli(queue: string, address: string): Promise<string> {
    const { stdout } = await cluster.cli(['submit', '--queue', queue, '--', 'true'], {
      env: { SYNOD_ADDRESS: address },
    });
    return stdout.trim();
  }

  it.each([
    ['library', submitByLibrary],
    ['CLI', submitByCli],
  ])('the %s resends a submission whose answer is lost, and creates no duplicate', async (sender, submit) => {
    const queue = `resent-by-${sender.toLowerCase()}`;
    const relay = await loseAnswerTo(queue, cluster.addressOf(await cluster.leader()));
    try {
      const answer = submit(queue, relay.address);
      const jobId = await until('the job', async () => (await jobIdsIn(queue))[0]);
      relay.breakConnections();

      expect(await answer).toBe(jobId);
      expect(await jobIdsIn(queue)).toEqual([jobId]);
    } finally {
      relay.close();
    }
  });

  it('the library and the CLI get the first answer to a write whose answer was lost', () =>
    expectFirstAnswersAfterLostOnes(cluster));

  it.each(['follower', 'leader'] as const)(
    'a frozen %s that wakes undoes and doubles no write of the library or the CLI',
    (role) => expectFrozenCoordinatorToUndoNothing(cluster, role),
  );

  it('through the death of the leader: one job, 50 equal answers', async () => {
    const leader = await cluster.leader();
    for (let at = 0; at < CLIENTS; at += 1) {
      // Rotate the addresses, so that a third of the clients start at the coordinator that will be killed.
      const addresses = cluster.addresses.map(
        (_, turn) => cluster.addresses[(at + turn) % cluster.addresses.length] ?? '',
      );
      clients.push(new SynodClient({ addresses, deadlineMs: HANG_LIMIT_MS }));
    }
    const submit = (client: SynodClient) =>
      client.submit({ exec: { command: 'true' }, queue: 'once' }, { idempotencyKey: 'invoice-2026-11' });
    const before = await Promise.all(clients.slice(0, BEFORE).map(submit));
    const meanwhile = clients.slice(BEFORE, BEFORE + MEANWHILE).map(submit);
    const death = cluster.process(leader).end('SIGKILL');
    const after = clients.slice(BEFORE + MEANWHILE).map(submit);
    const answers = [...before, ...(await Promise.all([...meanwhile, ...after]))];
    await death;
    expect(answers).toHaveLength(CLIENTS);
    expect(new Set(answers.map(({ jobId }) => jobId)).size).toBe(1);
    expect(answers.filter(({ replayed }) => !replayed)).toHaveLength(1);
    expect(await cluster.leader(cluster.coordinatorIds().filter((id) => id !== leader))).not.toBe(leader);

    await cluster.startCoordinator(leader);
    await cluster.allHealthy();
    for (const [at, id] of cluster.coordinatorIds().entries()) {
      const client = new SynodClient({ addresses: [cluster.addressOf(id)] });
      clients.push(client);
      expect([at, await jobIdsIn('once', client)]).toEqual([at, [answers[0]?.jobId]]);
      expect(await submit(client)).toEqual({ jobId: answers[0]?.jobId, replayed: true });
    }
  });

  it("BullMQ's add and addBulk create one job for each jobId, and all complete, through a killed leader and worker", () =>
    expectOneJobForEachId(cluster, { rounds: 1, idsPerRound: 200, callsPerClient: 2 }));

  /** Returns a function that kills the present leader without delay, and starts it again. */
  async function prepareFailover(): Promise<() => Promise<void>> {
    await cluster.allHealthy();
    const leader = await cluster.leader();
    return async () => {
      await cluster.process(leader).end('SIGKILL');
      await cluster.startCoordinator(leader);
    };
  }

  it('64 callers submit to 100 keys with the policy cancel, through killed leaders, and only the newest jobs succeed', () =>
    expectNewestJobsToWin(cluster, prepareFailover));

  it('limit keys keep to their own limits and pauses under a new leader, and hold up no other key', async () =>
    expectKeysToKeepTheirSettings(cluster, await prepareFailover()));

  async function roundWithFailover(callers: OrderCallers): Promise<RoundAnswers> {
    return callers.round(await prepareFailover());
  }

  async function restoreFromBackup(): Promise<void> {
    const file = cluster.dataOf('backup');
    const key = 'a passphrase';
    const backup = await cluster.cli(['cluster', 'backup', file], { env: { SYNOD_BACKUP_KEY: key } });
    expect(backup).toMatchObject({ status: 0 });
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
    await cluster.startMember('c4', ['--restore', file, '--backup-key', key]);
    expect(await cluster.cli(['cluster', 'release'])).toMatchObject({ status: 0 });
  }

  // This test comes last, because it replaces the cluster with a restored one.
  it('64 callers create one job for each of 1,000 reserved keys, through killed leaders and a restore', async () => {
    const addresses = cluster.coordinatorIds().map((id) => cluster.addressOf(id));
    const started = new Set<string>();
    let letJobsEnd = (): void => undefined;
    const mayEnd = new Promise<void>((resolve) => (letJobsEnd = resolve));
    // Each job leaves its second message unread, which would start another job if the key were not reserved.
    const handler = order.handler(async ({ jobId, receive }) => {
      await receive('paid');
      started.add(jobId);
      await mayEnd;
    });
    const worker = new SynodWorker({ addresses, handlers: [handler], capacity: ORDER_KEYS.length, log: false });
    const callers = new OrderCallers(addresses);
    try {
      const before = await roundWithFailover(callers);
      const jobIds = before.submitted;
      expect(before).toMatchObject({ sent: jobIds, created: ORDER_KEYS.length });

      await worker.start();
      await until('all jobs to run', () => started.size >= jobIds.length || undefined);
      expect(await roundWithFailover(callers)).toEqual({ submitted: jobIds, sent: jobIds, created: 0 });

      letJobsEnd();
      await until('all jobs to succeed', async () => {
        const { total } = await cluster.client.bulk.count({ queue: ORDER_QUEUE, states: ['succeeded'] });
        return total >= jobIds.length || undefined;
      });
      await worker.stop();
      const refusals = jobIds.map(() => 'MESSAGE_UNDELIVERABLE');
      expect(await roundWithFailover(callers)).toEqual({ submitted: jobIds, sent: refusals, created: 0 });

      await restoreFromBackup();
      const restored = await cluster.client.submitBatch(ORDER_KEYS.map((key) => orderJob(key)));
      expect(restored).toMatchObject(jobIds.map((jobId) => ({ jobId, duplicate: true })));
      expect((await jobIdsIn(ORDER_QUEUE)).sort()).toEqual([...jobIds].sort());
    } finally {
      letJobsEnd();
      callers.close();
      await worker.stop({ graceMs: 0 });
    }
  });
});
