import { createConsulNodeStore, createZooKeeperNodeStore } from '@synod/discovery';
import type { DiscoveryModules, NodeStore } from '@synod/discovery';
import type { NodeRecord } from '@synod/jobs';
import { silentLogger, systemClock, systemRandom, systemTimers } from '@synod/observability';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { ConsulAgent, findConsul } from './consul-agent.js';
import { nodeStoreConformance } from './node-store-conformance.js';
import { findServer, RealServer, zooKeeperKind } from './real-server.js';
import { until, untilHealth } from './until.js';

// Some tests wait in real time until a registration's TTL or a request's timeout expires, so both values should be
// short. They must still be long enough that a test machine that stalls for several seconds doesn't trigger them.
const TTL_MS = 10_000;
const REQUEST_TIMEOUT_MS = 8_000;

const modules: DiscoveryModules = {
  clock: systemClock,
  timers: systemTimers,
  random: systemRandom,
  logger: silentLogger,
};

const consul = findConsul();
if ('missing' in consul) {
  test.skip(`node store (consul): skipped, because ${consul.missing}`, () => undefined);
} else {
  let agent: Promise<ConsulAgent> | undefined;
  let environments = 0;
  afterAll(async () => (await agent)?.kill());
  nodeStoreConformance('consul', async () => {
    const running = await (agent ??= ConsulAgent.start(consul.path));
    environments += 1;
    const prefix = `synod-${environments}`;
    return {
      ttlMs: TTL_MS,
      open: () =>
        createConsulNodeStore(
          { url: running.url, prefix, requestTimeoutMs: REQUEST_TIMEOUT_MS, waitMs: 1_000 },
          modules,
        ),
      outage: () => running.freeze(),
      recover: async () => running.thaw(),
      forget: async () => {
        await running.kill();
        await running.start();
      },
      dispose: async () => running.thaw(),
    };
  });
}

const zooKeeper = findServer('zookeeper');
if ('missing' in zooKeeper) {
  test.skip(`node store (zookeeper): skipped, because ${zooKeeper.missing}`, () => undefined);
} else {
  let server: Promise<RealServer> | undefined;
  let environments = 0;
  afterAll(async () => (await server)?.dispose());
  nodeStoreConformance('zookeeper', async () => {
    const running = await (server ??= RealServer.start(zooKeeperKind()));
    environments += 1;
    const servers = [{ host: '127.0.0.1', port: running.port }];
    const chroot = `/tests/${String(environments)}`;
    return {
      ttlMs: TTL_MS,
      open: () =>
        createZooKeeperNodeStore(
          { servers, chroot, sessionTimeoutMs: TTL_MS, requestTimeoutMs: REQUEST_TIMEOUT_MS },
          modules,
        ),
      outage: () => running.freeze(),
      recover: async () => running.thaw(),
      forget: async () => {
        await running.wipe();
        await running.start();
      },
      dispose: async () => running.thaw(),
    };
  });

  describe('node store (zookeeper) with a user', () => {
    const stores: NodeStore[] = [];
    afterEach(() => Promise.all(stores.splice(0).map((store) => store.close())));
    const open = async (chroot: string, scheme?: 'digest' | 'sasl', password = 'secret'): Promise<NodeStore> => {
      const { port } = await (server ??= RealServer.start(zooKeeperKind()));
      const auth = scheme === undefined ? undefined : { scheme, username: 'synod', password };
      const servers = [{ host: '127.0.0.1', port }];
      // With a wrong password, requests fail only by timing out, so use the shorter timeout.
      const requestTimeoutMs = password === 'secret' ? HANG_LIMIT_MS : REQUEST_TIMEOUT_MS;
      const store = createZooKeeperNodeStore({ servers, chroot, auth, requestTimeoutMs }, modules);
      stores.push(store);
      return store;
    };
    const node: NodeRecord = {
      nodeId: 'w/1',
      kind: 'worker',
      address: '',
      incarnation: 1,
      labels: {},
      capacity: 1,
      version: '',
      ttlMs: HANG_LIMIT_MS,
    };
    const seenBy = (store: NodeStore) =>
      until(
        'the node',
        (listener: (nodes: readonly NodeRecord[]) => void) => store.watch('worker', listener),
        (nodes) => nodes.length === 1,
      );

    test.each(['digest', 'sasl'] as const)(
      '%s: others can read what it created, and can not change it',
      async (scheme) => {
        await (await open(`/${scheme}`, scheme)).register(node);
        expect(await seenBy(await open(`/${scheme}`))).toEqual([node]);
        const stranger = await open(`/${scheme}`);
        await expect(stranger.deregister('w/1')).rejects.toMatchObject({ code: 'storeUnavailable' });
        await (await open(`/${scheme}`, scheme)).deregister('w/1');
      },
    );

    test('a wrong SASL password is reported', async () => {
      const refused = await open('/', 'sasl', 'wrong');
      await expect(refused.register(node)).rejects.toMatchObject({ code: 'storeUnavailable' });
      await untilHealth(
        refused,
        'the reason names the flag',
        (health) => !health.healthy && health.reason.includes('--zookeeper-auth'),
      );
    });
  });
}
