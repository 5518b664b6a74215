import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';

describe('a password that is typed as an argument', () => {
  it.each([
    'secret set db hunter2 --queue etl',
    'secret set db=hunter2 --queue etl',
    'secret set db --value hunter2',
    'secret set db -hunter2',
    'secret set db --hunter2 --queue etl',
    'secret create db hunter2',
    'set secret db hunter2',
    'create secret generic db hunter2',
  ])('is refused, and not printed back by synod %s', async (line) => {
    const io = new FakeIo();
    expect(await runCli(line.split(' '), io)).toBe(2);
    expect(io.stderr.text).toContain('secret');
    expect(io.stdout.text + io.stderr.text).not.toContain('hunter2');
  });
});
