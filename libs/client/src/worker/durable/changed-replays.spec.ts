import { collectWarnings } from '../../values/warnings.spec-support.js';
import { clientOf, double, finish, program, unavailable } from './programs.spec-support.js';

const warnings = collectWarnings();

it.each([
  { replayed: [3, 1, 2], priority: 1, results: [6, 2, 4], warningCount: 0 },
  { replayed: [3, 9, 1], priority: 1, results: [6, 4, 2], warningCount: 1 },
  { replayed: [3, 1, 2], priority: 2, results: [6, 2, 4], warningCount: 1 },
])(
  'callAll matches the list $replayed of priority $priority with the jobs that it created for 1, 2 and 3',
  async ({ replayed, priority, results, warningCount }) => {
    const client = clientOf(({ attempt, callAll }) => {
      const options = { priority: attempt === 1 ? 1 : priority };
      const jobs = (attempt === 1 ? [1, 2, 3] : replayed).map((item) => double.job(item, options));
      // A process warns only once of each name.
      return callAll(`all of priority ${priority}`, jobs);
    });
    expect(await client.run(program.job())).toEqual(results);
    expect(warnings).toHaveLength(warningCount);
  },
);

it('a replayed callAll fails the job if a new job would get the result of a job at another index', async () => {
  const client = clientOf(({ attempt, callAll }) => {
    const jobs = (attempt === 1 ? [1, 2, 3] : [2, 3, 4]).map((item) => double.job(item));
    return callAll('all', jobs);
  });
  const job = await finish(client);
  expect(job.state).toBe('failed');
  expect(job.attempts.at(-1)?.message).toContain('"all" was recorded without the job at index 2');
});

it('an attempt that succeeds with an entry unused warns, even if it makes no durable call', async () => {
  await finish(clientOf(({ attempt, sleep }) => (attempt === 1 ? sleep('removed', 1) : undefined)));
  expect(warnings).toEqual([expect.stringContaining('unused: "removed"')]);
});

it('a call that the handler has gone on from stays failed, and the retry of its job says so', async () => {
  const client = clientOf(({ call, step }) => call('ship', double.job(-1)).catch(() => step('refund', unavailable)));
  const { jobId, journal } = await finish(client);
  const childId = journal?.entries[0]?.children[0]?.jobId ?? '';
  expect((await client.retry(jobId, { dryRun: true })).journal?.keptFailures).toEqual(['ship']);
  expect((await client.retry(childId, { dryRun: true })).abandonedBy).toMatchObject({ jobId, name: 'ship' });
});
