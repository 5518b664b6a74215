import * as currentLibrary from '@synod/client';
import { earlierApps, earlierLibrary, KEEP_JOBS } from '../harness/earlier.js';
import { LoadUnderTest } from '../harness/load-under-test.js';
import { LocalCluster } from '../index.js';
import { DurableOrders } from './durable-orders.js';
import { upgradeUnderLoad } from './rolling-upgrade.spec-support.js';
import { FINISHED_ORDER, leaveOrdersSleeping } from './sleeping-orders.spec-support.js';
import type { SleepingOrders } from './sleeping-orders.spec-support.js';
import { WaitingConsumers } from './waiting-consumers.js';

const released = earlierApps('4b0fa33ff3029c80fa487ca20042dacb329b345b');
const RELEASED_LEVEL = 14;

(released === undefined ? describe.skip : describe)('an upgrade from feature level 14', () => {
  let cluster: LocalCluster;
  let orders: DurableOrders;
  let consumers: WaitingConsumers;
  let sleeping: SleepingOrders;

  afterEach(() => {
    LoadUnderTest.abortAll();
  });

  afterAll(() => cluster.stop());

  it('needs no pause: a running job runs once, and the members agree whichever version leads', async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, apps: released });
    await cluster.startAgent('w1', KEEP_JOBS);
    orders = new DurableOrders(cluster);
    sleeping = await leaveOrdersSleeping(orders, released ?? '');
    consumers = new WaitingConsumers(cluster, earlierLibrary(released ?? ''));
    await consumers.leaveWaiting('by-id', 'id');
    await consumers.leaveWaiting('by-key', 'key');
    await upgradeUnderLoad(cluster, RELEASED_LEVEL);
  });

  it.each(['id', 'key'])(
    'a job that the release left waiting with unread messages for its %s handles them all',
    async (sentBy) => {
      expect(await consumers.finish(`by-${sentBy}`)).toEqual({ booked: [1, 2, 3], states: ['succeeded'] });
    },
  );

  it('a new consumer on the released library passes its unread messages on', async () => {
    await consumers.leaveWaiting('new', 'key');
    expect(await consumers.finish('new')).toEqual({
      booked: [1, 2, 3],
      states: ['succeeded', 'succeeded', 'succeeded'],
    });
  });

  it.each(['released', 'current'] as const)(
    'a job that the release left sleeping finishes with the same result on a %s worker, and repeats nothing',
    async (version) => {
      const library = version === 'current' ? currentLibrary : earlierLibrary(released ?? '');
      expect(await orders.withWorker(library, () => orders.finish(sleeping[version]))).toEqual(FINISHED_ORDER);
    },
  );
});
