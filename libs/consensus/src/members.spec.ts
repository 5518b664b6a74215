import { TestCluster } from './cluster.spec-support.js';
import type { TestNode } from './cluster.spec-support.js';
import type { Message } from './messages.js';
import type { Member, MemberSet, NodeId, SlotEntry } from './types.js';

/** Returns the next version of the leader's member set, with `change` applied. */
function nextSet(leader: TestNode, change: (members: readonly Member[]) => readonly Member[]): MemberSet {
  const { set } = leader.status;
  return { version: set.version + 1, members: change(set.members) };
}

/** A new member that reuses the node id of a removed member. */
function successor(nodeId: NodeId): Member {
  return { ...member(nodeId, false), storageId: `second-disk-${nodeId}` };
}

function isOfMembers({ entry }: SlotEntry): boolean {
  return entry.kind === 'members';
}

function member(nodeId: NodeId, votes: boolean): Member {
  return { nodeId, address: '', storageId: `disk-${nodeId}`, votes };
}

/** Asks the leader to change the group's members. Returns the new member set once a leader is working with that set. */
function change(cluster: TestCluster, to: (members: readonly Member[]) => readonly Member[]): MemberSet {
  const set = nextSet(cluster.leader, to);
  cluster.runUntil(() => {
    const leader = cluster.findLeader();
    if (leader?.status.set.version === set.version) return true;
    // Retry, because the leader may still be busy with the previous change.
    if (leader !== undefined) cluster.input(leader.nodeId, { type: 'changeMembers', set });
    return false;
  }, 2_000);
  return set;
}

/**
 * Adds a new node to the group. The node joins as a non-voting member (a learner), catches up, and then becomes a
 * voter. If `inPlaceOf` is given, that member is removed.
 */
function join(cluster: TestCluster, nodeId: NodeId, inPlaceOf?: NodeId): void {
  const contacts = change(cluster, (members) => [...members, member(nodeId, false)]);
  const node = cluster.join(nodeId, contacts);
  cluster.runUntil(() => node.status.chosenThroughSlot >= cluster.leader.status.chosenThroughSlot, 5_000);
  change(cluster, (members) =>
    members.filter((it) => it.nodeId !== inPlaceOf).map((it) => (it.nodeId === nodeId ? member(nodeId, true) : it)),
  );
}

function remove(cluster: TestCluster, nodeId: NodeId): void {
  change(cluster, (members) => members.filter((it) => it.nodeId !== nodeId));
}

function voters(cluster: TestCluster): NodeId[] {
  const { members } = cluster.leader.status.set;
  return members.filter(({ votes }) => votes).map(({ nodeId }) => nodeId);
}

function expectServes(cluster: TestCluster): void {
  const { leader } = cluster;
  const id = cluster.propose(leader.nodeId, `at ${cluster.nowMs}`);
  cluster.run(300);
  expect(leader.answered).toContain(id);
}

function started(size: number): TestCluster {
  const cluster = new TestCluster({ size });
  cluster.start();
  cluster.propose(cluster.leader.nodeId, 'before');
  cluster.run(300);
  return cluster;
}

describe('members', () => {
  it('grow from one to five and shrink back to one, and everything stays', () => {
    const cluster = started(1);
    for (const nodeId of ['n2', 'n3', 'n4', 'n5']) {
      join(cluster, nodeId);
      expectServes(cluster);
    }
    expect(voters(cluster)).toEqual(['c1', 'n2', 'n3', 'n4', 'n5']);
    for (const nodeId of ['c1', 'n3', 'n4', 'n5']) {
      remove(cluster, nodeId);
      expectServes(cluster);
    }
    expect(voters(cluster)).toEqual(['n2']);
    const values = cluster.leader.texts.filter((it) => it.startsWith('at') || it === 'before');
    expect(values).toHaveLength(9);
  });

  it('one whose disk was lost is replaced, while another command is on its way', () => {
    const cluster = started(3);
    const [lost = ''] = cluster.ids.filter((id) => id !== cluster.leader.nodeId);
    cluster.kill(lost);
    const id = cluster.propose(cluster.leader.nodeId, 'meanwhile');
    join(cluster, 'n4', lost);
    expect(voters(cluster)).not.toContain(lost);
    expect(cluster.leader.answered).toContain(id);
    const [other = ''] = voters(cluster).filter((it) => it !== cluster.leader.nodeId && it !== 'n4');
    cluster.kill(other);
    expectServes(cluster);
  });

  it('a leader that is removed hands over, and ends once it is not needed', () => {
    const cluster = started(3);
    const { leader } = cluster;
    remove(cluster, leader.nodeId);
    expect(cluster.leader).not.toBe(leader);
    expect(cluster.count('handOversTaken')).toBe(1);
    cluster.run(500);
    expect(leader.fatal).toBe('removed');
    expectServes(cluster);
  });

  it('nothing of the leader is refused, and it serves all the time, when others come and go', () => {
    const cluster = started(3);
    const { leader } = cluster;
    let unserved = 0;
    cluster.onEffect = (nodeId, effect) => {
      if (nodeId === leader.nodeId && effect.type === 'roleChanged' && !effect.serving) unserved += 1;
    };
    join(cluster, 'n4');
    for (const id of cluster.voters.filter((it) => it !== leader.nodeId)) {
      const first = cluster.propose(leader.nodeId, 'x', 'y');
      const read = cluster.read(leader.nodeId);
      remove(cluster, id);
      expect(leader.answered).toEqual(expect.arrayContaining([first, first + 1]));
      expect(leader.readsReady.map((it) => it.id)).toContain(read);
    }
    expect(voters(cluster)).toEqual([leader.nodeId, 'n4']);
    expect([leader.refused, unserved]).toEqual([[], 0]);
  });

  it('of three that were offline while all others were replaced, one finds the current members and votes again', () => {
    const cluster = started(3);
    const [away = '', gone = ''] = cluster.ids.filter((id) => id !== cluster.leader.nodeId);
    cluster.crash(away);
    join(cluster, 'n4');
    join(cluster, 'n5', gone);
    cluster.kill(gone);
    remove(cluster, cluster.leader.nodeId);
    cluster.run(500);
    expect(voters(cluster)).toEqual([away, 'n4', 'n5']);
    cluster.restart(away);
    cluster.runUntil(() => cluster.node(away).texts.length === cluster.leader.texts.length, 3_000);
    cluster.kill(cluster.leader.nodeId);
    cluster.runUntil(() => cluster.findLeader() !== undefined, 3_000);
    expectServes(cluster);
  });

  it('a member removed while offline finds out when it returns, and disturbs no other member', () => {
    const cluster = started(3);
    const [away = ''] = cluster.ids.filter((id) => id !== cluster.leader.nodeId);
    cluster.crash(away);
    remove(cluster, away);
    const { leader } = cluster;
    cluster.restart(away);
    cluster.run(1_000);
    expect(cluster.node(away).fatal).toBe('removed');
    expect(cluster.leader).toBe(leader);
  });

  it.each([1, 2, 3])(
    'a change that its leader proposed and %i members flushed is decided once, after the leader died',
    (flushed) => {
      const cluster = started(3);
      const { leader } = cluster;
      const others = cluster.ids.filter((id) => id !== leader.nodeId);
      const set = nextSet(leader, (members) => members.filter((it) => it.nodeId !== others[0]));
      others.forEach((id, index) => (cluster.node(id).holdFlushes = index + 1 >= flushed));
      cluster.drop = ({ body }) => body.type === 'accepted';
      cluster.input(leader.nodeId, { type: 'changeMembers', set });
      cluster.settle();
      cluster.kill(leader.nodeId);
      cluster.drop = () => false;
      for (const id of others) cluster.node(id).holdFlushes = false;
      cluster.run(1_000);
      cluster.restart(leader.nodeId);
      cluster.run(2_000);
      expectServes(cluster);
      const versions = new Set(cluster.alive.map(({ status }) => status.set.version));
      expect(versions.size).toBe(1);
    },
  );

  it('what a leader had chosen with a new member is found by the next one, which did not know that member', () => {
    const cluster = started(3);
    const { leader } = cluster;
    const [leaving = '', next = ''] = cluster.ids.filter((id) => id !== leader.nodeId);
    const joining = cluster.join(
      'n4',
      change(cluster, (members) => [...members, member('n4', false)]),
    );
    cluster.runUntil(() => joining.status.chosenThroughSlot >= leader.status.chosenThroughSlot, 5_000);
    cluster.isolate(leaving);
    // Drop every message to the member `next`, except the one that carries the membership change.
    cluster.drop = ({ header, body }) =>
      header.to === next && !(body.type === 'accept' && body.entries.some(({ entry }) => entry.kind === 'members'));
    change(cluster, (members) => [
      ...members.filter((it) => it.nodeId !== leaving && it.nodeId !== 'n4'),
      member('n4', true),
    ]);
    const id = cluster.propose(leader.nodeId, 'chosen with n4');
    cluster.runUntil(() => leader.answered.includes(id), 1_000);
    cluster.isolate('n4');
    cluster.kill(leader.nodeId);
    cluster.run(50);
    cluster.drop = () => false;
    cluster.heal();
    cluster.isolate('n4');
    cluster.runUntil(() => cluster.node(next).count('leaderships') > 0, 5_000);
    cluster.propose(next, 'later');
    cluster.run(100);
    cluster.heal();
    cluster.run(3_000);
    expect(cluster.leader.texts).toContain('chosen with n4');
    expectServes(cluster);
  });

  it('a new leader ignores what a former member accepted above a membership change', () => {
    const cluster = new TestCluster({ options: { maxEntryCommands: 1 } });
    cluster.start();
    const { leader: first } = cluster;
    const [leaving = '', second = ''] = cluster.ids.filter((id) => id !== first.nodeId);
    // Propose three commands, one per log slot, and let them reach only the member `leaving`.
    first.holdFlushes = true;
    cluster.drop = ({ header }) => header.to !== leaving;
    cluster.propose(first.nodeId, 'a', 'b', 'c');
    cluster.settle();
    cluster.crash(first.nodeId);
    cluster.drop = () => false;
    first.holdFlushes = false;
    cluster.isolate(leaving);
    cluster.restart(first.nodeId);
    cluster.runUntil(() => cluster.findLeader() !== undefined, 3_000);
    const { leader } = cluster;
    const next = leader === first ? second : first.nodeId;
    // Replace the member `leaving` with n4. The change takes the log slot in which `leaving` accepted command 'b'. The
    // member `next` receives only the message that carries the change.
    const joining = cluster.join(
      'n4',
      nextSet(leader, (members) => [...members, member('n4', true)]),
    );
    cluster.drop = ({ header, body }) =>
      header.to === next && !(body.type === 'accept' && body.entries.some(isOfMembers));
    change(cluster, (members) => [...members.filter((it) => it.nodeId !== leaving), member('n4', true)]);
    const id = cluster.propose(leader.nodeId, 'kept');
    cluster.runUntil(() => leader.answered.includes(id), 3_000);
    expect(joining.disk.accepted.size).toBeGreaterThan(0);
    cluster.drop = () => false;
    cluster.heal();
    for (const gone of [leader.nodeId, 'n4']) cluster.isolate(gone);
    const before = cluster.count('valuesRecovered');
    cluster.runUntil(() => cluster.count('valuesRecovered') > before, 5_000);
    cluster.heal();
    cluster.run(3_000);
    expect(cluster.leader.texts).toContain('kept');
    expectServes(cluster);
  });

  /**
   * Sets up a group of five voters, two of which are about to be replaced. The replacements have joined as non-voting
   * members (learners) and have caught up.
   */
  function replacing() {
    const cluster = started(5);
    const { leader } = cluster;
    const joined = ['n6', 'n7'];
    const learners = change(cluster, (members) => [...members, ...joined.map((id) => member(id, false))]);
    for (const id of joined) cluster.join(id, learners);
    cluster.runUntil(() => joined.every((id) => cluster.node(id).texts.length === leader.texts.length), 5_000);
    const [former = '', other = '', ...staying] = cluster.voters.filter((id) => id !== leader.nodeId);
    const replace = (members: readonly Member[]): Member[] => [
      ...members.filter(({ nodeId, votes }) => votes && nodeId !== former && nodeId !== other),
      ...joined.map((id) => member(id, true)),
    ];
    return { cluster, leader, former, other, staying, joined, replace };
  }

  it('a member that leaves during a read confirmation does not count towards the new quorum', () => {
    const { cluster, leader, former, joined, replace } = replacing();
    const [first = ''] = joined;
    let confirming = [former];
    let isHeld = true;
    cluster.drop = ({ header, body }) =>
      (body.type === 'accepted' && isHeld) || (body.type === 'confirmed' && !confirming.includes(header.from));
    cluster.input(leader.nodeId, { type: 'changeMembers', set: nextSet(leader, replace) });
    cluster.settle();
    const read = cluster.read(leader.nodeId);
    cluster.settle();
    isHeld = false;
    confirming = [first];
    cluster.run(600);
    expect(voters(cluster)).toContain(first);
    expect(leader.readsReady.map(({ id }) => id)).not.toContain(read);
    cluster.drop = () => false;
    cluster.run(300);
    expect(leader.readsReady.map(({ id }) => id)).toContain(read);
  });

  it('a member unaware of its removal cannot elect a candidate that learns of the change during phase 1', () => {
    const { cluster, leader, former, other, staying, joined, replace } = replacing();
    const [late = '', informed = ''] = staying;
    const deaf = [late, former];
    // Drop all messages to the members `late` and `former`, so that they miss the membership change. `informed` learns
    // of the change, but misses everything after it.
    cluster.drop = ({ header }) => deaf.includes(header.to);
    change(cluster, replace);
    cluster.run(200);
    cluster.drop = ({ header }) => deaf.includes(header.to) || header.to === informed;
    const id = cluster.propose(leader.nodeId, 'kept');
    cluster.runUntil(() => leader.answered.includes(id), 1_000);
    cluster.drop = ({ body }) =>
      body.type === 'members' || (body.type === 'fetched' && cluster.node(late).status.role !== 'candidate');
    for (const gone of [leader.nodeId, other, ...joined]) cluster.isolate(gone);
    cluster.runUntil(() => cluster.node(late).status.set.version > 1, 5_000);
    cluster.run(500);
    cluster.drop = () => false;
    cluster.heal();
    cluster.run(3_000);
    expect(cluster.leader.texts).toContain('kept');
    expectServes(cluster);
  });

  it('under a name that was used before are not mistaken for their predecessor by a member that was offline', () => {
    const cluster = started(5);
    const [away = '', former = ''] = cluster.ids.filter((id) => id !== cluster.leader.nodeId);
    cluster.crash(away);
    remove(cluster, former);
    cluster.run(500);
    cluster.wipe(former);
    const node = cluster.join(
      former,
      change(cluster, (members) => [...members, successor(former)]),
    );
    cluster.run(500);
    // Restart the member `away`, and let it hear only from the new node that reuses the id `former`. Also drop member
    // lists sent to `away`, so that it can't learn that the id now belongs to a different node.
    cluster.drop = ({ header, body }) => header.to === away && (header.from !== former || body.type === 'members');
    cluster.restart(away);
    cluster.run(1_000);
    cluster.drop = () => false;
    cluster.run(1_000);
    expect(node.fatal).toBeUndefined();
    expect(cluster.node(away).texts).toEqual(cluster.leader.texts);
  });

  it('under a name that was used before have no vote where the one before had it', () => {
    const cluster = new TestCluster({ options: { maxEntryBytes: 20, maxTransferBytes: 60 } });
    const leader = cluster.start();
    const [former = '', away = ''] = cluster.ids.filter((id) => id !== leader.nodeId);
    const joining = cluster.join(
      'n4',
      change(cluster, (members) => [...members, member('n4', false)]),
    );
    cluster.run(500);
    const sharedSlots = leader.status.chosenThroughSlot;
    cluster.isolate(away);
    // The member `away` is cut off, so only the leader and the member `former` vote for this command.
    const id = cluster.propose(leader.nodeId, 'kept');
    cluster.run(500);
    expect([leader.answered.includes(id), joining.status.chosenThroughSlot > sharedSlots]).toEqual([true, true]);
    change(cluster, (members) => [
      ...members.filter(({ nodeId }) => nodeId !== former && nodeId !== 'n4'),
      member('n4', true),
    ]);
    cluster.run(500);
    cluster.wipe(former);
    const contacts = change(cluster, (members) => [...members, successor(former)]);
    // A new node is about to join under the id `former`. Drop its log entries above `sharedSlots`, so that it knows no
    // more of the log than the isolated member `away` does.
    cluster.drop = ({ header, body }) => {
      const entries = 'entries' in body ? body.entries : [];
      return header.to === former && entries.some(({ slot }) => slot > sharedSlots);
    };
    const node = cluster.join(former, contacts);
    cluster.run(1_000);
    expect(node.status.chosenThroughSlot).toBe(sharedSlots);
    cluster.drop = () => false;
    cluster.heal();
    for (const gone of [leader.nodeId, 'n4']) cluster.isolate(gone);
    cluster.run(3_000);
    cluster.heal();
    cluster.run(3_000);
    expect(cluster.leader.texts).toContain('kept');
    expectServes(cluster);
  });

  it('under a name that was used before are not counted by a leader that knows only the one before', () => {
    const cluster = started(3);
    const { leader: deposed } = cluster;
    const [former = '', next = ''] = cluster.ids.filter((id) => id !== deposed.nodeId);
    cluster.join(
      'n4',
      change(cluster, (members) => [...members, member('n4', false)]),
    );
    cluster.run(200);
    cluster.isolate(deposed.nodeId);
    for (const id of [former, next]) cluster.input(id, { type: 'peerDisconnected', peer: deposed.nodeId });
    cluster.runUntil(() => cluster.leader !== deposed, 200);
    change(cluster, (members) => [
      ...members.filter(({ nodeId }) => nodeId !== former && nodeId !== 'n4'),
      member('n4', true),
    ]);
    cluster.wipe(former);
    const contacts = change(cluster, (members) => [...members, successor(former)]);
    // The joining node can reach only the old leader, which doesn't know yet that it was deposed.
    cluster.heal();
    for (const id of [next, 'n4']) for (const other of [deposed.nodeId, former]) cluster.cutLink(id, other);
    cluster.join(former, contacts);
    cluster.run(30);
    expect(deposed.status.serving).toBe(true);
    const id = cluster.propose(deposed.nodeId, 'lost');
    cluster.run(1_000);
    expect(deposed.answered).not.toContain(id);
    cluster.heal();
    cluster.run(2_000);
    expectServes(cluster);
  });

  it('are changed by one change at a time, from the set that is in force', () => {
    const cluster = started(3);
    const { leader } = cluster;
    const [first = '', second = ''] = cluster.ids.filter((id) => id !== leader.nodeId);
    const without = (id: NodeId): MemberSet => nextSet(leader, (members) => members.filter((it) => it.nodeId !== id));
    const one = without(first);
    const other = without(second);
    cluster.input(leader.nodeId, { type: 'changeMembers', set: one });
    cluster.input(leader.nodeId, { type: 'changeMembers', set: other });
    cluster.run(300);
    cluster.input(leader.nodeId, { type: 'changeMembers', set: other });
    cluster.input(second, { type: 'changeMembers', set: other });
    expect(leader.membersRefused).toEqual(['busy', 'outdated']);
    expect(cluster.node(second).membersRefused).toEqual(['notLeader']);
    expect(voters(cluster)).not.toContain(first);
  });

  it('are sent to any node that asks, but never with the invite key', () => {
    const cluster = started(3);
    const told: Message[] = [];
    cluster.onEffect = (_nodeId, effect) => {
      if (effect.type === 'send' && effect.message.body.type === 'members') told.push(effect.message);
    };
    const set = { ...nextSet(cluster.leader, (members) => members), inviteKey: 'secret' };
    cluster.input(cluster.leader.nodeId, { type: 'changeMembers', set });
    cluster.run(300);
    join(cluster, 'n4');
    expect(told.length).toBeGreaterThan(0);
    expect(JSON.stringify(told)).not.toContain('secret');
  });

  it('that join start from a snapshot where the log no longer begins', () => {
    const cluster = started(3);
    cluster.trimAll(...cluster.ids);
    join(cluster, 'n4');
    expect(cluster.node('n4').texts).toEqual(cluster.leader.texts);
    expect(cluster.count('snapshotsInstalled')).toBe(1);
  });
});
