import { standInTimers } from './stand-in-timers.js';

const { setTimeout, setInterval, clearTimeout, setImmediate, nextTick } = standInTimers;

const sleep = (delayMs: number) => new Promise<void>((resolve) => setTimeout(() => resolve(), delayMs));

test('a stand-in timer fires once with its arguments, unless it was cleared', async () => {
  const fired: string[] = [];
  const record = (name: string) => void fired.push(name);
  clearTimeout(setTimeout(record, 1, 'cleared'));
  const timer = setTimeout(record, 1, 'timeout');
  setImmediate(record, 'immediate');
  nextTick(record, 'tick');
  expect(fired).toEqual([]);
  while (fired.length < 3) await sleep(5);
  await sleep(5);
  expect(fired.toSorted()).toEqual(['immediate', 'tick', 'timeout']);
  expect(timer.hasRef()).toBe(false);
});

test('a stand-in interval repeats until its own callback clears it', async () => {
  let calls = 0;
  const timer = setInterval(() => {
    calls += 1;
    if (calls === 3) clearTimeout(timer);
  }, 1);
  while (timer.hasRef()) await sleep(5);
  await sleep(5);
  expect(calls).toBe(3);
});
