import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  FencedFiles,
  FencedJobs,
  Gate,
  isolate,
  LocalCluster,
  NamespaceNetwork,
  namespacesMissing,
  numbered,
  untilRunning,
} from '@synod/e2e';
import type { Row } from '../report.js';
import { promisedTime } from './promised-time.js';

const VICTIM = 'w1';
const JOBS = 6;
const SHORTEST_LEASE_MS = 3_000;
const DEFAULT_LEASE_MS = 10_000;
/**
 * The time within which Synod promises to run a job on another worker, counted from when the lost worker's heartbeat
 * timeout expires.
 */
const MOVE_MS = 2_000;
/**
 * The extra time allowed for moving a lost worker's jobs if the leader fails at the same moment. It covers the election
 * of a new leader.
 */
const ELECTION_MS = 2_000;
const KILLED_AGENT_MS = 5_000;
const FOLLOWER_HANGS_MS = 5_000;

/** One way to lose the worker {@link VICTIM}. */
interface Loss {
  readonly scenario: string;
  readonly lostAfterMs: number;
  readonly promisedMs: number;
  readonly cause: (leaderId: string) => void;
  readonly repair: (leaderId: string) => unknown;
}

/** Measures the time from losing a worker until its jobs run elsewhere, for each kind of failure. */
export async function measureLostWorkers(): Promise<Row[]> {
  const rows = await withCluster(undefined, async (cluster, jobs) => [
    ...(await measureLosses(cluster, jobs, signalLosses(cluster))),
    await measureHangingFollowers(cluster),
  ]);
  const missing = namespacesMissing();
  if (missing !== undefined) {
    process.stderr.write(`skipped  agent cut off: ${missing}\n`);
    return rows;
  }
  const network = await NamespaceNetwork.open(3, ['w1', 'w2', 'files']);
  const cutOff = await withCluster(network, (cluster, jobs) => measureLosses(cluster, jobs, networkLosses(network)));
  return [...rows, ...cutOff];
}

function signalLosses(cluster: LocalCluster): Loss[] {
  return [
    {
      scenario: 'agent killed',
      lostAfterMs: DEFAULT_LEASE_MS,
      promisedMs: KILLED_AGENT_MS,
      cause: () => cluster.process(VICTIM).kill('SIGKILL'),
      repair: () => cluster.startAgent(VICTIM),
    },
    {
      scenario: 'agent and leader killed',
      lostAfterMs: DEFAULT_LEASE_MS,
      promisedMs: KILLED_AGENT_MS + ELECTION_MS,
      cause: (leaderId) => {
        cluster.process(leaderId).kill('SIGKILL');
        cluster.process(VICTIM).kill('SIGKILL');
      },
      repair: (leaderId) => Promise.all([cluster.startCoordinator(leaderId), cluster.startAgent(VICTIM)]),
    },
    {
      scenario: 'agent frozen, lostAfter 3 s',
      lostAfterMs: SHORTEST_LEASE_MS,
      promisedMs: SHORTEST_LEASE_MS + MOVE_MS,
      cause: () => cluster.process(VICTIM).kill('SIGSTOP'),
      repair: () => cluster.process(VICTIM).kill('SIGCONT'),
    },
  ];
}

function networkLosses(network: NamespaceNetwork): Loss[] {
  // Cut the worker off from every host except the file server. If the worker's job wrongly keeps running, the benchmark
  // then sees its writes on the file server.
  const allButFiles = network.hosts.filter((host) => host !== 'files');
  const cutOffAgent = (): void => isolate(network, VICTIM, allButFiles);
  const repair = (): void => network.healAll();
  return [
    ...[SHORTEST_LEASE_MS, DEFAULT_LEASE_MS].map((lostAfterMs) => ({
      scenario: `agent cut off, lostAfter ${String(lostAfterMs / 1_000)} s`,
      lostAfterMs,
      promisedMs: lostAfterMs + MOVE_MS,
      cause: cutOffAgent,
      repair,
    })),
    {
      scenario: 'agent and leader cut off, lostAfter 3 s',
      lostAfterMs: SHORTEST_LEASE_MS,
      promisedMs: SHORTEST_LEASE_MS + MOVE_MS + ELECTION_MS,
      cause: (leaderId) => {
        cutOffAgent();
        isolate(network, leaderId, network.hosts);
      },
      repair,
    },
  ];
}

async function measureLosses(cluster: LocalCluster, jobs: FencedJobs, losses: readonly Loss[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const [index, { scenario, lostAfterMs, promisedMs, cause, repair }] of losses.entries()) {
    const names = numbered(`loss${String(index)}-`, JOBS);
    await jobs.start(names, { lostAfterMs });
    const moved = await jobs.at(VICTIM, names);
    if (moved.length === 0) throw new Error(`${scenario}: ${VICTIM} got none of the jobs`);
    const leaderId = await cluster.leader();
    cause(leaderId);
    const lostAtMs = Date.now();
    const firstWrites = await jobs.movedFrom(VICTIM, moved);
    const movedAfterMs = Math.max(...firstWrites.map(({ atMs }) => atMs)) - lostAtMs;
    const oldWrites = moved.flatMap((name) => jobs.server.writes(name)).filter(({ attempt }) => attempt === 1);
    const endedAfterMs = Math.max(lostAtMs, ...oldWrites.map(({ atMs }) => atMs)) - lostAtMs;
    rows.push(
      promisedTime(scenario, 'last write of an old attempt after', endedAfterMs, lostAfterMs),
      promisedTime(scenario, 'all jobs run elsewhere after', movedAfterMs, promisedMs),
    );
    await repair(leaderId);
    await jobs.clear();
  }
  return rows;
}

/**
 * Measures the effect of freezing each follower coordinator in turn. An agent connected to the frozen follower must
 * switch to another coordinator before its jobs' heartbeat timeout expires.
 */
async function measureHangingFollowers(cluster: LocalCluster): Promise<Row> {
  const gate = new Gate(cluster.directory);
  const spec = { exec: gate.task, lostAfterMs: SHORTEST_LEASE_MS };
  const jobIds = await cluster.client.submitMany(Array.from({ length: JOBS }, () => spec));
  await untilRunning(cluster.client, jobIds);
  const leaderId = await cluster.leader();
  for (const follower of cluster.coordinatorIds().filter((id) => id !== leaderId)) {
    cluster.process(follower).kill('SIGSTOP');
    await pause(FOLLOWER_HANGS_MS);
    cluster.process(follower).kill('SIGCONT');
    await cluster.allHealthy();
  }
  gate.open();
  const jobs = await Promise.all(jobIds.map((jobId) => cluster.client.wait(jobId)));
  const lost = jobs.reduce((sum, { lostAttempts }) => sum + lostAttempts, 0);
  return { scenario: 'follower frozen, lostAfter 3 s', metric: 'lost attempts', value: lost, unit: '', atMost: 0 };
}

/**
 * Runs `measure` on a cluster of three coordinators and two agents, with a file server that checks fencing tokens. All
 * processes run on `network`, or on the loopback interface if `network` is undefined.
 */
async function withCluster(
  network: NamespaceNetwork | undefined,
  measure: (cluster: LocalCluster, jobs: FencedJobs) => Promise<Row[]>,
): Promise<Row[]> {
  const size = { coordinators: 3, agents: 2 };
  const cluster = await LocalCluster.start(network === undefined ? size : { ...size, network });
  const place = network === undefined ? {} : { host: network.ipOf('files'), wrapper: network.onHost('files') };
  const files = await FencedFiles.start({ journal: join(cluster.directory, 'journal'), ...place });
  try {
    return await measure(cluster, new FencedJobs(cluster, files));
  } finally {
    network?.healAll();
    for (const process of cluster.processes.values()) process.kill('SIGCONT');
    await files.stop();
    await cluster.stop();
  }
}
