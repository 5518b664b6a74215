import { PROCESS_ROLES } from './identity.js';
import type { ProcessRole } from './identity.js';

/** What a word says that brings a certificate along. The coordinator goes by the secret alone: the rest is for whoever holds the word. */
export interface JoinToken {
  readonly role: ProcessRole;
  /** How many certificates it was made for. */
  readonly uses: number;
  /** `host:port` at which the coordinator that gave it signs certificates. */
  readonly address: string;
  /** SHA-256 of the authority's certificate, in hex. */
  readonly fingerprint: string;
  readonly secret: string;
  /** With which a coordinator joins the group; empty for other roles. */
  readonly invitation: string;
}

export const MAX_JOIN_TOKEN_USES = 10_000;

/** What is served at the address of a word: GET of the authority's PEM, POST of a {@link CertificateOrder}. */
export const JOIN_PATHS = { authority: '/v1/authority', certificate: '/v1/certificate' } as const;

export interface CertificateOrder {
  readonly secret: string;
  readonly name: string;
  /** At which others reach a coordinator or registry. */
  readonly hosts: readonly string[];
  /** PEM, of a P-256 key that stays on its host. */
  readonly publicKey: string;
}

export interface CertificateDelivery {
  readonly cert: string;
  /** All authorities that the coordinator trusts, as PEM. */
  readonly ca: string;
  readonly expiresAtMs: number;
  /** Addresses of the members. */
  readonly coordinators: readonly string[];
}

const FORM = /^synod1\/([a-z]+)\/(\d{1,5})\/([\w.:[\]-]+:\d{1,5})\/([0-9a-f]{64})\/([\w-]{43})(?:\/([\w.-]+))?$/;

export function formatJoinToken({ role, uses, address, fingerprint, secret, invitation }: JoinToken): string {
  return ['synod1', role, uses, address, fingerprint, secret, ...(invitation === '' ? [] : [invitation])].join('/');
}

/** Undefined for any other text, such as a word that brings no certificate. */
export function parseJoinToken(text: string): JoinToken | undefined {
  const [, said, uses, address = '', fingerprint = '', secret = '', invitation = ''] = FORM.exec(text.trim()) ?? [];
  const role = PROCESS_ROLES.find((it) => it === said);
  if (role === undefined || (role === 'coordinator') !== (invitation !== '')) return undefined;
  return { role, uses: Number(uses), address, fingerprint, secret, invitation };
}
