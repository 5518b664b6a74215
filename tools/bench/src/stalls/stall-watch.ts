import { setTimeout as pause } from 'node:timers/promises';
import type { LocalCluster } from '@synod/e2e';
import { mainThreadSeconds } from '../process-costs.js';
import type { Row } from '../report.js';
import { untilTrue } from './waiting.js';

/** A row of the report, before the name of its scenario is added. */
export type Figure = Omit<Row, 'scenario'>;

const PROBE_INTERVAL_MS = 50;
/** The watch goes on until the coordinators are idle, to include background work such as the purge after a deletion. */
const IDLE = { forMs: 2_000, maxCpuSeconds: 0.2 };
const MAX_STALL_MS = 1_000;

/**
 * Runs `work`, and measures the most CPU time that a coordinator's main thread uses while a health check waits for its
 * answer. Unlike the time on a clock, that hardly depends on the machine's other load.
 */
export async function watchStalls(cluster: LocalCluster, work: () => Promise<Figure[]>): Promise<Figure[]> {
  const ids = cluster.coordinatorIds();
  const ballotBefore = await leaderBallot(cluster);
  const secondsBefore = usedSeconds(cluster);
  const finished = new AbortController();
  const workUntilIdle = async () => {
    const figures = await work();
    await untilIdle(cluster);
    return figures;
  };
  const [figures, ...stallsMs] = await Promise.all([
    workUntilIdle().finally(() => finished.abort()),
    ...ids.map((id) => longestStallMs(cluster, id, finished.signal)),
  ]);
  const isLeadLost = (await leaderBallot(cluster)) !== ballotBefore;
  return [
    { metric: 'longest stall', value: Math.max(...stallsMs), unit: 'ms of CPU', atMost: MAX_STALL_MS },
    { metric: 'all work of the main thread', value: usedSeconds(cluster) - secondsBefore, unit: 's of CPU' },
    ...figures,
    ...(ids.length > 1 ? [{ metric: 'lead lost', value: Number(isLeadLost), unit: '', atMost: 0 }] : []),
  ];
}

/** Watches one step of a case, from idle coordinators to idle coordinators. The figures are named after the step. */
export async function watchStep(cluster: LocalCluster, step: string, work: () => Promise<unknown>): Promise<Figure[]> {
  await untilIdle(cluster);
  const figures = await watchStalls(cluster, () => work().then(() => []));
  return figures.map((figure) => ({ ...figure, metric: `${step}: ${figure.metric}` }));
}

function usedSeconds(cluster: LocalCluster): number {
  return Math.max(...cluster.coordinatorIds().map((id) => mainThreadSeconds(cluster.process(id).pid)));
}

async function untilIdle(cluster: LocalCluster): Promise<void> {
  await untilTrue('the coordinators to be idle', async () => {
    const before = usedSeconds(cluster);
    await pause(IDLE.forMs);
    return usedSeconds(cluster) - before <= IDLE.maxCpuSeconds;
  });
}

async function longestStallMs(cluster: LocalCluster, id: string, finished: AbortSignal): Promise<number> {
  const { pid } = cluster.process(id);
  let longestSeconds = 0;
  while (!finished.aborted) {
    const before = mainThreadSeconds(pid);
    // A stall can outlast the server's time limit for an idle connection, so each check has a connection of its own.
    const response = await fetch(`${cluster.httpOf(id)}/healthz`, { headers: { connection: 'close' } });
    await response.arrayBuffer();
    longestSeconds = Math.max(longestSeconds, mainThreadSeconds(pid) - before);
    await pause(PROBE_INTERVAL_MS);
  }
  return longestSeconds * 1_000;
}

async function leaderBallot(cluster: LocalCluster): Promise<string> {
  const leaderId = await cluster.leader();
  const { members } = await cluster.status();
  return JSON.stringify(members.find(({ id }) => id === leaderId)?.ballot);
}
