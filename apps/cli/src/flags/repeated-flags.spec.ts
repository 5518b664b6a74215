import { useCli } from '../testing/cli-bench.spec-support.js';

const cli = useCli();

const submit = (flags: string) => cli.run('submit', ...flags.split(' '), '--', 'ls', '--color', '--color');

it.each([
  ['--queue', '--queue a --queue=b'],
  ['--timeout', '--timeout 1m --retries 1 --timeout 1m'],
  ['--mode', '--mode atMostOnce --mode atLeastOnce'],
  ['--array', '--array 3 --array 5'],
  ['--env', '--env A=1 --env A=2'],
])('%s gets a warning if only the last of its values counts', async (flag, flags) => {
  await expect(submit(flags)).resolves.toBe(0);
  expect(cli.io.stderr.text).toBe(`synod: warning: ${flag} is given 2 times, and only the last one counts\n`);
});

it.each([
  '--env A=1 --env B=2',
  '--label a=1 --label b=1',
  '--resource cpu=1 --resource gpu=1',
  '--ulimit nofile=64 --ulimit core=0',
  '--keep succeeded.for=1h --keep failed.for=1d',
])('the flags %s add up, and get no warning', async (flags) => {
  await expect(submit(flags)).resolves.toBe(0);
  expect(cli.io.stderr.text).toBe('');
});

it('a short flag and its long form count together', async () => {
  await cli.run('schedule', 'preview', '--every', '1h', '-n', '1', '--count', '2');
  expect(cli.io.stderr.text).toContain('--count is given 2 times');
});
