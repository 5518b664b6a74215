import type { ReplicaStatus } from '@synod/consensus';
import { NO_LEADERSHIP, ownMember } from './member-status.js';
import type { OwnStatus } from './member-status.js';

const IDENTITY = { coordinatorId: 'c1', address: 'a:1', incarnation: 1, version: '1' };

/**
 * Builds the status of a member with two peers. Each argument is the clock offset of one reachable peer. A peer without
 * an argument is unreachable.
 */
function withPeerOffsets(...wallOffsetsMs: readonly number[]): OwnStatus {
  const peers = [0, 1].map((index) => {
    const wallOffsetMs = wallOffsetsMs[index];
    return { learner: false, wallOffsetMs, heardAtMs: wallOffsetMs === undefined ? undefined : 1_000 };
  });
  return {
    ...NO_LEADERSHIP,
    nowMs: 1_000,
    stores: [],
    degraded: [],
    replica: { peers, unfitReason: '' } as unknown as ReplicaStatus,
  } as unknown as OwnStatus;
}

it('a certificate that expires soon is reported as a problem, but the member stays healthy', () => {
  const certificate = { expiresAtMs: 9_000, problem: 'certificate' };
  const member = ownMember(IDENTITY, { ...withPeerOffsets(0, 0), certificate });
  expect(member).toMatchObject({ happy: true, problem: 'certificate', certificateExpiresAtMs: '9000' });
  expect(ownMember(IDENTITY, { ...withPeerOffsets(60_000, 60_100), certificate }).problem).toBe('clock');
  expect(ownMember(IDENTITY, { ...withPeerOffsets(0, 0), certificate: { ...certificate, problem: '' } }).problem).toBe(
    '',
  );
});

describe('the clock in the status of a member', () => {
  it.each([
    [[0, 300], ''],
    [[60_000, 0], ''],
    [[60_000, 60_100], 'clock'],
    // With only two clocks there is no way to tell which is right, so both members report the problem.
    [[60_000], 'clock'],
    [[-60_000], 'clock'],
    [[600], ''],
    [[], ''],
  ])('with peers that differ by %j ms: %j', (offsets, problem) => {
    expect(ownMember(IDENTITY, withPeerOffsets(...offsets)).problem).toBe(problem);
  });
});
