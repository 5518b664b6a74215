import { setImmediate as nextTurn } from 'node:timers/promises';
import { WorkPerTurn } from '../testing/turns.spec-support.js';
import { SLICE_MS, TimeSlices } from './time-slices.js';

/** Sets up slices whose clock advances by a millisecond for each piece of work, and at no other time. */
function setUp() {
  const work = new WorkPerTurn();
  const slices = new TimeSlices({ monotonicMs: () => work.total });
  const callers: string[] = [];
  const loop = async (name: string, steps: number): Promise<void> => {
    for (let step = 0; step < steps; step += 1) {
      await slices.run(() => work.count());
      callers.push(name);
    }
  };
  return { work, slices, callers, loop };
}

describe('time slices', () => {
  it('a step runs at once while the slice has time left', () => {
    const { work, loop } = setUp();
    void loop('short', 1);
    expect(work.total).toBe(1);
  });

  it.each([1, 200])('%d loops together get at most two slices in a turn of the event loop', async (loops) => {
    const { work, loop } = setUp();
    await Promise.all(Array.from({ length: loops }, () => loop('long', 50)));
    expect(work.total).toBe(loops * 50);
    expect(work.most).toBeLessThanOrEqual(2 * SLICE_MS);
  });

  it('the work of a caller between its steps counts too', async () => {
    const { work, slices } = setUp();
    for (let step = 0; step < 100; step += 1) {
      await slices.run(() => undefined);
      work.count();
    }
    expect(work.most).toBeLessThanOrEqual(2 * SLICE_MS);
  });

  it('loops that have to wait take turns, each for a whole slice', async () => {
    const { callers, loop } = setUp();
    await loop('first', SLICE_MS);
    callers.length = 0;
    await Promise.all([loop('a', 2 * SLICE_MS), loop('b', 2 * SLICE_MS)]);
    expect(callers).toEqual(['a', 'b', 'a', 'b'].flatMap((name) => Array<string>(SLICE_MS).fill(name)));
  });

  it('many short callers that had to wait share one slice', async () => {
    const { work, loop } = setUp();
    const all = Promise.all(Array.from({ length: 2 * SLICE_MS }, () => loop('short', 1)));
    await nextTurn();
    expect(work.total).toBe(2 * SLICE_MS);
    await all;
  });

  it('a new caller does not queue behind the loops that wait', async () => {
    const { slices, loop } = setUp();
    const loops = Promise.all(Array.from({ length: 20 }, () => loop('long', 50)));
    await nextTurn();
    const step = jest.fn();
    void slices.run(step);
    expect(step).toHaveBeenCalled();
    await loops;
  });

  it('a step that overruns its slice is followed by turns without steps', async () => {
    const { work, slices } = setUp();
    let turns = 0;
    let counting = setImmediate(function count() {
      turns += 1;
      counting = setImmediate(count);
    });
    const longStep = (): number => {
      for (let piece = 0; piece < 5 * SLICE_MS; piece += 1) work.count();
      return turns;
    };
    await slices.run(longStep);
    const firstTurn = await slices.run(longStep);
    const secondTurn = await slices.run(longStep);
    clearImmediate(counting);
    expect(secondTurn - firstTurn).toBe(5);
  });

  it('a step that throws fails only its own caller', async () => {
    const { work, slices, loop } = setUp();
    await loop('first', SLICE_MS);
    const failing = slices.run(() => JSON.parse('{') as unknown);
    const next = loop('next', 1);
    await expect(failing).rejects.toThrow('JSON');
    await next;
    expect(work.total).toBe(SLICE_MS + 1);
  });
});
