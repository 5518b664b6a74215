import type { JobSelection, SynodClient } from '@synod/client';
import { useCli } from '../../testing/cli-bench.spec-support.js';
import { cancelTogether } from './cancel-together.js';

const cli = useCli();

const idsUpTo = (count: number) => Array.from({ length: count }, (_, index) => `j${index + 1}`);

it('cancelling 2,500 jobs by their ids takes three requests, which leave out the names of steps', async () => {
  const cancel = jest.fn(({ jobIds }: JobSelection) => Promise.resolve({ jobIds }));
  const client = { bulk: { cancel } } as unknown as SynodClient;

  const cancelled = await cancelTogether(client, [...idsUpTo(2_500), 'j1.load'], { reason: 'wrong input' });

  expect([...cancelled]).toEqual(idsUpTo(2_500));
  expect(cancel).toHaveBeenCalledTimes(3);
  expect(cancel).toHaveBeenLastCalledWith(expect.objectContaining({ reason: 'wrong input' }));
});

it('job cancel asks singly only for the jobs that its bulk request has left', async () => {
  await cli.run('submit', '--handler', 'trip');
  await cli.run('submit', '--handler', 'trip');
  cli.freshIo();

  // The fake cluster's bulk action changes only j1.
  await expect(cli.run('job', 'cancel', ...idsUpTo(10))).resolves.toBe(3);

  expect(cli.io.stdout.text).toBe('job j1 is being cancelled\njob j2 had ended before\n');
  expect(cli.cluster.cancelled.map(({ jobId }) => jobId)).not.toContain('j1');
  expect(cli.io.stderr.text).toContain('there is no job j10');
});
