import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { guardPidOf, LocalCluster, ROOT } from '@synod/e2e';
import { withResources } from '../peers/resources.js';
import type { Keep } from '../peers/resources.js';
import { WorkloadProcess } from '../peers/workload-process.js';
import { descendantPids } from '../process-costs.js';
import { installSynod } from '../python/environment.js';
import { PythonProcess } from '../python/python-process.js';
import { quantile } from '../report.js';
import type { Row } from '../report.js';
import type { Application } from './application.js';
import { growthRows, METRICS, withClusterCpu } from './growth.js';
import type { Sample } from './growth.js';
import { RETENTION_MS, setQueuesAndSchedules } from './mixed-work.js';
import { repeat } from './repeat.js';
import { fillStores } from './warm-up.js';
import { WatchedProcess } from './watched-process.js';

/** A prime, so that the samples don't always meet the periodic work in the same phase. */
const SAMPLES = 211;
/** V8 would otherwise double its young generation now and then, which looks like a leak. */
const FIXED_YOUNG_GENERATION = '--max-semi-space-size=4';
const PRELOADS = ['heap-probe.cjs', 'no-optimizer.cjs'].map((file) => `--require "${join(__dirname, file)}"`);
const NODE_OPTIONS = [FIXED_YOUNG_GENERATION, ...PRELOADS].join(' ');
/** A coordinator keeps events in proportion to its heap. With this heap, it has all it keeps after about 15 minutes. */
const SMALL_HEAP = '--max-old-space-size=256';
const COORDINATORS = ['c1', 'c2', 'c3'];
const LEADER_CHECK_INTERVAL_MS = 30_000;
const KILL_INTERVAL_MS = 60_000;
const KILLED_WORKER_LIFE_MS = 15_000;

/** Runs mixed work at a steady rate, and checks that nothing grows in the second half of the run. */
export function measureSoak({ minutes }: { readonly minutes: number }): Promise<Row[]> {
  const python = installSynod(ROOT);
  const durationMs = minutes * 60_000;
  return withResources(async (keep) => {
    const cluster = keep(await createCluster());
    await cluster.startAll();
    await fillStores(cluster);
    const watched = await startWork(cluster, python, keep);
    const end = new AbortController();
    setTimeout(() => end.abort(), durationMs).unref();
    const startedAtMs = performance.now();
    const elapsedMs = () => performance.now() - startedAtMs;
    const samples: Sample[] = [];
    const sample = async () => samples.push(...(await sampleAll(watched, elapsedMs())));
    try {
      await Promise.all([
        repeat(durationMs / SAMPLES, sample, end.signal),
        repeat(KILL_INTERVAL_MS, () => startAndKillWorker(cluster, python), end.signal),
        repeat(LEADER_CHECK_INTERVAL_MS, () => steerLeadership(cluster, elapsedMs() / durationMs), end.signal),
      ]);
    } catch (error) {
      end.abort();
      cluster.keepDirectory();
      throw error;
    }
    return growthRows(withClusterCpu(samples, COORDINATORS), durationMs);
  });
}

async function createCluster(): Promise<LocalCluster> {
  const withProbe = (id: string, nodeOptions = ''): string[] => [
    'env',
    `NODE_OPTIONS=${NODE_OPTIONS} ${nodeOptions}`,
    `SYNOD_BENCH_HEAP_FILE=${heapFileOf(id, cluster.directory)}`,
  ];
  const cluster = await LocalCluster.create({
    coordinators: COORDINATORS.length,
    agents: 1,
    coordinatorArgs: [`--history-for=${RETENTION_MS}ms`, `--keep-logs-for=${RETENTION_MS}ms`, '--log-kept-slots=1000'],
    argsOf: (id) => (id === 'w1' ? ['--keep-attempts=50'] : []),
    coordinatorWrapper: (id) => withProbe(id, SMALL_HEAP),
    agentWrapperOf: withProbe,
  });
  return cluster;
}

/** Starts the workers and the clients, and returns all processes that stay. */
async function startWork(cluster: LocalCluster, python: string, keep: Keep): Promise<WatchedProcess[]> {
  const { addresses, directory } = cluster;
  const startApplication = async (name: string, method: keyof Application) => {
    const heapFile = heapFileOf(name, directory);
    const env = { NODE_OPTIONS, SYNOD_BENCH_HEAP_FILE: heapFile };
    const child = keep(new WorkloadProcess<Application>('soak-application', name, { addresses, packages: ROOT }, env));
    await child.call(method);
    // Other load on the machine moves the fastest tenth far less than the median.
    const latencyMs = async () => quantile(await child.call('takeLatenciesMs'), 0.1) || Infinity;
    return new WatchedProcess(name, () => child.pid, { heapFile, ...(method === 'startClient' && { latencyMs }) });
  };
  const supervisor = keep(startPythonWorker(cluster, python));
  await Promise.race([cluster.workersOnline(2), supervisor.failure]);
  await setQueuesAndSchedules(cluster.client);
  return [
    ...[...cluster.pids().keys()].map((id) => {
      const sources = { heapFile: heapFileOf(id, directory), dataDirectory: cluster.dataOf(id) };
      return new WatchedProcess(id, () => cluster.process(id).pid, sources);
    }),
    new WatchedProcess('guard', () => guardPidOf(cluster, 'w1')),
    new WatchedProcess('Python supervisor', () => supervisor.pid),
    new WatchedProcess('Python child', () => descendantPids(supervisor.pid).at(-1) ?? NaN),
    await startApplication('worker', 'startWorker'),
    await startApplication('client', 'startClient'),
    await startApplication('visitors', 'startVisitors'),
  ];
}

function startPythonWorker({ addresses }: LocalCluster, python: string): PythonProcess {
  const args = ['-m', 'synod', 'worker', 'soak_handlers', '--processes=1', '--concurrency=4'];
  return new PythonProcess(python, args, { SYNOD_ADDRESS: addresses.join(',') });
}

async function startAndKillWorker(cluster: LocalCluster, python: string): Promise<void> {
  const worker = startPythonWorker(cluster, python);
  await Promise.race([pause(KILLED_WORKER_LIFE_MS), worker.failure]);
  await worker.stop();
}

/**
 * Lets the coordinators lead in turn during the first quarter, and the last of them from then on. A coordinator's heap
 * grows by a few MiB of compiled code when it first leads, so a late election would look like a leak.
 */
async function steerLeadership(cluster: LocalCluster, shareOfRun: number): Promise<void> {
  const turn = Math.floor(4 * shareOfRun * COORDINATORS.length);
  const wanted = COORDINATORS[turn] ?? COORDINATORS.at(-1);
  if ((await cluster.leader()) === wanted) return;
  // Transfers often time out on a busy machine, which must not end the run. The next check tries again.
  await cluster.client.transferLeadership(wanted).catch(() => undefined);
}

/** Samples each process, and prints a line for it. */
async function sampleAll(processes: readonly WatchedProcess[], atMs: number): Promise<Sample[]> {
  const samples: Sample[] = [];
  for (const watched of processes) {
    const values = [...(await watched.sample())];
    samples.push(...values.map(([metric, value]) => ({ atMs, process: watched.name, metric, value })));
    const texts = values.map(([metric, value]) => `${metric} ${Number(value.toFixed(1))} ${METRICS[metric].unit}`);
    process.stderr.write(`soak, minute ${(atMs / 60_000).toFixed(1)}, ${watched.name}: ${texts.join(', ')}\n`);
  }
  return samples;
}

function heapFileOf(name: string, directory: string): string {
  return join(directory, `${name}.heap`);
}
