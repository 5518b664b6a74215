import { createEmbeddedNodeStore, createRemoteNodeStore, registryServiceHandlers } from '@synod/discovery';
import type { DiscoveryModules } from '@synod/discovery';
import { silentLogger, systemClock, systemRandom, systemTimers } from '@synod/observability';
import { createRpcServer } from '@synod/rpc';
import { STEPPED_TIME } from '@synod/testkit';
import { services } from '@synod/wire';
import { nodeStoreConformance } from './node-store-conformance.js';
import { SingleReplica } from './single-replica.js';

jest.useFakeTimers(STEPPED_TIME);

const modules: DiscoveryModules = {
  clock: systemClock,
  timers: systemTimers,
  random: systemRandom,
  logger: silentLogger,
};

nodeStoreConformance('embedded', async () => {
  const replica = new SingleReplica();
  const leader = createEmbeddedNodeStore(replica.leader(), modules);
  return {
    open: () => createEmbeddedNodeStore(replica.follower(leader.heard), modules),
    outage: async () => replica.setDown(true),
    recover: async () => replica.setDown(false),
    forget: () => replica.forget(),
    dispose: () => leader.close(),
  };
});

nodeStoreConformance('remote', async () => {
  const replica = new SingleReplica();
  const leader = createEmbeddedNodeStore(replica.leader(), modules);
  const security = { insecure: false };
  const serve = async (at: string) => {
    const closing = new AbortController();
    const server = createRpcServer({ security, reflection: false });
    server.addService(services.RegistryService, registryServiceHandlers(leader, closing.signal));
    const address = await server.listen(at);
    const stop = (): Promise<void> => {
      closing.abort();
      return server.stop(0);
    };
    return { stop, address };
  };
  let served = await serve('127.0.0.1:0');
  return {
    open: () => createRemoteNodeStore({ addresses: [served.address], security }, modules),
    outage: () => served.stop(),
    recover: async () => void (served = await serve(served.address)),
    forget: () => replica.forget(),
    dispose: async () => {
      await served.stop();
      await leader.close();
    },
  };
});
