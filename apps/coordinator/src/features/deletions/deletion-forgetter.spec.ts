import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { CommandReply } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { startLeaderTask } from '../../kernel/leadership/leader-tasks.js';
import { advance, TestState } from '../../testing/basics.spec-support.js';
import { DeletionForgetter, REMEMBERED_MS } from './deletion-forgetter.js';

/** Starts the task for two members, with one deletion in the state. */
function setUp() {
  const clock = new VirtualClock();
  const state = new TestState();
  const { deletions } = state.machine;
  state.nowMs = clock.wallMs();
  state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
  state.apply({ type: 'deleteJob', jobId: 'j1', revision: 1, queues: [], childCount: 0, ancestorIds: [], related: [] });
  const deleteStored = jest.fn().mockResolvedValue(undefined);
  const forgetter = new DeletionForgetter({
    view: state.machine,
    memberIds: () => ['c1', 'c2'],
    deleteStored,
    propose: (command) => Promise.resolve(state.apply(command).replies[0] as CommandReply),
    clock,
    timers: clock,
  });
  startLeaderTask(forgetter);
  return {
    deleteStored,
    confirm: (memberId: string) => state.apply({ type: 'confirmPurge', memberId, throughOrder: deletions.lastOrder }),
    isRememberedAfter: async (durationMs: number) => {
      await advance(clock, durationMs, Math.max(1_000, durationMs / 10));
      return deletions.has('j1');
    },
  };
}

describe('a deletion stays in the state', () => {
  it('for a while, even if every member has purged it', async () => {
    const { confirm, isRememberedAfter } = setUp();
    for (const memberId of ['c1', 'c2']) confirm(memberId);
    expect([await isRememberedAfter(REMEMBERED_MS - 2_000), await isRememberedAfter(4_000)]).toEqual([true, false]);
  });

  it('for as long as a member has not purged it', async () => {
    const { confirm, isRememberedAfter } = setUp();
    confirm('c1');
    expect(await isRememberedAfter(3 * REMEMBERED_MS)).toBe(true);
    confirm('c2');
    expect(await isRememberedAfter(2_000)).toBe(false);
  });

  it('for as long as the task store is unreachable', async () => {
    const { confirm, isRememberedAfter, deleteStored } = setUp();
    for (const memberId of ['c1', 'c2']) confirm(memberId);
    deleteStored.mockRejectedValue(new Error('nobody answers'));
    expect(await isRememberedAfter(3 * REMEMBERED_MS)).toBe(true);
    deleteStored.mockResolvedValue(undefined);
    expect(await isRememberedAfter(2_000)).toBe(false);
    expect(deleteStored).toHaveBeenLastCalledWith(['j1']);
  });
});
