import type { ListJobsQuery } from '@synod/contracts';
import type { JobRecord, JobState, JournalEntry } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { listCalledJobs } from './list-called-jobs.js';

function aJob(jobId: string, state: JobState): JobRecord {
  return {
    jobId,
    spec: aSpec(),
    state,
    revision: 1,
    submittedAtMs: 1,
    finishedAtMs: undefined,
    cancelRequested: false,
    cancelReason: '',
    lostAttempts: 0,
    drainedAttempts: 0,
    principal: '',
    attempts: [],
  };
}

function aCall(name: string, jobIds: readonly string[]): JournalEntry {
  const children = jobIds.map((jobId) => ({ jobId, result: '' }));
  return { name, kind: 'callAll', state: 'waiting', attempt: 1, startedAtMs: 1, value: '', children };
}

const KEPT = [aJob('a', 'succeeded'), aJob('b', 'failed'), aJob('c', 'ready')];
const CALLER: JobRecord = {
  ...aJob('caller', 'waiting'),
  journal: { entries: [aCall('first', ['a', 'deleted', 'b']), aCall('second', ['c'])], keptSignals: [] },
};

async function list(changes: Partial<ListJobsQuery>, states: readonly JobState[] = []) {
  const filter = { states, queue: '', parent: CALLER.jobId };
  const query = { filter, limit: 10, summary: false, beforeJobId: undefined, ...changes };
  const page = await listCalledJobs(async (jobId) => KEPT.find((job) => job.jobId === jobId), CALLER, query);
  return { jobIds: page.jobs.map(({ jobId }) => jobId), next: page.nextPageToken };
}

describe('listCalledJobs', () => {
  it('the jobs of all calls are listed in order, page by page, without those that are gone', async () => {
    const first = await list({ limit: 2 });
    expect(first.jobIds).toEqual(['a', 'b']);
    expect(await list({ limit: 2, beforeJobId: first.next })).toEqual({ jobIds: ['c'], next: '' });
  });

  it('a filter selects among the called jobs', async () => {
    expect(await list({}, ['failed'])).toEqual({ jobIds: ['b'], next: '' });
  });
});
