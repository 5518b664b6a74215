import { STEPPED_TIME } from '@synod/testkit';
import { TestClient } from '../testing.js';
import { collectWarnings } from '../values/warnings.spec-support.js';
import { defineHandler } from '../worker/handlers/define-handler.js';
import { UnrecoverableError } from '../worker/handlers/retries.js';
import type { Handler } from '../worker/handlers/context.js';
import { withMiddleware, type Middleware } from './attempts.js';
import { isFailure } from './outcome-errors.js';

jest.useFakeTimers(STEPPED_TIME);

const warnings = collectWarnings();
const work = defineHandler<unknown, unknown>('work', { queue: 'q' });

type Implementation = Parameters<typeof work.handler>[0];

function clientWith(middleware: Middleware[], implementation: Implementation): TestClient {
  return new TestClient({ handlers: [work.handler(implementation)], middleware });
}

function untilAborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
}

describe('middleware around attempts', () => {
  it('runs outermost first, and sees the payload and the result as values', async () => {
    const seen: unknown[] = [];
    function recording(name: string): Middleware {
      return async ({ handler, queue, labels, payload }, next) => {
        seen.push([name, handler, queue, labels, payload]);
        const result = await next();
        seen.push([name, result]);
        return result;
      };
    }
    const client = clientWith([recording('outer'), recording('inner')], () => '42');
    await expect(client.run(work.job({ id: 1 }, { labels: { a: 'b' } }))).resolves.toBe('42');
    expect(seen).toEqual([
      ['outer', 'work', 'q', { a: 'b' }, { id: 1 }],
      ['inner', 'work', 'q', { a: 'b' }, { id: 1 }],
      ['inner', '42'],
      ['outer', '42'],
    ]);
    expect(warnings).toEqual([]);
  });

  it('can replace a result, an error or the whole handler', async () => {
    const handler = jest.fn(() => Promise.reject(new Error('broken')));
    await expect(clientWith([() => 'cached'], handler).run(work.job())).resolves.toBe('cached');
    expect(handler).not.toHaveBeenCalled();
    await expect(clientWith([(_, next) => next().catch(() => 0)], handler).run(work.job())).resolves.toBe(0);
    const wrapping: Middleware = async (_, next) => [await next()];
    await expect(clientWith([wrapping], () => 1).run(work.job())).resolves.toEqual([1]);
  });

  it('leaves the handlers alone if there is none, and refuses what is no list of functions', () => {
    const handlers = new Map<string, Handler>();
    expect(withMiddleware(handlers, undefined)).toBe(handlers);
    expect(withMiddleware(handlers, [])).toBe(handlers);
    expect(() => withMiddleware(handlers, (() => 1) as never)).toThrow('middleware must be a list');
    expect(() => withMiddleware(handlers, [undefined as never])).toThrow('middleware[0] must be a function');
  });

  it.each<[string, Middleware]>([
    ['returns nothing', () => undefined],
    ['returns next itself', (_, next) => next],
  ])('fails the attempt if it %s without calling next', async (_, middleware) => {
    const running = clientWith([middleware], () => 1).run(work.job());
    await expect(running).rejects.toMatchObject({ cause: { name: 'MiddlewareError' } });
  });

  it('never runs the handler twice, and fails the attempt for a second call of next', async () => {
    const handler = jest.fn(() => 1);
    const twice: Middleware = (_, next) => next().then(next);
    await expect(clientWith([twice], handler).run(work.job())).rejects.toThrow('called next() twice');
    expect(handler).toHaveBeenCalledTimes(1);
  });

  it.each<[string, Middleware]>([
    ['ended before next() had settled', (_, next) => void next()],
    ['dropped the result', async (_, next) => void (await next())],
  ])('keeps the result and warns if it %s', async (mistake, middleware) => {
    await expect(clientWith([middleware], async () => 7).run(work.job())).resolves.toBe(7);
    expect(warnings).toEqual([expect.stringContaining(mistake)]);
  });

  it('keeps a failure and warns if it catches the error and returns nothing', async () => {
    const client = clientWith([(_, next) => next().catch(() => undefined)], () => Promise.reject(new Error('broken')));
    await expect(client.run(work.job())).rejects.toThrow('broken');
    expect(warnings).toEqual([expect.stringContaining('dropped the error')]);
  });

  it('stops a handler that it has given up on, before the attempt ends', async () => {
    let hasStopped = false;
    const impatient: Middleware = (_, next) => Promise.race([next(), Promise.reject(new Error('too slow'))]);
    const client = clientWith([impatient], ({ signal }) => untilAborted(signal).finally(() => (hasStopped = true)));
    await expect(client.run(work.job())).rejects.toThrow('too slow');
    expect(hasStopped).toBe(true);
  });

  it('can tell failures and timeouts from snoozes and cancellations, whatever the handler catches', async () => {
    const seen: string[] = [];
    const recording: Middleware = (_, next) =>
      next().catch((error: Error) => {
        seen.push(`${error.name} ${isFailure(error)}`);
        throw error;
      });
    const client = clientWith([recording], async ({ payload, attempt, snooze, signal }) => {
      if (payload === 'cancel') return untilAborted(signal);
      if (payload === 'time out') return untilAborted(signal).catch(() => 'too late');
      if (attempt === 1)
        return Promise.resolve(0)
          .then(snooze)
          .catch(() => 'ignored');
      throw new RangeError('broken');
    });
    await expect(client.run(work.job('snooze'))).rejects.toThrow('broken');
    const { jobId } = await client.submit(work.job('cancel'));
    await client.cancel(jobId);
    await client.wait(jobId);
    await expect(client.run(work.job('time out', { startToCloseTimeoutMs: 1 }))).rejects.toThrow('timedOut');
    expect(seen).toEqual(['Snoozed false', 'RangeError true', 'AttemptStopped false', 'AttemptStopped true']);
  });
});

describe('the events of attempts', () => {
  it('announce each attempt once, and a listener that throws harms nothing', async () => {
    const error = new RangeError('busy');
    const client = clientWith([], ({ attempt, snooze }) => {
      if (attempt === 1) snooze(0);
      if (attempt === 2) throw error;
      return { done: true };
    });
    const outcomes: string[] = [];
    const failed = jest.fn();
    const succeeded = jest.fn();
    client.on('finished', () => JSON.parse('{') as unknown).on('finished', ({ outcome }) => outcomes.push(outcome));
    client.on('failed', failed).on('succeeded', succeeded);
    await client.run(work.job(5, { retry: { maxAttempts: 2 } }));
    expect(outcomes).toEqual(['snoozed', 'failed', 'succeeded']);
    expect(failed.mock.calls).toMatchObject([[{ attempt: 2, error, errorType: 'RangeError', isLastTry: false }]]);
    expect(succeeded.mock.calls).toMatchObject([
      [{ jobId: 'j1', handler: 'work', payload: 5, result: { done: true } }],
    ]);
    expect(warnings).toEqual([expect.stringContaining('SYNOD_CALLBACK_FAILED')]);
  });

  it('say whether a failure is final, also after a retry that the handler has asked for', async () => {
    const client = clientWith([(_, next) => next()], ({ attempt, retry }) => {
      if (attempt === 1) retry(0, new Error('busy'));
      throw new UnrecoverableError('refused');
    });
    const failures: unknown[] = [];
    client.on('failed', ({ error, isLastTry }) => failures.push([(error as Error).message, isLastTry]));
    await expect(client.run(work.job())).rejects.toThrow('refused');
    expect(failures).toEqual([
      ['busy', false],
      ['refused', true],
    ]);
  });

  it.each(['retry', 'snooze'] as const)(
    'say that a timeout is final, though the handler then calls %s',
    async (method) => {
      const answers: unknown[] = [];
      const client = clientWith([], async (context) => {
        try {
          await untilAborted(context.signal).catch(() => context[method](0));
        } catch (error) {
          answers.push(context.willRetry(error));
        }
      });
      client.on('failed', ({ outcome, isLastTry }) => answers.push(outcome, isLastTry));
      await expect(client.run(work.job(1, { startToCloseTimeoutMs: 1 }))).rejects.toThrow('timedOut');
      expect(answers).toEqual([false, 'timedOut', true]);
    },
  );

  it('refuse a name that would never be announced', () => {
    expect(() => new TestClient().on('completed' as never, () => undefined)).toThrow('use one of succeeded');
  });
});
