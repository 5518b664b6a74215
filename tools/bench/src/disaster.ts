import { createWriteStream, existsSync, mkdtempSync, rmSync, statfsSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { LoadUnderTest, LocalCluster, untilWithin } from '@synod/e2e';
import { measureEachBuild } from './backlog/each-build.js';
import { checkpointsWritten, submitSeparate } from './backlog/separate-jobs.js';
import { longestHoldMs } from './event-loop.js';
import { mostJobsPerS } from './most-jobs.js';
import { loadAt, waitsMs } from './open-load.js';
import { quantile, timed } from './report.js';
import type { Row } from './report.js';

export interface DisasterOptions {
  /** How many waiting jobs the benchmark submits before it measures. Each has its own job spec. */
  readonly backlogJobs: number;
  readonly beside: string | undefined;
}

const BASELINE_MS = 20_000;
const NEW_MEMBER = 'c4';
const LIMIT_MS = 600_000;
const MEMORY_DISK = '/dev/shm';
const NEEDED_BYTES = 4 * 2 ** 30;

/**
 * Measures disaster recovery with a large backlog: taking a backup, replacing a member and restoring from the backup.
 */
export function measureDisaster({ backlogJobs, beside }: DisasterOptions): Promise<Row[]> {
  return measureEachBuild(beside, (apps) => measureBuild(apps, backlogJobs));
}

async function measureBuild(apps: string, backlogJobs: number): Promise<Row[]> {
  const cluster = await LocalCluster.start({
    apps,
    coordinators: 3,
    joining: 2,
    agents: 0,
    // In production the new member has its own host, and takes no CPU time from the other members. To imitate that, run
    // it at idle priority.
    coordinatorWrapper: (id) => (id === NEW_MEMBER ? ['chrt', '--idle', '0'] : []),
  });
  let ownDisk = (): void => undefined;
  try {
    await submitSeparate(cluster, backlogJobs);
    await cluster.allHealthy(LIMIT_MS);
    await checkpointsWritten(cluster);
    const perS = Math.round((await mostJobsPerS(cluster.addresses)) / 2);
    const load = await loadAt(cluster, perS);
    const leader = await cluster.leader();
    const scenario = `${backlogJobs} jobs wait, ${perS} jobs/s go on`;
    const rows: Row[] = [];
    const row = (metric: string, value: number, unit: string): void =>
      void rows.push({ scenario, metric, value, unit });
    const during = async (what: string, work: () => Promise<unknown>): Promise<void> => {
      const span = await timed(work);
      if (what !== 'nothing else') row(what, span.to - span.from, 'ms');
      row(`p99 of submissions, ${what}`, quantile(waitsMs(load, span), 0.99), 'ms');
    };
    await during('nothing else', () => pause(BASELINE_MS));

    const file = join(cluster.directory, 'synod.backup');
    const longestHolds = () => Promise.all(cluster.coordinatorIds().map((id) => longestHoldMs(cluster, id)));
    await longestHolds();
    await during('backup', () => pipeline(Readable.from(cluster.client.backup()), createWriteStream(file)));
    row('longest hold of a member’s event loop, backup', Math.max(...(await longestHolds())), 'ms');
    row('size of the backup', statSync(file).size / 2 ** 20, 'MiB');

    const lost = cluster.coordinatorIds().find((id) => id !== leader) ?? '';
    const others = cluster.coordinatorIds().filter((id) => id !== lost);
    await cluster.process(lost).end('SIGKILL');
    ownDisk = diskInMemory(cluster.dataOf(NEW_MEMBER));
    await during('a lost member replaced', async () => {
      await cluster.joinCoordinator(NEW_MEMBER, lost);
      await untilWithin(`${NEW_MEMBER} has its vote`, () => hasVote(cluster), LIMIT_MS);
      await cluster.voters(...others, NEW_MEMBER);
    });
    LoadUnderTest.abortAll();

    await Promise.all([...others, NEW_MEMBER].map((id) => cluster.process(id).end('SIGKILL')));
    const restore = await timed(() => cluster.startMember('c5', ['--restore', file]));
    row('restored from the backup', restore.to - restore.from, 'ms');
    return rows;
  } finally {
    LoadUnderTest.abortAll();
    await cluster.stop();
    ownDisk();
  }
}

async function hasVote(cluster: LocalCluster): Promise<true | undefined> {
  const { members } = await cluster.status();
  return members.some(({ id, learner }) => id === NEW_MEMBER && !learner) || undefined;
}

/**
 * Makes `directory` a symlink to a RAM disk, if the RAM disk has enough room. This imitates production, where a new
 * coordinator doesn't share a disk with the other coordinators. Returns a cleanup function.
 */
function diskInMemory(directory: string): () => void {
  const { bavail, bsize } = existsSync(MEMORY_DISK) ? statfsSync(MEMORY_DISK) : { bavail: 0, bsize: 0 };
  if (bavail * bsize < NEEDED_BYTES) return () => undefined;
  const path = mkdtempSync(join(MEMORY_DISK, 'synod-bench-'));
  symlinkSync(path, directory);
  return () => rmSync(path, { recursive: true, force: true });
}
