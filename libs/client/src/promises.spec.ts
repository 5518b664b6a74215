import { runInNewContext } from 'node:vm';
import { TestClient } from './testing.js';
import { defineHandler } from './worker/handlers/define-handler.js';

const RETURNED = {
  'a query that runs when it is awaited': ['({ then: (resolve) => resolve(7) })', { state: 'succeeded' }, '7'],
  'a promise of another context': ['Promise.resolve(7)', { state: 'succeeded' }, '7'],
  'one that fails': [
    'Promise.reject(new RangeError("too far"))',
    { state: 'failed', message: 'too far', errorType: 'RangeError' },
    '',
  ],
  'a query that throws': ['({ then() { throw new Error("no table") } })', { state: 'failed', message: 'no table' }, ''],
} as const;

const defined = defineHandler<undefined, unknown>('work');

it.each(Object.entries(RETURNED))('a handler that returns %s ends as that does', async (_what, [code, end, text]) => {
  const work = (): unknown => runInNewContext(code);
  for (const handlers of [{ work }, [defined.handler(work)]]) {
    const client = new TestClient({ handlers });
    const { attempts } = await client.wait((await client.submit(defined.job())).jobId);
    expect(attempts).toMatchObject([end]);
    expect(Buffer.from(attempts[0]?.result ?? []).toString()).toBe(text);
  }
});

it('bytes of another context are a result as they are', async () => {
  const client = new TestClient({ handlers: { work: (): unknown => runInNewContext('Uint8Array.of(1, 2)') } });
  const { attempts } = await client.wait((await client.submit(defined.job())).jobId);
  expect([...(attempts[0]?.result ?? [])]).toEqual([1, 2]);
});
