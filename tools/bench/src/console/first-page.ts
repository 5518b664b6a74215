import { see, Visitor } from '@synod/e2e';
import type { Browser } from 'playwright-core';
import { waits, whenPainted, type Figure } from './figure.js';

const LOADS = 5;
const IS_SHOWN = `document.querySelector('.verdict') && document.querySelectorAll('tbody tr').length === 20`;
const BYTES = `performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)`;

/** Measures the time from the start of navigation until the overview is shown, each time with an empty cache. */
export async function measureFirstPage(browser: Browser, base: string, note: string): Promise<Figure[]> {
  const timesMs: number[] = [];
  const bytes: number[] = [];
  for (let load = 0; load < LOADS; load += 1) {
    const { context } = await Visitor.of(browser);
    await context.addInitScript(`window.shown = ${whenPainted(IS_SHOWN)}`);
    const page = await context.newPage();
    await page.goto(base);
    timesMs.push(await page.evaluate<number>('window.shown'));
    await see(page, 'Median wait', 'No schedule is late');
    bytes.push(await page.evaluate<number>(BYTES));
    await context.close();
  }
  return [
    ...waits('health summary and 20 jobs shown', timesMs, note),
    {
      metric: 'first page as sent, with answers of the API',
      value: Math.max(...bytes) / 1_024,
      unit: 'KiB',
      note,
      atMost: 250,
    },
  ];
}
