import { Spool } from '../../io/spool.js';
import { useCli } from '../../testing/cli-bench.spec-support.js';
import { output, type Fate } from '../../testing/fake-cluster.spec-support.js';

const cli = useCli();

const stdoutOf = (attempt: number, text: string, position = 0) => ({ ...output('STDOUT', position, text), attempt });
const HALF_AND_WHOLE = [stdoutOf(1, 'half'), stdoutOf(2, 'who'), stdoutOf(2, 'le\xff', 3)];

/** The job succeeds in its second attempt. */
function fated(chunks: NonNullable<Fate['output']>): void {
  cli.cluster.fate = { attempt: { attempt: 2, state: 'ATTEMPT_STATE_SUCCEEDED', exitCode: 0 }, output: chunks };
}

describe('run with a pipe as its stdout', () => {
  it.each([
    ['--retries', '1'],
    ['--poll-every', '1s'],
  ])('with %s, stdout gets the exact bytes of the last attempt, and stderr the earlier one', async (...flag) => {
    fated(HALF_AND_WHOLE);
    await expect(cli.run('run', ...flag, '--', 'dump')).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('whole\xff');
    expect(cli.io.stderr.text).toBe('halfsynod: attempt 2 of job j1 begins\n');
  });

  it('with retries, stdout stays empty if the last attempt prints nothing', async () => {
    fated([stdoutOf(1, 'half')]);
    await expect(cli.run('run', '--retries', '1', '--', 'dump')).resolves.toBe(0);
    expect([cli.io.stdout.text, cli.io.stderr.text]).toEqual(['', 'half']);
  });

  it.each([
    [1, 0],
    [2, 1],
  ])('with retries, a gap in attempt %i of 2 gives the status %i', async (attemptWithGap, status) => {
    fated([1, 2].map((attempt) => ({ ...stdoutOf(attempt, 'end', 0), truncated: attempt === attemptWithGap })));
    await expect(cli.run('run', '--retries', '1', '--', 'dump')).resolves.toBe(status);
  });

  it('without retries, a second attempt after output goes to stderr, and fails the command', async () => {
    fated(HALF_AND_WHOLE);
    await expect(cli.run('run', '--', 'dump')).resolves.toBe(1);
    expect(cli.io.stdout.text).toBe('half');
    expect(cli.io.stderr.text).toMatch(/whole\xff.*attempt 1 of job j1, but attempt 2 followed.*--retries/s);
  });

  it('without retries, a second attempt that prints nothing fails the command too', async () => {
    fated([stdoutOf(1, 'half')]);
    await expect(cli.run('run', '--', 'dump')).resolves.toBe(1);
  });

  it('without retries, a first attempt that has written only to stderr does no harm', async () => {
    fated([output('STDERR', 0, 'connecting\n'), stdoutOf(2, 'whole')]);
    await expect(cli.run('run', '--', 'dump')).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('whole');
  });
});

it('run shows every attempt on a terminal', async () => {
  fated([stdoutOf(1, 'half\n'), stdoutOf(2, 'whole\n')]);
  cli.io.stdout.isTTY = true;
  await expect(cli.run('run', '--retries', '1', '--', 'dump')).resolves.toBe(0);
  expect(cli.io.stdout.text).toBe('half\nwhole\n');
});

describe('job logs with a pipe as its stdout', () => {
  const GAP = [{ ...stdoutOf(2, 'end', 100), truncated: true }];

  it.each([
    [['--follow'], 'two attempts', 1, HALF_AND_WHOLE],
    [['--follow', '--best-effort'], 'two attempts', 0, HALF_AND_WHOLE],
    [['--follow', '--timestamps'], 'two attempts', 0, HALF_AND_WHOLE],
    [['--follow', '--stderr'], 'two attempts', 0, HALF_AND_WHOLE],
    [['--follow'], 'one attempt', 0, [stdoutOf(2, 'whole')]],
    [[], 'a gap', 1, GAP],
    [['--tail', '5'], 'a gap', 0, GAP],
  ])('job logs with the flags %j and %s exits with %i', async (flags, _what, status, chunks) => {
    fated(chunks);
    await cli.run('submit', '--', 'dump');
    await expect(cli.run('job', 'logs', 'j1', ...flags)).resolves.toBe(status);
    expect(cli.io.stderr.text.includes('add --best-effort')).toBe(status === 1);
  });
});

describe('the spool', () => {
  async function taken(spool: Spool, name: string): Promise<string> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of spool.take(name)) chunks.push(chunk);
    return Buffer.concat(chunks).toString();
  }

  it('the spool keeps interleaved streams apart, also after it was emptied', async () => {
    const spool = await Spool.open();
    const large = 'x'.repeat(600_000);
    for (let round = 0; round < 2; round += 1) {
      await spool.append('a', Buffer.from(`${round}`));
      await spool.append('b', Buffer.from('other'));
      await spool.append('a', Buffer.from(large));
      expect(await taken(spool, 'b')).toBe('other');
      expect(await taken(spool, 'a')).toBe(`${round}${large}`);
    }
    await spool.close();
  });
});
