import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';

const AXE = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const VIOLATIONS = `axe.run({ preload: false, resultTypes: ['violations'] }).then(({ violations }) =>
  violations.map(({ id, impact, nodes }) => id + ' (' + impact + ') ' + nodes[0].html))`;

const SCREENS = [
  { width: 390, colorScheme: 'dark' },
  { width: 1_440, colorScheme: 'light' },
] as const;

/**
 * Returns axe's findings on the current page, and reports if it scrolls sideways. The page is checked on a phone in the
 * dark theme, and then on a wide screen in the light theme.
 */
export async function pageFlaws(page: Page): Promise<string[]> {
  await page.getByRole('heading', { level: 1 }).waitFor();
  await page.locator('[aria-busy]').first().waitFor({ state: 'detached' });
  if (await page.evaluate<boolean>('window.axe === undefined')) await page.evaluate(AXE);
  const flaws: string[] = [];
  for (const { width, colorScheme } of SCREENS) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    const found = await page.evaluate<string[]>(VIOLATIONS);
    if ((await page.evaluate<number>('document.documentElement.scrollWidth')) > width) found.push('scrolls sideways');
    flaws.push(...found.map((flaw) => `${page.url()} (${width} px, ${colorScheme}): ${flaw}`));
  }
  return flaws;
}
