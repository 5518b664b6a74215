import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as currentLibrary from '@synod/client';
import { script } from '@synod/client';
import type { JobSpec } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import {
  earlierApps,
  earlierLibrary,
  featureLevels,
  KEEP_JOBS,
  restartAgent,
  restartCoordinator,
} from '../harness/earlier.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';
import { Gate, LocalCluster, until, untilPasses } from '../index.js';
import { DurableOrders } from './durable-orders.js';

const released = earlierApps('9ffd00ed9b89baca6facb0f7b5d2821240898198');
const RELEASED_LEVEL = 13;

/** A job that survives any pause of its agent or of the cluster, so that it runs only once. */
const patient = (text: string): JobSpec => ({ exec: script(text), lostAfterMs: HANG_LIMIT_MS });

const APPROVAL: JobSpec = { workflow: { steps: [{ name: 'approve', job: { wait: {} } }] } };

const FINISHED_ORDER = {
  result: [402, ['invoice', 'reserve'], 'expired', ['packed tea', 'packed milk'], 'no gift', null, 'approved', 'ship'],
  effects: ['card', 'invoice', 'pack', 'pack', 'pack', 'reserve', 'ship'],
};

(released === undefined ? describe.skip : describe)('an upgrade from feature level 13', () => {
  let cluster: LocalCluster;
  /** A run that the release has given a unique key, and that waits for the turn of `activeRun`. */
  let keyedRun: string;
  let activeRun: string;
  let orders: DurableOrders;
  /** The orders that the release has left sleeping, by the version of the worker that will finish them. */
  let sleeping: Record<'released' | 'current', string>;

  afterEach(() => {
    LoadUnderTest.abortAll();
  });

  afterAll(() => cluster.stop());

  const hasSegments = (id: string): boolean => existsSync(join(cluster.dataOf(id), 'log', 'segments'));

  async function trigger(): Promise<string> {
    const { jobId = '' } = await cluster.client.schedules.trigger('approvals');
    return jobId;
  }

  async function storeRunWithUniqueKey(): Promise<void> {
    const { client } = cluster;
    await client.schedules.set('approvals', { overlap: 'bufferAll', job: APPROVAL });
    keyedRun = await trigger();
    await client.cancel(keyedRun);
    activeRun = await trigger();
    await client.retry(keyedRun, { spec: { ...APPROVAL, uniqueKey: 'key' } });
  }

  async function leaveOrdersSleeping(): Promise<void> {
    orders = new DurableOrders(cluster);
    await orders.withWorker(earlierLibrary(released ?? ''), async () => {
      expect(await orders.finish(await orders.startUntilAsleep())).toEqual(FINISHED_ORDER);
      sleeping = { released: await orders.startUntilAsleep(), current: await orders.startUntilAsleep() };
    });
    // Workers may be upgraded before the coordinators.
    await orders.withWorker(currentLibrary, async () => {
      expect(await orders.finish(await orders.startUntilAsleep())).toEqual(FINISHED_ORDER);
    });
  }

  async function expectEqualStatesAfterAWorkflow(): Promise<void> {
    const steps = [
      { name: 'first', job: { ...patient('true'), array: 3, delayMs: 10 } },
      { name: 'second', job: patient('true'), needs: { first: 'succeeded' } as const },
    ];
    const { jobId } = await cluster.client.submit({ workflow: { steps } });
    expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
    expect(await featureLevels(cluster)).toEqual([RELEASED_LEVEL]);
  }

  it('needs no pause: a running job runs once, and the members agree whichever version leads', async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, apps: released });
    await cluster.startAgent('w1', KEEP_JOBS);
    const gate = new Gate(cluster.directory);
    const { jobId } = await cluster.client.submit(patient(gate.waitCommand));
    await until('the job to run', async () => (await cluster.client.get(jobId)).state === 'running' || undefined);
    await storeRunWithUniqueKey();
    await leaveOrdersSleeping();
    const load = await LoadUnderTest.start(cluster, { intervalMs: 200 });

    const last = await cluster.leader();
    const [first = '', second = ''] = cluster.coordinatorIds().filter((id) => id !== last);
    await restartCoordinator(cluster, first, undefined);
    // The upgrade can still be rolled back, because the log keeps its format.
    await restartCoordinator(cluster, first, released);
    await restartCoordinator(cluster, first, undefined);
    await expectEqualStatesAfterAWorkflow();
    await until('the new version to lead', async () => {
      await cluster.client.transferLeadership(first);
      return (await cluster.leader()) === first || undefined;
    });
    await expectEqualStatesAfterAWorkflow();

    for (const id of [second, last]) await restartCoordinator(cluster, id, undefined);
    await untilPasses('a higher feature level', async () => {
      expect(Math.min(...(await featureLevels(cluster)))).toBeGreaterThan(RELEASED_LEVEL);
    });
    await restartAgent(cluster, 'w1', undefined);
    gate.open();
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded', attempts: [{ attempt: 1 }] });
    expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
  });

  it.each(['released', 'current'] as const)(
    'a job that the release left sleeping finishes with the same result on a %s worker, and repeats nothing',
    async (version) => {
      const library = version === 'current' ? currentLibrary : earlierLibrary(released ?? '');
      expect(await orders.withWorker(library, () => orders.finish(sleeping[version]))).toEqual(FINISHED_ORDER);
    },
  );

  it('a schedule goes on after a duplicate has replaced a run that the release gave a unique key', async () => {
    const { client } = cluster;
    await client.submit({ ...patient('true'), uniqueKey: 'key', onDuplicate: 'replace' });
    expect((await client.wait(keyedRun)).state).toBe('succeeded');
    const nextRun = await trigger();
    await client.cancel(activeRun);
    expect((await client.get(nextRun)).state).toBe('running');
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);

    const retry = client.retry(activeRun, { spec: { ...APPROVAL, uniqueKey: 'key' } });
    await expect(retry).rejects.toMatchObject({ code: 'invalidArgument' });
  });

  it('the first start at the new level converts the log to segments, which the release refuses and leaves intact', async () => {
    expect(cluster.coordinatorIds().filter(hasSegments)).toEqual([]);
    await restartCoordinator(cluster, 'c1', undefined);
    expect(cluster.coordinatorIds().filter(hasSegments)).toEqual(['c1']);

    await cluster.process('c1').end('SIGTERM');
    cluster.apps = released;
    await expect(cluster.startCoordinator('c1')).rejects.toThrow(
      /can't be read by this version.*Start the version that wrote it/,
    );
    cluster.apps = undefined;
    await cluster.startCoordinator('c1');
    await cluster.allHealthy();
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });
});
