import { signal } from '@preact/signals';
import { publicUrl, withBase } from './public-url.js';
import type { Member } from './types.js';

const PROBE_TIMEOUT_MS = 4_000;
const LOOPBACK = /^(127(\.\d+){3}|\[::1\]|(.+\.)?localhost)$/;

/** Whether the page comes from the user's own machine, as that of a local cluster does. */
export const isLocalPage = LOOPBACK.test(location.hostname);
/** The origin of the coordinator that the page currently sends its requests to. */
export const current = signal(location.origin);
/**
 * The HTTP origin (scheme, host and port) of each coordinator, by coordinator id. The cluster status has no address for
 * an unreachable coordinator, so its last known origin is kept.
 */
export const origins = signal<ReadonlyMap<string, string>>(new Map());
/** True if no coordinator responded the last time that the console looked for one. */
export const isCutOff = signal(false);

let search: Promise<void> | undefined;

export function learnMembers(members: readonly Member[]): void {
  const known = members.flatMap(({ id, httpAddress }) => {
    const origin = httpAddress === '' ? origins.peek().get(id) : originOf(httpAddress);
    return origin === undefined ? [] : [[id, origin] as const];
  });
  origins.value = new Map(isBehindProxy(known.map(([, origin]) => origin)) ? [] : known);
}

/**
 * Whether the page came through a proxy, which then chooses the coordinator. The browser may be unable to reach the
 * coordinators directly, and must not send the token around the proxy.
 */
function isBehindProxy(memberOrigins: readonly string[]): boolean {
  return location.origin === publicUrl?.origin && !memberOrigins.includes(location.origin);
}

function originOf(httpAddress: string): string | undefined {
  const text = `${location.protocol}//${httpAddress}`;
  if (!URL.canParse(text)) return undefined;
  const url = new URL(text);
  // Ignore a coordinator's loopback address if this page was loaded from another host. The address would point to the
  // user's own machine, and the access token must not be sent to whatever listens there.
  if (LOOPBACK.test(url.hostname) && !isLocalPage) return undefined;
  // Cookies are scoped by host name, so keep using `localhost` if the page was loaded from there.
  if (url.hostname === '127.0.0.1' && location.hostname === 'localhost') url.hostname = 'localhost';
  return url.origin;
}

export function otherOrigins(): string[] {
  return [...new Set([location.origin, ...origins.peek().values()])].filter((origin) => origin !== current.peek());
}

/**
 * Keeps the current coordinator if it is ready, and otherwise switches to the best available one. Concurrent callers
 * share one search.
 */
export function findCoordinator(): Promise<void> {
  return (search ??= choose().finally(() => (search = undefined)));
}

async function choose(): Promise<void> {
  const own = await probe(current.peek());
  const others = own.answer === 'ready' ? [] : await Promise.all(otherOrigins().map(probe));
  // Prefer a ready coordinator. Next best is one that is running but not ready, because it can report what is wrong
  // with the cluster.
  const [best] = ['ready', 'unready', 'foreign'].flatMap((wanted) =>
    [own, ...others].filter(({ answer }) => answer === wanted),
  );
  isCutOff.value = best === undefined;
  if (best?.answer === 'foreign') location.assign(best.origin + location.pathname + location.search);
  else if (best !== undefined) current.value = best.origin;
}

/**
 * Checks whether the coordinator at `origin` is usable. The answer `foreign` means that it is running, but rejects this
 * page's origin or login cookie. To use such a coordinator, the browser has to reload the console from it.
 */
async function probe(origin: string): Promise<{ origin: string; answer: 'ready' | 'unready' | 'foreign' | 'none' }> {
  const deadline = AbortSignal.timeout(PROBE_TIMEOUT_MS);
  const statusOf = (path: string, mode: RequestMode = 'cors') =>
    fetch(origin + withBase(path), { mode, credentials: 'include', cache: 'no-store', signal: deadline })
      .then((response) => response.text().then(() => response.status))
      .catch(() => undefined);
  const isOwn = origin === location.origin;
  const status = await statusOf('/readyz');
  if (status === undefined) {
    const lives = !isOwn && (await statusOf('/readyz', 'no-cors')) !== undefined;
    return { origin, answer: lives ? 'foreign' : 'none' };
  }
  if (!isOwn && origin !== current.peek() && (await statusOf('/v1/me')) === 401) return { origin, answer: 'foreign' };
  return { origin, answer: status === 200 ? 'ready' : 'unready' };
}
