import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { eventually, fileText, temporaryFolder } from '../platform/process.spec-support.js';
import { membersOf } from '../resources/cgroup-tree.js';
import { killCgroup } from '../resources/cgroups.js';
import { endAll, guardPid, processOf, startAgent, startCoordinator, stop } from './agent.spec-support.js';

afterAll(endAll);

const APPS = join(__dirname, '../../..');
const unitFile = (app: string): string => join(APPS, app, `synod-${app}.service`);

const mount = ['/sys/fs/cgroup', '/sys/fs/cgroup/unified'].find((path) => existsSync(join(path, 'cgroup.controllers')));
const describeWithCgroups = mount !== undefined && process.getuid?.() === 0 ? describe : describe.skip;
const testWithSystemd = spawnSync('systemd-analyze', ['--version']).status === 0 ? test : test.skip;

function cgroupOf(pid: number): string {
  return join(mount ?? '', /^0::(.*)$/m.exec(fileText(`/proc/${pid}/cgroup`))?.[1] ?? '');
}

/** The words that run a command in a control group, as systemd starts the processes of a unit. */
function inGroup(group: string): string[] {
  return ['/bin/sh', '-c', 'echo $$ > "$0/cgroup.procs" && exec "$@"', group];
}

/** Runs the unit's `ExecStopPost=` in a control group, after undoing the escapes of unit files. */
function runStopPost(group: string, env = process.env): void {
  const text = readFileSync(unitFile('worker-agent'), 'utf8').replaceAll('\\\n', ' ');
  const [, escaped = 'exit 1'] = /^ExecStopPost=-\/bin\/sh -c '(.*)'$/m.exec(text) ?? [];
  const script = escaped.replace(/([$\\])\1/g, '$1');
  mkdirSync(group, { recursive: true });
  const [shell = '', ...args] = inGroup(group);
  execFileSync(shell, [...args, '/bin/sh', '-c', script], { env });
}

/** Removes the empty groups of a tree, as systemd does when a unit has stopped. */
function trim(group: string): void {
  for (const entry of readdirSync(group, { withFileTypes: true }))
    if (entry.isDirectory()) trim(join(group, entry.name));
  if (fileText(join(group, 'cgroup.events')).includes('populated 0')) rmdirSync(group);
}

testWithSystemd.each(['coordinator', 'registry', 'worker-agent'])('systemd accepts the unit of the %s', (app) => {
  const copy = join(temporaryFolder(), `synod-${app}.service`);
  const text = readFileSync(unitFile(app), 'utf8');
  writeFileSync(copy, text.replace('#Delegate=', 'Delegate=').replace('=node ', `=${process.execPath} `));
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', '--man=no', copy], { encoding: 'utf8' });
  const complaints = stderr.split('\n').filter((line) => line.includes('synod-'));
  expect({ status, complaints }).toEqual({ status: 0, complaints: [] });
});

describeWithCgroups('a unit with a delegated control group', () => {
  let unit: string;

  beforeEach(() => {
    unit = join(cgroupOf(process.pid), `synod-test-${process.pid}.service`);
    mkdirSync(unit);
  });
  afterEach(async () => {
    await eventually('the unit is gone', () => {
      killCgroup(unit);
      trim(unit);
      return !existsSync(unit);
    });
  });

  test('has all processes in leaves, and keeps its job across a restart', async () => {
    const coordinator = await startCoordinator();
    const data = temporaryFolder();
    const start = async (sessions: number) => {
      const flags = ['--cgroup=auto', '--on-stop=keep', '--capacity=2', '--restart-grace=1m'];
      const agent = startAgent(data, [coordinator.address], flags, inGroup(unit));
      await agent.ready();
      await eventually('a session opens', () => coordinator.sessions.filter(({ hello }) => hello).length >= sessions);
      return agent;
    };
    const first = await start(1);
    coordinator.assign('kept', 1, 'exec sleep 600');
    const kept = await processOf(data, 'kept');
    const guard = guardPid(data);
    await eventually('the job is in its group', () => cgroupOf(kept.pid) === kept.cgroup);
    const jobs = dirname(kept.cgroup ?? '');
    expect([dirname(jobs), membersOf(unit)]).toEqual([unit, []]);
    expect(membersOf(join(unit, 'agent')).map(Number)).toEqual(expect.arrayContaining([first.process.pid, guard]));

    await stop(first);
    runStopPost(join(unit, '.control'));
    trim(unit);
    expect(existsSync(join(jobs, 'daemons'))).toBe(false);

    const second = await start(2);
    coordinator.assign('next', 2, 'true');
    expect((await coordinator.ended('next')).end?.outcome).toBe('ATTEMPT_STATE_SUCCEEDED');
    expect([guardPid(data), cgroupOf(kept.pid), membersOf(unit)]).toEqual([guard, kept.cgroup, []]);
    expect(cgroupOf(second.process.pid ?? 0)).toBe(join(unit, 'agent'));
    expect(existsSync(join(jobs, 'daemons'))).toBe(true);
  });

  test('disables the controllers of all its groups when it has stopped, but only with Delegate=', () => {
    // The host may have no controllers, so `findmnt` sends the command to plain files that list some.
    const fake = temporaryFolder();
    writeFileSync(join(fake, 'findmnt'), `#!/bin/sh\necho ${fake}\n`, { mode: 0o755 });
    const files = ['..', '.', 'jobs'].map((name) =>
      join(fake, unit.slice(mount?.length), name, 'cgroup.subtree_control'),
    );
    for (const file of files) {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, 'cpu memory\n');
    }
    const env = { PATH: `${fake}:${process.env['PATH'] ?? ''}` };
    const written = (): string[] => files.map((file) => fileText(file).replace('cpu memory\n', ''));
    runStopPost(unit, env);
    expect(written()).toEqual(['', '', '']);
    runStopPost(join(unit, '.control'), env);
    expect(written()).toEqual(['', '-cpu\n-memory\n', '-cpu\n-memory\n']);
  });
});
