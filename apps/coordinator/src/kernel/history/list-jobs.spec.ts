import { pageTokenToWire } from '@synod/contracts';
import type { JobId } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { TestState } from '../../testing/basics.spec-support.js';
import { TimeSlices } from '../time-slices.js';
import { listJobs } from './list-jobs.js';
import type { ListJobsModules } from './list-jobs.js';

const SCANS_PER_PAGE = 5;

test('a search that runs out of time goes on in the next page, and skips no job', async () => {
  const state = new TestState();
  const labels = { order: '7' };
  const [retiredId = '', oldId] = state.submit(2, { labels });
  const others = state.submit(SCANS_PER_PAGE);
  const [newId] = state.submit(1, { labels });
  state.apply({ type: 'setFeatureLevel', level: 4 });
  const { retired } = state.apply({ type: 'cancelJob', jobId: retiredId, reason: '' });
  const modules: ListJobsModules = {
    view: {
      job: (jobId) => state.machine.job(jobId),
      // Scanning one job at a time makes a small backlog as long to search as a huge one.
      findJobs: (filter, before, limit) => state.machine.findJobs(filter, before, limit, 1),
    },
    history: {
      timeSlices: new TimeSlices(new VirtualClock()),
      list: () => Promise.resolve({ records: retired, nextBeforeJobId: undefined }),
    },
  };
  const pageBefore = async (beforeJobId: JobId | undefined) => {
    const query = { filter: { states: [], queue: '', labels }, limit: 10, beforeJobId, summary: false };
    let scans = 0;
    const isOutOfTime = (): boolean => {
      scans += 1;
      return scans === SCANS_PER_PAGE;
    };
    const { jobs, nextPageToken } = await listJobs(modules, query, { isOutOfTime });
    return [jobs.map(({ jobId }) => jobId), nextPageToken];
  };

  expect(await pageBefore(undefined)).toEqual([[newId], pageTokenToWire(others[1])]);
  expect(await pageBefore(others[1])).toEqual([[oldId, retiredId], '']);
});
