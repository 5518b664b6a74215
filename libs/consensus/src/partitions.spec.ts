import { TestCluster } from './cluster.spec-support.js';
import type { TestNode } from './cluster.spec-support.js';
import { TEST_OPTIONS } from './options.spec-support.js';
import type { NodeId } from './types.js';

/**
 * The most time that the cluster may take to recover from a network partition: four election rounds. This file tests
 * partial partitions, in which only some links are cut. They come from the OmniPaxos paper (EuroSys 2023, section 2 and
 * figure 1), which shows that they stall other protocols.
 */
const LIMIT_MS = 4 * TEST_OPTIONS.electionRoundMs;

function settled(size: number): { cluster: TestCluster; leader: TestNode; others: NodeId[] } {
  const cluster = new TestCluster({ size });
  cluster.start();
  cluster.propose(cluster.leader.nodeId, 'before');
  cluster.run(300);
  const { leader } = cluster;
  return { cluster, leader, others: cluster.ids.filter((id) => id !== leader.nodeId) };
}

function onlyHub(cluster: TestCluster, hub: NodeId): void {
  for (const left of cluster.ids) {
    for (const right of cluster.ids) if (left < right && left !== hub && right !== hub) cluster.cutLink(left, right);
  }
}

/**
 * Measures the time until a new command is applied. The command is proposed to every node that believes it is a working
 * leader.
 */
function recoveryMs(cluster: TestCluster): number {
  const startedMs = cluster.nowMs;
  const answered = (): boolean => cluster.alive.some(({ texts }) => texts.some((value) => value.includes('after')));
  while (!answered()) {
    if (cluster.nowMs - startedMs > 10 * LIMIT_MS) throw new Error('no recovery');
    for (const node of cluster.alive) if (node.status.serving) cluster.propose(node.nodeId, `after ${cluster.nowMs}`);
    cluster.run(10);
  }
  return cluster.nowMs - startedMs;
}

/**
 * The indexes of the four followers. Each test cuts links so that only one follower (the hub) can reach all other
 * nodes, and is repeated with each follower as the hub. The choice matters, because the length of a node's election
 * rounds depends on its id.
 */
const followers = [0, 1, 2, 3];

describe('partial partitions', () => {
  it.each(followers)('quorum loss (N=5, hub %i): a new command is chosen within four rounds', (index) => {
    const { cluster, others } = settled(5);
    onlyHub(cluster, others[index] ?? '');
    expect(recoveryMs(cluster)).toBeLessThanOrEqual(LIMIT_MS);
  });

  it.each(followers)('constrained election (N=5, hub %i, its log behind): within four rounds', (index) => {
    const { cluster, leader, others } = settled(5);
    const hub = others[index] ?? '';
    cluster.isolate(hub);
    for (let i = 0; i < 5; i += 1) {
      cluster.propose(leader.nodeId, `missed ${i}`);
      cluster.run(10);
    }
    cluster.heal();
    onlyHub(cluster, hub);
    cluster.cutLink(hub, leader.nodeId);
    expect(recoveryMs(cluster)).toBeLessThanOrEqual(LIMIT_MS);
    expect(cluster.node(hub).texts.filter((value) => value.startsWith('missed'))).toHaveLength(5);
  });

  it.each([0, 1])('chained (N=3, middle %i): nothing stops, and nobody is deposed', (index) => {
    const { cluster, leader, others } = settled(3);
    const end = others[1 - index] ?? '';
    const before = cluster.count('elections');
    cluster.cutLink(leader.nodeId, end);
    expect(recoveryMs(cluster)).toBeLessThanOrEqual(20);
    cluster.run(5_000);
    expect(cluster.count('elections')).toBe(before);
  });

  it.each([3, 5])('one-way links (N=%i): whichever is cut, a command is chosen within four rounds', (size) => {
    const { cluster } = settled(size);
    for (const from of cluster.ids) {
      for (const to of cluster.ids) {
        if (from === to) continue;
        cluster.cutOneWay(from, to);
        expect(recoveryMs(cluster)).toBeLessThanOrEqual(LIMIT_MS);
        cluster.heal();
        cluster.run(300);
      }
    }
  });

  it.each(['to', 'from'])('a leader cut off one way, %s everybody, is replaced within four rounds', (direction) => {
    const { cluster, leader, others } = settled(3);
    for (const other of others) {
      if (direction === 'to') cluster.cutOneWay(other, leader.nodeId);
      else cluster.cutOneWay(leader.nodeId, other);
    }
    const startedMs = cluster.nowMs;
    cluster.runUntil(() => others.some((id) => cluster.node(id).status.serving), 5_000);
    expect(cluster.nowMs - startedMs).toBeLessThanOrEqual(LIMIT_MS);
  });

  // A node restarts after its peers have deleted log entries that it lacks, and then the leader dies. If the leader
  // dies soon enough, the restarted node doesn't know yet that it can't catch up from the log, and it runs for leader.
  // It must withdraw as soon as the peers' replies show that those entries are gone.
  it.each([0, 100, 200, 300])(
    '(N=3) a member back for %d ms that lacks the log leaves the field: a leader is there in time (P18)',
    (knownForMs) => {
      const { cluster, leader, others } = settled(3);
      const [away = '', other = ''] = others;
      cluster.crash(away);
      for (let i = 0; i < 5; i += 1) {
        cluster.propose(leader.nodeId, `v${i}`);
        cluster.run(20);
      }
      cluster.trimAll(leader.nodeId, other);
      cluster.holdSnapshots = true;
      cluster.restart(away);
      cluster.run(knownForMs);
      cluster.kill(leader.nodeId);
      const startedMs = cluster.nowMs;
      cluster.runUntil(() => cluster.node(other).status.serving, 5_000);
      expect(cluster.nowMs - startedMs).toBeLessThanOrEqual(2 * LIMIT_MS);
    },
  );
});
