import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { DelayedError, FlowProducer, MetricsTime, Queue, QueueEvents, Worker } from 'bullmq';
import type { FlowJob, JobsOptions, Processor, RepeatOptions, WorkerOptions } from 'bullmq';
import { ROOT, runToEnd, untilPasses, type LocalCluster } from '../index.js';
import { documentedMessages } from './bullmq-surface.js';

/** What the tests share with the rest of their suite. */
export interface Suite {
  readonly cluster: () => LocalCluster;
  /** Returns a queue that no other test uses, with the role `operator`. */
  readonly newQueue: () => Queue;
  readonly open: <Closable extends { close(): Promise<void> }>(closable: Closable) => Closable;
  /** Returns a directory in which a program can load the client and BullMQ, and the variables that it needs. */
  readonly programs: () => Promise<{ cwd: string; env: NodeJS.ProcessEnv }>;
}

type Situation = [name: string, messages: string[], provoke: () => unknown];

const HOUR_MS = 3_600_000;
const HARMLESS = ['none: reports only', 'none: order only', 'none: timing only'];
/** These need an older release, a value store or a race, so the test only finds their texts in the source. */
const NOT_PROVOKED = [
  'counts all the dropped ones as made',
  'has expired, and reads as null',
  'had prefetched a job',
  'progress events may be missing',
  'may be missing from getMetrics',
];
const connection = {};
const fail = () => Promise.reject(new Error('broken'));
const never = () => new Promise(() => undefined);

/** Declares the tests that go through the reference's differences, and provoke the warning or refusal of each. */
export function testDifferences(suite: Suite): void {
  /** The messages of the whole suite, because a process gets each warning only once. */
  const told: string[] = [];
  let queue: Queue;

  const work = (processor: Processor | null, options: Partial<WorkerOptions> = {}) =>
    suite.open(new Worker(queue.name, processor, { connection, ...options }));
  const add = (options: JobsOptions = {}) => queue.add('job', {}, options);
  const node = (name: string, opts: JobsOptions = {}, children: FlowJob[] = []): FlowJob => ({
    name,
    queueName: name === 'unserved' ? `${queue.name}-unserved` : queue.name,
    opts,
    children,
  });
  const addFlow = (flow: FlowJob) => suite.open(new FlowProducer({ connection })).add(flow);
  const untilCounts = (counts: Record<string, number>) =>
    untilPasses('the counts', async () => expect(await queue.getJobCounts()).toMatchObject(counts));
  const configure = (settings: object) => suite.cluster().client.queues.set(queue.name, settings);

  /** Runs a program in a process of its own, and notes what it prints on standard error. */
  async function run(code: string, extraEnv: NodeJS.ProcessEnv = {}): Promise<void> {
    const { cwd, env } = await suite.programs();
    const start = `const { useSynod } = require('@synod/client/bullmq');
      const { Queue, Worker } = require('bullmq');
      const name = '${queue.name}';`;
    writeFileSync(join(cwd, 'program.cjs'), `${start}\n${code}`);
    const { status, stderr } = await runToEnd(process.execPath, ['program.cjs'], { cwd, env: { ...env, ...extraEnv } });
    expect({ status, stderr }).toMatchObject({ status: 0 });
    told.push(`warning: ${stderr}`);
  }

  /** Notes the refusal that a call must end with. */
  async function refused(call: () => unknown): Promise<void> {
    const error = await Promise.resolve()
      .then(call)
      .catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: 'SYNOD_UNSUPPORTED' });
    told.push(`refusal: ${(error as Error).message}`);
  }

  const situations: Situation[] = [
    [
      'a queue that Redis has kept apart',
      ['apart by the Redis database', 'apart by the keyPrefix', 'with both Redis servers', "doesn't show its server"],
      async () => {
        for (const other of [{ db: 1 }, { keyPrefix: 'shop:' }, { host: 'west' }, { connect: never }])
          await refused(() => new Queue(queue.name, { connection: other }));
      },
    ],
    [
      "BullMQ 5's options",
      ['option repeat', 'option utc'],
      async () => {
        await refused(() => add({ repeat: { every: HOUR_MS } } as JobsOptions));
        await refused(() => queue.upsertJobScheduler('a', { pattern: '0 9 * * *', utc: true } as RepeatOptions));
      },
    ],
    [
      'a second copy that is loaded late, and a queue that is created too early',
      ['Another copy of BullMQ is loaded', 'is still on Redis'],
      async () => {
        const installed = dirname(require.resolve('bullmq/package.json'));
        const { cwd } = await suite.programs();
        cpSync(join(installed, 'dist/cjs'), join(cwd, 'pinned/dist/cjs'), { recursive: true });
        const program = `
          const redis = require('node:net').createServer().listen(0, '127.0.0.1', () => {
            const connection = { host: '127.0.0.1', port: redis.address().port };
            const early = new Queue(name, { connection, skipWaitingForReady: true, skipVersionCheck: true });
            useSynod();
            early.add('job', {});
            setTimeout(() => require('./pinned/dist/cjs'), 100);
            process.on('warning', ({ message }) => message.includes('pinned') && setImmediate(process.exit));
          });`;
        await run(program, { NODE_PATH: dirname(installed) });
      },
    ],
    [
      'a probe that asks for the Redis client',
      ['there is no Redis client'],
      () => expect(queue.getBackend().client).toBeUndefined(),
    ],
    [
      'a worker that asks for a week of metrics',
      ['only the last 24 hours'],
      () => work(null, { metrics: { maxDataPoints: MetricsTime.ONE_WEEK } }).waitUntilReady(),
    ],
    [
      'output for a job that runs in another process',
      ['progress from outside', 'leaves the rows of an attempt'],
      async () => {
        await add({ jobId: 'busy' });
        work(never);
        await untilCounts({ active: 1 });
        await run(`
          useSynod();
          const queue = new Queue(name, { connection: {} });
          queue
            .getJob('busy')
            .then((job) => Promise.all([job.updateProgress(1), job.clearLogs()]))
            .then(() => queue.close());`);
      },
    ],
    [
      "a row for a flow's job that has never run",
      ['has no finished attempt'],
      async () => {
        const { job } = await addFlow(node('root', {}, [node('child')]));
        await refused(() => job.log('row'));
      },
    ],
    ['a read of a Redis key', ['so a Redis command with that key finds nothing'], () => queue.keys['repeat']],
    [
      "options beyond the cluster's limits",
      [
        'even if it asks for more',
        'waits for at most 366 days',
        'one worker runs at most',
        'keeps finished jobs for at most',
      ],
      () => {
        work(fail, { concurrency: 10_001 });
        return add({ attempts: 1_001, backoff: 9_000 * HOUR_MS, removeOnFail: { age: 31 * 86_400 } });
      },
    ],
    [
      'a processor that raises its attempts',
      ['the attempts that it was added with'],
      () => {
        work((job) => {
          job.opts.attempts = 2;
          return fail();
        });
        return add();
      },
    ],
    [
      'a jobId that is about to expire',
      ['will soon forget the oldest jobIds'],
      async () => {
        await configure({ keepSucceededMs: HOUR_MS });
        work(async () => undefined);
        await add({ jobId: 'once' });
      },
    ],
    [
      'a frozen worker',
      ['whatever lockDuration says', 'despite skipStalledCheck', 'Save checkpoints with updateData'],
      async () => {
        await configure({ lostAfterMs: 3_000 });
        await add();
        const frozen = run(`
          useSynod();
          const { SynodClient } = require('@synod/client');
          const freeze = async (job) => {
            await job.updateData(process.pid);
            await job.updateProgress(1);
            // A job is active as soon as it is assigned, but the warning needs a recorded start.
            const client = new SynodClient();
            while ((await client.get(job.id)).state !== 'running');
            client.close();
            process.kill(process.pid, 'SIGSTOP');
          };
          const worker = new Worker(name, freeze, { connection: {} }).on('error', () => worker.close(true));`);
        await untilCounts({ active: 1 });
        work(
          async (job) => {
            await job.updateProgress(2);
            process.kill(job.data as number, 'SIGCONT');
          },
          { skipStalledCheck: true },
        );
        await frozen;
      },
    ],
    [
      'a limiter that only one worker has',
      ['holds back all of them', "a limiter's next period"],
      async () => {
        await work(async () => undefined, { limiter: { max: 1, duration: HOUR_MS } }).waitUntilReady();
        await Promise.all([add(), add()]);
        await untilCounts({ completed: 1, waiting: 1 });
        work(async () => undefined);
        await queue.removeRateLimitKey();
      },
    ],
    [
      'rateLimit on a paused queue without a limiter',
      ['workers that have no limiter', 'also ends its rateLimit'],
      async () => {
        await queue.pause();
        await queue.rateLimit(HOUR_MS);
        await queue.resume();
      },
    ],
    [
      'obliterating a queue with a paused key',
      ['leaves the settings that only Synod has'],
      async () => {
        await configure({ maxRunningPerKey: 1 });
        await suite.cluster().client.queues.pauseKey(queue.name, 'a');
        await queue.obliterate();
      },
    ],
    [
      'a deduplication ttl that outlasts a job that can be replaced',
      ["a ttl above the job's delay"],
      () => refused(() => add({ deduplication: { id: 'b', ttl: HOUR_MS, replace: true } })),
    ],
    [
      'a job that keepLastIfActive keeps',
      ['counts from its add', "doesn't discard the job that keepLastIfActive has kept"],
      async () => {
        const deduplication = { id: 'a', keepLastIfActive: true };
        const first = await add({ deduplication });
        work(async (job, token) => {
          await add({ deduplication, delay: HOUR_MS });
          await job.moveToDelayed(Date.now() + HOUR_MS, token);
          throw new DelayedError();
        });
        await untilCounts({ delayed: 2 });
        await first.remove();
      },
    ],
    [
      "a scheduler's skipped hour, and its next run",
      ['the hour that daylight saving time skips', "doesn't start a scheduler's next run early"],
      async () => {
        await refused(() => queue.upsertJobScheduler('a', { pattern: '0,30 2 * * *', tz: 'Europe/Berlin' }));
        await queue.upsertJobScheduler('a', { pattern: '30 2 * * *', tz: 'Europe/Berlin' });
        await queue.promoteJobs();
        await queue.removeJobScheduler('a');
      },
    ],
    [
      'a flow with ids that are taken',
      ['has the jobId of another job', 'Adding new children'],
      async () => {
        await add({ jobId: 'taken' });
        await addFlow(node('root', { jobId: 'root' }, [node('child')]));
        await refused(() => addFlow(node('root', { jobId: 'root' }, [node('child')])));
        await refused(() => addFlow(node('root', {}, [node('child', { jobId: 'taken' })])));
      },
    ],
    [
      'a root that starts before its last child has ended',
      [
        'can complete before its other children',
        'a new job with its jobId waits for them',
        'that an unfinished flow needs',
      ],
      async () => {
        const children = [node('unserved'), node('bad', { continueParentOnFailure: true })];
        await addFlow(node('root', { jobId: 'root', removeOnComplete: true }, children));
        work(({ name }) => (name === 'bad' ? fail() : never()));
        await untilCounts({ failed: 1, active: 1 });
        await untilPasses('the failed child to be old enough', async () => {
          await queue.clean(0, 0, 'failed');
          expect(told.join()).toContain('that an unfinished flow needs');
        });
      },
    ],
    [
      "changes of a flow's children",
      ['also retries the parent', 'the return value of a removed child', 'keeps the earlier value'],
      async () => {
        const good = node('good', { delay: HOUR_MS });
        const { job, children = [] } = await addFlow(
          node('root', {}, [good, node('bad', { failParentOnFailure: true })]),
        );
        await children[0]?.job.changeDelay(1);
        const worker = work(({ name }) => (name === 'bad' ? fail() : Promise.resolve(name)));
        await untilCounts({ failed: 2, waiting: 0, delayed: 0, active: 0 });
        await worker.close();
        await children[0]?.job.remove();
        await job.getChildrenValues();
        await children[1]?.job.retry();
      },
    ],
    [
      'a job with long errors, a huge log row and many attempts',
      [
        'failedReason is cut',
        'stack is shortened',
        'only from its last 16 attempts',
        'log rows may be missing',
        'Log a summary instead',
      ],
      async () => {
        const { id = '' } = await add({ attempts: 17 });
        work(async (job) => {
          if (job.attemptsMade === 0) await job.log('x'.repeat(300_000));
          throw new Error('x'.repeat(5_000));
        });
        await untilCounts({ failed: 1 });
        await Promise.all([queue.getJob(id), queue.getJobLogs(id)]);
      },
    ],
    [
      'a listener for a missing event',
      ['of QueueEvents is not supported'],
      () => suite.open(new QueueEvents(queue.name, { connection })).on('duplicated', () => undefined),
    ],
  ];

  beforeAll(() => {
    jest.spyOn(process, 'emitWarning').mockImplementation((message, options) => {
      if ((options as NodeJS.EmitWarningOptions).code === 'SYNOD_BULLMQ_DIFFERS')
        told.push(`warning: ${String(message)}`);
    });
  });
  afterAll(() => jest.restoreAllMocks());

  describe("the reference's differences", () => {
    const kinds = new Map(
      documentedMessages()
        .filter((cell) => !HARMLESS.includes(cell))
        .map((cell) => {
          const [, kind, text = cell] = /^(warning|refusal): `(.+)`$/.exec(cell) ?? [];
          return [text, kind];
        }),
    );

    test('each one that changes a job names a warning or refusal that the backend has', () => {
      const provoked = situations.flatMap(([, messages]) => messages);
      expect([...kinds.keys()].sort()).toEqual([...provoked, ...NOT_PROVOKED].sort());
      const folder = join(ROOT, 'libs/client/src/bullmq');
      const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
        /(?<!spec)\.ts$/.test(file),
      );
      const source = files.map((file) => readFileSync(join(folder, file), 'utf8')).join();
      expect(NOT_PROVOKED.filter((text) => !source.includes(text))).toEqual([]);
    });

    test.each(situations)('a program is told of %s', async (_name, messages, provoke) => {
      queue = suite.newQueue();
      await provoke();
      const isTold = (text: string) =>
        told.some((line) => line.startsWith(`${kinds.get(text)}: `) && line.includes(text));
      await untilPasses('the messages', async () => expect(messages.filter((text) => !isTold(text))).toEqual([]));
    });
  });
}
