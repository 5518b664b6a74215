import { VirtualClock } from '@synod/testkit';
import { ConcurrencyLimiter } from './concurrency-limiter.js';

describe('a concurrency limiter with two permits', () => {
  const time = new VirtualClock();
  const turnstile = new ConcurrencyLimiter(2);

  it('admits two callers, then the others in order as permits are released; a caller that gave up takes no permit', async () => {
    const passed: string[] = [];
    const enter = async (name: string, atMostMs = 1_000, signal?: AbortSignal) => {
      const leave = await turnstile.enter({ timers: time, atMostMs, signal });
      passed.push(leave === undefined ? `${name} gave up` : name);
      return leave;
    };
    const aborted = new AbortController();
    const [first, second] = await Promise.all([enter('a'), enter('b')]);
    const others = [enter('c'), enter('hurried', 100), enter('aborted', 1_000, aborted.signal), enter('d')];
    aborted.abort();
    time.advance(100);
    await Promise.all([others[1], others[2]]);
    first?.();
    (await others[0])?.();
    (await others[3])?.();
    second?.();
    expect(passed).toEqual(['a', 'b', 'aborted gave up', 'hurried gave up', 'c', 'd']);
    const [again] = await Promise.all([turnstile.enter(), turnstile.enter()]);
    const patient = turnstile.enter();
    again();
    expect(await patient).toBeDefined();
  });
});
