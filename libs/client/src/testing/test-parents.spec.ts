import { TestClient } from '../testing.js';
import type { JobSpec } from '../types.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { waitForSignal, workflow } from '../specs/workflow.js';

const echo = defineHandler<unknown, unknown>('echo');
const square = defineHandler<undefined, number>('square');
const collect = defineHandler<undefined, unknown>('collect');
const fail = defineHandler('fail');
const hold = defineHandler('hold');

function newClient(): TestClient {
  return new TestClient({
    handlers: [
      echo.handler(({ payload }) => payload),
      square.handler(async ({ item, arrayIndex }) => Number(item ?? arrayIndex) ** 2),
      collect.handler(({ results }) => results),
      fail.handler(() => Promise.reject(new Error('broken'))),
      hold.handler(({ signal }) => new Promise((_, reject) => (signal.onabort = () => reject(new Error('stopped'))))),
    ],
  });
}

describe('a test client with workflows and arrays', () => {
  it('runs a group, and then its callback with all results', async () => {
    const client = newClient();
    const flow = workflow({ queue: 'night', labels: { team: 'a' } })
      .step('list', echo.job({ numbers: [2, 3] }))
      .step('each', square.job(), { forEach: 'list.numbers' })
      .step('fixed', square.job(), { forEach: [4] })
      .step('array', square.job(undefined, { array: { size: 3, maxRunning: 1 } }))
      .step('callback', collect.job(), { needs: ['each', 'fixed', 'array'] });
    const { jobId } = await client.submit(flow.job());
    const results = { list: { numbers: [2, 3] }, each: [4, 9], fixed: [16], array: [0, 1, 4] };
    await expect(flow.result(client, jobId, 'callback')).resolves.toEqual(results);
    await expect(flow.result(client, jobId, 'each')).resolves.toEqual([4, 9]);
    expect(await client.wait(jobId)).toMatchObject({ state: 'succeeded', parts: { size: 5, succeeded: 5 } });
    expect((await client.get(`${jobId}.each.1`)).spec).toMatchObject({ queue: 'night', labels: { team: 'a' } });
    expect(await client.bulk.count()).toMatchObject({ total: 1 });
  });

  it.each([
    ['a list as Python prints it', "['a', 'b']", 'looks like a list but is not valid JSON'],
    ['more items than a cluster allows', Array.from({ length: 10_001 }, () => 0), 'has 10001 items'],
  ])('fails a forEach over %s', async (_, list, reason) => {
    const client = newClient();
    const flow = workflow().step('list', echo.job(list)).step('each', square.job(), { forEach: 'list' });
    const { state, parts } = await client.wait((await client.submit(flow.job())).jobId);
    expect(state).toBe('failed');
    expect(parts?.failure).toContain(reason);
  });

  it('after a failure, cancels or skips steps as a cluster does, and runs the onFailure job', async () => {
    const client = newClient();
    const flow = workflow({ onFailure: echo.job('alert', { queue: 'alerts' }) })
      .step('good', echo.job())
      .step('bad', fail.job())
      .step('callback', collect.job(), { needs: ['good', 'bad'] })
      .step('rescue', echo.job(), { needs: { bad: 'failed' } })
      .step('unneeded', echo.job(), { needs: { good: 'failed' } });
    const { state, parts } = await client.wait((await client.submit(flow.job())).jobId);
    expect([state, parts?.failure]).toEqual(['failed', 'step bad failed: broken']);
    expect(parts?.steps.map((step) => step.state)).toEqual([
      'succeeded',
      'failed',
      'cancelled',
      'succeeded',
      'skipped',
    ]);
    expect(await client.bulk.count({ queue: 'alerts' })).toMatchObject({ total: 1 });
  });

  it('goes on after allowed failures, and tells later steps which items failed', async () => {
    const picky = defineHandler<undefined, string>('picky');
    const client = new TestClient({
      handlers: [
        picky.handler(({ item = '' }) => (item === 'dead' ? Promise.reject(new Error('gone')) : item.toUpperCase())),
        collect.handler(({ results }) => results),
        fail.handler(() => Promise.reject(new Error('broken'))),
      ],
    });
    const flow = workflow({ onFailure: collect.job(undefined, { queue: 'alerts' }) })
      .step('fetch', picky.job(), { forEach: ['a', 'dead'], allowFailure: true })
      .step('parse', picky.job(), { forEach: 'fetch' })
      .step('extra', fail.job(), { allowFailure: true })
      .step('branch', collect.job(), { needs: { extra: 'ran' } })
      .step('report', collect.job(), { needs: ['parse', 'extra'] });
    const { jobId } = await client.submit(flow.job());
    const { state, parts } = await client.wait(jobId);
    expect([state, parts?.allowedFailures]).toEqual(['succeeded', 2]);
    expect(parts?.steps.map((step) => step.state)).toEqual([
      'succeeded',
      'succeeded',
      'failed',
      'skipped',
      'succeeded',
    ]);
    await expect(flow.result(client, jobId, 'fetch')).resolves.toEqual(['A', null]);
    await expect(flow.result(client, jobId, 'parse')).resolves.toEqual(['A']);
    const results = (await flow.result(client, jobId, 'report')) as Record<string, unknown>;
    expect(flow.resultsIn({ results })).toMatchObject({ fetch: ['A', null], parse: ['A'] });
    expect(flow.outcomesIn({ results }, 'fetch')).toEqual([
      { index: 0, item: 'a', state: 'succeeded' },
      { index: 1, item: 'dead', state: 'failed' },
    ]);
    expect(await client.bulk.count({ queue: 'alerts' })).toMatchObject({ total: 0 });
  });

  it.each([
    [0, 'succeeded'],
    [2, 'failed'],
  ])('with maxFailed %i, a workflow whose items all fail although they may has %s', async (maxFailed, state) => {
    const client = newClient();
    const flow = workflow().step('all', fail.job(undefined, { array: { size: 2, maxFailed } }), { allowFailure: true });
    const job = await client.wait((await client.submit(flow.job())).jobId);
    expect([job.state, job.parts?.steps[0]?.state]).toEqual([state, 'failed']);
  });

  it('fails a step whose forEach names a missing field, and passes one with an empty list', async () => {
    const client = newClient();
    const flow = workflow()
      .step('list', echo.job({ none: [] }))
      .step('empty', square.job(), { forEach: 'list.none' })
      .step('typo', square.job(), { forEach: 'list.nnoe' });
    const { parts } = await client.wait((await client.submit(flow.job())).jobId);
    expect(parts?.steps.map((step) => step.state)).toEqual(['succeeded', 'succeeded', 'failed']);
  });

  it('reads the items of forEach as a cluster does, with numbers as written and the length of a list', async () => {
    const item = defineHandler<undefined, string | undefined>('item');
    const client = new TestClient({
      handlers: [echo.handler(({ payload }) => payload), item.handler((context) => context.item)],
    });
    const flow = workflow()
      .step('list', echo.job({ body: '[12345678901234567890, 1.50]', rows: ['a', 'b', 'c'] }))
      .step('numbers', item.job(), { forEach: 'list.body' })
      .step('size', item.job(), { forEach: 'list.rows.length' });
    const { jobId } = await client.submit(flow.job());
    await expect(flow.result(client, jobId, 'numbers')).resolves.toEqual(['12345678901234567890', '1.50']);
    await expect(flow.result(client, jobId, 'size')).resolves.toEqual(['3']);
  });

  const first = workflow().step('a', echo.job());
  it.each<[string, JobSpec, string]>([
    ['a condition', first.step('b', echo.job(), { when: 'a == 1' }).job(), 'unimplemented'],
    ['a command', first.step('b', { exec: { command: 'true' } }).job(), 'unimplemented'],
    ['an approval', first.step('b', waitForSignal()).job(), 'unimplemented'],
    ['a broadcast', echo.job(1, { broadcast: true }), 'unimplemented'],
  ])('refuses %s at once', async (_, spec, code) => {
    await expect(newClient().submit(spec)).rejects.toMatchObject({ code });
  });

  it('refuses a nested workflow at once, and names its step', async () => {
    const submitted = newClient().submit(first.step('b', first).job());
    await expect(submitted).rejects.toMatchObject({ code: 'unimplemented' });
    await expect(submitted).rejects.toThrow('the step b, which is a nested workflow');
  });
});
