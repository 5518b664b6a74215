import type { FastifyInstance, FastifyRequest } from 'fastify';
import { WEBHOOK_BODY_MAX_BYTES } from '@synod/wire';
import { problemOf, toProblem } from './problems.js';
import type { Problem, ProblemModules } from './problems.js';
import { lineOf, sendProblem, stillStarting } from './responses.js';

/** A request to a webhook, not yet verified. */
export interface WebhookRequest {
  readonly scheduleId: string;
  /** Returns the value of the header with this lower-case name, or an empty string. */
  readonly header: (name: string) => string;
  readonly body: Buffer;
  /** The host that the request came from. */
  readonly address: string;
}

/** The job that a delivery or its earlier copy has started. GitHub's test of a new webhook, a ping, starts none. */
export type WebhookReceipt = { readonly jobId: string; readonly replayed: boolean } | { readonly ping: true };

export interface WebhookReceiver {
  /** Resolves when a request can be verified. It is awaited before the body is read, so waiting requests hold none. */
  readonly ready: () => Promise<void>;
  /** Rejects with the error that the sender should get. */
  readonly receive: (request: WebhookRequest) => Promise<WebhookReceipt>;
  /** Counts an answered request for the metrics. */
  readonly count: (outcome: string) => void;
}

export interface WebhookRouteModules extends ProblemModules {
  readonly webhooks: WebhookReceiver;
  readonly starting: () => boolean;
}

export const WEBHOOK_PATH_PREFIX = '/v1/hooks/';
export const WEBHOOK_PATH = `${WEBHOOK_PATH_PREFIX}{scheduleId}`;
/** The route in Fastify's syntax. It ends in a wildcard, because the id of a schedule may contain slashes. */
const WEBHOOK_URL = `${WEBHOOK_PATH_PREFIX}*`;

export function isWebhookRequest(request: FastifyRequest): boolean {
  return request.routeOptions.url === WEBHOOK_URL;
}

/** Adds `POST /v1/hooks/{scheduleId}`. Unlike other routes, it takes any body, and checks no access token. */
export function addWebhookRoute(app: FastifyInstance, modules: WebhookRouteModules): void {
  const { webhooks } = modules;
  // A plugin has its own body parsers and error handler.
  void app.register(async (scope) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, body, done) => done(null, body));
    scope.setErrorHandler((error, _request, reply) => {
      const problem = problemOfDelivery(error, modules);
      webhooks.count(problem.code);
      return sendProblem(reply, problem);
    });
    scope.route({
      method: 'POST',
      url: WEBHOOK_URL,
      bodyLimit: WEBHOOK_BODY_MAX_BYTES,
      config: { path: WEBHOOK_PATH },
      onRequest: async () => {
        if (modules.starting()) throw stillStarting();
        await webhooks.ready();
      },
      handler: async (request, reply) => {
        const receipt = await webhooks.receive(webhookRequest(request));
        webhooks.count(outcomeOf(receipt));
        return reply
          .status('ping' in receipt ? 200 : 202)
          .header('cache-control', 'no-store')
          .type('application/json; charset=utf-8')
          .send(lineOf(receipt));
      },
    });
  });
}

function webhookRequest({ params, headers, body, socket }: FastifyRequest): WebhookRequest {
  return {
    scheduleId: (params as { readonly '*': string })['*'],
    header: (name) => String(headers[name] ?? ''),
    body: Buffer.isBuffer(body) ? body : Buffer.alloc(0),
    address: (socket.remoteAddress ?? '').replace(/^::ffff:/, ''),
  };
}

function outcomeOf(receipt: WebhookReceipt): string {
  if ('ping' in receipt) return 'ping';
  return receipt.replayed ? 'repeated' : 'accepted';
}

function problemOfDelivery(error: unknown, modules: ProblemModules): Problem {
  const problem = toProblem(error, modules);
  const { status, code, title } = problem;
  if (status === 413) {
    const detail = `A delivery may have ${WEBHOOK_BODY_MAX_BYTES / 1024} KiB: send the address of larger data instead.`;
    return problemOf(status, code, title, detail);
  }
  if (status === 415) return problemOf(status, code, title, 'The header Content-Type is malformed: correct it.');
  // Other callers are told which coordinators are unreachable. A sender may be anyone, and needs only to try again.
  if (status === 503) {
    const detail = 'The cluster can not take deliveries at the moment: send this one again, with the same id.';
    return problemOf(status, code, title, detail, { retryAfterMs: problem.retryAfterMs ?? 1_000 });
  }
  return problem;
}
