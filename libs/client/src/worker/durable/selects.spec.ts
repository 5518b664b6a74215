import type { WireJournalEntry } from '@synod/wire';
import { Bench, gate, turns, type Context } from './bench.spec-support.js';
import { CANCELLED, entryOf, FAILED, startOf, WAITING } from './entries.spec-support.js';
import { CallFailed, JobCancelled, SignalRejected } from './errors.js';
import { double } from './programs.spec-support.js';
import type { StartedCall } from './race-methods.js';
import { defineHandler } from '../handlers/define-handler.js';

const JOB = double.job(2);
const FOUR = { state: 'JOB_STATE_SUCCEEDED', result: Buffer.from('4') } as const;
const DECLINED = { state: 'JOB_STATE_FAILED', error: { type: 'Error', message: 'declined', details: '' } } as const;
const CALL_FAILED = { ...FAILED, error: { type: 'CallFailed', message: 'the call "a" failed', details: '' } };
const A_WINS = { winner: { kind: 'WINNER_KIND_CALL', name: 'a' } } as const;
const STOP_WINS = { winner: { kind: 'WINNER_KIND_SIGNAL', name: 'stop' } } as const;
const TIMEOUT_WINS = { winner: { kind: 'WINNER_KIND_TIMEOUT', name: '' } } as const;

function resultOf({ end }: Bench): unknown {
  expect(end).toMatchObject({ outcome: 'ATTEMPT_STATE_SUCCEEDED' });
  return JSON.parse(Buffer.from(end?.result as Uint8Array).toString());
}

async function replay(
  handler: (context: Context) => unknown,
  journal: WireJournalEntry[],
  fields = {},
): Promise<Bench> {
  const bench = new Bench(handler, { journal, ...fields });
  await turns();
  return bench;
}

it('parallel starts are written beside a running step, and resolve when they are accepted', async () => {
  const started = jest.fn();
  const bench = new Bench(({ start, step }) =>
    Promise.all([step('slow', () => gate().opened), Promise.all([start('a', JOB), start('b', JOB)]).then(started)]),
  );
  await bench.answer('a', { entry: startOf('a') });
  expect(bench.writes).toMatchObject(
    ['a', 'b'].map((name) => ({ name, start: { fingerprints: [expect.any(String) as string] } })),
  );
  expect(started).not.toHaveBeenCalled();
  await bench.answer('b', { entry: startOf('b') });
  expect(started).toHaveBeenCalledWith(['a', 'b'].map((name) => ({ name, jobId: `job-${name}` })));
  expect(bench.logLines).toEqual([]);
});

it('a wait suspends the attempt only when a start in another branch is stored', async () => {
  const bench = new Bench(({ start, sleep }) => Promise.all([sleep('nap', 5), start('a', JOB)]));
  await bench.answer('nap');
  expect(bench.end).toBeUndefined();
  await bench.answer('a', { entry: startOf('a') });
  expect(bench.end?.suspendedOn).toBe('nap');
});

it('a replay repeats only the start whose job has no id, and suspends on its select', async () => {
  const bench = await replay(
    async ({ start, select }) => {
      const calls = [await start('a', JOB), await start('b', JOB)];
      await select('first', { calls, topics: ['pause', 'pause'], signals: ['stop'], timeoutMs: -5 });
    },
    [startOf('a'), startOf('b', { jobId: '' })],
  );
  await bench.answer('b', { entry: startOf('b') });
  await bench.answer('first', { entry: entryOf('select', 'first', WAITING) });
  const select = { calls: ['a', 'b'], topics: ['pause'], signals: ['stop'], timeoutMs: 0 };
  expect(bench.writes).toMatchObject([{ name: 'b' }, { name: 'first', select }]);
  expect(bench.end?.suspendedOn).toBe('first');
});

it('a start without room snoozes the job', async () => {
  const bench = new Bench(({ start }) => start('a', JOB));
  await bench.answer('a', { outcome: 'JOURNAL_OUTCOME_NO_ROOM' });
  expect(bench.end?.snoozeMs).toBe(5_000);
});

it('a call wins with its own handle and result, both from an answer and in a replay', async () => {
  async function handler({ start, select }: Context) {
    const call = await start('a', JOB);
    const first = await select('first', { calls: [call] });
    return first.kind === 'call' && [first.call === call, first.result() satisfies number];
  }
  const won = entryOf('select', 'first', A_WINS);
  const bench = await replay(handler, [startOf('a')]);
  await bench.answer('first', { entry: won, call: startOf('a', FOUR) });
  expect(resultOf(bench)).toEqual([true, 4]);
  const replayed = await replay(handler, [startOf('a', FOUR), won]);
  expect(resultOf(replayed)).toEqual([true, 4]);
  expect(replayed.writes).toEqual([]);
});

it.each<[object, Partial<WireJournalEntry>]>([
  [
    { kind: 'signal', name: 'stop', data: 7 },
    { ...STOP_WINS, value: '7' },
  ],
  [{ kind: 'timeout' }, TIMEOUT_WINS],
  [
    { kind: 'message', message: { topic: 'pause', data: 7 } },
    { winner: { kind: 'WINNER_KIND_MESSAGE', name: '' }, messages: [{ topic: 'pause', data: '7' } as never] },
  ],
])('a replay gets the recorded winner %j, although a call has finished since', async (selected, fields) => {
  const bench = await replay(
    async ({ start, select }) =>
      select('first', { calls: [await start('a', JOB)], topics: ['pause'], signals: ['stop'], timeoutMs: 5 }),
    [startOf('a', FOUR), entryOf('select', 'first', fields)],
  );
  expect(resultOf(bench)).toEqual(selected);
});

it('a select throws a rejected signal', async () => {
  const bench = await replay(
    ({ select }) => select('first', { signals: ['stop'] }).catch((error: unknown) => error instanceof SignalRejected),
    [entryOf('select', 'first', { ...FAILED, ...STOP_WINS })],
  );
  expect(resultOf(bench)).toBe(true);
});

describe('a failed winner', () => {
  const journal = [startOf('a', DECLINED, CALL_FAILED), entryOf('select', 'first', { ...CALL_FAILED, ...A_WINS })];

  it('is thrown by result, and is not marked as caught if it ends the handler', async () => {
    const thrown = jest.fn();
    const bench = await replay(async ({ start, select }) => {
      const first = await select('first', { calls: [await start('a', JOB)] });
      if (first.kind !== 'call') return;
      await Promise.resolve().then(first.result).catch(thrown);
      first.result();
    }, journal);
    expect(thrown).toHaveBeenCalledWith(expect.any(CallFailed));
    expect(thrown.mock.calls).toMatchObject([[{ outcomes: [{ jobId: 'job-a', error: { message: 'declined' } }] }]]);
    expect(bench.end).toMatchObject({ errorType: 'CallFailed', message: 'the call "a" failed' });
    expect(bench.writes).toEqual([]);
  });

  it('is marked as caught before the next start', async () => {
    const bench = await replay(async ({ start, select }) => {
      await select('first', { calls: [await start('a', JOB)] });
      await start('b', JOB);
    }, journal);
    expect(bench.writes).toMatchObject([{ name: 'first', caught: true }]);
    await bench.answer('first');
    expect(bench.names).toEqual(['first', 'b']);
  });
});

it('cancelCall gives the real outcome of a job that has succeeded first', async () => {
  const bench = await replay(
    async ({ start, cancelCall }) => {
      const { state, result } = await cancelCall('cancel', await start('a', JOB));
      return [state, result() satisfies number];
    },
    [startOf('a')],
  );
  expect(bench.writes).toMatchObject([{ name: 'cancel', cancelCall: 'a' }]);
  await bench.answer('cancel', { entry: entryOf('cancelCall', 'cancel', A_WINS), call: startOf('a', FOUR) });
  expect(resultOf(bench)).toEqual(['succeeded', 4]);
});

it("the result of a select has the types of its calls' results", () => {
  async function handler({ start, select }: Context): Promise<number | string | undefined> {
    const calls = [await start('a', JOB), await start('b', defineHandler<void, string>('text').job())];
    const first = await select('first', { calls });
    // @ts-expect-error Either call may have won.
    if (first.kind === 'call') first.result() satisfies number;
    return first.kind === 'call' ? first.result() : undefined;
  }
  return replay(handler, [startOf('a', FOUR), startOf('b'), entryOf('select', 'first', A_WINS)]).then((bench) =>
    expect(resultOf(bench)).toBe(4),
  );
});

describe('in a clean-up', () => {
  const cleansUp = { cleansUp: true };

  it('a cancelled start returns its call, the select throws, and cancelCall gives the real outcome', async () => {
    const call = startOf('a', FOUR, CANCELLED);
    const bench = await replay(
      async ({ start, select, cancelCall }) => {
        const started = await start('a', JOB);
        const error = await select('first', { calls: [started] }).catch((thrown: unknown) => thrown);
        return [error instanceof JobCancelled, (await cancelCall('cancel', started)).result()];
      },
      [call, entryOf('select', 'first', { ...CANCELLED, caught: true })],
      cleansUp,
    );
    await bench.answer('cancel', { entry: entryOf('cancelCall', 'cancel', A_WINS), call });
    expect(resultOf(bench)).toEqual([true, 4]);
  });

  it('a new start is recorded as cancelled, and the handler may ignore the calls that were cancelled', async () => {
    const bench = await replay(
      async ({ start }) => {
        await start('a', JOB);
        return start('b', JOB).catch((error: unknown) => error instanceof JobCancelled);
      },
      [startOf('a', {}, CANCELLED)],
      cleansUp,
    );
    expect(bench.writes).toMatchObject([{ name: 'b', cancelled: 'JOURNAL_ENTRY_KIND_START' }]);
    await bench.answer('b', { entry: entryOf('start', 'b', CANCELLED) });
    expect(resultOf(bench)).toBe(true);
  });
});

type Misuse = (context: Context, call: StartedCall) => unknown;

it.each<[string, Misuse, string]>([
  ['a return without a select', () => 1, 'without waiting for the call "a"'],
  ['a restart with an open call', ({ restart }) => restart(), 'the call "a" is open'],
  ['a select without a source', ({ select }) => select('s', { calls: [] }), 'would wait for ever'],
  ['a select without options', ({ select }) => select('s', undefined as never), 'must be like { calls }'],
  ['an unknown option', ({ select }) => select('s', { timeout: 5 } as never), 'unknown option timeout'],
  ['a timeout of NaN', ({ select }) => select('s', { timeoutMs: NaN }), 'not NaN'],
  ['a topic that is no list', ({ select }) => select('s', { topics: 'pause' as never }), 'topics of "s"'],
  ['an invalid signal', ({ select }) => select('s', { signals: ['a.b'] }), 'signals of "s"'],
  ['a copy of a call', ({ select }, call) => select('s', { calls: [{ ...call }] }), 'not a started call'],
  ["a call's name", ({ cancelCall }) => cancelCall('c', 'a' as never), 'not a started call'],
  ['a start inside a step', ({ step, start }) => step('s', () => start('b', JOB)), 'inside the step "s"'],
])('%s fails the job for good', async (_what, misuse, message) => {
  const bench = await replay(async (context) => misuse(context, await context.start('a', JOB)), [startOf('a')]);
  expect(bench.end).toMatchObject({ errorType: 'DurableStepError', retryAdvice: { isFinal: true } });
  expect(bench.end?.message).toContain(message);
  expect(bench.writes).toEqual([]);
});

it('a handler that throws with an open call fails with its own error', async () => {
  const bench = await replay(
    ({ start }) => start('a', JOB).then(() => Promise.reject(new RangeError('own'))),
    [startOf('a')],
  );
  expect(bench.end).toMatchObject({ errorType: 'RangeError', message: 'own' });
});

it('a call that has lost a select may stay open at a return, but not at a restart', async () => {
  const journal = [startOf('a'), entryOf('select', 'first', TIMEOUT_WINS)];
  const race = async ({ start, select }: Context) => select('first', { calls: [await start('a', JOB)], timeoutMs: 5 });
  expect(resultOf(await replay(race, journal))).toEqual({ kind: 'timeout' });
  const restarted = await replay((context) => race(context).then(() => context.restart()), journal);
  expect(restarted.end?.message).toContain('the call "a" is open');
});

it('a recorded winner that the handler no longer starts fails the job', async () => {
  const journal = [startOf('a', FOUR), entryOf('select', 'first', A_WINS)];
  const bench = await replay(({ select }) => select('first', { timeoutMs: 5 }), journal);
  expect(bench.end?.message).toContain('the call "a", which the handler no longer starts');
});

it('a recorded winner that the select no longer lists fails the job', async () => {
  const journal = [startOf('a', FOUR), entryOf('select', 'first', A_WINS)];
  const bench = await replay(async ({ start, select }) => {
    await start('a', JOB);
    return select('first', { timeoutMs: 5 });
  }, journal);
  expect(bench.end?.message).toContain('the call "a", which it no longer lists');
});
