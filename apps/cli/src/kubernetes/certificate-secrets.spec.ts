import { X509Certificate } from 'node:crypto';
import { renewCertificateSecrets } from './certificate-secrets.js';
import { secretsOfOwnNamespace } from './secret-store.js';
import type { SecretFiles } from './secret-store.js';

describe('the certificates of a cluster in Kubernetes Secrets', () => {
  const secrets = new Map<string, SecretFiles>();
  const store = {
    read: (name: string) => Promise.resolve(secrets.get(name)),
    write: (name: string, files: SecretFiles) => Promise.resolve(void secrets.set(name, files)),
  };
  const renew = () => renewCertificateSecrets(store, { prefix: 'p', hosts: ['*.p.svc'], validForMs: 3_600_000 });
  const certificate = (name: string) => new X509Certificate(secrets.get(name)?.['tls.crt'] ?? '');

  beforeEach(async () => {
    secrets.clear();
    await renew();
  });

  it.each([
    ['p-coordinator-tls', 'URI:synod://coordinator/p-coordinator-*, DNS:*.p.svc, DNS:localhost'],
    ['p-agent-tls', 'URI:synod://agent/p-agent-*'],
    ['p-client-tls', 'URI:synod://client/p-client'],
  ])('%s states its role, and is signed by the authority', (name, names) => {
    expect(certificate(name).subjectAltName).toContain(names);
    expect(certificate(name).verify(certificate('p-ca').publicKey)).toBe(true);
    expect(secrets.get(name)?.['ca.crt']).toBe(secrets.get('p-ca')?.['tls.crt']);
  });

  it('are renewed under the same authority', async () => {
    const before = new Map(secrets);
    for (const name of await renew()) expect(secrets.get(name)?.['tls.crt']).not.toBe(before.get(name)?.['tls.crt']);
    expect(secrets.get('p-ca')).toBe(before.get('p-ca'));
  });

  it('trust the bundle in the authority’s ca.crt, if it has one', async () => {
    secrets.set('p-ca', { ...secrets.get('p-ca'), 'ca.crt': 'old and new' });
    await renew();
    expect(secrets.get('p-agent-tls')?.['ca.crt']).toBe('old and new');
  });

  it.each([
    ['lost', 'fileExists', () => secrets.delete('p-ca')],
    ['damaged', 'fileMalformed', () => secrets.set('p-ca', { 'tls.crt': 'x', 'tls.key': 'y' })],
  ])('stay as they are if the authority is %s', async (_, code, harm) => {
    harm();
    const before = new Map(secrets);
    await expect(renew()).rejects.toMatchObject({ code });
    expect(secrets).toEqual(before);
  });

  it('can be reached only from a pod', async () => {
    await expect(secretsOfOwnNamespace({})).rejects.toMatchObject({ code: 'kubernetesFailed' });
  });
});
