import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

it('submit --clean-up-timeout sets the time in which a cancelled job may clean up', async () => {
  await expect(cli.run('submit', '--handler', 'trip', '--clean-up-timeout', '10m')).resolves.toBe(0);
  expect(cli.cluster.jobs.get('j1')?.spec).toMatchObject({ cleanUpTimeoutMs: '600000' });
});

it('job cancel forces a cancellation only with --force', async () => {
  await cli.run('submit', '--handler', 'trip');
  await cli.run('job', 'cancel', 'j1');
  await cli.run('job', 'cancel', 'j1', '--force');
  expect(cli.cluster.cancelled).toEqual([
    { jobId: 'j1', reason: '' },
    { jobId: 'j1', reason: '', force: true },
  ]);
});

it('a list of jobs marks a job that cleans up', async () => {
  const spec = { handler: { handler: 'trip' } };
  const cleanUp = { state: 'CLEAN_UP_STATE_RUNNING' } as const;
  cli.cluster.jobs.set('j1', { jobId: 'j1', spec, state: 'JOB_STATE_RUNNING', cancelRequested: true, cleanUp });
  await expect(cli.run('jobs')).resolves.toBe(0);
  expect(cli.io.stdout.text).toMatch(/^j1 +running .*\[cleaning up\] handler trip /m);
});

it('job cancel --force says when it has ended the waits for a finished job', async () => {
  await cli.run('submit', '--handler', 'trip');
  await cli.run('job', 'cancel', 'j1');
  cli.cluster.awaitedJobIds.add('j1');
  await cli.run('job', 'cancel', 'j1', '--force');
  expect(cli.io.stdout.text).toContain(
    'job j1 had ended before, and other jobs now no longer wait for its stopped handlers',
  );
});

it.each([
  ['CLEAN_UP_STATE_RUNNING', /^clean-up: +running, until .*\n +to stop it: synod job cancel j1 --force$/m],
  ['CLEAN_UP_STATE_FINISHED', /^clean-up: +finished$/m],
  ['CLEAN_UP_STATE_TIMED_OUT', /^clean-up: +not finished: its time ran out$/m],
] as const)('job show describes a clean-up in the state %s', async (state, line) => {
  const cleanUp = { state, deadlineMs: 1_000 };
  cli.cluster.jobs.set('j1', { jobId: 'j1', spec: { handler: { handler: 'trip' } }, cleanUp });
  await expect(cli.run('job', 'show', 'j1')).resolves.toBe(0);
  expect(cli.io.stdout.text).toMatch(line);
});

it.each([
  ['cancelling', undefined],
  ['cleaning up', { state: 'CLEAN_UP_STATE_RUNNING' }],
  ['cleaning up after a failure', { state: 'CLEAN_UP_STATE_RUNNING', failure: { message: 'lost' } }],
  ['stopping after a failure', { state: 'CLEAN_UP_STATE_TIMED_OUT', failure: { message: 'lost' } }],
] as const)('job show says of a job that has not stopped yet that it is %s', async (words, cleanUp) => {
  const spec = { handler: { handler: 'trip' } };
  cli.cluster.jobs.set('j1', { jobId: 'j1', spec, state: 'JOB_STATE_RUNNING', cancelRequested: true, cleanUp });
  await expect(cli.run('job', 'show', 'j1')).resolves.toBe(0);
  expect(cli.io.stdout.text).toMatch(new RegExp(`^state: +running, ${words}$`, 'm'));
});
