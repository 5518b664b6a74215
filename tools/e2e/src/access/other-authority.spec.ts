import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LocalCluster } from '../index.js';

const AUTHORITY = 'basicConstraints=critical,CA:true\nkeyUsage=keyCertSign';

describe('a cluster with certificates from an intermediate authority of openssl', () => {
  const folder = mkdtempSync(join(tmpdir(), 'synod-other-authority-'));
  const at = (name: string): string => join(folder, name);
  const openssl = (...args: string[]) => execFileSync('openssl', args, { cwd: folder, stdio: 'pipe' });
  const tlsFlags = (id: string) => [
    '--tls-cert',
    at(`${id}.crt`),
    '--tls-key',
    at(`${id}.key`),
    '--tls-ca',
    at('bundle.crt'),
  ];
  let cluster: LocalCluster;

  /** Writes `NAME.key` and `NAME.crt`. Without an issuer, the certificate signs itself. */
  function createCertificate(name: string, extensions: string, issuer?: string): void {
    openssl('ecparam', '-genkey', '-name', 'prime256v1', '-out', `${name}.key`);
    chmodSync(at(`${name}.key`), 0o600);
    openssl('req', '-new', '-key', `${name}.key`, '-subj', `/CN=${name}`, '-out', 'request');
    writeFileSync(at('extensions'), extensions);
    const signer =
      issuer === undefined
        ? ['-signkey', `${name}.key`]
        : ['-CA', `${issuer}.crt`, '-CAkey', `${issuer}.key`, '-CAcreateserial'];
    openssl('x509', '-req', '-in', 'request', '-days', '2', '-extfile', 'extensions', '-out', `${name}.crt`, ...signer);
  }

  function writeBundle(...names: string[]): void {
    writeFileSync(at('bundle.crt'), names.map((name) => readFileSync(at(`${name}.crt`), 'utf8')).join(''));
  }

  beforeAll(async () => {
    createCertificate('example-root', AUTHORITY);
    createCertificate('intermediate', AUTHORITY, 'example-root');
    createCertificate('c1', 'subjectAltName=URI:synod://coordinator/c1,IP:127.0.0.1', 'intermediate');
    createCertificate('w1', 'subjectAltName=URI:synod://agent/w1,IP:127.0.0.1', 'intermediate');
    writeBundle('intermediate', 'example-root');
    cluster = await LocalCluster.start({
      coordinators: 1,
      agents: 1,
      needsTokens: true,
      argsOf: tlsFlags,
      security: { tlsCertFile: at('w1.crt'), tlsKeyFile: at('w1.key'), tlsCaFile: at('bundle.crt') },
    });
  });

  afterAll(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true });
  });

  it('runs a job if the bundle has the root too', async () => {
    const run = await cluster.cli(['run', ...tlsFlags('w1'), '--', 'echo', 'hello']);
    expect(run).toMatchObject({ status: 0, stdout: 'hello\n' });
  });

  it('names the missing root in the CLI and in a coordinator if the bundle has only the intermediate', async () => {
    await cluster.process('c1').end('SIGTERM');
    writeBundle('intermediate');

    const status = await cluster.cli(['cluster', 'status', ...tlsFlags('w1')]);
    expect(status.status).not.toBe(0);
    expect(status.stderr).toContain('CN=example-root');
    await expect(cluster.startCoordinator('c1')).rejects.toThrow('CN=example-root');
  });
});
