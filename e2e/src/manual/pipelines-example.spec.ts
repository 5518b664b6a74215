import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Job } from '@synod/client';
import { FOLLOWED } from '../harness/pages.js';
import { ownEnv, ROOT } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import type { Arrange } from '../harness/snippets.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, until } from '../index.js';

// The example's schedules are paused and its week is in the past, so neither the timer nor today's date plays a part.
const [PAGE] = FOLLOWED['manual/pipelines-example.spec.ts'];
const WEEK = [3, 4, 5, 6, 7, 8, 9].map((day) => `2025-03-0${String(day)}`);

const out = createWorkDirectory('synod-transit-');
let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 3, agents: 2, agentWrapper: ['env', `OUT=${out}`] });
});

afterAll(() => cluster.stop());

/** The id of the backfilled run for a day. */
async function idOf(scheduleId: string, date: string): Promise<string> {
  const { ledger } = await cluster.client.schedules.get(scheduleId);
  const lines = ledger.filter(({ fromMs }) => new Date(fromMs).toISOString().startsWith(date));
  expect(lines).toMatchObject([{ origin: 'backfill', outcome: 'fired' }]);
  return lines[0]?.jobId ?? '';
}

async function succeeded(scheduleId: string, date: string): Promise<Job> {
  const { jobId, state } = await cluster.client.wait(await idOf(scheduleId, date));
  expect(state).toBe('succeeded');
  return cluster.client.get(jobId);
}

/** When the first attempt of a run's step was given to a worker. */
async function startOf({ jobId }: Job, step: string): Promise<number> {
  const { attempts } = await cluster.client.get(`${jobId}.${step}`);
  return attempts[0]?.assignedAtMs ?? NaN;
}

const fourthDayWaits: Arrange = async () => {
  await succeeded('report', '2025-03-05');
  const pollId = `${await idOf('feeds', '2025-03-06')}.arrived`;
  await until('a check that says not yet', async () => (await cluster.client.get(pollId)).pollChecks || undefined);
  const reports = readdirSync(out).filter((name) => name.startsWith('report-'));
  expect(reports.toSorted()).toEqual(WEEK.slice(0, 3).map((date) => `report-${date}.txt`));
  return { ID: await idOf('report', '2025-03-06') };
};

/** The leader stays dead, so another one has to carry on the poll and the waits of four days. */
const leaderIsKilled: Arrange = async () => {
  await cluster.process(await cluster.leader()).end('SIGKILL');
  return {};
};

const eachDayHasUsedItsOwnRuns: Arrange = async () => {
  let yesterday: Job | undefined;
  for (const date of WEEK) {
    const feeds = await succeeded('feeds', date);
    const totals = await succeeded('totals', date);
    const report = await succeeded('report', date);
    expect(feeds.parts?.allowedFailures).toBe(1);
    expect(report.parts?.steps.flatMap(({ awaitedRun }) => awaitedRun ?? [])).toMatchObject([
      { schedule: 'feeds', date, status: 'succeeded' },
      { schedule: 'totals', date, status: 'succeeded' },
      { schedule: 'report', date: yesterday?.date ?? '2025-03-02', status: yesterday ? 'succeeded' : 'first' },
    ]);
    expect(await startOf(totals, 'add-up')).toBeGreaterThanOrEqual(feeds.finishedAtMs ?? NaN);
    const lastInputMs = Math.max(totals.finishedAtMs ?? NaN, yesterday?.finishedAtMs ?? 0);
    expect(await startOf(report, 'write')).toBeGreaterThanOrEqual(lastInputMs);
    yesterday = report;
  }
  return {};
};

it('a week of three pipelines, backfilled downstream first with the leader killed, reports each day’s own data', async () => {
  const run = new SnippetRun({
    directory: join(ROOT, dirname(PAGE)),
    env: { ...ownEnv(), OUT: out, SYNOD_ADDRESS: cluster.addresses.join() },
    prelude: `synod() { "${process.execPath}" "${ROOT}/dist/apps/cli/main.cjs" "$@"; }`,
  });
  // The page shows the text of each report, which the run compares with the files.
  const blocks = await run.follow(PAGE, {
    'See what waits': fourthDayWaits,
    'Deliver the rest': leaderIsKilled,
    'Read the reports': eachDayHasUsedItsOwnRuns,
    'Make up for the dead feed': async () => ({ ID: await idOf('feeds', '2025-03-09') }),
  });
  expect(blocks).toBe(5);
  expect(new Set(await cluster.convergedHashes(2)).size).toBe(1);
});
