import type { OwnStatus } from '../member-status.js';
import { StartupProgress } from './startup-progress.js';

function follower(appliedSlot: number, leaderSlot: number, heardAtMs = 9_000): OwnStatus {
  const peers = [{ nodeId: 'c2', heardAtMs, chosenThroughSlot: leaderSlot }];
  const replica = { peers, highestKnownChosenSlot: appliedSlot };
  return { role: 'follower', leader: 'c2', appliedSlot, replica, nowMs: 9_000 } as unknown as OwnStatus;
}

function after(...statuses: readonly OwnStatus[]): StartupProgress {
  const progress = new StartupProgress('c1');
  for (const status of statuses) progress.update(status);
  return progress;
}

describe('a restarted coordinator', () => {
  it('waits for every entry that it missed, however few', () => {
    expect(after(follower(10, 12), follower(11, 12))).toMatchObject({ hasCaughtUp: false, awaitedSlot: 12 });
    expect(after(follower(10, 12), follower(12, 12))).toMatchObject({ hasCaughtUp: true, awaitedSlot: undefined });
  });

  it('catches up with a busy log whose end it never reaches', () => {
    const firstRound = [follower(10, 5_000), follower(5_000, 6_000)];
    expect(after(...firstRound).awaitedSlot).toBe(6_000);
    expect(after(...firstRound, follower(6_010, 6_050)).hasCaughtUp).toBe(true);
  });

  it('does not wait for a slot that no member has any more', () => {
    expect(after(follower(10, 500), follower(20, 20)).hasCaughtUp).toBe(true);
  });

  it('stays caught up when it falls behind later', () => {
    expect(after(follower(10, 10), follower(10, 9_000)).hasCaughtUp).toBe(true);
  });

  it('has not caught up while its leader is silent', () => {
    expect(after(follower(10, 10, 0)).hasCaughtUp).toBe(false);
  });

  it('needs no peer to catch up if it leads a group of one', () => {
    const replica = { peers: [], highestKnownChosenSlot: 7 };
    const alone = { role: 'leader', leader: 'c1', appliedSlot: 7, replica } as unknown as OwnStatus;
    expect(after(alone).hasCaughtUp).toBe(true);
  });
});
