import { script } from '@synod/client';
import type { JobSpec } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { featureLevels, restartAgent, restartCoordinator } from '../harness/earlier.js';
import { guardPidOf } from '../harness/file-limits.js';
import { LoadUnderTest, NO_VIOLATIONS } from '../harness/load-under-test.js';
import { Gate, until, untilPasses } from '../index.js';
import type { LocalCluster } from '../index.js';

/** A job that survives any pause of its agent or of the cluster, so that it runs only once. */
export const patient = (text: string): JobSpec => ({ exec: script(text), lostAfterMs: HANG_LIMIT_MS });

/**
 * Upgrades the three coordinators and the agent `w1` of a released cluster one at a time, rolls them all back, and
 * upgrades them again. The release's guard runs throughout. It checks that no job is lost or repeated, and that the
 * members agree whichever version leads. `whileMixed` runs while only one coordinator is upgraded.
 */
export async function upgradeUnderLoad(
  cluster: LocalCluster,
  releasedLevel: number,
  whileMixed?: (cluster: LocalCluster) => Promise<void>,
): Promise<void> {
  const released = cluster.apps;
  const releasedGuard = guardPidOf(cluster, 'w1');
  const gate = new Gate(cluster.directory);
  const { jobId } = await cluster.client.submit(patient(gate.waitCommand));
  await until('the job to run', async () => (await cluster.client.get(jobId)).state === 'running' || undefined);
  const load = await LoadUnderTest.start(cluster, { intervalMs: 200 });

  const last = await cluster.leader();
  const [first = '', second = ''] = cluster.coordinatorIds().filter((id) => id !== last);
  const pinned = ['--feature-level-max', String(releasedLevel)];
  await restartCoordinator(cluster, first, undefined);
  await expectEqualStatesAfterAWorkflow(cluster, releasedLevel);
  await until('the new version to lead', async () => {
    await cluster.client.transferLeadership(first);
    return (await cluster.leader()) === first || undefined;
  });
  await expectEqualStatesAfterAWorkflow(cluster, releasedLevel);
  await whileMixed?.(cluster);

  // One pinned member keeps the way back open.
  await restartCoordinator(cluster, second, undefined);
  await restartCoordinator(cluster, last, undefined, pinned);
  await restartAgent(cluster, 'w1', undefined);
  await expectEqualStatesAfterAWorkflow(cluster, releasedLevel);

  await restartAgent(cluster, 'w1', released);
  for (const id of [first, second, last]) await restartCoordinator(cluster, id, released);
  await expectEqualStatesAfterAWorkflow(cluster, releasedLevel);

  for (const id of [first, second, last]) await restartCoordinator(cluster, id, undefined);
  await untilPasses('the next feature level', async () => {
    expect(await featureLevels(cluster)).toEqual([releasedLevel + 1]);
  });
  // The release's agent serves the new feature level too.
  await expectEqualStatesAfterAWorkflow(cluster, releasedLevel + 1);
  await restartAgent(cluster, 'w1', undefined);
  await expectEqualStatesAfterAWorkflow(cluster, releasedLevel + 1);
  expect(guardPidOf(cluster, 'w1')).toBe(releasedGuard);
  gate.open();
  expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded', attempts: [{ attempt: 1 }] });
  expect(await load.finish()).toMatchObject(NO_VIOLATIONS);
}

async function expectEqualStatesAfterAWorkflow(cluster: LocalCluster, level: number): Promise<void> {
  const steps = [
    { name: 'first', job: { ...patient('true'), array: 3, delayMs: 10 } },
    { name: 'second', job: patient('true'), needs: { first: 'succeeded' } as const },
  ];
  const { jobId } = await cluster.client.submit({ workflow: { steps } });
  expect((await cluster.client.wait(jobId)).state).toBe('succeeded');
  expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  expect(await featureLevels(cluster)).toEqual([level]);
}
