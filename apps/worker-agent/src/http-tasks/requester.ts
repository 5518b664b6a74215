import { mkdirSync } from 'node:fs';
import type { Timers } from '@synod/base';
import { RESULT_MAX_BYTES } from '@synod/wire/limits';
import { attemptDirectory, type DataDirectory } from '../storage/data-directory.js';
import type { RequestOrder, StartOrder } from '../guard/guard-protocol.js';
import { messageOf } from '../platform/platform.js';
import { masked, Masker } from '../secrets/masker.js';
import type { RequestOutcome, Requester } from './request-attempt.js';
import { readSecrets, type AttemptSecrets } from '../secrets/secrets.js';
import { exchange, type Answer } from './exchange.js';
import { encodeResult } from './result.js';

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
/** Headers that are dropped on a redirect to another origin: the host name, credentials and job data. */
const ORIGIN_HEADERS = /^(host|authorization|cookie|synod-results|synod-item)$|api-?key|token|secret|password/;
/**
 * Matches the headers that describe the request body. They are removed when a redirect turns the request into a GET
 * without a body.
 */
const BODY_HEADERS = /^content-/;

/**
 * Creates the function that runs `http` jobs. It sends their requests directly from this process, without starting a
 * child process.
 */
export function httpRequester(modules: { readonly timers: Timers; readonly directory: DataDirectory }): Requester {
  return {
    prepare({ key }) {
      mkdirSync(attemptDirectory(modules.directory, key).root, { recursive: true, mode: 0o700 });
    },
    async send(order, signal) {
      const limit = new AbortController();
      const { requestTimeoutMs } = order.request;
      const cancel = modules.timers.after(requestTimeoutMs, () => limit.abort());
      let secrets: AttemptSecrets | undefined;
      try {
        secrets = await readSecrets(order);
        return await follow(order, secrets, AbortSignal.any([signal, limit.signal]));
      } catch (error) {
        const message = limit.signal.aborted
          ? `no complete answer in ${requestTimeoutMs} ms`
          : maskedText(reasonOf(error), secrets?.hidden ?? []);
        return { outcome: limit.signal.aborted ? 'timedOut' : 'failed', message, result: '' };
      } finally {
        cancel();
      }
    },
  };
}

async function follow(
  order: StartOrder & { readonly request: RequestOrder },
  { values, hidden }: AttemptSecrets,
  signal: AbortSignal,
): Promise<RequestOutcome> {
  const { request } = order;
  const { rules } = request;
  let url = new URL(request.url);
  let { method } = request;
  let body = Buffer.from(request.body, 'base64');
  let headers: Record<string, string> = {
    'user-agent': 'synod',
    ...lowerCased(request.headers),
    ...lowerCased(values),
  };
  let mayReachPrivate = (_address: string): boolean => !rules.forbidPrivate;
  for (let redirects = 0; ; redirects += 1) {
    const sent = { ...headers, ...identityOf(order) };
    const options = { method, url, headers: sent, body, mayReachPrivate, maxBodyBytes: RESULT_MAX_BYTES };
    const answer = await exchange(options, signal).catch((error: unknown) => {
      if (redirects === 0) throw error;
      throw new Error(`redirected to ${url.href.slice(0, 500)}: ${reasonOf(error)}`, { cause: error });
    });
    const target = redirects < request.maxRedirects ? targetOf(answer, url) : undefined;
    if (target === undefined) return outcomeOf(request, maskedAnswer(answer, hidden), maskedText(url.href, hidden));
    const isOwn = target.origin === url.origin;
    // Decide whether the redirect may lead to a private IP address. By default, that is allowed only for a redirect
    // back to the same server. The same origin isn't enough to prove that, since a host name can resolve differently
    // each time. So the IP address must be the same too.
    mayReachPrivate = (address) =>
      !rules.forbidPrivate && (rules.privateRedirects || (isOwn && address === answer.from));
    if (!isOwn) headers = withoutValues(without(headers, ORIGIN_HEADERS), hidden);
    // As in browsers, a 303 turns the request into a GET, and so does a 301 or 302 after a POST.
    const becomesGet = answer.status === 303 ? method !== 'HEAD' : answer.status < 303 && method === 'POST';
    if (becomesGet) {
      method = 'GET';
      body = Buffer.alloc(0);
      headers = without(headers, BODY_HEADERS);
    }
    url = target;
  }
}

function targetOf({ status, headers }: Answer, from: URL): URL | undefined {
  const { location } = headers;
  if (!REDIRECTS.has(status) || location === undefined) return undefined;
  // Node decodes headers as Latin-1. Percent-encode the non-ASCII bytes (usually UTF-8), as browsers do.
  const escaped = location.replace(/[\u0080-\u00ff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
  if (!URL.canParse(escaped, from.href))
    throw new Error(`it was redirected to ${JSON.stringify(location.slice(0, 500))}, which is not a URL`);
  const target = new URL(escaped, from);
  if (target.protocol !== 'http:' && target.protocol !== 'https:') {
    throw new Error(`it was redirected to ${target.protocol}//, where no request can go`);
  }
  target.username = '';
  target.password = '';
  return target;
}

function outcomeOf({ expectedStatuses }: RequestOrder, answer: Answer, url: string): RequestOutcome {
  const result = encodeResult(answer, url).toString('base64');
  const isExpected = expectedStatuses.some(({ from, to }) => answer.status >= from && answer.status <= to);
  if (isExpected) return { outcome: 'succeeded', message: '', result };
  const expected = expectedStatuses.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`)).join(', ');
  return { outcome: 'failed', message: `HTTP status ${answer.status}; expected: ${expected}`, result };
}

/**
 * Masks any of the job's secrets that the server repeated in its response. A truncated body may end in the middle of a
 * secret, and masking wouldn't recognize that fragment. So such a fragment is cut off.
 */
function maskedAnswer(answer: Answer, hidden: readonly Buffer[]): Answer {
  const headers = Object.entries(answer.headers).map(([name, value]) => [name, maskedText(value, hidden)] as const);
  const body = answer.truncated ? new Masker(hidden).push(answer.body) : masked(answer.body, hidden);
  return { ...answer, headers: Object.fromEntries(headers), body };
}

function maskedText(text: string, hidden: readonly Buffer[]): string {
  return masked(Buffer.from(text), hidden).toString();
}

function withoutValues(headers: Readonly<Record<string, string>>, hidden: readonly Buffer[]): Record<string, string> {
  const secrets = new Set(hidden.map(String));
  return Object.fromEntries(Object.entries(headers).filter(([, value]) => !secrets.has(value)));
}

function identityOf({ jobId, attempt, fencingToken }: StartOrder): Record<string, string> {
  return { 'synod-job-id': jobId, 'synod-attempt': String(attempt), 'synod-fencing-token': fencingToken };
}

function lowerCased(headers: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]));
}

function without(headers: Readonly<Record<string, string>>, names: RegExp): Record<string, string> {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !names.test(name)));
}

/** Describes a request error for users. If several addresses were tried, lists the error of each. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(messageOf).join('; ');
  const { code = '' } = error as NodeJS.ErrnoException;
  const message = messageOf(error);
  if (code === 'ECONNRESET') return 'the connection was closed before the answer was complete';
  if (/wrong version number/.test(message)) return 'the server does not speak https on this port';
  if (!/SELF_SIGNED|UNABLE_TO/.test(code)) return message;
  return `${message}: if it is to be trusted, start the worker agent with NODE_EXTRA_CA_CERTS=FILE, its authority in PEM`;
}
