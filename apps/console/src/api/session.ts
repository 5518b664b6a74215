import { signal } from '@preact/signals';
import { current, findCoordinator, learnMembers, otherOrigins } from './coordinators.js';
import { withBase } from './public-url.js';
import { needsToken, read, send } from './requests.js';
import type { Caller, Cluster } from './types.js';

const OTHERS_TIMEOUT_MS = 5_000;
const END_SESSION_TIMEOUT_MS = 5_000;
const SESSION_PATH = withBase('/v1/session');

export const caller = signal<Caller | undefined>(undefined);
/** The origins of coordinators where the last sign-out failed. The browser may still have their session cookies. */
export const notSignedOutAt = signal<readonly string[]>([]);

const tabs = new BroadcastChannel('synod-session');
tabs.onmessage = ({ data }) => setSignedIn(data === true);

/**
 * Whether the user may call the API method with this `operationId`. This only decides which controls are shown; the
 * coordinator enforces access.
 */
export function may(method: string, queue?: string): boolean {
  const queues = caller.value?.token?.queues ?? [];
  const coversQueue = queue === undefined || queues.length === 0 || queues.includes(queue || 'default');
  return coversQueue && caller.value?.methods.includes(method) === true;
}

/**
 * Signs in by exchanging the token for a session cookie at every coordinator. All of them are contacted now because the
 * page doesn't store the token, and so couldn't sign in later when it switches to another coordinator.
 */
export async function signIn(token: string): Promise<void> {
  if (!/^[!-~]+$/.test(token)) throw new Error('That is no token: copy it again, without anything around it.');
  // An `Authorization` header would replace the password that the browser sends to a proxy.
  const init = { method: 'POST', headers: { 'synod-token': token } };
  await findCoordinator();
  await send(current.peek() + SESSION_PATH, init);
  learnMembers((await read<Cluster>('/v1/cluster?brief=true')).members);
  await atOthers(init);
  notSignedOutAt.value = [];
  tabs.postMessage(true);
  setSignedIn(true);
}

export async function signOut(): Promise<void> {
  await findCoordinator();
  if (caller.peek()?.token?.provider) await endSession();
  await send(current.peek() + SESSION_PATH, { method: 'DELETE' });
  // Sign out at the other coordinators, and record those where it failed. Ignore failures on the current coordinator's
  // host. Cookies are shared by all ports of a host, so the request above has already deleted the cookie for that host.
  const { hostname } = new URL(current.peek());
  notSignedOutAt.value = (await atOthers({ method: 'DELETE' })).filter((it) => new URL(it).hostname !== hostname);
  tabs.postMessage(false);
  setSignedIn(false);
}

/** Ends a session of single sign-on. That needs a leader, and the cookies must be removed even if there is none. */
export async function endSession(): Promise<void> {
  const stops = [AbortSignal.timeout(END_SESSION_TIMEOUT_MS)];
  await send(current.peek() + withBase('/v1/sso:signOut'), { method: 'POST' }, stops).catch(() => undefined);
}

function setSignedIn(isSignedIn: boolean): void {
  if (!isSignedIn || needsToken.peek()) caller.value = undefined;
  needsToken.value = !isSignedIn;
}

/**
 * Sends a sign-in or sign-out request to every coordinator except the current one. Returns the origins of the
 * coordinators at which the request failed.
 */
async function atOthers(init: RequestInit): Promise<string[]> {
  const others = otherOrigins();
  const stops = [AbortSignal.timeout(OTHERS_TIMEOUT_MS)];
  const results = await Promise.allSettled(others.map((origin) => send(origin + SESSION_PATH, init, stops)));
  return others.filter((_, index) => results[index]?.status === 'rejected');
}
