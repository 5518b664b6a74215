import { suspendAwareClock } from './platform.js';

describe('the clock that leases count by', () => {
  test('keeps counting while the host is suspended, and never goes back', () => {
    let awakeMs = 1_000.4;
    let sleptMs = 0;
    const clock = suspendAwareClock(
      () => awakeMs,
      () => Math.floor((awakeMs + sleptMs) / 10) * 10,
    );
    expect(clock()).toBe(1_000.4);
    awakeMs += 5.5;
    expect(clock()).toBe(1_005.9);
    sleptMs = 3_600_000;
    const woken = clock();
    expect(woken).toBeGreaterThan(3_600_990);
    expect(woken).toBeLessThanOrEqual(3_601_005.9);
    awakeMs += 1;
    expect(clock()).toBeGreaterThanOrEqual(woken + 1);
  });

  test('does not mistake a pause of the process for a suspend of the host', () => {
    let awakeMs = 1_000;
    const clock = suspendAwareClock(
      () => awakeMs,
      () => {
        const uptimeMs = awakeMs;
        awakeMs += 7_000;
        return uptimeMs;
      },
    );
    expect([clock(), clock()]).toEqual([8_000, 15_000]);
  });

  test('is the plain clock if the uptime is unavailable', () => {
    expect(
      suspendAwareClock(
        () => 42,
        () => undefined,
      )(),
    ).toBe(42);
  });
});
