import { VirtualClock } from '@synod/testkit';
import { advance, settled } from '../../testing/basics.spec-support.js';
import { LeaderLoop } from './leader-loop.js';

/** A loop whose passes return the given results in order, and then Infinity. */
function setUp(...found: (number | Promise<number>)[]) {
  const clock = new VirtualClock();
  const startMs = clock.monotonicMs();
  const looks: number[] = [];
  const look = () => {
    looks.push(clock.monotonicMs() - startMs);
    return found.shift() ?? Infinity;
  };
  return { clock, looks, loop: new LeaderLoop(look, { clock, timers: clock }) };
}

/** A promise for work in progress, and a function that finishes the work. */
function work() {
  let end: (restMs: number) => void = () => undefined;
  const done = new Promise<number>((resolve) => (end = resolve));
  return { done, end: (restMs: number) => end(restMs) };
}

describe('the loop of a leader', () => {
  it('looks when it begins to lead, then when the last look said so or when woken, once for many wakes', async () => {
    const { clock, looks, loop } = setUp(100, 100);
    loop.wake();
    await advance(clock, 50);
    expect([loop.lead(), loop.lead()]).toEqual([true, false]);
    await advance(clock, 100);
    expect(looks).toEqual([50, 150]);
    for (let times = 0; times < 3; times += 1) loop.wake();
    await settled();
    expect(looks).toEqual([50, 150, 150]);
    await advance(clock, 1_000);
    expect(looks).toHaveLength(3);
  });

  it('looks at nothing while something is under way, nor in the rest that follows; then it does', async () => {
    const { done, end } = work();
    const { clock, looks, loop } = setUp(done);
    loop.lead();
    await advance(clock, 100);
    loop.wake();
    await settled();
    end(30);
    await settled();
    loop.wake();
    await advance(clock, 20);
    expect(looks).toEqual([0]);
    await advance(clock, 10);
    expect(looks).toEqual([0, 130]);
  });

  it('what an earlier leadership had under way ends nothing of this one', async () => {
    const before = work();
    const now = work();
    const { clock, looks, loop } = setUp(before.done, now.done);
    loop.lead();
    await settled();
    const stillLeading = loop.stillLeading();
    loop.yield();
    expect(clock.pendingEvents).toBe(0);
    loop.lead();
    await settled();
    expect([loop.leading, stillLeading(), looks.length]).toEqual([true, false, 2]);
    before.end(0);
    await settled();
    expect(looks).toHaveLength(2);
    now.end(0);
    await settled();
    expect(looks).toHaveLength(3);
  });

  it('that yields looks no more, whatever was due', async () => {
    const { clock, looks, loop } = setUp(10);
    loop.lead();
    await settled();
    loop.wake();
    loop.yield();
    await advance(clock, 100);
    expect(looks).toHaveLength(1);
  });
});
