import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LocalCluster, until } from '../index.js';

const MASK = '[synod:secret]';
const OF_FILE = 'value-of-the-file';
const MARKED = 'value-that-is-marked';
/**
 * A job script that prints two secrets, first unchanged and then in upper case. Synod masks the unchanged values in the
 * output. It doesn't recognize the upper-case ones, so they prove that the job received the secrets.
 */
const SCRIPT = 'echo $A $B; echo $A $B | tr a-z A-Z';
const PRINTED = `${MASK} ${MASK}\n${`${OF_FILE} ${MARKED}`.toUpperCase()}\n`;
const exec = { command: 'sh', args: ['-c', SCRIPT], secrets: { A: 'db' }, env: { B: MARKED }, secretEnv: ['B'] };
const JSON_BODY = { headers: { 'content-type': 'application/json' } };
/**
 * Job options with a long heartbeat timeout, so that a busy test machine doesn't cause an attempt to be declared lost.
 */
const patient = { lostAfterMs: 600_000 };

describe('secrets (1 coordinator, 1 agent with secrets, 1 without)', () => {
  let cluster: LocalCluster;
  let jobId: string;

  beforeAll(async () => {
    cluster = await LocalCluster.create({ coordinators: 1, agents: 1 });
    for (const name of ['c1', 'w1', 'secrets']) mkdirSync(cluster.dataOf(name));
    for (const name of ['.', 'c1', 'w1']) chmodSync(cluster.dataOf(name), 0o755);
    writeFileSync(cluster.dataOf('secrets/db'), `${OF_FILE}\n`, { mode: 0o600 });
    await cluster.startAll();
  });

  afterAll(() => cluster.stop());

  async function printedBy(id: string): Promise<string> {
    const { attempts } = await cluster.client.wait(id);
    return Buffer.from(attempts.at(-1)?.stdoutTail ?? []).toString();
  }

  function filesWith(value: string, folder: string): string[] {
    return readdirSync(cluster.dataOf(folder), { recursive: true, encoding: 'utf8' })
      .filter((name) => /\.(mdb|log)$/.test(name))
      .filter((name) => readFileSync(join(cluster.dataOf(folder), name)).includes(value));
  }

  it('data directories that were open are closed', () => {
    expect(['c1', 'w1'].map((id) => statSync(cluster.dataOf(id)).mode & 0o777)).toEqual([0o700, 0o700]);
  });

  it('a job waits for an agent with secrets and says so; it gets the values, and readers do not', async () => {
    ({ jobId } = await cluster.client.submit({ exec, ...patient }));
    await until(
      'an explanation that asks for --secrets',
      async () => JSON.stringify(await cluster.client.explain(jobId)).includes('--secrets DIR') || undefined,
    );
    await cluster.startAgent('w2', ['--secrets', cluster.dataOf('secrets'), '--allow-users', 'daemon']);
    expect(await printedBy(jobId)).toBe(PRINTED);
    for (const path of [`jobs/${jobId}`, 'jobs']) {
      const shown = await (await fetch(`${cluster.httpOf('c1')}/v1/${path}`)).text();
      expect([jobId, MARKED].map((it) => shown.includes(it))).toEqual([true, false]);
    }
    expect(filesWith(MARKED, 'c1')).not.toEqual([]);
    expect([filesWith(OF_FILE, 'c1'), filesWith(OF_FILE, 'logs'), filesWith(MARKED, 'logs')]).toEqual([[], [], []]);
  });

  it('a backup without a passphrase is made while only finished jobs and deleted schedules had secret values', async () => {
    await cluster.client.schedules.set('gone', { everyMs: 3_600_000, job: { exec } }, { paused: true });
    // `notFound` is fine: a request that timed out and was retried may already have deleted the schedule.
    await cluster.client.schedules
      .delete('gone')
      .catch((error: unknown) => expect(error).toMatchObject({ code: 'notFound' }));
    await writeFile(cluster.dataOf('plain'), cluster.client.backup(''));
  });

  it('what was shown of a job is refused as a new one, and a retry has the values', async () => {
    const { spec } = await cluster.client.wait(jobId);
    await expect(cluster.client.submit(spec)).rejects.toMatchObject({ code: 'invalidArgument' });
    expect(
      await fetch(`${cluster.httpOf('c1')}/v1/jobs/${jobId}:retry`, { ...JSON_BODY, method: 'POST', body: '{}' }),
    ).toMatchObject({ ok: true });
    expect(await printedBy(jobId)).toBe(PRINTED);
  });

  (process.getuid?.() === 0 ? it : it.skip)(
    'root runs jobs as nobody where it has secrets, and only as users that it allows',
    async () => {
      const script = `id -un; cat ${cluster.dataOf('secrets/db')}; ls ${cluster.dataOf('c1')} ${cluster.dataOf('w2')}`;
      const ids = await cluster.client.submitMany(
        ['', 'daemon', 'root'].map((user) => ({
          exec: { command: 'sh', args: ['-c', script], secrets: exec.secrets, user },
          ...patient,
        })),
      );
      expect(await Promise.all(ids.map(printedBy))).toEqual(['nobody\n', 'daemon\n', '']);
    },
  );

  it('a schedule keeps its values through an edit, its export, and what HTTP shows of it', async () => {
    await cluster.client.schedules.set(
      's',
      { everyMs: 3_600_000, overlap: 'allowAll', job: { exec, ...patient } },
      { paused: true },
    );
    expect(await cluster.cli(['schedule', 'edit', 's', '--env', 'C=3'])).toMatchObject({ status: 0 });
    const { stdout } = await cluster.cli(['cluster', 'export']);
    expect((await cluster.cli(['submit', '-f', '-'], { stdin: stdout })).stderr).toContain('is unchanged');
    const url = `${cluster.httpOf('c1')}/v1/schedules/s`;
    const { spec } = (await (await fetch(url)).json()) as { spec: unknown };
    const body = JSON.stringify({ spec });
    expect(stdout + body).not.toContain(MARKED);
    const put = { ...JSON_BODY, method: 'PUT', body };
    expect(await (await fetch(url, put)).json()).toMatchObject({ change: 'unchanged' });
    expect(await (await fetch(`${url}-copy`, put)).text()).toContain('give the value itself');
    expect(await printedBy((await cluster.client.schedules.trigger('s')).jobId ?? '')).toBe(PRINTED);
  });

  it('an inner step keeps its value through an edit of its schedule, and no reply or export shows it', async () => {
    const { client } = cluster;
    const inner = { workflow: { steps: [{ name: 'load', job: { exec, ...patient } }] } };
    const item = { workflow: { steps: [{ name: 'inner', job: inner }] } };
    const job = { workflow: { steps: [{ name: 'each', items: ['a'], job: item }] } };
    await client.schedules.set('nested', { everyMs: 3_600_000, job }, { paused: true });
    expect(await cluster.cli(['schedule', 'edit', 'nested', '--every', '2h'])).toMatchObject({ status: 0 });
    const { jobId: runId = '' } = await client.schedules.trigger('nested');
    await client.wait(runId);
    expect(await printedBy(`${runId}.each.0.inner.load`)).toBe(PRINTED);

    const names = ['', '.each', '.each.0', '.each.0.inner', '.each.0.inner.load'];
    const paths = [
      'schedules',
      'schedules/nested',
      'jobs',
      'jobs?childJobs=true',
      ...names.map((name) => `jobs/${runId}${name}`),
    ];
    const replies = await Promise.all(
      paths.map(async (path) => (await fetch(`${cluster.httpOf('c1')}/v1/${path}`)).text()),
    );
    replies.push((await cluster.cli(['cluster', 'export'])).stdout);
    expect(replies.filter((reply) => reply.includes(MARKED) || !reply.includes(MASK))).toEqual([]);
  });

  it('then a backup needs a passphrase', async () => {
    const backup = (key: string) => writeFile(cluster.dataOf('later'), cluster.client.backup(key));
    await expect(backup('')).rejects.toMatchObject({ facts: { reason: 'BACKUP_KEY_NEEDED' } });
    await backup('a passphrase');
  });

  it('the backup without one has the finished job without its value', async () => {
    await Promise.all(['w1', 'w2'].map((id) => cluster.process(id).end('SIGTERM')));
    await cluster.process('c1').end('SIGTERM');
    rmSync(cluster.dataOf('c1'), { recursive: true });
    await cluster.startMember('c1', ['--restore', cluster.dataOf('plain')]);
    await cluster.leader();
    expect(await printedBy(jobId)).toBe(PRINTED);
    expect(filesWith(MARKED, 'c1')).toEqual([]);
  });
});
