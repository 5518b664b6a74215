import type { WireMemberInput } from '@synod/wire';
import { healthAlerts, healthSummary, lacksRoom } from './health-summary.js';
import type { ClusterCondition } from './health-summary.js';

/** Creates one member for each letter: `v` is a voter, `x` an unreachable voter, and `l` a learner. */
function members(letters: string, ...problems: readonly string[]): WireMemberInput[] {
  return Array.from(letters, (letter, index) => ({
    id: `c${String(index + 1)}`,
    ...(letter === 'x' ? {} : { role: 'MEMBER_ROLE_FOLLOWER' as const }),
    learner: letter === 'l',
    problem: letter === 'x' ? 'unreachable' : (problems[index] ?? ''),
  }));
}

type Workers = ClusterCondition['workers'];

const NOW_MS = 1_700_000_000_000;
const ONLINE: Workers[number] = {
  workerId: 'w1',
  state: 'online',
  lostAtMs: undefined,
  movedJobs: 0,
  closedByItself: false,
  schedulingReason: '',
};
const lost = (workerId: string, agoMs: number, movedJobs = 0): Workers[number] => {
  return { ...ONLINE, workerId, state: 'lost', lostAtMs: NOW_MS - agoMs, movedJobs };
};

function summaryOf(changes: Partial<ClusterCondition>): string {
  return healthSummary({
    members: members('vvv'),
    leaderId: 'c1',
    workers: [ONLINE],
    isHeld: false,
    backlogProblems: [],
    backupFailed: false,
    nowMs: NOW_MS,
    ...changes,
  });
}

describe('the health summary', () => {
  it('names a member that is short of file descriptors, and the remedy', () => {
    const degraded = [{ component: 'fileDescriptors' }];
    const short = members('vvv').map((member) => (member.id === 'c1' ? { ...member, degraded } : member));
    expect(summaryOf({ members: short })).toMatch(/^too few file descriptors on c1: raise its limit of open files/);
  });

  it('names each degraded component with its members, even if they have another problem', () => {
    const degraded = [['history'], ['events', 'history'], []];
    const withDegraded = members('vvv', '', 'clock').map((member, index) => ({
      ...member,
      degraded: (degraded[index] ?? []).map((component) => ({ component })),
    }));
    expect(summaryOf({ members: withDegraded })).toBe(
      'clock of c2 is off; component events of c2 is degraded; component history of c1, c2 is degraded',
    );
  });

  it('names the source of each alert', () => {
    const alerts = healthAlerts({
      members: members('vxv'),
      leaderId: 'c1',
      workers: [ONLINE, lost('w2', 1_000)],
      isHeld: true,
      backlogProblems: ['the backlog is nearly full'],
      backupFailed: true,
      nowMs: NOW_MS,
    });
    expect(alerts).toMatchObject([
      { source: 'coordinators' },
      { source: 'backlog' },
      { source: 'restore' },
      { source: 'workers', workerId: 'w2' },
      { source: 'backups' },
    ]);
  });

  it.each([
    ['v', 'all well: one coordinator, and nothing is decided while it is down; 1 worker'],
    ['vl', 'all well: one coordinator, and c2 gets its vote when a third one has joined; 1 worker'],
    ['vvv', 'all well: 3 coordinators, and 1 of them may fail; 1 worker'],
    ['vvvl', 'all well: 3 coordinators, and 1 of them may fail; 1 worker'],
    ['vv', 'all well: 2 coordinators, and none may fail until another one joins; 1 worker'],
    ['vxv', "c2 can't be reached; no other coordinator may fail"],
    ['vvvvx', "c5 can't be reached; 1 more may fail"],
  ])('on the members %s', (letters, text) => {
    expect(summaryOf({ members: members(letters) })).toBe(text);
  });

  it.each([
    [['diskFull', 'diskFull'], 'no leader: disks of c1, c2 are full'],
    [['', 'diskFull', 'clock'], 'no leader: disk of c2 is full; clock of c3 is off'],
    [[], 'no leader: an election takes a second or two, check again'],
  ])('without a leader says why: members with the problems %j', (problems, text) => {
    expect(summaryOf({ leaderId: '', members: members('vvv', ...problems) })).toBe(text);
  });

  it('without a leader says how many are needed', () => {
    const text = "no leader: c2, c3 can't be reached, and 2 of 3 coordinators are needed";
    expect(summaryOf({ leaderId: '', members: members('vxx') })).toBe(text);
  });

  it.each([
    ['vvv', ['diskFull', 'diskFull'], true],
    ['vxv', ['diskFull'], true],
    ['vvv', ['diskFull'], false],
    ['vxx', [], false],
  ])('members %s with the problems %j lack a quorum because of full disks: %s', (letters, problems, expected) => {
    expect(lacksRoom(members(letters, ...problems))).toBe(expected);
  });

  it.each<[string, Partial<ClusterCondition>, string]>([
    ['a lost worker', { workers: [ONLINE, lost('w2', 185_000, 4)] }, 'w2 lost 3 min ago, 4 jobs moved'],
    [
      'no worker at all',
      { workers: [lost('w2', 20_000, 1)] },
      'no worker is online: jobs wait until one is started; w2 lost 20 s ago, 1 job moved',
    ],
    [
      'many lost workers, the last first',
      { workers: [ONLINE, ...[5, 2, 4, 3, 6].map((hours) => lost(`w${hours}`, hours * 3_600_000))] },
      'w2 lost 2 h ago; w3 lost 3 h ago; w4 lost 4 h ago; 2 more lost',
    ],
    [
      'a host that can run nothing',
      { workers: [{ ...ONLINE, closedByItself: true, schedulingReason: 'no space' }] },
      'w1 takes no work: no space',
    ],
    [
      'a full disk, and a backup that failed',
      { members: members('vvv', '', '', 'diskFull'), backupFailed: true },
      'disk of c3 is full; no other coordinator may fail; the last backup failed',
    ],
    [
      'a cluster that is held',
      { isHeld: true },
      'restored from a backup, and starts nothing: synod cluster release lets it go on',
    ],
  ])('names %s', (_what, condition, text) => {
    expect(summaryOf(condition)).toBe(text);
  });

  it('reports no problem when a worker was lost long ago, left, or is drained by an operator', () => {
    const drained = { ...ONLINE, workerId: 'w4', schedulingReason: 'new kernel' };
    const left = { ...ONLINE, workerId: 'w3', state: 'left' as const };
    expect(summaryOf({ workers: [ONLINE, drained, left, lost('w2', 25 * 3_600_000, 4)] })).toMatch(
      /^all well: .* 2 workers$/,
    );
  });

  it.each([
    ['oldCopies', 'start them with the newest disks'],
    ['leftBehind', 'stop these coordinators'],
  ])('never reports an outdated cluster as healthy: %s', (problem, advice) => {
    expect(summaryOf({ members: members('vvx', problem) })).toContain(advice);
  });
});
