import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SynodWorker, type SynodClient } from '@synod/client';
import { useSynod } from '@synod/client/bullmq';
import { Queue } from 'bullmq';
import { until, untilPasses } from '../harness/until.js';
import { LocalCluster } from '../index.js';
import { nodeCommand } from '../worker-conformance/commands.js';
import { handlerJob, NEVER_MS } from '../worker-conformance/fixture.js';
import { Relay } from '../worker-conformance/relay.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';
import { Backlog, type ReportingJob } from './backlog.js';

interface RunningWorker {
  freeze(): void;
  kill(): Promise<unknown>;
}

interface WorkerKind {
  readonly name: string;
  readonly workerId: string;
  readonly job: ReportingJob;
  readonly start: (workerId: string, addresses: readonly string[]) => Promise<RunningWorker>;
}

const REPORT_SCRIPT = 'exec 3<>/dev/tcp/127.0.0.1/$0; echo "$SYNOD_JOB_ID $SYNOD_ATTEMPT $1" >&3; read <&3';

let cluster: LocalCluster;
let client: SynodClient;
let workerCommand: string;

const KINDS: readonly WorkerKind[] = [
  {
    name: 'a TypeScript worker with default options',
    workerId: 'library',
    job: (port, text) => handlerJob('report', { port, text }),
    async start(workerId, addresses) {
      const logFile = join(cluster.directory, 'logs', `${workerId}.log`);
      const worker = new WorkerProcess({ command: workerCommand, workerId, addresses, logFile });
      await worker.untilRegistered(client);
      return { freeze: () => worker.signal('SIGSTOP'), kill: () => worker.kill() };
    },
  },
  {
    name: 'an agent',
    workerId: 'agent',
    job: (port, text) => ({
      exec: { command: 'bash', args: ['-c', REPORT_SCRIPT, String(port), text] },
      lostAfterMs: NEVER_MS,
    }),
    async start(workerId, addresses) {
      const agent = await cluster.startAgent(workerId, ['--coordinators', addresses.join()]);
      return { freeze: () => agent.kill('SIGSTOP'), kill: () => agent.end('SIGKILL') };
    },
  },
];

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 1, agents: 0, capacity: 1, agentArgs: [] });
  client = cluster.client;
  workerCommand = nodeCommand(join(__dirname, 'programs/reporting-worker.ts'));
});

afterAll(() => cluster.stop());

describe.each(KINDS)('$name that has prefetched jobs', ({ workerId, job, start }) => {
  let relay: Relay;
  const workers: RunningWorker[] = [];

  beforeAll(async () => {
    relay = await Relay.open(new Map([['c1', cluster.addressOf('c1')]]));
    workers.push(await start(workerId, relay.addresses));
  });

  afterAll(async () => {
    await Promise.all(workers.map((worker) => worker.kill()));
    relay.close();
  });

  async function withBacklog(test: (backlog: Backlog) => Promise<void>): Promise<void> {
    const backlog = new Backlog(client, relay, job);
    try {
      await test(backlog);
    } finally {
      await backlog.close();
    }
  }

  /** The cluster waits only briefly for the answer to a recall. If a stalled machine misses that time, this tries again. */
  function withAnswerInTime(test: (backlog: Backlog) => Promise<void>): Promise<void> {
    return untilPasses('a recall to be answered in time', () => withBacklog(test));
  }

  it('starts none of them after a handler has paused their queue, and later runs them in order as attempt 1', () =>
    withBacklog(async (backlog) => {
      const jobId = await backlog.interrupt(() => client.queues.pause(backlog.queue));
      await backlog.untilIdle();
      expect(backlog.laterStarts).toEqual([]);
      expect(await client.get(jobId)).toMatchObject({ state: 'ready', attempts: [] });
      await client.queues.resume(backlog.queue);
      const expected = backlog.jobIds.slice(backlog.jobIds.indexOf(jobId)).slice(0, 5);
      expect(await backlog.untilLaterStarts(5)).toMatchObject(expected.map((id) => ({ jobId: id, attempt: 1 })));
    }));

  it('keeps to a new rate limit', () =>
    withBacklog(async (backlog) => {
      await backlog.interrupt(() => client.queues.set(backlog.queue, { rate: { tokens: 1, perMs: 3_600_000 } }));
      await backlog.untilLaterStarts(1);
      await backlog.untilIdle();
      expect(backlog.laterStarts).toHaveLength(1);
    }));

  it.each(['cordoned', 'draining'] as const)('starts none of them once it is %s', (scheduling) =>
    withBacklog(async (backlog) => {
      const jobId = await backlog.interrupt(() => client.setWorkerScheduling(workerId, { scheduling }));
      await backlog.untilIdle();
      const starts = [...backlog.laterStarts];
      await client.setWorkerScheduling(workerId, { scheduling: 'active' });
      expect(starts).toEqual([]);
      expect(await backlog.untilLaterStarts(1)).toMatchObject([{ jobId, attempt: 1 }]);
    }),
  );

  it('never starts one that is cancelled, which ends without an attempt', () =>
    withBacklog(async (backlog) => {
      const jobId = await backlog.interrupt((prefetchedId) => client.cancel(prefetchedId));
      expect(await backlog.untilLaterStarts(1)).not.toMatchObject([{ jobId }]);
      expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled', attempts: [] });
    }));

  it('lets one of them be changed', () =>
    withAnswerInTime(async (backlog) => {
      const jobId = await backlog.interrupt((prefetchedId) => client.change(prefetchedId, { delayMs: NEVER_MS }));
      expect(await backlog.untilLaterStarts(1)).not.toMatchObject([{ jobId }]);
      expect((await client.get(jobId)).attempts).toEqual([]);
    }));

  it('runs the new definition of one that a duplicate has replaced', () =>
    withAnswerInTime(async (backlog) => {
      const jobId = await backlog.interrupt((prefetchedId) =>
        client.submit(
          backlog.job('new', { uniqueKey: backlog.keyOf(prefetchedId), onDuplicate: 'replace', priority: 1 }),
        ),
      );
      expect(await backlog.untilLaterStarts(1)).toEqual([{ jobId, attempt: 1, text: 'new' }]);
    }));

  it('starts an urgent job before them', () =>
    withAnswerInTime(async (backlog) => {
      const jobId = await backlog.interrupt(() => client.submit(backlog.job('urgent', { priority: 1 })));
      expect(await backlog.untilLaterStarts(2)).toMatchObject([{ text: 'urgent' }, { jobId, attempt: 1 }]);
    }));

  it('starts an urgent job before them that has become due by itself', () =>
    withAnswerInTime(async (backlog) => {
      const jobId = await backlog.interrupt(async () => {
        const urgent = await client.submit(backlog.job('urgent', { priority: 1, delayMs: 50 }));
        await until('the job to be due', async () => (await client.get(urgent.jobId)).state === 'ready' || undefined);
      });
      expect(await backlog.untilLaterStarts(2)).toMatchObject([{ text: 'urgent' }, { jobId, attempt: 1 }]);
    }));

  it('keeps them while it is frozen, and loses them without blame when it is killed', () =>
    withBacklog(async (backlog) => {
      const jobId = await backlog.interrupt(async (prefetchedId) => {
        // A report that is already on its way must not give the job back either.
        relay.drop(({ request }) => request);
        workers[0]?.freeze();
        const replacement = backlog.job('new', { uniqueKey: backlog.keyOf(prefetchedId), onDuplicate: 'replace' });
        const brief = { deadlineMs: 1_500 };
        const unanswered = { code: 'unavailable', facts: { reason: 'RECALL_UNANSWERED' } };
        // On a stalled machine, such a short call may time out before its answer arrives.
        await untilPasses('a change and a replacement to fail', async () => {
          await Promise.all([
            expect(client.change(prefetchedId, { priority: 1, ...brief })).rejects.toMatchObject(unanswered),
            expect(client.submit(replacement, brief)).rejects.toMatchObject(unanswered),
          ]);
        });
      });
      workers.push(await start(`${workerId}-spare`, cluster.addresses));
      const starts = await backlog.untilLaterStarts(5);
      expect(starts.map((it) => it.jobId)).not.toContain(jobId);

      // When the worker restarts without its attempts, the cluster declares them lost at once.
      await workers[0]?.kill();
      workers.push(await start(workerId, cluster.addresses));
      expect(await client.wait(jobId)).toMatchObject({
        state: 'succeeded',
        lostAttempts: 0,
        attempts: [{ state: 'lost', errorType: 'startUnknown' }, { state: 'succeeded' }],
      });
    }));
});

describe('a worker whose prefetched jobs are wanted back', () => {
  let relay: Relay;

  beforeEach(async () => {
    relay = await Relay.open(new Map([['c1', cluster.addressOf('c1')]]));
  });

  afterEach(() => relay.close());

  it('gives one back for its replacement while its event loop is blocked', async () => {
    const blockFile = join(cluster.directory, 'blocked');
    const worker = new WorkerProcess({
      command: `${workerCommand} '${blockFile}'`,
      workerId: 'blocked',
      addresses: relay.addresses,
      logFile: join(cluster.directory, 'logs', 'blocked.log'),
    });
    const backlog = new Backlog(client, relay, (port, text) => handlerJob('report', { port, text }));
    try {
      await worker.untilRegistered(client);
      const jobId = await backlog.interrupt(async (prefetchedId) => {
        worker.signal('SIGUSR2');
        await until('the block', () => existsSync(blockFile) || undefined);
        const uniqueKey = backlog.keyOf(prefetchedId);
        await client.submit(backlog.job('new', { uniqueKey, onDuplicate: 'replace', priority: 1 }));
        rmSync(blockFile);
      });
      expect(await backlog.untilLaterStarts(1)).toEqual([{ jobId, attempt: 1, text: 'new' }]);
      await backlog.close();
    } finally {
      await worker.kill();
    }
  });

  it.each<[string, (queue: Queue) => Promise<unknown>]>([
    ['drain', (queue) => queue.drain()],
    ['clean', (queue) => queue.clean(0, 0, 'wait')],
    ['bulk-cancel', ({ name }) => client.bulk.cancel({ filter: { queue: name, states: ['ready'] } })],
  ])('leaves none of them behind if it is lost during %s', async (name, remove) => {
    useSynod({ addresses: cluster.addresses });
    const queue = new Queue(name, { connection: {} });
    const [first] = await queue.addBulk(Array.from({ length: 200 }, () => ({ name: 'job', data: {} })));
    const handler = (await client.get(first?.id ?? '')).spec.handler?.handler ?? '';
    let prefetchedId: string | undefined;
    /** Silences the worker once a job is prefetched behind this one, so the cluster never learns of this one's end. */
    async function work({ jobId }: { readonly jobId: string }): Promise<void> {
      // This round trip leaves time for the next assignment to arrive.
      await client.get(jobId);
      const latest = relay.messages.flatMap(({ response }) => response?.assignments?.assignments ?? []).at(-1);
      if (latest?.recallable && latest.jobId !== jobId) prefetchedId ??= latest.jobId;
    }
    const options = { workerId: name, capacity: 1 };
    const silent = new SynodWorker({ ...options, addresses: relay.addresses, handlers: { [handler]: work } });
    let successor: SynodWorker | undefined;
    try {
      relay.drop(({ request }) => prefetchedId !== undefined && request);
      await silent.start();
      const jobId = await until('a job to be prefetched', () => prefetchedId);
      expect(await queue.getJobState(jobId)).toBe('waiting');
      const removal = remove(queue);
      await relay.first('the recall', ({ response }) => response?.recall);
      // A worker that restarts without its attempts loses them at once.
      successor = new SynodWorker({ ...options, addresses: cluster.addresses, handlers: { other: () => 1 } });
      await Promise.all([successor.start(), removal]);
      expect(await queue.getJobState(jobId)).toBe('unknown');
    } finally {
      await Promise.all([silent.stop({ graceMs: 0 }), successor?.stop(), queue.close()]);
    }
  });
});
