import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { runCliInProcess } from '../harness/in-process-cli.js';
import { LocalCluster, Receivers, until } from '../index.js';

interface ImportedLine {
  readonly line: number | null;
  readonly scheduleId: string | null;
  readonly change: string;
  readonly detail: string;
}

const HOST = 'box-1';
/** The user that the jobs run as. An agent running as root can switch to any user; other agents can't switch. */
const [USER, HOME] = process.getuid?.() === 0 ? ofPasswd('daemon') : ofPasswd(userInfo().username);

/** The system crontab that Debian installs (cron 3.0pl1-162). */
const DEBIAN = `# /etc/crontab: system-wide crontab
# Unlike any other crontab you don't have to run the \`crontab'
# command to install the new version when you edit this file
# and files in /etc/cron.d. These files also have username fields,
# that none of the other crontabs do.

SHELL=/bin/sh
PATH=/usr/local/sbin:/usr/local/bin:/sbin:/bin:/usr/sbin:/usr/bin

# Example of job definition:
# .---------------- minute (0 - 59)
# |  .------------- hour (0 - 23)
# *  *  *  *  * user-name command to be executed
17 *\t* * *\troot\tcd / && run-parts --report /etc/cron.hourly
25 6\t* * *\troot\ttest -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }
47 6\t* * 7\troot\ttest -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.weekly; }
52 6\t1 * *\troot\ttest -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.monthly; }
#
`;

describe('synod import crontab (1 coordinator, 2 agents, one of them labelled with its host)', () => {
  let cluster: LocalCluster;
  let receivers: Receivers;
  /** A directory that jobs of any user can write to. */
  let out: string;

  beforeAll(async () => {
    receivers = await Receivers.start();
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 0,
      coordinatorArgs: ['--smtp', receivers.smtp],
      runCli: runCliInProcess,
    });
    await cluster.startAgent('w1');
    await cluster.startAgent('w2', ['--labels', `host=${HOST}`]);
    await cluster.workersOnline(2);
    out = mkdtempSync(join(tmpdir(), 'synod-crontab-'));
    chmodSync(out, 0o777);
  });

  afterAll(async () => {
    await cluster.stop();
    await receivers.stop();
    rmSync(out, { recursive: true, force: true });
  });

  /** Writes a crontab file, imports it, and returns the import's report for each line. */
  async function imported(name: string, text: string, flags: readonly string[], status = 0): Promise<ImportedLine[]> {
    const path = join(cluster.directory, name);
    writeFileSync(path, text);
    const ended = await cluster.cli(['import', 'crontab', path, ...flags, '--output', 'json']);
    expect([ended.status, ended.stderr]).toEqual([status, expect.any(String)]);
    return JSON.parse(ended.stdout) as ImportedLine[];
  }

  const summaries = (lines: readonly ImportedLine[]) =>
    lines.map(({ line, scheduleId, change }) => `${line ?? '-'} ${scheduleId ?? '-'} ${change}`);
  const file = (name: string): Promise<string> =>
    until(name, () => (existsSync(join(out, name)) ? readFileSync(join(out, name), 'utf8') : undefined));

  async function run(scheduleId: string): Promise<string> {
    const { jobId = '' } = await cluster.client.schedules.trigger(scheduleId);
    await cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
    return jobId;
  }

  const CRONTAB = [
    '# what a host does by itself',
    'SHELL=/bin/bash',
    `PATH=${join('$OUT', 'bin')}:/usr/bin:/bin`,
    'MAILTO=ops@example.org',
    'GREETING = "two  spaces"',
    `0 3 * * 1-5 ${USER} { id -un; pwd; echo "$HOME|$LOGNAME|$SHELL|$GREETING|$0|\${BASH_VERSION:+bash}|100\\%"; cat; } > $OUT/report%first%half: 50\\%%`,
    'CRON_TZ=Asia/Kolkata',
    `30 9 * * * ${USER} echo oh dear; exit 3`,
    `@reboot ${USER} touch $OUT/booted`,
    `61 * * * * ${USER} never`,
    '',
  ].join('\n');

  const crontab = (): string => CRONTAB.replaceAll('$OUT', out);

  it('shows what it would do, does it, and reports the result for each line', async () => {
    const flags = ['--system', '--pin', 'host', '--host', HOST, '--time-zone', 'Europe/Berlin'];
    const entries = ['6 box-1.crontab.id', '8 box-1.crontab.echo', '9 -', '10 -'];
    const planned = await imported('crontab', crontab(), [...flags, '--dry-run'], 1);
    const changes = (...words: string[]) => entries.map((about, at) => `${about} ${words[at] ?? 'refused'}`);
    expect(summaries(planned)).toEqual(changes('planned', 'planned'));
    const ids = async (): Promise<string[]> => {
      const found: string[] = [];
      for await (const { scheduleId } of cluster.client.schedules.list()) found.push(scheduleId);
      return found;
    };
    expect(await ids()).toEqual([]);
    const lines = await imported('crontab', crontab(), flags, 1);
    expect(summaries(lines)).toEqual(changes('created', 'created'));
    expect(lines[0]?.detail).toContain(`0 3 * * 1-5 (Europe/Berlin); as ${USER}; `);
    expect(lines[1]?.detail).toContain('30 9 * * * (Asia/Kolkata)');
    expect(lines[1]?.detail).toContain('a mail on failure');
    expect(lines[2]?.detail).toContain('no reboot');
    expect(lines[3]?.detail).toContain('minute');
    expect(summaries(await imported('crontab', crontab(), flags, 1))).toEqual(changes('unchanged', 'unchanged'));
    expect(await ids()).toEqual(['box-1.crontab.echo', 'box-1.crontab.id']);
  });

  it('runs the command by its shell, as its user, at home, with its settings and its standard input, on its host', async () => {
    const jobId = await run('box-1.crontab.id');
    const report = (await file('report')).split('\n');
    expect(report).toEqual([
      USER,
      HOME,
      `${HOME}|${USER}|/bin/bash|two  spaces|/bin/bash|bash|100%`,
      'first',
      'half: 50%',
      '',
    ]);
    const job = await cluster.client.get(jobId);
    expect([job.state, job.attempts.map(({ workerId }) => workerId)]).toEqual(['succeeded', ['w2']]);
  });

  it('MAILTO: a job that fails is reported by mail', async () => {
    const jobId = await run('box-1.crontab.echo');
    const { body } = await receivers.first('ops@example.org', 'Subject: [Synod] Schedule box-1.crontab.echo failed');
    expect(body).toContain(`${cluster.httpOf('c1')}/jobs/${jobId}`);
    expect((await cluster.cli(['job', 'logs', jobId])).stdout).toBe('oh dear\n');
  });

  it('an edited file changes what differs; what has gone from it is named and left', async () => {
    const edited = crontab()
      .replace('0 3 * * 1-5', '0 4 * * 1-5')
      .replace(/^30 9 .*\n/m, '');
    const flags = ['--system', '--pin', 'host', '--host', HOST, '--time-zone', 'Europe/Berlin'];
    const lines = summaries(await imported('crontab', edited, flags, 1));
    expect(lines).toContain('6 box-1.crontab.id updated');
    expect(lines).toContain('- box-1.crontab.echo left');
  });

  it('a line that is moved to 31 February runs only on request, until it gets a real time again', async () => {
    const importLine = async (line: string) => (await imported('parked', line, ['--pin', 'any']))[0];
    const specOf = async () => (await cluster.client.schedules.get('parked.echo')).spec;
    await importLine('0 3 * * * echo one');
    expect(await cluster.cli(['schedule', 'edit', 'parked.echo', '--jitter', '5s'])).toMatchObject({ status: 0 });

    const parked = await importLine('0 0 31 2 * echo one');
    expect(parked?.detail).toMatch(/^on request;.*removed with its times: jitter$/);
    expect((await specOf()).timing).toEqual({ onRequest: true });
    expect(await importLine('0 0 31 2 * echo one')).toMatchObject({ change: 'unchanged' });
    expect(await importLine('0 0 31 2 * echo two')).toMatchObject({ scheduleId: 'parked.echo', change: 'updated' });

    await importLine('0 3 * * * echo two');
    expect(await specOf()).toMatchObject({ timing: { cron: '0 3 * * *' }, catchUp: 'none' });
  });

  it('takes over the crontab that Debian installs', async () => {
    const lines = await imported('debian', DEBIAN, ['--system', '--pin', 'any', '--time-zone', 'UTC']);
    expect(summaries(lines)).toEqual(
      ['hourly', 'daily', 'weekly', 'monthly'].map((name, at) => `${at + 14} debian.run-parts-cron.${name} created`),
    );
    const { spec } = await cluster.client.schedules.get('debian.run-parts-cron.weekly');
    expect(spec).toMatchObject({
      timing: { cron: '47 6 * * 7', timeZone: 'UTC' },
      overlap: 'allowAll',
      catchUp: 'none',
      job: { exec: { user: 'root', env: { PATH: '/usr/local/sbin:/usr/local/bin:/sbin:/bin:/usr/sbin:/usr/bin' } } },
    });
  });

  it('a crontab without a user column belongs to the user who imports it', async () => {
    const me = userInfo().username;
    const ended = await cluster.cli(['import', 'crontab', '-', '--pin', 'any', '--output', 'json'], {
      stdin: `@daily id -un > ${out}/me\n`,
    });
    expect(summaries(JSON.parse(ended.stdout) as ImportedLine[])).toEqual([`1 crontab-${me}.id created`]);
    await run(`crontab-${me}.id`);
    expect(await file('me')).toBe(`${me}\n`);
  });
});

function ofPasswd(name: string): [string, string] {
  const line = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .find((it) => it.startsWith(`${name}:`));
  return [name, line?.split(':')[5] ?? '/'];
}
