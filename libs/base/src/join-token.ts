import { PROCESS_ROLES } from './identity.js';
import type { ProcessRole } from './identity.js';

/**
 * The contents of a join token that can be exchanged for a certificate. The coordinator checks only the secret; the
 * other fields are for the joining host.
 */
export interface JoinToken {
  readonly role: ProcessRole;
  /** How many certificates the token can be exchanged for. */
  readonly uses: number;
  /** The `host:port` where the issuing coordinator signs certificates. */
  readonly address: string;
  /** The SHA-256 hash of the cluster's CA certificate, in hex. */
  readonly fingerprint: string;
  readonly secret: string;
  /** The secret that lets a new coordinator become a member of the group. Empty if the token is for another role. */
  readonly invitation: string;
}

export const MAX_JOIN_TOKEN_USES = 10_000;

/**
 * The HTTP paths that a joining host uses. A GET of `authority` returns the CA certificate as PEM. A POST of a {@link
 * CertificateOrder} to `certificate` requests a certificate.
 */
export const JOIN_PATHS = { authority: '/v1/authority', certificate: '/v1/certificate' } as const;

export interface CertificateOrder {
  readonly secret: string;
  readonly name: string;
  /** For a coordinator or registry: the host names and IP addresses that others connect to. */
  readonly hosts: readonly string[];
  /** A P-256 public key as PEM. The private key never leaves the joining host. */
  readonly publicKey: string;
}

export interface CertificateDelivery {
  readonly cert: string;
  /** The certificates of all CAs that the coordinator trusts, as PEM. */
  readonly ca: string;
  readonly expiresAtMs: number;
  /** The addresses of the cluster's coordinators. */
  readonly coordinators: readonly string[];
  /** The text of the key file for named secrets. Only coordinators get it, and only if the signer has keys. */
  readonly secretsKeys?: string | undefined;
}

const FORM = /^synod1\/([a-z]+)\/(\d{1,5})\/([\w.:[\]-]+:\d{1,5})\/([0-9a-f]{64})\/([\w-]{43})(?:\/([\w.-]+))?$/;

export function formatJoinToken({ role, uses, address, fingerprint, secret, invitation }: JoinToken): string {
  return ['synod1', role, uses, address, fingerprint, secret, ...(invitation === '' ? [] : [invitation])].join('/');
}

/**
 * Parses a join token that can be exchanged for a certificate. Returns undefined for any other text. That includes a
 * plain invitation, which is a secret that only lets a coordinator become a member.
 */
export function parseJoinToken(text: string): JoinToken | undefined {
  const [, roleText, uses, address = '', fingerprint = '', secret = '', invitation = ''] = FORM.exec(text.trim()) ?? [];
  const role = PROCESS_ROLES.find((it) => it === roleText);
  if (role === undefined || (role === 'coordinator') !== (invitation !== '')) return undefined;
  return { role, uses: Number(uses), address, fingerprint, secret, invitation };
}
