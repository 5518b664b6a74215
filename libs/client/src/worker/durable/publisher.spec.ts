import { Bench, gate, turns, type Context } from './bench.spec-support.js';
import { CANCELLED, entryOf, WAITING } from './entries.spec-support.js';

const CALL = 2 ** 20;

/** The published values, and the names of the other writes. */
function written({ writes }: Bench): unknown[] {
  return writes.map(({ name, publish }) => name ?? (JSON.parse(publish?.value ?? '') as unknown));
}

it('only the latest value goes with the next step, wait or end, and nothing waits for its answer', async () => {
  const bench = new Bench(async ({ publish, step, sleep }) => {
    publish(1);
    publish(2);
    await step('pack', () => undefined);
    publish(3);
    await sleep('nap', 0);
    publish(4);
  });
  await bench.answer('pack');
  await bench.answer('nap', { entry: entryOf('sleep', 'nap') });
  expect(written(bench)).toEqual([2, 'pack', 3, 'nap', 4]);
  expect(bench.writes.flatMap(({ publish }) => publish?.position ?? [])).toEqual([2, CALL + 1, 2 * CALL + 1]);
  expect(bench.end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
});

it('a value is sent after a delay, but not while an earlier one is unanswered', async () => {
  let publish: Context['publish'] = () => undefined;
  const spec = { handler: { handler: 'work' }, mode: 'EXECUTION_MODE_AT_MOST_ONCE' };
  const bench = new Bench(
    (context) => {
      ({ publish } = context);
      return gate().opened;
    },
    { spec },
  );
  publish(1);
  await bench.pass(99);
  expect(written(bench)).toEqual([]);
  await bench.pass(1);
  publish(2);
  await bench.pass(1_000);
  expect(written(bench)).toEqual([1]);
  await bench.answer('');
  await bench.pass(100);
  expect(written(bench)).toEqual([1, 2]);
});

it('a slow replay sends no value from before a recorded entry', async () => {
  const slow = gate();
  const bench = new Bench(
    async ({ publish, step, sleep }) => {
      publish(1);
      await slow.opened;
      await step('pack', () => undefined);
      publish(2);
      await sleep('nap', 5);
    },
    { journal: [entryOf('step', 'pack'), entryOf('sleep', 'nap', WAITING)] },
  );
  await bench.pass(1_000);
  slow.open();
  await bench.answer('nap');
  expect(written(bench)).toEqual(['nap']);
  expect(bench.end?.suspendedOn).toBe('nap');
});

it('a step that runs again publishes only once it has got as far as before', async () => {
  const further = gate();
  const bench = new Bench(
    ({ publish, step }) =>
      step('import', async () => {
        publish(1);
        publish(2);
        await further.opened;
        publish(3);
        await gate().opened;
      }),
    { publishedPosition: String(CALL + 3) },
  );
  await bench.pass(1_000);
  expect(written(bench)).toEqual([]);
  further.open();
  await bench.pass(100);
  expect(written(bench)).toEqual([3]);
});

it.each<[string, (context: Context) => unknown, object, number[]]>([
  ['a failure sends a new value', () => Promise.reject(new Error('declined')), {}, [1]],
  ['a failure renews the stored value', () => Promise.reject(new Error('declined')), { publishedPosition: '1' }, [1]],
  [
    'a failure sends the value of a try that was shorter than an earlier one',
    () => Promise.reject(new Error('declined')),
    { publishedPosition: '2', triesLeft: 2 },
    [1],
  ],
  [
    'the failure of the last of several tries sends its value even during a replay',
    () => Promise.reject(new Error('declined')),
    { journal: [entryOf('step', 'pack')], failedAttempts: 1 },
    [1],
  ],
  ['a snooze sends any value', ({ snooze }) => snooze(5), { publishedPosition: '9' }, [1]],
  ['a snooze sends no value during a replay', ({ snooze }) => snooze(5), { journal: [entryOf('step', 'pack')] }, []],
  [
    'a failure sends no value during a replay',
    () => Promise.reject(new Error('declined')),
    { journal: [entryOf('step', 'pack')] },
    [],
  ],
  ['a return sends any value', () => undefined, { publishedPosition: '9' }, [1]],
  ['a restart sends any value', ({ restart }) => restart(), { publishedPosition: '9' }, [1]],
])('%s before its report', async (_claim, end, fields, expected) => {
  const bench = new Bench(async (context) => {
    context.publish(1);
    await turns();
    return end(context);
  }, fields);
  const atReport = await new Promise((resolve) => (bench.onReport = () => bench.end && resolve(written(bench))));
  expect(atReport).toEqual(expected);
  await bench.pass(1_000);
  expect(written(bench)).toEqual(expected);
});

it('a clean-up that throws its cancellation again sends its last value, and none from before the cancellation', async () => {
  const bench = new Bench(
    async ({ publish, step }) => {
      publish('started');
      await step('import', () => undefined).finally(() => publish('cancelled'));
    },
    { cleansUp: true, publishedPosition: String(CALL + 9) },
  );
  await bench.answer('import', { entry: entryOf('step', 'import', CANCELLED) });
  expect(written(bench)).toEqual(['import', 'cancelled']);
});

it.each([
  ['undefined', undefined, 'JSON'],
  ['a function', Math.round, 'function'],
  ['more than 16 KiB', 'é'.repeat(8_192), '16386 bytes'],
])('publishing %s throws at the call, and keeps the value before', async (_what, value, message) => {
  const bench = new Bench(({ publish }) => {
    publish(1);
    publish(value);
  });
  await turns();
  expect(bench.end?.message).toContain(message);
  expect(written(bench)).toEqual([1]);
});

it('a refused value fails a running job, and is warned of after its end', async () => {
  const refusal = { outcome: 'JOURNAL_OUTCOME_REFUSED', message: 'no such value' } as const;
  const running = new Bench(({ publish }) => {
    publish(1);
    return gate().opened;
  });
  await running.pass(100);
  await running.answer('', refusal);
  expect(running.end).toMatchObject({ errorType: 'DurableStepError', message: 'no such value' });
  const ended = new Bench(({ publish }) => publish(1));
  await ended.answer('', refusal);
  expect(ended.logLines).toEqual(['warning: no such value']);
});
