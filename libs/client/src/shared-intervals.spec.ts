import { AsyncLocalStorage } from 'node:async_hooks';
import { VirtualClock } from '@synod/testkit';
import { withSharedIntervals } from './shared-intervals.js';

describe('shared intervals', () => {
  it('intervals of one length use one timer, which runs until the last of them is cancelled', () => {
    const cancel = jest.fn();
    const every = jest.fn(() => cancel);
    const timers = withSharedIntervals({ every, after: jest.fn() });
    const cancelFirst = timers.every(100, jest.fn());
    const cancelSecond = timers.every(100, jest.fn());
    expect(every).toHaveBeenCalledTimes(1);
    cancelFirst();
    expect(cancel).not.toHaveBeenCalled();
    cancelSecond();
    expect(cancel).toHaveBeenCalledTimes(1);
  });

  it('each callback runs at its own interval, and a repeated cancellation affects no later callback', () => {
    const clock = new VirtualClock();
    const timers = withSharedIntervals(clock);
    const calls: string[] = [];
    const cancel = timers.every(100, () => calls.push('cancelled'));
    cancel();
    timers.every(100, () => calls.push(`short at ${clock.nowMs}`));
    timers.every(250, () => calls.push(`long at ${clock.nowMs}`));
    cancel();
    clock.advance(300);
    expect(calls).toEqual(['short at 100', 'short at 200', 'long at 250', 'short at 300']);
  });

  it('a callback runs in the async context in which its interval was started', () => {
    const clock = new VirtualClock();
    const timers = withSharedIntervals(clock);
    const worker = new AsyncLocalStorage<string>();
    const seen: unknown[] = [];
    for (const name of ['w1', 'w2']) worker.run(name, () => timers.every(100, () => seen.push(worker.getStore())));
    clock.advance(100);
    expect(seen).toEqual(['w1', 'w2']);
  });

  it("a callback's error is thrown after the other callbacks have run", () => {
    const clock = new VirtualClock();
    const timers = withSharedIntervals(clock);
    const other = jest.fn();
    timers.every(100, () => {
      throw new Error('broken');
    });
    timers.every(100, other);
    expect(() => clock.advance(150)).toThrow('broken');
    expect(other).toHaveBeenCalledTimes(1);
  });
});
