import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

beforeEach(() => cli.run('submit', '--', 'true'));

it('job retry --from --dry-run prints which durable steps are kept and which run again', async () => {
  await expect(cli.run('job', 'retry', 'j1', '--from', 'ship', '--dry-run')).resolves.toBe(0);
  expect(cli.cluster.changes).toEqual([{ retry: 'j1', ifRevision: '0', fromEntry: 'ship', dryRun: true }]);
  expect(cli.io.stderr.text).toContain('durable steps that are kept: charge');
  expect(cli.io.stderr.text).toContain('durable steps that run again: ship');
  expect(cli.io.stdout.text).toContain('nothing was changed');
});

it('job retry --fresh asks for an empty journal', async () => {
  await expect(cli.run('job', 'retry', 'j1', '--fresh')).resolves.toBe(0);
  expect(cli.cluster.changes).toEqual([{ retry: 'j1', ifRevision: '0', fresh: true }]);
});

it.each([[['--from', '']], [['--from', 'ship', '--fresh']]])('job retry %j is a usage error', async (flags) => {
  await expect(cli.run('job', 'retry', 'j1', ...flags)).resolves.toBe(2);
  expect(cli.cluster.changes).toEqual([]);
});
