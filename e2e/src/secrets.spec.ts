import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalCluster } from './index.js';

jest.setTimeout(120_000);

const MASK = '[synod:secret]';
const OF_FILE = 'value-of-the-file';
const MARKED = 'value-that-is-marked';
/** Prints both values, and then in capitals, which shows that it has them. */
const SCRIPT = 'echo $A $B; echo $A $B | tr a-z A-Z';
const PRINTED = `${MASK} ${MASK}\n${`${OF_FILE} ${MARKED}`.toUpperCase()}\n`;
const exec = { command: 'sh', args: ['-c', SCRIPT], secrets: { A: 'db' }, env: { B: MARKED }, secretEnv: ['B'] };
/** On a busy machine no attempt is to be lost. */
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
    expect(JSON.stringify(await cluster.client.explain(jobId))).toContain('--secrets DIR');
    await cluster.startAgent('w2', ['--secrets', cluster.dataOf('secrets'), '--allow-users', 'daemon']);
    expect(await printedBy(jobId)).toBe(PRINTED);
    for (const path of [`jobs/${jobId}`, 'jobs']) {
      const shown = await (await fetch(`${cluster.httpOf('c1')}/v1/${path}`)).text();
      expect([jobId, MARKED].map((it) => shown.includes(it))).toEqual([true, false]);
    }
    expect(filesWith(MARKED, 'c1')).not.toEqual([]);
    expect([filesWith(OF_FILE, 'c1'), filesWith(OF_FILE, 'logs'), filesWith(MARKED, 'logs')]).toEqual([[], [], []]);
  });

  it('what was shown of a job is refused as a new one, and a retry has the values', async () => {
    const { spec } = await cluster.client.wait(jobId);
    await expect(cluster.client.submit(spec)).rejects.toMatchObject({ code: 'invalidArgument' });
    expect(await cluster.cli(['job', 'retry', jobId])).toMatchObject({ status: 0 });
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

  it('a backup without a passphrase is made while only finished jobs have secret values', async () => {
    expect(await cluster.cli(['cluster', 'backup', cluster.dataOf('plain')])).toMatchObject({ status: 0 });
  });

  it('a schedule keeps its values through an edit, its export, and what HTTP shows of it', async () => {
    await cluster.client.schedules.set('s', { everyMs: 3_600_000, job: { exec, ...patient } }, { paused: true });
    expect(await cluster.cli(['schedule', 'edit', 's', '--env', 'C=3'])).toMatchObject({ status: 0 });
    const { stdout } = await cluster.cli(['cluster', 'export']);
    expect((await cluster.cli(['submit', '-f', '-'], { stdin: stdout })).stderr).toContain('is unchanged');
    const url = `${cluster.httpOf('c1')}/v1/schedules/s`;
    const { spec } = (await (await fetch(url)).json()) as { spec: unknown };
    const body = JSON.stringify({ spec });
    expect(stdout + body).not.toContain(MARKED);
    const put = { method: 'PUT', headers: { 'content-type': 'application/json' }, body };
    expect(await (await fetch(url, put)).json()).toMatchObject({ change: 'unchanged' });
    expect(await (await fetch(`${url}-copy`, put)).text()).toContain('give the value itself');
    expect(await printedBy((await cluster.client.schedules.trigger('s')).jobId ?? '')).toBe(PRINTED);
  });

  it('then a backup needs a passphrase', async () => {
    const args = ['cluster', 'backup', cluster.dataOf('encrypted')];
    expect((await cluster.cli(args)).stderr).toContain('SYNOD_BACKUP_KEY');
    expect(readdirSync(cluster.directory).join()).not.toContain('encrypted');
    expect(await cluster.cli(args, { env: { SYNOD_BACKUP_KEY: 'a passphrase' } })).toMatchObject({ status: 0 });
  });

  it('the backup without one has the finished job without its value, and it does not run again', async () => {
    await Promise.all(['w1', 'w2'].map((id) => cluster.process(id).end('SIGTERM')));
    await cluster.process('c1').end('SIGTERM');
    rmSync(cluster.dataOf('c1'), { recursive: true });
    await cluster.startMember('c1', ['--restore', cluster.dataOf('plain')]);
    await cluster.leader();
    expect((await cluster.cli(['job', 'retry', jobId])).stderr).toContain('no longer has its secret values');
    expect(filesWith(MARKED, 'c1')).toEqual([]);
  });
});
