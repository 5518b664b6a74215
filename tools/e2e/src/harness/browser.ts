import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { Browser, BrowserContext, BrowserContextOptions, Locator, Page } from 'playwright-core';
import { ROOT } from './processes.js';

/** Command-line flags that keep Chromium from contacting anything but the cluster. */
const FLAGS = [
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

let found: { readonly path: string; readonly missing: string | undefined } | undefined;

function findChromium() {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(ROOT, 'tools/fetch/chromium.mjs')], {
    encoding: 'utf8',
  });
  if (status !== 0 && process.env['CI'] === 'true') throw new Error(`CI needs Chromium: ${stderr}`);
  return { path: stdout.trim(), missing: status === 0 ? undefined : stderr.trim() };
}

/** Returns the reason why Chromium is unavailable, or undefined if it is available. */
export function chromiumMissing(): string | undefined {
  return (found ??= findChromium()).missing;
}

export async function launchChromium(flags: readonly string[] = []): Promise<Browser> {
  const { path, missing } = (found ??= findChromium());
  if (missing !== undefined) throw new Error(missing);
  // Playwright is imported lazily: it is slow to load, and most users of the harness need no browser.
  const { chromium } = await import('playwright-core');
  return chromium.launch({ executablePath: path, args: [...FLAGS, ...flags], timeout: HANG_LIMIT_MS });
}

/** One person's browser: tabs that share cookies and a SharedWorker. */
export class Visitor {
  /** Uncaught errors and Content Security Policy violations in any tab. */
  readonly faults: string[] = [];

  private constructor(readonly context: BrowserContext) {
    context.setDefaultTimeout(HANG_LIMIT_MS);
    context.on('weberror', (thrown) => this.faults.push(String(thrown.error().stack)));
    context.on('console', (message) => {
      if (message.text().includes('Content Security Policy')) this.faults.push(message.text());
    });
  }

  static async of(browser: Browser, options: BrowserContextOptions = {}): Promise<Visitor> {
    return new Visitor(
      await browser.newContext({ viewport: { width: 1_440, height: 900 }, timezoneId: 'UTC', ...options }),
    );
  }

  /** Opens a tab, signs in if a token is given, and waits until the console shows live data. */
  async open(url: string, token?: string): Promise<Page> {
    const page = await this.context.newPage();
    await page.goto(url);
    if (token !== undefined) {
      await fill(page, { Token: token });
      await press(page, 'Sign in');
    }
    await see(page, 'Live from');
    return page;
  }
}

/** Clicks the buttons with these names, in order. */
export async function press(within: Page | Locator, ...names: readonly string[]): Promise<void> {
  for (const name of names) await within.getByRole('button', { name, exact: true }).click();
}

/** Clicks a button of the open dialog, and waits until the dialog has closed. */
export async function confirm(page: Page, name: string): Promise<void> {
  await press(page.getByRole('dialog'), name);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Clicks the links with these names, in order. */
export async function follow(within: Page | Locator, ...names: readonly (string | RegExp)[]): Promise<void> {
  for (const name of names) await within.getByRole('link', { name, exact: true }).first().click();
}

/** Fills in form fields. `values` maps each field's label to its text. */
export async function fill(within: Page | Locator, values: Readonly<Record<string, string>>): Promise<void> {
  for (const [label, value] of Object.entries(values)) await within.getByLabel(label, { exact: true }).fill(value);
}

/** Waits until each text is shown. */
export async function see(within: Page | Locator, ...texts: readonly (string | RegExp)[]): Promise<void> {
  for (const text of texts) await within.getByText(text).filter({ visible: true }).first().waitFor();
}

/** Unfolds the ledger on a schedule's page, and returns its table. */
export async function openLedger(page: Page): Promise<Locator> {
  await page.getByRole('region', { name: 'Ledger' }).locator('summary').click();
  return page.getByRole('table', { name: 'Ledger' });
}
