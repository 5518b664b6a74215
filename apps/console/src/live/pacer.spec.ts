import { Pacer } from './pacer.js';

describe('pacer', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  function started(answer = () => Promise.resolve(true)) {
    const refresh = jest.fn(answer);
    const pacer = new Pacer(refresh, { busyMs: 5_000, idleMs: 30_000 });
    pacer.now();
    const runsIn = async (durationMs: number) => {
      refresh.mockClear();
      await jest.advanceTimersByTimeAsync(durationMs);
      return refresh.mock.calls.length;
    };
    return { pacer, runsIn };
  }
  const slowly = () => new Promise<boolean>((resolve) => setTimeout(() => resolve(true), 1_000));

  it('slows down while changes go on, and is quick again after a quiet time', async () => {
    const { pacer, runsIn } = started();
    const changes = setInterval(() => pacer.soon(), 500);
    await runsIn(20_000);
    expect(await runsIn(60_000)).toBe(12);
    clearInterval(changes);
    await runsIn(20_000);
    pacer.soon();
    expect(await runsIn(1)).toBe(1);
    pacer.soon();
    expect(await runsIn(1_000)).toBe(1);
  });

  it('is slow at once in a flood', async () => {
    const { pacer, runsIn } = started();
    pacer.soon();
    pacer.later();
    expect([await runsIn(4_999), await runsIn(2)]).toEqual([0, 1]);
  });

  it('asks less often for what takes long', async () => {
    const { pacer, runsIn } = started(slowly);
    setInterval(() => pacer.soon(), 500);
    await runsIn(20_000);
    expect(await runsIn(110_000)).toBe(10);
  });

  it('does not lose a change that came during a run', async () => {
    const { pacer, runsIn } = started(slowly);
    pacer.soon();
    expect([await runsIn(999), await runsIn(10_000)]).toEqual([0, 1]);
  });

  it('is quiet while nobody looks, and catches up then', async () => {
    const { pacer, runsIn } = started();
    pacer.setActive(false);
    pacer.soon();
    expect(await runsIn(600_000)).toBe(0);
    pacer.setActive(true);
    expect(await runsIn(1)).toBe(1);
  });

  it('tries again after a failure, until it is stopped', async () => {
    const { pacer, runsIn } = started(() => Promise.resolve(false));
    expect(await runsIn(1_500)).toBe(2);
    pacer.stop();
    expect(await runsIn(600_000)).toBe(0);
  });
});
