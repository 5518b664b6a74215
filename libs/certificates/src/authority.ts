import 'reflect-metadata';
import { createPublicKey, randomBytes, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';
import { identityUri, isServerRole } from '@synod/base';
import type { Identity } from '@synod/base';

/** A certificate with its key, both as PEM. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
  /** Unix milliseconds. */
  readonly expiresAtMs: number;
}

export interface CertificateRequest extends Identity {
  /** Names and IP addresses at which others reach it. */
  readonly hosts: readonly string[];
  readonly validForMs: number;
}

/** P-256 is what all TLS libraries know. */
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
/** The clock of another host may be behind. */
const CLOCK_SKEW_MS = 3_600_000;

/** An authority for the processes of one cluster. Its key signs; whoever has it can be anybody. */
export async function createAuthority(validForMs: number): Promise<Certificate> {
  const keys = await newKeys();
  const now = Date.now();
  const cert = await x509.X509CertificateGenerator.createSelfSigned({
    // Each has a name of its own, so that an old and a new one can stand in one file.
    name: [{ CN: [`Synod authority ${randomBytes(4).toString('hex')}`] }],
    keys,
    serialNumber: serialNumber(),
    signingAlgorithm: ALGORITHM,
    notBefore: new Date(now - CLOCK_SKEW_MS),
    notAfter: new Date(now + validForMs),
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return certificate(cert, keys);
}

/** Signs a certificate for one process. It ends with its authority at the latest. Throws when the authority's files can't be used. */
export async function issueCertificate(
  authority: Pick<Certificate, 'cert' | 'key'>,
  request: CertificateRequest,
): Promise<Certificate> {
  const keys = await newKeys();
  return certificate(await sign(authority, request, keys.publicKey), keys);
}

/** The same for a P-256 key that stays with its owner. `publicKey`: as PEM. */
export async function signCertificate(
  authority: Pick<Certificate, 'cert' | 'key'>,
  request: CertificateRequest,
  publicKey: string,
): Promise<Omit<Certificate, 'key'>> {
  const bytes = createPublicKey(publicKey).export({ type: 'spki', format: 'der' });
  const cert = await sign(
    authority,
    request,
    await webcrypto.subtle.importKey('spki', bytes, ALGORITHM, true, ['verify']),
  );
  return { cert: `${cert.toString('pem')}\n`, expiresAtMs: cert.notAfter.getTime() };
}

async function sign(
  authority: Pick<Certificate, 'cert' | 'key'>,
  { hosts, validForMs, ...identity }: CertificateRequest,
  publicKey: webcrypto.CryptoKey,
): Promise<x509.X509Certificate> {
  const issuer = new x509.X509Certificate(authority.cert);
  const signingKey = await webcrypto.subtle.importKey(
    'pkcs8',
    x509.PemConverter.decodeFirst(authority.key),
    ALGORITHM,
    false,
    ['sign'],
  );
  const now = Date.now();
  const isServer = isServerRole(identity.role);
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const names = hosts.map((host) => ({ type: isIP(host) === 0 ? ('dns' as const) : ('ip' as const), value: host }));
  const cert = await x509.X509CertificateGenerator.create({
    subject: [{ CN: [identity.name] }, { OU: [identity.role] }],
    issuer: issuer.subjectName,
    publicKey,
    signingKey,
    serialNumber: serialNumber(),
    signingAlgorithm: ALGORITHM,
    notBefore: new Date(now - CLOCK_SKEW_MS),
    notAfter: new Date(Math.min(now + validForMs, issuer.notAfter.getTime())),
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(isServer ? [serverAuth, clientAuth] : [clientAuth]),
      new x509.SubjectAlternativeNameExtension([{ type: 'url', value: identityUri(identity) }, ...names]),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  if (!(await cert.verify({ publicKey: issuer, signatureOnly: true })))
    throw new Error('the key does not belong to the certificate');
  return cert;
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

/** Positive, and never twice. */
function serialNumber(): string {
  const bytes = randomBytes(16);
  bytes.writeUInt8((bytes.readUInt8() & 0x7f) | 0x40);
  return bytes.toString('hex');
}

async function certificate(cert: x509.X509Certificate, keys: webcrypto.CryptoKeyPair): Promise<Certificate> {
  const key = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey);
  return {
    cert: `${cert.toString('pem')}\n`,
    key: `${x509.PemConverter.encode(key, 'PRIVATE KEY')}\n`,
    expiresAtMs: cert.notAfter.getTime(),
  };
}
