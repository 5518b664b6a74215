import { runCli } from '../bootstrap.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';

/** What Node makes of an argument or a variable in Latin-1. */
const REPLACED = Buffer.from('café', 'latin1').toString();

it.each([
  [['run', '--', 'cat', REPLACED], 'argument 4'],
  [['submit', '--unique-key', REPLACED, '--', 'true'], 'argument 3'],
  [['job', 'signal', 'j1.approve', '--data', REPLACED], 'argument 5'],
  [['submit', '--secret-env', 'PASSWORD', '--', 'true'], 'the variable PASSWORD'],
])('%j is refused without quoting the text that was not UTF-8', async (argv, name) => {
  const io = new FakeIo({ PASSWORD: REPLACED });
  await expect(runCli(argv, io)).resolves.toBe(2);
  expect(io.stderr.text).toContain(`${name} is not UTF-8`);
  expect(io.stderr.text).not.toContain(REPLACED);
});
