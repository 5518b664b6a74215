import type { Job, JobSelection } from '../../index.js';
import type { Scope } from '../scope.js';
import { removeJobs, removeMethods } from './remove.js';

function aJob(jobId: string, fields: object = {}): Job {
  return { jobId, state: 'ready', revision: 1, attempts: [], spec: { labels: {} }, ...fields } as unknown as Job;
}

/** A queue that has these jobs now. */
function scopeWith(jobs: readonly Job[]): Scope {
  const find = (id: string) => jobs.find(({ jobId }) => jobId === id);
  function cancelMany({ jobIds = [], ifRevisions }: JobSelection) {
    const isSelected = (jobId: string, index: number) =>
      ifRevisions ? find(jobId)?.revision === ifRevisions[index] : find(jobId)?.state === 'ready';
    return Promise.resolve({ jobIds: jobIds.filter(isSelected) });
  }
  const client = {
    bulk: { cancel: cancelMany },
    list: () => jobs,
    get: (jobId: string) => Promise.resolve(find(jobId)),
    cancel: () => Promise.resolve({ alreadyFinal: false }),
  };
  return { queue: 'mail', client } as unknown as Scope;
}

it('a job that has run since it was listed does not count as removed', async () => {
  const scope = scopeWith([aJob('same'), aJob('finished', { state: 'succeeded', revision: 2 })]);
  expect(await removeJobs(scope, [aJob('same'), aJob('finished'), aJob('gone')])).toEqual([true, false, false]);
});

it('a job with a new revision is removed only if it is still in its state', async () => {
  const scope = scopeWith([
    aJob('back', { revision: 2 }),
    aJob('prioritized', { revision: 2, spec: { priority: -1 } }),
  ]);
  expect(await removeJobs(scope, [aJob('back'), aJob('prioritized')])).toEqual([true, false]);
});

it.each([
  ['delayed', { state: 'waiting' }],
  ['prioritized', { spec: { priority: -1 } }],
] as const)('clean finds an old %s job behind a younger one', async (type, fields) => {
  const jobs = [aJob('young', { ...fields, submittedAtMs: 30 }), aJob('old', { ...fields, submittedAtMs: 10 })];
  expect(await removeMethods(scopeWith(jobs)).cleanJobsByState(type, 20, 0)).toEqual(['old']);
});
