import { ClientPool } from '@synod/rpc';
import type { CallContext, UnaryHandler } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireGetClusterStatusResponseInput } from '@synod/wire';
import { ballot } from '../../testing/basics.spec-support.js';
import { clusterRpcs } from './cluster-rpcs.js';
import type { ClusterRpcModules } from './cluster-rpcs.js';
import type { OwnStatus } from '../../kernel/member-status.js';

const NOW_MS = 9_000;

describe('the status of a cluster of three, two of which do not answer', () => {
  const pool = new ClientPool(services.ClusterService, { insecure: true });
  afterAll(() => {
    pool.close();
  });

  /**
   * Returns the leader that the coordinator c1 names in its status. `heardAtMs` is when c1 last received a message from
   * its two peers.
   */
  async function leaderOf(own: Partial<OwnStatus>, heardAtMs: number): Promise<string | undefined> {
    const peers = ['c2', 'c3'].map((id) => ({ id, address: '127.0.0.1:1' }));
    const replica = { peers: peers.map(({ id }) => ({ nodeId: id, learner: false, heardAtMs })), unfitReason: '' };
    const { getClusterStatus } = clusterRpcs({
      coordinatorId: 'c1',
      clusterId: 'k',
      address: '127.0.0.1:2',
      incarnation: 1,
      version: 'test',
      peers: () => peers,
      learners: () => [],
      own: () =>
        ({
          ballot: ballot(1),
          disk: 'ok',
          stores: [],
          degraded: [],
          backup: null,
          nowMs: NOW_MS,
          replica,
          ...own,
        }) as unknown as OwnStatus,
      client: () => pool.get('127.0.0.1:1'),
      backlog: () => ({ jobs: 0, maxJobs: 1, usedBytes: 0 }),
      history: { horizon: () => undefined },
      view: {
        counts: () => ({}),
        childCounts: () => ({}),
        values: { store: () => undefined },
        idempotencyKeys: { drops: () => [], pools: () => [], reservations: () => ({ keys: 0, maxKeys: 1 }) },
        workers: () => [],
      },
      clock: { wallMs: () => 0 },
    } as unknown as ClusterRpcModules);
    const { handle } = getClusterStatus.handler as UnaryHandler<object, WireGetClusterStatusResponseInput>;
    return (await handle({}, {} as CallContext)).leaderId;
  }

  it.each([
    ['nobody, when it follows one of them', { role: 'follower', leader: 'c2' }, 0, ''],
    ['nobody, when it leads without a majority', { role: 'leader', leader: 'c1' }, 0, ''],
    ['itself, when it leads and receives their Paxos messages', { role: 'leader', leader: 'c1' }, NOW_MS - 100, 'c1'],
  ] as const)('names as the leader %s', async (_what, own, heardAtMs, leader) => {
    expect(await leaderOf(own, heardAtMs)).toBe(leader);
  });
});
