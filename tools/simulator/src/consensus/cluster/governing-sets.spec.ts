import { memberSet } from '@synod/consensus';
import type { Ballot, Entry, MemberSet, NodeId } from '@synod/consensus';
import { Checker } from './checker.js';
import { DurabilityChecker } from './durability.js';
import type { DurableView } from './durability.js';
import { DurableLog } from './durable-log.js';
import { GoverningSets } from './governing-sets.js';

const FIRST = memberSet(['a', 'b', 'c']);
const SECOND = memberSet(['a', 'd', 'e'], [], 1);

describe('sets of members', () => {
  it('govern the slots above their own, and a set that does not follow the latest governs none', () => {
    const sets = new GoverningSets(FIRST);
    sets.reach(SECOND, 5);
    sets.reach(memberSet(['x'], [], 1), 6);
    expect([1, 5, 6, 9].map((slot) => sets.at(slot).version)).toEqual([0, 0, 1, 1]);
  });

  it('need those before them until a majority has written down that they are it', () => {
    const sets = new GoverningSets(FIRST);
    sets.reach(SECOND, 5);
    sets.note('b', 9);
    sets.note('d', 4);
    sets.note('a', 5);
    expect([sets.needs('b'), sets.spans(3, 7).map(({ throughSlot }) => throughSlot)]).toEqual([true, [5, 7]]);
    sets.note('e', 5);
    expect([sets.needs('b'), sets.needs('d')]).toEqual([false, true]);
    expect(sets.spans(3, 7)).toEqual([{ set: sets.latest, fromSlot: 3, throughSlot: 7 }]);
  });

  it('that may still be chosen count in the fault budget, until another one of their version is chosen', () => {
    const sets = new GoverningSets(FIRST);
    const view = (nodeId: NodeId): DurableView => ({
      nodeId,
      log: new DurableLog(),
      goodCheckpointSlot: 0,
      impaired: false,
      diskIsLying: false,
    });
    const checker = new Checker(FIRST, 10);
    const durability = new DurabilityChecker(checker, () => ['a', 'b', 'c'].map(view));
    expect(durability.mayImpair('a')).toBe(true);
    // The simulator may damage the disks of only a minority of the voters. Once a change to two voters is pending, it
    // may damage neither of those two.
    checker.members.await(memberSet(['a', 'b'], [], 1));
    expect([durability.mayImpair('a'), durability.mayImpair('c')]).toEqual([false, true]);
    sets.await(memberSet(['a', 'b'], [], 1));
    sets.reach(SECOND, 5);
    expect(sets.inUse.map(({ version }) => version)).toEqual([0, 1]);
  });
});

describe('the fault budget', () => {
  it('counts a lying disk even while all of its writes are durable', () => {
    const views = ['a', 'b', 'c'].map((nodeId): DurableView => ({
      nodeId,
      log: new DurableLog(),
      goodCheckpointSlot: 0,
      impaired: false,
      diskIsLying: nodeId === 'a',
    }));
    const durability = new DurabilityChecker(new Checker(FIRST, 10), () => views);
    expect([durability.mayImpair('a'), durability.mayImpair('b')]).toEqual([true, false]);
    expect([durability.mayGovern(['a', 'b']), durability.mayGovern(['b', 'c'])]).toEqual([false, true]);
  });
});

describe('a value is chosen', () => {
  const ballotOf = (round: number, nodeId: NodeId): Ballot => ({ round, priority: 0, nodeId });
  const noop: Entry = { kind: 'noop' };
  const command: Entry = { kind: 'commands', commands: [new Uint8Array([1])] };

  /** Creates a checker in which every node has promised a ballot higher than any that the tests use. */
  function checkerOf(first: MemberSet): Checker {
    const checker = new Checker(first, 10);
    for (const node of 'abcdel') checker.onWrite(node, { kind: 'promised', ballot: ballotOf(9, 'a') });
    return checker;
  }

  /** Reports to the checker that each of the nodes wrote and flushed the entry. */
  function flush(checker: Checker, slot: number, ballot: Ballot, entry: Entry, nodes: readonly NodeId[]): void {
    for (const node of nodes) {
      const write = { kind: 'accepted', accepted: { slot, ballot, entry } } as const;
      checker.onWrite(node, write);
      checker.onFlushed(node, write);
    }
  }

  it('by a majority of those who govern its slot, once all below it are', () => {
    const checker = checkerOf(memberSet(['a', 'b', 'c'], ['l']));
    const first = ballotOf(1, 'a');
    flush(checker, 2, first, noop, ['a', 'd']);
    flush(checker, 1, first, { kind: 'members', set: SECOND }, ['a', 'l']);
    expect(checker.chosenThroughSlot).toBe(0);
    flush(checker, 1, first, { kind: 'members', set: SECOND }, ['b']);
    expect(checker.chosenThroughSlot).toBe(2);
  });

  it('by nobody at the ballot of a leader that went on with the members before', () => {
    const checker = checkerOf(FIRST);
    const deposed = ballotOf(1, 'a');
    flush(checker, 1, deposed, noop, ['a']);
    flush(checker, 2, deposed, command, ['a', 'd']);
    flush(checker, 1, ballotOf(2, 'b'), { kind: 'members', set: SECOND }, ['b', 'c']);
    expect(checker.chosenThroughSlot).toBe(1);
    flush(checker, 2, ballotOf(2, 'b'), noop, ['d', 'e']);
    expect(checker.entryAt(2)).toEqual(noop);
  });
});
