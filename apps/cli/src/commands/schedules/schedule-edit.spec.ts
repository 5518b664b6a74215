import { readFileSync } from 'node:fs';
import { SynodClient } from '@synod/client';
import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';
import { FakeSchedules } from '../../testing/fake-schedules.spec-support.js';

let cluster: FakeSchedules;
let io: FakeIo;

beforeAll(async () => void (cluster = await new FakeSchedules().start()));
afterAll(() => cluster.stop());
beforeEach(() => {
  cluster.known.clear();
  cluster.revisions.clear();
  cluster.beforeSet = undefined;
});

function run(...argv: string[]): Promise<number> {
  io = new FakeIo({ SYNOD_ADDRESS: cluster.address });
  return runCli(['schedule', ...argv], io);
}

/** Returns stderr without the line on the next times, which follows every change. */
const warnings = () => io.stderr.text.replace(/^synod: next times of .*\n/m, '');
const specOf = (id = 'x') => cluster.known.get(id)?.spec;
const NIGHTLY = ['--cron', '30 2 * * *', '--time-zone', 'Europe/Berlin', '--dst', 'once'];
const RICH = [
  '--overlap',
  'bufferOne',
  '--window',
  '1h',
  '--until',
  '2099-01-01T00:00Z',
  '--queue',
  'reports',
  '--timeout',
  '5m',
  '--label',
  'team=red',
  '--env',
  'A=1',
  '--env',
  'B=2',
  '--memory',
  '512m',
  '--retries',
  '2',
  '--retry-initial',
  '7s',
  '--on-failure',
  './tell.sh "it failed"',
  '--placement',
  'spread',
  '--spread-label',
  'zone',
];

it('a description is set by a flag, kept by other edits, listed, shown and unset', async () => {
  await run('create', 'x', ...NIGHTLY, '--description', 'Nightly sales', '--', 'tar');
  await run('edit', 'x', '--retries', '2');
  expect([specOf()?.description, specOf()?.job?.description]).toEqual(['Nightly sales', undefined]);
  await run('list');
  expect(io.stdout.text).toMatch(/DESCRIPTION\n.* Nightly sales\n/);
  await run('show', 'x');
  expect(io.stdout.text).toMatch(/^about: +Nightly sales$/m);
  await run('edit', 'x', '--unset', 'description');
  expect(specOf()?.description).toBeUndefined();
});

describe('edit', () => {
  beforeEach(async () => {
    await run('create', 'x', ...NIGHTLY, ...RICH, '--', 'tar', '-c');
  });

  it('sets the number of kept runs, leaves it alone in other edits, and unsets it', async () => {
    await run('edit', 'x', '--keep-runs', '0');
    await run('edit', 'x', '--jitter', '1s');
    expect(specOf()?.keepRuns).toBe(0);
    await run('edit', 'x', '--unset', 'keep-runs');
    expect(specOf()?.keepRuns).toBeUndefined();
  });

  it('changes one setting of a poll and keeps the others, and unsets the poll with its interval', async () => {
    await run('edit', 'x', '--poll-every', '5m', '--poll-not-yet', '1,75');
    await run('edit', 'x', '--poll-timeout', '12h');
    expect(specOf()?.job?.poll).toMatchObject({ everyMs: '300000', timeoutMs: '43200000', notYet: [1, 75] });
    await run('edit', 'x', '--unset', 'poll-every');
    expect(specOf()?.job?.poll).toBeNull();
  });

  it.each<[string[], object, string?]>([
    [
      ['--cron', '0 4 * * *'],
      { timing: { cron: { expression: '0 4 * * *', timeZone: 'Europe/Berlin', dst: 'DST_RULE_ONCE' } } },
    ],
    [['--time-zone', 'Asia/Kolkata'], { timing: { cron: { expression: '30 2 * * *', timeZone: 'Asia/Kolkata' } } }],
    [['--every', '5m'], { timing: { interval: { everyMs: '300000' } } }, 'timeZone Europe/Berlin, dst once'],
    [['--catch-up', 'all'], { catchUp: 'CATCH_UP_POLICY_ALL', catchUpWindowMs: '0' }, 'window 1h'],
    [['--jitter', '5s'], { jitterMs: '5000', catchUpWindowMs: '3600000' }],
    [['--timeout', '1h'], { job: { startToCloseTimeoutMs: 3_600_000, queue: 'reports' } }],
    [['--label', 'zone=1'], { job: { labels: { team: 'red', zone: '1' } } }],
    [['--env', 'B=3'], { job: { exec: { command: 'tar', env: { A: '1', B: '3' } } } }],
    [['--cpus', '2'], { job: { exec: { limits: { cpuMaxPercent: 200, memoryMaxBytes: String(2 ** 29) } } } }],
    [['--backoff', 'linear'], { job: { retry: { maxAttempts: 3, initialMs: 7_000, backoff: 'BACKOFF_LINEAR' } } }],
    [['--retries', '0'], { job: { retry: null } }],
    [
      ['--placement', 'random'],
      { job: { placement: 'PLACEMENT_POLICY_RANDOM', placementOptions: null } },
      'placementOptions.spreadLabel zone',
    ],
    [['--on-failure', 'https://h/'], { job: { onFailure: { http: { url: 'https://h/' } } } }],
    [['--', 'zip', '-r'], { job: { exec: { command: 'zip', args: ['-r'], env: { A: '1' } } } }],
    [['--unset', 'timeout'], { job: { startToCloseTimeoutMs: 0 } }],
    [['--unset', '--retries', '--env', 'C=3'], { job: { retry: null, exec: { env: { A: '1', B: '2', C: '3' } } } }],
    [['--unset', 'env', '--env', 'C=3'], { job: { exec: { env: { C: '3' } } } }],
    [['--unset', 'window'], { catchUp: 'CATCH_UP_POLICY_UNSPECIFIED', catchUpWindowMs: '0' }],
    [['--unset', 'on-failure'], { job: { onFailure: null } }],
  ])('%j changes that, and nothing else', async (flags, changed, ...[gone]) => {
    const before = specOf();
    await expect(run('edit', 'x', ...flags)).resolves.toBe(0);
    expect(io.stdout.text).toBe('x is updated (revision 2)\n');
    expect(warnings()).toBe(gone === undefined ? '' : `synod: x no longer has ${gone}\n`);
    expect(specOf()).toMatchObject(changed);
    const same = (part: object | null | undefined, others: object | null | undefined, told: object) =>
      Object.entries(part ?? {}).filter(
        ([key, value]) => !(key in told) && JSON.stringify(value) !== JSON.stringify((others as never)?.[key]),
      );
    const job = (changed as { readonly job?: object }).job ?? {};
    expect(same(before, specOf(), { job: 0, catchUp: 0, catchUpWindowMs: 0, ...changed })).toEqual([]);
    expect(same(before?.job, specOf()?.job, job)).toEqual([]);
  });

  it('replaces a command with --script, keeps the script through other edits, and replaces it again', async () => {
    await run('edit', 'x', '--script', __filename, '--', 'eu');
    await run('edit', 'x', '--env', 'A=3');
    const script = readFileSync(__filename, 'utf8');
    expect(specOf()?.job?.exec).toMatchObject({ command: '', script, args: ['eu'], env: { A: '3', B: '2' } });
    await run('edit', 'x', '--', 'true');
    expect(specOf()?.job?.exec).toMatchObject({ command: 'true', script: '', args: [], env: { A: '3', B: '2' } });
  });

  it('unsets several settings at once', async () => {
    await run('edit', 'x', '--unset', 'until,time-zone,label');
    expect(specOf()?.endAtMs).toBeUndefined();
    expect(specOf()).toMatchObject({
      timing: { cron: { timeZone: 'UTC', dst: 'DST_RULE_ONCE' } },
      job: { labels: {} },
    });
  });

  it('to another kind of task lists the settings that were removed, without secrets', async () => {
    await expect(run('edit', 'x', '--http', 'http://h/', '--body', 'hi')).resolves.toBe(0);
    expect(specOf()?.job).toMatchObject({ http: { url: 'http://h/', method: 'POST' }, queue: 'reports' });
    expect(warnings()).toBe('synod: x no longer has env, memory\n');
    await run('edit', 'x', '--http', 'http://other/');
    expect(specOf()?.job).toMatchObject({ http: { url: 'http://other/', method: 'POST', body: Buffer.from('hi') } });
  });

  it('applies to a concurrently changed schedule, unless --if-revision is given', async () => {
    const meanwhile = () => {
      cluster.beforeSet = () => {
        cluster.beforeSet = undefined;
        const now = cluster.known.get('x');
        if (now?.spec) cluster.known.set('x', { ...now, spec: { ...now.spec, jitterMs: '9' } });
        cluster.revisions.set('x', 8);
      };
    };
    meanwhile();
    await expect(run('edit', 'x', '--timeout', '1h')).resolves.toBe(0);
    expect(specOf()).toMatchObject({ jitterMs: '9', job: { startToCloseTimeoutMs: 3_600_000 } });
    meanwhile();
    await expect(run('edit', 'x', '--timeout', '2h', '--if-revision', '9')).resolves.toBe(1);
    expect(specOf()).toMatchObject({ job: { startToCloseTimeoutMs: 3_600_000 } });
  });

  it.each([
    [[], 'say what to change'],
    [['--offset', '5s'], '--offset belongs to --every'],
    [['--cron', '@daily', '--every', '5m'], 'exclude each other'],
    [['--method', 'PUT'], 'method goes with --http'],
    [['--http', 'http://h/', '--', 'true'], 'exclude each other'],
    [['--http', 'http://h/', '--env', 'A=1'], 'env goes with a command'],
    [['--unset', 'timout'], 'there is no flag --timout; did you mean --timeout?'],
    [['--every', '5m', '--time-zone', 'UTC'], '--time-zone belongs to --cron'],
    [['--retries', '0', '--backoff', 'linear'], 'give --retries, too'],
  ])('%j is refused, and says why', async (flags, why) => {
    await expect(run('edit', 'x', ...flags)).resolves.toBe(2);
    expect(io.stderr.text).toContain(why);
    expect(cluster.revisions.get('x')).toBe(1);
  });

  it('of a missing schedule does not create it', async () => {
    await expect(run('edit', 'y', '--timeout', '1h')).resolves.toBe(3);
    expect(cluster.known.size).toBe(1);
  });
});

describe('create with an existing id', () => {
  it('replaces the settings, lists the removed ones, and keeps the on-failure job', async () => {
    await run('create', 'x', ...NIGHTLY, ...RICH, '--', 'tar', '-c');
    await expect(run('create', 'x', ...NIGHTLY, '--label', 'zone=1', '--', 'zip')).resolves.toBe(0);
    expect(io.stdout.text).toBe('x is updated (revision 2)\n');
    expect(warnings()).toBe(
      'synod: x no longer has overlap bufferOne, catchUp window, queue reports, labels.team, placement spread, placementOptions.spreadLabel zone, ' +
        'timeout 5m, retry, env, memory, window 1h, until 2099-01-01T00:00:00.000Z; to change single things: synod schedule edit\n',
    );
    expect(specOf()?.job).toMatchObject({
      labels: { zone: '1' },
      exec: { command: 'zip' },
      onFailure: { exec: { command: 'sh' } },
    });
    await run('create', 'x', ...NIGHTLY, '--label', 'zone=1', '--', 'zip');
    expect([io.stdout.text, io.stderr.text]).toEqual(['x is unchanged (revision 2)\n', '']);
  });

  it('leaves it paused or active, and says so', async () => {
    const paused = ['create', 'x', '--every', '1m', '--paused', '--', 'true'];
    await run(...paused);
    expect(warnings()).toBe('');
    await run('create', 'x', '--every', '2m', '--', 'true');
    expect(warnings()).toBe('synod: x is still paused: synod schedule resume x\n');
    await run('create', 'y', '--every', '1m', '--', 'true');
    await run('create', 'y', ...paused.slice(2));
    expect(warnings()).toBe('synod: y was there, and goes on: synod schedule pause y\n');
  });
});

describe('secrets of a schedule', () => {
  it('are merged with the existing ones, and are unset together with their values', async () => {
    await run('create', 'x', ...NIGHTLY, '--env', 'A=1', '--secret-env', 'B=2', '--secret', 'C=c', '--', 'true');
    await run('edit', 'x', '--secret-env', 'SYNOD_ADDRESS', '--secret', 'D=d');
    expect(specOf()?.job?.exec).toMatchObject({
      env: { A: '1', B: '2', SYNOD_ADDRESS: cluster.address },
      secretEnv: ['B', 'SYNOD_ADDRESS'],
      secrets: { C: 'c', D: 'd' },
    });
    await run('edit', 'x', '--unset', 'secret-env,secret');
    const { env, secretEnv, secrets } = specOf()?.job?.exec ?? {};
    expect([env, secretEnv, secrets]).toEqual([{ A: '1' }, [], {}]);
  });

  it('stay secret when they get another value', async () => {
    await run(
      'create',
      'x',
      ...NIGHTLY,
      '--http',
      'http://localhost/',
      '--secret-header',
      'A: 1',
      '--body',
      '1',
      '--secret-body',
    );
    await run('edit', 'x', '--header', 'A: 2', '--body', '2', '--secret', 'B=b');
    expect(specOf()?.job?.http).toMatchObject({
      headers: { A: '2' },
      secretHeaders: ['A'],
      secretBody: true,
      secrets: { B: 'b' },
    });
  });

  it.each([
    '--handler h --secret A=a',
    '--secret-payload -- true',
    '--secret-body -- true',
    '--secret-env UNSET -- true',
  ])('are refused where they would do nothing: %s', async (flags) => {
    expect(await run('create', 'x', ...NIGHTLY, ...flags.split(' '))).toBe(2);
  });
});

describe('a schedule of a workflow or array', () => {
  const stepQueues = () => specOf()?.job?.workflow?.steps.map(({ job }) => job?.queue || 'default');

  beforeEach(async () => {
    const stepIn = (queue: string) => ({ name: queue, job: { queue, exec: { command: 'true' } } });
    const job = { queue: 'day', workflow: { steps: [stepIn('day'), stepIn('gpu')] } };
    const client = new SynodClient({ addresses: [cluster.address] });
    await client.schedules.set('x', { timing: { everyMs: 60_000 }, job });
    client.close();
  });

  it.each([
    ['--queue night', ['night', 'gpu']],
    ['--unset queue', ['default', 'gpu']],
    ['--priority 5', ['day', 'gpu']],
  ])('after edit %s has its steps in the queues %j', async (flags, queues) => {
    await expect(run('edit', 'x', ...flags.split(' '))).resolves.toBe(0);
    expect(stepQueues()).toEqual(queues);
  });

  it('is shown with the number of its steps or tasks', async () => {
    await run('show', 'x');
    expect(io.stdout.text).toMatch(/^steps: +2$/m);
    await run('create', 'y', ...NIGHTLY, '--array', '0-99%10', '--', 'true');
    await run('show', 'y');
    expect(io.stdout.text).toMatch(/^array: +100 tasks, 10 at once$/m);
  });
});

it('an edit keeps the settings of a container that it does not name', async () => {
  await run('create', 'x', '--every', '1h', '--image', 'a:1', '--mount', '/a:/b', '--pull', 'never');
  expect(await run('edit', 'x', '--image', 'a:2')).toBe(0);
  const mounts = [{ source: '/a', target: '/b' }];
  expect(specOf()?.job?.exec).toMatchObject({ command: '', image: 'a:2', mounts });
  expect(await run('edit', 'x', '--unset', 'mount', '--', 'ls')).toBe(0);
  expect(specOf()?.job?.exec).toMatchObject({ command: 'ls', image: 'a:2', pull: 'PULL_POLICY_NEVER', mounts: [] });
  expect(await run('edit', 'x', '--keep-entrypoint', '--', '-v')).toBe(0);
  expect(specOf()?.job?.exec).toMatchObject({ command: '', args: ['-v'], image: 'a:2' });
});

it('the time zone of a schedule without a timing survives an edit, and goes to a new cron expression', async () => {
  await run('create', 'stored', '--time-zone', 'Asia/Tokyo', '--', 'true');
  await run('edit', 'stored', '--timeout', '1h');
  expect(specOf('stored')).toMatchObject({ timing: { onRequest: true }, timeZone: 'Asia/Tokyo' });
  await expect(run('edit', 'stored', '--cron', '@daily')).resolves.toBe(0);
  expect(specOf('stored')).toMatchObject({ timing: { cron: { timeZone: 'Asia/Tokyo' } } });
  expect(io.stderr.text).not.toContain('no longer has');
});

describe('a mistake that a job file is refused for', () => {
  it.each([
    [['--until', '2099-03-05'], 'write 2099-03-05T23:59:59'],
    [['--cron', '30 2 1-7 * mon'], 'mon#1'],
    [['--expires-at', '2098-01-01T00:00Z'], 'every run of the schedule expires'],
    [['--on-failure', 'cp a b\nrm a'], 'begin with set -e'],
    [['--secret-env', 'TOKEN=${TOKEN}'], 'write --secret-env TOKEN'],
  ])('is refused in the flags %j of create and edit, which change nothing', async (flags, advice) => {
    const timing = ['--cron', '30 * * * *'];
    expect(await run('create', 'x', ...(flags.includes('--cron') ? [] : timing), ...flags, '--', 'ls')).toBe(2);
    expect(io.stderr.text).toContain(advice);
    expect(specOf()).toBeUndefined();

    await run('create', 'x', ...timing, '--', 'ls');
    const before = specOf();
    expect(await run('edit', 'x', ...flags)).toBe(2);
    expect(io.stderr.text).toContain(advice);
    expect(specOf()).toEqual(before);
  });

  it('does not keep a stored schedule from being edited', async () => {
    const client = new SynodClient({ addresses: [cluster.address] });
    const job = { exec: { command: 'sh', args: ['-c', 'cp a b\nrm a'] } };
    await client.schedules.set('x', { cron: '30 2 1-7 * mon', job });
    client.close();
    expect(await run('edit', 'x', '--timeout', '5m')).toBe(0);
    expect(specOf()?.job?.startToCloseTimeoutMs).toBe(300_000);
  });
});
