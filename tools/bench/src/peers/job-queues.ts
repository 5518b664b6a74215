import { LocalCluster } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { treeCpuSeconds, untilQuiet } from '../process-costs.js';
import type { Row } from '../report.js';
import type { Place } from './job-library.js';
import type { LibraryName } from './libraries.js';
import { startPostgres, startRedis } from './replica-sets.js';
import { withResources } from './resources.js';
import type { Keep } from './resources.js';
import type { Installed, PeerServer } from './servers.js';
import type { SynodBuild } from './synod-builds.js';
import { WorkloadProcess } from './workload-process.js';
import type { Workloads } from './workloads.js';

export interface JobQueueOptions {
  readonly rounds: number;
  /** The number of jobs that a turn submits in batches. */
  readonly jobs: number;
  /** How long a turn makes plain submissions. */
  readonly plainSeconds: number;
  readonly loneJobs: number;
  /** The number of jobs that each system runs in batches before the first round. */
  readonly warmUp: number;
}

export interface Systems {
  readonly builds: readonly SynodBuild[];
  readonly peers: Installed<'redis' | 'postgres'>;
}

interface Contender {
  readonly name: string;
  readonly workloads: WorkloadProcess<Workloads>;
  readonly serverPids: readonly number[];
}

/**
 * Long enough for V8 to optimize the code that plain submissions use, as it has in any server that has run for a while.
 */
const WARM_UP_PLAIN_SECONDS = 5;
const RATE = 'rate';
const CPU = 'CPU';
const ACKNOWLEDGED = 'lone job, acknowledged';
const STARTED = 'lone job, started';

/** Compares Synod with BullMQ, graphile-worker and pg-boss, when each keeps this many copies of a job. */
export function compareJobQueues(copies: number, systems: Systems, options: JobQueueOptions): Promise<Row[]> {
  const scenario = copies === 1 ? 'peers, 1 copy' : `peers, ${copies} copies`;
  return withResources(async (keep) => {
    const contenders = await startContenders(copies, systems, keep);
    if (options.warmUp > 0) for (const contender of contenders) await warmUp(contender, options.warmUp);
    const throughputRows = async (workload: 'batches' | 'plain', size: number): Promise<Row[]> => {
      const rounds = await takeTurns(`${scenario}, ${workload}`, contenders, options.rounds, (contender) =>
        measureThroughput(contender, workload, size),
      );
      const rows = [
        ...comparedRows(scenario, RATE, 'jobs/s', rounds),
        ...comparedRows(scenario, CPU, 'ms/job', rounds),
      ];
      return rows.map((row) => ({ ...row, metric: `${workload}, ${row.metric}` }));
    };
    const batches = await throughputRows('batches', options.jobs);
    const plain = await throughputRows('plain', options.plainSeconds);
    const lone = await takeTurns(scenario, contenders, options.rounds, (contender) =>
      measureLatency(contender, options.loneJobs),
    );
    return [...batches, ...plain, ...[ACKNOWLEDGED, STARTED].flatMap((it) => comparedRows(scenario, it, 'ms', lone))];
  });
}

/** Starts every system with servers of its own, so that none pays for another's background work. */
async function startContenders(copies: number, { builds, peers }: Systems, keep: Keep): Promise<Contender[]> {
  const start = (library: LibraryName, place: Place) =>
    keep(new WorkloadProcess<Workloads>('workloads', library, place));
  const contenders: Contender[] = [];
  for (const { name, apps, packages } of builds) {
    const cluster = keep(await LocalCluster.start({ coordinators: copies, agents: 0, apps }));
    const workloads = start('synod', { addresses: cluster.addresses, packages });
    contenders.push({ name, workloads, serverPids: [...cluster.pids().values()] });
  }
  const peer = (name: string, library: LibraryName, servers: readonly PeerServer[]): Contender => {
    const place = { addresses: servers.map(({ address }) => address), packages: peers.packages };
    return { name, workloads: start(library, place), serverPids: servers.map(({ pid }) => pid) };
  };
  return [
    ...contenders,
    peer('BullMQ', 'bullmq', await startRedis(peers, copies, keep)),
    peer('graphile-worker', 'graphileWorker', await startPostgres(peers, copies, keep)),
    peer('pg-boss', 'pgBoss', await startPostgres(peers, copies, keep)),
  ];
}

async function warmUp({ workloads }: Contender, jobs: number): Promise<void> {
  await workloads.call('open');
  await workloads.call('batches', jobs);
  await workloads.call('plain', WARM_UP_PLAIN_SECONDS);
  await workloads.call('close');
}

/** A library is connected only during its own turn, because an idle worker that polls would slow down the others. */
async function measureThroughput(
  { workloads, serverPids }: Contender,
  workload: 'batches' | 'plain',
  size: number,
): Promise<Figures> {
  const usedSeconds = (): number => treeCpuSeconds([workloads.pid, ...serverPids]);
  await workloads.call('open');
  const usedBefore = usedSeconds();
  const { jobs, seconds } = await workloads.call(workload, size);
  await workloads.call('close');
  await untilQuiet(usedSeconds);
  return { [RATE]: jobs / seconds, [CPU]: (1_000 * (usedSeconds() - usedBefore)) / jobs };
}

async function measureLatency({ workloads }: Contender, jobs: number): Promise<Figures> {
  await workloads.call('open');
  const { acknowledgedMs, startedMs } = await workloads.call('lone', jobs);
  await workloads.call('close');
  return { [ACKNOWLEDGED]: acknowledgedMs, [STARTED]: startedMs };
}
