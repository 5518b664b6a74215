import { ballot, HEALTHY, TestCluster } from './cluster.spec-support.js';
import { Solo } from './solo.spec-support.js';

/** Creates a node in a group of `size` whose peers report these clock offsets in the current round. */
function withOffsets(offsetsMs: readonly number[], size = 3): Solo {
  const solo = new Solo({ size });
  solo.tick();
  offsetsMs.forEach((offsetMs, index) => {
    const leader = { leader: ballot(1, 'c2'), ballot: ballot(1, 'c2'), happy: true };
    solo.reply(`c${index + 2}`, { ...leader, wallMs: 1_000_000 + offsetMs });
  });
  solo.tick(10);
  return solo;
}

describe('clock', () => {
  it.each([
    ['alone against two that agree', [2_000, 2_010], 3, 'clock'],
    ['behind two that differ, but not from the middle by much', [400, 2_000], 3, ''],
    ['in the middle of two', [-2_000, 2_000], 3, ''],
    ['ahead of both', [-2_000, -1_000], 3, 'clock'],
    ['one of two: nobody knows which is right, and somebody has to lead', [2_000], 3, ''],
    ['alone, of three that are heard of five', [3_000, 3_000], 5, 'clock'],
    ['one of two that are heard of five, no quorum', [3_000], 5, ''],
    ['within the bound', [500, 500], 3, ''],
    ['just outside', [501, 501], 3, 'clock'],
  ])('%s', (_, offsetsMs, size, reason) => {
    const solo = withOffsets(offsetsMs, size);
    expect(solo.status.unfitReason).toBe(reason);
    expect(solo.status.counters.clockUnfit).toBe(reason === '' ? 0 : 1);
  });

  it('is reported to peers, and forgotten some rounds after they fell silent', () => {
    const solo = withOffsets([2_000, 2_000]);
    solo.receive('c2', { type: 'poll', pollRound: 1 });
    expect(solo.sent('pollReply')[0]?.body).toMatchObject({ happy: false, unfitReason: 'clock' });
    solo.tick(1_001);
    expect(solo.status.unfitReason).toBe('');
  });

  it('is not judged by a reply that was a long time on its way, as after a pause', () => {
    const solo = new Solo({ options: { electionRoundMs: 5_000 } });
    solo.tick();
    solo.tick(3_000);
    for (const peer of solo.peers) solo.reply(peer, { wallMs: 1_000_000, happy: true });
    solo.tick(10);
    expect(solo.status.unfitReason).toBe('');
  });

  it('counts half of the way of the reply', () => {
    const solo = new Solo();
    solo.tick();
    solo.tick(90);
    // The peers' clocks are 490 ms behind, just within the limit, and their replies spend 45 ms in transit. If the node
    // didn't correct for the transit time, the clocks would seem 535 ms behind, which exceeds the limit.
    for (const peer of solo.peers) solo.reply(peer, { wallMs: 1_000_045 - 490, happy: true });
    solo.tick(1);
    expect(solo.status.unfitReason).toBe('');
  });

  it('(N=3) of a leader that jumps makes it give way; one that comes right may lead again', () => {
    const cluster = new TestCluster();
    const leader = cluster.start();
    cluster.run(300);
    leader.wallOffsetMs = 2_000;
    cluster.runUntil(() => cluster.findLeader() !== undefined && cluster.leader !== leader, 1_000);
    expect(leader.status).toMatchObject({ role: 'follower', unfitReason: 'clock', happy: false });
    leader.wallOffsetMs = 0;
    cluster.run(500);
    expect(leader.status.unfitReason).toBe('');
  });

  it('(N=3, 1 crashed) two whose clocks differ still elect a leader (P20)', () => {
    const cluster = new TestCluster();
    cluster.node('c1').wallOffsetMs = 60_000;
    cluster.crash('c3');
    expect(cluster.start().status.serving).toBe(true);
  });

  it('of a learner is ignored', () => {
    const solo = new Solo({ learners: ['l1', 'l2'] });
    solo.tick();
    for (const learner of ['l1', 'l2']) solo.reply(learner, { wallMs: 9_000_000 });
    solo.tick(10);
    expect(solo.status.unfitReason).toBe('');
  });
});

describe('a group in which no node is healthy', () => {
  const ill = (cluster: TestCluster, ...ids: readonly string[]): void => {
    for (const { nodeId } of cluster.nodes.values()) cluster.node(nodeId).healthy = !ids.includes(nodeId);
  };

  it('keeps its leader, or elects one', () => {
    const cluster = new TestCluster();
    ill(cluster, 'c1', 'c2', 'c3');
    const leader = cluster.start();
    for (let second = 0; second < 10; second += 1) {
      cluster.run(1_000);
      expect(cluster.findLeader()).toBe(leader);
    }
    expect(leader.status).toMatchObject({ unfitReason: 'disk', happy: true });
    expect(cluster.count('leaderships')).toBe(1);
  });

  it('is led by the first node that becomes healthy, and then by it alone', () => {
    const cluster = new TestCluster();
    ill(cluster, 'c1', 'c2', 'c3');
    const before = cluster.start();
    const [fitter = '', other = ''] = cluster.ids.filter((id) => id !== before.nodeId);
    ill(cluster, before.nodeId, other);
    cluster.runUntil(() => cluster.findLeader()?.nodeId === fitter, 2_000);
    cluster.run(5_000);
    expect(cluster.leader.nodeId).toBe(fitter);
    expect(cluster.count('leaderships')).toBe(2);
  });
});

describe('a slow leader', () => {
  const stalled = { happy: false, reason: 'eventLoop', isSlow: true, lagMs: 500 };
  const hung = { happy: false, reason: 'disk', isSlow: true, lagMs: 5_000 };

  it.each([
    ['gives way to a peer that is quick', stalled, { lagMs: 20 }, 'follower'],
    ['gives way to a healthy peer whose version reports no lag', stalled, {}, 'follower'],
    ['stays if its peers are only between two stalls', stalled, { lagMs: 450 }, 'leader'],
    ['stays if its peers have just stalled too', stalled, { unfitReason: 'eventLoop' }, 'leader'],
    ['gives way to a throttled peer if its own disk hangs', hung, { unfitReason: 'eventLoop', lagMs: 450 }, 'follower'],
    ['stays if the disks of its peers hang too', hung, { unfitReason: 'disk', lagMs: 4_000 }, 'leader'],
  ])('%s', (_, health, report, role) => {
    const solo = new Solo();
    solo.lead();
    for (const peer of solo.peers) solo.reply(peer, report);
    solo.tick(10, health);
    expect(solo.status.role).toBe(role);
  });

  it('hands over to a peer that is just as slow, and gives it more than the usual time', () => {
    const solo = new Solo();
    const own = solo.lead();
    const following = { ballot: own, leader: own, happy: true, chosenThroughSlot: solo.status.chosenThroughSlot };
    for (const peer of solo.peers) solo.reply(peer, { ...following, unfitReason: 'eventLoop', lagMs: 450 });
    solo.tick(10, stalled);
    solo.input({ type: 'transferLeadership', transferId: 1, to: 'c2' });
    expect(solo.sent('handOver')).toHaveLength(1);
    solo.tick(2_000, stalled);
    expect(solo.take('transferEnded')).toEqual([]);
  });

  it('is succeeded by the peer that it names, although that peer has just stalled', () => {
    const solo = new Solo();
    solo.accept('c2', ballot(1, 'c2'), 1, ['x']);
    solo.flush();
    solo.tick(10, stalled);
    solo.receive('c2', { type: 'handOver', ballot: ballot(1, 'c2') });
    expect(solo.status.role).toBe('candidate');
  });

  it.each([
    ['may be silent for a second if every member lags', 450, true],
    ['has only the usual time to reply if one member is quick', 0, false],
  ])('%s', (_, lagMs, isStillFollowed) => {
    const solo = new Solo();
    const following = { leader: ballot(1, 'c2'), ballot: ballot(1, 'c2'), happy: true };
    solo.tick();
    solo.reply('c2', { ...following, lagMs: 450 });
    for (let tick = 0; tick < 20; tick += 1) {
      solo.reply('c3', { ...following, lagMs });
      solo.tick(50, { ...HEALTHY, lagMs: 450 });
    }
    expect(solo.status.happy).toBe(isStillFollowed);
  });
});

describe('a full disk', () => {
  const full = { ...HEALTHY, mayWrite: false };
  const b3 = ballot(5, 'c3');

  it('leaves unanswered what would have to be written, and follows nobody for it', () => {
    const solo = new Solo();
    solo.tick(0, full);
    solo.receive('c3', { type: 'prepare', ballot: b3, fromSlot: 1 });
    solo.accept('c3', b3, 1, ['x']);
    expect(solo.take('persist')).toEqual([]);
    expect([...solo.sent('promised'), ...solo.sent('accepted'), ...solo.sent('nacked')]).toEqual([]);
    expect(solo.status).toMatchObject({
      leader: undefined,
      unfitReason: 'diskFull',
      counters: { diskFullRefusals: 2 },
    });
  });

  it('answers what needs no write: polls, refusals, confirmations, and what it holds already', () => {
    const solo = new Solo();
    solo.accept('c3', b3, 1, ['x']);
    solo.flush();
    solo.effects = [];
    solo.tick(0, full);
    solo.receive('c3', { type: 'poll', pollRound: 1 });
    solo.receive('c2', { type: 'prepare', ballot: ballot(1, 'c2'), fromSlot: 1 });
    solo.receive('c3', { type: 'confirm', ballot: b3, confirmRound: 1 });
    solo.receive('c3', { type: 'prepare', ballot: b3, fromSlot: 1 });
    solo.accept('c3', b3, 1, ['x']);
    const counts = (['pollReply', 'nacked', 'confirmed', 'promised', 'accepted'] as const).map(
      (type) => solo.sent(type).length,
    );
    expect(counts).toEqual([1, 1, 1, 1, 1]);
    expect(solo.take('persist')).toEqual([]);
  });

  it('applies what is chosen, and fetches nothing', () => {
    const solo = new Solo();
    solo.accept('c3', b3, 1, ['x']);
    solo.flush();
    solo.tick(0, full);
    solo.receive('c3', { type: 'chosen', ballot: b3, chosenThroughSlot: 3 });
    expect(solo.take('apply')).toHaveLength(1);
    expect(solo.sent('fetch')).toEqual([]);
    const fetched = { type: 'fetched' as const, ballot: b3, chosenThroughSlot: 3, trimmedThroughSlot: 0 };
    solo.receive('c2', { ...fetched, ballot: ballot(9, 'c2'), entries: [{ slot: 2, entry: { kind: 'noop' } }] });
    expect(solo.status).toMatchObject({ chosenThroughSlot: 1, promised: b3 });
  });

  it('makes a leader step down, and prevents a candidacy', () => {
    const solo = new Solo();
    solo.lead();
    solo.tick(10, full);
    expect(solo.status.role).toBe('follower');
    for (let i = 0; i < 10; i += 1) {
      solo.tick(150, full);
      for (const peer of solo.peers) solo.reply(peer);
    }
    expect(solo.status.role).toBe('follower');
    expect(solo.take('persist')).toEqual([]);
  });

  it('handles the poll of an unidentified peer, and writes its identity when there is room', () => {
    const solo = new Solo({ strangers: true });
    solo.tick(0, full);
    solo.receive('c2', { type: 'poll', pollRound: 1 });
    expect(solo.sent('pollReply')).toHaveLength(1);
    expect(solo.take('persist')).toEqual([]);
    solo.tick(10);
    solo.receive('c2', { type: 'poll', pollRound: 2 });
    expect(solo.take('persist')).toHaveLength(1);
  });

  it('(N=3) of one follower leaves the others serving, and it catches up when there is room', () => {
    const cluster = new TestCluster();
    const leader = cluster.start();
    const follower = cluster.ids.find((id) => id !== leader.nodeId) ?? '';
    cluster.node(follower).mayWrite = false;
    cluster.run(50);
    cluster.propose(leader.nodeId, 'x');
    cluster.run(500);
    expect(leader.texts).toContain('x');
    expect(cluster.node(follower).texts).not.toContain('x');
    cluster.node(follower).mayWrite = true;
    cluster.run(1_000);
    expect(cluster.node(follower).texts).toContain('x');
    expect(cluster.leader).toBe(leader);
  });
});
