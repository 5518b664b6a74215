import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HandlerJob, Job } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { readJsonLines } from '../harness/json-lines.js';
import { until, untilPasses } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster } from '../index.js';
import { nodeCommand } from '../worker-conformance/commands.js';
import { WorkerProcess } from '../worker-conformance/worker-process.js';
import * as patterns from './race-patterns.js';
import type { Cart, WorkLine } from './race-patterns.js';

/** The faults strike when the window has come to this child. */
const CHILD_AT_FAULTS = 'child-24';

let cluster: LocalCluster;
let command: string;
let worker: WorkerProcess | undefined;
let jobIds: Record<'stoppable' | 'lateOrder' | 'providers' | 'oneDeadline' | 'cart' | 'undoable', string>;
let windowId: string;
/** Every value of the cart that the event stream has shown. */
const shownCarts: unknown[] = [];
const watching = new AbortController();
let watchEnded: Promise<unknown> | undefined;

async function startWorker(): Promise<void> {
  const logFile = join(cluster.directory, 'logs', 'racer.log');
  // The same id tells the cluster at once that the earlier process has lost its attempts.
  worker = new WorkerProcess({ command, workerId: 'racer', addresses: cluster.addresses, logFile });
  await worker.untilRegistered(cluster.client);
}

function runsOf(work: string): WorkLine[] {
  return readJsonLines<WorkLine>(join(cluster.directory, 'trace.jsonl')).filter((line) => line.work === work);
}

async function submit(job: HandlerJob): Promise<string> {
  return (await cluster.client.submit(job)).jobId;
}

async function untilRun(work: string): Promise<WorkLine> {
  return until(`${work} to run`, () => runsOf(work)[0]);
}

async function untilDone(work: string): Promise<void> {
  await cluster.client.wait((await untilRun(work)).jobId, { timeoutMs: HANG_LIMIT_MS });
}

async function untilSuspendedAt(jobId: string, name: string): Promise<void> {
  await untilPasses(`job ${jobId} to wait at ${name}`, async () => {
    const { state, journal } = await cluster.client.get(jobId);
    expect([state, journal?.entries.at(-1)?.name]).toEqual(['waiting', name]);
  });
}

async function untilPageShows(cart: Cart): Promise<void> {
  await untilPasses('the published cart', async () => {
    expect((await cluster.client.get(jobIds.cart)).published).toEqual(cart);
  });
}

async function watchCart(onStart: () => void): Promise<void> {
  const options = { types: ['jobPublished'], signal: watching.signal, onStart };
  for await (const { published } of cluster.client.watchEvents(options)) {
    if ((published as Partial<Cart>).items !== undefined) shownCarts.push(published);
  }
}

/** Waits for a job's end, and checks that none of its recorded steps and finished calls has run again. */
async function finished(jobId: string): Promise<Job> {
  await cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
  const job = await cluster.client.get(jobId);
  for (const { name, kind, attempt, children } of job.journal?.entries ?? []) {
    const runs = runsOf(name);
    if (kind === 'step') expect(runs.filter((run) => run.attempt > attempt)).toEqual([]);
    if (kind !== 'start') continue;
    const child = await cluster.client.get(children[0]?.jobId ?? '');
    expect(runs.filter((run) => run.jobId !== child.jobId)).toEqual([]);
    // Only the kill of the worker makes a job run again.
    expect(child.attempts.slice(0, -1).filter(({ state }) => state !== 'lost')).toEqual([]);
  }
  return job;
}

async function resultOf(jobId: string): Promise<unknown> {
  const job = await finished(jobId);
  expect(job.state).toBe('succeeded');
  return JSON.parse(Buffer.from(job.attempts.at(-1)?.result ?? '').toString());
}

/** Takes every pattern to its middle. */
async function beginPatterns(): Promise<void> {
  const { client } = cluster;
  jobIds = {
    stoppable: await submit(patterns.stoppable.job()),
    lateOrder: await submit(patterns.lateOrder.job()),
    providers: await submit(patterns.providers.job()),
    oneDeadline: await submit(patterns.oneDeadline.job()),
    cart: await submit(patterns.cart.job()),
    undoable: await submit(patterns.undoable.job()),
  };
  await client.send(jobIds.cart, 'add', { work: 'apple' });
  await untilPageShows({ items: ['apple'] });
  await client.send(jobIds.cart, 'add', { work: 'pear', gate: 'faults' });
  await untilPageShows({ items: ['apple'], reserving: 'pear' });
  await untilSuspendedAt(jobIds.stoppable, 'next');
  await untilSuspendedAt(jobIds.lateOrder, 'late');
  await untilSuspendedAt(jobIds.providers, 'first');
  await untilSuspendedAt(jobIds.undoable, 'confirmation');
  await Promise.all([untilRun('sync'), untilRun('order'), untilDone('quick'), untilDone('booking')]);
  await client.signal(`${jobIds.oneDeadline}.begin`);
  windowId = await submit(patterns.slidingWindow.job());
  await untilRun(CHILD_AT_FAULTS);
}

beforeAll(async () => {
  const coordinatorArgs = ['--value-store', createWorkDirectory('synod-values-')];
  cluster = await LocalCluster.start({ coordinators: 3, agents: 0, coordinatorArgs });
  command = `${nodeCommand(join(__dirname, 'programs/racing-worker.ts'))} '${cluster.directory}'`;
  await startWorker();
  await new Promise<void>((onStart, reject) => {
    watchEnded = watchCart(onStart).catch(reject);
  });
  const leader = await cluster.leader();
  await beginPatterns();

  await Promise.all([worker?.kill(), cluster.process(leader).end('SIGKILL')]);
  await startWorker();
  await until('the interrupted step of the cart to run again', () => runsOf('pear')[1]);
  writeFileSync(join(cluster.directory, 'faults'), '');
});

afterAll(async () => {
  watching.abort();
  await Promise.all([watchEnded, worker?.kill()]);
  await cluster.stop();
});

describe('after the worker and the leader were killed in the middle', () => {
  it.concurrent('a stop message wins against running work, which is then cancelled', async () => {
    await cluster.client.send(jobIds.stoppable, 'stop', 'enough');
    expect(await resultOf(jobIds.stoppable)).toEqual({ state: 'cancelled', reason: 'enough' });
    expect(runsOf('prepare')).toHaveLength(1);
  });

  it.concurrent('a late order has caused one reminder, and goes on to its result', async () => {
    expect(await resultOf(jobIds.lateOrder)).toBe('order');
    expect(runsOf('remind')).toHaveLength(1);
  });

  it.concurrent('the first of three providers wins with a large result, and the others are cancelled', async () => {
    const losers = ['cancelled', 'cancelled'];
    expect(await resultOf(jobIds.providers)).toEqual({ winner: 'south', length: 300_000, losers });
  });

  it.concurrent('a window of four gets the result of each of 60 children once', async () => {
    const children = Array.from({ length: patterns.WINDOW_CHILDREN }, (_, index) => `child-${index}`);
    expect(((await resultOf(windowId)) as string[]).toSorted()).toEqual(children.toSorted());
    // Only the children that were in the window can have been interrupted.
    expect(children.flatMap(runsOf).length).toBeLessThanOrEqual(children.length + patterns.WINDOW_SIZE);
  });

  it.concurrent('one deadline keeps the call that has finished, and ends the others', async () => {
    const { deadlineMs, outcomes } = (await resultOf(jobIds.oneDeadline)) as { deadlineMs: number; outcomes: object };
    expect(outcomes).toEqual({ quick: 'quick', stuck: 'cancelled', slow: 'cancelled' });
    const { journal } = await cluster.client.get(jobIds.oneDeadline);
    expect(journal?.entries.find(({ name }) => name === 'open-2')?.finishedAtMs).toBeGreaterThanOrEqual(deadlineMs);
    expect(runsOf('quick')).toHaveLength(1);
  });

  it.concurrent('a page never sees a cart move backwards, and reads it after the end of its job', async () => {
    const items = ['apple', 'pear', 'plum'];
    await untilPageShows({ items: ['apple', 'pear'] });
    await cluster.client.send(jobIds.cart, 'add', { work: 'plum' });
    await untilPageShows({ items });
    await cluster.client.signal(`${jobIds.cart}.checkout`);
    expect(await finished(jobIds.cart)).toMatchObject({ state: 'succeeded', published: { items } });
    await untilPasses('the last event of the cart', () => expect(shownCarts.at(-1)).toEqual({ items }));
    const beforeAndDuring = (item: string, index: number): Cart[] => [
      { items: items.slice(0, index) },
      { items: items.slice(0, index), reserving: item },
    ];
    expect(shownCarts).toEqual([...items.flatMap(beforeAndDuring), { items }]);
    expect(runsOf('apple')).toHaveLength(1);
  });

  it.concurrent('a clean-up learns that its call has succeeded, and undoes it', async () => {
    await cluster.client.cancel(jobIds.undoable);
    expect(await finished(jobIds.undoable)).toMatchObject({
      state: 'cancelled',
      published: { booking: 'succeeded' },
      journal: { patches: { refunds: true } },
    });
    expect([runsOf('booking').length, runsOf('refund').length]).toEqual([1, 1]);
  });

  it.concurrent('a job in the mode atMostOnce can publish', async () => {
    const job = await finished(await submit(patterns.publishingOnce.job()));
    expect(job).toMatchObject({ state: 'succeeded', published: 'done' });
  });
});
