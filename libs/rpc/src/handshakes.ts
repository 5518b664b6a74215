import type { Server, TLSSocket } from 'node:tls';

/** `reason` is OpenSSL's code, such as CERT_HAS_EXPIRED. `address` is empty if Node has already closed the socket. */
export type HandshakeRefused = (address: string, reason: string) => void;

/** Reports clients that fail the TLS handshake. They never make a call, so no handler would see them. */
export function onHandshakeRefused(server: Pick<Server, 'on'>, refused: HandshakeRefused): void {
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) => {
    const reason = (socket.authorizationError as unknown as string | null) ?? error.code ?? '';
    // A reset is only a port probe, not a refused client.
    if (reason !== 'ECONNRESET') refused(socket.remoteAddress ?? '', reason);
  });
}
