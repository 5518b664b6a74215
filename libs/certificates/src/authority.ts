import 'reflect-metadata';
import { createPrivateKey, createPublicKey, randomBytes, webcrypto, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';
import { identityUri, isServerRole } from '@synod/base';
import type { Identity } from '@synod/base';

/** A certificate with its key, both as PEM. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
  /** When the certificate expires, in Unix milliseconds. */
  readonly expiresAtMs: number;
}

export interface CertificateRequest extends Identity {
  /** The host names and IP addresses at which others reach the process. */
  readonly hosts: readonly string[];
  readonly validForMs: number;
}

/** The algorithm of all keys and signatures. It uses the curve P-256, which every TLS library supports. */
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
/** A new certificate is valid from this long before its creation, so that a host whose clock is behind accepts it. */
const CLOCK_SKEW_MS = 3_600_000;

/** Creates a cluster's certificate authority. Anyone who has its key can impersonate any process. */
export async function createAuthority(validForMs: number): Promise<Certificate> {
  const keys = await newKeys();
  const now = Date.now();
  const cert = await x509.X509CertificateGenerator.createSelfSigned({
    // Give each certificate authority a unique name, so that an old and a new authority can be trusted side by side in
    // one PEM file.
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

/**
 * Creates a key and a certificate for one process. The certificate expires no later than its authority. Throws if the
 * authority's certificate or key is unusable.
 */
export async function issueCertificate(
  authority: Pick<Certificate, 'cert' | 'key'>,
  request: CertificateRequest,
): Promise<Certificate> {
  const keys = await newKeys();
  return certificate(await sign(authority, request, keys.publicKey), keys);
}

/**
 * Creates a certificate for an existing P-256 `publicKey` (PEM). Unlike {@link issueCertificate}, this generates no
 * key, so the private key never has to leave its owner.
 */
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
  const key = createPrivateKey(authority.key);
  const issuer = certificateOfKey(authority.cert, key);
  if (key.asymmetricKeyDetails?.namedCurve !== 'prime256v1') throw new Error('the key is not a P-256 key');
  // Authorities derive their key ids in different ways, and TLS rejects a certificate that names another id.
  const issuerKeyId = issuer.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const signingKey = await webcrypto.subtle.importKey(
    'pkcs8',
    key.export({ type: 'pkcs8', format: 'der' }),
    ALGORITHM,
    false,
    ['sign'],
  );
  const now = Date.now();
  const isServer = isServerRole(identity.role);
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage;
  const names = hosts.map((host) => ({ type: isIP(host) === 0 ? ('dns' as const) : ('ip' as const), value: host }));
  return x509.X509CertificateGenerator.create({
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
      ...(issuerKeyId === undefined ? [] : [new x509.AuthorityKeyIdentifierExtension(issuerKeyId)]),
    ],
  });
}

/** Finds the key's certificate in a PEM bundle. If the authority was renewed, this is the copy that expires last. */
function certificateOfKey(bundle: string, key: KeyObject): x509.X509Certificate {
  const [latest] = x509.PemConverter.decodeWithHeaders(bundle)
    .filter(
      ({ type, rawData }) => type === 'CERTIFICATE' && new X509Certificate(Buffer.from(rawData)).checkPrivateKey(key),
    )
    .map(({ rawData }) => new x509.X509Certificate(rawData))
    .sort((one, other) => other.notAfter.getTime() - one.notAfter.getTime());
  if (latest === undefined) throw new Error('the key does not belong to the certificate');
  return latest;
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

/** A random serial number: positive, and long enough to be unique. */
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
