import { mkdirSync } from 'node:fs';
import type { Clock, Timers } from '@synod/base';
import { routeNote } from '@synod/outbound';
import { RESULT_MAX_BYTES } from '@synod/wire/limits';
import { attemptDirectory, type DataDirectory } from '../../shared/storage/data-directory.js';
import type { RequestOrder, StartOrder } from '../../shared/protocol/guard-protocol.js';
import { masked, Masker } from '../../shared/secrets/masker.js';
import type { RequestOutcome, Requester } from './request-attempt.js';
import { readSecrets, type AttemptSecrets } from '../secrets/secrets.js';
import { exchange, type Answer } from '../../shared/http/exchange.js';
import { isProxyUnusable, reasonWithRoute, statusText } from '../../shared/http/failure-reason.js';
import { privateAccessAfter, redirectTarget } from '../../shared/http/redirects.js';
import { encodeResult } from './result.js';
import { snoozeMsOf } from './snooze.js';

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
export function httpRequester(modules: {
  readonly clock: Pick<Clock, 'wallMs'>;
  readonly timers: Timers;
  readonly directory: DataDirectory;
}): Requester {
  return {
    prepare({ key }) {
      mkdirSync(attemptDirectory(modules.directory, key).root, { recursive: true, mode: 0o700 });
    },
    async send(order, signal) {
      const limit = new AbortController();
      const { requestTimeoutMs, rules } = order.request;
      const cancel = modules.timers.after(requestTimeoutMs, () => limit.abort());
      let secrets: AttemptSecrets | undefined;
      try {
        secrets = await readSecrets(order);
        return await follow(order, secrets, AbortSignal.any([signal, limit.signal]), modules.clock);
      } catch (error) {
        const url = new URL(order.request.url);
        if (limit.signal.aborted) {
          const message = `no complete answer in ${requestTimeoutMs} ms${routeNote(url, rules.proxy)}`;
          return { outcome: 'timedOut', message, result: '' };
        }
        const message = maskedText(reasonWithRoute(error, url, rules), secrets?.hidden ?? []);
        // After a redirect the error is wrapped, so that a request which a server has answered doesn't count as lost.
        return { outcome: isProxyUnusable(error) ? 'lost' : 'failed', message, result: '' };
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
  clock: Pick<Clock, 'wallMs'>,
): Promise<RequestOutcome> {
  const { request } = order;
  const { rules } = request;
  let url = new URL(request.url);
  let { method } = request;
  let body = Buffer.from(request.body, 'base64');
  let headers: Record<string, string> = {
    'user-agent': 'synod',
    'accept-encoding': 'identity',
    ...lowerCased(request.headers),
    ...lowerCased(values),
  };
  let mayReachPrivate = (_address: string): boolean => !rules.forbidPrivate;
  for (let redirects = 0; ; redirects += 1) {
    const sent = { ...headers, ...identityOf(order) };
    const options = { method, url, headers: sent, body, rules, mayReachPrivate, maxBodyBytes: RESULT_MAX_BYTES };
    const answer = await exchange(options, signal).catch((error: unknown) => {
      if (redirects === 0) throw error;
      throw new Error(`redirected to ${url.href.slice(0, 500)}: ${reasonWithRoute(error, url, rules)}`, {
        cause: error,
      });
    });
    const mayFollow = redirects < request.maxRedirects;
    const target = mayFollow ? redirectTarget(answer.status, answer.headers['location'], url) : undefined;
    if (target === undefined) {
      const ended = outcomeOf(request, answer, url, hidden);
      const snoozeMs = request.maySnooze && ended.outcome === 'failed' ? snoozeMsOf(answer, clock.wallMs()) : undefined;
      return snoozeMs === undefined ? ended : { ...ended, snoozeMs };
    }
    const isOwn = target.origin === url.origin;
    mayReachPrivate = privateAccessAfter({ url, from: answer.from, target }, rules);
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

function outcomeOf(
  { expectedStatuses, rules }: RequestOrder,
  answer: Answer,
  url: URL,
  hidden: readonly Buffer[],
): RequestOutcome {
  const result = resultOf(answer, url, hidden);
  const isExpected = expectedStatuses.some(({ from, to }) => answer.status >= from && answer.status <= to);
  if (isExpected) return { outcome: 'succeeded', message: '', ...result };
  const expected = expectedStatuses.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`)).join(', ');
  return { outcome: 'failed', message: `${statusText(answer.status, url, rules)}; expected: ${expected}`, ...result };
}

function resultOf(
  answer: Answer,
  url: URL,
  hidden: readonly Buffer[],
): Pick<RequestOutcome, 'result' | 'resultMasked'> {
  const shown = maskedAnswer(answer, hidden);
  const encoded = encodeResult(shown, maskedText(url.href, hidden));
  const result = encoded.toString('base64');
  if (hidden.length === 0) return { result };
  // Masking has changed the result if the unmasked response encodes differently. In a truncated body, masking also drops
  // the start of a secret at the very end, which counts as part of the truncation.
  const body = answer.truncated ? answer.body.subarray(0, shown.body.length) : answer.body;
  return { result, resultMasked: !encoded.equals(encodeResult({ ...answer, body }, url.href)) };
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
