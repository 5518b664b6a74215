import { once } from 'node:events';
import { defineHandler, SynodWorker, workflow } from '@synod/client';
import type { HandlerContext, JobOptions, SynodWorkerOptions } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { LocalCluster } from '../harness/cluster.js';
import { until, untilPasses } from '../harness/until.js';

let cluster: LocalCluster;
const workers: SynodWorker[] = [];

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 3, agents: 0 });
  await cluster.allHealthy();
});

afterAll(async () => {
  await Promise.all(workers.map((worker) => worker.stop({ graceMs: 0 })));
  await cluster.stop();
});

async function startWorker(options: SynodWorkerOptions): Promise<string> {
  const worker = new SynodWorker({ addresses: cluster.addresses, ...options });
  workers.push(worker);
  await worker.start();
  return worker.workerId;
}

/** Returns the key=value pairs that a suggested remedy passes to `flag`. */
function flagIn(remedy: string, flag: string): [string, string][] {
  const pairs = new RegExp(`${flag} (\\S+)`).exec(remedy)?.[1]?.split(',') ?? [];
  return pairs.map((pair) => pair.split('=') as [string, string]);
}

function workerOf(remedy: string): Pick<SynodWorkerOptions, 'labels' | 'resources'> {
  const amounts = flagIn(remedy, '--resources').map(
    ([name, text]) => [name, parseFloat(text) * (text.endsWith('Mi') ? 2 ** 20 : 1)] as const,
  );
  return { labels: Object.fromEntries(flagIn(remedy, '--labels')), resources: Object.fromEntries(amounts) };
}

describe('a job starts after the change that explain names', () => {
  const reasons: readonly (readonly [need: string, options: JobOptions])[] = [
    ...['os = linux', 'os != windows', 'zone in (a, b)', 'ssd exists', 'driver > 1.10'].map(
      (text) => [text, { constraints: [text] }] as const,
    ),
    ['cpu=2.5', { resources: { cpu: 2.5 } }],
    ['memory=2048Mi', { resources: { memory: 2 ** 31 } }],
    ['gpu=1', { resources: { gpu: 1 } }],
  ];

  it.each(reasons)('%s, which is refused unless it is to wait', async (need, options) => {
    const { client } = cluster;
    const handler = `h${workers.length}`;
    const handlers = { [handler]: () => undefined };
    await startWorker({
      handlers,
      labels: { os: 'windows', zone: 'c', driver: '1.9' },
      resources: { cpu: 2, memory: 2 ** 30 },
    });
    const spec = { handler: { handler }, ...options };
    await expect(client.submit(spec)).rejects.toThrow(`${need} rejects`);
    expect(await client.plan([spec])).toMatchObject([{ outcome: 'refused' }]);
    const { jobId } = await client.submit({ ...spec, waitForWorker: true });
    const { hindrances, workers: search } = await client.explain(jobId);
    expect(search?.rejections.map((it) => it.need)).toContain(need);
    const workerId = await startWorker({ handlers, ...workerOf(hindrances[0]?.remedy ?? '') });
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded', attempts: [{ workerId }] });
    expect((await client.explain(jobId)).choice).toEqual({
      policy: 'leastLoaded',
      candidates: 1,
      scores: [{ workerId, loadPercent: 10 }],
    });
    expect(await client.plan([spec])).toMatchObject([{ outcome: 'starts' }]);
  });

  it('a licence that is taken; a step that it needs; the limit of its array', async () => {
    const { client } = cluster;
    // The handler throws on abort, because a handler that returns counts as succeeded even if it was cancelled.
    const handlers = {
      hold: ({ signal }: HandlerContext) => once(signal, 'abort').then(() => signal.throwIfAborted()),
    };
    await startWorker({ handlers, resources: { licence: 1 } });
    const hold = { handler: { handler: 'hold' }, resources: { licence: 1 } };
    const flow = workflow()
      .step('a', { ...hold, array: { size: 3, maxRunning: 2 } })
      .step('b', hold, { needs: { a: 'finished' } });
    const { jobId } = await client.submit(flow.job());
    const runs = (part: string) =>
      until(`${part} runs`, async () => (await client.get(`${jobId}.${part}`)).state === 'running' || undefined);
    await runs('a.0');
    const held = await Promise.all(
      ['a.1', 'a.2', 'b'].map(async (part) => (await client.explain(`${jobId}.${part}`)).hindrances[0]),
    );
    expect(held.map((it) => it?.code)).toEqual(['resourcesTaken', 'arrayFull', 'needs']);
    await startWorker({ handlers, ...workerOf(held[0]?.remedy ?? '') });
    await runs('a.1');
    await client.cancel(`${jobId}.a.0`);
    await runs('a.2');
    await client.cancel(`${jobId}.a`);
    await runs('b');
    await client.cancel(jobId);
    expect(await client.wait(jobId)).toMatchObject({ state: 'cancelled' });
  });
});

it('handlers get results and items, and the compiler knows them', async () => {
  const find = defineHandler<undefined, { files: string[]; rows: number }>('find');
  const measure = defineHandler<undefined, number>('measure');
  const sum = defineHandler<undefined, number>('sum');
  const flow = workflow()
    .step('find', find.job())
    .step('sizes', measure.job(), { forEach: 'find.files' })
    .step('sum', sum.job(), { needs: ['sizes'], when: 'find.rows > 0' });
  // @ts-expect-error -- the workflow has no step named `size`
  flow.step('x', sum.job(), { needs: ['size'] });
  // @ts-expect-error -- the result of the step `find` has no field `lines`
  flow.step('x', sum.job(), { when: 'find.lines > 0' });
  // @ts-expect-error -- `forEach` needs a list, but `find.rows` is a number
  flow.step('x', sum.job(), { forEach: 'find.rows' });
  await startWorker({
    handlers: [
      find.handler(() => ({ files: ['a', 'bcd'], rows: 2 })),
      measure.handler((context) => (context.item?.length ?? 0) * (flow.resultsIn(context).find?.rows ?? 0)),
      sum.handler((context) => flow.resultsIn(context).sizes?.reduce((left, right) => left + right) ?? 0),
    ],
  });
  const { jobId } = await cluster.client.submit(flow.job());
  const total: number | undefined = await flow.result(cluster.client, jobId, 'sum');
  expect(total).toBe(8);
});

it('a nested workflow gets its parameters, and its typed result reaches later steps and the client', async () => {
  const { client } = cluster;
  const list = defineHandler<undefined, { name: string }[]>('nested.list');
  const load = defineHandler<undefined, string>('nested.load');
  const report = defineHandler<undefined, unknown>('nested.report');
  const region = workflow({ params: [{ name: 'region' }, { name: 'mode', default: 'quick' }] })
    .step('load', load.job())
    .step('parts', load.job(), { forEach: [1, 2] })
    .step('europe', load.job(), { when: 'params.region == eu' });
  const flow = workflow()
    .step('list', list.job())
    .step('each', region, {
      forEach: 'list',
      with: { region: 'item.name', mode: { value: 'full' } },
      result: 'load',
      maxRunning: 1,
    })
    .step('gaps', region, { forEach: ['eu', 'us'], with: { region: 'item' }, result: 'europe' })
    .step('parts', region, { with: { region: 'each.length' }, result: 'parts' })
    .step('skipped', region, { with: { region: { value: 'us' } }, result: 'europe' })
    .step('none', region, { with: { region: { value: 'us' } } })
    .step('report', report.job(), { needs: ['each', 'gaps', 'parts', 'skipped', 'none'] });
  const outermostIds = new Set<string | undefined>();
  await startWorker({
    middleware: [
      ({ handler, outermostId }, next) => {
        if (handler === 'nested.load') outermostIds.add(outermostId);
        return next();
      },
    ],
    handlers: [
      list.handler(() => [{ name: 'eu' }, { name: 'us' }]),
      load.handler(({ params }) => `${params['region']} ${params['mode']}`),
      report.handler((context) => flow.resultsIn(context)),
    ],
  });
  const { jobId } = await client.submit(flow.job());
  const expected = {
    list: [{ name: 'eu' }, { name: 'us' }],
    each: ['eu full', 'us full'],
    gaps: ['eu quick', null],
    parts: ['2 quick', '2 quick'],
    skipped: undefined,
    none: undefined,
  };
  expect(await flow.result(client, jobId, 'report')).toEqual(expected);
  for (const name of ['each', 'gaps', 'parts', 'skipped', 'none'] as const) {
    expect([name, await flow.result(client, jobId, name)]).toEqual([name, expected[name]]);
  }
  expect(await region.result(client, `${jobId}.each.1`, 'load')).toBe('us full');
  expect(outermostIds).toEqual(new Set([jobId]));

  await client.wait(jobId);
  await client.retry(`${jobId}.each.1.load`);
  const { state, spec } = await client.wait(jobId);
  expect([state, await flow.result(client, jobId, 'each')]).toEqual(['succeeded', expected.each]);
  const copy = await client.submit(spec);
  expect(await flow.result(client, copy.jobId, 'report')).toEqual(expected);
});

it('a handler gets the results of earlier steps with all their digits', async () => {
  const produced = '{"id": 1234567890123456789, "version": 3.10}';
  const received: unknown[] = [];
  await startWorker({
    handlers: {
      produce: () => produced,
      consume: ({ resultTexts, item }: HandlerContext) => void received.push(resultTexts['a'], item),
    },
  });
  const flow = workflow()
    .step('a', { handler: { handler: 'produce' } })
    .step('b', { handler: { handler: 'consume' } }, { forEach: 'a.id', when: 'a.version == "3.10" and a.id > 0' });
  await cluster.client.wait((await cluster.client.submit(flow.job())).jobId);
  expect(received).toEqual([produced, '1234567890123456789']);
});

it('an array whose leader is killed in the middle runs each index once; a retry runs the failed ones', async () => {
  const { client } = cluster;
  const runs = new Uint8Array(12_000);
  const leader = cluster.pids().get(await cluster.leader()) as number;
  const count = ({ arrayIndex: index = 0 }: HandlerContext): void => {
    runs[index] = (runs[index] ?? 0) + 1;
    if (index === 6_000) process.kill(leader, 'SIGKILL');
    if ([17, 4_095, 4_096].includes(index) && runs[index] === 1) throw new Error('not yet');
  };
  await startWorker({ handlers: { count }, capacity: 500 });
  const { jobId } = await client.submit({
    handler: { handler: 'count' },
    array: runs.length,
    lostAfterMs: HANG_LIMIT_MS,
  });
  expect(await client.wait(jobId)).toMatchObject({
    state: 'failed',
    parts: { succeeded: 11_997, failedIndexes: '17,4095-4096' },
  });
  expect(new Set(runs)).toEqual(new Set([1]));
  expect(await client.get(`${jobId}.17`)).toMatchObject({ state: 'failed', attempts: [{ message: 'not yet' }] });
  await client.retry(jobId);
  expect([await client.wait(jobId), await client.get(`${jobId}.17`)]).toMatchObject([
    { state: 'succeeded' },
    { state: 'succeeded' },
  ]);
  expect([...runs.keys()].filter((index) => runs[index] !== 1)).toEqual([17, 4_095, 4_096]);
});

it('handlers that wait for jobs of their own worker finish, also with more of them in the queue', async () => {
  const { client } = cluster;
  const page = defineHandler<undefined, number>('page');
  const book = defineHandler<undefined, string>('book');
  const pages = workflow()
    .step('pages', page.job(undefined, { array: 2 }))
    .job();
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const workerId = await startWorker({
    capacity: 1,
    handlers: [
      page.handler(() => 1),
      book.handler(async () => (await client.wait((await client.submit(pages)).jobId)).state),
    ],
  });
  expect(await Promise.all([client.run(book.job()), client.run(book.job())])).toEqual(['succeeded', 'succeeded']);
  expect(emitWarning).toHaveBeenCalledWith(expect.stringContaining('jobs of page beyond'), expect.anything());
  emitWarning.mockRestore();
  await untilPasses('the worker to return to its capacity', async () => {
    expect(await client.worker(workerId)).toMatchObject({ capacity: 1, handlers: ['book', 'page'] });
  });
});
