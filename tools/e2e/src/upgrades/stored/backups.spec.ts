import { rmSync } from 'node:fs';
import { CLUSTER_NAMES, setClock, StoredCluster } from './stored-cluster.spec-support.js';

/** Version 0.1 has no backups, and the young cluster was killed before it had time for one. */
const WITH_BACKUP = CLUSTER_NAMES.filter((name) => !['0.1', '0.8-young'].includes(name));

let stored: StoredCluster;

afterEach(() => stored.stop());

it.each(WITH_BACKUP)(
  'the backup of %s restores, gives the reads of its release, and runs its commands',
  async (name) => {
    stored = await StoredCluster.unpack(name, 1);
    const { cluster, recording } = stored;
    rmSync(cluster.dataOf('c1'), { recursive: true });
    await cluster.startMember('c1', ['--restore', cluster.dataOf('backup')]);
    await stored.expectReads('c1', recording.reads);

    // A restored cluster is held until the workers of the old one have given up their jobs.
    const { notBeforeMs } = await cluster.client.releaseCluster({ dryRun: true });
    await cluster.process('c1').end('SIGTERM');
    setClock(notBeforeMs);
    await cluster.startMember('c1');
    expect(await cluster.client.releaseCluster()).toMatchObject({ wasHeld: true, failedJobs: 0 });
    await stored.expectHighestLevel();

    await cluster.startAgent('w2');
    await stored.expectOutcomes(['commands', 'workflows']);
  },
);
