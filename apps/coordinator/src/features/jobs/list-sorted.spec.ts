import { listJobsFromWire } from '@synod/contracts';
import type { JobId, JobRecord } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { services } from '@synod/wire';
import type { WireListJobsRequestInput } from '@synod/wire';
import { TimeSlices } from '../../kernel/time-slices.js';
import { TestState } from '../../testing/basics.spec-support.js';
import { listSorted } from './list-sorted.js';

const HOUR_MS = 3_600_000;
const DUE = { sort: 'JOB_SORT_DUE', queue: 'default' } as const;
const PRIORITY = { sort: 'JOB_SORT_PRIORITY', queue: 'default' } as const;

let state: TestState;
let retired: JobRecord[];
let recordsRead: number;

beforeEach(() => {
  state = new TestState();
  state.apply({ type: 'setFeatureLevel', level: 19 });
  retired = [];
  recordsRead = 0;
});

function cancel(jobId: JobId = ''): void {
  retired.push(...state.apply({ type: 'cancelJob', jobId, reason: '' }).retired);
}

async function page(request: WireListJobsRequestInput, isOutOfTime = () => false) {
  const { requestSerialize, requestDeserialize } = services.JobService.service.ListJobs;
  const query = listJobsFromWire(requestDeserialize(requestSerialize(request)));
  if (query.sorting === undefined) throw new Error('the list is not sorted');
  const modules = {
    view: state.machine,
    history: {
      timeSlices: new TimeSlices(new VirtualClock()),
      list: () => Promise.resolve({ records: retired, nextBeforeJobId: undefined }),
    },
    async findJob(jobId: JobId) {
      recordsRead += 1;
      return state.machine.job(jobId) ?? retired.find((job) => job.jobId === jobId);
    },
  };
  const { jobs, nextPageToken } = await listSorted(modules, query, query.sorting, { isOutOfTime });
  return { jobIds: jobs.map(({ jobId }) => jobId), nextPageToken };
}

async function list(request: WireListJobsRequestInput): Promise<JobId[]> {
  const all: JobId[] = [];
  let pageToken = '';
  do {
    const { jobIds, nextPageToken } = await page({ pageSize: 2, ...request, pageToken });
    all.push(...jobIds);
    pageToken = nextPageToken;
  } while (pageToken !== '');
  return all;
}

async function expectOrder(request: WireListJobsRequestInput, jobIds: readonly JobId[]): Promise<void> {
  for (let offset = 0; offset <= jobIds.length + 1; offset += 1) {
    expect(await list({ ...request, offset })).toEqual(jobIds.slice(offset));
    expect(await list({ ...request, offset, reverse: true })).toEqual(jobIds.toReversed().slice(offset));
  }
}

describe.each([
  ['with an index', 'default'],
  ['without an index', ''],
])('a sorted list %s', (_, queue) => {
  it('has the waiting jobs by their due time, and follows later changes', async () => {
    const late = state.submit(3, { delayMs: 3 * HOUR_MS });
    const early = state.submit(2, { delayMs: HOUR_MS });
    state.submit(1);
    await expectOrder({ ...DUE, queue }, [...early, ...late]);
    const between = state.submit(2, { delayMs: 2 * HOUR_MS });
    cancel(late[0]);
    await expectOrder({ ...DUE, queue }, [...early, ...between, ...late.slice(1)]);
  });

  it('has the ready jobs by their priority, and skips only jobs that match', async () => {
    const low = state.submit(3, { priority: -1, labels: { team: 'red' } });
    const plain = state.submit(3);
    const high = state.submit(2, { priority: 5, labels: { team: 'red' } });
    await expectOrder({ ...PRIORITY, queue }, [...high, ...plain, ...low]);
    await expectOrder({ ...PRIORITY, queue, prioritized: true }, [...high, ...low]);
    await expectOrder({ ...PRIORITY, queue, prioritized: false }, plain);
    await expectOrder({ ...PRIORITY, queue, labels: { team: 'red' } }, [...high, ...low]);
  });

  it('has the finished jobs by their end', async () => {
    const jobIds = state.submit(5, { keep: {} });
    for (const index of [3, 0, 4, 1, 2]) cancel(jobIds[index]);
    const latestFirst = retired
      .toSorted((a, b) => (b.finishedAtMs ?? 0) - (a.finishedAtMs ?? 0) || (a.jobId < b.jobId ? 1 : -1))
      .map(({ jobId }) => jobId);
    expect(latestFirst).toHaveLength(5);
    await expectOrder({ sort: 'JOB_SORT_FINISHED', queue, kept: true, states: ['JOB_STATE_CANCELLED'] }, latestFirst);
  });

  it("doesn't let an offset count the kept jobs whose records the history has dropped", async () => {
    const jobIds = state.submit(7, { keep: {} });
    for (const jobId of jobIds) cancel(jobId);
    retired.splice(0, 3);
    const request = { sort: 'JOB_SORT_FINISHED', queue, kept: true } as const;
    await expectOrder({ ...request, states: ['JOB_STATE_CANCELLED'] }, jobIds.slice(3).reverse());
  });

  it("goes on behind a page's last job after that job has left", async () => {
    const jobIds = state.submit(4);
    const first = await page({ ...PRIORITY, queue, pageSize: 2 });
    for (const jobId of first.jobIds) cancel(jobId);
    expect((await page({ ...PRIORITY, queue, pageToken: first.nextPageToken })).jobIds).toEqual(jobIds.slice(2));
  });
});

it('an index is built in slices while jobs change, and a page deep in it reads only its own records', async () => {
  const jobIds = [...state.submit(1_000), ...state.submit(1_000), ...state.submit(500)];
  const request = { ...PRIORITY, pageSize: 20, offset: 2_400 };
  const hash = state.machine.stateHash();
  const unfinished = await page(request, () => true);
  expect([unfinished.jobIds, state.machine.stateHash()]).toEqual([[], hash]);
  for (const index of [2_000, 0]) cancel(jobIds.splice(index, 1)[0]);
  const { jobIds: found } = await page({ ...request, pageToken: unfinished.nextPageToken });
  expect([found, recordsRead]).toEqual([jobIds.slice(2_400, 2_420), 20]);
});

it('a page that runs out of time ends after the record that it is reading', async () => {
  const jobIds = state.submit(5);
  const first = await page(PRIORITY, () => recordsRead === 2);
  const rest = await page({ ...PRIORITY, pageToken: first.nextPageToken });
  expect([first.jobIds, rest.jobIds]).toEqual([jobIds.slice(0, 2), jobIds.slice(2)]);
});

it.each<WireListJobsRequestInput>([
  { offset: 1 },
  { reverse: true },
  { ...DUE, oldestFirst: true },
  { ...DUE, states: ['JOB_STATE_READY'] },
  { ...DUE, pageToken: '0_1_nonsense' },
])('the request %j is refused', async (request) => {
  await expect(page(request)).rejects.toMatchObject({ facts: { code: 'invalidRequest' } });
});
