import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { inChunks } from '../in-chunks.js';
import { BuildCluster, COORDINATORS, THIS_BUILD } from '../life/build-cluster.js';
import type { Row } from '../report.js';
import { EtcdCluster } from './etcd-cluster.js';

export interface LogOptions {
  readonly rounds: number;
  /** The number of writes per round. Default: 10,000. */
  readonly jobs: number | undefined;
}

interface ReplicatedLog {
  readonly name: string;
  /** Resolves when a majority of members has the value on disk. */
  readonly write: (value: Buffer) => Promise<unknown>;
  /** The total CPU seconds that the members have used so far. */
  readonly memberSeconds: () => number;
}

const VALUE = Buffer.alloc(256, 'x');
const AT_ONCE = [1, 64, 512];
/**
 * Scales down the number of writes for the measurement that writes one value at a time. That mode is so slow that the
 * full number of writes would take too long.
 */
const SHARE_OF_SINGLES = 1 / 10;
const RATE = 'writes';
const CPU = "members' CPU for each write";

/**
 * Compares the cost of a replicated, durable write in Synod and in etcd. Each runs as a local three-member cluster, and
 * its standard client sends each write to a follower. For Synod, a write submits a job that no worker runs. For etcd, a
 * write is a `put`.
 */
export async function measureLog({ rounds, jobs = 10_000 }: LogOptions): Promise<Row[]> {
  const etcd = await EtcdCluster.start(COORDINATORS);
  let synod: BuildCluster | undefined;
  try {
    const cluster = (synod = await BuildCluster.start(THIS_BUILD));
    const logs: readonly ReplicatedLog[] = [
      {
        name: 'Synod',
        write: (payload) => cluster.client.submit({ handler: { handler: 'nobody', payload } }),
        memberSeconds: () => cluster.coordinatorSeconds(),
      },
      { name: 'etcd', write: (value) => etcd.write(value), memberSeconds: () => etcd.memberSeconds() },
    ];
    for (const log of logs) await writeMany(log, jobs, Math.max(...AT_ONCE));
    const rows: Row[] = [];
    for (const atOnce of AT_ONCE) {
      const scenario = `log, ${String(atOnce)} writes at once`;
      const writes = atOnce === 1 ? Math.ceil(jobs * SHARE_OF_SINGLES) : jobs;
      const results = await takeTurns(scenario, logs, rounds, (log) => writeMany(log, writes, atOnce));
      rows.push(...comparedRows(scenario, RATE, '1/s', results), ...comparedRows(scenario, CPU, 'us', results));
    }
    return rows;
  } finally {
    await synod?.stop();
    await etcd.stop();
  }
}

async function writeMany(log: ReplicatedLog, writes: number, atOnce: number): Promise<Figures> {
  const usedBefore = log.memberSeconds();
  const before = performance.now();
  await inChunks(writes, { size: 1, atOnce }, () => log.write(VALUE));
  const seconds = (performance.now() - before) / 1_000;
  return { [RATE]: writes / seconds, [CPU]: ((log.memberSeconds() - usedBefore) * 1e6) / writes };
}
