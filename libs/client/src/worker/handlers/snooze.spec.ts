import { STEPPED_TIME } from '@synod/testkit';
import { TestClient } from '../../testing.js';
import type { JobOptions } from '../../index.js';
import type { HandlerContext } from './context.js';
import { defineHandler } from './define-handler.js';

jest.useFakeTimers(STEPPED_TIME);

type Run = (context: Pick<HandlerContext, 'snooze' | 'attempt'>) => unknown;
const poll = defineHandler('poll');

async function finished(run: Run, options?: JobOptions) {
  const client = new TestClient({ handlers: [poll.handler(run)] });
  return client.wait((await client.submit(poll.job({}, options))).jobId);
}

const firstAttempt = (run: Run) => finished((context) => (context.attempt === 1 ? run(context) : 'done'));

describe('context.snooze', () => {
  it.each<[string, Run]>([
    ['is returned', ({ snooze }) => snooze(500)],
    ['is called in an async function', async ({ snooze }) => snooze(500)],
    [
      'is caught and ignored',
      ({ snooze }) =>
        Promise.resolve(500)
          .then(snooze)
          .catch(() => 'ignored'),
    ],
    [
      'is caught and replaced',
      ({ snooze }) =>
        Promise.resolve(500)
          .then(snooze)
          .catch(() => Promise.reject(new Error('other'))),
    ],
    [
      'is caught and called again',
      ({ snooze }) =>
        Promise.resolve(500)
          .then(snooze)
          .catch(() => snooze(9)),
    ],
  ])('snoozes when it %s', async (_, run) => {
    expect(await firstAttempt(run)).toMatchObject({
      snoozedAttempts: 1,
      attempts: [{ state: 'snoozed', snoozeMs: 500, errorType: '' }, { state: 'succeeded' }],
    });
  });

  it('leaves the handler at once, so it needs no keyword before it', async () => {
    const later = jest.fn();
    await firstAttempt(({ snooze }) => {
      snooze(500);
      later();
    });
    expect(later).not.toHaveBeenCalled();
  });

  it.each([
    [0.2, 1],
    [0, 0],
    [-5, 0],
  ])('takes %d for %d ms', async (given, snoozeMs) => {
    expect((await firstAttempt(({ snooze }) => snooze(given))).attempts[0]).toMatchObject({
      state: 'snoozed',
      snoozeMs,
    });
  });

  it.each([NaN, Infinity, 1_800_000_000_000, '5s', undefined])('fails the attempt if it is given %s', async (given) => {
    const { attempts } = await firstAttempt(({ snooze }) => snooze(given as number));
    expect(attempts).toMatchObject([{ state: 'failed', errorType: 'RangeError' }]);
  });

  it('uses no try', async () => {
    const run: Run = ({ attempt, snooze }) => (attempt < 3 ? snooze(1) : Promise.reject(new Error('broken')));
    const { attempts } = await finished(run, { retry: { maxAttempts: 2 } });
    expect(attempts.map(({ state }) => state)).toEqual(['snoozed', 'snoozed', 'failed', 'failed']);
  });

  it('fails an atMostOnce job', async () => {
    const { attempts } = await finished(({ snooze }) => snooze(1), { mode: 'atMostOnce' });
    expect(attempts).toMatchObject([{ state: 'failed', errorType: 'SnoozeRefused' }]);
  });

  it('does not repeat forever in a test client', async () => {
    expect(await finished(({ snooze }) => snooze(1))).toMatchObject({ state: 'failed', snoozedAttempts: 100 });
  });

  it('gives way to a cancellation', async () => {
    const handler = poll.handler(async ({ jobId, snooze }) => {
      await client.cancel(jobId);
      snooze(1);
    });
    const client: TestClient = new TestClient({ handlers: [handler] });
    const { jobId } = await client.submit(poll.job({}));
    expect((await client.wait(jobId)).attempts).toMatchObject([{ state: 'cancelled' }]);
  });
});
