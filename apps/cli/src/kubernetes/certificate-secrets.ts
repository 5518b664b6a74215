import { AUTHORITY_LIFETIME_MS } from '@synod/base';
import { CliError } from '../errors/failure.js';
import { checkedSubject } from '../tls/tls-subject.js';
import type { SecretFiles, SecretStore } from './secret-store.js';

type TlsStore = Pick<SecretStore, 'read' | 'write'>;

export interface SecretsRequest {
  /** The start of the names of the Secrets, and of the ids of the coordinators and agents. */
  readonly prefix: string;
  /** The host names of the coordinators. */
  readonly hosts: readonly string[];
  readonly validForMs: number;
}

/**
 * Issues new certificates for a cluster's coordinators, agents and clients, and returns the names of their Secrets. The
 * Secrets have the same keys as those of cert-manager. The authority is created at the first call, and never replaced.
 */
export async function renewCertificateSecrets(store: TlsStore, request: SecretsRequest): Promise<string[]> {
  const { prefix, hosts, validForMs } = request;
  const subjects = [
    checkedSubject('coordinator', `${prefix}-coordinator-*`, hosts),
    checkedSubject('agent', `${prefix}-agent-*`),
    checkedSubject('client', `${prefix}-client`),
  ];
  const secretOf = ({ role }: { readonly role: string }): string => `${prefix}-${role}-tls`;
  const names = subjects.map(secretOf);
  const authorityName = `${prefix}-ca`;
  const authority = (await store.read(authorityName)) ?? (await createAuthoritySecret(store, authorityName, names));
  const { 'tls.crt': cert = '', 'tls.key': key = '', 'ca.crt': trusted = cert } = authority;
  // Imported lazily, because loading this library would slow down the start of every other command.
  const { issueCertificate } = await import('@synod/certificates');
  for (const subject of subjects) {
    const issued = await issueCertificate({ cert, key }, { ...subject, validForMs }).catch(({ message }: Error) => {
      throw new CliError('fileMalformed', `the Secret ${authorityName} can't sign certificates: ${message}`);
    });
    await store.write(secretOf(subject), { 'tls.crt': issued.cert, 'tls.key': issued.key, 'ca.crt': trusted });
  }
  return names;
}

/** Refuses if one of `issued` exists, because a new authority would lock out every holder of an earlier certificate. */
async function createAuthoritySecret(store: TlsStore, name: string, issued: string[]): Promise<SecretFiles> {
  for (const other of issued) {
    if ((await store.read(other)) === undefined) continue;
    throw new CliError(
      'fileExists',
      `the Secret ${other} exists, but its authority ${name} doesn't: restore that, or delete ${issued.join(', ')} to start over with a new authority`,
    );
  }
  const { createAuthority } = await import('@synod/certificates');
  const { cert, key } = await createAuthority(AUTHORITY_LIFETIME_MS);
  const files = { 'tls.crt': cert, 'tls.key': key };
  await store.write(name, files);
  return files;
}
