import { LocalCluster } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import type { Place } from '../peers/job-library.js';
import { startPostgres } from '../peers/replica-sets.js';
import { withResources } from '../peers/resources.js';
import type { Keep } from '../peers/resources.js';
import { installPeers } from '../peers/servers.js';
import { synodBuilds } from '../peers/synod-builds.js';
import { WorkloadProcess } from '../peers/workload-process.js';
import { treeCpuSeconds, untilQuiet } from '../process-costs.js';
import type { Row } from '../report.js';
import { startRestate } from './restate-servers.js';
import { isTemporalInstalled, startTemporal } from './temporal-server.js';
import type { DurableWorkloads } from './workloads.js';

export interface DurableOptions {
  readonly rounds: number;
  /** How many copies each system keeps. Default: one, and then three. */
  readonly coordinators: number | undefined;
  /** Another built checkout of Synod, which is measured as one more system. */
  readonly beside: string | undefined;
}

interface Contender {
  readonly name: string;
  readonly workloads: WorkloadProcess<DurableWorkloads>;
  readonly serverPids: readonly number[];
}

const STEP_COUNTS = [1, 3, 9];
const WARM_UP_STEPS = 3;

const rateOf = (steps: number): string => `${steps}-step runs`;
const latencyOf = (steps: number): string => `lone ${steps}-step run`;

/** Compares Synod's durable steps with those of DBOS on Postgres, of Restate and of Temporal. */
export async function measureDurable(options: DurableOptions): Promise<Row[]> {
  const { coordinators } = options;
  const rows: Row[] = [];
  for (const copies of coordinators === undefined ? [1, 3] : [coordinators]) {
    rows.push(...(await withResources((keep) => compare(copies, options, keep))));
  }
  return rows;
}

async function compare(copies: number, { rounds, beside }: DurableOptions, keep: Keep): Promise<Row[]> {
  const scenario = copies === 1 ? 'durable, 1 copy' : `durable, ${copies} copies`;
  const contenders = await startContenders(copies, beside, keep);
  for (const { workloads } of contenders) {
    await workloads.call('open');
    await workloads.call('busy', WARM_UP_STEPS);
    await workloads.call('close');
  }
  const results = await takeTurns(scenario, contenders, rounds, measureTurn);
  return [
    ...STEP_COUNTS.flatMap((steps) => comparedRows(scenario, rateOf(steps), 'runs/s', results)),
    ...STEP_COUNTS.flatMap((steps) => comparedRows(scenario, latencyOf(steps), 'ms', results)),
  ];
}

async function startContenders(copies: number, beside: string | undefined, keep: Keep): Promise<Contender[]> {
  const contender = (name: string, library: string, place: Place, serverPids: readonly number[]): Contender => {
    const workloads = keep(new WorkloadProcess<DurableWorkloads>('durable-workloads', library, place));
    return { name, workloads, serverPids };
  };
  const contenders: Contender[] = [];
  for (const { name, apps, packages } of synodBuilds(beside)) {
    const cluster = keep(await LocalCluster.start({ coordinators: copies, agents: 0, apps }));
    const place = { addresses: cluster.addresses, packages };
    contenders.push(contender(name, 'synod', place, [...cluster.pids().values()]));
  }
  const peers = installPeers('postgres');
  const postgres = await startPostgres(peers, copies, keep);
  const postgresPlace = { addresses: postgres.map(({ address }) => address), packages: peers.packages };
  const postgresPids = postgres.map(({ pid }) => pid);
  const restate = await startRestate(peers.packages, copies, keep);
  const restatePids = restate.servers.map(({ pid }) => pid);
  contenders.push(contender('DBOS', 'dbos', postgresPlace, postgresPids));
  contenders.push(contender('Restate', 'restate', restate.place, restatePids));
  if (copies > 1) return contenders;
  if (!isTemporalInstalled()) {
    process.stderr.write('Temporal is left out. To measure it, put its command `temporal` on the PATH.\n');
    return contenders;
  }
  const { address, pid } = keep(await startTemporal());
  return [...contenders, contender('Temporal', 'temporal', { addresses: [address], packages: peers.packages }, [pid])];
}

async function measureTurn({ workloads, serverPids }: Contender): Promise<Figures> {
  const usedSeconds = (): number => treeCpuSeconds([workloads.pid, ...serverPids]);
  const figures: Record<string, number> = {};
  await workloads.call('open');
  for (const steps of STEP_COUNTS) figures[latencyOf(steps)] = await workloads.call('lone', steps);
  for (const steps of STEP_COUNTS) {
    const { runs, seconds } = await workloads.call('busy', steps);
    figures[rateOf(steps)] = runs / seconds;
  }
  await workloads.call('close');
  await untilQuiet(usedSeconds);
  return figures;
}
