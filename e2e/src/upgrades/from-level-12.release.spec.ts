import { defineHandler, resultOf, script, SynodWorker } from '@synod/client';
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

const released = earlierApps('fc2a70888f309c96791058e37a43043ee6300eb8');
const RELEASED_LEVEL = 12;

/** A job that survives any pause of its agent or of the cluster, so that it runs only once. */
const patient = (text: string): JobSpec => ({ exec: script(text), lostAfterMs: HANG_LIMIT_MS });

const approval = defineHandler('approval');
const durableApproval = approval.handler(async ({ step, waitForSignal }) => [
  await step('prepare', () => 'prepared'),
  await waitForSignal('approve'),
]);

(released === undefined ? describe.skip : describe)('an upgrade from feature level 12', () => {
  let cluster: LocalCluster;
  const workers: SynodWorker[] = [];

  afterEach(() => {
    LoadUnderTest.abortAll();
  });

  afterAll(async () => {
    await Promise.all(workers.map((worker) => worker.stop({ graceMs: 0 })));
    await cluster.stop();
  });

  async function started(worker: SynodWorker): Promise<SynodWorker> {
    workers.push(worker);
    await worker.start();
    return worker;
  }

  const startDurableWorker = () =>
    started(new SynodWorker({ addresses: cluster.addresses, handlers: [durableApproval] }));

  async function expectEqualStatesAfterAWorkflow(): Promise<void> {
    const steps = [
      { name: 'first', job: { ...patient('true'), array: 3 } },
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
    const load = await LoadUnderTest.start(cluster, { intervalMs: 200 });

    const last = await cluster.leader();
    const [first = '', second = ''] = cluster.coordinatorIds().filter((id) => id !== last);
    await restartCoordinator(cluster, first, undefined);
    await expectEqualStatesAfterAWorkflow();
    await until('the new version to lead', async () => {
      await cluster.client.transferLeadership(first);
      return (await cluster.leader()) === first || undefined;
    });
    await expectEqualStatesAfterAWorkflow();
    const earlyWorker = await startDurableWorker();
    await expect(cluster.client.run(approval.job(null))).rejects.toThrow(/feature level 13/);
    await earlyWorker.stop();

    for (const id of [second, last]) await restartCoordinator(cluster, id, undefined);
    await untilPasses('a higher feature level', async () => {
      expect(Math.min(...(await featureLevels(cluster)))).toBeGreaterThan(RELEASED_LEVEL);
    });
    await restartAgent(cluster, 'w1', undefined);
    gate.open();
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded', attempts: [{ attempt: 1 }] });
    expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
  });

  it('a worker of the release gets no job that has a journal, although it gets later jobs of that handler', async () => {
    const { client, addresses } = cluster;
    const durableWorker = await startDurableWorker();
    const { jobId } = await client.submit(approval.job(null));
    await until('the job to wait', async () => (await client.get(jobId)).journal?.waitsFor);
    await durableWorker.stop();

    const library = earlierLibrary(released as string);
    await started(new library.SynodWorker({ addresses, handlers: { approval: () => 'from the release' } }));
    await client.signal(`${jobId}.approve`, { data: 'approved' });
    expect(await client.run(approval.job(null))).toBe('from the release');
    expect(await client.get(jobId)).toMatchObject({ state: 'ready', attempts: [{ attempt: 1 }] });
    expect((await client.explain(jobId)).summary).toMatch(/journal|durable/);

    await startDurableWorker();
    expect(resultOf(await client.wait(jobId))).toEqual(['prepared', 'approved']);
  });
});
