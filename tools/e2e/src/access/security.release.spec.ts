import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { callUnary, connect, refreshTlsFiles } from '@synod/rpc';
import { services } from '@synod/wire';
import { appMain, LocalCluster, runToEnd, SteadyLoad, until } from '../index.js';

const SPEC = { exec: { command: 'true' } };
const IDS = ['c1', 'c2', 'c3'];

describe('cluster (3 coordinators) that learns who its processes are, under load', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-security-'));
  let cluster: LocalCluster | undefined;
  let load: SteadyLoad | undefined;
  afterEach(async () => {
    load?.abort();
    await cluster?.stop();
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  it('a cluster key comes to a running cluster without a pause; then nobody without it poses as a member', async () => {
    const running = (cluster = await LocalCluster.start({ coordinators: 3, agents: 1 }));
    const key = join(folder, 'cluster.key');
    writeFileSync(key, 'k'.repeat(32), { mode: 0o600 });
    load = new SteadyLoad({ addresses: running.addresses, clients: 1, intervalMs: 250, spec: SPEC });
    load.start();
    const restart = async (flags: readonly string[]): Promise<void> => {
      for (const id of IDS) {
        await running.process(id).end('SIGTERM');
        await running.startCoordinator(id, flags);
        await running.allHealthy();
      }
      await running.process('w1').end('SIGTERM');
      await running.startAgent('w1', flags);
    };
    const [address = ''] = running.addresses;
    const paxos = connect(services.PaxosService, address, { insecure: false });
    const greet = () => callUnary(paxos, 'greet', { nodeId: 'c9' });
    await restart(['--cluster-key-file', key, '--allow-unidentified']);
    await expect(greet()).resolves.toBeDefined();
    await restart(['--cluster-key-file', key]);
    await expect(greet()).rejects.toMatchObject({ status: 'UNAUTHENTICATED', reason: 'UNIDENTIFIED' });
    paxos.close();
    await load.stop();
    expect(load.failures).toEqual([]);
    await running.client.wait(load.jobIds.at(-1) ?? '');
  });

  it('certificates and their authority are replaced with no failed request', async () => {
    const files = (id: string, out = folder) => ({
      tlsCertFile: join(out, `${id}.pem`),
      tlsKeyFile: join(out, `${id}.key`),
      tlsCaFile: join(out, 'ca.pem'),
    });
    const tls = async (...words: string[]): Promise<void> => {
      expect(await runToEnd(process.execPath, [appMain('cli'), 'tls', ...words])).toMatchObject({ status: 0 });
    };
    const createAll = async (name: string): Promise<string> => {
      const ca = join(folder, `${name}-ca`);
      const out = join(folder, name);
      await tls('init', '--out', ca);
      const issue = ['issue', '--ca', ca, '--out', out];
      for (const id of IDS) await tls(...issue, '--role', 'coordinator', '--name', id, '--host', '127.0.0.1');
      await tls(...issue, '--role', 'agent', '--name', 'w1');
      await tls(...issue, '--role', 'client', '--name', 'ann');
      return out;
    };
    const first = await createAll('first');
    const second = await createAll('second');
    const inUse = join(folder, 'first');
    const security = files('ann', inUse);
    const running = (cluster = await LocalCluster.start({
      coordinators: 3,
      agents: 1,
      security,
      needsTokens: true,
      argsOf: (id) => {
        const { tlsCertFile, tlsKeyFile, tlsCaFile } = files(id, inUse);
        return ['--tls-cert', tlsCertFile, '--tls-key', tlsKeyFile, '--tls-ca', tlsCaFile];
      },
    }));
    load = new SteadyLoad({
      addresses: running.addresses,
      clients: 1,
      intervalMs: 250,
      spec: SPEC,
      security,
      token: running.token,
    });
    load.start();
    const expiry = () =>
      until('every member to report its certificate', async () => {
        const times = (await running.status()).members.map((it) => it.certificateExpiresAtMs);
        return times.every((it) => it !== undefined) ? times : undefined;
      });
    const before = await expiry();
    expect(before.every((it) => it > Date.now())).toBe(true);
    /** Makes all processes reload their TLS files now. */
    const read = () => {
      for (const pid of running.pids().values()) process.kill(pid, 'SIGHUP');
      refreshTlsFiles();
    };
    // Rotate in three steps: trust both certificate authorities, switch to certificates of the new one, then stop
    // trusting the old one.
    const both = readFileSync(join(first, 'ca.pem'), 'utf8') + readFileSync(join(second, 'ca.pem'), 'utf8');
    writeFileSync(join(inUse, 'ca.pem'), both);
    read();
    await until('the files to be read', async () => logsContain(running, 'new TLS files are in use', 1) || undefined);
    for (const id of [...IDS, 'w1', 'ann']) {
      for (const ending of ['key', 'pem'])
        copyFileSync(join(second, `${id}.${ending}`), join(inUse, `${id}.${ending}`));
    }
    read();
    await until('new certificates', async () => {
      const now = await expiry();
      return now.every((it, index) => it !== before[index]) || undefined;
    });
    await until(
      'the agent to read its files too',
      () => logsContain(running, 'new TLS files are in use', 2) || undefined,
    );
    copyFileSync(join(second, 'ca.pem'), join(inUse, 'ca.pem'));
    read();
    // Restart c1, so that all its connections with other members, the agent and clients are opened with the new
    // certificates.
    await running.process('c1').end('SIGTERM');
    await running.startCoordinator('c1');
    await running.allHealthy();
    await load.stop();
    expect(load.failures).toEqual([]);
    await running.client.wait(load.jobIds.at(-1) ?? '');
  });
});

function logsContain(cluster: LocalCluster, text: string, times: number): boolean {
  return [...cluster.processes.values()].every(({ stderr }) => stderr.split(text).length > times);
}
