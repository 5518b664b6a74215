import { IdleTimeout } from './idle-timeout.js';

describe('a limit of silence', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it('counts only from when it is set, and begins anew with each part that comes', async () => {
    const silence = new IdleTimeout(1_000);
    await jest.advanceTimersByTimeAsync(5_000);
    silence.set();
    for (let part = 0; part < 5; part += 1) {
      await jest.advanceTimersByTimeAsync(900);
      await silence.during(Promise.resolve());
    }
    expect(silence.signal.aborted).toBe(false);
    await jest.advanceTimersByTimeAsync(1_000);
    expect(silence.signal.aborted).toBe(true);
  });

  it('the time in which a part is dealt with is none, also when it began before', async () => {
    const silence = new IdleTimeout(1_000);
    let written = (): void => undefined;
    const done = silence.during(new Promise<void>((resolve) => (written = resolve)));
    silence.set();
    await jest.advanceTimersByTimeAsync(60_000);
    expect(silence.signal.aborted).toBe(false);
    written();
    await done;
    await jest.advanceTimersByTimeAsync(999);
    expect(silence.signal.aborted).toBe(false);
    silence.clear();
    await jest.advanceTimersByTimeAsync(5_000);
    expect(silence.signal.aborted).toBe(false);
  });
});
