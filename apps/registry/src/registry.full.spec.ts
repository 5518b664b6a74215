import { ConsulAgent, findConsul, SingleReplica } from '@synod/conformance';
import { createEmbeddedNodeStore, registryServiceHandlers } from '@synod/discovery';
import { createRpcServer } from '@synod/rpc';
import { services } from '@synod/wire';
import { bootstrap } from './bootstrap.js';
import { membersAre, modules, remoteStoreOf, security, worker } from './registry.spec-support.js';

const consul = findConsul();
if ('missing' in consul) {
  it.skip(`registry with Consul: skipped, because ${consul.missing}`, () => undefined);
} else {
  describe('registry with a real Consul', () => {
    it('merges Consul and the coordinators, and serves while Consul is unreachable', async () => {
      const agent = await ConsulAgent.start(consul.path);
      const store = createEmbeddedNodeStore(new SingleReplica().leader(), modules);
      const server = createRpcServer({ security, reflection: false });
      const closing = new AbortController();
      server.addService(services.RegistryService, registryServiceHandlers(store, closing.signal));
      const coordinators = await server.listen('127.0.0.1:0');
      const argv = ['--id', 'r1', '--listen', '127.0.0.1:0', '--coordinators', coordinators, '--consul', agent.url];
      const app = await bootstrap([...argv, '--log-level', 'silent'], {}, { fail: () => undefined });
      const client = remoteStoreOf([app]);
      try {
        await store.register(worker('in-coordinators', { ttlMs: 600_000 }));
        await client.register(worker('through-registry', { ttlMs: 600_000 }));
        await membersAre(client, ['in-coordinators', 'r1', 'through-registry']);
        const listed = await fetch(`${agent.url}/v1/catalog/service/synod-worker`);
        expect(await listed.json()).toMatchObject([
          {
            ServiceMeta: { nodeId: 'through-registry', incarnation: '1', capacity: '4', version: '0.1.0' },
            ServiceTags: ['zone=a'],
          },
        ]);
        await agent.kill();
        await client.register(worker('without-consul', { ttlMs: 600_000 }));
        await membersAre(client, ['in-coordinators', 'r1', 'through-registry', 'without-consul']);
      } finally {
        await client.close();
        await app.stop();
        closing.abort();
        await server.stop(0);
        await store.close();
        await agent.kill();
      }
    });
  });
}
