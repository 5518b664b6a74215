import { STEPPED_TIME } from '@synod/testkit';
import { TestClient } from '../../testing.js';
import type { JobOptions } from '../../index.js';
import type { HandlerContext, RetryMethods } from './context.js';
import { defineHandler } from './define-handler.js';
import { Retry, UnrecoverableError } from './retries.js';

jest.useFakeTimers(STEPPED_TIME);

type Run = (context: RetryMethods & Pick<HandlerContext, 'snooze'>) => unknown;
const send = defineHandler('send');
const BUSY = new TypeError('busy');

class Declined extends UnrecoverableError {}

async function finished(run: Run, options?: JobOptions) {
  const client = new TestClient({ handlers: [send.handler(run)] });
  return client.wait((await client.submit(send.job({}, options))).jobId);
}

describe('context.retry', () => {
  it.each<[string, JobOptions, number]>([
    ['with a policy', { retry: { maxAttempts: 2 } }, 2],
    ['without a policy', {}, 4],
    ['whose policy lists the error', { retry: { maxAttempts: 3, notRetriedErrors: ['TypeError'] } }, 3],
  ])('uses up the tries of a job %s, which then fails with the original error', async (_, options, tries) => {
    const { state, attempts } = await finished(({ retry }) => retry(500, BUSY), options);
    expect(state).toBe('failed');
    expect(attempts).toMatchObject(Array(tries).fill({ state: 'failed', errorType: 'TypeError', message: 'busy' }));
  });

  it('throws Retry while a try is left, and then the error, which the handler may catch', async () => {
    const thrown: unknown[] = [];
    const run: Run = ({ retry }) => {
      try {
        retry(500, BUSY);
      } catch (error) {
        thrown.push(error);
      }
    };
    const { attempts } = await finished(run, { retry: { maxAttempts: 2 } });
    expect(attempts.map(({ state }) => state)).toEqual(['failed', 'succeeded']);
    expect(thrown).toEqual([expect.any(Retry), BUSY]);
  });

  it('ends with RetryRefused if it is given no error', async () => {
    const { attempts } = await finished(({ retry }) => retry(), { retry: { maxAttempts: 2 } });
    expect(attempts.map(({ errorType }) => errorType)).toEqual(['Retry', 'RetryRefused']);
  });

  it('fails an atMostOnce job, and says why', async () => {
    const { attempts } = await finished(({ retry }) => retry(1, BUSY), { mode: 'atMostOnce' });
    expect(attempts).toMatchObject([{ errorType: 'TypeError' }]);
    expect(attempts[0]?.message).toContain('atMostOnce');
  });

  it.each([NaN, 1_800_000_000_000, BUSY])('fails the attempt if its delay is %s', async (given) => {
    const { attempts } = await finished(({ retry }) => retry(given as number));
    expect(attempts).toMatchObject([{ state: 'failed', errorType: 'RangeError' }]);
  });
});

it('a subclass of UnrecoverableError fails its job at once', async () => {
  const { attempts } = await finished(() => Promise.reject(new Declined('no')), { retry: { maxAttempts: 5 } });
  expect(attempts).toMatchObject([{ state: 'failed', errorType: 'Declined' }]);
});

it('context.willRetry tells a failure that is retried from a final one', async () => {
  const answers: boolean[][] = [];
  const run: Run = ({ willRetry }) => {
    answers.push([BUSY, new RangeError('listed'), new Declined()].map((error) => willRetry(error)));
    throw BUSY;
  };
  await finished(run, { retry: { maxAttempts: 2, notRetriedErrors: ['RangeError'] } });
  expect(answers).toEqual([
    [true, false, false],
    [false, false, false],
  ]);
});
