import { TestCluster } from './cluster.spec-support.js';
import type { TestNode } from './cluster.spec-support.js';
import type { NodeId } from './types.js';

/** Copies a node's disk like a virtual machine snapshot. Returns a function that restores the copy. */
function copyOf({ disk }: TestNode): () => void {
  const { promised, chosenThroughSlot, trimmedThroughSlot, image, flushes, heardFlushes } = disk;
  const accepted = [...disk.accepted];
  const peers = [...disk.peers];
  return () => {
    Object.assign(disk, { promised, chosenThroughSlot, trimmedThroughSlot, image, flushes, heardFlushes });
    disk.accepted.clear();
    for (const [slot, entry] of accepted) disk.accepted.set(slot, entry);
    disk.peers.clear();
    for (const [nodeId, storageId] of peers) disk.peers.set(nodeId, storageId);
  };
}

function started(size = 3): TestCluster {
  const cluster = new TestCluster({ size });
  cluster.start();
  cluster.run(200);
  return cluster;
}

/**
 * Proposes each value, and then lets the cluster run for a while. In that time, every node learns and stores each
 * peer's count of disk flushes. That count later reveals a disk that was replaced by an older copy.
 */
function write(cluster: TestCluster, ...values: string[]): void {
  for (const value of values) {
    cluster.propose(cluster.leader.nodeId, value);
    cluster.run(6_000);
  }
}

function followerOf(cluster: TestCluster): NodeId {
  return cluster.ids.find((id) => id !== cluster.leader.nodeId) ?? '';
}

describe('an older copy of a disk', () => {
  it('ends at its start, when a peer knows of later flushes', () => {
    const cluster = started();
    write(cluster, 'a');
    const follower = followerOf(cluster);
    const putBack = copyOf(cluster.node(follower));
    write(cluster, 'b');
    cluster.crash(follower);
    putBack();
    cluster.restart(follower);
    cluster.run(300);
    expect(cluster.node(follower).fatal).toBe('oldCopy');
    expect(cluster.findLeader()).toBeDefined();
  });

  it('neither promises nor accepts before a majority has answered', () => {
    const cluster = started();
    write(cluster, 'a');
    const { leader } = cluster;
    const follower = followerOf(cluster);
    const third = cluster.ids.find((id) => id !== follower && id !== leader.nodeId) ?? '';
    const putBack = copyOf(cluster.node(follower));
    write(cluster, 'b');
    for (const id of [follower, third]) cluster.crash(id);
    putBack();
    // The follower receives messages, but its own messages are lost.
    for (const id of cluster.ids) if (id !== follower) cluster.cutOneWay(follower, id);
    cluster.restart(follower);
    const before = cluster.node(follower).effects.length;
    cluster.propose(leader.nodeId, 'c');
    cluster.run(3_000);
    const said = cluster.node(follower).effects.slice(before);
    const kinds = said.map((effect) => (effect.type === 'send' ? effect.message.body.type : effect.type));
    expect(kinds).toContain('pollReply');
    expect(kinds.filter((kind) => ['promised', 'accepted', 'confirmed', 'prepare'].includes(kind))).toEqual([]);
    expect(cluster.node(follower).replica.promise).toBeUndefined();
    cluster.heal();
    cluster.run(1_000);
    expect(cluster.node(follower).fatal).toBe('oldCopy');
  });

  it('is found out though all members were stopped meanwhile', () => {
    const cluster = started();
    write(cluster, 'a');
    const follower = followerOf(cluster);
    const putBack = copyOf(cluster.node(follower));
    write(cluster, 'b', 'c', 'd');
    for (const id of cluster.ids) cluster.crash(id);
    putBack();
    for (const id of cluster.ids) cluster.restart(id);
    cluster.run(2_000);
    expect(cluster.node(follower).fatal).toBe('oldCopy');
    cluster.start();
    expect(cluster.leader.texts).toContain('d');
  });

  it('is not suspected where a node only restarts, again and again, alone or with all others', () => {
    const cluster = started();
    for (let round = 0; round < 5; round += 1) {
      write(cluster, `round ${round}`);
      for (const id of round % 2 === 0 ? [followerOf(cluster)] : cluster.ids) {
        cluster.crash(id);
        cluster.restart(id);
      }
      cluster.run(500);
      cluster.start();
    }
    expect([...cluster.nodes.values()].map(({ fatal }) => fatal)).toEqual([undefined, undefined, undefined]);
    expect(cluster.leader.texts).toContain('round 4');
  });

  it('of a group of one is started like any other: no peer can detect the old copy', () => {
    const cluster = started(1);
    write(cluster, 'a');
    cluster.crash('c1');
    cluster.restart('c1');
    cluster.start();
    expect(cluster.leader.texts).toContain('a');
  });
});
