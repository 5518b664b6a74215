import { execFileSync } from 'node:child_process';
import { parse } from 'yaml';
import { LIMIT } from '../testing/fake-limits.spec-support.js';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { commandLine, LEAVES, WITHOUT_CLUSTER } from '../testing/command-lines.spec-support.js';
import { output } from '../testing/fake-cluster.spec-support.js';

const cli = useCli();

/** Submits a job that finishes, for the commands that need an existing job. */
const withJob = async () => {
  cli.cluster.fate = {
    attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', exitCode: 0 },
    output: [output('STDOUT', 0, 'hi\n')],
  };
  await cli.run('submit', '--', 'true');
};
const withWorkflow = async () => {
  await withJob();
  const parts = { size: 1, failed: 1, steps: [{ name: 'load', state: 'PART_STATE_FAILED' }] };
  Object.assign(cli.cluster.jobs.get('j1') ?? {}, { state: 'JOB_STATE_FAILED', parts });
};
const withResult = async () => {
  cli.cluster.fate = { attempt: { state: 'ATTEMPT_STATE_SUCCEEDED', result: Buffer.from('{"rows": 2}') } };
  await cli.run('submit', '--', 'true');
};
const withQueue = { queue: 'mail', revision: 3 };

interface Row {
  readonly before?: () => Promise<unknown>;
  /** Text that the command should print, on stdout or stderr, when it uses the default table format. */
  readonly text: string | RegExp;
  /**
   * The value that the command should print with `--output json`. Undefined if `--output json` doesn't change what the
   * command prints.
   */
  readonly json?: unknown;
  /** The expected exit status. Default: 0. */
  readonly status?: number;
}

/** The expected result of every command that calls a cluster. */
const ROWS: Readonly<Record<string, Row>> = {
  run: { text: '', json: { jobId: 'j1', state: 'succeeded' } },
  submit: { text: /^j1\n$/, json: { jobId: 'j1' } },
  jobs: { before: withJob, text: /JOB +STATE/, json: [{ jobId: 'j1', state: 'succeeded' }] },
  'job show': { before: withJob, text: 'j1', json: { jobId: 'j1', attempts: [{ workerId: 'w1' }] } },
  'job logs': { before: withJob, text: /^hi\n$/, json: { stream: 'stdout', data: 'aGkK' } },
  'job cancel': { before: withJob, text: 'had ended before', json: { jobId: 'j1', alreadyFinal: true } },
  'job wait': { before: withJob, text: /^succeeded\n$/, json: { jobId: 'j1', state: 'succeeded' } },
  'job check-fence': { before: withJob, text: 'current', json: { current: true } },
  'job retry': { before: withJob, text: 'job j1 is ready to run', json: { jobId: 'j1' } },
  'job change': { before: withJob, text: 'j1', json: { jobId: 'j1' } },
  'job signal': { text: 'step j1.approve is approved', json: { jobId: 'j1.approve', outcome: 'delivered' } },
  'job send': { text: 'the message is sent to job j1', json: { jobId: 'j1', created: false, replayed: false } },
  'job explain': {
    before: withJob,
    text: 'queue mail is paused',
    json: { state: 'ready', jobsBefore: 5 },
  },
  'job lines': { text: /^hi\n$/, json: { lines: [{ text: 'hi' }], stdout: { sizeBytes: 3 } } },
  'job resubmit': { before: withJob, text: /^j2\n$/, json: { jobId: 'j2' } },
  'job download': { before: withResult, text: /^{"rows": 2}$/, json: { rows: 2 } },
  'job delete': { text: /^job j1 is deleted\n$/, json: { jobId: 'j1' } },
  'bulk delete': { text: '1 job deleted', json: { jobIds: ['j1'] } },
  'bulk cancel': {
    text: /^j1\n.*j2 is skipped.*1 job cancelled, 1 skipped; there are more/s,
    json: { jobIds: ['j1'], more: true },
  },
  'bulk retry': { text: '1 job retried', json: { jobIds: ['j1'] } },
  'bulk change': { text: '1 job changed', json: { skipped: [{ jobId: 'j2' }] } },
  count: { text: /^12\n$/, json: { total: 12 } },
  stats: { text: /all +7 +2 +0 +0 +5ms +1.5s/, json: { total: { succeeded: 7 } } },
  'notify list': { text: 'no notifications; make one', json: [] },
  'notify test': { text: /ops +mailto:ops@example.org +sent/, json: [{ name: 'ops', error: '' }] },
  'notify redrive': { text: '2 messages are sent again', json: { redriven: 2 } },
  'notify delete': { text: 'notification ops is deleted', json: { name: 'ops' } },
  plan: { text: /1 of 2 +starts: at once/, json: [{ outcome: 'starts', runs: 1 }] },
  'workflow graph': { before: withWorkflow, text: 'load  failed', json: { steps: [{ name: 'load' }] } },
  'workflow retry': { before: withWorkflow, text: 'job j1 runs again', json: { retried: true } },
  'queue list': { text: /QUEUE +STATE/, json: [withQueue] },
  'queue show': { text: 'paused (server moves)', json: withQueue },
  'queue keys': { text: 'no limit key of queue mail', json: { busiest: [], configured: [] } },
  'queue set': { text: 'mail', json: { queue: 'mail' } },
  'queue pause': { text: 'mail', json: { queue: 'mail' } },
  'queue resume': { text: 'mail', json: { queue: 'mail' } },
  'queue reset': { text: 'mail', json: { queue: 'mail' } },
  'queue dead-letters': { before: withJob, text: /JOB +/, json: [{ jobId: 'j1' }] },
  'queue redrive': { text: '3', json: { redriven: 3 } },
  'limit list': {
    before: async () => cli.cluster.limits.push(LIMIT),
    text: /customer +active +mail,webhooks/,
    json: [{ name: 'customer' }],
  },
  'limit show': { text: /^queues: +mail, webhooks$/m, json: { name: 'customer', revision: 3 } },
  'limit keys': { text: 'no limit key of limit customer', json: { busiest: [], configured: [] } },
  'limit set': { text: 'limit customer is at revision 4', json: { name: 'customer', revision: 4 } },
  'limit pause': { text: 'limit customer is paused', json: { name: 'customer', paused: true } },
  'limit resume': { text: 'limit customer is active', json: { name: 'customer', paused: false } },
  'limit reset': { text: 'limit customer is active', json: { name: 'customer', revision: 4 } },
  'limit delete': { text: 'limit customer is deleted', json: { name: 'customer' } },
  'worker list': { text: /WORKER +STATE/, json: [{ workerId: 'w1' }] },
  'worker show': { text: 'w1', json: { workerId: 'w1', capacity: 8 } },
  'worker drain': { text: 'worker w1 is draining', json: { workerId: 'w1', scheduling: 'draining' } },
  'worker cordon': { text: 'worker w1 is cordoned', json: { workerId: 'w1', scheduling: 'cordoned' } },
  'worker undrain': { text: 'worker w1 is active', json: { workerId: 'w1', scheduling: 'active' } },
  'placement show': { text: 'w1', json: { owner: 'w1', chosen: 'w2' } },
  'placement simulate': { text: 'w1', json: { keys: 2, movedKeys: 1 } },
  'cluster status': { text: 'leader:  c2', json: { leaderId: 'c2', members: [{ id: 'c1' }, {}, {}] } },
  'cluster transfer': { text: 'c1 leads', json: { leaderId: 'c1', outcome: 'transferred' } },
  'cluster invite': { text: /^word\n$/, json: { token: 'word' } },
  'cluster remove': { text: 'c3 was removed', json: { wasMember: true, memberIds: ['c1', 'c2'] } },
  'cluster restart': { text: /^echo c1\necho c3\necho c2\n$/, json: [{ command: ['echo', 'c1'] }, {}, { id: 'c2' }] },
  'cluster backup': { text: 'holds the cluster: 8 B', json: { bytes: 8 } },
  'cluster export': { text: 'maxRunning: 4', json: { queues: { mail: { maxRunning: 4, paused: true } } } },
  'cluster backlog': { text: '3 of 10 jobs, 2.0 KiB of 4.0 GiB', json: { jobs: 3, budgetBytes: 2 ** 32 } },
  'cluster release': { text: 'released: the cluster goes on', json: { wasHeld: true, failedJobs: 2, schedules: 3 } },
  'cluster reset-time': { text: 'schedules that go on from now: 3', json: { timeMs: 1_700_000_000_000, schedules: 3 } },
  'cluster adopt-value-store': {
    text: /owns the value store s3:.*taken over: 12;.*after 1h/s,
    json: { location: 's3://jobs/synod', objects: 12 },
  },
  'cluster access report': {
    text: /^c3 gave no answer.*would have refused these.*TOKEN_MISSING/s,
    json: { access: 'open' },
  },
  'cluster access tokens': { text: /^synod_secret\n.*shown only once/, json: { adminToken: 'synod_secret' } },
  'cluster access open': { text: /^the cluster is open\n$/, json: { access: 'open', adminToken: '' } },
  'token create': { text: /^synod_secret\n.*its id is a1/, json: { token: 'synod_secret', id: 'a1' } },
  'token bootstrap': { text: /^synod_secret\n/, json: { token: 'synod_secret', id: 'a1' } },
  'token list': { text: /a1 +ann +reader +\(all\) +valid/, json: [{ id: 'a1', role: 'reader' }] },
  'token revoke': { text: 'token a1 is revoked', json: { id: 'a1' } },
  audit: { text: /token ann \(a1\) +paused queue mail/, json: [{ sequence: 7, subject: 'queue' }] },
  whoami: { text: 'the cluster is open', json: { access: 'open' } },
  events: {
    before: async () =>
      (cli.cluster.events = [{ type: 'jobFinished', jobId: 'j1', cursor: 'c1', timeMs: '1700000000000' }]),
    text: /jobFinished {2}j1/,
    json: { type: 'jobFinished', jobId: 'j1' },
  },
};

const WITH_OWN_SPEC = ['apply', 'diff', 'validate', 'schedule', 'import', 'login', 'workdays', 'secret', 'sso'];
const names = Object.keys(ROWS);
const line = commandLine;

it('every command has its row here, or a spec of its own', () => {
  const known = LEAVES.filter(
    (leaf) => !WITHOUT_CLUSTER.has(leaf) && !WITH_OWN_SPEC.includes(leaf.split(' ')[0] ?? ''),
  );
  expect(names.toSorted()).toEqual(known.toSorted());
});

describe('help', () => {
  it.each(LEAVES)('of `%s` is on stdout, with usage, examples and the flags of all commands', async (name) => {
    await expect(cli.run(...name.split(' '), '--help')).resolves.toBe(0);
    expect(cli.io.stdout.text).toContain(`Usage: synod ${name}`);
    expect(cli.io.stdout.text).toMatch(/Examples:\n {2}.*synod/);
    expect(cli.io.stdout.text).toContain('--output <choice>');
    expect(cli.io.stderr.text).toBe('');
  });

  it('of synod itself lists all commands and the exit statuses', async () => {
    await expect(cli.run('--help')).resolves.toBe(0);
    for (const leaf of LEAVES) expect(cli.io.stdout.text).toMatch(new RegExp(`^ {2}${leaf.split(' ')[0]}\\b`, 'm'));
    expect(cli.io.stdout.text).toContain('Exit statuses:');
  });

  it('synod --help groups all commands by task, before the flags', async () => {
    await expect(cli.run('--help')).resolves.toBe(0);
    const headings: readonly string[] = cli.io.stdout.text.match(/^\S.*:$/gm) ?? [];
    expect(headings.slice(0, headings.indexOf('Options:'))).toEqual([
      'Run jobs:',
      'Follow and change jobs:',
      'Work with job files:',
      'Manage schedules, queues and alerts:',
      'Operate the cluster:',
      'Sign in and control access:',
      'Set up:',
    ]);
    expect(headings).not.toContain('Commands:');
  });

  it.each(['--help', 'help'])('synod worker %s lists one spelling of each command', async (word) => {
    await expect(cli.run('worker', word)).resolves.toBe(0);
    expect(cli.io.stdout.text).toMatch(/^ {2}undrain <id>/m);
    expect(cli.io.stdout.text).not.toMatch(/uncordon|^ {2}help\b/m);
  });

  it('another spelling of a command has its help, and is suggested for a typo', async () => {
    await expect(cli.run('worker', 'help', 'uncordon')).resolves.toBe(0);
    expect(cli.io.stdout.text).toContain('Ends a drain or cordon');
    await expect(cli.run('worker', 'uncordn', 'w1')).resolves.toBe(2);
    expect(cli.io.stderr.text).toContain('did you mean uncordon');
  });
});

describe('output and exit status', () => {
  it.each(names)('%s: text for people', async (name) => {
    await ROWS[name]?.before?.();
    cli.freshIo();
    await expect(cli.run(...line(name))).resolves.toBe(ROWS[name]?.status ?? 0);
    expect(cli.io.stdout.text + cli.io.stderr.text).toMatch(ROWS[name]?.text ?? '');
  });

  it.each(names)('%s: JSON, the same value as YAML, and nothing else on stdout', async (name) => {
    await ROWS[name]?.before?.();
    cli.freshIo();
    await expect(cli.run(...line(name, '--output', 'json'))).resolves.toBe(ROWS[name]?.status ?? 0);
    const json = cli.printed();
    expect(json).toMatchObject(ROWS[name]?.json as object);
    await cli.cluster.stop();
    await cli.start();
    await ROWS[name]?.before?.();
    cli.freshIo({ SYNOD_OUTPUT: 'yaml' });
    await expect(cli.run(...line(name))).resolves.toBe(ROWS[name]?.status ?? 0);
    expect(parse(cli.io.stdout.text)).toEqual(json);
  });
});

describe('a bar on the terminal', () => {
  it('fills while many jobs are waited for', async () => {
    cli.io.stderr.isTTY = true;
    cli.io.input = [Buffer.from('[{exec: a}, {exec: b}]')];
    await expect(cli.run('submit', '-f', '-', '--wait')).resolves.toBe(0);
    expect(cli.io.stderr.text).toContain('0/2 jobs have ended');
    expect(cli.io.stderr.text).toContain('2/2 jobs have ended');
    expect(cli.io.stderr.text.endsWith('\r\u001b[K')).toBe(true);
    expect(cli.io.stdout.text).toBe('j1\nj2\n');
  });

  it('shows how far a handler says it is', async () => {
    cli.cluster.fate = { runsOn: true, output: [output('STDOUT', 0, 'begins\n[progress 40%] 4 of 10\n')] };
    cli.io.stderr.isTTY = true;
    cli.io.quietMs = 10;
    const waiting = cli.run('submit', '--handler', 'resize', '--wait');
    await cli.io.stderr.until('40/100 percent, 4 of 10');
    const { io } = cli;
    cli.freshIo();
    await cli.run('job', 'cancel', 'j1');
    await expect(waiting).resolves.toBe(1);
    expect(io.stdout.text).toBe('j1\n');
  });
});

describe('--watch', () => {
  it.each([
    ['jobs'],
    ['job show'],
    ['worker list'],
    ['worker show'],
    ['cluster status'],
    ['queue list'],
    ['queue show'],
  ])('%s shows itself again until Ctrl-C, one JSON value a line', async (name) => {
    await ROWS[name]?.before?.();
    cli.freshIo();
    const watching = cli.run(...line(name, '--output', 'json', '--watch', '200ms'));
    await cli.io.stdout.untilLines(3);
    cli.io.pressCtrlC();
    await expect(watching).resolves.toBe(130);
    const [first = '', second] = cli.io.stdout.text.split('\n');
    expect(JSON.parse(first)).toMatchObject(ROWS[name]?.json as object);
    expect(second).toBe(first);
  });

  it('on a terminal each refresh replaces the previous one', async () => {
    cli.io.stdout.isTTY = true;
    const watching = cli.run('worker', 'list', '--watch', '200ms');
    await cli.io.stdout.untilLines(4);
    cli.io.pressCtrlC();
    await watching;
    expect(cli.io.stdout.text.split('\u001b[H\u001b[2J').length).toBeGreaterThan(2);
  });

  it('an error ends it just as it ends the command without --watch', async () => {
    await expect(cli.run('job', 'show', 'j9', '--watch')).resolves.toBe(3);
  });
});

describe('completion', () => {
  const complete = async (...words: readonly string[]): Promise<readonly string[]> => {
    cli.freshIo();
    await cli.run('completion', 'bash');
    const script = `${cli.io.stdout.text}\nCOMP_WORDS=(synod "$@"); COMP_CWORD=$#; _synod; printf '%s\\n' "\${COMPREPLY[@]}"`;
    const printed = execFileSync('bash', ['--norc', '-c', script, 'bash', ...words], { encoding: 'utf8' });
    return printed.trimEnd().split('\n');
  };

  it('bash completes commands, commands of commands, flags and their values', async () => {
    await expect(complete('jo')).resolves.toEqual(['jobs', 'job']);
    await expect(complete('job', 's')).resolves.toEqual(['show', 'signal', 'send']);
    await expect(complete('submit', '--prio')).resolves.toEqual(['--priority']);
    await expect(complete('job', 'show', 'j1', '--wa')).resolves.toEqual(['--watch']);
    await expect(complete('jobs', '--output', '')).resolves.toEqual(['table', 'json', 'yaml']);
    await expect(complete('jobs', '-o', 'y')).resolves.toEqual(['yaml']);
    await expect(complete('run', '--', 'unexpand')).resolves.toEqual(expect.arrayContaining(['unexpand']));
  });

  it('offers no value that only another command accepts', async () => {
    const policies = await complete('submit', '--placement', '');
    expect(policies).toContain('leastLoaded');
    expect(policies).not.toContain('none');
  });

  it.each([
    ['zsh', 'bashcompinit'],
    ['fish', 'complete -c synod -n "__synod_at \' job\'" -f -a "show logs'],
  ])('%s has a script, too', async (shell, text) => {
    await expect(cli.run('completion', shell)).resolves.toBe(0);
    expect(cli.io.stdout.text).toContain(text);
  });

  it('another shell is wrong usage', async () => {
    await expect(cli.run('completion', 'csh')).resolves.toBe(2);
    expect(cli.io.stderr.text).toContain('bash, zsh, fish');
  });
});
