import { clientError } from '../../errors.js';
import type { Job } from '../../index.js';
import type { Scope } from '../scope.js';
import { removeJobs } from './remove.js';

function waitingJobs(count: number): Job[] {
  const job = { state: 'ready', revision: 1, attempts: [], spec: { labels: {} } };
  return Array.from({ length: count }, (_, index) => ({ ...job, jobId: `j${index}` }) as unknown as Job);
}

function scopeWith(cancel: (jobId: string) => Promise<{ alreadyFinal: boolean }>): Scope {
  return { queue: 'mail', client: { cancel } } as unknown as Scope;
}

it('a job that has run since it was listed does not count as removed', async () => {
  const scope = scopeWith(async (jobId) => {
    if (jobId === 'j2') throw clientError('notFound', 'the job has finished, and was not kept');
    return { alreadyFinal: jobId === 'j1' };
  });
  expect(await removeJobs(scope, waitingJobs(3))).toEqual([true, false, false]);
});
