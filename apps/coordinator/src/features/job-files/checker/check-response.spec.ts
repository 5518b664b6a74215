import { checkResponse } from './check-response.js';

describe('checking the text of a job file', () => {
  it('returns the jobs, and the definitions in the order in which to set them', async () => {
    const response = await checkResponse(`
      schedules: {nightly: {cron: 0 2 * * *, paused: false, job: {exec: [report]}}}
      queues: {night: {maxRunning: 2, set: production}}
      idempotencyKey: once
      params: {region: {enum: [eu, us]}}
      jobs: [{exec: [echo, hello]}]`);
    expect(response).toMatchObject({
      jobs: [{ exec: { command: 'echo', args: ['hello'] }, params: [{ name: 'region' }] }],
      definitions: [
        { definition: { name: 'night', queue: { maxRunning: 2 } }, paused: undefined },
        { definition: { name: 'nightly' }, paused: false },
      ],
      idempotencyKey: 'once',
      warnings: [expect.stringContaining('set is ignored')],
    });
  });

  it('reports each mistake with its line, and returns nothing to submit', async () => {
    const response = await checkResponse('- exec: [a]\n- {exec: [b], priority: 5000000}\n- {exec: [c], queu: x}');
    expect(response.problems?.map(({ line }) => line)).toEqual([2, 3]);
    expect(response.jobs).toBeUndefined();
  });

  it.each(['', 'jobs: [', '42'])('reports that %j is no job file', async (text) => {
    expect((await checkResponse(text)).problems).toHaveLength(1);
  });

  it.each([
    '{exec: [a], files: [package.json]}',
    '{exec: [a], files: [{archive: package.json}]}',
    'schedules: {s: {job: {exec: [a], files: [package.json]}}}',
  ])('reads no local file for %s', async (text) => {
    expect((await checkResponse(text)).problems).toEqual([
      { line: 1, message: expect.stringContaining('names local files') as unknown },
    ]);
  });
});

it('a check says how many notices it leaves out', async () => {
  const jobs = Array.from({ length: 101 }, (_, index) => ({ exec: 'ls', env: { A: `$NAME${index}` } }));
  const { warnings } = await checkResponse(JSON.stringify(jobs));
  expect(warnings?.at(-1)).toContain('100 of 101 notices');
});
