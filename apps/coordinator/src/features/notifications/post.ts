import { unescape } from 'node:querystring';
import { readRetryAfterMs, VERSION } from '@synod/base';
import { proxyFor, routeNote } from '@synod/outbound';
import type { ProxySettings } from '@synod/outbound';
import { DELIVERED } from './outcome.js';
import type { Outcome } from './outcome.js';
import { sendPost } from './post-request.js';
import type { PostResponse } from './post-request.js';

/**
 * Recognizes a service's own errors by the status and the start of the response body. Returns undefined to leave the
 * decision to the status alone. The error must not quote arbitrary text from the body. Otherwise a user could point a
 * receiver at an internal service, and use the coordinator to read data from that service.
 */
export type FailureOf = (status: number, body: string) => Outcome | undefined;

export interface PostRequest {
  readonly url: URL;
  readonly proxy: ProxySettings | undefined;
  /** JSON text. */
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** If absent, the response body is not read. */
  readonly failureOf?: FailureOf;
}

/**
 * The HTTP statuses that mean a delivery has failed for good and is not retried. 401, 403 and 404 are left out on
 * purpose: a proxy may return them temporarily while the service behind it is being redeployed.
 */
const PERMANENT_FAILURE_STATUSES: ReadonlySet<number> = new Set([400, 405, 410, 413, 415, 422]);
/** The longest wait that `Retry-After` can ask for, so that one wrong header can't delay notifications for days. */
const MAX_RETRY_AFTER_MS = 3_600_000;
const MAX_READ_BYTES = 1_024;

/** Posts JSON to a receiver, without following redirects. Rejects if there is no response. */
export async function post(
  { url, proxy, body, headers, failureOf }: PostRequest,
  wallMs: () => number,
): Promise<Outcome> {
  const login = Buffer.from(unescape(`${url.username}:${url.password}`)).toString('base64');
  const allHeaders = {
    'content-type': 'application/json',
    'user-agent': `synod/${VERSION}`,
    ...headers,
    ...(url.username === '' && url.password === '' ? {} : { authorization: `Basic ${login}` }),
  };
  const response = await sendPost(new URL(`${url.origin}${url.pathname}${url.search}`), allHeaders, body, proxy);
  const { status } = response;
  if (failureOf === undefined) await response.discard();
  // The status may be the proxy's own.
  const route = proxyFor(url, proxy) === undefined ? '' : routeNote(url, proxy);
  const byStatus = status >= 200 && status < 300 ? DELIVERED : failureOfStatus(status, route);
  const outcome = failureOf?.(status, await startOfBody(response)) ?? byStatus;
  if (outcome.error === '' || outcome.isRefused) return outcome;
  const retryAfterMs = readRetryAfterMs(response.headers, wallMs()) ?? 0;
  return retryAfterMs > 0 ? { ...outcome, retryAfterMs: Math.min(retryAfterMs, MAX_RETRY_AFTER_MS) } : outcome;
}

export function failureOfStatus(status: number, route = ''): Outcome {
  const hint = status < 400 ? ', and redirects are not followed: give the final URL' : '';
  return {
    error: `it answered with status ${status}${route}${hint}`,
    isRefused: PERMANENT_FAILURE_STATUSES.has(status),
  };
}

export function permanentFailure(status: number, reason: string): Outcome {
  return { error: `it answered with status ${status}: ${reason}`, isRefused: true };
}

async function startOfBody({ body }: PostResponse): Promise<string> {
  let start = Buffer.alloc(0);
  try {
    for await (const chunk of body ?? []) {
      start = Buffer.concat([start, chunk]);
      if (start.length >= MAX_READ_BYTES) break;
    }
  } catch {
    // The status has arrived, so a body that breaks off must not turn an accepted message into a failure.
  }
  return start.toString('utf8', 0, MAX_READ_BYTES).trim();
}
