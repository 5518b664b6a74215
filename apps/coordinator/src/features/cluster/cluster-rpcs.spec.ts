import { connectivityState } from '@grpc/grpc-js';
import { ClientPool } from '@synod/rpc';
import type { CallContext, UnaryHandler } from '@synod/rpc';
import { services } from '@synod/wire';
import type { WireGetClusterStatusResponseInput } from '@synod/wire';
import { ballot } from '../../testing/basics.spec-support.js';
import { clusterRpcs } from './cluster-rpcs.js';
import type { ClusterRpcModules } from './cluster-rpcs.js';
import type { OwnStatus } from '../../kernel/member-status.js';

const NOW_MS = 9_000;

/** Returns the status that the coordinator c1 reports. `heardAtMs` is when c1 last received a message from its two peers. */
async function statusOf(
  own: Partial<OwnStatus>,
  heardAtMs: number,
  client: (peer: string) => unknown,
): Promise<WireGetClusterStatusResponseInput> {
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
    client,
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
  return handle({}, {} as CallContext);
}

describe('the status of a cluster of three, two of which do not answer', () => {
  const pool = new ClientPool(services.ClusterService, { insecure: true });
  afterAll(() => {
    pool.close();
  });

  it.each([
    ['nobody, when it follows one of them', { role: 'follower', leader: 'c2' }, 0, ''],
    ['nobody, when it leads without a majority', { role: 'leader', leader: 'c1' }, 0, ''],
    ['itself, when it leads and receives their Paxos messages', { role: 'leader', leader: 'c1' }, NOW_MS - 100, 'c1'],
  ] as const)('names as the leader %s', async (_what, own, heardAtMs, leader) => {
    const status = await statusOf(own, heardAtMs, () => pool.get('127.0.0.1:1'));
    expect(status.leaderId).toBe(leader);
  });
});

it("a member whose version can't reach the cluster's feature level counts as missing, though it reports no problem", async () => {
  const versions: Record<string, object> = {
    c2: { version: '0.9.0', maxFeatureLevel: 19 },
    c3: { version: '0.1.0', maxFeatureLevel: 3 },
  };
  const client = (id: string) => ({
    getChannel: () => ({ getConnectivityState: () => connectivityState.READY }),
    getMemberStatus: (
      _request: unknown,
      _metadata: unknown,
      _options: unknown,
      answer: (error: null, status: object) => void,
    ) => {
      const member = { id, role: 'MEMBER_ROLE_FOLLOWER', problem: '', ...versions[id] };
      queueMicrotask(() => answer(null, { clusterId: 'k', member, backup: null }));
    },
  });
  const { members, verdict } = await statusOf({ role: 'leader', leader: 'c1', featureLevel: 18 }, NOW_MS, client);
  expect(members?.map(({ problem }) => problem)).toEqual(['', '', 'runs 0.1.0: upgrade it']);
  expect(verdict).toContain('no other coordinator may fail');
});
