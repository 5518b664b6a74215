import type { Server, TLSSocket } from 'node:tls';

/** `reason` is OpenSSL's, such as CERT_HAS_EXPIRED. `address` is empty where Node has closed the connection before it tells. */
export type HandshakeRefused = (address: string, reason: string) => void;

/** Tells of callers that TLS turns away for their certificate: they never make a call. */
export function onHandshakeRefused(server: Pick<Server, 'on'>, refused: HandshakeRefused): void {
  server.on('tlsClientError', (error: NodeJS.ErrnoException, socket: TLSSocket) => {
    const reason = (socket.authorizationError as unknown as string | null) ?? error.code ?? '';
    // Whoever only looks whether the port is open is not refused.
    if (reason !== 'ECONNRESET') refused(socket.remoteAddress ?? '', reason);
  });
}
