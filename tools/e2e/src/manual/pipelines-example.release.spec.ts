import { dirname, join } from 'node:path';
import type { Job, JobFilter } from '@synod/client';
import { FOLLOWED } from '../harness/pages.js';
import { ownEnv, ROOT } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import type { Arrange } from '../harness/snippets.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { LocalCluster, until } from '../index.js';

// The example's schedules are paused and its week is in the past, so neither the timer nor today's date plays a part.
const [PAGE] = FOLLOWED['manual/pipelines-example.release.spec.ts'];
const RUNS_OF_THE_WEEK = 7 * 24 + 7 + 1;

const out = createWorkDirectory('synod-transit-');
let cluster: LocalCluster;
let idsBeforeRepair: ReadonlySet<string>;
let leaderKilled: Promise<void>;

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 3, agents: 2, agentWrapper: ['env', `OUT=${out}`] });
});

afterAll(() => cluster.stop());

/** Returns the runs of the three schedules, upstreams first. */
async function runs(filter: JobFilter = {}): Promise<Job[]> {
  const found: Job[] = [];
  for (const schedule of ['ingest', 'roll-up', 'report']) {
    for await (const job of cluster.client.list({ ...filter, schedule })) found.push(job);
  }
  return found;
}

/** The paused queue keeps the repair unfinished until the leader is dead. The kill races with the repair's commands. */
async function killLeaderOnceTheHourFires(leaderId: string): Promise<void> {
  const { schedules, queues } = cluster.client;
  await until(
    'the new run of the hour',
    async () => (await schedules.get('ingest')).counts.fired > 7 * 24 || undefined,
  );
  await cluster.process(leaderId).end('SIGKILL');
  await queues.resume('default');
}

const leaderIsKilledMeanwhile: Arrange = async () => {
  idsBeforeRepair = new Set((await runs()).map(({ jobId }) => jobId));
  expect(idsBeforeRepair.size).toBe(RUNS_OF_THE_WEEK);
  await cluster.client.queues.pause('default');
  leaderKilled = killLeaderOnceTheHourFires(await cluster.leader());
  return {};
};

const onlyThatHourItsDayAndItsWeekRanAgain: Arrange = async () => {
  await leaderKilled;
  const added = (await runs()).filter(({ jobId }) => !idsBeforeRepair.has(jobId));
  expect(await Promise.all(added.map(({ jobId }) => cluster.client.wait(jobId)))).toMatchObject([
    { scheduleId: 'ingest', nominalMs: Date.parse('2025-03-05T14:00Z'), state: 'succeeded' },
    { scheduleId: 'roll-up', date: '2025-03-05', state: 'succeeded' },
    { scheduleId: 'report', date: '2025-03-10', state: 'succeeded' },
  ]);
  expect(await runs({ outdated: true })).toEqual([]);
  return {};
};

it('one command repairs a corrupt hour, its day and its week, and nothing else, while the leader is killed', async () => {
  const run = new SnippetRun({
    directory: join(ROOT, dirname(PAGE)),
    env: { ...ownEnv(), OUT: out, SYNOD_ADDRESS: cluster.addresses.join() },
    prelude: `synod() { "${process.execPath}" "${ROOT}/dist/apps/cli/main.cjs" "$@"; }`,
  });
  // The page shows the report before and after the repair, which the run compares with the file.
  const blocks = await run.follow(PAGE, {
    'Repair the hour': leaderIsKilledMeanwhile,
    'Read the report': onlyThatHourItsDayAndItsWeekRanAgain,
  });
  expect(blocks).toBe(4);
  expect(new Set(await cluster.convergedHashes(2)).size).toBe(1);
});
