import { signal } from '@preact/signals';
import { current, findCoordinator, isCutOff } from './coordinators.js';
import { isPassing, Problem } from './problem.js';
import { turns } from './turns.js';

/** A coordinator that hangs breaks no connection: after this long without an answer it is probed. */
const SUSPECT_AFTER_MS = 3_000;
/** Above the 30 s for which a coordinator waits for a leader. */
const TIMEOUT_MS = 45_000;

/** Without a leader reads wait. Of a browser's six connections some must stay free for the stream, probes, and the status that says why. */
const inTurn = turns(3);

/** The cluster wants a token, and the browser has none that counts. */
export const needsToken = signal(false);
/** Rises with each change that this tab has asked for. */
export const changesSent = signal(0);

/** Changes nothing, so it is repeated at another coordinator. With a body it is a POST. @throws Problem */
export async function read<Answer>(path: string, stop?: AbortSignal, body?: object): Promise<Answer> {
  const origin = current.peek();
  const left = new AbortController();
  const unsubscribe = current.subscribe((now) => now !== origin && left.abort());
  const suspicion = setInterval(() => void findCoordinator(), SUSPECT_AFTER_MS);
  const init = body === undefined ? {} : withBody('POST', body);
  const stops = stop === undefined ? [] : [stop];
  const ask = (at: string, ends: readonly AbortSignal[]) => {
    const work = () => send<Answer>(at + path, init, ends);
    return path === '/v1/cluster?brief=true' ? work() : inTurn(work);
  };
  try {
    return await ask(origin, [...stops, left.signal]);
  } catch (error) {
    if (stop?.aborted || !isPassing(error)) throw error;
    const search = findCoordinator();
    // A refusal is told at once: the search may wait for a member that hangs.
    if ((error as Problem).status === 0) await search;
    if (current.peek() === origin) throw error;
    return await ask(current.peek(), stops);
  } finally {
    clearInterval(suspicion);
    unsubscribe();
  }
}

/** Sent once, to a coordinator that has just answered: a change whose answer is lost may have been made. @throws Problem */
export async function change<Answer>(method: string, path: string, body?: object): Promise<Answer> {
  await findCoordinator();
  if (isCutOff.peek()) throw new Problem(0, 'No coordinator answers. Nothing was changed.');
  try {
    return await send<Answer>(current.peek() + path, body === undefined ? { method } : withBody(method, body));
  } catch (error) {
    if (!(error instanceof Problem) || error.status !== 0) throw error;
    throw new Problem(0, 'The answer was lost, and the change may have been made. Look before you try again.');
  } finally {
    changesSent.value += 1;
  }
}

function withBody(method: string, body: object): RequestInit {
  return { method, body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
}

/** One request to one coordinator. @throws Problem */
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
  if (response.status === 401) needsToken.value = true;
  // A proxy in between answers in a form of its own.
  const isOurs = response.headers.get('content-type')?.includes('problem+json');
  const detail = isOurs ? (JSON.parse(text) as { detail: string }).detail : `The answer had status ${response.status}.`;
  throw new Problem(response.status, detail);
}
