import { AsyncLocalStorage } from 'node:async_hooks';
import { createHash } from 'node:crypto';
import { KILL_GRACE_DEFAULT_MS } from '@synod/wire';
import type { DurableMiddleware } from '../../middleware/attempts.js';
import { newEntry } from '../../testing/journals/test-journal.js';
import { currentAttempt } from '../core/attempt-scope.js';
import { Bench, gate, REF, turns, type Context } from './bench.spec-support.js';
import { entryOf } from './entries.spec-support.js';
import type { StepContext } from './methods.js';
import { untilAborted } from './programs.spec-support.js';

function decline(): never {
  throw new Error('declined');
}

it('a step returns only after its answer, and its key comes from the scope and its name', async () => {
  const bench = new Bench(({ step }) => step('charge', ({ key }) => [key]));
  await turns();
  const key = createHash('sha256').update('scope\ncharge').digest('hex').slice(0, 32);
  expect(bench.writes).toMatchObject([{ attempt: REF, name: 'charge', step: { value: `["${key}"]` } }]);
  expect(bench.end).toBeUndefined();
  await bench.answer('charge');
  expect(bench.end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
});

it('after a stale answer, no step starts, no catch or finally block runs, and the attempt is forgotten', async () => {
  const reached = jest.fn();
  const bench = new Bench(async ({ step }) => {
    await step('first', () => 1).then(reached, reached);
  });
  await bench.answer('first', { outcome: 'JOURNAL_OUTCOME_STALE' });
  expect(reached).not.toHaveBeenCalled();
  expect(bench.runner.isEmpty).toBe(true);
});

it('after a long silence, a step starts only when a new session has confirmed the attempt', async () => {
  const second = jest.fn();
  const bench = new Bench(({ step }) => step('first', () => 1).then(() => step('second', second)));
  await turns();
  bench.isSure = false;
  await bench.answer('first');
  expect(second).not.toHaveBeenCalled();
  expect(bench.doubts).toBe(1);
  bench.isSure = true;
  bench.runner.welcomed();
  bench.runner.sweep();
  await turns();
  expect(second).toHaveBeenCalledTimes(1);
});

it('a caught error is acknowledged before the next step starts', async () => {
  const refund = jest.fn();
  const bench = new Bench(({ step }) => step('charge', decline).catch(() => step('refund', refund)));
  await turns();
  expect(bench.writes).toMatchObject([{ step: { isCaught: true, error: { message: 'declined' } } }]);
  expect(refund).not.toHaveBeenCalled();
  await bench.answer('charge');
  expect(refund).toHaveBeenCalledTimes(1);
});

it('an error that ends Promise.all is not stored as caught, and running steps are stored first', async () => {
  const slow = gate();
  const bench = new Bench(({ step }) => {
    const charge = step('charge', decline);
    const sibling = charge.catch(() => step('never', () => 1));
    return Promise.all([charge, sibling, step('slow', () => slow.opened)]);
  });
  await turns();
  expect(bench.end).toBeUndefined();
  slow.open();
  await bench.answer('slow');
  expect(bench.writes).toMatchObject([{ name: 'slow' }, { name: 'charge', step: { isCaught: false } }]);
  expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_FAILED', message: 'declined' });
});

it('below feature level 19, a wait starts after the steps of another branch', async () => {
  const bench = new Bench(
    ({ step, sleep }) => Promise.all([sleep('nap', 5), step('first', () => 1).then(() => step('second', () => 2))]),
    { journalVersion: 3 },
  );
  for (const name of ['first', 'second', 'nap']) await bench.answer(name);
  expect(bench.names).toEqual(['first', 'second', 'nap']);
  expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_FAILED', suspendedOn: 'nap' });
});

it('a wait that a step has held up for 30 s is logged and warned of once, and goes on when the step ends', async () => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const slow = gate();
  const bench = new Bench(({ step, sleep }) => {
    const nap = sleep('nap', 5);
    return Promise.all([nap, step('stuck', () => Promise.race([nap, slow.opened]))]);
  });

  await bench.answer('nap');
  await bench.pass(29_999);
  expect(bench.logLines).toEqual([]);
  await bench.pass(1);
  await bench.pass(60_000);
  const line = expect.stringMatching(/"nap".+ 30 s by the running step "stuck".+must not await a wait/) as string;
  expect(bench.logLines).toEqual([line]);
  expect(warn.mock.calls).toEqual([[line, { type: 'SynodWarning', code: 'SYNOD_WAIT_HELD_UP' }]]);
  warn.mockRestore();

  slow.open();
  for (const name of ['nap', 'stuck']) await bench.answer(name);
  expect(bench.end).toMatchObject({ suspendedOn: 'nap' });
});

it('a wait that only a later step would await fails the job before that step starts', async () => {
  const bench = new Bench(async ({ step, sleep }) => {
    const nap = sleep('nap', 5);
    await step('stuck', () => nap);
  });
  await turns();
  expect(bench.end?.message).toContain('"nap" is not awaited');
});

it('a drained attempt sends the result of its running step, and starts no other', async () => {
  const slow = gate();
  const bench = new Bench(({ step }) => step('slow', () => slow.opened).then(() => step('never', () => 1)));
  await turns();
  bench.runner.evict(REF);
  slow.open();
  await turns();
  expect(bench.names).toEqual(['slow']);
  expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_LOST', message: 'drained' });
});

it('an error that a cancellation causes in a step is not stored', async () => {
  const bench = new Bench(({ step }) =>
    step('slow', ({ signal }) => new Promise((_, reject) => (signal.onabort = reject))).catch(() => step('x', decline)),
  );
  bench.runner.cancel(REF);
  await turns();
  expect(bench.writes).toEqual([]);
  expect(bench.end?.outcome).toBe('ATTEMPT_STATE_CANCELLED');
});

it('a step that ignores a cancellation makes its attempt end after the grace period', async () => {
  const bench = new Bench(({ step }) => step('stuck', () => gate().opened));
  bench.runner.cancel(REF);
  bench.clock.advance(60_000);
  bench.runner.sweep();
  expect(bench.end).toMatchObject({
    outcome: 'ATTEMPT_STATE_CANCELLED',
    message: expect.stringContaining('grace') as string,
  });
});

it.each([
  ['without middleware', undefined],
  ['with middleware', [(_context, next) => next()] satisfies DurableMiddleware[]],
])(
  'a step that an uncaught error has abandoned ends its attempt after the grace period, %s',
  async (_how, middleware) => {
    const abandon = () =>
      new Promise(() => {
        const attempt = currentAttempt();
        setImmediate(() => attempt?.failWithUncaught(new Error('in a callback')));
      });
    const bench = new Bench(({ step }) => step('lost', abandon), {}, middleware);
    await bench.pass(KILL_GRACE_DEFAULT_MS - 1);
    expect(bench.end).toBeUndefined();
    await bench.pass(1);
    expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_FAILED', message: 'in a callback' });
  },
);

it('a step that waits for a refused step does not keep its attempt from ending', async () => {
  const bench = new Bench(({ step }) => {
    const first = step('first', () => 1);
    return step('second', () => first);
  });
  const reported = new Promise<void>((resolve) => (bench.onReport = resolve));
  await bench.answer('first', { outcome: 'JOURNAL_OUTCOME_REFUSED', message: 'too large' });
  await reported;
  expect(bench.end).toMatchObject({ errorType: 'DurableStepError', message: 'too large' });
});

it('steps that await one another all end when their attempt is drained', async () => {
  const slow = gate();
  const bench = new Bench(({ step }) => {
    const first = step('first', () => slow.opened);
    const second = step('second', async () => [await first]);
    return step('third', async () => [await second]);
  });
  await turns();
  bench.runner.evict(REF);
  slow.open();
  await turns();
  expect(bench.names).toEqual(['first']);
  expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_LOST', message: 'drained' });
});

it('a drained attempt is not reported while a step still runs, however long that takes', async () => {
  const slow = gate();
  const bench = new Bench(({ step }) => Promise.all([step('quick', () => 1), step('slow', () => slow.opened)]));
  await turns();
  bench.runner.evict(REF);
  await bench.pass(3_600_000);
  expect(bench.end).toBeUndefined();
  slow.open();
  await turns();
  expect(bench.end?.outcome).toBe('ATTEMPT_STATE_LOST');
});

it('after a misuse, a step that never ends delays the failure only for the grace period', async () => {
  const bench = new Bench(({ step }) => Promise.all([step('twice', () => gate().opened), step('twice', () => 1)]));
  await bench.pass(KILL_GRACE_DEFAULT_MS - 1);
  expect(bench.end).toBeUndefined();
  await bench.pass(1);
  expect(bench.end).toMatchObject({ errorType: 'DurableStepError' });
});

it('a wait counts as awaited if the handler awaits it before the next turn of the event loop', async () => {
  const bench = new Bench(async ({ step, sleep }) => {
    const both = [sleep('nap', 5), step('first', () => 1)];
    for (let tick = 0; tick < 100; tick += 1) await Promise.resolve();
    await Promise.all(both);
  });
  for (const name of ['nap', 'nap', 'first']) await bench.answer(name);
  expect(bench.end).toMatchObject({ suspendedOn: 'nap' });
});

it('a call for which the cluster has no room snoozes the job', async () => {
  const bench = new Bench(({ call }) => call('child', { handler: { handler: 'work' } }));
  await bench.answer('child', { outcome: 'JOURNAL_OUTCOME_NO_ROOM', message: 'the backlog is full' });
  expect(bench.end?.snoozeMs).toBe(5_000);
});

it('a name that the journal has with another kind fails the job for good', async () => {
  const journal = [newEntry({ name: 'pause', kind: 'JOURNAL_ENTRY_KIND_SLEEP', attempt: 1 })];
  const bench = new Bench(({ step }) => step('pause', () => 1), { journal });
  await turns();
  expect(bench.end).toMatchObject({ errorType: 'DurableStepError', retryAdvice: { isFinal: true } });
});

it('a replayed race between steps has its first winner', async () => {
  const done = { kind: 'JOURNAL_ENTRY_KIND_STEP', state: 'JOURNAL_ENTRY_STATE_SUCCEEDED', attempt: 1 } as const;
  const journal = [newEntry({ name: 'fast', value: '2', ...done }), newEntry({ name: 'slow', value: '1', ...done })];
  const bench = new Bench(({ step }) => Promise.race([step('slow', decline), step('fast', decline)]), { journal });
  await turns();
  expect(String(bench.end?.result)).toBe('2');
});

it("a suspension doesn't pass the handler's asynchronous context on to the worker", async () => {
  const tenant = new AsyncLocalStorage<string>();
  const bench = new Bench(({ sleep }) => tenant.run('acme', () => sleep('nap', 5)));
  const seen: unknown[] = [];
  bench.onReport = () => seen.push(tenant.getStore(), currentAttempt());
  await bench.answer('nap');
  expect(seen).toEqual([undefined, undefined]);
});

it('a step that is given options fails its job before it runs, instead of ignoring them', async () => {
  const charge = jest.fn();
  const bench = new Bench(({ step }) => Reflect.apply(step, undefined, ['charge', charge, { retries: 3 }]) as never);
  await new Promise<void>((resolve) => (bench.onReport = resolve));
  expect(bench.end).toMatchObject({ errorType: 'DurableStepError' });
  expect(charge).not.toHaveBeenCalled();
});

it('no step starts while the session is closed', async () => {
  const bench = new Bench(({ step }) => step('first', () => 1).then(() => step('second', () => 2)));
  await turns();
  bench.isInSession = false;
  await bench.answer('first');
  expect(bench.names).toEqual(['first']);
  bench.isInSession = true;
  await bench.pass(100);
  expect(bench.names).toEqual(['first', 'second']);
});

it('after a failed wait, a step starts only when the cluster has recorded that the handler goes on', async () => {
  const refund = jest.fn();
  const failed = newEntry({
    name: 'approve',
    kind: 'JOURNAL_ENTRY_KIND_SIGNAL',
    attempt: 1,
    state: 'JOURNAL_ENTRY_STATE_FAILED',
  });
  const bench = new Bench(({ waitForSignal, step }) => waitForSignal('approve').catch(() => step('refund', refund)), {
    journal: [failed],
  });
  await turns();
  expect(bench.writes).toMatchObject([{ name: 'approve', caught: true }]);
  expect(refund).not.toHaveBeenCalled();
  await bench.answer('approve');
  expect(refund).toHaveBeenCalled();
});

it('a short back-off is spent on the worker, and a long one suspends the job once no other step runs', async () => {
  const other = gate();
  const retry = { jitterPercent: 0 };
  const bench = new Bench(({ step }) =>
    Promise.all([step('charge', decline, { retry }), step('other', () => other.opened)]),
  );
  await bench.answer('charge');
  await bench.pass(999);
  expect(bench.writes).toMatchObject([{ step: { tries: 1, retryInMs: 1_000 } }]);
  await bench.pass(1);
  await bench.answer('charge');
  expect(bench.writes[1]).toMatchObject({ step: { tries: 2, retryInMs: 2_000 } });
  expect(bench.end).toBeUndefined();
  other.open();
  await bench.answer('other');
  expect(bench.end?.suspendedOn).toBe('charge');
});

it('a try that has timed out ends only when its function has returned', async () => {
  const slow = gate();
  const bench = new Bench(({ step }) => step('ask', () => slow.opened, { timeoutMs: 100, retry: {} }));
  await bench.pass(5_000);
  expect(bench.writes).toEqual([]);
  slow.open();
  await turns();
  expect(bench.writes).toMatchObject([{ step: { tries: 1, error: { type: 'timedOut' } } }]);
});

it('a step without an open wait costs one write, and so does a wait that follows it', async () => {
  const bench = new Bench(({ step, sleep }) => step('pack', () => 1).then(() => sleep('nap', 5)));
  for (const name of ['pack', 'nap']) await bench.answer(name);
  expect(bench.writes.map(({ name, openWait }) => [name, openWait])).toEqual([
    ['pack', undefined],
    ['nap', undefined],
  ]);
  expect(bench.end?.suspendedOn).toBe('nap');
});

it('a wait beside steps is asked whenever one of them ends, and then suspends the attempt', async () => {
  const bench = new Bench(({ step, sleep }) =>
    Promise.all([sleep('nap', 5), step('first', () => 1).then(() => step('second', () => 2))]),
  );
  for (const name of ['nap', 'nap', 'first', 'nap', 'second']) await bench.answer(name);
  expect(bench.names).toEqual(['nap', 'nap', 'first', 'nap', 'second']);
  expect(bench.writes.every(({ openWait }) => openWait === 'nap')).toBe(true);
  expect(bench.end).toMatchObject({ outcome: 'ATTEMPT_STATE_FAILED', suspendedOn: 'nap' });
});

it('an undo starts only when the step that has lost to a wait is stored', async () => {
  const slow = gate();
  const unpack = jest.fn();
  const bench = new Bench(async ({ step, sleep }) => {
    await Promise.race([step('pack', () => slow.opened), sleep('limit', 0)]);
    await step('unpack', unpack);
  });
  await bench.answer('limit', { entry: entryOf('sleep', 'limit') });
  slow.open();
  await turns();
  expect(bench.writes.map(({ name, openWait }) => [name, openWait])).toEqual([
    ['limit', 'limit'],
    ['pack', undefined],
  ]);
  expect(unpack).not.toHaveBeenCalled();
  await bench.answer('pack');
  expect(unpack).toHaveBeenCalled();
});

describe('a step with retry', () => {
  const options = { retry: { maxAttempts: 2, initialMs: 5_000, maxMs: 5_000, jitterPercent: 0 } };
  const spec = { handler: { handler: 'work' }, startToCloseTimeoutMs: 100 };
  const heedSignal = (context: StepContext) => untilAborted(context).then(decline);
  const ignoreSignal = () => gate().opened;

  it.each([
    [60_000, 60_000],
    [undefined, 5_000],
  ])('context.retry(%s) delays the next try by %s ms, even if the step catches it', async (delayMs, retryInMs) => {
    const bench = new Bench(({ step, retry }) => {
      const ask = async () => retry(delayMs);
      return step('ask', () => ask().catch(() => 'half'), options);
    });
    await bench.answer('ask');
    expect(bench.writes).toMatchObject([{ step: { tries: 1, retryInMs, error: { type: 'Retry' } } }]);
    expect(bench.end?.suspendedOn).toBe('ask');
  });

  it('a snooze costs its own step no try, while the failure of a parallel step counts', async () => {
    const bench = new Bench(({ step, snooze }) =>
      Promise.all([step('pay', () => turns().then(decline), options), step('poll', () => snooze(7), options)]),
    );
    await turns();
    await bench.answer('pay');
    expect(bench.writes).toMatchObject([
      { name: 'pay', step: { tries: 1 } },
      { name: 'poll', step: { error: { type: 'Snoozed' }, isCaught: false } },
    ]);
    expect(bench.writes[1]?.step).not.toHaveProperty('tries');
    expect(bench.end?.snoozeMs).toBe(7);
  });

  it('a try that hangs past its timeout is named in the log', async () => {
    const bench = new Bench(({ step }) => step('ask', ignoreSignal, { ...options, timeoutMs: 50 }));
    await bench.pass(50);
    expect(bench.logLines).toEqual([expect.stringContaining('"ask" has passed its timeout')]);
  });

  it("the job's final timeout still ends a job whose try never returns", async () => {
    const bench = new Bench(({ step }) => step('ask', ignoreSignal, options), { spec });
    await bench.pass(100);
    await bench.pass(KILL_GRACE_DEFAULT_MS);
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_TIMED_OUT');
  });

  it.each([
    [heedSignal, 1],
    [ignoreSignal, 2],
  ])("the job's timeout fails each running try of %p, if the job has %i tries", async (work, triesLeft) => {
    const bench = new Bench(
      ({ step }) => Promise.all([step('late', work, options), step('soon', work, { retry: {} })]),
      { spec, triesLeft },
    );
    await bench.pass(100);
    await bench.pass(KILL_GRACE_DEFAULT_MS);
    await bench.answer('late');
    expect(bench.end).toBeUndefined();
    await bench.answer('soon');
    const step = { tries: 1, error: { type: 'timedOut' } };
    expect(bench.writes).toMatchObject([{ step: { ...step, retryInMs: 5_000 } }, { step }]);
    expect(bench.end?.suspendedOn).toBe('soon');
  });

  it('the attempt times out if the journal refuses to count the try', async () => {
    const bench = new Bench(({ step }) => step('ask', heedSignal, options), { spec });
    await bench.pass(100);
    await bench.answer('ask', { outcome: 'JOURNAL_OUTCOME_REFUSED' });
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_TIMED_OUT');
  });

  it("a try that finishes after the job's timeout keeps its result, and the attempt times out", async () => {
    const bench = new Bench(({ step }) => step('pay', (it) => untilAborted(it).then(() => 1), options), { spec });
    await bench.pass(100);
    expect(bench.writes).toMatchObject([{ step: { value: '1' } }]);
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_TIMED_OUT');
  });

  it('a drain costs no try', async () => {
    const bench = new Bench(({ step }) => step('ask', heedSignal, options));
    await turns();
    bench.runner.evict(REF);
    await turns();
    expect(bench.writes).toEqual([]);
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_LOST');
  });

  it('an uncaught error fails only the try that caused it, even if that try then returns', async () => {
    const crash = (): void => void process.emit('uncaughtExceptionMonitor', new RangeError('broken pipe'));
    const bench = new Bench(({ step }) =>
      Promise.all([step('other', heedSignal, options), step('copy', crash, options)]),
    );
    await bench.answer('copy');
    expect(bench.writes).toMatchObject([{ name: 'copy', step: { retryInMs: 5_000, error: { type: 'RangeError' } } }]);
    expect(bench.end?.suspendedOn).toBe('copy');
  });
});

describe('an uncaught error in a step without retry', () => {
  const crash = (): void => void process.emit('uncaughtExceptionMonitor', new RangeError('broken pipe'));
  const copy = ({ step }: Context) => step('copy', crash);

  it.each([{ triesLeft: 1 }, { triesLeft: 3, notRetriedErrors: ['RangeError'] }])(
    "is a final crash that drops the step's result, if a job with a clean-up has %j",
    async (tries) => {
      const bench = new Bench(copy, { cleansUpAfterTimeout: true, ...tries });
      await turns();
      expect(bench.writes).toEqual([]);
      expect(bench.end).toMatchObject({
        errorType: 'ProcessCrashed',
        message: 'uncaught RangeError: broken pipe',
        retryAdvice: { isFinal: true },
      });
    },
  );

  it.each([{ triesLeft: 1 }, { triesLeft: 2, cleansUpAfterTimeout: true }])(
    'keeps its name if no clean-up follows, as with %j',
    async (fields) => {
      const bench = new Bench(copy, fields);
      await bench.answer('copy');
      expect(bench.end?.errorType).toBe('RangeError');
    },
  );
});
