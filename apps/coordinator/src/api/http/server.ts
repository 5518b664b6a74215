import { Readable } from 'node:stream';
import type { Server as TlsServer } from 'node:tls';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Histogram, Logger } from '@synod/base';
import type { ExposedMetrics } from '@synod/observability';
import { CallContext, httpsCredentials, onHandshakeRefused, onHttpsRenewed } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import { LARGE_READ_BYTES } from '../../kernel/memory/read-memory.js';
import { runInSlices } from '../../kernel/slices.js';
import type { Gate } from '../access/gate.js';
import type { Permissions } from '../access/permissions.js';
import { jsonLine } from '../large-messages/json-line.js';
import { isLarge } from '../large-messages/message-parts.js';
import { patienceOf } from '../rpc-context.js';
import { admittedBody, needsAdmission } from './admitted-body.js';
import type { AdmissionModules } from './admitted-body.js';
import { allowConsoleOrigins, askForCertificates, hasCertificate, isBrowserWithProxyLogin } from './browsers.js';
import { addConsole } from './console.js';
import { addDocs } from './docs.js';
import type { OpenApiDocument } from './document.js';
import { isLoopbackAddress } from './guards.js';
import { HttpCall } from './http-call.js';
import { readBody } from './json-body.js';
import { FastifyHttpServer } from './listener.js';
import type { HttpServer } from './listener.js';
import type { MemberOrigins } from './member-origins.js';
import { noSuchPath } from './operations-routes.js';
import { toProblem } from './problems.js';
import { BasePath } from './public-url.js';
import type { PublicUrl } from './public-url.js';
import { readRawBodies } from './raw-body.js';
import {
  answerUnreadable,
  KEEP_ALIVE_TIMEOUT_MS,
  lineOf,
  REQUEST_TIMEOUT_MS,
  sendProblem,
  stillStarting,
} from './responses.js';
import { BODY_MAX_BYTES, JOBS_BODY_MAX_BYTES, OPERATIONS_TAG } from './route.js';
import type { Route, RouteAnswer } from './route.js';
import { cookieName } from './session-routes.js';
import { isStreamingBody, withStreamedBody } from './streamed-body.js';
import { UnparsedBody, withParsedBody } from './unparsed-body.js';
import { RequestChecks } from './validation.js';
import { addWebhookRoute, WEBHOOK_PATH_PREFIX } from './webhook-route.js';
import type { WebhookRouteModules } from './webhook-route.js';
import fastify from 'fastify';

export interface HttpServerModules extends WebhookRouteModules, AdmissionModules {
  readonly routes: readonly Route[];
  readonly gate: Pick<Gate, 'guard' | 'failed' | 'mode'>;
  /** The permission that a caller needs for each route, keyed by the route's `rpc` or `operationId`. */
  readonly permissions: Permissions;
  readonly clusterId: string;
  readonly origins: MemberOrigins;
  readonly publicUrl: PublicUrl | undefined;
  readonly handshakeRefused: (address: string, reason: string) => void;
  readonly document: OpenApiDocument;
  readonly metrics: ExposedMetrics;
  readonly logger: Logger;
  readonly security: RpcSecurity;
  /**
   * The host:port to listen on. The host also determines whether TLS is required, and which `Host` headers are
   * accepted.
   */
  readonly address: string;
  /**
   * Returns true while the coordinator is still loading its state. During that time, only routes that need no
   * authentication, such as health checks, are served.
   */
  readonly starting: () => boolean;
  /** Whether a caller with a token needs no client certificate even in an open cluster. */
  readonly tokensSuffice?: boolean;
}

/**
 * The name of the header that turns off buffering in proxies. Streaming responses set it, so that events are not
 * delayed.
 */
const STREAM_HEADER = 'x-accel-buffering';
/** The bucket bounds of the histogram of request durations, in seconds. */
const DURATION_BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];
const NO_BYTES = Buffer.alloc(0);

/**
 * Creates the HTTP server. It has the same security rules as the gRPC server, and throws RpcSetupError if the address
 * would be insecure or the TLS settings are unusable.
 */
export function createHttpServer(modules: HttpServerModules): HttpServer {
  const { security, address, publicUrl } = modules;
  const basePath = new BasePath(publicUrl?.basePath ?? '');
  const tls = httpsCredentials(address, security);
  const app = fastify({
    ...(tls === undefined ? {} : { https: { ...tls } }),
    bodyLimit: BODY_MAX_BYTES,
    requestTimeout: REQUEST_TIMEOUT_MS,
    keepAliveTimeout: KEEP_ALIVE_TIMEOUT_MS,
    forceCloseConnections: 'idle',
    rewriteUrl: (request) => innerUrl(request.method ?? '', basePath.removeFrom(request.url ?? '/')),
    // Let very long ids through the router. The handlers reject them with a clearer message than the router would.
    routerOptions: { maxParamLength: 16_384 },
    clientErrorHandler: (error, socket) => {
      if (error.code !== 'ERR_HTTP_REQUEST_TIMEOUT' || !isStreamingBody(socket)) answerUnreadable(error, socket);
    },
    frameworkErrors: (error, _request, reply) => {
      void sendProblem(reply, toProblem(error, modules));
    },
  }) as unknown as FastifyInstance;
  basePath.watchRoutes(app);
  const calls = new Set<HttpCall>();
  // Reject text/plain bodies. Any web page can make a browser send those to this server, because they need no CORS
  // preflight.
  app.removeContentTypeParser('text/plain');
  app.removeContentTypeParser('application/json');
  const parseJson = app.getDefaultJsonParser('error', 'error');
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, (request, body, done) => {
    const parse = (text: string, parsed: typeof done) => void parseJson(request, text, parsed);
    const bytes = body as Buffer;
    done(null, bytes.length === 0 ? undefined : new UnparsedBody(bytes, () => readBody(bytes, parse)));
  });
  if (tls?.requestCert) askForCertificates(app, () => modules.gate.mode === 'tokens', modules.tokensSuffice ?? false);
  const needsToken = (request: FastifyRequest) => tls?.requestCert === true && !hasCertificate(request);
  allowConsoleOrigins(app, modules.origins, tls === undefined && isLoopbackAddress(address), publicUrl);
  observe(app, modules.metrics);
  addDocs(app, publicUrl?.basePath ?? '');
  addConsole(app, modules.origins, publicUrl);
  const checks = new RequestChecks(modules.document);
  for (const route of modules.routes) {
    const { rawBody } = route;
    if (rawBody === undefined) {
      addRoute(app, route, checks, modules, calls, needsToken);
      continue;
    }
    // A Fastify plugin has body parsers of its own.
    void app.register(async (scope) => {
      readRawBodies(scope, rawBody);
      addRoute(scope, route, checks, modules, calls, needsToken);
    });
  }
  addWebhookRoute(app, modules);
  app.setErrorHandler((error, request, reply) => {
    const problem = toProblem(error, modules);
    if (problem.status === 413) discardBody(request, reply);
    return sendProblem(reply, problem);
  });
  app.setNotFoundHandler((request, reply) => {
    const { json, contentType } = noSuchPath(request.method, request.originalUrl);
    return reply.status(404).type(contentType).send(lineOf(json));
  });
  onHandshakeRefused(app.server as unknown as TlsServer, modules.handshakeRefused);
  const stopRenewing = onHttpsRenewed(security, (renewed) => {
    (app.server as unknown as TlsServer).setSecureContext(renewed);
  });
  app.addHook('onClose', async () => {
    stopRenewing();
  });
  const scheme = tls === undefined ? 'http' : 'https';
  return new FastifyHttpServer(app, { scheme, address, flag: '--http-listen' }, calls, modules.timers);
}

/**
 * Matches the action suffix of a POST path, such as `cancel` in `/v1/jobs/ID:cancel`. The action follows the last
 * colon, because ids may contain colons.
 */
const ACTION = /^(\/v1\/[^?]+)(?::|%3A)([A-Za-z]+)(\?|$)/i;

/**
 * Matches the action suffix in the path of a request other than POST, such as `:count` in `/v1/jobs:count`. In these
 * requests, an action may follow only a collection name such as `jobs`, and never an id.
 */
const COLLECTION_ACTION = /^(\/v1\/[a-z]+)(?::|%3A)([A-Za-z]+)(\?|$)/i;

function innerUrl(method: string, url: string): string {
  // A webhook has no actions, so a colon in its path is part of the schedule's id.
  if (url.startsWith(WEBHOOK_PATH_PREFIX)) return url;
  return url.replace(method === 'POST' ? ACTION : COLLECTION_ACTION, '$1/~$2$3');
}

/** Converts an OpenAPI path to Fastify's syntax: `/v1/jobs/{jobId}:cancel` becomes `/v1/jobs/:jobId/~cancel`. */
function innerPath(path: string): string {
  return path.replace(/:([A-Za-z]+)$/, '/~$1').replace(/\{(\w+)\}/g, ':$1');
}

function addRoute(
  app: FastifyInstance,
  route: Route,
  checks: RequestChecks,
  modules: HttpServerModules,
  calls: Set<HttpCall>,
  needsToken: (request: FastifyRequest) => boolean,
): void {
  const check = checks.of(route);
  const method = route.rpc ?? route.operationId;
  const permission = modules.permissions.get(method);
  const guard = modules.gate.guard(method, permission);
  // During startup, only routes that need no authentication (public routes) are served. The other routes can't be
  // served yet, because the setting that says whether tokens are required is not loaded.
  const isPublic = permission?.public === true && !permission.isSignIn;
  const cookie = cookieName(modules.clusterId);
  const carriesJobs = route.body?.maxBytes === JOBS_BODY_MAX_BYTES;
  const admitted = new WeakMap<FastifyRequest, CallContext>();
  app.route({
    method: route.method,
    url: innerPath(route.path),
    exposeHeadRoute: route.tag === OPERATIONS_TAG,
    bodyLimit: (route.rawBody ?? route.body)?.maxBytes ?? BODY_MAX_BYTES,
    config: { path: route.path },
    // Authorize before the body is read, so that an unauthorized caller's body is never parsed.
    onRequest: async (request, reply) => {
      const httpCall = new HttpCall(request, cookie);
      calls.add(httpCall);
      reply.raw.on('close', () => {
        calls.delete(httpCall);
        httpCall.end();
      });
      const call: CallContext = new CallContext(httpCall, (error) => {
        if (!reply.sent) fail(reply, call, toProblem(error, modules, route.fieldNames), modules.gate);
      });
      try {
        if (!isPublic && modules.starting()) throw stillStarting();
        await guard(call, needsToken(request));
        admitted.set(request, call);
      } catch (error) {
        call.fail(error);
        await reply;
      }
    },
    preParsing: (request, _reply, body, next) => {
      const call = admitted.get(request);
      if (!carriesJobs || call === undefined || !needsAdmission(request.headers)) return next(null, body);
      admittedBody(modules, request.headers, body, () => patienceOf(call)).then(
        (received) => next(null, received),
        (error: unknown) => {
          // A client that has disconnected is no failure to report.
          if (!request.socket.destroyed) call.fail(error);
        },
      );
    },
    handler: async (request, reply) => {
      const call = admitted.get(request);
      // `call` is undefined if the access check refused this request. Fastify normally skips the handler then, but
      // still runs it if the client has disconnected.
      if (call === undefined) return reply;
      try {
        const answer = await withParsedBody(request.body, call, async (body) => {
          const given = await check({
            path: request.params as object,
            query: request.query as object,
            headers: headersOf(route, request),
            body,
          });
          const { accept = '', origin = '' } = request.headers;
          const isSecure = request.protocol === 'https' || origin.startsWith('https:');
          const rawBody = Buffer.isBuffer(request.body) ? request.body : NO_BYTES;
          const input = { rawBody, accept, isSecure, call, ...given };
          if (route.rawBody?.isStreamed !== true) return route.handle(input);
          return withStreamedBody(request.raw, route.rawBody, modules.timers, (streamedBody) =>
            route.handle({ streamedBody, ...input }),
          );
        });
        const serialized = await serialize(answer);
        if (!reply.sent) void sendAnswer(reply, serialized, modules.publicUrl?.basePath ?? '');
      } catch (error) {
        call.fail(error);
      }
      return reply;
    },
  });
}

/**
 * Sends an error response. If a streaming response has already begun, destroys the connection instead. Otherwise the
 * client would mistake the partial stream for a complete one.
 */
function fail(
  reply: FastifyReply,
  call: CallContext,
  problem: ReturnType<typeof toProblem>,
  gate: HttpServerModules['gate'],
): void {
  if (problem.status === 401) gate.failed(call, { status: 'UNAUTHENTICATED', reason: problem.code });
  if (problem.status === 403) gate.failed(call, { status: 'PERMISSION_DENIED', reason: problem.code });
  if (reply.hasHeader(STREAM_HEADER)) {
    reply.raw.destroy();
  } else if (problem.status === 401 && isBrowserWithProxyLogin(reply.request)) {
    void sendProblem(reply.header('www-authenticate', 'Bearer'), { ...problem, status: 403 });
  } else {
    void sendProblem(reply, problem);
  }
}

/**
 * Reads and drops the rest of a refused body, until the request's timeout at most. Fastify would close the connection,
 * and a client that is still sending would then see a reset instead of the answer.
 */
function discardBody(request: FastifyRequest, reply: FastifyReply): void {
  reply.removeHeader('connection');
  request.raw.resume();
}

function headersOf({ headers = {} }: Route, request: FastifyRequest): Record<string, string> {
  const given: Record<string, string> = {};
  for (const name of Object.keys(headers)) {
    const value = request.headers[name.toLowerCase()];
    if (typeof value === 'string') given[name] = value;
  }
  return given;
}

/** An answer that is ready to be sent: its JSON, if any, is already serialized. */
type SerializedAnswer =
  | Exclude<RouteAnswer, { readonly json: unknown }>
  | { readonly status: number; readonly line: Buffer; readonly headers?: Readonly<Record<string, string>> };

async function serialize(answer: RouteAnswer): Promise<SerializedAnswer> {
  if (!('json' in answer)) return answer;
  const { json } = answer;
  const line = isLarge(json) ? await runInSlices(jsonLine(json)) : Buffer.from(lineOf(json ?? null));
  return { line, ...answer };
}

function sendAnswer(reply: FastifyReply, answer: SerializedAnswer, basePath: string): FastifyReply {
  reply.status(answer.status).header('cache-control', 'no-store');
  if ('line' in answer) {
    const { location, ...headers } = answer.headers ?? {};
    if (location !== undefined) reply.header('location', `${basePath}${location}`);
    // A large reply takes working memory until it is sent, so a client that stops reading is disconnected.
    if (answer.line.length >= LARGE_READ_BYTES) reply.raw.setTimeout(REQUEST_TIMEOUT_MS, () => reply.raw.destroy());
    return reply.headers(headers).type('application/json; charset=utf-8').send(answer.line);
  }
  if ('text' in answer) return reply.type(answer.contentType).send(answer.text);
  return reply
    .headers({ ...answer.headers, [STREAM_HEADER]: 'no' })
    .type(answer.contentType)
    .send(Readable.from(answer.chunks, { objectMode: false }));
}

/** Records the number and duration of requests by route. A stream is counted when it ends. */
function observe(app: FastifyInstance, metrics: ExposedMetrics): void {
  const labels = ['method', 'route', 'status'];
  const requests = metrics.counter('synod_http_requests_total', 'HTTP requests that were answered', labels);
  const durations: Histogram = metrics.histogram(
    'synod_http_request_duration_seconds',
    'Time from an HTTP request to the end of its response, except for event streams',
    DURATION_BUCKETS,
    ['method', 'route'],
  );
  app.addHook('onResponse', (request, reply, done) => {
    const { path = 'other' } = request.routeOptions.config as { readonly path?: string };
    const { method } = request;
    requests.add(1, { method, route: path, status: String(reply.statusCode) });
    const type = String(reply.getHeader('content-type') ?? '');
    if (!type.startsWith('text/event-stream')) durations.observe(reply.elapsedTime / 1_000, { method, route: path });
    done();
  });
}
