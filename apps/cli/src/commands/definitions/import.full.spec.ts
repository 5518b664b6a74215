import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import type { WireSetScheduleRequest } from '@synod/wire';
import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';
import { FakeSchedules } from '../../testing/fake-schedules.spec-support.js';

let cluster: FakeSchedules;
let io: FakeIo;
let directory: string;

beforeEach(async () => {
  cluster = await new FakeSchedules().start();
  io = new FakeIo({ SYNOD_ADDRESS: cluster.address });
  directory = mkdtempSync(join(tmpdir(), 'synod-cli-'));
});

afterEach(async () => {
  await cluster.stop();
  rmSync(directory, { recursive: true });
});

function run(...argv: string[]): Promise<number> {
  io = new FakeIo({ SYNOD_ADDRESS: cluster.address });
  return runCli(argv, io);
}

interface Line {
  readonly line: number | null;
  readonly scheduleId: string | null;
  readonly change: string;
  readonly detail: string;
}

const printed = (): readonly Line[] => JSON.parse(io.stdout.text) as Line[];

/** Imports a crontab with this file name using `--pin any`, and returns the result for each line. */
async function imported(name: string, text: string, ...flags: string[]): Promise<readonly string[]> {
  await run('import', 'crontab', file(name, text), '--pin', 'any', '--output', 'json', ...flags);
  return printed().map(({ line, scheduleId, change }) => `${line ?? '-'} ${scheduleId ?? '-'} ${change}`);
}

function file(name: string, text: string | Buffer): string {
  const path = join(directory, name);
  writeFileSync(path, text);
  return path;
}

describe('import crontab', () => {
  const CRONTAB = 'SHELL=/bin/bash\n@daily backup\n@reboot start\n';

  it('names schedules for the host they are pinned to, the file and the program', async () => {
    const path = file('night jobs', CRONTAB);
    await expect(run('import', 'crontab', path, '--pin', 'host', '--output', 'json')).resolves.toBe(1);
    const host = hostname().replaceAll(/[^A-Za-z0-9._-]+/g, '-');
    expect(printed()).toMatchObject([
      { line: 2, scheduleId: `${host}.night-jobs.backup`, change: 'created' },
      { line: 3, scheduleId: null, change: 'refused' },
    ]);
    expect(cluster.known.get(`${host}.night-jobs.backup`)?.spec?.job).toMatchObject({
      workerLabels: { host: hostname() },
      exec: { user: userInfo().username },
    });
    expect(io.stderr.text).toContain(`host=${hostname()}`);
    expect(io.stderr.text).toContain('synod: next times of ');
  });

  it('says where it may run, or is refused; --user is for a file without users', async () => {
    const path = file('crontab', CRONTAB);
    await expect(run('import', 'crontab', path)).resolves.toBe(2);
    expect(io.stderr.text).toContain('--pin host');
    await expect(run('import', 'crontab', path, '--pin', 'any', '--host', 'x')).resolves.toBe(2);
    await expect(run('import', 'crontab', path, '--pin', 'any', '--system', '--user', 'x')).resolves.toBe(2);
    expect(cluster.known.size).toBe(0);
  });

  it('--user and --no-user say whose jobs they are', async () => {
    const path = file('crontab', '@daily backup\n');
    const user = () => cluster.known.get('crontab.backup')?.spec?.job?.exec?.user;
    await run('import', 'crontab', path, '--pin', 'any', '--user', 'alice');
    expect(user()).toBe('alice');
    await run('import', 'crontab', path, '--pin', 'any', '--no-user');
    expect(user()).toBe('');
  });

  it('a line keeps its schedule when others go from the file, come or change their places', async () => {
    const a = '0 1 1 1 * php /srv/a.php\n';
    const b = '0 2 1 1 * php /srv/b.php\n';
    expect(await imported('web', a + b)).toEqual(['1 web.php created', '2 web.php-2 created']);
    expect(await imported('web', b)).toEqual(['1 web.php-2 unchanged', '- web.php left']);
    expect(printed()[0]?.detail).not.toContain('kept');
    expect(printed()[1]?.detail).toContain('still runs');
    expect(await imported('web', `# first\n@daily php /srv/c.php\n${b}${a}`)).toEqual([
      '2 web.php-3 created',
      '3 web.php-2 unchanged',
      '4 web.php unchanged',
    ]);
    const moved = b.replace('0 2', '30 4');
    expect(await imported('web', moved, '--prune', '--dry-run')).toEqual([
      '1 web.php-2 planned',
      '- web.php planned',
      '- web.php-3 planned',
    ]);
    expect(cluster.known.size).toBe(3);
    expect(await imported('web', moved, '--prune')).toEqual([
      '1 web.php-2 updated',
      '- web.php deleted',
      '- web.php-3 deleted',
    ]);
    expect([...cluster.known.keys()]).toEqual(['web.php-2']);
  });

  it('an argument that changes is the same line; a line that is refused has not gone', async () => {
    await imported('web', '@daily backup --all\n@hourly poll');
    expect(await imported('web', '@daily backup --fast\n61 * * * * poll', '--prune')).toEqual([
      '1 web.backup updated',
      '2 - refused',
    ]);
    expect(await imported('web', '@daily backup --fast\n* * * * * * poll', '--prune')).toEqual([
      '1 web.backup unchanged',
      '2 - refused',
    ]);
    expect([...cluster.known.keys()]).toEqual(['web.backup', 'web.poll']);
  });

  it('schedules of versions without labels for file and host keep their ids, and those of other files are not theirs', async () => {
    await imported('web', '0 1 * * * php /srv/a.php\n0 2 * * * php /srv/b.php');
    await imported('web.d', '0 1 * * * php /srv/z.php');
    for (const { spec } of cluster.known.values()) {
      const { labels } = spec?.job as { labels: Record<string, string> };
      delete labels['file'];
    }
    expect(await imported('web', '0 2 * * * php /srv/b.php')).toEqual(['1 web.php-2 updated', '- web.php left']);
    expect(cluster.known.get('web.php-2')?.spec?.job?.labels).toEqual({ source: 'crontab', file: 'web' });
  });

  it('keeps and reports later changes to a schedule; flags take precedence', async () => {
    await imported('web', 'MAILTO=a@example.org\n@daily backup');
    const set = cluster.known.get('web.backup');
    // `filledIn` holds the default values that the cluster adds to every job spec.
    const filledIn = {
      queue: 'default',
      lostAfterMs: 10_000,
      killGraceMs: 5_000,
      mode: 'EXECUTION_MODE_ONE_LIVE_HOLDER',
    };
    const changes = { ...filledIn, priority: 7, retry: { maxAttempts: 4 } };
    const spec = { ...set?.spec, overlap: 'OVERLAP_POLICY_SKIP', job: { ...set?.spec?.job, ...changes } };
    cluster.known.set('web.backup', { ...set, paused: true, spec } as WireSetScheduleRequest);
    expect(await imported('web', '@hourly backup')).toEqual(['1 web.backup updated']);
    expect(printed()[0]?.detail).toMatch(/; kept as changed since: paused, overlap skip, priority 7, retry$/);
    expect(cluster.known.get('web.backup')?.spec).toMatchObject({
      timing: { cron: { expression: '@hourly' } },
      overlap: 'OVERLAP_POLICY_SKIP',
      catchUp: 'CATCH_UP_POLICY_NONE',
      job: { priority: 7, retry: { maxAttempts: 4 }, onFailure: null },
    });
    await imported('web', '@hourly backup', '--overlap', 'bufferOne', '--retries', '2', '--timeout', '1h30m');
    expect(cluster.known.get('web.backup')?.spec).toMatchObject({
      overlap: 'OVERLAP_POLICY_BUFFER_ONE',
      job: { priority: 7, retry: { maxAttempts: 3 }, startToCloseTimeoutMs: 5_400_000 },
    });
  });

  it('leaves a schedule unchanged that was recreated by hand, and never takes an unrelated schedule’s id', async () => {
    await imported('web', '@daily backup --all');
    await run('schedule', 'create', 'web.backup', '--cron', '@weekly', '--', 'sh', '-c', 'backup --all');
    expect(await imported('web', '@daily backup --all')).toEqual(['1 web.backup kept']);
    expect(await imported('web', '@daily backup --other')).toEqual(['1 - refused']);
    expect(cluster.known.get('web.backup')?.spec?.timing).toMatchObject({ cron: { expression: '@weekly' } });
  });

  it('two truncated names stay distinct', async () => {
    const long = 'x'.repeat(80);
    const ids = [`${long}a`, `${long}b`].map((name) => `@daily /srv/${name}`);
    await imported('web', ids.join('\n'));
    const again = await imported('web', ids.reverse().join('\n'));
    expect(again.every((line) => line.endsWith('unchanged'))).toBe(true);
    expect([...cluster.known.keys()].every((id) => /^web\.x{51}-[0-9a-f]{8}$/.test(id))).toBe(true);
  });

  it('asks whether there is a user column where a command begins with a user', async () => {
    const text = '17 * * * * root /srv/hourly.sh\n30 2 * * * www-data /srv/clean.sh\n';
    const path = file('system', text);
    await expect(run('import', 'crontab', path, '--pin', 'any')).resolves.toBe(2);
    expect(io.stderr.text).toContain('this looks like a system crontab: line 1 names the user root; add --system');
    const titled = file('titled', '# m h dom mon dow user\tcommand\n17 * * * * deploy /srv/hourly.sh\n');
    await expect(run('import', 'crontab', titled, '--pin', 'any')).resolves.toBe(2);
    expect(io.stderr.text).toContain('its title line has a user before the command');
    expect(cluster.known.size).toBe(0);
    expect(await imported('system', text, '--no-system')).toHaveLength(2);
    expect(await imported('other', text, '--system')).toEqual([
      '1 other.hourly.sh created',
      '2 other.clean.sh created',
    ]);
  });

  it.each([
    ['* * * * * * /srv/a.sh', [], 'has six fields'],
    ['0 0 3 * * mon-fri /srv/a.sh', [], 'has six fields'],
    ['0 3 * * 5#2 /srv/a.sh', [], '"5#2" is nothing that cron knows'],
    ['0 3 L * * /srv/a.sh', [], '"L" is nothing that cron knows'],
    ['0 3 * * * /srv/a.sh all', ['--system'], '"/srv/a.sh" stands where the user should'],
    ['@daily sh /srv/a.sh', ['--system'], '"sh" stands where the user should'],
  ])('%s with %j is refused: %s', async (text, flags, why) => {
    expect(await imported('web', `@daily ${flags.length === 0 ? '' : 'root '}before\n${text}`, ...flags)).toEqual([
      '1 web.before created',
      '2 - refused',
    ]);
    expect(printed()[1]?.detail).toContain(why);
  });

  it('reports which cron honours CRON_TZ, and what sending email requires', async () => {
    await imported('web', 'CRON_TZ=Asia/Kolkata\nMAILTO=a@example.org\n@daily a');
    expect(io.stderr.text).toContain(
      "line 3 runs by the clock of Asia/Kolkata, as CRON_TZ says: cronie heeds that, Debian's",
    );
    expect(io.stderr.text).toContain('MAILTO: no mail server is set');
  });

  it('says that RANDOM_DELAY has no effect, and names the option that replaces it', async () => {
    await imported('web', '@daily a\nRANDOM_DELAY=45\n@daily b');
    expect(io.stderr.text).toMatch(/from line 3 on, RANDOM_DELAY delays nothing.* --jitter 45m/);
  });

  it('replaces an earlier import’s mail job with one working notification, which a line leaves when its MAILTO goes', async () => {
    await imported('web', '@daily a');
    const set = cluster.known.get('web.a');
    const onFailure = { exec: { command: '/bin/sh', env: { MAILTO: 'a@example.org' } } };
    cluster.known.set('web.a', {
      ...set,
      spec: { ...set?.spec, job: { ...set?.spec?.job, onFailure } },
    } as unknown as WireSetScheduleRequest);
    await imported('web', 'MAILTO=a@example.org\n@daily a');
    expect(cluster.known.get('web.a')?.spec?.job).toMatchObject({ onFailure });
    cluster.warnings.pop();
    await imported('web', 'MAILTO=a@example.org\n@daily a\n@daily b');
    await imported('other', 'MAILTO=a@example.org\n@daily c');
    expect(cluster.notifications).toMatchObject([{ spec: { to: ['mailto:a@example.org'] } }]);
    expect(cluster.known.get('web.a')?.spec?.job).toMatchObject({
      onFailure: null,
      labels: cluster.notifications[0]?.spec?.labels,
    });
    await imported('web', '@daily a');
    expect(cluster.known.get('web.a')?.spec?.job?.labels).toEqual({ source: 'crontab', file: 'web' });
  });

  it('reads UTF-16, and refuses what is no text, or a zone without a name', async () => {
    const path = file('wide', Buffer.from('\ufeff0 3 * * * /srv/é.sh\r\n', 'utf16le'));
    await expect(run('import', 'crontab', path, '--pin', 'any')).resolves.toBe(0);
    expect(cluster.known.get('wide.sh')?.spec?.job?.exec?.args?.at(-1)).toBe('/srv/é.sh');
    const latin = file('latin', Buffer.from('@daily a\n0 3 * * * /srv/é.sh\n', 'latin1'));
    await expect(run('import', 'crontab', latin, '--pin', 'any')).resolves.toBe(2);
    expect(io.stderr.text).toContain('latin:2 is not UTF-8: save it as UTF-8');
    io = new FakeIo({ SYNOD_ADDRESS: cluster.address, TZ: 'CET-1CEST,M3.5.0,M10.5.0/3' });
    await expect(runCli(['import', 'crontab', path, '--pin', 'any'], io)).resolves.toBe(2);
    expect(io.stderr.text).toContain('no name of a zone');
  });

  it('a dry run needs no cluster', async () => {
    await cluster.stop();
    await expect(run('import', 'crontab', file('web', '@daily a'), '--pin', 'any', '--dry-run')).resolves.toBe(0);
    expect(io.stderr.text).toContain('no coordinator answers');
  });
});
