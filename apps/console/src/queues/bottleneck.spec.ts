import type { Limit, Queue } from '../api/types.js';
import { bottleneckOf } from './bottleneck.js';

const QUEUE = { queue: 'mail', ready: 3, running: 1, waitingForKey: 0, paused: false, limits: ['a', 'b'] };

function bottleneckWith(...limits: readonly object[]): string | undefined {
  const common = { paused: false, running: 2 };
  return bottleneckOf(QUEUE as unknown as Queue, limits.map((limit) => ({ ...common, ...limit })) as Limit[]);
}

describe('what holds back a queue that is in named limits', () => {
  it('a named limit holds the queue back if it is full or has no starts left', () => {
    const b = { name: 'b' };
    expect(bottleneckWith({ name: 'a', settings: { maxRunning: 2 } }, b)).toBe('the concurrency of the limit a');
    expect(bottleneckWith({ name: 'a', tokens: 0 }, b)).toBe('the rate of the limit a');
    expect(bottleneckWith({ name: 'a', settings: { maxRunning: 3 }, tokens: 1 }, b)).toBe('no worker available');
  });

  it('a paused limit is named before a full limit', () => {
    const full = { name: 'a', settings: { maxRunning: 2 } };
    expect(bottleneckWith(full, { name: 'b', pausedUntilMs: '1' })).toBe('the pause of the limit b');
  });

  it("the workers alone aren't blamed while the user can't see one of the queue's limits", () => {
    const unrelated = { name: 'c', paused: true };
    expect(bottleneckWith({ name: 'a' }, unrelated)).toBe('a named limit, or no worker available');
  });
});
