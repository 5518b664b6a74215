import { setTimeout as delay } from 'node:timers/promises';
import { inherits, inspect } from 'node:util';
import { resultOf } from '../../jobs/job-result.js';
import { TestClient } from '../../testing.js';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import { defineHandler } from '../handlers/define-handler.js';

const warnings = collectWarnings();
const order = defineHandler('order');

type Run = Parameters<typeof order.handler>[0];

class PaymentError extends Error {}

class CardDeclined extends PaymentError {
  readonly response = new Map([['status', 402]]);
  readonly apiKey = 'sk_live';
  readonly #isFinal = true;

  constructor(readonly reason: string) {
    super('declined', { cause: Object.assign(new TypeError('inner'), { code: 'E_BANK' }) });
  }

  get isFinal(): boolean {
    return this.#isFinal;
  }

  isFraud(): boolean {
    return this.reason === 'fraud';
  }
}

async function finish(run: Run) {
  const client = new TestClient({ handlers: [order.handler(run)] });
  return client.wait((await client.submit(order.job())).jobId);
}

/** Returns what `decide` yields in the first run, and in the replay after a sleep. */
async function decisions(decide: Run): Promise<unknown[]> {
  const seen: unknown[] = [];
  await finish(async (context) => {
    seen.push(await decide(context));
    await context.sleep('nap', 60_000);
  });
  return seen;
}

function throwing(thrown: unknown, afterMs = 0): () => Promise<never> {
  return async () => {
    await delay(afterMs);
    throw thrown;
  };
}

describe('a replayed error', () => {
  it('has the classes, fields, getters, methods and cause of the first one', async () => {
    const seen = await decisions(({ step }) =>
      step('charge', throwing(new CardDeclined('fraud'))).catch((error: unknown) => [
        [error instanceof PaymentError, error instanceof RangeError, inspect(error).includes('declined')],
        error instanceof CardDeclined && [error.constructor.name, error.reason, error.isFinal, error.isFraud()],
        error instanceof Error && error.cause instanceof TypeError && { ...error.cause },
      ]),
    );
    const expected = [[true, false, true], ['CardDeclined', 'fraud', true, true], { code: 'E_BANK' }];
    expect(seen).toEqual([expected, expected]);
    expect(new PaymentError() instanceof CardDeclined).toBe(false);
  });

  it.each(['declined', { code: 'E_CARD', retry: [1] }])('is %j again if the step has thrown that', async (thrown) => {
    const seen = await decisions(({ step }) => step('charge', throwing(thrown)).catch((error: unknown) => error));
    expect(seen).toEqual([thrown, thrown]);
  });

  it.each(['response', 'apiKey'] as const)('fails the job if the handler reads its unstored %s', async (field) => {
    const otherBranch = jest.fn();
    const job = await finish(async ({ step, sleep }) => {
      const isKnown = await step('charge', throwing(new CardDeclined('funds'))).catch(
        (error: CardDeclined) => error[field],
      );
      if (!isKnown) await step('other', otherBranch);
      await sleep('nap', 60_000);
    });
    expect(job.attempts.at(-1)?.message).toContain(`reads \`${field}\` of the replayed error of the step "charge"`);
    expect(JSON.stringify(job)).not.toContain('sk_live');
    expect(otherBranch).not.toHaveBeenCalled();
  });

  describe('of a class without `extends Error`', () => {
    function HttpError(): void {}
    inherits(HttpError, Error);
    const httpError = (): unknown => Object.assign(Reflect.construct(HttpError, []) as object, { status: 404 });

    it('fails the job when the handler tests that class, before the handler takes a branch', async () => {
      const branch = jest.fn();
      const job = await finish(({ step }) =>
        step('get', throwing(httpError())).catch((error: unknown) => step(String(error instanceof HttpError), branch)),
      );
      expect(job.state).toBe('failed');
      expect(job.attempts.at(-1)?.message).toContain('`instanceof HttpError`');
      expect(branch).not.toHaveBeenCalled();
    });

    it('has its fields, can be logged, and leaves `instanceof` as it is for other errors and after the job', async () => {
      const thrown = httpError();
      const seen = await decisions(({ step }) =>
        step('get', throwing(thrown)).catch((error: { status: number }) => [
          error.status,
          inspect(error).includes('404'),
          httpError() instanceof HttpError,
        ]),
      );
      const expected = [404, true, true];
      expect(seen).toEqual([expected, expected]);
      expect(thrown instanceof HttpError).toBe(true);
    });
  });
});

describe('a replayed race has its first winner', () => {
  it('if the winner is a branch of several steps', async () => {
    const seen = await decisions(({ step }) => {
      const branch = step('first', () => 1).then(() => step('second', () => 'branch'));
      return Promise.race([step('slow', () => branch.then(() => 'slow')), branch]);
    });
    expect(seen).toEqual(['branch', 'branch']);
  });

  it('if the winner is an error that was stored after the loser', async () => {
    const seen = await decisions(({ step }) => {
      const failing = step('failing', throwing(new Error('declined')));
      const slow = step('slow', () => failing.catch(() => 'slow'));
      return Promise.race([slow, failing]).catch(() => slow.then(() => 'error'));
    });
    expect(seen).toEqual(['error', 'error']);
  });

  it('if the loser is a sleep that has ended since', async () => {
    const job = await finish(async ({ step, sleep }) => {
      const limit = sleep('limit', 60_000);
      const winner = await Promise.race([limit, step('work', () => 'work')]);
      await limit;
      return { winner };
    });
    expect(resultOf(job)).toEqual({ winner: 'work' });
  });
});

it.each([true, false])('a wait without await fails the job, with a step after it: %s', async (hasStep) => {
  const ship = jest.fn();
  const job = await finish(async ({ step, waitForSignal }) => {
    void waitForSignal('approve');
    if (hasStep) await step('ship', ship);
  });
  expect(job.attempts.at(-1)?.message).toContain('"approve" is not awaited');
  expect(ship).not.toHaveBeenCalled();
});

it('a handler that returns while a step still runs gets a warning', async () => {
  await finish(({ step }) => void step('mail', () => delay(1)));
  expect(warnings).toEqual([expect.stringContaining('its step "mail" still ran')]);
});

it("steps, errors and sleeps are replayed under a test's fake timers", async () => {
  jest.useFakeTimers();
  try {
    const declined = () => Promise.reject(new CardDeclined('funds'));
    const seen = await decisions(({ step }) =>
      step('charge', declined).catch((error) => error instanceof CardDeclined),
    );
    expect(seen).toEqual([true, true]);
  } finally {
    jest.useRealTimers();
  }
});
