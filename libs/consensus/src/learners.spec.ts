import { ballot, commands, emptyDisk, TestCluster } from './cluster.spec-support.js';
import { Solo } from './solo.spec-support.js';
import { hasCaughtUp } from './status.js';
import type { PeerStatus } from './status.js';

const b2 = ballot(1, 'c2');

describe('a learner, by itself', () => {
  const learner = (): Solo => new Solo({ nodeId: 'l1', learners: ['l1'] });

  it('accepts, acknowledges and applies what a leader streams', () => {
    const solo = learner();
    solo.accept('c2', b2, 1, ['x']);
    solo.flush();
    expect(solo.sent('accepted')).toMatchObject([{ to: 'c2', body: { slots: [1] } }]);
    solo.receive('c2', { type: 'chosen', ballot: b2, chosenThroughSlot: 1 });
    expect(solo.take('apply')).toHaveLength(1);
  });

  it('takes a snapshot instead of a few large entries when it is new, whatever slot the log starts at', () => {
    const base = 10 ** 14;
    const durable = { ...emptyDisk(), chosenThroughSlot: base, imageSlot: base };
    const solo = new Solo({ nodeId: 'l1', learners: ['l1'], base, durable });
    const log = { ballot: b2, chosenThroughSlot: base + 100 };
    solo.tick();
    solo.reply('c3', { chosenThroughSlot: log.chosenThroughSlot });
    solo.receive('c2', { type: 'chosen', ...log });
    const entries = [{ slot: base + 1, entry: commands('v'.repeat(60_000)) }];
    solo.receive('c2', { type: 'fetched', ...log, entries, trimmedThroughSlot: 0 });
    expect(solo.take('fetchSnapshot')).toMatchObject([{ aboveSlot: base }]);
  });

  it('gives no promise and confirms no leader', () => {
    const solo = learner();
    solo.receive('c2', { type: 'prepare', ballot: b2, fromSlot: 1 });
    solo.receive('c2', { type: 'confirm', ballot: b2, confirmRound: 1 });
    solo.flush();
    expect([...solo.sent('promised'), ...solo.sent('confirmed')]).toEqual([]);
    expect(solo.status.promised.round).toBe(0);
  });

  it('never stands, not even when all are unhappy, its connections break or a leader hands over', () => {
    const solo = learner();
    for (let i = 0; i < 10; i += 1) {
      solo.tick(150);
      for (const peer of solo.peers) solo.reply(peer);
      solo.input({ type: 'peerDisconnected', peer: 'c2' });
    }
    solo.accept('c2', b2, 1, ['x']);
    solo.receive('c2', { type: 'handOver', ballot: b2 });
    expect(solo.status).toMatchObject({ role: 'follower', counters: { elections: 0 } });
  });

  it('is no voter as well: its name stands in one of the lists', () => {
    expect(() => new Solo({ learners: ['c2'] })).toThrow('members are distinct');
  });
});

describe('a learner may get its vote', () => {
  it.each([
    ['when it lacks few slots', 995, 900, true],
    ['not when it lacks many', 989, 900, false],
    ['not when it was never heard', 0, 0, false],
    ['not when it lacks what is in no log any more, say all that a restored group began with', 995, 996, false],
  ])('%s', (_, chosenThroughSlot, trimmedThroughSlot, mayVote) => {
    const peers = [{ nodeId: 'l1', chosenThroughSlot } as PeerStatus];
    expect(hasCaughtUp('l1', { peers, chosenThroughSlot: 1_000, trimmedThroughSlot }, 10)).toBe(mayVote);
  });
});

describe('a voter, towards learners', () => {
  it('counts no acknowledgement of theirs as a vote', () => {
    const solo = new Solo({ size: 5, learners: ['l1', 'l2', 'l3'] });
    const own = solo.lead();
    solo.propose('7');
    solo.flush();
    for (const id of ['l1', 'l2', 'l3', 'c2']) solo.receive(id, { type: 'accepted', ballot: own, slots: [2] });
    expect(solo.status.chosenThroughSlot).toBe(1);
    solo.receive('c3', { type: 'accepted', ballot: own, slots: [2] });
    expect(solo.status.chosenThroughSlot).toBe(2);
  });

  it('counts no promise and no confirmation of theirs', () => {
    const solo = new Solo({ learners: ['l1'] });
    solo.stand();
    solo.promised('l1');
    expect(solo.status.role).toBe('candidate');
    const leader = new Solo({ learners: ['l1'] });
    const own = leader.lead();
    leader.input({ type: 'read', readId: 1 });
    expect(leader.sent('confirm').map(({ to }) => to)).toEqual(['c2', 'c3']);
    leader.receive('l1', { type: 'confirmed', ballot: own, confirmRound: 1 });
    expect(leader.take('readReady')).toEqual([]);
  });

  it('is neither kept from standing nor helped to it by their poll replies', () => {
    const solo = new Solo({ learners: ['l1', 'l2'] });
    solo.tick();
    for (const learner of ['l1', 'l2']) solo.reply(learner, { happy: true });
    solo.tick(150);
    expect(solo.status.role).toBe('follower');
    for (const learner of ['l1', 'l2']) solo.reply(learner, { happy: true });
    solo.reply('c2');
    solo.tick(150);
    expect(solo.status.role).toBe('candidate');
  });

  it('loses no supporter in them: a leader that only learners hear gives way', () => {
    const solo = new Solo({ learners: ['l1', 'l2'] });
    const own = solo.lead();
    for (let i = 0; i < 8; i += 1) {
      solo.tick(150);
      for (const learner of ['l1', 'l2']) solo.reply(learner, { leader: own, ballot: own, happy: true });
    }
    expect(solo.status.role).toBe('follower');
  });

  it('sends nothing again that a learner acknowledged', () => {
    const solo = new Solo({ learners: ['l1'] });
    const own = solo.lead();
    solo.propose('7');
    solo.flush();
    solo.receive('l1', { type: 'accepted', ballot: own, slots: [2] });
    solo.effects = [];
    solo.tick(250);
    expect(
      solo
        .sent('accept')
        .map(({ to }) => to)
        .filter((to) => to === 'l1'),
    ).toEqual([]);
  });
});

describe('learners in a cluster', () => {
  it('(N=3, 2 learners) apply what is chosen, in the same order', () => {
    const cluster = new TestCluster({ learners: 2 });
    const leader = cluster.start();
    for (let i = 0; i < 20; i += 1) {
      cluster.propose(leader.nodeId, `v${i}`);
      cluster.run(10);
    }
    cluster.run(300);
    expect(cluster.node('l2').texts).toEqual(leader.texts);
    expect(leader.status.peers.filter((peer) => peer.learner).map(({ nodeId }) => nodeId)).toEqual(['l1', 'l2']);
  });

  it('(N=3, 1 learner) a learner gets a snapshot, and a voter gets one from it', () => {
    const cluster = new TestCluster({ learners: 1 });
    const leader = cluster.start();
    cluster.run(300);
    cluster.crash('l1');
    cluster.propose(leader.nodeId, 'x');
    cluster.run(300);
    cluster.trimAll(...cluster.voters);
    cluster.restart('l1');
    cluster.run(2_000);
    expect(cluster.node('l1').texts).toEqual(leader.texts);
    expect(cluster.node('l1').count('snapshotsInstalled')).toBe(1);

    const away = cluster.voters.find((id) => id !== cluster.leader.nodeId) ?? '';
    cluster.crash(away);
    cluster.propose(cluster.leader.nodeId, 'y');
    cluster.run(300);
    cluster.trimAll(...cluster.ids.filter((id) => id !== away));
    // Cut the crashed node off from all voters. After its restart, it can catch up only from the learner (the
    // non-voting member).
    for (const id of cluster.voters) if (id !== away) cluster.cutLink(id, away);
    cluster.restart(away);
    cluster.run(2_000);
    expect(cluster.node(away).texts).toContain('y');
  });

  it.each([
    [500, 0],
    [10_500, 1],
  ])(
    '(N=3, 1 learner) one that lacks %i slots takes %i snapshots, though others have all of the log',
    (slots, count) => {
      const cluster = new TestCluster({ learners: 1, options: { maxEntryCommands: 1 } });
      cluster.crash('l1');
      const leader = cluster.start();
      const write = (): void => {
        for (let sent = 0; sent < slots; sent += 500) {
          cluster.propose(leader.nodeId, ...Array.from({ length: 500 }, (_value, index) => `v${sent + index}`));
          cluster.settle();
        }
      };
      write();
      cluster.run(300);
      for (const id of cluster.voters) cluster.flushImage(id);
      cluster.holdSnapshots = true;
      cluster.restart('l1');
      cluster.run(300);
      // Write a second batch of entries while the snapshot transfer is held up. The snapshot lacks these entries, so
      // the restarted node must get them from the log.
      write();
      for (const id of cluster.voters) cluster.flushImage(id);
      cluster.holdSnapshots = false;
      cluster.run(2_000);
      expect(cluster.node('l1').texts).toHaveLength(leader.texts.length);
      expect(cluster.node('l1').count('snapshotsInstalled')).toBe(count);
    },
  );

  it.each([
    { has: 700, lacks: 600, entryBytes: 10_000, snapshots: 1 },
    { has: 0, lacks: 100, entryBytes: 60_000, snapshots: 1 },
    { has: 700, lacks: 100, entryBytes: 60_000, snapshots: 0 },
  ])('(N=3, 1 learner) one that has $has slots and lacks $lacks large ones takes $snapshots snapshots', (given) => {
    const options = { maxEntryCommands: 1, maxEntryBytes: 2 ** 18, maxTransferBytes: 2 ** 18 };
    const cluster = new TestCluster({ learners: 1, options });
    const leader = cluster.start();
    cluster.propose(leader.nodeId, ...Array.from({ length: given.has }, (_value, index) => `v${index}`));
    cluster.run(300);
    cluster.crash('l1');
    for (let sent = 0; sent < given.lacks; sent += 1) {
      cluster.propose(leader.nodeId, 'v'.repeat(given.entryBytes));
      cluster.settle();
    }
    cluster.run(300);
    for (const id of cluster.voters) cluster.flushImage(id);
    cluster.restart('l1');
    cluster.run(2_000);
    expect(cluster.node('l1').texts).toHaveLength(leader.texts.length);
    expect(cluster.node('l1').count('snapshotsInstalled')).toBe(given.snapshots);
    expect(cluster.node('l1').count('entriesFetched')).toBe(given.snapshots === 0 ? given.lacks : 0);
  });

  it('(N=3, 2 crashed, 2 learners) nothing is chosen without a quorum of voters', () => {
    const cluster = new TestCluster({ learners: 2 });
    const leader = cluster.start();
    cluster.run(300);
    for (const id of cluster.voters) if (id !== leader.nodeId) cluster.crash(id);
    cluster.propose(leader.nodeId, 'x');
    cluster.run(3_000);
    for (const { texts } of cluster.alive) expect(texts).not.toContain('x');
  });
});
