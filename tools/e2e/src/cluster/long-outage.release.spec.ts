import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Job } from '@synod/client';
import {
  FencedFiles,
  FencedJobs,
  Gate,
  hasEnded,
  LocalCluster,
  statesWithLossesMerged,
  until,
  untilRunning,
} from '../index.js';
import { outageMs } from '../harness/outage.js';

/**
 * The duration of the simulated outage. It is long enough for a job with a short `lostAfterMs` to be declared lost and
 * to run again on another worker.
 */
const OUTAGE_MS = outageMs(12);
const TEN_MINUTES_MS = 600_000;
const SHORTEST_MS = 3_000;

/**
 * Each scenario needs a long outage. They run in parallel on two clusters, so that the test waits only once. Recovery
 * time is not checked here: `npm run bench -- recovery` measures it.
 */
describe(`clusters (3 coordinators) through an outage of ${String(OUTAGE_MS / 1_000)} s`, () => {
  const clusters: LocalCluster[] = [];
  let files: FencedFiles | undefined;

  afterEach(async () => {
    for (const cluster of clusters) {
      for (const process of cluster.processes.values()) process.kill('SIGCONT');
      await cluster.stop();
    }
    await files?.stop();
  });

  it('an agent frozen: its guard ends what lapses, and it starts afresh; no coordinator: what has lostAfter 10 min lives on, its results arrive', async () => {
    for (const agents of [2, 1]) clusters.push(await LocalCluster.start({ coordinators: 3, agents }));
    await Promise.all([frozenAgent(clusters[0] as LocalCluster), noCoordinators(clusters[1] as LocalCluster)]);
  });

  async function frozenAgent(cluster: LocalCluster): Promise<void> {
    files = await FencedFiles.start({ journal: join(cluster.directory, 'journal') });
    const jobs = new FencedJobs(cluster, files);
    await jobs.start(['lapses'], { lostAfterMs: SHORTEST_MS });
    const workerId = await jobs.workerOf('lapses');
    const gate = new Gate(cluster.directory);
    const script = `${gate.waitCommand}; echo lived on`;
    const patient = { lostAfterMs: TEN_MINUTES_MS, exec: { command: 'sh', args: ['-c', script] } };
    // The test also needs a job that outlasts the freeze of this worker. So submit jobs with a `lostAfterMs` of ten
    // minutes until one is assigned to this worker.
    const living = await until('a patient job at the same worker', async () => {
      const { jobId } = await cluster.client.submit(patient);
      return (await workerOf(cluster, jobId)) === workerId ? jobId : undefined;
    });

    await untilRunning(cluster.client, [living]);

    const frozen = cluster.process(workerId);
    frozen.kill('SIGSTOP');
    await Promise.all([jobs.movedFrom(workerId, ['lapses']), pause(OUTAGE_MS)]);
    frozen.kill('SIGCONT');

    expect(await jobs.finish(['lapses'])).toEqual([['lost', 'succeeded']]);
    // Check that the job's first attempt stopped before its second attempt began. The worker agent of the first attempt
    // was frozen. So this proves that the agent's helper process (the guard) stops an attempt by itself when heartbeats
    // cease.
    expect(files.overlaps(['lapses'])).toEqual([]);
    await cluster.workersOnline(2);
    // Check that the worker accepts new jobs now that it is no longer frozen. Its job with a `lostAfterMs` of ten
    // minutes must finish without a restart.
    await until('new work at the worker that was frozen', async () => {
      const { jobId } = await cluster.client.submit({ exec: { command: 'true' } });
      const [attempt] = (await cluster.client.wait(jobId)).attempts;
      return attempt?.workerId === workerId && attempt.state === 'succeeded' ? true : undefined;
    });
    gate.open();
    expectOneAttempt(await cluster.client.wait(living), workerId, 'lived on\n');
    expect(frozen.isRunning).toBe(true);
  }

  async function noCoordinators(cluster: LocalCluster): Promise<void> {
    const duringOutage = new Gate(cluster.directory);
    const afterOutage = new Gate(cluster.directory);
    const within = await startGated(cluster, 'within', duringOutage, TEN_MINUTES_MS);
    const beyond = await startGated(cluster, 'beyond', afterOutage, TEN_MINUTES_MS);
    const short = await startGated(cluster, 'short', afterOutage, SHORTEST_MS);

    await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
    duringOutage.open();
    await until('a job to end while no coordinator runs', () => within.pids().every(hasEnded) || undefined);
    await until('the guard to end the job whose lease lapses', () => short.pids().every(hasEnded) || undefined);
    await pause(OUTAGE_MS);
    expect(beyond.pids().map(hasEnded)).toEqual([false]);

    await Promise.all(cluster.coordinatorIds().map((id) => cluster.startCoordinator(id)));
    afterOutage.open();
    for (const { jobId, pids } of [within, beyond]) {
      expectOneAttempt(await cluster.client.wait(jobId), 'w1', 'whole\n');
      expect(pids()).toHaveLength(1);
    }
    expect(statesWithLossesMerged(await cluster.client.wait(short.jobId))).toEqual(['lost', 'succeeded']);
  }
});

async function workerOf(cluster: LocalCluster, jobId: string): Promise<string> {
  return until('a worker for the job', async () => (await cluster.client.get(jobId)).attempts.at(-1)?.workerId);
}

function expectOneAttempt(job: Job | undefined, workerId: string, output: string): void {
  expect(job?.state).toBe('succeeded');
  expect(
    job?.attempts.map((attempt) => ({
      workerId: attempt.workerId,
      stdout: Buffer.from(attempt.stdoutTail).toString(),
    })),
  ).toEqual([{ workerId, stdout: output }]);
}

interface GatedJob {
  readonly jobId: string;
  /** The process id of each attempt that has started. */
  readonly pids: () => number[];
}

/** Starts a job that waits for `gate.open()` and then prints `whole`. Resolves when the job's process is running. */
async function startGated(cluster: LocalCluster, name: string, gate: Gate, lostAfterMs: number): Promise<GatedJob> {
  const pidFile = join(cluster.directory, `${name}.pids`);
  const script = `echo $$ >> ${pidFile}; ${gate.waitCommand}; echo whole`;
  const { jobId } = await cluster.client.submit({ lostAfterMs, exec: { command: 'sh', args: ['-c', script] } });
  const pids = (): number[] => readFileSync(pidFile, 'utf8').split('\n').slice(0, -1).map(Number);
  await untilRunning(cluster.client, [jobId]);
  await until(`the process of ${name}`, () => pids()[0]);
  return { jobId, pids };
}
