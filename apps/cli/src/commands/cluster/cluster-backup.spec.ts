import { execFileSync } from 'node:child_process';
import {
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../bootstrap.js';
import { FakeApps } from '../../dev/fake-apps.spec-support.js';
import { useCli } from '../../testing/cli-bench.spec-support.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';
import { REAL_MODULES } from '../dev.js';

const cli = useCli();
let directory = '';

beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'synod-backup-'))));
afterEach(() => rmSync(directory, { recursive: true }));

describe('cluster backup', () => {
  it('writes a file that only its owner reads, under the passphrase of the environment', async () => {
    const file = join(directory, 'b');
    cli.freshIo({ SYNOD_BACKUP_KEY: 'word' });
    await expect(cli.run('cluster', 'backup', file)).resolves.toBe(0);
    expect(readFileSync(file, 'utf8')).toBe('a backup under word');
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('takes the passphrase from a file, too', async () => {
    writeFileSync(join(directory, 'key'), 'word\n');
    cli.freshIo({ SYNOD_BACKUP_KEY_FILE: join(directory, 'key') });
    await expect(cli.run('cluster', 'backup', '-')).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('a backup under word');
  });

  it('to the standard output is nothing but the backup', async () => {
    await expect(cli.run('cluster', 'backup', '-')).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('a backup');
  });

  it('that is aborted leaves the previous backup intact, and no partial file', async () => {
    const file = join(directory, 'b');
    writeFileSync(file, 'synodBK1 of yesterday');
    cli.cluster.backup = function* () {
      yield 'half';
      throw new Error('the disk has a fault');
    };
    await expect(cli.run('cluster', 'backup', file)).resolves.not.toBe(0);
    expect(readFileSync(file, 'utf8')).toBe('synodBK1 of yesterday');
    expect(readdirSync(directory)).toEqual(['b']);
  });

  it.each(['', 'synodBK1 of yesterday', 'synodBE1 of yesterday'])('replaces a file that holds %j', async (content) => {
    const file = join(directory, 'b');
    writeFileSync(file, content);
    await expect(cli.run('cluster', 'backup', file)).resolves.toBe(0);
    expect(readFileSync(file, 'utf8')).toBe('a backup');
  });

  it('replaces any other file, such as its passphrase, only with --force', async () => {
    const file = join(directory, 'key');
    writeFileSync(file, 'word\n');
    symlinkSync(file, join(directory, 'link'));
    cli.freshIo({ SYNOD_BACKUP_KEY_FILE: file });
    await expect(cli.run('cluster', 'backup', file)).resolves.toBe(1);
    await expect(cli.run('cluster', 'backup', join(directory, 'link'))).resolves.toBe(1);
    expect(cli.io.stderr.text).toContain('key exists and is no backup: name another file, or replace it with --force');
    expect(readFileSync(file, 'utf8')).toBe('word\n');
    await expect(cli.run('cluster', 'backup', file, '--force')).resolves.toBe(0);
    expect(readFileSync(file, 'utf8')).toBe('a backup under word');
  });

  it('writes into a pipe, and leaves the pipe in place', async () => {
    const pipe = join(directory, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const outcomes = await Promise.all([cli.run('cluster', 'backup', pipe), readFile(pipe, 'utf8')]);
    expect(outcomes).toEqual([0, 'a backup']);
    expect(statSync(pipe).isFIFO()).toBe(true);
  });

  it('writes to a file that the shell has opened as a descriptor', async () => {
    const file = join(directory, 'b');
    const descriptor = openSync(file, 'w');
    const status = await cli.run('cluster', 'backup', `/dev/fd/${descriptor}`);
    closeSync(descriptor);
    expect([status, readFileSync(file, 'utf8')]).toEqual([0, 'a backup']);
  });

  it('adds no summary to a backup that goes to the standard output under another name', async () => {
    const link = join(directory, 'stdout');
    symlinkSync('/dev/stdout', link);
    await expect(cli.run('cluster', 'backup', link)).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('a backup');
  });

  it('says which folder is not there', async () => {
    await expect(cli.run('cluster', 'backup', join(directory, 'no', 'b'))).resolves.toBe(1);
    expect(cli.io.stderr.text).toContain("the backup can't be written: ENOENT");
  });
});

describe('cluster verify-backup', () => {
  it('says how to verify a backup where the coordinator is installed elsewhere', async () => {
    const io = new FakeIo();
    await expect(runCli(['cluster', 'verify-backup', 'b'], io, { ...REAL_MODULES, appsDir: directory })).resolves.toBe(
      1,
    );
    expect(io.stderr.text).toContain('node synod-coordinator-VERSION/backup-verifier.cjs < b');
  });
});

describe('cluster release', () => {
  it('--dry-run changes nothing', async () => {
    await expect(cli.run('cluster', 'release', '--dry-run')).resolves.toBe(0);
    expect(cli.io.stdout.text).toContain('2 would fail');
    expect(cli.cluster.releases).toBe(0);
  });

  it('says first what --dry-run says, and then does it', async () => {
    await cli.run('cluster', 'release', '--dry-run');
    const plan = cli.io.stdout.text;
    cli.freshIo();
    await expect(cli.run('cluster', 'release')).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe(`${plan}released: the cluster goes on, and 2 failed\n`);
    expect(cli.cluster.releases).toBe(1);
  });

  it('prints a single JSON document, with the result', async () => {
    await expect(cli.run('cluster', 'release', '--output', 'json')).resolves.toBe(0);
    expect(cli.printed()).toMatchObject({ wasHeld: true, readyJobs: 7, failedJobs: 2, schedules: 3 });
  });
});

describe('cluster restore and recover', () => {
  it.each([
    [
      ['restore', 'b', '--id', 'c1', '--tls-ca', 'ca.pem', '--data', 'd'],
      'c1 --restore b --id c1 --tls-ca ca.pem --data d',
    ],
    [['recover', '--id', 'c1', '--data', 'd'], 'c1 --recover --id c1 --data d'],
    [
      ['recover', '--before-slot', '7', '--accept-loss', '--id', 'c1'],
      'c1 --recover --before-slot 7 --accept-loss --id c1',
    ],
  ])('%s runs the coordinator with its options, until Ctrl-C', async (words, started) => {
    const apps = new FakeApps(directory);
    const io = new FakeIo();
    const running = runCli(['cluster', ...words], io, { ...REAL_MODULES, appsDir: directory });
    await io.stdout.until('"ready":true');
    expect(apps.lines('started')).toEqual([started]);
    io.pressCtrlC();
    await expect(running).resolves.toBe(0);
    expect(apps.lines('stopped')).toEqual(['c1']);
  });

  it('says how to do it where the coordinator is installed elsewhere', async () => {
    const io = new FakeIo();
    await expect(
      runCli(['cluster', 'recover', '--id', 'c1'], io, { ...REAL_MODULES, appsDir: directory }),
    ).resolves.toBe(1);
    expect(io.stderr.text).toContain('run it itself: node synod-coordinator-VERSION/main.cjs --recover --id c1');
  });

  it('restore says that the backup comes first', async () => {
    await expect(cli.run('cluster', 'restore', '--id', 'c1', 'b')).resolves.toBe(2);
    expect(cli.io.stderr.text).toContain('the backup comes before --id');
  });
});
