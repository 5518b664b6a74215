/** Records a stored cluster. `tools/e2e/store-cluster.mjs` runs this program, with a `Request` as its argument. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Job, JobFilter } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../../harness/cluster.js';
import { earlierBullmq, earlierLibrary } from '../../harness/earlier.js';
import { cleanUpOnSignals } from '../../harness/leftovers.js';
import { coordinatorIdsOf, LoopbackNetwork } from '../../harness/network.js';
import { ROOT } from '../../harness/processes.js';
import { appliedSlotOf, MIN_TAIL_ENTRIES, replay, untilNewCheckpoints } from './checkpoints.js';
import { killUnderLoad, startUnreported } from './kill-under-load.js';
import { CLUSTERS, read, STORED_OPTIONS, withVariables } from './recording.js';
import type { Recording } from './recording.js';
import { finishWorkloads, WORKLOADS } from './workloads/all-workloads.js';
import type { ByWorkload, WorkloadName } from './workloads/all-workloads.js';
import { DECIDED_BY_LEVEL } from './workloads/workflows.js';
import type { Installation } from './workloads/workload.js';

interface Request {
  readonly name: string;
  readonly commit: string;
  /** The folder of the release's programs and libraries. */
  readonly apps: string;
  readonly python: string;
  readonly pinnedLevel?: string;
  readonly isYoung: boolean;
}

/** A loopback address that nothing else uses. The tests move the members to free ports. */
const HOST = '127.83.0.1';
const FIRST_PORT = 21_401;
const KEPT_SLOTS = 100;
const FIRST_LEVEL_WITH_BACKUPS = 9;
/** Queues whose jobs change by themselves. */
const BUSY_QUEUES = ['load', 'schedulers'];
/** The ballast only reserves space. The guard's log and leases name this machine's paths, and no later guard reads them. */
const NOT_STORED = ['ballast', 'ballast.new', 'guard.log', 'leases.*', '*.sock'];

async function record(request: Request): Promise<void> {
  const installation = await install(request);
  const { cluster } = installation;
  try {
    const featureLevel = await start(cluster);
    if (featureLevel >= WORKLOADS.celery.sinceLevel && !request.isYoung) extractPythonLibrary(cluster, request);
    const stored = await storeWorkloads(installation, featureLevel, request);
    const unreported = await startUnreported(cluster);
    const { reads, output } = await readAll(cluster);
    if (featureLevel >= FIRST_LEVEL_WITH_BACKUPS && !request.isYoung) await backUp(cluster);
    if (!request.isYoung) await untilNewCheckpoints(cluster);
    if ('workflows' in stored) await cluster.client.submit(DECIDED_BY_LEVEL);
    const { killedAtMs, acknowledged } = await killUnderLoad(cluster);
    const archive = archiveDirectories(cluster);

    const replays = await restart(cluster, request);
    await cluster.startAgent('w1');
    const outcomes = await finishWorkloads(installation, stored);
    const { commit, name } = request;
    const recording: Recording = {
      commit,
      featureLevel,
      killedAtMs,
      replays,
      reads,
      output,
      unreported,
      acknowledged,
      stored,
      outcomes,
    };
    save(cluster, archive, recording, name);
  } catch (error) {
    cluster.keepDirectory();
    throw error;
  } finally {
    await cluster.stop();
  }
}

/** Prepares a cluster that uses only the release's programs and libraries. */
async function install({ apps, python, pinnedLevel, isYoung }: Request): Promise<Installation> {
  const addresses = coordinatorIdsOf(3).map((id, index) => [id, `${HOST}:${String(FIRST_PORT + index)}`] as const);
  const args = [
    ...(pinnedLevel === undefined ? [] : ['--feature-level-max', pinnedLevel]),
    // The log is trimmed, so the state can't be rebuilt without the checkpoint.
    ...(isYoung ? [] : ['--log-kept-slots', String(KEPT_SLOTS)]),
  ];
  const cluster: LocalCluster = await LocalCluster.create({
    ...STORED_OPTIONS,
    coordinatorWrapper: () => withVariables(cluster),
    agentWrapperOf: () => withVariables(cluster),
    apps,
    network: new LoopbackNetwork(new Map(addresses)),
    argsOf: (id) => (id === 'w1' ? [] : args),
  });
  const library = earlierLibrary(apps);
  cluster.client.close();
  cluster.client = new library.SynodClient({ addresses: cluster.addresses, deadlineMs: HANG_LIMIT_MS });
  mkdirSync(join(cluster.directory, 'values'));
  const folders = [join(cluster.directory, 'sources')];
  return { cluster, library, bullmq: () => earlierBullmq(apps), python: { path: python, folders } };
}

function extractPythonLibrary({ directory }: LocalCluster, { commit }: Request): void {
  const input = execFileSync('git', ['archive', '--prefix=sources/', `${commit}:sdks/python/src`], {
    cwd: ROOT,
    maxBuffer: Infinity,
  });
  execFileSync('tar', ['-x'], { cwd: directory, input });
}

/** Starts all processes, and returns the cluster's feature level. */
async function start(cluster: LocalCluster): Promise<number> {
  await cluster.startAll();
  return Math.max(...(await cluster.status()).members.map(({ featureLevel }) => featureLevel));
}

/** Runs the workloads that the feature level allows. A young cluster has time for only one. */
async function storeWorkloads(installation: Installation, level: number, { isYoung }: Request): Promise<ByWorkload> {
  if (isYoung) return { history: await WORKLOADS.history.store(installation) };
  const stored: ByWorkload = {};
  const firstSlot = await appliedSlotOf(installation.cluster);
  for (const name of Object.keys(WORKLOADS) as WorkloadName[]) {
    const { sinceLevel, throughLevel = Infinity } = WORKLOADS[name];
    if (sinceLevel <= level && level <= throughLevel) stored[name] = await WORKLOADS[name].store(installation);
  }
  await writeThrough(installation.cluster, firstSlot + KEPT_SLOTS);
  return stored;
}

/** Changes a queue's limit again and again, until the log has reached this slot. */
async function writeThrough(cluster: LocalCluster, lastSlot: number): Promise<void> {
  for (let left = lastSlot - (await appliedSlotOf(cluster)); left > 0; left--) {
    await cluster.client.queues.set('load', { maxRunning: KEPT_SLOTS + left });
  }
}

async function listWithChildren(cluster: LocalCluster, filter: JobFilter = {}): Promise<Job[]> {
  const jobs: Job[] = [];
  for await (const job of cluster.client.list(filter)) {
    jobs.push(job);
    if (job.spec.workflow || job.spec.array) jobs.push(...(await listWithChildren(cluster, { parent: job.jobId })));
  }
  return jobs;
}

async function readAll(cluster: LocalCluster): Promise<Pick<Recording, 'reads' | 'output'>> {
  const paths = new Set<string>();
  const outputPaths: string[] = [];
  for (const { jobId, spec } of await listWithChildren(cluster)) {
    const { queue = '' } = spec;
    if (BUSY_QUEUES.includes(queue)) continue;
    paths.add(`/v1/jobs/${jobId}`);
    if (queue !== 'default') paths.add(`/v1/jobs?queue=${queue}`);
    if (queue === 'output')
      outputPaths.push(`/v1/jobs/${jobId}/logs?stream=stdout`, `/v1/jobs/${jobId}/logs?stream=stderr`);
  }
  for (const { queue } of await cluster.client.queues.list()) {
    if (![...BUSY_QUEUES, 'default'].includes(queue)) paths.add(`/v1/queues/${queue}`);
  }
  for await (const { scheduleId, spec } of cluster.client.schedules.list()) {
    if (!BUSY_QUEUES.includes(spec.job.queue ?? '')) paths.add(`/v1/schedules/${encodeURIComponent(scheduleId)}`);
  }
  const url = cluster.httpOf('c1');
  return { reads: await read(url, [...paths]), output: await read(url, outputPaths) };
}

async function backUp(cluster: LocalCluster): Promise<void> {
  const { status, stderr } = await cluster.cli(['cluster', 'backup', cluster.dataOf('backup')], { apps: cluster.apps });
  assert.equal(status, 0, stderr);
}

/** Starts the killed coordinators again, and checks that each has to replay entries after its checkpoint. */
async function restart(cluster: LocalCluster, { isYoung }: Request): Promise<Recording['replays']> {
  const replays = cluster.coordinatorIds().map(async (id) => {
    const found = await replay(cluster, id);
    assert(found.entries >= MIN_TAIL_ENTRIES, `${id} wrote a checkpoint just before the kill: record again`);
    assert(found.hasCheckpoint !== isYoung, `${id} has ${isYoung ? 'a' : 'no'} checkpoint: record again`);
    return [id, found] as const;
  });
  return Object.fromEntries(await Promise.all(replays));
}

/** Puts what the killed processes have left into a tar file, and returns its path. */
function archiveDirectories({ directory }: LocalCluster): string {
  const names = readdirSync(directory).filter((name) => !['logs', 'sources'].includes(name));
  tar(directory, ['--create', ...NOT_STORED.map((name) => `--exclude=${name}`), ...names]);
  return join(directory, 'cluster.tar');
}

function save({ directory }: LocalCluster, archive: string, recording: Recording, name: string): void {
  writeFileSync(join(directory, 'recording.json'), JSON.stringify(recording, undefined, 2));
  tar(directory, ['--append', 'recording.json']);
  const bytes = readFileSync(archive);
  for (const path of [ROOT, directory, `${homedir()}/`])
    assert(!bytes.includes(path), `the cluster has stored the path ${path}`);
  const compressed = gzipSync(bytes, { level: 9 });
  writeFileSync(join(CLUSTERS, `${name}.tar.gz`), compressed);
  process.stdout.write(`${name}: ${String(compressed.length)} bytes, replays ${JSON.stringify(recording.replays)}\n`);
}

function tar(directory: string, args: readonly string[]): void {
  execFileSync('tar', ['--file=cluster.tar', '--owner=0', '--group=0', '--numeric-owner', ...args], { cwd: directory });
}

// Handlers' errors are stored with their stacks, which would name this machine's paths.
Error.stackTraceLimit = 0;
cleanUpOnSignals();
record(JSON.parse(process.argv[2] ?? '') as Request).catch((error: unknown) => {
  console.error(error);
  process.exit(1);
});
