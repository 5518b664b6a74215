import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasEnded, LocalCluster, until } from '../index.js';

const KEY = 'a passphrase';
const WAITS = { exec: { command: 'true' }, delayMs: 3_600_000 };

describe('automatic backups', () => {
  let backups = '';
  let cluster: LocalCluster;

  beforeEach(() => (backups = mkdtempSync(join(tmpdir(), 'synod-e2e-backups-'))));
  afterEach(async () => {
    await cluster.stop();
    rmSync(backups, { recursive: true });
  });

  /**
   * Submits two jobs and configures limit keys. Then restarts the coordinators with backups turned on, so that even the
   * first backup has them.
   */
  const startWithJob = async (backupArgs: readonly string[], dirOf?: (id: string) => string): Promise<string> => {
    let backupsEnabled = false;
    cluster = await LocalCluster.start({
      coordinators: 3,
      joining: 1,
      agents: 0,
      argsOf: () => (backupsEnabled ? [...backupArgs, '--backup-key', KEY] : []),
      coordinatorWrapper: (id) =>
        backupsEnabled && dirOf !== undefined ? ['env', `SYNOD_BACKUP_DIR=${dirOf(id)}`] : [],
    });
    const { jobId } = await cluster.client.submit(WAITS);
    await cluster.client.queues.set('tiers', { maxRunningPerKey: 1 });
    await cluster.client.queues.setKey('tiers', 'acme', { maxRunning: 5 });
    await cluster.client.queues.pauseKey('tiers', 'acme', { reason: 'unpaid' });
    await cluster.client.limits.set('customer', { queues: ['mail', 'tiers'], maxRunningPerKey: 2 });
    await cluster.client.limits.setKey('customer', 'globex', { maxRunning: 7 });
    await cluster.client.limits.pauseKey('customer', 'globex', { reason: 'moving' });
    await cluster.client.submit({ exec: { command: 'true' }, queue: 'tiers', limitKey: 'other' });
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
    backupsEnabled = true;
    await cluster.startAll();
    return jobId;
  };
  const restoredFrom = async (file: string, jobId: string): Promise<string> => {
    await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
    await cluster.startMember('c4', ['--restore', file]);
    return (await cluster.client.get(jobId)).state;
  };

  /** Checks that `verify-backup` accepts the backup with its key, but not without the key or if the file is cut short. */
  const expectVerified = async (file: string): Promise<void> => {
    const verify = (path: string, key = KEY) =>
      cluster.cli(['cluster', 'verify-backup', path, '--output', 'json'], { env: { SYNOD_BACKUP_KEY: key } });
    const intact = await verify(file);
    expect([intact.status, JSON.parse(intact.stdout)]).toMatchObject([0, { file, unfinishedJobs: 2 }]);
    expect(await verify(file, '')).toMatchObject({ status: 1, stderr: expect.stringContaining('encrypted') as string });
    const cut = join(backups, 'cut');
    expect(await verify(cut)).toMatchObject({ status: 2, stdout: '' });
    writeFileSync(cut, readFileSync(file).subarray(0, -1));
    expect(await verify(cut)).toMatchObject({ status: 1, stderr: expect.stringContaining('cut short') as string });
  };

  it('any host may be lost: each has last night’s backup, and the cluster can be restored from it', async () => {
    const dirOf = (id: string): string => join(backups, id);
    for (const id of ['c1', 'c2', 'c3', 'c4']) mkdirSync(dirOf(id));
    const jobId = await startWithJob([], dirOf);
    const name = await until('a backup on each host', async () => {
      const { backup } = await cluster.status();
      const names = cluster.coordinatorIds().flatMap((id) => readdirSync(dirOf(id)));
      return names.length === 3 && names.every((it) => it === backup?.name) ? backup?.name : undefined;
    });
    expect(await cluster.cli(['cluster', 'status'])).toMatchObject({
      stdout: expect.stringMatching(/\nbackup: +20\d\d-.* KiB; next 20|\nbackup: +20\d\d-.* B; next 20/) as string,
    });
    const copies = cluster.coordinatorIds().map((id) => readFileSync(join(dirOf(id), name)));
    expect(copies.every((copy) => copy.equals(copies[0] as Buffer))).toBe(true);
    await expectVerified(join(dirOf('c2'), name));
    expect(await restoredFrom(join(dirOf('c2'), name), jobId)).toBe('waiting');
    expect((await cluster.client.queues.keys('tiers')).configured).toMatchObject([
      { limitKey: 'acme', limits: { maxRunning: 5 }, paused: true, pauseReason: 'unpaid' },
    ]);
    expect(await cluster.client.limits.list()).toMatchObject([
      { name: 'customer', settings: { queues: ['mail', 'tiers'], maxRunningPerKey: 2 }, ready: 1 },
    ]);
    expect((await cluster.client.limits.keys('customer')).configured).toMatchObject([
      { limitKey: 'globex', limits: { maxRunning: 7 }, paused: true, pauseReason: 'moving' },
    ]);
    expect((await cluster.client.queues.getKey('tiers', 'other')).blockedBy).toBe('clusterFrozen');
  });

  it('a leader that is killed during a backup leaves no command behind, and the next leader takes the backup', async () => {
    // The first backup command hangs. Later ones store the backup.
    const first = join(backups, 'first');
    const command = `if mkdir ${first}; then echo $$ > ${first}/pid; exec sleep 600; fi; cat > ${backups}/new && mv ${backups}/new "${backups}/$SYNOD_BACKUP_NAME"`;
    const jobId = await startWithJob(['--backup-command', command]);
    const pid = await until('the command', () => Number(readFileSync(join(first, 'pid'), 'utf8')) || undefined);
    await cluster.process(await cluster.leader()).end('SIGKILL');
    await until('its end', () => hasEnded(pid) || undefined);
    const name = await until('a backup', () => readdirSync(backups).find((it) => it.endsWith('.backup')));
    expect(await restoredFrom(join(backups, name), jobId)).toBe('waiting');
  });
});
