import { X509Certificate } from 'node:crypto';

/** All certificates of a PEM file. Throws when one is damaged. */
export function certificatesIn(pem: Buffer | undefined): X509Certificate[] {
  const blocks = pem?.toString('latin1').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

/** When the certificate expires, in Unix milliseconds. */
export function expiryOf(certificate: X509Certificate): number {
  return Date.parse(certificate.validTo);
}

/** Whether the certificate names itself as its issuer. TLS trusts a chain only if it ends at such a certificate. */
export function isRoot(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer;
}

/**
 * Chooses among copies of one authority's certificate, which a bundle holds after the authority was renewed. Returns the
 * copy that expires last. A copy that isn't valid yet is chosen only if there is no other.
 */
export function currentCopy(copies: readonly X509Certificate[]): X509Certificate | undefined {
  const latestFirst = [...copies].sort((one, other) => expiryOf(other) - expiryOf(one));
  return latestFirst.find((copy) => Date.parse(copy.validFrom) <= Date.now()) ?? latestFirst[0];
}

/** Returns the issuer of `certificate`, that issuer's issuer and so on, as far as they are among `candidates`. */
export function issuersOf(certificate: X509Certificate, candidates: readonly X509Certificate[]): X509Certificate[] {
  if (isRoot(certificate)) return [];
  const copies = candidates.filter((it) => certificate.checkIssued(it) && certificate.verify(it.publicKey));
  // A root ends the chain, even if another authority has cross-signed the same key.
  const roots = copies.filter((copy) => isRoot(copy) && expiryOf(copy) > Date.now());
  const issuer = currentCopy(roots) ?? currentCopy(copies);
  if (issuer === undefined) return [];
  const remaining = candidates.filter((it) => !copies.includes(it));
  return [issuer, ...issuersOf(issuer, remaining)];
}
