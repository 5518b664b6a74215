import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ExecLimits } from '@synod/jobs';
import { hostTimers, jsonLogger } from '../platform/platform.js';
import { cleanUp, fileText } from '../platform/process.spec-support.js';
import { CgroupKernel } from './cgroup-kernel.spec-support.js';
import { Cgroups } from './cgroups.js';

const LIMITS = { memoryMaxBytes: 4_096, cpuMaxPercent: 50, pidsMax: 7 } as ExecLimits;
// These ids exist only in the model, and no test sends a signal.
const INIT = -1;
const JOB = -2;
const NEXT_AGENT = -3;

let kernel: CgroupKernel;
let unit: string;
let log: string;

beforeEach(() => {
  kernel = new CgroupKernel();
  unit = kernel.delegate('synod.service');
  log = '';
});
afterEach(() => {
  jest.restoreAllMocks();
  cleanUp();
});

function open(setting: string): Cgroups {
  return Cgroups.open(setting, '/data', { timers: hostTimers, log: jsonLogger((line) => (log += line)) });
}

function startJob(cgroups: Cgroups, key = 'job.1'): { readonly path: string; readonly missing: string[] } {
  const { group, missing } = cgroups.create(key, LIMITS);
  kernel.attach(JOB, group.path);
  return { path: group.path, missing };
}

describe('a delegated control group (on a model of the kernel)', () => {
  test.each([
    ['auto', () => 'auto'],
    ['its path', () => `${unit}/`],
  ])('that holds the agent and its init runs jobs with limits, when it is given as %s', (_title, setting) => {
    for (const pid of [process.pid, INIT]) kernel.attach(pid, unit);
    expect(startJob(open(setting())).missing).toEqual([]);
    for (const pid of [process.pid, INIT]) expect(kernel.groupOf.get(pid)).toBe(join(unit, 'agent'));
  });

  test('is the parent of the subgroup in which systemd started the agent', () => {
    kernel.attach(process.pid, kernel.delegate('synod.service/agent'));
    const { path, missing } = startJob(open('auto'));
    expect([dirname(dirname(path)), missing]).toEqual([unit, []]);
  });

  test("keeps its processes if it is the host's root", () => {
    for (const pid of [process.pid, INIT]) kernel.attach(pid, kernel.mount);
    expect(startJob(open('auto')).missing).toEqual([]);
    expect(kernel.groupOf.get(INIT)).toBe(kernel.mount);
  });

  test("keeps another service's processes, and still runs jobs, without limits", () => {
    kernel.attach(INIT, unit);
    expect(startJob(open(unit)).missing).toEqual(['memory', 'cpu', 'pids']);
    expect(kernel.groupOf.get(INIT)).toBe(unit);
    expect(log).toContain('holds other processes');
  });

  test('gives running jobs their limits back after a restart of the unit', () => {
    kernel.attach(process.pid, unit);
    const cgroups = open('auto');
    const { path } = startJob(cgroups);
    expect(() => kernel.attach(NEXT_AGENT, unit)).toThrow('EBUSY');
    kernel.stopUnit(unit);
    kernel.attach(NEXT_AGENT, unit);
    cgroups.restore();
    const values = ['memory.max', 'cpu.max', 'pids.max'].map((file) => fileText(join(path, file)));
    expect(values).toEqual(['4096', '50000 100000', '7']);
    expect(kernel.groupOf.get(NEXT_AGENT)).toBe(join(unit, 'agent'));
  });

  test('gets back the empty groups that systemd removed during a restart', () => {
    kernel.attach(process.pid, unit);
    const cgroups = open('auto');
    kernel.stopUnit(unit);
    cgroups.restore();
    const { path, missing } = startJob(cgroups);
    expect([existsSync(join(path, '../daemons')), missing]).toEqual([true, []]);
  });
});

describe('a kill for lack of memory', () => {
  const OWN = "out of memory: a process was killed at the job's memory limit of 64 MiB";
  const OTHER = "out of memory: a process was killed because the host or the agent's service ran short";

  function limitedGroup() {
    const cgroups = open(unit);
    const { group } = cgroups.create('job.1', { ...LIMITS, memoryMaxBytes: 2 ** 26 });
    const count = (ooms: number, kills: number) =>
      writeFileSync(join(group.path, 'memory.events'), `max 40\noom ${ooms}\noom_kill ${kills}\noom_group_kill 0\n`);
    return { cgroups, group, count };
  }

  test.each([
    [1, 1, OWN],
    [0, 10, OTHER],
    [1, 0, undefined],
  ])('a group that ran out %i times and had %i kills gets the note: %s', (ooms, kills, note) => {
    const { group, count } = limitedGroup();
    count(ooms, kills);
    expect(group.memoryKill()).toBe(note);
  });

  test('a kill is remembered after a restart of the unit has reset the counts', () => {
    const { cgroups, group, count } = limitedGroup();
    count(1, 1);
    cgroups.rememberMemoryKills();
    count(0, 0);
    cgroups.rememberMemoryKills();
    expect(group.memoryKill()).toBe(OWN);
  });
});
