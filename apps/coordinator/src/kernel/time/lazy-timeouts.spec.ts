import { VirtualClock } from '@synod/testkit';
import { ARMING_DELAY_MS, LazyTimeouts } from './lazy-timeouts.js';

describe('lazy timeouts', () => {
  it('short and long timeouts fire exactly when they are due', () => {
    const clock = new VirtualClock();
    const timeouts = new LazyTimeouts(clock, clock);
    const elapsed: number[] = [];
    const delays = [1, ARMING_DELAY_MS, ARMING_DELAY_MS + 1, 500, 5_000];
    for (const delayMs of delays) {
      const startMs = clock.monotonicMs();
      timeouts.after(delayMs, () => elapsed.push(clock.monotonicMs() - startMs));
      clock.advance(60);
    }
    clock.advance(10_000);
    expect(elapsed).toEqual(delays);
  });

  it.each([0, 2 * ARMING_DELAY_MS])('a timeout that is cancelled after %d ms never fires', (afterMs) => {
    const clock = new VirtualClock();
    const callback = jest.fn();
    const cancel = new LazyTimeouts(clock, clock).after(1_000, callback);
    clock.advance(afterMs);
    cancel();
    clock.advance(10_000);
    expect(callback).not.toHaveBeenCalled();
  });

  it('timeouts that are cancelled soon share one timer', () => {
    const clock = new VirtualClock();
    const after = jest.spyOn(clock, 'after');
    const timeouts = new LazyTimeouts(clock, clock);
    for (let count = 0; count < 10; count += 1) timeouts.after(1_000, () => undefined)();
    clock.advance(10_000);
    expect(after).toHaveBeenCalledTimes(1);
  });
});
