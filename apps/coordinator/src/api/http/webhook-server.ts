import type { Server as TlsServer } from 'node:tls';
import fastify from 'fastify';
import type { FastifyInstance } from 'fastify';
import type { Timers } from '@synod/base';
import { httpsCredentials, onHttpsRenewed } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import { FastifyHttpServer } from './listener.js';
import type { HttpServer } from './listener.js';
import { HttpError, problemOf, toProblem } from './problems.js';
import { answerUnreadable, REQUEST_TIMEOUT_MS, sendProblem } from './responses.js';
import { addWebhookRoute, WEBHOOK_PATH_PREFIX } from './webhook-route.js';
import type { WebhookRouteModules } from './webhook-route.js';

export interface WebhookServerModules extends WebhookRouteModules {
  readonly address: string;
  readonly security: RpcSecurity;
  readonly timers: Timers;
}

/**
 * The most open connections. Further ones are closed at once, so that strangers can't use up the memory and the file
 * descriptors that the rest of the coordinator needs.
 */
const MAX_CONNECTIONS = 512;
/** How long a connection may be silent. It is longer than a delivery waits for a leader. */
const IDLE_TIMEOUT_MS = 15_000;

/**
 * Creates the HTTP server for senders of webhooks. It serves nothing else, so it can face the internet. It accepts any
 * `Host`, and asks for no client certificate.
 */
export function createWebhookServer(modules: WebhookServerModules): HttpServer {
  const { address, security, timers } = modules;
  const tls = httpsCredentials(address, security);
  const app = fastify({
    ...(tls === undefined ? {} : { https: { cert: tls.cert, key: tls.key, handshakeTimeout: IDLE_TIMEOUT_MS } }),
    requestTimeout: REQUEST_TIMEOUT_MS,
    connectionTimeout: IDLE_TIMEOUT_MS,
    keepAliveTimeout: IDLE_TIMEOUT_MS,
    forceCloseConnections: 'idle',
    clientErrorHandler: answerUnreadable,
    frameworkErrors: (error, _request, reply) => {
      void sendProblem(reply, toProblem(error, modules));
    },
  }) as unknown as FastifyInstance;
  app.server.maxConnections = MAX_CONNECTIONS;
  // Refuse other paths in a hook, because Fastify reads a request's body before it calls a not-found handler.
  app.addHook('onRequest', async (request) => {
    if (!request.is404) return;
    const detail = `This address serves only POST ${WEBHOOK_PATH_PREFIX}NAME.`;
    throw new HttpError(problemOf(404, 'PATH_UNKNOWN', 'Not found', detail));
  });
  app.setErrorHandler((error, _request, reply) => sendProblem(reply, toProblem(error, modules)));
  addWebhookRoute(app, modules);
  const stopRenewing = onHttpsRenewed(security, ({ cert, key }) => {
    (app.server as unknown as TlsServer).setSecureContext({ cert, key });
  });
  app.addHook('onClose', async () => {
    stopRenewing();
  });
  return new FastifyHttpServer(
    app,
    { scheme: tls === undefined ? 'http' : 'https', address, flag: '--webhook-listen' },
    new Set(),
    timers,
  );
}
