import { spawn } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { installClient } from '../harness/client-package.js';
import { ownEnv } from '../harness/processes.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { killOnExit, LocalCluster, ROOT, runToEnd, untilPasses } from '../index.js';

describe('examples/durable, with the client from its package', () => {
  let cwd: string;

  beforeAll(async () => {
    cwd = createWorkDirectory('synod-durable-');
    cpSync(join(ROOT, 'examples/durable'), cwd, { recursive: true });
    await installClient(cwd);
  });

  it('the four programs pass their tests without a warning', async () => {
    const args = ['--test', '--test-reporter=tap', `--test-timeout=${HANG_LIMIT_MS}`];
    const { status, stdout } = await runToEnd(process.execPath, args, { cwd });
    expect(stdout).toMatch(/^# pass [1-9]\d*\n# fail 0$/m);
    expect(stdout).not.toMatch(/warn/i);
    expect(status).toBe(0);
  });

  it("the README's commands order a cart and undo a booking", async () => {
    const cluster = await LocalCluster.start({ coordinators: 1, agents: 0 });
    const env = { ...ownEnv(), SYNOD_ADDRESS: cluster.addresses.join() };
    const worker = spawn(process.execPath, ['worker.mjs'], { cwd, env });
    killOnExit(worker);
    let output = '';
    for (const stream of [worker.stdout, worker.stderr])
      stream.on('data', (data: Buffer) => (output += data.toString()));
    const untilPrinted = (text: string) => untilPasses(text, () => expect(output).toContain(text));
    const synod = async (command: string) => {
      const finished = await cluster.cli(command.split(' '));
      expect(finished).toMatchObject({ status: 0 });
      return finished.stdout.trim();
    };

    try {
      const cart = await synod('submit --handler cart --payload {"customer":7}');
      await synod(`job send ${cart} add --data "tea"`);
      await synod(`job send ${cart} checkout`);
      await untilPrinted('order {"customer":7,"items":["tea"]}');

      const trip = await synod('submit --handler booking --payload {"tripId":7} --clean-up-timeout 1h');
      await untilPrinted('book {"tripId":7,"part":"car"}');
      await synod(`job cancel ${trip}`);
      await untilPrinted('release {"tripId":7,"part":"flight"}');
      expect(await cluster.client.wait(trip)).toMatchObject({ state: 'cancelled', cleanUp: { state: 'finished' } });
    } finally {
      worker.kill('SIGKILL');
      await cluster.stop();
    }
  });
});
