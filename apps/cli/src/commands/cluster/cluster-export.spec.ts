import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();
const scheduleOf = (scheduleId: string, job: object) => ({
  scheduleId,
  paused: scheduleId === 'later',
  pauseReason: scheduleId === 'later' ? 'holidays' : '',
  spec: { timing: { interval: { everyMs: '60000' } }, job },
});

describe('cluster export', () => {
  it('prints queues and schedules, and reports what the file can’t hold', async () => {
    cli.cluster.schedules = [scheduleOf('later', { exec: { command: 'true' } })];
    cli.cluster.status = { members: [{ id: 'c1', version: '99.0.0' }], jobsByState: { ready: '3', failed: '1' } };
    await expect(cli.run('cluster', 'export')).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe(
      [
        'queues:',
        '  mail:',
        '    paused: true',
        '    maxRunning: 4',
        '    rate: 10/1s',
        'schedules:',
        '  later:',
        '    every: 1m',
        '    paused: true',
        '    job:',
        '      exec:',
        '        - "true"',
        '',
      ].join('\n'),
    );
    for (const note of [
      "schedule later is paused, and the file doesn't say why: holidays",
      "queue mail is paused, and the file doesn't say why: server moves",
      '3 unfinished jobs are not in it',
      'coordinators run 99.0.0',
    ]) {
      expect(cli.io.stderr.text).toContain(note);
    }
  });

  it('omits a schedule that only a newer CLI understands, and exits with 1', async () => {
    cli.cluster.schedules = [scheduleOf('new', {}), scheduleOf('old', { http: { url: 'http://h/' } })];
    await expect(cli.run('cluster', 'export')).resolves.toBe(1);
    expect(cli.io.stdout.text).not.toContain('new');
    expect(cli.io.stdout.text).toContain('http: http://h/');
    expect(cli.io.stderr.text).toContain('schedule new is left out');
  });

  it('writes a file for its owner alone, as it holds the environments of jobs', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'synod-export-'));
    try {
      const file = join(directory, 'all.yaml');
      await expect(cli.run('cluster', 'export', file)).resolves.toBe(0);
      expect(readFileSync(file, 'utf8')).toContain('  mail:\n');
      expect(statSync(file).mode & 0o777).toBe(0o600);
      await expect(cli.run('cluster', 'export', join(directory, 'no', 'b'))).resolves.toBe(1);
      expect(cli.io.stderr.text).toContain("the export can't be written: ENOENT");
    } finally {
      rmSync(directory, { recursive: true });
    }
  });
});

describe('cluster export to a file that exists', () => {
  let directory = '';
  let file = '';

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'synod-export-'));
    file = join(directory, 'all.yaml');
  });

  afterEach(() => rmSync(directory, { recursive: true }));

  it('replaces an empty file, and then its own export', async () => {
    writeFileSync(file, '');
    await expect(cli.run('cluster', 'export', file)).resolves.toBe(0);
    cli.cluster.schedules = [scheduleOf('added', { exec: { command: 'true' } })];
    await expect(cli.run('cluster', 'export', file)).resolves.toBe(0);
    expect(readFileSync(file, 'utf8')).toContain('  added:\n');
  });

  it.each([
    ['a passphrase', 'the only copy\n'],
    ['a configuration', 'address: a:7401\n'],
    ['a file with jobs', 'queues: {}\nschedules: {}\njobs: [{ exec: ls }]\n'],
    ['a file with schedules alone', 'schedules:\n  nightly: { cron: 0 2 * * *, job: { exec: ls } }\n'],
    ['an export with a comment', 'queues: {}\n# Ask Ann before you change this.\nschedules: {}\n'],
    ['a handwritten file with the keys of an export', 'queues:\n  mail: { maxRunning: 4 }\nschedules: {}\n'],
    ['a file with aliases', 'queues: &none {}\nschedules: *none\n'],
    ['a backup', 'synodBK1\0\0'],
  ])('replaces %s only with --force', async (_, content) => {
    writeFileSync(file, content);
    await expect(cli.run('cluster', 'export', file)).resolves.toBe(1);
    expect(cli.io.stderr.text).toContain('all.yaml exists and is no export');
    expect(readFileSync(file, 'utf8')).toBe(content);
    await expect(cli.run('cluster', 'export', file, '--force')).resolves.toBe(0);
    expect(readFileSync(file, 'utf8')).toContain('  mail:\n');
  });
});
