import type { JobList } from '../api/types.js';
import { findJobs } from './find-jobs.js';

const ITEM = { jobId: 'j2', parent: 'j1' };
const aPage = (jobs: readonly object[], nextPageToken: string) => Promise.resolve({ jobs, nextPageToken } as JobList);

describe('a search over several pages of jobs', () => {
  it('a job is found behind a page without a wanted job', async () => {
    const readPage = (token: string) => (token === '' ? aPage([{ jobId: 'j3' }], 'more') : aPage([ITEM], ''));
    const found = await findJobs(readPage, 10, ({ parent }) => parent !== undefined);
    expect(found).toEqual({ jobs: [ITEM], nextPageToken: '' });
  });

  it('a search without a match stops after a few pages, and says where it goes on', async () => {
    const found = await findJobs((token) => aPage([], String(Number(token) + 1)), 10);
    expect(found).toEqual({ jobs: [], nextPageToken: '5' });
  });
});
