import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

it('job send passes its data on as it was typed, so large integers keep their digits', async () => {
  const data = '{"id": 12345678901234567890}';
  await expect(cli.run('job', 'send', 'j1', 'add', '--data', data, '--idempotency-key', 'k')).resolves.toBe(0);
  expect(cli.cluster.changes).toMatchObject([{ send: { jobId: 'j1', topic: 'add', data, idempotencyKey: 'k' } }]);
});

it('job send --handler names the job by its unique key, and says that the job is new', async () => {
  await expect(cli.run('job', 'send', 'cart:7', 'add', '--handler', 'cart', '--queue', 'shop')).resolves.toBe(0);
  const spec = { uniqueKey: 'cart:7', queue: 'shop', handler: { handler: 'cart' } };
  expect(cli.cluster.changes).toMatchObject([{ send: { jobId: '', spec } }]);
  expect(cli.io.stdout.text).toBe('the message is sent to the new job j1\n');
});

it.each([
  ['--data', ''],
  ['--payload', '1'],
  ['--queue', 'shop'],
])('job send to an id with %s "%s" is a usage error, and sends nothing', async (flag, value) => {
  await expect(cli.run('job', 'send', 'j1', 'add', flag, value)).resolves.toBe(2);
  expect(cli.io.stderr.text).toContain(flag);
  expect(cli.cluster.changes).toEqual([]);
});
