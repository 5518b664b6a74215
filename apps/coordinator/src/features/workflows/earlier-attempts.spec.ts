import { MAX_KEPT_ATTEMPTS } from '@synod/jobs';
import type { JobRecord } from '@synod/jobs';
import type { FoundAttempt } from '../../kernel/state/job-lookup.js';
import { withEarlierAttempts } from './earlier-attempts.js';

/** Builds the jobs of one step, each with the attempts of these numbers. The job at `index` has the id `j${index}`. */
function jobsOf(...attemptsByJob: readonly (readonly number[])[]): JobRecord[] {
  return attemptsByJob.map((numbers, index) => {
    const part = index === 0 ? {} : { previous: { jobId: `j${index - 1}` } };
    return { jobId: `j${index}`, part, attempts: numbers.map((attempt) => ({ attempt })) } as unknown as JobRecord;
  });
}

async function attemptsOfLast(jobs: readonly JobRecord[]): Promise<string[]> {
  const findJob = (id: string) => Promise.resolve(jobs.find(({ jobId }) => jobId === id));
  const { attempts } = await withEarlierAttempts(findJob, jobs.at(-1) as JobRecord);
  return attempts.map(({ attempt, jobId = 'own' }: FoundAttempt) => `${attempt} ${jobId}`);
}

it('a retried step lists the attempts of all its jobs, each with the job that has its output', async () => {
  expect(await attemptsOfLast(jobsOf([1, 2], [3], [4]))).toEqual(['1 j0', '2 j0', '3 j1', '4 own']);
  expect(await attemptsOfLast(jobsOf([1], []))).toEqual(['1 j0']);
});

it('the attempts of a job that has left the history are left out', async () => {
  expect(await attemptsOfLast(jobsOf([1], [2], [3]).slice(1))).toEqual(['2 j1', '3 own']);
});

it('a step lists no more attempts than any other job', async () => {
  const attempts = await attemptsOfLast(jobsOf(...Array.from({ length: 30 }, (_, index) => [index + 1])));
  expect([attempts.length, attempts.at(-1)]).toEqual([MAX_KEPT_ATTEMPTS, '30 own']);
});
