import { SynodClient } from '@synod/client';
import { useSynod } from '@synod/client/bullmq';
import { FlowProducer, Queue, Worker } from 'bullmq';
import { tokenCluster } from '../harness/token-cluster.js';
import { untilPasses, type LocalCluster } from '../index.js';

const connection = {};
const IDS = ['first', 'second', 'third'];
const QUEUES = ['removed', 'cleaned', 'obliterated', 'flows', 'guarded'] as const;

describe('BullMQ jobs whose records the history has dropped', () => {
  let cluster: LocalCluster;
  let queues: Record<(typeof QUEUES)[number], Queue>;
  let flows: FlowProducer;

  const tokenFor = async (role: 'operator' | 'worker', names: readonly string[]) =>
    (await cluster.client.access.createToken({ role, queues: names })).token;

  /** Adds a job for each id, and returns the ids that were free. */
  async function freeIds(queue: Queue, ids = IDS): Promise<(string | undefined)[]> {
    for (const jobId of ids) await queue.add('again', {}, { jobId });
    return (await queue.getWaiting()).map(({ id }) => id);
  }

  beforeAll(async () => {
    cluster = await tokenCluster(1, 0, ['--history-jobs', '0']);
    await cluster.startAll();
    const token = await tokenFor('operator', QUEUES);
    const workerToken = await tokenFor('worker', QUEUES);
    useSynod({ addresses: cluster.addresses, token, workerToken });
    queues = Object.fromEntries(QUEUES.map((name) => [name, new Queue(name, { connection })])) as typeof queues;
    flows = new FlowProducer({ connection });

    const workers = QUEUES.map((name) => new Worker(name, () => Promise.resolve(), { connection }));
    for (const queue of Object.values(queues)) {
      await queue.addBulk(IDS.map((jobId) => ({ name: 'job', data: {}, opts: { jobId } })));
    }
    const children = [{ name: 'child', queueName: 'flows' }];
    await flows.add({ name: 'root', queueName: 'flows', opts: { jobId: 'root' }, children });
    for (const queue of Object.values(queues)) {
      await untilPasses('the records to be dropped', async () => {
        expect(await queue.getCompletedCount()).toBe(queue === queues.flows ? 5 : 3);
        expect((await queue.getCompleted()).map(({ id }) => id)).toEqual([]);
      });
    }
    await Promise.all(workers.map((worker) => worker.close()));
  });

  afterAll(async () => {
    await Promise.all([flows, ...Object.values(queues)].map((it) => it.close()));
    await cluster.stop();
  });

  it('remove frees one id, and leaves the others taken', async () => {
    expect(await queues.removed.remove('second')).toBe(1);
    expect(await queues.removed.getCompletedCount()).toBe(2);
    expect(await freeIds(queues.removed)).toEqual(['second']);
  });

  it("remove frees the id of a flow's root", async () => {
    expect(await queues.flows.remove('root')).toBe(1);
    expect(await freeIds(queues.flows, ['root', 'first'])).toEqual(['root']);
  });

  it('clean keeps to its state, grace period and limit, and takes the oldest jobs', async () => {
    const { cleaned } = queues;
    expect(await cleaned.clean(0, 0, 'failed')).toEqual([]);
    for (const grace of [3_600_000.5, Infinity]) expect(await cleaned.clean(grace, 0, 'completed')).toEqual([]);
    expect(await cleaned.clean(0, 2, 'completed')).toHaveLength(2);
    expect(await cleaned.getCompletedCount()).toBe(1);
    expect(await freeIds(cleaned)).toEqual(['first', 'second']);
  });

  it('obliterate frees all ids', async () => {
    await queues.obliterated.obliterate();
    expect(await queues.obliterated.getCompletedCount()).toBe(0);
    expect(await freeIds(queues.obliterated)).toEqual(IDS);
  });

  it("a token deletes none of another queue's jobs, even by id", async () => {
    const guarded = { filter: { queue: 'guarded' }, withoutRecord: true };
    const { jobIds } = await cluster.client.bulk.delete({ ...guarded, dryRun: true });
    expect(jobIds).toHaveLength(3);
    const stranger = new SynodClient({ addresses: cluster.addresses, token: await tokenFor('operator', ['own']) });
    try {
      await expect(stranger.bulk.delete(guarded)).rejects.toMatchObject({ code: 'permissionDenied' });
      const byId = await stranger.bulk.delete({ jobIds, filter: { queue: 'own' }, withoutRecord: true });
      expect(byId.jobIds).toEqual([]);
    } finally {
      stranger.close();
    }
    expect(await queues.guarded.getCompletedCount()).toBe(3);
  });

  it('a condition that needs the record is refused', async () => {
    const selection = { filter: { queue: 'guarded', handler: 'mail' }, withoutRecord: true };
    await expect(cluster.client.bulk.delete(selection)).rejects.toMatchObject({ code: 'invalidArgument' });
  });
});
