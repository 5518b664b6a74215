import { runCli } from '../bootstrap.js';
import { FakeCluster } from '../testing/fake-cluster.spec-support.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';

let cluster: FakeCluster;
let io: FakeIo;

const run = (...argv: string[]) => runCli(argv, io);

beforeEach(async () => {
  cluster = await new FakeCluster().start();
  io = new FakeIo({ SYNOD_ADDRESS: cluster.address });
  await run('submit', '--', 'true');
});

afterEach(() => cluster.stop());

it('job retry --from --dry-run prints which durable steps are kept and which run again', async () => {
  await expect(run('job', 'retry', 'j1', '--from', 'ship', '--dry-run')).resolves.toBe(0);
  expect(cluster.changes).toEqual([{ retry: 'j1', ifRevision: '0', fromEntry: 'ship', dryRun: true }]);
  expect(io.stderr.text).toContain('durable steps that are kept: charge');
  expect(io.stderr.text).toContain('durable steps that run again: ship');
  expect(io.stdout.text).toContain('nothing was changed');
});

it('job retry --fresh asks for an empty journal', async () => {
  await expect(run('job', 'retry', 'j1', '--fresh')).resolves.toBe(0);
  expect(cluster.changes).toEqual([{ retry: 'j1', ifRevision: '0', fresh: true }]);
});

it.each([[['--from', '']], [['--from', 'ship', '--fresh']]])('job retry %j is a usage error', async (flags) => {
  await expect(run('job', 'retry', 'j1', ...flags)).resolves.toBe(2);
  expect(cluster.changes).toEqual([]);
});
