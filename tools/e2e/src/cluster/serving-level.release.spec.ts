import { earlierApps, featureLevels } from '../harness/earlier.js';
import { LocalCluster, until } from '../index.js';
import {
  expectRefusedStart,
  expectWholeCluster,
  SERVING_LEVEL,
  submitWaitingJob,
} from './serving-level.spec-support.js';

const released = earlierApps('bb69ad56a041f63f47447208f77b68f04a9c0da0');
const PINNED = ['--feature-level-max', '13'];
const UNPIN_ADVICE = /c3 at 13\)\. Restart each coordinator of 0\.8 without that flag/;

let cluster: LocalCluster;

afterEach(() => cluster.stop());

it('a new cluster serves with one of its three members still down, and reaches its highest level with it', async () => {
  cluster = await LocalCluster.create({ coordinators: 3, agents: 0 });
  const untilWaiting = (id: string, waitsFor: RegExp) =>
    until(`${id} to wait for the other founders`, () => waitsFor.test(cluster.process(id).stderr) || undefined);
  // Founding needs one answer from each member. So c3 answers c1, and dies before it has a log.
  const killed = cluster.startCoordinator('c3').catch(() => undefined);
  await untilWaiting('c3', /"waitsFor"/);
  const first = cluster.startCoordinator('c1');
  await untilWaiting('c1', /"waitsFor":\[\{"id":"c2"[^}]*\}\]/);
  await cluster.process('c3').end('SIGKILL');
  await Promise.all([killed, first, cluster.startCoordinator('c2')]);

  const jobId = await submitWaitingJob(cluster);
  expect(Math.max(...(await featureLevels(cluster)))).toBe(SERVING_LEVEL);
  await cluster.startCoordinator('c3');
  await expectWholeCluster(cluster, [jobId]);
});

(released === undefined ? describe.skip : describe)('a cluster of 0.8 that is pinned at level 13', () => {
  it('a new coordinator refuses to start in it, and serves in it once every member is unpinned', async () => {
    // The other members join later, so only the checkpoint of c1 knows them.
    cluster = await LocalCluster.create({ coordinators: 1, joining: 2, agents: 0, apps: released });
    await cluster.startCoordinator('c1', PINNED);
    await until('level 13', async () => (await featureLevels(cluster)).includes(13) || undefined);
    const { token } = await cluster.client.inviteMember();
    const joinFlags = ['--join', cluster.addressOf('c1'), '--join-token', token];
    cluster.apps = undefined;
    await expect(cluster.startMember('c2', joinFlags)).rejects.toThrow('ended before it was ready (2)');
    cluster.apps = released;
    await Promise.all([cluster.startMember('c2', joinFlags), cluster.startMember('c3', [...joinFlags, ...PINNED])]);
    await cluster.voters('c1', 'c2', 'c3');
    const jobId = await submitWaitingJob(cluster, released);

    await cluster.process('c1').end('SIGTERM');
    await expectRefusedStart(cluster, 'c1', UNPIN_ADVICE);

    // While c1 is down, the level stays at 13, although nobody is pinned any more.
    await cluster.process('c3').end('SIGTERM');
    cluster.apps = released;
    await cluster.startMember('c3');
    cluster.apps = undefined;
    await cluster.startMember('c1');
    await cluster.allHealthy();
    expect(await featureLevels(cluster)).toContain(SERVING_LEVEL);
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
    expect(await cluster.client.get(jobId)).toMatchObject({ state: 'ready' });
  });

  it('a pinned member that starts late stops the new ones before the raise, and only itself after it', async () => {
    cluster = await LocalCluster.create({ coordinators: 3, agents: 0 });
    await Promise.all(cluster.coordinatorIds().map(startPinned));
    const jobIds = [await submitWaitingJob(cluster, released)];
    await kill('c1', 'c2', 'c3');

    await startUpgraded('c1');
    await startPinned('c3');
    expect((await cluster.process('c1').waitForExit()).code).toBe(2);
    await until('the advice', () => UNPIN_ADVICE.test(cluster.process('c1').stderr) || undefined);
    await kill('c3');

    await startUpgraded('c1');
    await startUpgraded('c2');
    jobIds.push(await submitWaitingJob(cluster));
    await cluster.convergedHashes(2);
    await kill('c1', 'c2');

    // No running peer can tell c1 that the cluster has been raised.
    await startPinned('c3');
    await startUpgraded('c1');
    await cluster.process('c3').waitForExit();
    await startUpgraded('c2');
    await startUpgraded('c3');
    await expectWholeCluster(cluster, jobIds);
  });

  async function startPinned(id: string): Promise<void> {
    cluster.apps = released;
    await cluster.startCoordinator(id, PINNED);
  }

  async function startUpgraded(id: string): Promise<void> {
    cluster.apps = undefined;
    await cluster.startCoordinator(id);
  }

  async function kill(...ids: readonly string[]): Promise<void> {
    await Promise.all(ids.map((id) => cluster.process(id).end('SIGKILL')));
  }
});
