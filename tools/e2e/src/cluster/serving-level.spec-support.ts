import { featureLevels } from '../harness/earlier.js';
import { fileHashes } from '../harness/file-hashes.js';
import { until } from '../index.js';
import type { LocalCluster } from '../index.js';

/** The level at which a cluster serves while a member is missing. */
export const SERVING_LEVEL = 18;

/**
 * Submits a job to a cluster without agents, and returns its id. This repository's clients refuse an old cluster, so
 * `apps` names the release whose command line to use there.
 */
export async function submitWaitingJob(cluster: LocalCluster, apps?: string): Promise<string> {
  const submitted = await cluster.cli(['submit', '--', 'true'], { apps });
  expect(submitted).toMatchObject({ status: 0 });
  return submitted.stdout.trim();
}

/** Starts this repository's build on a member's directory, and expects it to exit with `advice` and change nothing. */
export async function expectRefusedStart(cluster: LocalCluster, id: string, advice: RegExp): Promise<void> {
  const before = fileHashes(cluster.dataOf(id));
  cluster.apps = undefined;
  await expect(cluster.startMember(id)).rejects.toThrow('ended before it was ready (2)');
  await until('the advice', () => advice.test(cluster.process(id).stderr) || undefined);
  expect(fileHashes(cluster.dataOf(id))).toEqual(before);
}

/** Waits until all three members are above the serving level with equal states, and expects the jobs to be there. */
export async function expectWholeCluster(cluster: LocalCluster, jobIds: readonly string[]): Promise<void> {
  await until(
    'the highest level',
    async () => Math.min(...(await featureLevels(cluster))) > SERVING_LEVEL || undefined,
  );
  expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  for (const jobId of jobIds) expect(await cluster.client.get(jobId)).toMatchObject({ state: 'ready' });
}
