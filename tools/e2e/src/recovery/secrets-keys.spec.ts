import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import type { JobSpec } from '@synod/client';
import { LocalCluster, until, untilPasses } from '../index.js';

const VALUE = 'correct horse battery staple';
const PASSPHRASE = { SYNOD_BACKUP_KEY: 'a passphrase' };
const newKey = () => randomBytes(32).toString('base64');

/** Succeeds only if it gets the secret's value. It may run only once, so a failed or lost attempt would fail it. */
const USES_SECRET: JobSpec = {
  exec: {
    command: 'sh',
    args: ['-c', `printf %s "$PASSWORD" | sha256sum | grep ${createHash('sha256').update(VALUE).digest('hex')}`],
    secrets: { PASSWORD: 'cluster:db' },
  },
  mode: 'atMostOnce',
};

// The tests follow one cluster through its life, so each builds on the one before.
describe('the key for named secrets', () => {
  let cluster: LocalCluster;
  const firstKey = newKey();
  const secondKey = newKey();
  const withKeyFile = new Set<string>();
  const keyFile = (id: string) => cluster.dataOf(`${id}.key`);

  function saveKeys(ids: readonly string[], ...keys: readonly string[]): void {
    for (const id of ids) {
      writeFileSync(`${keyFile(id)}.new`, `${keys.join('\n')}\n`, { mode: 0o600 });
      renameSync(`${keyFile(id)}.new`, keyFile(id));
      withKeyFile.add(id);
    }
  }

  async function restart(id: string): Promise<void> {
    await cluster.process(id).end('SIGTERM');
    await cluster.startMember(id);
  }

  const setSecret = () => cluster.cli(['secret', 'set', 'db', '--queue', 'default'], { stdin: VALUE });
  const run = async (spec: JobSpec) => (await cluster.client.wait((await cluster.client.submit(spec)).jobId)).state;
  const untilVerdict = (text: string) =>
    until(text, async () => (await cluster.status()).verdict.includes(text) || undefined);
  const untilNoneIsDegraded = () =>
    untilPasses('every member to have its keys', async () => {
      const { members } = await cluster.status();
      expect(members.filter(({ role, degraded }) => role === 'unreachable' || degraded?.length)).toEqual([]);
    });

  beforeAll(async () => {
    cluster = await LocalCluster.start({
      coordinators: 3,
      joining: 2,
      agents: 0,
      agentArgs: [],
      argsOf: (id) => (withKeyFile.has(id) ? ['--secrets-key-file', keyFile(id)] : []),
    });
  });
  afterAll(() => cluster.stop());

  it('is not needed, and neither is a passphrase, until there is a named secret', async () => {
    expect(await cluster.cli(['cluster', 'backup', cluster.dataOf('plain.backup')])).toMatchObject({ status: 0 });
    expect((await setSecret()).stderr).toContain('--secrets-key-file');
    expect((await cluster.status()).members.flatMap(({ degraded = [] }) => degraded)).toEqual([]);
  });

  it('must be on every member that answers before a secret can be set', async () => {
    saveKeys(['c1', 'c2'], firstKey);
    saveKeys(['c3'], newKey());
    await Promise.all(['c1', 'c2', 'c3'].map(restart));
    await cluster.allHealthy();
    // A member that is too slow to answer causes only a warning.
    await untilPasses('the difference to be noticed', async () => {
      await expect(cluster.client.secrets.set('db', { value: VALUE, queues: ['default'] })).rejects.toThrow(
        'the same --secrets-key-file',
      );
      expect((await cluster.cli(['cluster', 'status'])).stdout).toContain('the keys for named secrets differ');
    });

    await cluster.process('c3').end('SIGTERM');
    expect(await setSecret()).toMatchObject({
      status: 0,
      stderr: expect.stringContaining("c3 can't be reached") as string,
    });
    await cluster.startMember('c3');
    await untilVerdict('component secretsKeys of c3 is degraded');
  });

  it('lets a job wait with a reason while its worker reaches only a member without it, and other jobs run', async () => {
    await cluster.startAgent('w1', ['--coordinators', cluster.addressOf('c3')]);
    const { jobId } = await cluster.client.submit(USES_SECRET);
    await until('the reason', async () => {
      const { summary } = await cluster.client.explain(jobId);
      return summary.includes('c3 could not send the job') || undefined;
    });
    expect(await run({ exec: { command: 'true' } })).toBe('succeeded');

    await cluster.process('w1').end('SIGTERM');
    await cluster.startAgent('w1', ['--coordinators', cluster.addresses.join(',')]);
    expect(await cluster.client.wait(jobId)).toMatchObject({ state: 'succeeded', lostAttempts: 0 });
  });

  it('is rotated without a restart, even if the old key is dropped before the rekey', async () => {
    saveKeys(['c3'], firstKey);
    await untilNoneIsDegraded();
    saveKeys(['c1', 'c2', 'c3'], secondKey);
    await untilVerdict('component secretsKeys of c1, c2, c3 is degraded');
    expect(await run(USES_SECRET)).toBe('succeeded');
    expect(await cluster.cli(['secret', 'rekey'])).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('1 secret') as string,
    });
    await untilNoneIsDegraded();
  });

  it('lets a replacement member, which never had the old key, serve the secret', async () => {
    await Promise.all([cluster.process('w1').end('SIGTERM'), cluster.process('c3').end('SIGKILL')]);
    saveKeys(['c4'], secondKey);
    await cluster.joinCoordinator('c4', 'c3');
    await cluster.voters('c1', 'c2', 'c4');
    await cluster.startAgent('w1', ['--coordinators', cluster.addressOf('c4')]);
    expect(await run(USES_SECRET)).toBe('succeeded');
  });

  it('is in a backup with a passphrase, which is enough to restore when no key file is left', async () => {
    const file = cluster.dataOf('secrets.backup');
    expect((await cluster.cli(['cluster', 'backup', file])).stderr).toContain('named secrets');
    expect(await cluster.cli(['cluster', 'backup', file], { env: PASSPHRASE })).toMatchObject({ status: 0 });
    await cluster.process('w1').end('SIGTERM');
    await Promise.all(['c1', 'c2', 'c4'].map((id) => cluster.process(id).end('SIGKILL')));
    for (const id of withKeyFile) rmSync(keyFile(id));
    const verified = await cluster.cli(['cluster', 'verify-backup', file], { env: PASSPHRASE });
    expect(verified.stdout).toContain('1 named secret');

    const restore = ['--restore', file, '--backup-key', PASSPHRASE.SYNOD_BACKUP_KEY];
    await expect(cluster.startMember('c5', restore)).rejects.toThrow(/add --secrets-key-file/);
    withKeyFile.add('c5');
    await cluster.startMember('c5', restore);
    expect(readFileSync(keyFile('c5'), 'utf8')).toBe(`${secondKey}\n`);

    // As in a new Kubernetes cluster, where the chart has already created another key.
    await cluster.process('c5').end('SIGKILL');
    rmSync(cluster.dataOf('c5'), { recursive: true });
    saveKeys(['c5'], newKey());
    await cluster.startMember('c5', restore);
    await restart('c5');
    await cluster.startAgent('w1', ['--coordinators', cluster.addressOf('c5')]);
    expect(await cluster.cli(['cluster', 'release'])).toMatchObject({ status: 0 });
    expect(await run(USES_SECRET)).toBe('succeeded');
  });
});
