import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

beforeEach(() => cli.run('submit', '--', 'true'));

it('job signal warns that the handler waits for a signal with another name, and gives the command', async () => {
  await expect(cli.run('job', 'signal', 'j1.misspelt')).resolves.toBe(0);
  expect(cli.io.stdout.text).toContain('it is kept until the handler waits for it');
  expect(cli.io.stdout.text).toContain('the job still waits for the signal approve');
  expect(cli.io.stdout.text).toContain('synod job signal j1.approve');
});
