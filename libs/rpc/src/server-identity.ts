import { checkServerIdentity } from 'node:tls';
import type { PeerCertificate } from 'node:tls';
import { identityIn } from '@synod/base';

/**
 * Checks that a server's certificate matches the host name and was issued to a coordinator or a registry. This stops an
 * agent or client from using its own certificate to pose as a server. Some certificates don't say what kind of process
 * they were issued to. Those are refused only if `strict` is true.
 */
export function checkServer(host: string, cert: PeerCertificate, strict: boolean): Error | undefined {
  const wrongHost = checkServerIdentity(host, cert);
  if (wrongHost !== undefined) return wrongHost;
  const server = identityIn(cert.subjectaltname);
  if (server?.role === 'coordinator' || server?.role === 'registry') return undefined;
  if (server !== undefined)
    return new Error(`${host} has the certificate of the ${server.role} ${server.name}, which is not a server`);
  if (!strict) return undefined;
  return new Error(`the certificate of ${host} doesn't say that it is a coordinator or registry`);
}
