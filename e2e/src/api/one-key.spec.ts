import { SynodClient } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { loseAnswerTo } from '../harness/lost-answer.js';
import { until } from '../harness/until.js';

const CLIENTS = 50;
/** How many clients submit and get their response before the leader is killed. */
const BEFORE = 10;
const MEANWHILE = 25;

describe('one idempotency key (3 coordinators, 50 clients)', () => {
  let cluster: LocalCluster;
  const clients: SynodClient[] = [];

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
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
});
