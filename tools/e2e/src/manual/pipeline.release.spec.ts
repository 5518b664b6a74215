import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { FOLLOWED } from '../harness/pages.js';
import { ownEnv, ROOT } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import type { Arrange } from '../harness/snippets.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, mountMissing, until } from '../index.js';

const MINUTE_MS = 60_000;

const noMount = mountMissing();
if (noMount !== undefined) process.stderr.write(`skipped: an agent that can't see the user's folder: ${noMount}\n`);
const withMount = noMount === undefined ? it : it.skip;

/** The directory in which the user follows the page. */
const home = createWorkDirectory('synod-pipeline-');
const folder = join(home, 'sales');

/** Starts a program in a mount namespace in which the user's directory is empty. */
const HIDING_HOME = ['unshare', '--mount', 'sh', '-c', 'mount -t tmpfs empty "$0" && exec "$@"', home];

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({
    coordinators: 1,
    agents: 1,
    agentWrapper: noMount === undefined ? HIDING_HOME : [],
    runCli: runCliInProcess,
  });
});

afterAll(async () => {
  await cluster.stop();
});

async function synod(...args: string[]): Promise<string> {
  const { status, stdout, stderr } = await cluster.cli(args);
  if (status !== 0) throw new Error(`synod ${args.join(' ')}: status ${String(status)}\n${stderr}`);
  return stdout;
}

/** The daily cron expression that fires at this second in the schedule's time zone. */
function dailyAt(timeMs: number): string {
  const clock = new Date(timeMs).toLocaleTimeString('en-GB', { timeZone: 'Europe/Berlin' });
  return `${clock.split(':').reverse().map(Number).join(' ')} * * *`;
}

/**
 * Lets the timer fire the schedule once, by moving its time of day to a moment from now. If the moment has passed
 * before the cluster hears of it, the next one is further away. Returns the job's id.
 */
async function firedByTimer(): Promise<string> {
  let leadMs = 1_000;
  return until('a firing by the timer', async () => {
    const { ledger, nextNominalMs = Infinity } = await cluster.client.schedules.get('sales');
    const jobId = ledger.find((line) => line.origin === 'timer' && line.jobId !== undefined)?.jobId;
    if (jobId === undefined && nextNominalMs > Date.now() + MINUTE_MS) {
      leadMs *= 2;
      await synod('schedule', 'edit', 'sales', '--cron', dailyAt(Date.now() + leadMs));
    }
    return jobId;
  });
}

/** The night passes while the user's folder is gone, as if their machine were off. */
const night: Arrange = async () => {
  renameSync(folder, `${folder}.away`);
  const { state, nominalMs = 0, jobId } = await cluster.client.wait(await firedByTimer());
  const date = new Date(nominalMs).toLocaleDateString('sv-SE', { timeZone: 'Europe/Berlin' });
  expect([state, await synod('job', 'logs', `${jobId}.load`)]).toEqual(['succeeded', `loaded ${date} eu: 200\n`]);
  renameSync(`${folder}.away`, folder);
  await synod('apply', folder, '--set', 'sales', '--force');
  return {};
};

const backfillHasRun: Arrange = async () => {
  const { ledger } = await cluster.client.schedules.get('sales');
  const jobIds = ledger.flatMap(({ origin, jobId }) => (origin === 'backfill' && jobId !== undefined ? [jobId] : []));
  const outputs = await Promise.all(jobIds.map((jobId) => synod('job', 'logs', `${jobId}.load`)));
  expect(outputs.toSorted()).toEqual([2, 3, 4, 5, 6, 7, 8].map((day) => `loaded 2026-11-0${String(day)} eu: 200\n`));
  return {};
};

const runAwaitsApproval: Arrange = async () => {
  await until(
    'the step to wait',
    async () => (await synod('jobs', '--awaiting-signal')).includes('approve') || undefined,
  );
  return {};
};

const changeIsApplied: Arrange = async () => {
  const jobId = (await synod('schedule', 'trigger', 'sales', '--date', '2026-10-17', '--wait')).trim();
  expect(await synod('job', 'logs', `${jobId}.load`)).toBe('stored 2026-10-17 eu: 200\n');
  expect((await cluster.cli(['schedule', 'logs', 'sales'])).stderr).toContain(
    'with the date 2026-10-17, region=eu: succeeded',
  );
  return {};
};

it('the page on pipelines can be followed, from the first apply to the prune', async () => {
  const run = new SnippetRun({
    directory: home,
    env: { ...ownEnv(), SYNOD_ADDRESS: cluster.addresses.join() },
    prelude: `synod() { "${process.execPath}" "${ROOT}/dist/apps/cli/main.cjs" "$@"; }`,
    placeholders: { '127.0.0.1:7501': cluster.httpOf('c1') },
  });
  await run.follow(FOLLOWED['manual/pipeline.release.spec.ts'][0], {
    'It runs at night': night,
    'A run that needs approval': backfillHasRun,
    'Approve it': runAwaitsApproval,
    'Remove it': changeIsApplied,
  });
  await expect(cluster.client.schedules.get('sales')).rejects.toMatchObject({ code: 'notFound' });
  expect((await cluster.client.queues.get('warehouse')).settings).toMatchObject({ maxRunning: 2 });
});

withMount('the agent that ran the pipeline can’t see the user’s folder', async () => {
  const file = join(folder, 'extract.py');
  expect(existsSync(file)).toBe(true);
  const { status, stdout, stderr } = await cluster.cli(['run', '--', 'cat', file]);
  expect([status, stdout + stderr]).toEqual([1, expect.stringContaining('No such file or directory')]);
});
