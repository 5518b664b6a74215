import { randomBytes } from 'node:crypto';
import type { Server, TLSSocket } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import { checkOrigin } from './guards.js';
import type { MemberOrigins } from './member-origins.js';
import { HttpError, problemOf } from './problems.js';

const TICKET_KEY_BYTES = 48;
const PREFLIGHT = {
  'access-control-allow-methods': 'GET, POST, PUT, PATCH, DELETE',
  'access-control-allow-headers':
    'authorization, content-type, idempotency-key, last-event-id, prefer, synod-submitter',
  'access-control-max-age': '600',
};

/**
 * Allows cross-origin requests from this cluster's consoles. Pages from any other origin can neither read responses nor
 * change anything.
 */
export function allowConsoleOrigins(app: FastifyInstance, origins: MemberOrigins, loopbackOnly: boolean): void {
  app.addHook('onListen', async () => origins.start());
  app.addHook('onClose', async () => origins.stop());
  app.addHook('onRequest', async ({ method, headers: { host, origin } }, reply) => {
    // Stops other pages from running job output that looks like a script.
    reply.header('x-content-type-options', 'nosniff');
    const isConsole = origin !== undefined && origins.known().includes(origin);
    checkOrigin({ method, host, origin: isConsole ? undefined : origin }, loopbackOnly);
    if (!isConsole) return;
    reply.headers({
      'access-control-allow-origin': origin,
      'access-control-allow-credentials': 'true',
      vary: 'origin',
    });
    if (method === 'OPTIONS') await reply.status(204).headers(PREFLIGHT).send();
  });
}

/**
 * Makes a TLS server with a certificate authority require client certificates whenever the cluster doesn't require
 * tokens. While tokens are required, the server asks for no certificate, because browsers have none.
 */
export function askForCertificates(app: FastifyInstance, needsTokens: () => boolean): void {
  const server = app.server as unknown as Server & { requestCert: boolean };
  server.prependListener('connection', () => {
    if (server.requestCert !== needsTokens()) return;
    server.requestCert = !needsTokens();
    // Invalidate TLS sessions. A session that started without a certificate could otherwise resume and count as
    // authorized.
    server.setTicketKeys(randomBytes(TICKET_KEY_BYTES));
  });
  // Check each request too: its connection may have been opened without a certificate, while tokens were still
  // required.
  app.addHook('onRequest', async ({ socket }, reply) => {
    const peer = socket as TLSSocket;
    if (needsTokens() || (peer.authorized && peer.getPeerX509Certificate() !== undefined)) return;
    reply.header('connection', 'close');
    const detail = 'This cluster no longer uses tokens, so it needs a client certificate: reconnect with one.';
    throw new HttpError(problemOf(403, 'CERTIFICATE_NEEDED', 'Not allowed', detail));
  });
}
