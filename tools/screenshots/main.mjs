// node tools/screenshots/main.mjs [demo] [pipelines] [--base-port PORT] [--data DIR]: takes the pictures of the README
// and the manual, in docs/using/console. Run `npx nx build cli` first. Each scene has its own cluster, and by default
// all are taken: `demo` takes about a minute, and `pipelines` several. --data keeps the clusters, so that the next run
// is quick.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';
import { appMain, fail } from '../lib/ensure.mjs';
import { createSamplePipelines } from './sample-pipelines.mjs';
import { ROOT } from '../lib/workspace.mjs';

const SCHEDULE = 'nightly-sales';
const BACKFILL_TIMEOUT_MS = 180_000;

const SCENES = {
  demo: { flags: ['--demo'], prepare: demoPictures },
  pipelines: { flags: ['--coordinators', '1', '--capacity', '16'], prepare: pipelinePictures },
};

const { values, positionals } = parseArgs({
  options: { 'base-port': { type: 'string', default: '8400' }, data: { type: 'string' } },
  allowPositionals: true,
});
const basePort = values['base-port'];
const url = `http://127.0.0.1:${Number(basePort) + 101}`;
const scenes = positionals.length > 0 ? positionals : Object.keys(SCENES);

if (!scenes.every((name) => Object.hasOwn(SCENES, name))) fail(`the scenes are: ${Object.keys(SCENES).join(', ')}`, 2);
if (!existsSync(appMain('cli'))) fail('build the programs first: npx nx build cli', 2);
const executablePath = execFileSync(process.execPath, [join(ROOT, 'tools/fetch/chromium.mjs')], {
  encoding: 'utf8',
}).trim();
for (const name of scenes) await takeScene(name);

async function takeScene(name) {
  const { flags, prepare } = SCENES[name];
  const data = values.data === undefined ? mkdtempSync(join(tmpdir(), 'synod-')) : join(values.data, name);
  const place = ['--data', data, '--base-port', basePort, '--access', 'open'];
  // The IPC channel makes the cluster exit even if this script is killed.
  const dev = spawn(process.execPath, [appMain('cli'), 'dev', ...flags, ...place], {
    stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
  });
  const exited = once(dev, 'exit');
  try {
    await awaitReady(dev);
    await takePictures(await prepare());
  } finally {
    dev.kill('SIGTERM');
    await exited;
    if (values.data === undefined) rmSync(data, { recursive: true, force: true });
  }
}

async function awaitReady(dev) {
  for await (const line of createInterface({ input: dev.stdout })) if (line === 'ready') return;
  throw new Error('synod dev did not start: see its message above');
}

async function demoPictures() {
  const failed = (await finishedRuns()).find(({ state }) => state === 'failed');
  return [
    { name: 'runs', path: `/schedules/${SCHEDULE}`, showing: 'typically takes', colorScheme: 'light', height: 1_200 },
    { name: 'overview', path: '/', showing: 'sync-inventory', colorScheme: 'light' },
    { name: 'job', path: `/jobs/${failed.jobId}.transform`, showing: 'at toEuros', colorScheme: 'dark' },
  ];
}

async function pipelinePictures() {
  const badDay = await createSamplePipelines(url, `127.0.0.1:${Number(basePort) + 1}`);
  return [
    {
      name: 'calendar',
      path: `/schedules/orders?day=${badDay}`,
      showing: '13:00',
      colorScheme: 'light',
      height: 1_120,
    },
    { name: 'graph', path: '/schedules?view=graph', showing: 'board-report', colorScheme: 'light', height: 1_240 },
  ];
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
    const page = await browser.newPage({ timezoneId: 'Europe/Berlin' });
    for (const { name, path, showing, colorScheme, height = 836 } of pictures) {
      await page.setViewportSize({ width: 1_280, height });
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
