import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { issueCertificate } from '@synod/certificates';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { callUnary, unary } from './index.js';
import type { RpcSecurity } from './index.js';
import { Bench, hasOpenssl, withCode, withFacts } from './rpc.spec-support.js';
import { channelCredentials, httpsCredentials, serverCredentials } from './security.js';

jest.setTimeout(HANG_LIMIT_MS);

const AUTHORITY = 'basicConstraints=critical,CA:true\nkeyUsage=keyCertSign';
const COORDINATOR = 'subjectAltName=URI:synod://coordinator/c1,IP:127.0.0.1';

(hasOpenssl ? describe : describe.skip)('authorities created with openssl', () => {
  const bench = new Bench();
  let folder: string;
  let root: string;
  let expiredRoot: string;
  let otherRoot: string;
  let intermediate: string;
  let expiredIntermediate: string;
  let leaf: string;

  const openssl = (...args: string[]) => execFileSync('openssl', args, { cwd: folder, stdio: 'pipe' }).toString();
  const keyOf = (name: string) => readFileSync(join(folder, `${name}.key`), 'utf8');

  function fileWith(...texts: string[]): string {
    const path = join(folder, randomUUID());
    writeFileSync(path, texts.join(''));
    return path;
  }

  function createKey(name: string): void {
    openssl('ecparam', '-genkey', '-name', 'prime256v1', '-out', `${name}.key`);
    openssl('req', '-new', '-key', `${name}.key`, '-subj', `/O=Example/CN=${name}`, '-out', `${name}.csr`);
  }

  /** Signs the key of `name`. With -1 days, the certificate has already expired. */
  function sign(name: string, extensions: string, days: number, issuer?: { name: string; cert: string }): string {
    const signer = issuer
      ? ['-CA', fileWith(issuer.cert), '-CAkey', `${issuer.name}.key`, '-CAcreateserial']
      : ['-signkey', `${name}.key`];
    return openssl(
      'x509',
      '-req',
      '-in',
      `${name}.csr`,
      '-days',
      `${days}`,
      '-extfile',
      fileWith(extensions),
      ...signer,
    );
  }

  function securityOf(trusted: string[], chain = [leaf], key = keyOf('c1')): RpcSecurity {
    return {
      insecure: false,
      tlsCaFile: fileWith(...trusted),
      tlsCertFile: fileWith(...chain),
      tlsKeyFile: fileWith(key),
    };
  }

  async function callWith(security: RpcSecurity): Promise<unknown> {
    const address = await bench.serve({ getJob: unary(() => ({})) }, { security });
    return callUnary(bench.client(address, security), 'getJob', {}, { connectTimeoutMs: HANG_LIMIT_MS });
  }

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'rpc-openssl-'));
    for (const name of ['root', 'other', 'intermediate', 'c1']) createKey(name);
    root = sign('root', AUTHORITY, 9);
    expiredRoot = sign('root', AUTHORITY, -1);
    otherRoot = sign('other', AUTHORITY, 9);
    intermediate = sign('intermediate', AUTHORITY, 5, { name: 'root', cert: root });
    expiredIntermediate = sign('intermediate', AUTHORITY, -1, { name: 'root', cert: root });
    leaf = sign('c1', COORDINATOR, 2, { name: 'intermediate', cert: intermediate });
  });
  afterEach(() => bench.close());
  afterAll(() => rmSync(folder, { recursive: true }));

  it.each([serverCredentials, httpsCredentials, channelCredentials])('%p refuses an intermediate alone', (create) => {
    const security = securityOf([intermediate]);
    const start = () => create('127.0.0.1:1', security);
    expect(start).toThrow(withFacts({ code: 'tlsRootMissing', path: security.tlsCaFile }));
    expect(start).toThrow('O=Example, CN=root');
  });

  it('a client without a certificate refuses an intermediate alone', () => {
    const security = { insecure: false, tlsCaFile: fileWith(intermediate) };
    expect(() => channelCredentials('127.0.0.1:1', security)).toThrow(withCode('tlsRootMissing'));
  });

  it('a coordinator refuses its intermediate beside an unrelated root', () => {
    const security = securityOf([otherRoot, intermediate]);
    expect(() => serverCredentials('127.0.0.1:1', security)).toThrow(withCode('tlsRootMissing'));
  });

  it.each([
    ['the intermediate and the root in the bundle', () => securityOf([intermediate, root])],
    ['the intermediate after the certificate', () => securityOf([root], [leaf, intermediate])],
    ['an expired copy of the intermediate first', () => securityOf([expiredIntermediate, intermediate, root])],
    ['an expired copy of the intermediate last', () => securityOf([root, intermediate, expiredIntermediate])],
    ['an expired copy of the root', () => securityOf([expiredRoot, root, intermediate])],
  ])('calls succeed with %s', async (_, security) => {
    expect(await callWith(security())).toEqual({ job: null });
  });

  it.each([
    ['the intermediate', () => securityOf([expiredIntermediate, root])],
    ['the root', () => securityOf([intermediate, expiredRoot])],
  ])('the start fails if the only copy of %s has expired', (_, security) => {
    expect(() => serverCredentials('127.0.0.1:1', security())).toThrow(withCode('tlsExpired'));
  });

  it.each([
    ['a key id that is not the SHA-1 hash of its key', '0102030405060708'],
    ['the usual key id', 'hash'],
    ['no key id', 'none'],
  ])('Synod issues working certificates from a bundle whose authority has %s', async (_, keyId) => {
    const extensions = `${AUTHORITY}\nsubjectKeyIdentifier=${keyId}`;
    const bundle = [otherRoot, sign('root', extensions, -1), sign('root', extensions, 9)];
    const { cert, key } = await issueCertificate(
      { cert: bundle.join(''), key: keyOf('root') },
      { role: 'coordinator', name: 'c1', hosts: ['127.0.0.1'], validForMs: 86_400_000 },
    );
    expect(await callWith(securityOf(bundle, [cert], key))).toEqual({ job: null });
  });
});
