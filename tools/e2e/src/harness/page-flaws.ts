import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';

const AXE = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const VIOLATIONS = `axe.run({ preload: false, resultTypes: ['violations'] }).then(({ violations }) =>
  violations.map(({ id, impact, nodes }) => id + ' (' + impact + ') ' + nodes[0].html))`;

const SCREENS = [
  { width: 390, colorScheme: 'dark' },
  { width: 1_440, colorScheme: 'light' },
] as const;

/** Reports the current page's layout flaws and axe's findings. */
export async function pageFlaws(page: Page): Promise<string[]> {
  if (await page.evaluate<boolean>('window.axe === undefined')) await page.evaluate(AXE);
  return onEachScreen(page, async () => [...(await checkLayout(page)), ...(await page.evaluate<string[]>(VIOLATIONS))]);
}

/** Reports if the current page scrolls sideways, or has turned a user's text into markup. Much faster than axe. */
export function layoutFlaws(page: Page): Promise<string[]> {
  return onEachScreen(page, () => checkLayout(page));
}

async function checkLayout(page: Page): Promise<string[]> {
  const flaws: string[] = [];
  if (await page.evaluate<boolean>('document.documentElement.scrollWidth > innerWidth')) flaws.push('scrolls sideways');
  // Tests put these two tags in users' text. The console itself uses neither.
  if ((await page.locator('img, b').count()) > 0) flaws.push('text became markup');
  return flaws;
}

/** Runs a check of the loaded page on a phone in the dark theme, and then on a wide screen in the light theme. */
async function onEachScreen(page: Page, check: () => Promise<string[]>): Promise<string[]> {
  await page.getByRole('heading', { level: 1 }).waitFor();
  await page.locator('[aria-busy]').first().waitFor({ state: 'detached' });
  const flaws: string[] = [];
  for (const { width, colorScheme } of SCREENS) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    const found = await check();
    flaws.push(...found.map((flaw) => `${page.url()} (${width} px, ${colorScheme}): ${flaw}`));
  }
  return flaws;
}
