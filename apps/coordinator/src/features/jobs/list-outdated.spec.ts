import { jobToWire, listJobsFromWire } from '@synod/contracts';
import type { JobId, JobRecord } from '@synod/jobs';
import { services } from '@synod/wire';
import type { WireListJobsRequestInput } from '@synod/wire';
import { withOutdated } from '../../api/shown-outdated.js';
import { listJobs } from '../../kernel/history/list-jobs.js';
import { aCall, march, TestPipelines, waitingFor } from '../../testing/pipelines.spec-support.js';
import { listOutdated } from './list-outdated.js';

const { ListJobs } = services.JobService.service;
const DAILY = { cron: '0 3 * * *' };

let cluster: TestPipelines;
let revenue: JobId[];
let weekly: JobId;

// `revenue` has used three days of `orders`, and `weekly` has used all of those. Then the last two days ran again.
beforeEach(async () => {
  cluster = new TestPipelines();
  await cluster.define('orders', DAILY);
  await cluster.define('revenue', { ...DAILY, job: waitingFor({ schedule: 'orders' }) });
  const week = { schedule: 'revenue', daysBefore: 1, throughDaysBefore: 3 };
  await cluster.define('weekly', { ...DAILY, job: waitingFor(week, 'board') });
  cluster.pauseAt(march(5));
  for (const day of [1, 2, 3]) cluster.run('orders', march(day, 3), 'succeeded');
  revenue = [1, 2, 3].map((day) => cluster.run('revenue', march(day, 3)));
  weekly = cluster.run('weekly', march(4, 3));
  for (const day of [2, 3]) cluster.run('orders', march(day, 3), 'succeeded');
});

async function list(given: WireListJobsRequestInput = {}, call = aCall()) {
  const query = listJobsFromWire(ListJobs.requestDeserialize(ListJobs.requestSerialize({ outdated: true, ...given })));
  const page = await listOutdated(cluster.modules, query, call, () => Promise.resolve(true));
  return { ...page, jobs: page.jobs.map(jobToWire), jobIds: page.jobs.map(({ jobId }) => jobId) };
}

it('the outdated runs are listed newest first with their causes, without a search of the history', async () => {
  const search = jest.spyOn(cluster.history, 'list');
  expect((await list({ view: 'JOB_VIEW_SUMMARY' })).jobs).toMatchObject([
    { jobId: weekly, outdated: { schedule: 'revenue', cause: 'outdated' } },
    { jobId: revenue[2], outdated: { schedule: 'orders', date: '2026-03-03', cause: 'ranAgain' } },
    { jobId: revenue[1], outdated: { message: 'orders of 2026-03-02 ran again after this run had used it' } },
  ]);
  expect(search).not.toHaveBeenCalled();
});

it('pages hold each outdated run once', async () => {
  const first = await list({ pageSize: 2 });
  const second = await list({ pageSize: 2, pageToken: first.nextPageToken });
  expect([first.jobIds, second.jobIds, second.nextPageToken]).toEqual([[weekly, revenue[2]], [revenue[1]], '']);
});

it('other filters narrow the list of outdated runs', async () => {
  expect((await list({ schedule: 'revenue', date: '2026-03-02' })).jobIds).toEqual([revenue[1]]);
  expect((await list({ queue: 'board' })).jobIds).toEqual([weekly]);
  expect((await list({ states: ['JOB_STATE_FAILED'] })).jobIds).toEqual([]);
  await expect(list({ childJobs: true })).rejects.toMatchObject({ facts: { code: 'invalidRequest' } });
});

it('a run that was repaired leaves the list, and the run that had used it stays', async () => {
  for (const day of [2, 3]) cluster.run('revenue', march(day, 3));
  expect((await list()).jobs).toMatchObject([{ jobId: weekly, outdated: { cause: 'ranAgain' } }]);
});

it('a token learns that its run is outdated, but not the name of an upstream that it may not read', async () => {
  const { jobs } = await list({}, aCall('board'));
  expect(jobs).toMatchObject([{ jobId: weekly, outdated: { schedule: '', cause: 'outdated' } }]);
  expect(jobs[0]?.outdated?.message).not.toContain('revenue');
});

it('the days of outdated runs that are no longer kept are named to those who may read them', async () => {
  cluster.dropHistory();
  const { jobs, notKept } = await list();
  expect(jobs).toEqual([]);
  expect(notKept?.reason).toContain('synod schedule days revenue --from 2026-03-02 --through 2026-03-03');
  expect((await list({}, aCall('board'))).notKept?.reason).not.toContain('revenue');
});

it('a list of summaries marks the outdated runs, although a summary has no steps', async () => {
  const query = { filter: { states: [], queue: '' }, limit: 100, summary: true, beforeJobId: undefined };
  const annotate = (job: JobRecord) => withOutdated(cluster.view, aCall(), job);
  const { jobs } = await listJobs(cluster, query, { annotate });
  const marked = jobs.map(jobToWire).flatMap(({ jobId, outdated }) => (outdated ? [jobId] : []));
  expect(marked).toEqual([weekly, revenue[2], revenue[1]]);
});

it('the list judges one day of one schedule in each step of the time slices', async () => {
  const steps = jest.spyOn(cluster.history.timeSlices, 'run');
  const judged = jest.spyOn(cluster.view, 'outdatedRuns');
  await list({ schedule: 'revenue' });
  expect(judged.mock.calls).toEqual(['2026-03-01', '2026-03-02', '2026-03-03'].map((date) => ['revenue', date, date]));
  for (const order of judged.mock.invocationCallOrder) expect(steps.mock.invocationCallOrder).toContain(order - 1);
});
