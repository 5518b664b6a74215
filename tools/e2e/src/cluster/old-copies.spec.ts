import { cpSync, renameSync, rmSync } from 'node:fs';
import type { JobSpec } from '@synod/client';
import { LocalCluster, until } from '../index.js';

const QUICK: JobSpec = { exec: { command: 'true' }, lostAfterMs: 3_000 };

describe('disks that are rolled back to an old copy', () => {
  let cluster: LocalCluster;

  beforeEach(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 1 });
  });

  afterEach(async () => {
    await cluster.stop();
  });

  const run = async (count: number): Promise<void> => {
    const jobs = await Promise.all(Array.from({ length: count }, () => cluster.client.submit(QUICK)));
    await Promise.all(jobs.map(({ jobId }) => cluster.client.wait(jobId)));
  };
  const killAll = (ids: readonly string[]) => Promise.all(ids.map((id) => cluster.process(id).end('SIGKILL')));

  /**
   * Waits until this member has told all others its current count of disk flushes, which it does about once a second.
   * The others can then detect an older copy of its disk, because the copy has a lower count.
   */
  async function untilAllKnowProgressOf(id: string): Promise<void> {
    await cluster.convergedHashes(3);
    const sinceMs = performance.now();
    for (const other of cluster.coordinatorIds().filter((it) => it !== id)) {
      await until(`${other} to hear ${id}`, async () => {
        const passedSeconds = (performance.now() - sinceMs) / 1_000;
        const metrics = await (await fetch(`${cluster.httpOf(other)}/metrics`)).text();
        const silent = new RegExp(`^synod_peer_silent_seconds\\{peer="${id}"\\} (\\S+)`, 'm').exec(metrics);
        return Number(silent?.[1]) < passedSeconds || undefined;
      });
    }
  }

  it('one is refused by the others, and all of them by a worker that has served what came later; the newest serve on', async () => {
    const ids = cluster.coordinatorIds();
    const earlier = (id: string) => `${cluster.dataOf(id)}-earlier`;
    const newest = (id: string) => `${cluster.dataOf(id)}-newest`;
    await run(20);
    await killAll(ids);
    for (const id of ids) cpSync(cluster.dataOf(id), earlier(id), { recursive: true });
    await Promise.all(ids.map((id) => cluster.startCoordinator(id)));
    await run(20);
    await untilAllKnowProgressOf('c3');

    await cluster.process('c3').end('SIGKILL');
    renameSync(cluster.dataOf('c3'), newest('c3'));
    cpSync(earlier('c3'), cluster.dataOf('c3'), { recursive: true });
    await Promise.allSettled([cluster.startCoordinator('c3')]);
    expect((await cluster.process('c3').waitForExit()).code).toBe(3);
    await run(5);

    await killAll(['c1', 'c2']);
    for (const id of ['c1', 'c2']) renameSync(cluster.dataOf(id), newest(id));
    for (const id of ids) {
      rmSync(cluster.dataOf(id), { recursive: true, force: true });
      renameSync(earlier(id), cluster.dataOf(id));
    }
    await Promise.all(ids.map((id) => cluster.startCoordinator(id)));
    const verdict = await until('the worker to be heard', async () => {
      const { stdout } = await cluster.cli(['cluster', 'status']);
      return stdout.includes('older copies of their disks') ? stdout : undefined;
    });
    expect(verdict).toContain('start them with the newest disks');

    await killAll(ids);
    for (const id of ids) {
      rmSync(cluster.dataOf(id), { recursive: true });
      renameSync(newest(id), cluster.dataOf(id));
    }
    await Promise.all(ids.map((id) => cluster.startCoordinator(id)));
    await run(5);
  });
});
