import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as currentLibrary from '@synod/client';
import type { JobSpec } from '@synod/client';
import { earlierApps, earlierLibrary, KEEP_JOBS, restartCoordinator } from '../harness/earlier.js';
import { LoadUnderTest } from '../harness/load-under-test.js';
import { LocalCluster } from '../index.js';
import { DurableOrders } from './durable-orders.js';
import { patient, upgradeUnderLoad } from './rolling-upgrade.spec-support.js';
import { FINISHED_ORDER, leaveOrdersSleeping } from './sleeping-orders.spec-support.js';
import type { SleepingOrders } from './sleeping-orders.spec-support.js';

const released = earlierApps('9ffd00ed9b89baca6facb0f7b5d2821240898198');
const RELEASED_LEVEL = 13;

const APPROVAL: JobSpec = { workflow: { steps: [{ name: 'approve', job: { wait: {} } }] } };

(released === undefined ? describe.skip : describe)('an upgrade from feature level 13', () => {
  let cluster: LocalCluster;
  /** A run that the release has given a unique key, and that waits for the turn of `activeRun`. */
  let keyedRun: string;
  let activeRun: string;
  let orders: DurableOrders;
  let sleeping: SleepingOrders;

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

  it('needs no pause: a running job runs once, and the members agree whichever version leads', async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, apps: released });
    await cluster.startAgent('w1', KEEP_JOBS);
    await storeRunWithUniqueKey();
    orders = new DurableOrders(cluster);
    sleeping = await leaveOrdersSleeping(orders, released ?? '');
    await upgradeUnderLoad(cluster, RELEASED_LEVEL);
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
