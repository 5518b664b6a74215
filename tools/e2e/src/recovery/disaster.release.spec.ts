import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import type { JobSpec } from '@synod/client';
import { LocalCluster, until } from '../index.js';

const QUICK: JobSpec = { exec: { command: 'true' }, lostAfterMs: 3_000 };

describe('a cluster that has lost a majority of its coordinators', () => {
  let cluster: LocalCluster;

  beforeEach(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, joining: 3, agents: 1 });
  });

  afterEach(async () => {
    await cluster.stop();
  });

  const submit = async (count: number, spec: JobSpec): Promise<string[]> => {
    const jobs = await Promise.all(Array.from({ length: count }, () => cluster.client.submit(spec)));
    return jobs.map(({ jobId }) => jobId);
  };
  const statesOf = async (ids: readonly string[]): Promise<Set<string>> =>
    new Set(await Promise.all(ids.map(async (id) => (await cluster.client.get(id)).state)));
  const killAll = (...ids: readonly string[]) => Promise.all(ids.map((id) => cluster.process(id).end('SIGKILL')));

  /**
   * Kills a coordinator during a restore. The backup comes through a pipe that withholds its last byte, so the restore
   * can't finish.
   */
  async function killInRestore(id: string, file: string, args: readonly string[]): Promise<void> {
    const fifo = cluster.dataOf('fifo');
    execFileSync('mkfifo', [fifo]);
    const started = cluster.startMember(id, ['--restore', fifo, ...args]).catch(() => 'killed');
    const pipe = await open(fifo, 'w');
    await pipe.writeFile(readFileSync(file).subarray(0, -1));
    await until('the new directory', async () => existsSync(join(cluster.dataOf(id), 'history')) || undefined);
    await killAll(id);
    await pipe.close();
    expect(await started).toBe('killed');
  }

  it('goes on from a backup, which holds all that was acknowledged before it, once it is released', async () => {
    const done = await submit(50, QUICK);
    await Promise.all(done.map((id) => cluster.client.wait(id)));
    const later = await submit(50, { ...QUICK, delayMs: 3_600_000 });
    const once = await submit(1, { ...QUICK, delayMs: 3_600_000, mode: 'atMostOnce' });
    const file = join(cluster.dataOf('backup'));
    const env = { SYNOD_BACKUP_KEY: 'a passphrase' };
    // Jobs are submitted during the backup, which must still capture a single point in time.
    const meanwhile = submit(200, QUICK);
    expect(await cluster.cli(['cluster', 'backup', file], { env })).toMatchObject({ status: 0 });
    await meanwhile;
    await killAll('c1', 'c2', 'c3');

    await expect(cluster.startMember('c4', ['--restore', file])).rejects.toThrow(/SYNOD_BACKUP_KEY/);
    const key = ['--backup-key', env.SYNOD_BACKUP_KEY];
    await killInRestore('c4', file, key);
    await expect(cluster.startMember('c4')).rejects.toThrow(/restore into .* was interrupted/);
    await cluster.startMember('c4', ['--restore', file, ...key]);
    await killAll('c4');
    const restarted = await cluster.startMember('c4', ['--restore', `${file}.newer`]);
    await until('the warning', () => restarted.stderr.includes(`--restore ${file}.newer is not read`) || undefined);
    await expect(cluster.client.submit(QUICK)).rejects.toMatchObject({ facts: { code: 'failedPrecondition' } });
    expect(await statesOf(done)).toEqual(new Set(['succeeded']));
    expect(await statesOf([...later, ...once])).toEqual(new Set(['waiting']));
    await Promise.all(['c5', 'c6'].map((id) => cluster.joinCoordinator(id)));
    await cluster.voters('c4', 'c5', 'c6');

    const released = await cluster.cli(['cluster', 'release']);
    expect(released).toMatchObject({ status: 0, stdout: expect.stringContaining('1 failed') as string });
    expect(await statesOf(once)).toEqual(new Set(['failed']));
    const [next = ''] = await submit(1, QUICK);
    expect((await cluster.client.wait(next)).state).toBe('succeeded');
  });

  it('recovers from one survivor and the data of another member, and the old cluster does not interfere', async () => {
    const done = await submit(20, QUICK);
    await Promise.all(done.map((id) => cluster.client.wait(id)));
    await cluster.convergedHashes(3);
    const { clusterId } = await cluster.status();
    await killAll('c3');
    await expect(cluster.startMember('c3', ['--recover'])).rejects.toThrow(/the group isn't lost: c1, c2, c3/);
    const withoutC3 = await submit(5, { ...QUICK, delayMs: 3_600_000 });
    await killAll('c1', 'c2');
    await cluster.startMember('c3', ['--recover', '--survivor', cluster.dataOf('c1')]);
    expect(await statesOf(done)).toEqual(new Set(['succeeded']));
    expect(await statesOf(withoutC3)).toEqual(new Set(['waiting']));
    const [next = ''] = await submit(1, QUICK);
    expect((await cluster.client.wait(next)).state).toBe('succeeded');

    // Restart a majority of the old cluster's coordinators. They can elect a leader, which would assign the old jobs
    // again. The worker must refuse to work for the old cluster, and the old cluster's status must report that refusal.
    const old = ['c1', 'c2'];
    await killAll('c3');
    await Promise.all(old.map((id) => cluster.startMember(id)));
    await until('the worker to be heard', async () =>
      (await cluster.status()).verdict.startsWith('this cluster may have been left behind') ? true : undefined,
    );
    await cluster.startMember('c3');
    expect(await Promise.all(old.map(async (id) => (await cluster.process(id).waitForExit()).code))).toEqual([3, 3]);
    const status = await cluster.status();
    expect(status.clusterId).not.toBe(clusterId);
    expect(status.members.map(({ id }) => id)).toEqual(['c3']);
    await Promise.all(['c4', 'c5'].map((id) => cluster.joinCoordinator(id)));
    await cluster.voters('c3', 'c4', 'c5');
  });
});
