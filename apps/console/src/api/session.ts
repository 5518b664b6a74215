import { signal } from '@preact/signals';
import { current, findCoordinator, learnMembers, otherOrigins } from './coordinators.js';
import { needsToken, read, send } from './requests.js';
import type { Caller, Cluster } from './types.js';

const OTHERS_TIMEOUT_MS = 5_000;

export const caller = signal<Caller | undefined>(undefined);
/** Coordinators that did not take the last sign-out: the browser may still have their cookies. */
export const notSignedOutAt = signal<readonly string[]>([]);

const tabs = new BroadcastChannel('synod-session');
tabs.onmessage = ({ data }) => setSignedIn(data === true);

/** Whether the caller may do this, by its `operationId`. It only decides what is shown: the coordinator checks. */
export function may(method: string, queue?: string): boolean {
  const queues = caller.value?.token?.queues ?? [];
  const coversQueue = queue === undefined || queues.length === 0 || queues.includes(queue || 'default');
  return coversQueue && caller.value?.methods.includes(method) === true;
}

/** Trades the token for a cookie of each member, now, as it is kept nowhere for later. */
export async function signIn(token: string): Promise<void> {
  if (!/^[!-~]+$/.test(token)) throw new Error('That is no token: copy it again, without anything around it.');
  const init = { method: 'POST', headers: { authorization: `Bearer ${token}` } };
  await findCoordinator();
  await send(`${current.peek()}/v1/session`, init);
  learnMembers((await read<Cluster>('/v1/cluster?brief=true')).members);
  await atOthers(init);
  notSignedOutAt.value = [];
  tabs.postMessage(true);
  setSignedIn(true);
}

export async function signOut(): Promise<void> {
  await findCoordinator();
  await send(`${current.peek()}/v1/session`, { method: 'DELETE' });
  // Cookies go by host, whatever the port.
  const { hostname } = new URL(current.peek());
  notSignedOutAt.value = (await atOthers({ method: 'DELETE' })).filter((it) => new URL(it).hostname !== hostname);
  tabs.postMessage(false);
  setSignedIn(false);
}

function setSignedIn(isSignedIn: boolean): void {
  if (!isSignedIn || needsToken.peek()) caller.value = undefined;
  needsToken.value = !isSignedIn;
}

/** Returns the origins at which it failed. */
async function atOthers(init: RequestInit): Promise<string[]> {
  const others = otherOrigins();
  const stops = [AbortSignal.timeout(OTHERS_TIMEOUT_MS)];
  const results = await Promise.allSettled(others.map((origin) => send(`${origin}/v1/session`, init, stops)));
  return others.filter((_, index) => results[index]?.status === 'rejected');
}
