import { STEPPED_TIME } from './stepped-time.js';

jest.useFakeTimers(STEPPED_TIME);

test('a stall of the process does not use up a deadline', async () => {
  const startedAtMs = Date.now();
  let deadlinePassed = false;
  setTimeout(() => (deadlinePassed = true), 50);

  const stallEndsAtMs = jest.getRealSystemTime() + 100;
  while (jest.getRealSystemTime() < stallEndsAtMs) continue;
  await new Promise((resolve) => setTimeout(resolve, 5));

  expect(Date.now() - startedAtMs).toBe(5);
  expect(deadlinePassed).toBe(false);
});
