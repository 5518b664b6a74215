import type { PeerCertificate } from 'node:tls';
import { identityIn } from '@synod/base';
import type { Identity } from '@synod/base';

/** The TLS side of a connection. */
interface TlsPeer {
  readonly authorized?: boolean;
  getPeerCertificate?(): Partial<PeerCertificate>;
}

/** Identities cached per connection, because parsing a certificate costs more than most calls. */
const known = new WeakMap<object, { readonly identity: Identity | undefined }>();

/**
 * The identity in the peer's certificate. Undefined unless a trusted authority signed the certificate and it states an
 * identity. `connection` is the cache key: an object that lives as long as the socket, or the socket itself.
 */
export function peerIdentity(connection: object, socket: TlsPeer): Identity | undefined {
  let found = known.get(connection);
  if (found === undefined) {
    const subjectAltNames = socket.authorized === true ? socket.getPeerCertificate?.().subjectaltname : undefined;
    known.set(connection, (found = { identity: identityIn(subjectAltNames) }));
  }
  return found.identity;
}

/** The private grpc-js fields that lead from a server call to its socket. */
interface Http2Call {
  readonly call?: { readonly stream?: { readonly session?: { readonly socket: TlsPeer } | undefined } };
}

/** {@link peerIdentity} for a grpc-js server call. */
export function callerIdentity(call: object): Identity | undefined {
  const session = (call as Http2Call).call?.stream?.session;
  return session === undefined ? undefined : peerIdentity(session, session.socket);
}
