import type { PeerCertificate } from 'node:tls';
import { identityIn } from '@synod/base';
import type { Identity } from '@synod/base';

/** The parts of a TLS socket that give access to the peer's certificate. */
interface TlsPeer {
  readonly authorized?: boolean;
  getPeerCertificate?(): Partial<PeerCertificate>;
}

/** Caches the peer's identity for each connection, because parsing a certificate takes longer than most RPCs. */
const known = new WeakMap<object, { readonly identity: Identity | undefined }>();

/**
 * Returns the identity in the peer's certificate. Returns undefined if no trusted authority signed the certificate, or
 * if it states no identity. The result is cached under `connection`, which must be the socket or an object with the
 * same lifetime.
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

/** Returns the identity in the certificate of the client that made this gRPC call. See {@link peerIdentity}. */
export function callerIdentity(call: object): Identity | undefined {
  const session = (call as Http2Call).call?.stream?.session;
  return session === undefined ? undefined : peerIdentity(session, session.socket);
}
