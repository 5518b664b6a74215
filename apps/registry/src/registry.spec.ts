import { SingleReplica } from '@synod/conformance';
import { createEmbeddedNodeStore, registryServiceHandlers } from '@synod/discovery';
import type { NodeStore } from '@synod/discovery';
import type { RunningApp } from '@synod/observability';
import { callUnary, connect, createRpcServer } from '@synod/rpc';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { services } from '@synod/wire';
import { bootstrap } from './bootstrap.js';
import { membersAre, modules, remoteStoreOf, security, worker } from './registry.spec-support.js';

const PATIENT = { deadlineMs: HANG_LIMIT_MS, connectTimeoutMs: HANG_LIMIT_MS };

describe('registry', () => {
  const ends: (() => Promise<unknown>)[] = [];
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  /** Starts a stand-in for a coordinator, which serves only its embedded node store. */
  async function coordinator(listen = '127.0.0.1:0'): Promise<string> {
    const store = createEmbeddedNodeStore(new SingleReplica().leader(), modules);
    const server = createRpcServer({ security, reflection: false });
    const closing = new AbortController();
    server.addService(services.RegistryService, registryServiceHandlers(store, closing.signal));
    const address = await server.listen(listen);
    ends.push(async () => {
      closing.abort();
      await server.stop(0);
      await store.close();
    });
    return address;
  }
  async function registry(
    args: readonly string[],
    fail: (error: unknown) => void = () => undefined,
  ): Promise<RunningApp> {
    const ttl = args.includes('--ttl') ? [] : ['--ttl', '1m'];
    const argv = ['--listen', '127.0.0.1:0', '--log-level', 'silent', ...ttl, ...args];
    const app = await bootstrap(argv, {}, { fail });
    ends.push(() => app.stop());
    return app;
  }
  function clientOf(...apps: readonly RunningApp[]): NodeStore {
    const store = remoteStoreOf(apps);
    ends.push(() => store.close());
    return store;
  }
  function listAt(app: RunningApp) {
    const client = connect(services.RegistryService, app.address ?? '', security);
    return callUnary(client, 'listNodes', {}, PATIENT).finally(() => client.close());
  }

  it('streams the coordinators’ nodes, registers workers there, and several stand side by side', async () => {
    const coordinators = ['--coordinators', await coordinator()];
    const first = await registry(['--id', 'r1', ...coordinators]);
    const second = await registry(['--id', 'r2', ...coordinators]);
    const atFirst = clientOf(first);
    const atSecond = clientOf(second);
    await atFirst.register(worker('w1'));
    await membersAre(atSecond, ['r1', 'r2', 'w1']);
    expect(atSecond.nodes('worker')).toMatchObject([{ nodeId: 'w1', labels: { zone: 'a' }, capacity: 4 }]);
    await first.stop();
    // The stopped registry deregistered itself. Nothing renews the worker's registration, so it expires.
    await membersAre(atSecond, ['r2']);
  });

  it('a client of several registries goes on at another one when its own stops', async () => {
    const coordinators = ['--coordinators', await coordinator()];
    const first = await registry(['--id', 'r1', ...coordinators]);
    const second = await registry(['--id', 'r2', ...coordinators]);
    const store = clientOf(first, second);
    await store.register(worker('w1', { ttlMs: 3_000 }));
    await membersAre(store, ['r1', 'r2', 'w1']);
    await first.stop();
    await membersAre(store, ['r2', 'w1']);
    await second.stop();
  });

  it('serves while its coordinators are unreachable, reports that, and recovers when they return', async () => {
    const probe = createRpcServer({ security, reflection: false });
    const later = await probe.listen('127.0.0.1:0');
    await probe.stop(0);
    const app = await registry(['--id', 'r1', '--coordinators', later]);
    await expect(listAt(app)).rejects.toMatchObject({ code: 'UNAVAILABLE' });
    await coordinator(later);
    await membersAre(clientOf(app), ['r1']);
    await expect(listAt(app)).resolves.toMatchObject({ nodes: [{ nodeId: 'r1', kind: 'NODE_KIND_REGISTRY' }] });
  });

  it('a second registry with the same id takes over, and the older registry stops', async () => {
    // The older registry process learns of the newer one when it next renews its registration. A short TTL speeds that
    // up.
    const coordinators = ['--id', 'r1', '--ttl', '1s', '--coordinators', await coordinator()];
    const failed = new Promise((resolve) => {
      void registry(coordinators, resolve).then(async (older) => {
        await membersAre(clientOf(older), ['r1']);
        await registry(coordinators);
      });
    });
    expect(await failed).toMatchObject({ code: 'incarnationOutdated' });
  });

  it('refuses malformed nodes with the fields that are wrong', async () => {
    const app = await registry(['--coordinators', await coordinator()]);
    const client = connect(services.RegistryService, app.address ?? '', security);
    ends.push(async () => client.close());
    const refused = (request: object) => expect(callUnary(client, 'registerNode', request, PATIENT)).rejects;
    await refused({}).toMatchObject({ code: 'INVALID_ARGUMENT' });
    await refused({ node: { nodeId: 'w1', kind: 'NODE_KIND_WORKER' }, ttlMs: 5 }).toMatchObject({
      facts: { violations: [{ field: 'ttl_ms' }] },
    });
    await refused({ node: { nodeId: 'c1', kind: 'NODE_KIND_COORDINATOR' } }).toMatchObject({
      facts: { violations: [{ field: 'node.address' }] },
    });
    await expect(callUnary(client, 'deregisterNode', {}, PATIENT)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  });

  it.each([
    [['--node-store', 'redis'], 'invalidValue'],
    [['--listen', '0.0.0.0:7400', '--insecure'], 'invalidCombination'],
    [['--listen', '192.0.2.1:7400'], 'insecureAddress'],
  ])('%j is refused: %s', async (argv, code) => {
    await expect(bootstrap([...argv, '--log-level', 'silent'], {}, { fail: () => undefined })).rejects.toMatchObject({
      code,
    });
  });
});
