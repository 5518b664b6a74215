import { join } from 'node:path';
import { defineHandler, type Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { readJsonLines } from '../harness/json-lines.js';
import { LocalCluster } from '../index.js';
import { nodeCommand } from '../worker-conformance/commands.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';
import { doubleHolders, handledMessages, type ConsumerLine } from './consumer-trace.js';

const range = (length: number) => Array.from({ length }, (_, index) => index);

const SENDERS = range(5);
/** How many messages each sender sends to each key around one fault. */
const NUMBERS_PER_FAULT = 5;
/** Each fault strikes when the keys have accepted this many of their 25 messages, on average. */
const SENT_BEFORE_FAULT = 7;

const consumer = defineHandler('consumer', { mode: 'oneLiveHolder', lostAfterMs: 10_000, maxLostAttempts: 20 });

/** Declares a test that sends 100 messages to each of `keyCount` keys, on a cluster of three coordinators. */
export function messageTests(keyCount: number): void {
  const keys = range(keyCount).map((index) => `account-${index}`);
  let cluster: LocalCluster;
  let traceFile: string;
  let command: string;
  const workers: WorkerProcess[] = [];
  const jobIds = new Set<string>();

  beforeAll(async () => {
    cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
    traceFile = join(cluster.directory, 'trace.jsonl');
    command = `${nodeCommand(join(__dirname, 'programs/consumer-worker.ts'))} '${traceFile}'`;
  });

  afterAll(async () => {
    await Promise.all(workers.map((worker) => worker.kill()));
    await cluster.stop();
  });

  async function startWorker(): Promise<WorkerProcess> {
    const workerId = `consumer-${workers.length}`;
    const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
    const worker = new WorkerProcess({ command, workerId, addresses: cluster.addresses, logFile });
    workers.push(worker);
    await worker.untilRegistered(cluster.client);
    return worker;
  }

  async function replaceWorker(worker: WorkerProcess): Promise<void> {
    worker.signal('SIGUSR2');
    expect(await worker.untilExited()).toBe('SIGKILL');
    await startWorker();
  }

  async function killAndRestart(coordinatorId: string): Promise<void> {
    await cluster.process(coordinatorId).end('SIGKILL');
    await cluster.startCoordinator(coordinatorId);
  }

  /** Every sender sends these numbers to every key. Only the library resends, with its own idempotency keys. */
  async function sendDuring(fault: () => Promise<void>, numbers: readonly number[]): Promise<void> {
    let sent = 0;
    const sendAll = async (sender: number, uniqueKey: string, restarts: boolean) => {
      const job = consumer.job({ uniqueKey, restarts }, { uniqueKey });
      for (const number of numbers) {
        const { jobId } = await cluster.client.send(job, 'event', { sender, number }, { deadlineMs: HANG_LIMIT_MS });
        jobIds.add(jobId);
        sent += 1;
        if (sent === SENT_BEFORE_FAULT * keyCount) await fault();
      }
    };
    await Promise.all(SENDERS.flatMap((sender) => keys.map((key, index) => sendAll(sender, key, index % 2 === 0))));
  }

  async function finishedJobs(): Promise<Job[]> {
    const jobs: Job[] = [];
    for (const jobId of jobIds) {
      const job = await cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
      jobs.push(job);
      // The loop also visits the ids that it adds.
      if (job.journal?.passedOnTo) jobIds.add(job.journal.passedOnTo);
    }
    return jobs;
  }

  it('messages are received once, in order and by one holder, while workers and leaders are killed', async () => {
    const [first, second] = await Promise.all([startWorker(), startWorker()]);
    const faults = [() => replaceWorker(first), killAndRestart, () => replaceWorker(second), killAndRestart];
    for (const [round, fault] of faults.entries()) {
      await cluster.allHealthy();
      const leader = await cluster.leader();
      const numbers = range(NUMBERS_PER_FAULT).map((offset) => round * NUMBERS_PER_FAULT + offset);
      await sendDuring(() => fault(leader), numbers);
      // Halfway, all jobs end, so that the senders compete again to create them.
      if (round === 1) await finishedJobs();
    }

    const jobs = await finishedJobs();
    expect(jobs.filter(({ state, journal }) => state !== 'succeeded' || journal?.unreadCount)).toEqual([]);
    // Half of the consumers restart until a receive finds nothing. The others return after one batch.
    expect(jobs.some(({ journal }) => journal?.restarts)).toBe(true);
    expect(jobs.some(({ journal }) => journal?.passedOnTo)).toBe(true);
    const lines = readJsonLines<ConsumerLine>(traceFile);
    const allNumbers = range(faults.length * NUMBERS_PER_FAULT);
    const expected = SENDERS.flatMap((sender) => allNumbers.map((number) => ({ sender, number })));
    expect(expected).toHaveLength(100);
    for (const key of keys) {
      // The sort is stable, so it keeps the order in which each sender's messages were handled.
      const bySender = handledMessages(lines, key).toSorted((left, right) => left.sender - right.sender);
      expect({ key, bySender }).toEqual({ key, bySender: expected });
    }
    expect(doubleHolders(lines)).toEqual([]);

    // The kills must have interrupted batches, and each of those must have been finished later.
    const stepKeys = (event: 'started' | 'ended') =>
      lines.flatMap((line) => (line.event === event ? line.stepKey : []));
    expect(stepKeys('started').length).toBeGreaterThan(stepKeys('ended').length);
    expect(new Set(stepKeys('ended'))).toEqual(new Set(stepKeys('started')));
    expect(new Set(await cluster.convergedHashes(3)).size).toBe(1);
  });
}
