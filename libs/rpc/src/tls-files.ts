import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import { identityIn } from '@synod/base';
import type { Identity } from '@synod/base';
import { certificatesIn, expiryOf, isRoot, issuersOf } from './certificate-chain.js';
import { RpcSetupError } from './rpc-error.js';
import type { RpcSecurity } from './security.js';

/** The contents of a process's PEM files. */
export interface TlsMaterial {
  readonly cert: Buffer | undefined;
  readonly key: Buffer | undefined;
  readonly ca: Buffer | undefined;
  /** Details of this process's own certificate, such as its expiry. Undefined if `cert` is not set. */
  readonly own: OwnCertificate | undefined;
}

export interface OwnCertificate {
  readonly file: string;
  /**
   * The role (such as coordinator or agent) and name of the process that owns the certificate. They are read from a URI
   * among the certificate's subject alternative names. Undefined if there is no such URI.
   */
  readonly identity: Identity | undefined;
  /** When the certificate or an authority above it expires, whichever is sooner, in Unix milliseconds. */
  readonly expiresAtMs: number;
  /** When to start warning that the certificate will soon expire, in Unix milliseconds. */
  readonly renewFromMs: number;
}

type FileOption = 'tlsCertFile' | 'tlsKeyFile' | 'tlsCaFile';
const OPTIONS = ['tlsCertFile', 'tlsKeyFile', 'tlsCaFile'] as const;
const FLAGS = { tlsCertFile: '--tls-cert', tlsKeyFile: '--tls-key', tlsCaFile: '--tls-ca' } as const;

/** How often the TLS files are checked for changes. */
const REFRESH_INTERVAL_MS = 10_000;
/**
 * Warnings start this long (three weeks) before a certificate expires. For a short-lived certificate, they start in the
 * last quarter of its lifetime.
 */
const NOTICE_MS = 21 * 86_400_000;

/**
 * Holds the contents of one set of TLS files, and rereads them periodically. All servers and channels with the same
 * settings share one instance. New connections use the latest contents.
 */
export class TlsFiles {
  readonly #security: RpcSecurity;
  readonly #listeners = new Set<(problem: Error | undefined) => void>();
  #contents: readonly (Buffer | undefined)[];
  #material: TlsMaterial;
  #readAtMs = Date.now();

  /** Reads and validates the TLS files. Throws an RpcSetupError whose code starts with `tls`. */
  constructor(security: RpcSecurity) {
    this.#security = security;
    this.#contents = OPTIONS.map((option) => readPem(security, option));
    this.#material = materialOf(security, this.#contents);
  }

  get material(): TlsMaterial {
    return this.#material;
  }

  /**
   * Calls `listener` whenever the TLS files change. If the new files are unusable, the listener gets the error, and the
   * previous contents stay in use.
   */
  onChange(listener: (problem: Error | undefined) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Rereads the files unless they were read within the last second. */
  refreshIfOld(): void {
    if (Date.now() - this.#readAtMs >= 1_000) this.refresh();
  }

  refresh(): void {
    this.#readAtMs = Date.now();
    let problem: Error | undefined;
    try {
      const contents = OPTIONS.map((option) => readPem(this.#security, option));
      if (contents.every((content, index) => isSame(content, this.#contents[index]))) return;
      this.#contents = contents;
      this.#material = materialOf(this.#security, contents);
    } catch (error) {
      // A file can be missing or empty for a moment while it is replaced. The next refresh tries again.
      if ((error as RpcSetupError).code === 'tlsFileUnreadable') return;
      problem = error as Error;
    }
    for (const listener of this.#listeners) listener(problem);
  }
}

const known = new Map<string, TlsFiles>();

/** Returns the shared {@link TlsFiles} for these settings. The first call throws if the files are unusable. */
export function tlsFilesOf(security: RpcSecurity): TlsFiles {
  const name = JSON.stringify(OPTIONS.map((option) => security[option]));
  const cached = known.get(name);
  cached?.refreshIfOld();
  if (cached !== undefined) return cached;
  const files = new TlsFiles(security);
  if (known.size === 0) setInterval(refreshTlsFiles, REFRESH_INTERVAL_MS).unref();
  known.set(name, files);
  return files;
}

/** Rereads all TLS files now. This also happens automatically every ten seconds. */
export function refreshTlsFiles(): void {
  for (const files of known.values()) files.refresh();
}

function isSame(one: Buffer | undefined, other: Buffer | undefined): boolean {
  return one === undefined || other === undefined ? one === other : one.equals(other);
}

function readPem(security: RpcSecurity, option: FileOption): Buffer | undefined {
  const path = security[option];
  if (path === undefined || path === '') return undefined;
  try {
    const content = readFileSync(path);
    // Treat an empty file as unreadable. A file is briefly empty while it is being overwritten.
    if (content.length === 0) throw new Error('it is empty');
    return content;
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const why = code ?? message;
    throw new RpcSetupError(
      { code: 'tlsFileUnreadable', option, path },
      `The file "${path}" of ${FLAGS[option]} can't be read (${why}): check the path and its permissions.`,
      { cause },
    );
  }
}

function materialOf(security: RpcSecurity, [cert, key, ca]: readonly (Buffer | undefined)[]): TlsMaterial {
  if (cert === undefined && key !== undefined) throw incomplete('tlsCertFile');
  if (key === undefined && cert !== undefined) throw incomplete('tlsKeyFile');
  // Validate the files now. grpc-js would notice a problem only on the first connection.
  usable(() => createSecureContext({ ...(cert && { cert }), ...(key && { key }), ...(ca && { ca }) }));
  const own = cert && usable(() => ownCertificate(security.tlsCertFile ?? '', cert, ca));
  if (own !== undefined && own.expiresAtMs <= Date.now()) throw expired(own);
  const material = { cert, key, ca, own };
  requireRoot(security.tlsCaFile ?? '', material);
  return material;
}

export function incomplete(missing: FileOption): RpcSetupError {
  const what = missing === 'tlsCaFile' ? 'the authority by which it checks its callers' : 'a certificate and its key';
  return new RpcSetupError(
    { code: 'tlsIncomplete', missing },
    `TLS needs ${what}: name the missing PEM file with ${FLAGS[missing]}.`,
  );
}

function expired({ file, expiresAtMs }: OwnCertificate): RpcSetupError {
  const date = new Date(expiresAtMs).toISOString().slice(0, 16).replace('T', ' ');
  return new RpcSetupError(
    { code: 'tlsExpired', path: file },
    `The certificate "${file}" of --tls-cert, or its authority, expired at ${date} UTC: put a new one in its place, for example with synod tls issue.`,
  );
}

function ownCertificate(file: string, cert: Buffer, ca: Buffer | undefined): OwnCertificate {
  const own = new X509Certificate(cert);
  const issuers = issuersOf(own, [...certificatesIn(ca), ...certificatesIn(cert)]);
  const expiresAtMs = Math.min(...[own, ...issuers].map(expiryOf));
  const noticeMs = Math.min(NOTICE_MS, (expiresAtMs - Date.parse(own.validFrom)) / 4);
  return { file, identity: identityIn(own.subjectAltName), expiresAtMs, renewFromMs: expiresAtMs - noticeMs };
}

/**
 * Throws if the CA file holds an intermediate authority whose missing root would make connections fail. That is so if the
 * file has no root at all, or if it lacks the root of a coordinator's own authority, which its peers use too.
 */
function requireRoot(path: string, { cert, ca, own }: TlsMaterial): void {
  // OpenSSL's own format can mark any certificate as the end of a chain.
  if (ca === undefined || ca.includes('BEGIN TRUSTED CERTIFICATE')) return;
  const trusted = usable(() => certificatesIn(ca));
  const [leaf] = own?.identity?.role === 'coordinator' ? certificatesIn(cert) : [];
  const ownTop = leaf && issuersOf(leaf, trusted).at(-1);
  const top = ownTop ?? trusted.find(isRoot) ?? trusted[0];
  if (top === undefined || isRoot(top)) return;
  const issuer = top.issuer.replaceAll('\n', ', ');
  throw new RpcSetupError(
    { code: 'tlsRootMissing', path },
    `The file "${path}" of --tls-ca holds a certificate without its root authority, so TLS can't trust it: add the certificate of its issuer "${issuer}", and any others up to the root.`,
  );
}

function usable<T>(create: () => T): T {
  try {
    return create();
  } catch (cause) {
    throw new RpcSetupError(
      { code: 'tlsInvalid' },
      `TLS can't use the given files (${(cause as Error).message}): they must be PEM, and the key must belong to the certificate.`,
      { cause },
    );
  }
}
