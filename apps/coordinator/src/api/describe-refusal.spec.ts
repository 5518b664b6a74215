import { RequestRefusedError } from '@synod/contracts';
import type { ReplicaStatus } from '@synod/consensus';
import { describeRefusal, type LeadershipView } from './describe-refusal.js';

const NOW_MS = 60_000;

/** The status of c1 in a group of three. `silentMs` is the time since the last message from each peer. */
function leadershipView(leader: string | undefined, ...silentMs: readonly number[]): LeadershipView {
  const peers = silentMs.map((ms, index) => {
    return { nodeId: `c${String(index + 2)}`, learner: false, heardAtMs: NOW_MS - ms, unfitReason: '' };
  });
  const replica = { peers, unfitReason: 'clock' } as unknown as ReplicaStatus;
  return { nodeId: 'c1', leader, featureLevel: 18, replica, nowMs: NOW_MS };
}

const overloaded = new RequestRefusedError({ code: 'overloaded', retryAfterMs: 500 });

describe('a coordinator whose queues are full', () => {
  it.each([
    ['overloaded, when it has a leader', leadershipView('c2', 100, 100), 'OVERLOADED'],
    ['without a leader, when nobody leads', leadershipView(undefined, 100, 100), 'NO_LEADER'],
    [
      'without a leader, when this coordinator still believes that it leads',
      leadershipView('c1', 9_000, 9_000),
      'NO_LEADER',
    ],
  ])('says that the cluster is %s', (_what, view, reason) => {
    expect(describeRefusal(overloaded, () => view)?.reason).toBe(reason);
  });

  it('says why there is no leader', () => {
    const described = describeRefusal(overloaded, () => leadershipView(undefined, 100, 9_000));
    expect(described).toMatchObject({ status: 'UNAVAILABLE', retryAfterMs: 500 });
    expect(described?.message).toContain('c1: clock off, c3: not heard for 9 s');
  });

  it('says that requests wait for the feature level, if a leader is there but has not raised it yet', () => {
    const timedOut = new RequestRefusedError({ code: 'noLeader', retryAfterMs: 500 });
    const described = describeRefusal(timedOut, () => ({ ...leadershipView('c2', 100, 100), featureLevel: 13 }));
    expect(described?.message).toContain('the state is at feature level 13');
  });

  it('counts members with full disks as unavailable', () => {
    const view = leadershipView('c1', 100, 100);
    expect(describeRefusal(overloaded, () => view)?.reason).toBe('OVERLOADED');
    const full = view.replica?.peers.map((peer) => ({ ...peer, unfitReason: 'diskFull' })) ?? [];
    const replica = { ...view.replica, peers: full } as ReplicaStatus;
    const unknown = new RequestRefusedError({ code: 'outcomeUnknown' });
    expect(describeRefusal(overloaded, () => ({ ...view, replica }))?.reason).toBe('NO_LEADER');
    expect(describeRefusal(unknown, () => ({ ...view, replica }))?.message).toContain('c2: disk full, c3: disk full');
  });

  it('reports other errors unchanged', () => {
    const full = new RequestRefusedError({ code: 'diskFull' });
    expect(describeRefusal(full, () => leadershipView(undefined))?.reason).toBe('DISK_FULL');
  });
});
