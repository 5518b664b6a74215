import { runCli } from '../bootstrap.js';
import type { CliSession } from '../session/session.js';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { output } from '../testing/fake-cluster.spec-support.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';
import { reportWhileWaiting } from './waiting.js';

describe('status messages during a wait', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  /**
   * Starts `reportWhileWaiting` with a fake session, and returns an object that controls it. Set the object's
   * `standing` to the job status that polls should see. Call its `end` to finish the wait.
   */
  function wait(structured = false) {
    const told: string[] = [];
    const session = { structured, io: { quietMs: 2_000 }, note: (line: string) => void told.push(line) };
    const it = { told, standing: 'queued' as string | undefined | Error, looks: 0, end: (_result: string) => {} };
    const ended = new Promise<string>((resolve) => (it.end = resolve));
    const look = async () => {
      it.looks += 1;
      if (it.standing instanceof Error) throw it.standing;
      return it.standing;
    };
    return Object.assign(it, { result: reportWhileWaiting(session as unknown as CliSession, ended, look) });
  }

  it('start after 2 s, and report each change of status once', async () => {
    const it = wait();
    await jest.advanceTimersByTimeAsync(1_999);
    expect(it.looks).toBe(0);
    await jest.advanceTimersByTimeAsync(20_000);
    expect(it.told).toEqual(['queued']);
    for (const standing of [new Error('no leader'), undefined, 'queued', 'runs']) {
      it.standing = standing;
      await jest.advanceTimersByTimeAsync(10_000);
    }
    expect(it.told).toEqual(['queued', 'runs']);
    it.end('done');
    await expect(it.result).resolves.toBe('done');
    it.standing = 'too late';
    await jest.advanceTimersByTimeAsync(60_000);
    expect(it.told).toHaveLength(2);
  });

  it('are not printed with JSON or YAML output', async () => {
    const it = wait(true);
    await jest.advanceTimersByTimeAsync(60_000);
    it.end('done');
    await expect(it.result).resolves.toBe('done');
    expect(it.looks).toBe(0);
  });
});

describe('on the command line', () => {
  const cli = useCli();

  const cancelAll = () =>
    runCli(['job', 'cancel', 'j1', 'j2', 'j3'], new FakeIo({ SYNOD_ADDRESS: cli.cluster.address }));

  it.each([
    [['run', '--', 'true']],
    [['submit', '--wait', '--', 'true']],
    [['submit', '-f', '-', '--wait']],
    [['job', 'wait', 'j1']],
    [['worker', 'drain', 'w1', '--wait']],
  ])('%j prints the id of a job and its pending reason', async (words) => {
    cli.cluster.fate = { runsOn: true };
    await cli.run('submit', '--', 'true');
    cli.freshIo().quietMs = 5;
    cli.io.input = [Buffer.from('[{exec: a}, {exec: b}]')];
    const ended = cli.run(...words);
    await cli.io.stderr.until('ready, 5 before it in its queue: queue mail is paused: server moves\n');
    expect(cli.io.stderr.text).toMatch(/job j[12]: ready/);
    cli.cluster.worker = { ...cli.cluster.worker, activeAttempts: 0 };
    await cancelAll();
    await ended;
  });

  it('`run` stops reporting the status of a running job once its output appears', async () => {
    cli.cluster.explained = { state: 'JOB_STATE_RUNNING', summary: 'it runs on w1' };
    cli.cluster.fate = { runsOn: true };
    cli.io.quietMs = 5;
    const silent = cli.run('run', '--', 'sleep', '60');
    await cli.io.stderr.until('synod: job j1: running: it runs on w1\n');
    await cancelAll();
    await silent;
    cli.freshIo().quietMs = 5;
    cli.cluster.fate = { runsOn: true, output: [output('STDERR', 0, 'err\n')] };
    const seen = cli.run('run', '--', 'sleep', '60');
    await cli.io.stderr.until('err\n');
    cli.cluster.explained = { state: 'JOB_STATE_READY', summary: 'its worker was lost' };
    await cli.io.stderr.until('its worker was lost');
    // The first status poll may come before the output, so check only what follows the output.
    expect(cli.io.stderr.text.split('err\n')[1]).toBe('synod: job j2: ready: its worker was lost\n');
    await cancelAll();
    await seen;
  });

  it('progress is printed as lines when there is no terminal for a bar', async () => {
    cli.cluster.explained = { state: 'JOB_STATE_RUNNING', summary: 'it runs on w1' };
    cli.cluster.fate = { runsOn: true, output: [output('STDOUT', 0, '[progress 40%] 4 of 10\n')] };
    cli.io.quietMs = 5;
    const ended = cli.run('submit', '--wait', '--', 'true');
    await cli.io.stderr.until('synod: job j1: running: it runs on w1, 40%: 4 of 10\n');
    await cancelAll();
    await ended;
  });

  it('the tail of a failed job’s output is printed, except by `run` and with JSON output', async () => {
    const said = {
      stderrTail: Buffer.from(`${'x\n'.repeat(20)}cp: no such\x1b file\n`),
      stdoutTail: Buffer.from('out'),
    };
    const attempt = { state: 'ATTEMPT_STATE_FAILED', exitCode: 3, ...said } as const;
    cli.cluster.fate = { state: 'JOB_STATE_FAILED', attempt };
    await expect(cli.run('submit', '--wait', '--', 'cp')).resolves.toBe(3);
    const words = `${'  x\n'.repeat(9)}  cp: no such\ufffd file\n`;
    const shown = () => Buffer.from(cli.io.stderr.text, 'latin1').toString();
    expect(shown()).toBe(`synod: job j1 has failed; the end of its stderr:\n${words}`);
    for (const argv of [
      ['run', '--', 'cp'],
      ['job', 'wait', 'j1', '--output', 'json'],
    ]) {
      cli.freshIo();
      await expect(cli.run(...argv)).resolves.toBe(3);
      expect(shown()).toBe('');
    }
    cli.freshIo();
    cli.io.input = [Buffer.from(JSON.stringify(Array.from({ length: 5 }, () => ({ exec: 'cp' }))))];
    await expect(cli.run('submit', '-f', '-', '--wait')).resolves.toBe(3);
    expect(shown().match(/the end of its stderr/g)).toHaveLength(3);
    cli.freshIo();
    await cli.run('job', 'show', 'j1');
    expect(Buffer.from(cli.io.stdout.text, 'latin1').toString()).toContain('the end of its stderr:\n    x\n');
  });
});
