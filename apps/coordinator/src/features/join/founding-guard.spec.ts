import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client, ServiceDefinition } from '@grpc/grpc-js';
import { connect, createRpcServer, toRpcError } from '@synod/rpc';
import type { RpcSecurity, RpcServer, ServiceConstructor } from '@synod/rpc';
import { services } from '@synod/wire';
import { methodAt } from '../../api/access/permissions.js';
import { HttpBench } from '../../testing/http.spec-support.js';
import { foundingGuard } from './founding-guard.js';
import { refuseAll } from './refuse-all.js';

/** The methods that only the cluster's own processes may call. */
const INNER = [
  '/synod.v1.AgentService/Heartbeat',
  '/synod.v1.AgentService/PushLogs',
  '/synod.v1.AgentService/ReportGuardEnded',
  '/synod.v1.AgentService/Session',
  '/synod.v1.AgentService/SyncPods',
  '/synod.v1.BundleService/DownloadAttemptBundle',
  '/synod.v1.PaxosService/Exchange',
  '/synod.v1.PaxosService/FetchArchivedLog',
  '/synod.v1.PaxosService/FetchBackup',
  '/synod.v1.PaxosService/FetchHistory',
  '/synod.v1.PaxosService/FetchSnapshot',
  '/synod.v1.PaxosService/FetchWebhookRefusals',
  '/synod.v1.PaxosService/FindStoreProbe',
  '/synod.v1.PaxosService/Forward',
  '/synod.v1.PaxosService/Greet',
  '/synod.v1.PaxosService/JoinGroup',
  '/synod.v1.PaxosService/WatchArchivedLogs',
  '/synod.v1.RegistryService/DeregisterNode',
  '/synod.v1.RegistryService/RegisterNode',
  '/synod.v1.ValueService/DownloadAttemptValue',
  '/synod.v1.ValueService/UploadAttemptValue',
];

describe('every method of a coordinator', () => {
  const folder = mkdtempSync(join(tmpdir(), 'inner-services-'));
  const clusterKeyFile = join(folder, 'key');
  writeFileSync(clusterKeyFile, 'k'.repeat(32), { mode: 0o600 });
  const security = { insecure: false, clusterKeyFile };
  const plain = { insecure: false };
  let server: RpcServer | undefined;
  afterEach(() => server?.stop(0));
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  /** Calls every method, and returns the paths of the methods that fail with `reason`. */
  async function methodsFailingWith(reason: string, of: RpcSecurity, caller: RpcSecurity): Promise<string[]> {
    // Start a server with the access check under test (`foundingGuard`). Every call that passes this check then fails
    // with GROUP_NOT_FOUNDED, which tells it apart from a denied call.
    server = createRpcServer({ security: of, reflection: false, guard: foundingGuard(of) });
    refuseAll(server, () => 'there is no group', {});
    const address = await server.listen('127.0.0.1:0');
    const answers = (Object.values(services) as ServiceConstructor[]).map(async (service) => {
      const client = connect(service, address, caller);
      const methods = Object.values(service.service as ServiceDefinition);
      const reasons = await Promise.all(methods.map((method) => reasonOf(client, method)));
      client.close();
      return methods.filter((_, index) => reasons[index] === reason).map(({ path }) => path);
    });
    return (await Promise.all(answers)).flat().sort();
  }

  it('is open to any caller, except for the internal methods', async () => {
    expect(await methodsFailingWith('UNIDENTIFIED', security, plain)).toEqual(INNER);
  });

  it('is internal during founding exactly if its RPC entry says so', async () => {
    const bench = await HttpBench.start();
    const inner = Object.entries(bench.coordinator.rpcs).filter(([, { permission }]) => permission.inner);
    await bench.stop();
    expect(inner.map(([name]) => name).sort()).toEqual(INNER.map(methodAt).sort());
  });

  it('is open to callers with the cluster key, and to everyone if there is no key', async () => {
    const all = await methodsFailingWith('GROUP_NOT_FOUNDED', security, security);
    expect(all).toEqual(expect.arrayContaining([...INNER, '/synod.v1.JobService/SubmitJob']));
    await server?.stop(0);
    expect(await methodsFailingWith('GROUP_NOT_FOUNDED', plain, plain)).toEqual(all);
  });
});

/**
 * Calls a gRPC method that is expected to fail, and returns the error's reason code. Every method is called as a
 * bidirectional stream, which works because all gRPC call types look the same on the wire.
 */
function reasonOf(
  client: Client,
  { path, requestSerialize, responseDeserialize }: ServiceDefinition[string],
): Promise<string> {
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  return new Promise((resolve) => {
    call.on('error', (error) => resolve(toRpcError(error).reason));
    call.resume();
    call.end({});
  });
}
