// node tools/screenshots.mjs [--base-port PORT]: takes the pictures of the README and the manual, in docs/using/console,
// from a new cluster of `synod dev --demo`. Run `npx nx build cli` first. It takes about a minute.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';
import { appMain, fail } from './lib/ensure.mjs';
import { ROOT } from './lib/workspace.mjs';

const SCHEDULE = 'nightly-sales';
const BACKFILL_TIMEOUT_MS = 180_000;

const { values } = parseArgs({ options: { 'base-port': { type: 'string', default: '8400' } } });
const basePort = values['base-port'];
const url = `http://127.0.0.1:${Number(basePort) + 101}`;

if (!existsSync(appMain('cli'))) fail('build the programs first: npx nx build cli', 2);
const executablePath = execFileSync(process.execPath, [join(ROOT, 'tools/chromium.mjs')], { encoding: 'utf8' }).trim();
const data = mkdtempSync(join(tmpdir(), 'synod-'));
// The IPC channel makes the cluster exit even if this script is killed.
const demo = spawn(process.execPath, [appMain('cli'), 'dev', '--demo', '--data', data, '--base-port', basePort], {
  stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
});
const exited = once(demo, 'exit');
try {
  await awaitReady();
  const runs = await finishedRuns();
  const failed = runs.find(({ state }) => state === 'failed');
  await takePictures([
    { name: 'runs', path: `/schedules/${SCHEDULE}`, showing: 'typically takes', colorScheme: 'light' },
    { name: 'overview', path: '/', showing: 'sync-inventory', colorScheme: 'light' },
    { name: 'job', path: `/jobs/${failed.jobId}.transform`, showing: 'at toEuros', colorScheme: 'dark' },
  ]);
} finally {
  demo.kill('SIGTERM');
  await exited;
  rmSync(data, { recursive: true, force: true });
}

async function awaitReady() {
  for await (const line of createInterface({ input: demo.stdout })) if (line === 'ready') return;
  throw new Error('synod dev --demo did not start: see its message above');
}

/** Waits until the schedule's backfilled runs have finished, and returns them. */
async function finishedRuns() {
  const signal = AbortSignal.timeout(BACKFILL_TIMEOUT_MS);
  for (;;) {
    const response = await fetch(`${url}/v1/jobs?schedule=${SCHEDULE}`, { signal });
    if (!response.ok) throw new Error(`listing the runs failed: ${await response.text()}`);
    const { jobs } = await response.json();
    if (jobs.every(({ state }) => state === 'succeeded' || state === 'failed')) return jobs;
    await pause(1_000);
  }
}

/** Takes each picture once its page has loaded and has the text `showing`. */
async function takePictures(pictures) {
  const browser = await chromium.launch({ executablePath });
  try {
    const page = await browser.newPage({ viewport: { width: 1_280, height: 836 }, timezoneId: 'Europe/Berlin' });
    for (const { name, path, showing, colorScheme } of pictures) {
      await page.emulateMedia({ colorScheme });
      await page.goto(url + path);
      await page.getByText('Live from').waitFor();
      await page.getByRole('main').getByText(showing).filter({ visible: true }).first().waitFor();
      await page.locator('[aria-busy]').first().waitFor({ state: 'detached' });
      const file = join(ROOT, 'docs/using/console', `${name}.png`);
      await page.screenshot({ path: file, animations: 'disabled' });
      process.stdout.write(`${relative(ROOT, file)}\n`);
    }
  } finally {
    await browser.close();
  }
}
