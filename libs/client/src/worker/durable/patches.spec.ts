import { Bench, turns, type Context } from './bench.spec-support.js';
import { CANCELLED, entryOf, FAILED, WAITING } from './entries.spec-support.js';

const PACK = entryOf('step', 'pack');

it.each([
  ['true for a new job', {}, true],
  ['true for a job that has come just as far', { journal: [PACK] }, true],
  ['false for a job that sleeps further on', { journal: [PACK, entryOf('sleep', 'nap', WAITING)] }, false],
  ['false if an earlier attempt may have run a step here', { mayHaveUnrecordedStep: true }, false],
  [
    'false in the clean-up of such a job',
    { journal: [PACK, entryOf('sleep', 'nap', CANCELLED)], cleansUp: true },
    false,
  ],
])('patched is %s, once the answer is stored', async (_claim, fields, patch) => {
  const answered = jest.fn();
  const bench = new Bench(async ({ step, patched }) => {
    if ('journal' in fields) await step('pack', () => undefined);
    answered(await Promise.all([patched('v2'), patched('v2')]));
  }, fields);
  await turns();
  expect(bench.writes).toMatchObject([{ name: 'v2', patch }]);
  expect(answered).not.toHaveBeenCalled();
  await bench.answer('v2');
  expect(answered).toHaveBeenCalledWith([patch, patch]);
});

it('a stored answer counts, whatever the journal holds', async () => {
  const answered = jest.fn();
  const bench = new Bench(
    async ({ step, patched }) => {
      answered(await patched('new'));
      await step('pack', () => undefined);
      answered(await patched('old'));
    },
    { journal: [PACK], patches: { new: true, old: false } },
  );
  await turns();
  expect(answered.mock.calls).toEqual([[true], [false]]);
  expect(bench.writes).toEqual([]);
});

it('patched is true if the step that an earlier attempt may have run has been recorded since', async () => {
  const handler = async ({ step, patched }: Context) => [await step('pack', () => undefined), await patched('v2')];
  const bench = new Bench(handler, { mayHaveUnrecordedStep: true });
  await bench.answer('pack');
  expect(bench.writes.at(-1)).toMatchObject({ name: 'v2', patch: true });
});

it('a true answer after a caught error is stored after that error, and before the next step', async () => {
  const charge = jest.fn();
  const bench = new Bench(async ({ step, patched }) => {
    await step('quote', () => Promise.reject(new Error('no quote'))).catch(() => undefined);
    if (await patched('v2')) await step('charge', charge);
  });
  await bench.answer('quote');
  expect(bench.names).toEqual(['quote', 'v2']);
  expect(charge).not.toHaveBeenCalled();
  await bench.answer('v2');
  expect(charge).toHaveBeenCalledTimes(1);
});

it('patched stores nothing while an earlier failure ends the handler, so that a retry can repeat what failed', async () => {
  const bench = new Bench(({ waitForSignal, patched }) => waitForSignal('go').finally(() => patched('v2')), {
    journal: [entryOf('waitForSignal', 'go', FAILED)],
  });
  await turns();
  expect(bench.end?.errorType).toBe('SignalRejected');
  expect(bench.names).toEqual([]);
});

it('patched without await fails the job before the next step', async () => {
  const ship = jest.fn();
  const bench = new Bench(({ step, patched }) => {
    void patched('v2');
    return step('ship', ship);
  });
  await turns();
  expect(bench.end?.message).toContain('"v2" is not awaited');
  expect(ship).not.toHaveBeenCalled();
});

it('a patch with an invalid name fails the job', async () => {
  const bench = new Bench(({ patched }) => patched(''));
  await turns();
  expect(bench.end?.message).toContain('the name of a patch');
  expect(bench.writes).toEqual([]);
});

describe('a job that has taken a patch', () => {
  const PATCHED = { journal: [entryOf('step', 'charge-v2'), entryOf('sleep', 'nap')], patches: { v2: true } };

  it.each<[string, (context: Context, work: () => void) => unknown]>([
    ['start a step', ({ step }, work) => step('charge', work)],
    ['open a wait', ({ waitForSignal }) => waitForSignal('paid')],
    ['restart', ({ restart }) => restart()],
    ['return', ({ sleep }) => sleep('nap', 1)],
  ])('is snoozed, with a warning, before older code can %s', async (_action, handler) => {
    const work = jest.fn();
    const bench = new Bench((context) => handler(context, work), PATCHED);
    await turns();
    expect(bench.end).toMatchObject({ snoozeMs: 5_000, errorType: 'heldByPatch' });
    expect(bench.logLines).toEqual([expect.stringContaining('the patch "v2"')]);
    expect(work).not.toHaveBeenCalled();
    expect(bench.writes).toEqual([]);
  });

  it('starts no step of older code while no entry has followed the answer', async () => {
    const charge = jest.fn();
    const bench = new Bench(({ step }) => step('charge', charge), { patches: { v2: true }, pendingPatches: ['v2'] });
    await turns();
    expect(bench.end).toMatchObject({ errorType: 'heldByPatch', message: expect.stringContaining('"v2"') as string });
    expect(charge).not.toHaveBeenCalled();
  });

  it('goes on with code that has only dropped the call of patched, also in parallel branches', async () => {
    const ship = jest.fn();
    const replayed = async ({ step, sleep }: Context) => {
      await step('charge-v2', () => undefined);
      await sleep('nap', 1);
    };
    const bench = new Bench((context) => Promise.all([context.step('ship', ship), replayed(context)]), PATCHED);
    await bench.answer('ship');
    expect(ship).toHaveBeenCalledTimes(1);
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
  });

  it('goes on with code that calls patched, and has dropped a step', async () => {
    const bench = new Bench(({ patched }) => patched('v2'), PATCHED);
    await turns();
    expect(bench.end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
  });
});
