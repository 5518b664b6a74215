import { setTimeout as pause } from 'node:timers/promises';
import { see, Visitor } from '@synod/e2e';
import type { Browser } from 'playwright-core';
import type { Figure } from './figure.js';
import type { Recording } from './recording.js';

const WATCHED_MS = 15_000;
const OBSERVE = `window.long = [];
  new PerformanceObserver((list) => long.push(...list.getEntries())).observe({ type: 'longtask' })`;
/**
 * A browser script that returns how many main-thread tasks took over 50 ms. As a self-check, it then blocks the thread
 * for 60 ms. If that isn't detected, the measurement is broken and the script returns NaN.
 */
const COUNT = `new Promise((resolve) => setTimeout(() => {
  const before = long.length;
  for (const end = performance.now() + 60; performance.now() < end; );
  setTimeout(() => resolve(long.length > before ? before : NaN), 500);
}))`;

/**
 * Measures how well the console copes with 10,000 events per second. It counts the tasks that block the browser's main
 * thread for over 50 ms.
 */
export async function measureFlood(browser: Browser, recording: Recording): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const isShared of [true, false]) {
    const visitor = await Visitor.of(browser);
    if (!isShared) await visitor.context.addInitScript('delete window.SharedWorker');
    const page = await visitor.open(recording.base);
    await see(page, 'Median wait', 'noop');
    await page.evaluate(OBSERVE);
    const { sentEvents, listsServed } = recording;
    await pause(WATCHED_MS);
    const rate = Math.round((1_000 * (recording.sentEvents - sentEvents)) / WATCHED_MS);
    const note = `${rate} events/s for ${WATCHED_MS / 1_000} s; ${recording.listsServed - listsServed} lists drawn`;
    const metric = `tasks over 50 ms, stream in ${isShared ? 'the shared worker' : 'the tab'}`;
    figures.push({ metric, value: await page.evaluate<number>(COUNT), unit: 'tasks', note, atMost: 0 });
    await visitor.context.close();
  }
  return figures;
}
