import type { Server, TLSSocket } from 'node:tls';
import { unmappedHost } from './address.js';

/**
 * Called when a client fails the TLS handshake. `reason` is OpenSSL's code, such as CERT_HAS_EXPIRED. `address` is the
 * client's, or empty if Node has already closed the socket.
 */
export type HandshakeRefused = (address: string, reason: string) => void;

/** Reports clients that fail the TLS handshake. They never make a call, so no handler would see them. */
export function onHandshakeRefused(server: Pick<Server, 'on'>, refused: HandshakeRefused): void {
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) => {
    const reason = (socket.authorizationError as unknown as string | null) ?? error.code ?? '';
    // Don't report a connection reset. It comes from something that only checks whether the port is open.
    if (reason !== 'ECONNRESET') refused(unmappedHost(socket.remoteAddress ?? ''), reason);
  });
}
