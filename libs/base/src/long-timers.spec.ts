import { LONGEST_TIMER_MS, withLongDelays } from './long-timers.js';

const DAY_MS = 86_400_000;

/** Timers that refuse a delay which Node would cut short. `step` fires the one that is set. */
function bench() {
  let due: { delayMs: number; callback: () => void } | undefined;
  const state = { nowMs: 0, fired: [] as number[] };
  const set = (delayMs: number, callback: () => void) => {
    expect(delayMs).toBeLessThanOrEqual(LONGEST_TIMER_MS);
    due = { delayMs, callback };
    return () => (due = undefined);
  };
  const step = (times: number): void => {
    for (let count = 0; count < times && due !== undefined; count += 1) {
      const { delayMs, callback } = due;
      due = undefined;
      state.nowMs += delayMs;
      callback();
    }
  };
  const note = (): void => void state.fired.push(state.nowMs / DAY_MS);
  return { timers: withLongDelays({ after: set, every: set }), step, note, fired: state.fired };
}

describe('timers with long delays', () => {
  it('a delay of 60 days ends after 60 days', () => {
    const { timers, step, note, fired } = bench();
    timers.after(60 * DAY_MS, note);
    step(10);
    expect(fired).toEqual([60]);
  });

  it('an interval of 30 days repeats every 30 days, until it is cancelled', () => {
    const { timers, step, note, fired } = bench();
    const cancel = timers.every(30 * DAY_MS, note);
    step(5);
    cancel();
    step(10);
    expect(fired).toEqual([30, 60]);
  });

  it('a delay of Infinity never ends', () => {
    const { timers, step, note, fired } = bench();
    timers.after(Infinity, note);
    step(10);
    expect(fired).toEqual([]);
  });
});
