import { formatAddress } from '@synod/base';
import type { CertificateFiles } from '../tls/tls-files.js';
import type { Subject } from '../tls/tls-subject.js';

export const PORTS = { registry: 7400, coordinator: 7401, http: 7501, join: 7601 } as const;

export function tlsOptions({ cert, key, ca }: CertificateFiles): object {
  return { 'tls-cert': cert, 'tls-key': key, 'tls-ca': ca };
}

/** Returns the address that the service advertises: the first host name in its certificate, with this port. */
export function addressOf({ hosts: [host = ''] }: Subject, port: number): string {
  return formatAddress({ host, port });
}

/** Returns the configuration keys for a service's id, addresses and TLS files. */
export function serviceOptions(subject: Subject, files: CertificateFiles, consul: string | undefined): object {
  const { role, name: id, hosts } = subject;
  if (role !== 'coordinator' && role !== 'registry') return { id, consul, ...tlsOptions(files) };
  const port = PORTS[role];
  return {
    id,
    listen: formatAddress({ host: hosts[0]?.includes(':') === true ? '::' : '0.0.0.0', port }),
    advertise: addressOf(subject, port),
    consul,
    ...(role === 'coordinator' && consul !== undefined ? { 'node-store': 'consul' } : {}),
    ...tlsOptions(files),
  };
}
