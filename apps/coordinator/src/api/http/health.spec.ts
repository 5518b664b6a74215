import type { OwnStatus } from '../../kernel/member-status.js';
import { StartupProgress } from '../../kernel/replica/startup-progress.js';
import { liveness, readiness } from './health.js';
import type { HealthModules } from './health.js';

const NOW_MS = 9_000;
const peer = (nodeId: string, heardAtMs: number) => ({ nodeId, learner: false, heardAtMs });
const REPLICA = {
  stopped: false,
  highestKnownChosenSlot: 7,
  needsSnapshot: false,
  installingSnapshot: false,
  set: { members: [{ nodeId: 'c1', votes: true }] },
  peers: [peer('c2', NOW_MS - 100), peer('c3', NOW_MS - 5_000)],
} as unknown as OwnStatus['replica'];

function member(changes: Partial<OwnStatus> = {}, modules: Partial<HealthModules> = {}): HealthModules {
  const own = { role: 'follower', leader: 'c2', appliedSlot: 7, disk: 'ok', snapshot: undefined, replica: REPLICA };
  return {
    own: () => ({ ...own, degraded: [], featureLevel: 18, nowMs: NOW_MS, ...changes }) as OwnStatus,
    coordinatorId: 'c1',
    stopping: () => false,
    startup: new StartupProgress('c1'),
    whyNoLeader: () => 'c2: disk full',
    ...modules,
  };
}

const failing = (modules: HealthModules): string[] =>
  readiness(modules)
    .checks.filter(({ ok }) => !ok)
    .map(({ name, message }) => `${name}: ${message}`);

describe('health', () => {
  it('a follower with a leader, its state and disk space is ready, and so is the leader', () => {
    expect(failing(member())).toEqual([]);
    expect(failing(member({ role: 'leader', leader: 'c1' }))).toEqual([]);
    expect(failing(member({ disk: 'low' }))).toEqual([]);
  });

  it.each<[string, Partial<OwnStatus>, ...RegExp[]]>([
    ['nobody leads', { leader: undefined }, /^leader: .*c2: disk full/],
    ['it is elected and does not lead yet', { leader: 'c1', role: 'candidate' }, /^leader: /],
    ['the state is loading', { leader: undefined, replica: undefined }, /^leader: /, /^state: /],
    ['it waits for a snapshot', { replica: { ...REPLICA, needsSnapshot: true } as never }, /^state: .*snapshot/],
    [
      'it leads, and both followers are silent',
      { leader: 'c1', role: 'leader', replica: { ...REPLICA, peers: [peer('c2', 1), peer('c3', 5_000)] } as never },
      /^leader: .*no majority/,
    ],
    ['it lacks entries after a restart', { appliedSlot: 5 }, /^state: .*catching up: at slot 5 of 7/],
    ['its state is below the serving level', { featureLevel: 17 }, /^state: .*level 17.* raised it to 18/],
    ['its leader is silent', { leader: 'c3' }, /^leader: .*no recent message/],
    ['the disk is full', { disk: 'full' }, /^disk: /],
  ])('alive but not ready while %s', (_what, changes, ...messages) => {
    const modules = member(changes);
    expect(failing(modules)).toEqual(messages.map((it) => expect.stringMatching(it) as string));
    expect(liveness(modules).ok).toBe(true);
  });

  it('not alive when the replica has stopped or the process is stopping', () => {
    expect(liveness(member({ replica: { ...REPLICA, stopped: true } as never })).ok).toBe(false);
    expect(liveness(member({}, { stopping: () => true })).ok).toBe(false);
    expect(failing(member({}, { stopping: () => true }))).toEqual([expect.stringMatching(/^process: .*another/)]);
  });
});

test('a coordinator that is short of file descriptors says so, and stays alive and ready', () => {
  const reason = 'too many open files: 95 of 100 file descriptors are in use';
  const degraded = [{ component: 'fileDescriptors', sinceMs: 0, failures: 1, reason, needsRestart: false }];
  expect(liveness(member({ degraded })).checks).toEqual([{ name: 'process', ok: true, message: `it has ${reason}` }]);
  expect(failing(member({ degraded }))).toEqual([]);
});
