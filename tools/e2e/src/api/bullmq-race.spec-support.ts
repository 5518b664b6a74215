import { join } from 'node:path';
import { useSynod } from '@synod/client/bullmq';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { Queue } from 'bullmq';
import { until, type LocalCluster } from '../index.js';
import { nodeCommand } from '../worker-conformance/commands.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';

const QUEUE = 'bullmq-race';
const CLIENTS = 4;
const BULK_JOBS = 20;

export interface RaceSize {
  /** Each round kills one leader and one worker. */
  readonly rounds: number;
  readonly idsPerRound: number;
  /** How many calls each client has under way. */
  readonly callsPerClient: number;
}

/** Races `add` and `addBulk` for each `jobId` while leaders and workers die, and expects one completed job for each. */
export async function expectOneJobForEachId(
  cluster: LocalCluster,
  { rounds, idsPerRound, callsPerClient }: RaceSize,
): Promise<void> {
  const addresses = cluster.coordinatorIds().map((id) => cluster.addressOf(id));
  const ids = Array.from({ length: rounds * idsPerRound }, (_, index) => `job-${index}`);
  const program = nodeCommand(join(__dirname, 'programs/bullmq-worker.ts'), ['bullmq']);
  const workers: WorkerProcess[] = [];

  function startWorker(fatalJob = Infinity): WorkerProcess {
    const workerId = `bullmq-${workers.length}`;
    const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
    const worker = new WorkerProcess({ command: `${program} ${QUEUE} ${fatalJob}`, workerId, addresses, logFile });
    workers.push(worker);
    return worker;
  }

  await cluster.client.queues.set(QUEUE, { lostAfterMs: 3_000 });
  const reader = openQueue(addresses);
  const clients = Array.from({ length: CLIENTS }, () => openQueue(addresses));
  const callers = Array.from({ length: callsPerClient }, () => clients).flat();
  try {
    for (let round = 0; round < rounds; round += 1) {
      const worker = startWorker(Math.ceil(0.75 * idsPerRound));
      await raceThroughFailover(cluster, callers, ids.slice(round * idsPerRound, (round + 1) * idsPerRound));
      expect(await worker.untilExited()).toBe('SIGKILL');
    }
    startWorker();
    await until('all jobs to finish', async () => {
      return (await reader.getJobCountByTypes('completed', 'failed')) >= ids.length || undefined;
    });
    // The ids of finished jobs are still taken.
    await addBulk(reader, ids);
    await expectAllCompleted(cluster, reader, ids, workers.map(({ output }) => output).join(''));
    expect(await cluster.client.bulk.count({ queue: QUEUE })).toMatchObject({ total: ids.length });
  } finally {
    await Promise.all(workers.map((worker) => worker.kill()));
    await Promise.all([reader, ...clients].map((queue) => queue.close()));
  }
}

/** Each call of `useSynod` has its own client, so the queues race as those of separate processes would. */
function openQueue(addresses: readonly string[]): Queue {
  useSynod({ addresses, deadlineMs: HANG_LIMIT_MS });
  return new Queue(QUEUE, { connection: {} });
}

function addBulk(queue: Queue, ids: readonly string[]): Promise<unknown> {
  return queue.addBulk(ids.map((jobId) => ({ name: 'addBulk', data: {}, opts: { jobId } })));
}

async function raceThroughFailover(
  cluster: LocalCluster,
  callers: readonly Queue[],
  ids: readonly string[],
): Promise<void> {
  await cluster.allHealthy();
  const calls: ((queue: Queue) => Promise<unknown>)[] = [];
  for (const [index, jobId] of ids.entries()) {
    // A bulk starts amid the single calls for its ids, so that both kinds of call create jobs.
    const first = index - BULK_JOBS / 2;
    if (first % BULK_JOBS === 0) calls.push((queue) => addBulk(queue, ids.slice(first, first + BULK_JOBS)));
    calls.push((queue) => queue.add('add', {}, { jobId }));
  }
  calls.splice(calls.length / 3, 0, async () => {
    const leader = await cluster.leader();
    await cluster.process(leader).end('SIGKILL');
    await cluster.startCoordinator(leader);
  });
  // The callers share one iterator, so each call is made once.
  const remaining = calls.values();
  await Promise.all(
    callers.map(async (queue) => {
      for (const call of remaining) await call(queue);
    }),
  );
}

async function expectAllCompleted(
  cluster: LocalCluster,
  queue: Queue,
  ids: readonly string[],
  workersOutput: string,
): Promise<void> {
  expect(await queue.getJobCounts()).toMatchObject({ completed: ids.length, failed: 0, waiting: 0, active: 0 });
  const jobs = await queue.getCompleted();
  expect(jobs.map(({ id = '' }) => id).sort()).toEqual(ids.toSorted());

  const starts: string[] = workersOutput.match(/(?<=^started ).*/gm) ?? [];
  expect([...new Set(starts)].sort()).toEqual(ids.toSorted());
  // A job starts again only after a stall, or if a lost worker had prefetched it.
  const stalled = new Set(jobs.filter(({ stalledCounter }) => stalledCounter > 0).map(({ id }) => id));
  expect(repeated(starts)).not.toEqual([]);
  for (const id of repeated(starts).filter((it) => !stalled.has(it))) {
    expect(await errorTypesOf(cluster, id)).toContain('startUnknown');
  }
  expect(repeated(workersOutput.match(/^completed .*/gm) ?? [])).toEqual([]);
}

async function errorTypesOf({ client }: LocalCluster, id: string): Promise<string[]> {
  const errorTypes: string[] = [];
  for await (const { attempts } of client.list({ queue: QUEUE, uniqueKey: `id:${id}` })) {
    errorTypes.push(...attempts.map(({ errorType }) => errorType));
  }
  return errorTypes;
}

function repeated(values: readonly string[]): string[] {
  return values.toSorted().filter((value, index, sorted) => value === sorted[index - 1]);
}
