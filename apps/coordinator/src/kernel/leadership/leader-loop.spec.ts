import { VirtualClock } from '@synod/testkit';
import { advance, settled } from '../../testing/basics.spec-support.js';
import { LeaderLoop } from './leader-loop.js';

/** Creates a loop whose iterations return the given results in order, and then Infinity. */
function setUp(...results: (number | Promise<number>)[]) {
  const clock = new VirtualClock();
  const startMs = clock.monotonicMs();
  const passes: number[] = [];
  const pass = () => {
    passes.push(clock.monotonicMs() - startMs);
    return results.shift() ?? Infinity;
  };
  return { clock, passes, loop: new LeaderLoop(pass, { clock, timers: clock }) };
}

/** A promise for work in progress, and a function that finishes the work. */
function work() {
  let end: (restMs: number) => void = () => undefined;
  const done = new Promise<number>((resolve) => (end = resolve));
  return { done, end: (restMs: number) => end(restMs) };
}

describe('leader loop', () => {
  it('runs a pass when it starts, after the returned delay, and once for many wakes', async () => {
    const { clock, passes, loop } = setUp(100, 100);
    loop.wake();
    await advance(clock, 50);
    expect([loop.lead(), loop.lead()]).toEqual([true, false]);
    await advance(clock, 100);
    expect(passes).toEqual([50, 150]);
    for (let times = 0; times < 3; times += 1) loop.wake();
    await settled();
    expect(passes).toEqual([50, 150, 150]);
    await advance(clock, 1_000);
    expect(passes).toHaveLength(3);
  });

  it('runs no pass during asynchronous work or the pause that follows it', async () => {
    const { done, end } = work();
    const { clock, passes, loop } = setUp(done);
    loop.lead();
    await advance(clock, 100);
    loop.wake();
    await settled();
    end(30);
    await settled();
    loop.wake();
    await advance(clock, 20);
    expect(passes).toEqual([0]);
    await advance(clock, 10);
    expect(passes).toEqual([0, 130]);
  });

  it('ignores the completion of work from an earlier leadership', async () => {
    const before = work();
    const now = work();
    const { clock, passes, loop } = setUp(before.done, now.done);
    loop.lead();
    await settled();
    const stillLeading = loop.stillLeading();
    loop.yield();
    expect(clock.pendingEvents).toBe(0);
    loop.lead();
    await settled();
    expect([loop.leading, stillLeading(), passes.length]).toEqual([true, false, 2]);
    before.end(0);
    await settled();
    expect(passes).toHaveLength(2);
    now.end(0);
    await settled();
    expect(passes).toHaveLength(3);
  });

  it('runs no pass after it yields, even if one was due', async () => {
    const { clock, passes, loop } = setUp(10);
    loop.lead();
    await settled();
    loop.wake();
    loop.yield();
    await advance(clock, 100);
    expect(passes).toHaveLength(1);
  });
});
