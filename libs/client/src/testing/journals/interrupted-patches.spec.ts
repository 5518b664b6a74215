import type { Context } from '../../worker/durable/bench.spec-support.js';
import type { DurableStepOptions } from '../../worker/durable/methods.js';
import { clientOf, program } from '../../worker/durable/programs.spec-support.js';
import { collectWarnings } from '../../values/warnings.spec-support.js';

collectWarnings();

type Code = 'old' | 'new';
type Ending = 'times out' | 'is cancelled and retried';

const TIMEOUT_MS = 60_000;

beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'queueMicrotask'] });
});
afterEach(() => jest.useRealTimers());

/** Reserves and charges. The new code replaces the step `charge` behind a patch. */
async function order({ step, patched }: Context, code: Code, reach: (point: string) => unknown): Promise<void> {
  await step('reserve', () => reach('reserve'));
  await reach('before the patch');
  const charge = code === 'new' && (await patched('tax')) ? 'charge with tax' : 'charge';
  await reach('after the patch');
  await step(charge, () => reach(charge));
  await reach('before the return');
}

/** The second attempt has the other code, and all later attempts have the new code. Returns the steps that charged. */
async function chargesAfter(ending: Ending, firstCode: Code, endsAt: string): Promise<string[]> {
  const points = new Set<string>();
  const client = clientOf((context) => {
    const { attempt, jobId, signal } = context;
    const code = attempt === (firstCode === 'old' ? 1 : 2) ? 'old' : 'new';
    return order(context as Context, code, async (point) => {
      points.add(point);
      if (attempt > 1 || !point.startsWith(endsAt)) return;
      const aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
      if (ending === 'times out') setImmediate(() => jest.advanceTimersByTime(TIMEOUT_MS));
      else void client.cancel(jobId);
      await aborted;
      signal.throwIfAborted();
    });
  });
  const limits = ending === 'times out' ? { startToCloseTimeoutMs: TIMEOUT_MS } : {};
  const { jobId } = await client.submit({ ...program.job(), ...limits });
  expect((await client.wait(jobId)).state).not.toBe('succeeded');
  await client.retry(jobId);
  expect((await client.wait(jobId)).state).toBe('succeeded');
  return [...points].filter((point) => point.startsWith('charge'));
}

describe.each<Ending>(['times out', 'is cancelled and retried'])('an order that %s', (ending) => {
  it.each<[Code, string, string]>([
    ['old', 'reserve', 'charge with tax'],
    ['old', 'before the patch', 'charge'],
    ['old', 'after the patch', 'charge'],
    ['old', 'charge', 'charge'],
    ['old', 'before the return', 'charge'],
    ['new', 'reserve', 'charge'],
    ['new', 'before the patch', 'charge'],
    ['new', 'after the patch', 'charge with tax'],
    ['new', 'charge', 'charge with tax'],
    ['new', 'before the return', 'charge with tax'],
  ])('in the %s code at "%s", and then meets the other code, runs only "%s"', async (code, point, charge) => {
    expect(await chargesAfter(ending, code, point)).toEqual([charge]);
  });
});

it.each([
  [1, 'charge with tax'],
  [2, 'charge'],
  [3, 'charge with tax'],
])('with interruptSteps, an order whose attempt %d has the old code runs only "%s"', async (oldAttempt, charge) => {
  const points: string[] = [];
  const client = clientOf(
    (context) => order(context as Context, context.attempt === oldAttempt ? 'old' : 'new', (at) => points.push(at)),
    { interruptSteps: true },
  );
  expect((await client.wait((await client.submit(program.job())).jobId)).state).toBe('succeeded');
  expect(points.filter((point) => point.startsWith('charge'))).toEqual([charge]);
});

describe.each<[string, DurableStepOptions | undefined]>([
  ['without options', undefined],
  ['with a timeout', { timeoutMs: TIMEOUT_MS }],
  ['with a retry policy', { retry: { maxAttempts: 3 } }],
])('an old step %s', (_kind, options) => {
  it.each(['snooze', 'retry'] as const)('that calls %s keeps its job on the old path', async (method) => {
    const charges: string[] = [];
    const client = clientOf(async (context) => {
      const name = context.attempt > 1 && (await context.patched('tax')) ? 'charge with tax' : 'charge';
      const charge = (): void => {
        charges.push(name);
        if (charges.length === 1) context[method](0);
      };
      await context.step(name, charge, options);
    });
    const { jobId } = await client.submit({ ...program.job(), retry: { maxAttempts: 2 } });
    expect((await client.wait(jobId)).state).toBe('succeeded');
    expect(charges).toEqual(['charge', 'charge']);
  });
});
