import { comparedRows, takeTurns } from '../comparison.js';
import { BuildCluster, THIS_BUILD } from '../life/build-cluster.js';
import { runJobs } from '../life/run-jobs.js';
import type { Row } from '../report.js';
import { LibraryRun } from './library-run.js';
import type { LibraryName } from './libraries.js';
import { installPeers, PeerServer } from './servers.js';

export interface PeersOptions {
  readonly rounds: number;
  /** The number of jobs per round. Default: 10,000. */
  readonly jobs: number | undefined;
  readonly warmUp: number;
}

interface Contender {
  readonly name: string;
  /** The guarantees that Synod gives but the compared job library doesn't. The report shows this text as a note. */
  readonly lacks: string;
  /** Runs jobs, and returns the seconds from the first submission to the last completion. */
  readonly runJobs: (jobs: number, batch: number) => Promise<number>;
}

const RATE = 'jobs';
const WARM_UP_BATCH = 100;
const ONE_SERVER = 'one copy: its disk is all there is';

/**
 * Compares Synod's throughput with job libraries backed by Redis or Postgres. For each, this process submits the same
 * no-op jobs and another process runs them.
 */
export async function measurePeers({ rounds, jobs = 10_000, warmUp }: PeersOptions): Promise<Row[]> {
  const { servers, packages } = installPeers('redis', 'postgres');
  const stops: (() => Promise<void>)[] = [];
  const kept = <T extends { stop(): Promise<void> }>(it: T): T => {
    stops.unshift(() => it.stop());
    return it;
  };
  const library = async (name: string, lacks: string, of: LibraryName, { address }: PeerServer): Promise<Contender> => {
    const run = kept(await LibraryRun.start(of, { address, packages }));
    return { name, lacks, runJobs: (count, batch) => run.runJobs(count, batch) };
  };
  try {
    const { client } = kept(await BuildCluster.start(THIS_BUILD));
    const flushed = kept(await PeerServer.redis(servers.redis, 'always'));
    const unflushed = kept(await PeerServer.redis(servers.redis, 'everysec'));
    const postgres = kept(await PeerServer.postgres(servers.postgres));
    const contenders: Contender[] = [
      { name: 'Synod', lacks: '', runJobs: (count, batch) => runJobs(client, count, batch) },
      await library('BullMQ, Redis that flushes always', ONE_SERVER, 'bullmq', flushed),
      await library(
        'BullMQ, Redis that flushes each second',
        `${ONE_SERVER}, and answers before it flushes`,
        'bullmq',
        unflushed,
      ),
      await library('graphile-worker, Postgres', ONE_SERVER, 'graphileWorker', postgres),
      await library('pg-boss, Postgres', ONE_SERVER, 'pgBoss', postgres),
    ];
    for (const contender of contenders) if (warmUp > 0) await contender.runJobs(warmUp, WARM_UP_BATCH);
    const rows: Row[] = [];
    for (const batch of [100, 1]) {
      const scenario = batch === 1 ? 'peers, one by one' : `peers, batches of ${String(batch)}`;
      const ofRound = batch === 1 ? Math.ceil(jobs / 4) : jobs;
      const results = await takeTurns(scenario, contenders, rounds, async (contender) => ({
        [RATE]: ofRound / (await contender.runJobs(ofRound, batch)),
      }));
      const compared = comparedRows(scenario, RATE, '1/s', results);
      rows.push(...compared.map((row, index) => ({ ...row, note: contenders[index]?.lacks ?? '' })));
    }
    return rows;
  } finally {
    for (const stop of stops) await stop();
  }
}
