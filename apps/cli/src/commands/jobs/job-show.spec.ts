import type { WireAttemptInput } from '@synod/wire';
import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

/** Returns what `job show` prints for a handler job with this payload and last attempt. */
async function shown(payload: string, attempt: WireAttemptInput): Promise<string> {
  await cli.run('submit', '--handler', 'resize', '--payload', payload);
  cli.cluster.jobs.set('j1', { ...cli.cluster.jobs.get('j1'), attempts: [{ attempt: 1, ...attempt }] });
  cli.freshIo();
  await expect(cli.run('job', 'show', 'j1')).resolves.toBe(0);
  return Buffer.from(cli.io.stdout.text, 'latin1').toString();
}

describe('job show', () => {
  it('prints the payload, the last progress and the result', async () => {
    const text = await shown('{"image": 7}', {
      state: 'ATTEMPT_STATE_SUCCEEDED',
      result: Buffer.from('small.png\nlarge.png\n'),
      stdoutTail: Buffer.from('[progress 10%] one\n[progress 99.5%] two\nbye\n'),
    });
    expect(text).toContain(
      'payload:    {"image": 7}\nprogress:   99.5% two\nresult:     small.png\n            large.png\n',
    );
  });

  it("puts a job's name before its handler, as the list of jobs does", async () => {
    await cli.run('submit', '--handler', 'bullmq:mail', '--label', 'name=welcome');
    cli.freshIo();
    await cli.run('job', 'show', 'j1');
    await cli.run('jobs');
    expect(cli.io.stdout.text.match(/ welcome \(bullmq:mail\)/g)).toHaveLength(2);
  });

  it('says that an error was expected', async () => {
    await shown('', {});
    cli.cluster.jobs.set('j1', { ...cli.cluster.jobs.get('j1'), state: 'JOB_STATE_FAILED', expectedError: true });
    cli.freshIo();
    await cli.run('job', 'show', 'j1');
    expect(cli.io.stdout.text).toContain('state:      failed (expected)\nnote:       this error is expected');
  });

  it('prints a long integer with all of its digits', async () => {
    expect(await shown('', { result: Buffer.from('{"id": 1234567890123456789}') })).toContain('1234567890123456789');
  });

  it("prints a step's own warning, which its workflow holds", async () => {
    await shown('', {});
    const job = { ...cli.cluster.jobs.get('j1'), state: 'JOB_STATE_SUCCEEDED' } as const;
    const steps = [{ name: 'a', warning: 'a secret was masked' }, { name: 'b' }];
    cli.cluster.jobs.set('flow', { ...job, jobId: 'flow', parts: { size: 2, steps } });
    const showStep = async (parent: string, part: string): Promise<string> => {
      cli.cluster.jobs.set('j1', { ...job, parent, part });
      cli.freshIo();
      await expect(cli.run('job', 'show', 'j1')).resolves.toBe(0);
      return cli.io.stdout.text;
    };
    expect(await showStep('flow', 'a')).toMatch(/^warning: +a secret was masked$/m);
    expect(await showStep('flow', 'b')).not.toContain('warning');
    expect(await showStep('forgotten', 'a')).not.toContain('warning');
  });

  it("says that a failed job can't be retried if its files are gone", async () => {
    expect(await shown('', {})).not.toContain('displaced');
    cli.cluster.jobs.set('j1', { ...cli.cluster.jobs.get('j1'), state: 'JOB_STATE_FAILED', filesNotKept: true });
    cli.freshIo();
    await cli.run('job', 'show', 'j1');
    expect(cli.io.stdout.text).toMatch(/^note: +it can't be retried, because its files .* displaced by newer uploads/m);
  });

  it('asks for the progress of a running attempt', async () => {
    cli.cluster.lines = ['[progress 40%] 4 of 10', 'about [progress 50%]'];
    expect(await shown('', { state: 'ATTEMPT_STATE_RUNNING' })).toMatch(/^progress: +40% 4 of 10$/m);
    cli.freshIo();
    await cli.run('job', 'show', 'j1', '--output', 'json');
    expect(cli.printed()).toMatchObject({ jobId: 'j1', progress: { fraction: 0.4, text: '4 of 10' } });
  });

  it('leaves out what a job does not have, also if its output cannot be read', async () => {
    cli.cluster.lines = undefined;
    expect(await shown('', { state: 'ATTEMPT_STATE_RUNNING' })).not.toMatch(/payload|progress|result/);
  });

  it('cuts long values, counts binary ones, and passes no control characters on', async () => {
    const text = await shown(`\u001b[2J${'x'.repeat(5_000)}`, { result: Buffer.from([0xff, 0xfe]) });
    expect(text).toMatch(/^payload: +\ufffd\[2Jx+… \(5004 bytes in all; see --output json\)$/m);
    expect(text).toMatch(/^result: +\(2 bytes of binary data/m);
  });
});

it('job change --delay needs no priority', async () => {
  await expect(cli.run('job', 'change', 'j1', '--delay', '10m')).resolves.toBe(0);
  await expect(cli.run('job', 'change', 'j1', '--delay', '0s')).resolves.toBe(0);
  expect(cli.cluster.changes).toMatchObject([
    { priority: undefined, delayMs: '600000' },
    { priority: undefined, delayMs: '0' },
  ]);
});
