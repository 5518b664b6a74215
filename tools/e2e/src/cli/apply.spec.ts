import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Schedule } from '@synod/client';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { FOLLOWED } from '../harness/pages.js';
import { NODE, ownEnv } from '../harness/processes.js';
import { SnippetRun } from '../harness/snippets.js';
import { appMain, LocalCluster, ROOT, runToEnd } from '../index.js';

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ coordinators: 3, agents: 0, runCli: runCliInProcess });
});

afterAll(() => cluster.stop());

/** Writes files into a folder of that name, and returns the folder's path. */
function folder(name: string, files: Readonly<Record<string, string | object>>): string {
  const path = join(cluster.directory, name);
  mkdirSync(path, { recursive: true });
  for (const [file, content] of Object.entries(files)) {
    writeFileSync(join(path, file), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return path;
}

const synod = (...args: string[]) => cluster.cli(args);
const hourly = (exec: string, more: object = {}) => ({ every: '1h', job: { exec }, ...more });

async function schedulesOf(set: string): Promise<Schedule[]> {
  const all: Schedule[] = [];
  for await (const schedule of cluster.client.schedules.list()) all.push(schedule);
  return all.filter((schedule) => schedule.set === set);
}

it('the manual can be followed', async () => {
  const env = { ...ownEnv(), SYNOD_ADDRESS: cluster.addresses.join() };
  const prelude = `synod() { "${process.execPath}" "${ROOT}/dist/apps/cli/main.cjs" "$@"; }`;
  const run = new SnippetRun({ directory: cluster.directory, env, prelude });
  expect(await run.follow(FOLLOWED['cli/apply.spec.ts'][0])).toBeGreaterThan(0);
});

it('changed secrets and file contents reach the cluster, and an export is no difference', async () => {
  const jobs = (PW: string) => ({
    schedules: { etl: hourly('sh etl.sh', { files: ['etl.sh'], env: { PW }, secretEnv: ['PW'], paused: true }) },
    jobs: [{ exec: 'true', queue: 'one-off' }],
  });
  const path = folder('etl', { 'etl.json': jobs('first-secret'), 'etl.sh': 'echo 1' });
  expect((await synod('apply', path, '--set', 'etl')).stderr).toContain('left out 1 one-off job');
  await expect(cluster.client.queues.get('one-off')).rejects.toMatchObject({ code: 'notFound' });
  await cluster.client.schedules.resume('etl');

  folder('etl', { 'etl.json': jobs('second-secret'), 'etl.sh': 'echo 2' });
  const applied = await synod('apply', path, '--set', 'etl', '--output', 'json');
  expect(JSON.parse(applied.stdout)).toMatchObject({
    changes: [{ name: 'etl', action: 'update', secretChanges: true, differences: [{ path: 'job.files' }] }],
  });
  expect(applied.stdout + applied.stderr).not.toContain('-secret');
  expect(await synod('diff', path, '--set', 'etl')).toMatchObject({ status: 0, stdout: '' });
  expect(await schedulesOf('etl')).toMatchObject([{ paused: false }]);

  const exported = join(cluster.directory, 'exported.yaml');
  await synod('cluster', 'export', exported);
  expect(await synod('diff', exported)).toMatchObject({ status: 0 });
  expect((await synod('diff', exported, '--set', 'other')).stderr).toContain('is etl, but --set is other');
});

it('diff names the files of a bundle that changed', async () => {
  const jobs = (...files: string[]) => ({ schedules: { named: hourly('true', { files }) } });
  const path = folder('named', { 'jobs.json': jobs('same', 'edited', 'gone'), same: '1', edited: '1', gone: '1' });
  await synod('apply', path);
  folder('named', { 'jobs.json': jobs('same', 'edited', 'new'), edited: '2', new: '1' });
  const { stdout } = await synod('diff', path);
  expect(stdout.match(/. file .*/g)).toEqual(['~ file edited', '- file gone', '+ file new']);
});

it('nothing changes unless everything can', async () => {
  const queues = { checked: { maxRunning: 1 } };
  const path = folder('checked', { 'a.json': { queues, schedules: { checked: hourly('true') } } });
  const refusals = [
    [{ checked: hourly('false') }, /b\.json:1.* is also defined at .*a\.json:1/],
    [{ late: hourly('true', { workdays: 'none' }) }, /b\.json:1: schedule late: .*working days none/],
    [{ masked: hourly('true', { env: { PW: '[synod:secret]' }, secretEnv: ['PW'] }) }, /b\.json:1: schedules: masked/],
    [{ foreign: hourly('true', { files: [{ sha256: 'ab'.repeat(32) }] }) }, /not uploaded the bundle/],
  ] as const;
  for (const [schedules, message] of refusals) {
    folder('checked', { 'b.json': { schedules } });
    expect(await synod('apply', path)).toMatchObject({ status: 2, stderr: expect.stringMatching(message) as string });
  }
  expect(await synod('diff', path)).toMatchObject({ status: 2 });
  expect(await synod('apply', join(path, 'a.json'), '--dry-run')).toMatchObject({ status: 0 });
  await expect(cluster.client.queues.get('checked')).rejects.toMatchObject({ code: 'notFound' });
});

it('a set is pruned to nothing only on request', async () => {
  const path = folder('last', { 'a.json': { schedules: { last: hourly('true') } } });
  await synod('apply', path, '--set', 'last');
  for (const empty of [folder('empty', {}), folder('last', { 'a.json': { exec: 'true' } })]) {
    expect(await synod('apply', empty, '--set', 'last', '--prune')).toMatchObject({ status: 2 });
  }
  expect(await schedulesOf('last')).toHaveLength(1);
  expect(await synod('apply', path, '--set', 'last', '--prune', '--allow-empty')).toMatchObject({ status: 0 });
  expect(await schedulesOf('last')).toEqual([]);
});

describe('named limits', () => {
  const stdoutOf = async (...args: string[]) => {
    const result = await synod(...args);
    expect(result).toMatchObject({ status: 0 });
    return result.stdout;
  };

  it('a limit is applied, compared, exported and pruned, and a change by hand is a conflict', async () => {
    const { limits } = cluster.client;
    const write = (customer: object) => folder('limits', { 'a.json': { limits: { customer } } });
    const path = write({ queues: ['webhooks', 'mail'], maxRunningPerKey: 2, rate: '10/1s', paused: true });
    await stdoutOf('apply', path, '--set', 'limits');
    expect(await limits.get('customer')).toMatchObject({
      settings: { queues: ['mail', 'webhooks'], maxRunningPerKey: 2, rate: { tokens: 10, perMs: 1_000 } },
      paused: true,
      set: 'limits',
    });
    expect(await stdoutOf('diff', path, '--set', 'limits')).toBe('');

    const exported = join(cluster.directory, 'limits.yaml');
    await stdoutOf('cluster', 'export', exported);
    expect(readFileSync(exported, 'utf8')).toMatch(/^limits:\n {2}customer:\n {4}set: limits\n {4}paused: true\n/m);
    await stdoutOf('diff', exported);
    await stdoutOf('cluster', 'export', exported);

    await limits.resume('customer');
    await stdoutOf('limit', 'set', 'customer', '--max-running', '9');
    write({ queues: ['mail'], maxRunningPerKey: 2, rate: '10/1s' });
    const { stdout } = await synod('diff', path);
    expect(stdout).toContain('- queues: [mail, webhooks]\n    + queues: [mail]');
    expect(stdout).toContain('- maxRunning: 9');
    expect(await synod('apply', path)).toMatchObject({ status: 1 });
    await stdoutOf('apply', path, '--force');

    await limits.pauseKey('customer', 'acme');
    const prune = ['apply', folder('no-limits', {}), '--set', 'limits', '--prune', '--allow-empty'];
    expect(await synod(...prune)).toMatchObject({ status: 2 });
    await limits.resetKey('customer', 'acme');
    await stdoutOf(...prune);
    await expect(limits.get('customer')).rejects.toMatchObject({ code: 'notFound' });
  });

  it("a token that lacks one of a limit's queues neither exports nor applies it, and never learns that queue", async () => {
    await cluster.client.limits.set('wide', { queues: ['own', 'foreign'] });
    const { token } = await cluster.client.access.createToken({ role: 'operator', queues: ['own'] });
    const options = { env: { SYNOD_TOKEN: token } };
    const exported = await cluster.cli(['cluster', 'export'], options);
    expect(exported).toMatchObject({ status: 0, stderr: expect.stringContaining('limit wide is not in it') as string });
    const path = folder('narrow', { 'a.json': { limits: { wide: { queues: ['own'] } } } });
    const applied = await cluster.cli(['apply', path, '--force'], options);
    expect(applied).toMatchObject({ status: 1, stderr: expect.stringContaining('limit wide') as string });
    expect(exported.stdout + exported.stderr + applied.stdout + applied.stderr).not.toContain('foreign');
    await cluster.client.limits.delete('wide');
  });

  it.each(['apply', 'submit'])('%s moves a queue that is in four limits to another one', async (command) => {
    const queue = `moved-by-${command}`;
    const run = (members: string) => {
      const entries = [...'abcde'].map((it) => [`${command}-${it}`, { queues: [members.includes(it) ? queue : it] }]);
      const path = folder(queue, { 'a.json': { limits: Object.fromEntries(entries) as object } });
      return synod(command, join(path, 'a.json'));
    };
    expect(await run('bcde')).toMatchObject({ status: 0 });
    expect(await run('abcde')).toMatchObject({ status: 2, stderr: expect.stringContaining('a.json:1') as string });
    expect(await run('abcd')).toMatchObject({ status: 0 });
    const limits = await cluster.client.limits.list();
    const names = limits.filter(({ settings }) => settings.queues.includes(queue)).map(({ name }) => name);
    expect(names).toEqual([...'abcd'].map((it) => `${command}-${it}`));
  });
});

describe('the leader is killed in the middle of an apply', () => {
  const NAMES = ['s1', 's2', 's3', 's4', 's5', 's6'];

  /** Writes six schedules that run `command` with a file, and returns the command line that applies them. */
  function applyOf(command: string): string[] {
    const schedule = hourly(command, { workdays: 'mid', files: ['version.txt'] });
    const schedules = Object.fromEntries(NAMES.map((name) => [name, schedule]));
    const path = folder('mid', { 'jobs.json': { workdays: { mid: {} }, schedules }, 'version.txt': command });
    return ['apply', path, '--set', 'mid', '--prune'];
  }

  async function killAfterThird(args: readonly string[], ...otherPids: string[]) {
    const leader = await cluster.leader();
    const env = {
      SYNOD_ADDRESS: cluster.addresses.join(),
      NODE_OPTIONS: `--require ${join(__dirname, '../harness/kill-during-apply.cjs')}`,
      KILL_AFTER: 'schedule s3 is ',
      KILL_PIDS: [cluster.process(leader).pid, ...otherPids].join(),
    };
    const finished = await runToEnd(NODE, [appMain('cli'), ...args], { env });
    await cluster.process(leader).exited;
    return { leader, finished };
  }

  const commands = async () => (await schedulesOf('mid')).map(({ spec }) => spec.job.exec?.args?.[1]);

  it('together with the command: each schedule is whole or absent, and repeating the command finishes it', async () => {
    const args = applyOf('echo 1');
    const { leader, finished } = await killAfterThird(args, 'self');
    expect(finished.signal).toBe('SIGKILL');
    expect(await commands()).toEqual(['echo 1', 'echo 1', 'echo 1']);
    const before = await schedulesOf('mid');

    expect(await synod(...args)).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('3 created, 4 unchanged') as string,
    });
    const after = await schedulesOf('mid');
    expect(after.map(({ scheduleId }) => scheduleId)).toEqual(NAMES);
    expect(after.slice(0, 3).map(({ revision }) => revision)).toEqual(before.map(({ revision }) => revision));
    await cluster.startMember(leader);
    await cluster.allHealthy();
  });

  it('alone: the command goes on with the next leader', async () => {
    const args = applyOf('echo 2');
    expect((await killAfterThird(args)).finished).toMatchObject({ status: 0 });
    expect(await commands()).toEqual(NAMES.map(() => 'echo 2'));
    expect(await synod(...args)).toMatchObject({ status: 0, stdout: '7 unchanged\n' });
    expect(new Set(await cluster.convergedHashes(2)).size).toBe(1);
  });
});
