import { IdleTimeout } from './idle-timeout.js';

describe('an idle timeout', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  it('counts only after it is set, and restarts with each chunk', async () => {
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

  it('does not count the time spent handling a chunk, even if handling began before it was set', async () => {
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
