import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@synod/certificates';
import { LocalCluster } from '../index.js';

const DAY_MS = 86_400_000;

describe('a cluster whose keys are mounted like a Kubernetes Secret', () => {
  const volume = mkdtempSync(join(tmpdir(), 'synod-mounted-'));
  const at = (name: string): string => join(volume, name);
  const tlsFlags = (id: string) => [
    '--tls-cert',
    at(`${id}.crt`),
    '--tls-key',
    at(`${id}.key`),
    '--tls-ca',
    at('ca.crt'),
  ];
  let cluster: LocalCluster;

  /** Lays files out as the kubelet does: each name links into `..data`, which links to the current version. */
  function mount(directory: string, files: Readonly<Record<string, string>>): void {
    mkdirSync(join(directory, '..version-1'), { recursive: true });
    symlinkSync('..version-1', join(directory, '..data'));
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(directory, '..data', name), text);
      chmodSync(join(directory, '..data', name), 0o440);
      symlinkSync(join('..data', name), join(directory, name));
    }
  }

  beforeAll(async () => {
    const authority = await createAuthority(DAY_MS);
    const request = { hosts: ['127.0.0.1'], validForMs: DAY_MS };
    const c1 = await issueCertificate(authority, { ...request, role: 'coordinator', name: 'c1' });
    const w1 = await issueCertificate(authority, { ...request, role: 'agent', name: 'w1' });
    mount(volume, {
      'ca.crt': authority.cert,
      'ca.key': authority.key,
      'c1.crt': c1.cert,
      'c1.key': c1.key,
      'w1.crt': w1.cert,
      'w1.key': w1.key,
      'cluster.key': 'k'.repeat(32),
    });
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 1,
      needsTokens: true,
      coordinatorArgs: ['--tls-ca-key', at('ca.key')],
      argsOf: (id) => [...tlsFlags(id), '--cluster-key-file', at('cluster.key')],
      security: { tlsCertFile: at('w1.crt'), tlsKeyFile: at('w1.key'), tlsCaFile: at('ca.crt') },
    });
  });

  afterAll(async () => {
    rmSync(volume, { recursive: true });
    await cluster.stop();
  });

  it('starts with files of mode 0440, and signs with the key of the authority', async () => {
    const invited = await cluster.cli(['cluster', 'invite', '--role', 'agent', ...tlsFlags('w1')]);
    const out = join(cluster.directory, 'joined');
    const joined = await cluster.cli(['tls', 'join', invited.stdout.trim(), '--name', 'w2', '--out', out]);

    expect(joined).toMatchObject({ status: 0 });
    expect(readFileSync(join(out, 'ca.pem'), 'utf8')).toBe(readFileSync(at('ca.crt'), 'utf8'));
  });

  it.each(['ca.key', 'cluster.key'])('refuses to start if everyone can read %s', async (name) => {
    await cluster.process('c1').end('SIGTERM');
    chmodSync(at(name), 0o444);
    await expect(cluster.startCoordinator('c1')).rejects.toThrow(/is open to other users \(mode 0444\)/);
    chmodSync(at(name), 0o440);
  });
});
