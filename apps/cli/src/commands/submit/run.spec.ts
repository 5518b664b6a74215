import { useCli } from '../../testing/cli-bench.spec-support.js';
import { output, type Fate } from '../../testing/fake-cluster.spec-support.js';

const cli = useCli();

const { run } = cli;
const fated = (fate: Fate) => (cli.cluster.fate = fate);
const printed = () => cli.printed();

describe('run', () => {
  it('copies both streams byte for byte and exits with the command’s own status', async () => {
    fated({
      state: 'JOB_STATE_FAILED',
      attempt: { state: 'ATTEMPT_STATE_FAILED', exitCode: 7 },
      output: [output('STDOUT', 0, 'out\x00\xff'), output('STDERR', 0, 'err\n'), output('STDOUT', 5, 'more')],
    });
    await expect(run('run', '--', 'sh', '-c', 'exit 7')).resolves.toBe(7);
    expect(cli.io.stdout.text).toBe('out\x00\xffmore');
    expect(cli.io.stderr.text).toBe('err\n');
    expect(cli.cluster.submitted[0]?.exec).toMatchObject({ command: 'sh', args: ['-c', 'exit 7'] });
    expect(cli.cluster.keys[0]).not.toBe('');
  });

  it.each<[string, Fate, number]>([
    ['success is 0', {}, 0],
    [
      'signal 9 is 137',
      { state: 'JOB_STATE_FAILED', attempt: { state: 'ATTEMPT_STATE_FAILED', signal: 'SIGKILL' } },
      137,
    ],
    [
      'a time-out is 1',
      { state: 'JOB_STATE_FAILED', attempt: { state: 'ATTEMPT_STATE_TIMED_OUT', signal: 'SIGTERM' } },
      1,
    ],
    ['a lost job is 1', { state: 'JOB_STATE_FAILED', attempt: { state: 'ATTEMPT_STATE_LOST' } }, 1],
    ['a cancelled job is 1', { state: 'JOB_STATE_CANCELLED', attempt: { state: 'ATTEMPT_STATE_CANCELLED' } }, 1],
  ])('%s, and stderr says why where the status does not', async (_claim, fate, status) => {
    fated(fate);
    await expect(run('run', '--', 'true')).resolves.toBe(status);
    expect(cli.io.stderr.text.includes('synod: job j1')).toBe(status !== 0);
  });

  it('asks for lossless output; if output was dropped anyway, it says so and does not exit with 0', async () => {
    fated({ output: [{ ...output('STDOUT', 1_000, 'the end'), truncated: true }] });
    await expect(run('run', '--', 'true')).resolves.toBe(1);
    expect(cli.io.stdout.text).toBe('the end');
    expect(cli.io.stderr.text).toContain('output before byte 1000 of stdout is no longer kept');
    expect(cli.cluster.logsAsked[0]).toMatchObject({ lossless: true, whole: true });
    const failed = { state: 'ATTEMPT_STATE_FAILED', exitCode: 7 } as const;
    fated({ ...cli.cluster.fate, state: 'JOB_STATE_FAILED', attempt: failed });
    await expect(run('run', '--', 'false')).resolves.toBe(7);
  });

  it('does not exit with 0 when only the job’s record shows lost output, and prints the cause', async () => {
    const message = 'a part of its stdout is lost (EROFS: read-only file system)';
    fated({ attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', exitCode: 0, errorType: 'outputLost', message } });
    await expect(run('run', '--', 'true')).resolves.toBe(1);
    expect(cli.io.stderr.text).toBe(`synod: job j1: ${message}\n`);
  });

  it('leaves the warning of a successful command to its log, but `job wait` and `job get` print it', async () => {
    const message = 'out of memory: a process was killed';
    fated({ attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', exitCode: 0, message } });
    await expect(run('run', '--', 'true')).resolves.toBe(0);
    expect(cli.io.stderr.text).toBe('');
    await expect(run('job', 'wait', 'j1')).resolves.toBe(0);
    expect(cli.io.stderr.text).toContain(message);
    await expect(run('job', 'get', 'j1')).resolves.toBe(0);
    expect(cli.io.stdout.text).toContain(message);
  });

  it('says so when the first output that it gets is of a later attempt', async () => {
    fated({ output: [{ ...output('STDOUT', 0, 'again'), attempt: 2 }] });
    await expect(run('run', '--', 'true')).resolves.toBe(0);
    expect([cli.io.stderr.text, cli.io.stdout.text]).toEqual(['synod: attempt 2 of job j1 begins\n', 'again']);
  });

  it('Ctrl-C cancels the job, waits for its end and exits with 130', async () => {
    fated({ runsOn: true, output: [output('STDOUT', 0, 'begun')] });
    const ended = run('run', '--', 'sleep', '1000');
    await cli.io.stdout.until('begun');
    cli.io.pressCtrlC();
    await expect(ended).resolves.toBe(130);
    expect(cli.cluster.cancelled).toMatchObject([{ jobId: 'j1' }]);
    expect(cli.io.stderr.text).toContain('cancelling job j1');
    expect(cli.io.stderr.text).toContain('job j1 was cancelled');
  });

  it('a second Ctrl-C leaves at once', async () => {
    fated({ runsOn: true, output: [output('STDOUT', 0, 'begun')] });
    const ended = run('run', '--', 'sleep', '1000');
    await cli.io.stdout.until('begun');
    cli.io.pressCtrlC();
    cli.io.pressCtrlC();
    await expect(ended).resolves.toBe(130);
    expect(cli.io.stderr.text).toContain('synod job show j1');
  });

  it('a reader that exits cancels the job, as SIGPIPE would', async () => {
    fated({ runsOn: true, output: [output('STDOUT', 0, 'begun')] });
    const ended = run('run', '--', 'yes');
    await cli.io.stdout.until('begun');
    cli.io.breakPipe(141);
    await expect(ended).resolves.toBe(141);
    expect(cli.cluster.cancelled).toHaveLength(1);
  });

  it('a path may have blanks', async () => {
    for (const path of ['/opt/my app/run', './my app', '../my app'])
      await expect(run('run', '--', path)).resolves.toBe(0);
  });

  it('--stdin and the flags of the job reach the spec', async () => {
    cli.io.input = [Buffer.from('in'), Buffer.from('put')];
    const flags = [
      '--queue',
      'night',
      '--label',
      'a=1,2',
      '--label',
      'b=x=y',
      '--worker-label',
      'zone=a',
      '--env',
      'K=v',
    ].concat([
      '--cwd',
      '/srv',
      '--timeout',
      '30s',
      '--lost-after',
      '1m',
      '--mode',
      'atMostOnce',
      '--placement-key',
      'k',
    ]);
    await expect(run('run', '--stdin', ...flags, '--', 'cat')).resolves.toBe(0);
    expect(cli.cluster.submitted[0]).toMatchObject({
      exec: { command: 'cat', stdin: Buffer.from('input'), env: { K: 'v' }, cwd: '/srv' },
      queue: 'night',
      labels: { a: '1,2', b: 'x=y' },
      workerLabels: { zone: 'a' },
      startToCloseTimeoutMs: 30_000,
      lostAfterMs: 60_000,
      mode: 'EXECUTION_MODE_AT_MOST_ONCE',
      placement: 'PLACEMENT_POLICY_CONSISTENT_HASH',
      placementKey: 'k',
    });
  });

  it('limits of the command reach the spec', async () => {
    const flags = ['--umask', '027', '--ulimit', 'nofile=64', '--ulimit', 'core=0:unlimited', '--memory', '1.5g'];
    const more = ['--cpus', '1.5', '--pids', '20', '--limits-policy', 'prefer', '--user', 'nobody'];
    await expect(run('run', ...flags, ...more, '--', 'true')).resolves.toBe(0);
    expect(cli.cluster.submitted[0]?.exec).toMatchObject({
      user: 'nobody',
      limits: {
        umask: 0o027,
        ulimits: [
          { name: 'nofile', soft: '64', hard: '64' },
          { name: 'core', soft: '0', hard: '-1' },
        ],
        memoryMaxBytes: '1610612736',
        cpuMaxPercent: 150,
        pidsMax: 20,
        policy: 'LIMITS_POLICY_PREFER',
      },
    });
    await run('run', '--', 'true');
    expect(cli.cluster.submitted[1]?.exec?.limits).toBeNull();
  });

  it('--http makes a request and prints the body of the answer', async () => {
    const answer = { status: 200, url: 'http://h/', headers: {}, body: 'pong\n', truncated: false };
    const result = Buffer.from(JSON.stringify(answer));
    fated({ attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', result } });
    const flags = [
      '--header',
      'Accept: text/plain',
      '--header',
      'X-A:b',
      '--body',
      'ping',
      '--expect-status',
      '200-204,409',
    ];
    const more = ['--request-timeout', '5s', '--max-redirects', '3', '--queue', 'q'];
    await expect(run('run', '--http', 'http://h/', ...flags, ...more)).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('pong\n');
    expect(cli.cluster.submitted[0]).toMatchObject({
      http: {
        url: 'http://h/',
        method: 'POST',
        headers: { Accept: 'text/plain', 'X-A': 'b' },
        body: Buffer.from('ping'),
        expectedStatuses: [
          { from: 200, to: 204 },
          { from: 409, to: 409 },
        ],
        requestTimeoutMs: 5_000,
        maxRedirects: 3,
      },
      queue: 'q',
    });
  });

  it.each([
    ['[synod:secret]', 1, ''],
    ['intact', 0, 'intact'],
  ])('--http into a pipe, with a masked result whose body is %s, exits with %i', async (body, status, printed) => {
    const answer = { status: 200, url: 'http://h/[synod:secret]', headers: {}, body, truncated: false };
    const result = Buffer.from(JSON.stringify(answer));
    fated({ attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', result, resultMasked: true } });
    await expect(run('run', '--http', 'http://h/')).resolves.toBe(status);
    expect(cli.io.stdout.text).toBe(printed);
  });

  it('--http with a truncated response does not exit with 0', async () => {
    const answer = { status: 200, url: 'http://h/', headers: {}, body: 'half', truncated: true };
    const result = Buffer.from(JSON.stringify(answer));
    fated({ attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', result } });
    await expect(run('run', '--http', 'http://h/')).resolves.toBe(1);
    expect(cli.io.stdout.text).toBe('half');
    expect(cli.io.stderr.text).toContain('only the first 4 bytes');
  });

  it('--http with an answer that was not expected prints it, says why and is status 1', async () => {
    const answer = { status: 500, url: 'http://h/', headers: {}, bodyBase64: '/w==', truncated: true };
    const result = Buffer.from(JSON.stringify(answer));
    fated({ state: 'JOB_STATE_FAILED', attempt: { state: 'ATTEMPT_STATE_FAILED', result, message: 'status 500' } });
    await expect(run('run', '--http', 'http://h/', '--method', 'delete')).resolves.toBe(1);
    expect(cli.cluster.submitted[0]?.http?.method).toBe('DELETE');
    expect(cli.io.stdout.text).toBe('\xff');
    expect(cli.io.stderr.text).toContain('only the first 1 bytes of the answer are kept');
    expect(cli.io.stderr.text).toContain('status 500');
  });

  it('with --output json stdout is the final job alone', async () => {
    fated({ output: [output('STDOUT', 0, 'out')], attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', exitCode: 0 } });
    await expect(run('run', '--output', 'json', '--', 'true')).resolves.toBe(0);
    expect(printed()).toMatchObject({ jobId: 'j1', state: 'succeeded', attempts: [{ exitCode: 0 }] });
    expect(cli.io.stderr.text).toBe('out');
  });
});
