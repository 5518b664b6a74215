import { setTimeout as pause } from 'node:timers/promises';
import { FreshReads, isolate, LocalCluster, NamespaceNetwork, namespacesMissing, SteadyLoad } from '@synod/e2e';
import { measureEachBuild } from './backlog/each-build.js';
import { startHandlers } from './programs.js';
import { median } from './report.js';
import type { Row } from './report.js';

export interface FailoverOptions {
  /** How long each kind of fault is repeated. */
  readonly faultSeconds: number;
  readonly beside: string | undefined;
}

const COORDINATORS = 3;
const CLIENT_COUNT = 6;
/** The time between two submissions, which gives a light load of 100 jobs a second. */
const LOAD_INTERVAL_MS = 10;
const READ_INTERVAL_MS = 20;
/**
 * The shortest pause before a fault. Each pause has a random length, so that faults don't line up with the election
 * timer.
 */
const MIN_QUIET_MS = 300;
const MAX_QUIET_MS = 800;
/** The run fails if a client is still unanswered this long after a fault. */
const ANSWER_LIMIT_MS = 30_000;

/**
 * Measures how long submissions go unacknowledged after the leader is lost, at default settings and under a light load.
 * Each fault lasts until every client has been answered, so the old leader's return never shortens a measurement.
 */
export function measureFailover({ faultSeconds, beside }: FailoverOptions): Promise<Row[]> {
  return measureEachBuild(beside, (apps) => measureBuild(apps, faultSeconds));
}

async function measureBuild(apps: string, faultSeconds: number): Promise<Row[]> {
  const rows: Row[] = [];
  await withLoad(await LocalCluster.start({ coordinators: COORDINATORS, agents: 0, apps }), async (loaded) => {
    rows.push(...(await repeatFault('leader killed', loaded, faultSeconds, killLeader)));
    rows.push(...(await repeatFault('leader stopped', loaded, faultSeconds, stopLeader)));
  });
  const missing = namespacesMissing();
  if (missing !== undefined) {
    process.stderr.write(`skipped  leader cut off: ${missing}\n`);
    return rows;
  }
  const network = await NamespaceNetwork.open(COORDINATORS);
  await withLoad(await LocalCluster.start({ coordinators: COORDINATORS, agents: 0, apps, network }), async (loaded) => {
    const fromPeers = cutOffLeader(network, network.coordinatorIds);
    rows.push(...(await repeatFault('leader cut off from its peers', loaded, faultSeconds, fromPeers)));
    const fromAll = cutOffLeader(network, network.hosts);
    rows.push(...(await repeatFault('leader cut off from all', loaded, faultSeconds, fromAll)));
  });
  return rows;
}

interface Loaded {
  readonly cluster: LocalCluster;
  readonly load: SteadyLoad;
  readonly reads: FreshReads;
}

async function withLoad(cluster: LocalCluster, work: (loaded: Loaded) => Promise<void>): Promise<void> {
  const { addresses } = cluster;
  const handlers = await startHandlers(cluster.addresses, 100);
  const spec = { handler: { handler: 'noop' } };
  const load = new SteadyLoad({ addresses, clients: CLIENT_COUNT, intervalMs: LOAD_INTERVAL_MS, spec });
  const reads = new FreshReads({ addresses, acknowledged: () => load.jobIds, intervalMs: READ_INTERVAL_MS });
  try {
    load.start();
    reads.start();
    await work({ cluster, load, reads });
  } finally {
    await Promise.all([load.stop(), reads.stop()]);
    await handlers.stop();
    await cluster.stop();
  }
}

/** Applies a fault to the leader. Returns a function that undoes the fault, without waiting for the member to catch up. */
type Fault = (cluster: LocalCluster, leader: string) => () => Promise<unknown> | undefined;

const killLeader: Fault = (cluster, leader) => {
  const process = cluster.process(leader);
  process.kill('SIGKILL');
  return () => process.exited.then(() => cluster.startCoordinator(leader));
};

const stopLeader: Fault = (cluster, leader) => {
  const process = cluster.process(leader);
  process.kill('SIGSTOP');
  return () => {
    process.kill('SIGCONT');
  };
};

function cutOffLeader(network: NamespaceNetwork, others: readonly string[]): Fault {
  return (_cluster, leader) => {
    isolate(network, leader, others);
    return () => {
      network.healAll();
    };
  };
}

/** Applies a fault again and again. The last round starts within `seconds` of the first. */
async function repeatFault(scenario: string, loaded: Loaded, seconds: number, fault: Fault): Promise<Row[]> {
  const { cluster, load, reads } = loaded;
  const firstClientMs: number[] = [];
  const lastClientMs: number[] = [];
  const staleBefore = reads.stale.length;
  const failedBefore = load.failures.length;
  await cluster.allHealthy();
  const endsAtMs = performance.now() + seconds * 1_000;
  do {
    await pause(MIN_QUIET_MS + Math.random() * (MAX_QUIET_MS - MIN_QUIET_MS));
    const delaysMs = await delaysAfterFault(loaded, fault);
    firstClientMs.push(Math.min(...delaysMs));
    lastClientMs.push(Math.max(...delaysMs));
    process.stderr.write(`${scenario}: the clients were answered after ${delaysMs.map(Math.round).join(' ')} ms\n`);
    await cluster.allHealthy();
  } while (performance.now() < endsAtMs);
  if (reads.stale.length > staleBefore) process.stderr.write(`${reads.stale.slice(staleBefore).join('\n')}\n`);
  return [
    { scenario, metric: 'faults', value: firstClientMs.length, unit: '' },
    { scenario, metric: 'first client, median', value: median(firstClientMs), unit: 'ms' },
    { scenario, metric: 'first client, maximum', value: Math.max(...firstClientMs), unit: 'ms' },
    { scenario, metric: 'last client, median', value: median(lastClientMs), unit: 'ms' },
    { scenario, metric: 'last client, maximum', value: Math.max(...lastClientMs), unit: 'ms' },
    { scenario, metric: 'submissions given up', value: load.failures.length - failedBefore, unit: '' },
    { scenario, metric: 'stale reads', value: reads.stale.length - staleBefore, unit: '' },
  ];
}

/** Applies a fault once. Returns, for each client, the time until a submission sent after the fault was acknowledged. */
async function delaysAfterFault({ cluster, load }: Loaded, fault: Fault): Promise<number[]> {
  const leader = await cluster.leader();
  const lostAtMs = performance.now();
  const undo = fault(cluster, leader);
  const limit = pause(ANSWER_LIMIT_MS, undefined, { ref: false });
  const answers = await Promise.race([load.firstAnswersSince(lostAtMs), limit]);
  await undo();
  if (answers === undefined) throw new Error(`a client got no answer within ${ANSWER_LIMIT_MS} ms of losing ${leader}`);
  return answers.map(({ ackedAtMs }) => ackedAtMs - lostAtMs);
}
