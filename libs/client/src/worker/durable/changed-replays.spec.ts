import { collectWarnings } from '../../values/warnings.spec-support.js';
import { clientOf, double, finish, program, unavailable } from './programs.spec-support.js';

const warnings = collectWarnings();

it.each([
  { replayed: [3, 1, 2], results: [6, 2, 4], warningCount: 0 },
  { replayed: [3, 9, 2], results: [6, 2, 4], warningCount: 1 },
])(
  'callAll matches the list $replayed with the jobs that it created for 1, 2 and 3',
  async ({ replayed, results, warningCount }) => {
    const client = clientOf(({ attempt, callAll }) => {
      const jobs = (attempt === 1 ? [1, 2, 3] : replayed).map((item) => double.job(item, { priority: attempt }));
      return callAll('all', jobs);
    });
    expect(await client.run(program.job())).toEqual(results);
    expect(warnings).toHaveLength(warningCount);
  },
);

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
