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

it('job signal warns that the handler waits for a signal with another name, and gives the command', async () => {
  await expect(run('job', 'signal', 'j1.misspelt')).resolves.toBe(0);
  expect(io.stdout.text).toContain('it is kept until the handler waits for it');
  expect(io.stdout.text).toContain('the job still waits for the signal approve');
  expect(io.stdout.text).toContain('synod job signal j1.approve');
});
