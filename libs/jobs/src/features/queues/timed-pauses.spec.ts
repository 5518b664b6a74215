import { RetryDriver } from '../durable-steps/retry/journal-retry.spec-support.js';

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

const PAUSE = { type: 'pauseQueue', queue: 'mail', paused: true, reason: '' } as const;

function roomAfter(durationMs: number): number {
  driver.nowMs += durationMs;
  driver.command({ type: 'advanceTime' });
  return driver.machine.queueRoom('mail');
}

it('the longest timed pause counts, survives a checkpoint, and leaves nothing behind', () => {
  for (const forMs of [1_000, 5_000, 2_000]) driver.command({ ...PAUSE, forMs });
  const pausedUntilMs = driver.nowMs + 5_000;
  expect(driver.restarted().queue('mail')).toMatchObject({ paused: false, pausedUntilMs, revision: 0 });
  expect(driver.restarted().nextDueMs).toBe(pausedUntilMs);
  expect([roomAfter(4_999), roomAfter(1)]).toEqual([0, Infinity]);
  expect(driver.machine.queue('mail')).toBeUndefined();
});

it.each([
  ['before', [{ reason: 'repairs' }, { forMs: 1_000 }]],
  ['during', [{ forMs: 1_000 }, { reason: 'repairs' }]],
  ['before the early end of', [{ forMs: 1_000 }, { reason: 'repairs' }, { forMs: 0 }]],
])('a manual pause that begins %s a timed pause outlasts it', (_, pauses) => {
  for (const pause of pauses) driver.command({ ...PAUSE, ...pause });
  expect(roomAfter(1_000)).toBe(0);
  expect(driver.machine.queue('mail')).toMatchObject({ paused: true, pauseReason: 'repairs' });
});

it.each([{ paused: false }, { forMs: 0 }])('a command with %j ends a timed pause at once', (end) => {
  driver.command({ ...PAUSE, forMs: 1_000 });
  driver.command({ ...PAUSE, ...end });
  expect(roomAfter(0)).toBe(Infinity);
});

it('a timed pause keeps its remaining time when cluster time is set back', () => {
  driver.command({ ...PAUSE, forMs: 1_000 });
  driver.nowMs -= 60_000;
  driver.command({ type: 'resetTime' });
  expect([roomAfter(999), roomAfter(1)]).toEqual([0, Infinity]);
});
