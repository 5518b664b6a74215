import * as currentLibrary from '@synod/client';
import { earlierLibrary, KEEP_JOBS } from '../harness/earlier.js';
import { fileHashes } from '../harness/file-hashes.js';
import { LoadUnderTest } from '../harness/load-under-test.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, until } from '../index.js';
import { expectCommandsToWork } from './command-line.spec-support.js';
import { DurableOrders } from './durable-orders.js';
import { LargeJobs } from './large-jobs.js';
import { upgradeUnderLoad } from './rolling-upgrade.spec-support.js';
import { FINISHED_ORDER, leaveOrdersSleeping } from './sleeping-orders.spec-support.js';
import type { SleepingOrders } from './sleeping-orders.spec-support.js';
import { WaitingConsumers } from './waiting-consumers.js';

const DAY_MS = 86_400_000;
const RIGHT_AT_ONCE = { attempts: 1, isResultRight: true };
/** What `WaitingConsumers.finish` returns, by how the job's messages were sent. */
const CONSUMED = {
  id: { booked: [1], states: ['succeeded'] },
  key: { booked: [1, 2, 3], states: ['succeeded', 'succeeded', 'succeeded'] },
};

interface Release {
  /** The folder that `earlierApps` has returned. */
  readonly released: string;
  readonly level: number;
  /** Stores more on the released cluster, for tests that the caller declares. */
  readonly beforeUpgrade?: (cluster: LocalCluster) => Promise<void>;
  /** Runs while only one coordinator is upgraded. It has just led, but a busy machine may have caused an election. */
  readonly whileMixed?: (cluster: LocalCluster) => Promise<void>;
}

/** Declares the tests of an upgrade under load from a release, and of its rollback. */
export function testUpgradeFrom({ released, level, beforeUpgrade, whileMixed }: Release): void {
  let cluster: LocalCluster;
  let orders: DurableOrders;
  let consumers: WaitingConsumers;
  let consumerIds: Readonly<Record<'id' | 'key', string>>;
  let sleeping: SleepingOrders;
  let largeJobs: LargeJobs;
  let finishedLargeJobs: string[];
  let delayedLargeJob: string;

  afterEach(() => {
    LoadUnderTest.abortAll();
  });

  afterAll(async () => {
    await largeJobs.stop();
    await cluster.stop();
  });

  it('needs no pause: a running job runs once, and the members agree whichever version leads', async () => {
    const coordinatorArgs = ['--value-store', createWorkDirectory('synod-values-')];
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0, apps: released, coordinatorArgs });
    largeJobs = new LargeJobs(cluster, earlierLibrary(released));
    await cluster.startAgent('w1', KEEP_JOBS);
    orders = new DurableOrders(cluster);
    sleeping = await leaveOrdersSleeping(orders, released);
    consumers = new WaitingConsumers(cluster, earlierLibrary(released));
    consumerIds = {
      id: await consumers.leaveWaiting('by-id', 'id'),
      key: await consumers.leaveWaiting('by-key', 'key'),
    };
    await beforeUpgrade?.(cluster);
    // A user may upgrade the command line before the cluster.
    await expectCommandsToWork(cluster, undefined);

    await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
    await largeJobs.start();
    delayedLargeJob = await largeJobs.submit(DAY_MS);
    const finishedBefore = await largeJobs.submit();
    await cluster.client.wait(finishedBefore);

    const finishedDuring = await largeJobs.runDuring(upgradeUnderLoad(cluster, level, whileMixed));
    finishedLargeJobs = [finishedBefore, ...finishedDuring];
  });

  it('the release refuses a directory at the new feature level, and leaves its data intact', async () => {
    // Every start writes its restart number to the log, before it reads the feature level.
    const besidesLog = () =>
      Object.entries(fileHashes(cluster.dataOf('c1'))).filter(([file]) => !file.endsWith('.segment'));
    await cluster.process('c1').end('SIGTERM');
    const before = besidesLog();
    cluster.apps = released;
    await expect(cluster.startCoordinator('c1')).rejects.toThrow('run a newer version');
    expect(besidesLog()).toEqual(before);

    cluster.apps = undefined;
    await cluster.startCoordinator('c1');
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });

  it("the release's command line works with the upgraded cluster", () => expectCommandsToWork(cluster, released));

  it('results that were stored before and during the upgrade are whole', async () => {
    for (const jobId of finishedLargeJobs) expect(await largeJobs.outcome(jobId)).toEqual(RIGHT_AT_ONCE);
  });

  it('a job that the release left waiting gets its stored payload', async () => {
    await cluster.client.retry(delayedLargeJob);
    expect(await largeJobs.outcome(delayedLargeJob)).toEqual(RIGHT_AT_ONCE);
  });

  it.each(['id', 'key'] as const)(
    'a job that the release left waiting with unread messages for its %s ends as it would have there',
    async (sentBy) => {
      expect(await consumers.finish(`by-${sentBy}`, consumerIds[sentBy])).toEqual(CONSUMED[sentBy]);
    },
  );

  it('a new consumer on the released library passes its unread messages on', async () => {
    const jobId = await consumers.leaveWaiting('new', 'key');
    expect(await consumers.finish('new', jobId)).toEqual(CONSUMED.key);
  });

  it.each(['released', 'current'] as const)(
    'a job that the release left sleeping finishes with the same result on a %s worker, and repeats nothing',
    async (version) => {
      const library = version === 'current' ? currentLibrary : earlierLibrary(released);
      expect(await orders.withWorker(library, () => orders.finish(sleeping[version]))).toEqual(FINISHED_ORDER);
    },
  );
}
