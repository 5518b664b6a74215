import type { Member, MemberSet } from '@synod/consensus';
import { VirtualClock } from '@synod/testkit';
import { advance, codeOf, quiet } from '../../testing/basics.spec-support.js';
import { startLeaderTask, stopLeaderTask } from '../leadership/leader-tasks.js';
import { MemberManager } from './member-manager.js';
import { Roster } from './roster.js';

const member = (nodeId: string, changes: Partial<Member> = {}): Member => ({
  nodeId,
  address: `${nodeId}:1`,
  storageId: nodeId,
  votes: true,
  ...changes,
});

/**
 * Creates a test group in which c1 is the leader and can reach all members. `whole` lists the members that have the
 * records of all finished jobs.
 */
function group(members: readonly Member[], whole: readonly string[]) {
  const clock = new VirtualClock();
  let set: MemberSet = { version: 1, members };
  const has = new Set(whole);
  const status = () => ({
    set,
    setIsSettled: true,
    leader: 'c1',
    chosenThroughSlot: 9,
    trimmedThroughSlot: 0,
    peers: set.members.map(({ nodeId }) => ({ nodeId, heardAtMs: clock.monotonicMs() + 1, chosenThroughSlot: 9 })),
  });
  const manager = new MemberManager({
    host: {
      status: status as never,
      changeMembers: (next) => {
        set = next;
        return Promise.resolve('changed');
      },
      transferLeadership: () => Promise.resolve('noTarget' as never),
    },
    leadership: { serving: true },
    roster: new Roster('c1', set),
    clock,
    timers: clock,
    logger: quiet,
    hasCompleteHistory: (id) => Promise.resolve(has.has(id)),
  });
  return { clock, manager, has, ids: () => set.members.map(({ nodeId }) => nodeId).join(' ') };
}

const THREE = ['c1', 'c2', 'c3'].map((id) => member(id));

describe('a member that is removed', () => {
  it('stays while it alone has all finished jobs, and leaves once another has them', async () => {
    const { manager, has, ids } = group(THREE, ['c2']);
    expect(await manager.remove('c2').catch(codeOf)).toBe('HISTORY_INCOMPLETE');
    expect(ids()).toBe('c1 c2 c3');
    has.add('c3');
    expect(await manager.remove('c2')).toBe(true);
    expect(ids()).toBe('c1 c3');
  });

  it('leaves when no member has a complete history', async () => {
    const { manager, ids } = group(THREE, []);
    expect(await manager.remove('c3')).toBe(true);
    expect(ids()).toBe('c1 c2');
  });
});

describe('a member that is replaced', () => {
  it('stays until another has all finished jobs, though the new one has caught up with the log', async () => {
    const { clock, manager, has, ids } = group([...THREE, member('c4', { votes: false, replaces: 'c3' })], ['c3']);
    startLeaderTask(manager);
    await advance(clock, 1_000, 50);
    expect(ids()).toBe('c1 c2 c3 c4');
    has.add('c4');
    await advance(clock, 1_000, 50);
    expect(ids()).toBe('c1 c2 c4');
    stopLeaderTask(manager);
  });
});

describe('a coordinator that joins in place', () => {
  const learner = (nodeId: string, address: string, changes: Partial<Member> = {}) =>
    member(nodeId, { address, votes: false, ...changes });

  it.each([
    ['replaces the voter at its address', THREE, 'c3:1', 'c1 c2 new'],
    ['enlarges the group at a new address', THREE, 'c4:1', 'c1 c2 c3 new'],
    [
      'also replaces an unfinished replacement',
      [...THREE, learner('lost', 'c3:1', { replaces: 'c3' })],
      'c3:1',
      'c1 c2 new',
    ],
    ['replaces a learner that was to enlarge the group', [...THREE, learner('lost', 'c4:1')], 'c4:1', 'c1 c2 c3 new'],
    ['leaves a learner at another address alone', [...THREE, learner('c4', 'c4:1')], 'c3:1', 'c1 c2 c4 new'],
  ])('%s, even if it asks twice', async (_, members, address, expected) => {
    const { clock, manager, ids } = group(members, ['c1']);
    const joined = await manager.joinInPlace(learner('new', address));
    expect(await manager.joinInPlace(learner('new', address))).toEqual(joined);
    startLeaderTask(manager);
    await advance(clock, 1_000, 50);
    expect(ids()).toBe(expected);
    stopLeaderTask(manager);
  });
});
