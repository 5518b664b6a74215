import { signal } from '@preact/signals';
import { current, findCoordinator, isCutOff } from './coordinators.js';
import { isTransient, Problem } from './problem.js';
import { limitConcurrency } from './limit-concurrency.js';
import { withBase } from './public-url.js';
import { refusalText, type Refusal } from './refusal-text.js';

/**
 * How long a read may go unanswered before the console checks the coordinator's health. A timer is needed because a
 * hung coordinator causes no connection error.
 */
const SUSPECT_AFTER_MS = 3_000;
/** The request timeout. It exceeds the 30 s that a coordinator waits for a leader. */
const TIMEOUT_MS = 45_000;

/**
 * Allows at most three read requests at a time. Reads hang while the cluster has no leader, and a browser opens only
 * six connections per host. Without the limit, hung reads would block the event stream, the health checks and the
 * cluster status.
 */
const limited = limitConcurrency(3);

/** True if the cluster requires a token and the browser has no valid session. */
export const needsToken = signal(false);
/**
 * The number of requests that this browser tab has sent to change something in the cluster. Pages reload their data
 * when it increases.
 */
export const changesSent = signal(0);

/**
 * Sends a read-only request, and retries it on another coordinator if needed. With a body, it is sent as a POST.
 * @throws Problem
 */
export async function read<Answer>(path: string, stop?: AbortSignal, body?: object): Promise<Answer> {
  const origin = current.peek();
  const left = new AbortController();
  const unsubscribe = current.subscribe((now) => now !== origin && left.abort());
  const suspicion = setInterval(() => void findCoordinator(), SUSPECT_AFTER_MS);
  const init = body === undefined ? {} : withBody('POST', body);
  const stops = stop === undefined ? [] : [stop];
  const ask = (at: string, ends: readonly AbortSignal[]) => {
    const work = () => send<Answer>(at + withBase(path), init, ends);
    return path === '/v1/cluster?brief=true' ? work() : limited(work);
  };
  try {
    return await ask(origin, [...stops, left.signal]);
  } catch (error) {
    if (stop?.aborted || !isTransient(error)) throw error;
    const search = findCoordinator();
    // `search` is looking for a healthy coordinator. Wait for it only if the current coordinator didn't respond at all
    // (status 0). If the coordinator answered with an error, the user should see that error without waiting for a slow
    // search.
    if ((error as Problem).status === 0) await search;
    if (current.peek() === origin) throw error;
    return await ask(current.peek(), stops);
  } finally {
    clearInterval(suspicion);
    unsubscribe();
  }
}

/**
 * Finds a healthy coordinator and sends it a request that changes something. The request is never retried, because it
 * may have taken effect even if its response was lost.
 * @throws Problem
 */
export async function change<Answer>(
  method: string,
  path: string,
  body?: object,
  headers?: Record<string, string>,
): Promise<Answer> {
  await findCoordinator();
  if (isCutOff.peek()) throw new Problem(0, 'No coordinator answers. Nothing was changed.');
  try {
    return await send<Answer>(
      current.peek() + withBase(path),
      body === undefined ? { method } : withBody(method, body, headers),
    );
  } catch (error) {
    if (!(error instanceof Problem) || error.status !== 0) throw error;
    throw new Problem(0, 'The answer was lost, and the change may have been made. Look before you try again.');
  } finally {
    changesSent.value += 1;
  }
}

function withBody(method: string, body: object, headers?: Record<string, string>): RequestInit {
  return { method, body: JSON.stringify(body), headers: { 'content-type': 'application/json', ...headers } };
}

/** Sends one request to one coordinator, without retries. @throws Problem */
export async function send<Answer>(
  url: string,
  init: RequestInit,
  stops: readonly AbortSignal[] = [],
): Promise<Answer> {
  const end = AbortSignal.any([...stops, AbortSignal.timeout(TIMEOUT_MS)]);
  const lost = (): never => {
    throw new Problem(0, 'The coordinator does not answer.');
  };
  const response = await fetch(url, { ...init, credentials: 'include', cache: 'no-store', signal: end }).catch(lost);
  const text = await response.text().catch(lost);
  isCutOff.value = false;
  if (response.ok) return JSON.parse(text || '{}') as Answer;
  // Behind a proxy with Basic authentication, a coordinator asks for a token with status 403 instead of 401.
  if (response.headers.get('www-authenticate') === 'Bearer' || response.status === 401) needsToken.value = true;
  // An error from a proxy has a different body format than the coordinator's errors.
  const isOurs = response.headers.get('content-type')?.includes('problem+json');
  if (!isOurs) throw new Problem(response.status, `The answer had status ${response.status}.`);
  const refusal = JSON.parse(text) as Refusal;
  throw new Problem(response.status, refusalText(refusal), refusal.code);
}
