// Signs a person in at an OpenID Connect provider. The tab keeps the sign-in's state, so any coordinator can finish it.
import { signal } from '@preact/signals';
import { messageOf } from '../api/problem.js';
import { withBase } from '../api/public-url.js';
import { change, needsToken, read } from '../api/requests.js';
import { endSession, signIn } from '../api/session.js';
import type { BegunSignIn, FinishedSignIn, SignInProviderList } from '../api/types.js';
import { address, replaceAddress } from './router.js';

const CALLBACK_PATH = '/sign-in';
const HANDLE_KEY = 'synod-sign-in-handle';
const PAGE_KEY = 'synod-sign-in-page';
/** A path of this console. A browser would take `//host` or `/\host` for another site. */
const OWN_PAGE = /^\/([a-z?]|$)/;

/** True while the console turns a provider's answer into a session. */
export const isFinishing = signal(false);
/** Why the last sign-in at a provider has failed. */
export const refusal = signal<string | undefined>(undefined);

/** Returns the names of the providers at which people can sign in. */
export async function listProviders(): Promise<string[]> {
  const { providers } = await read<SignInProviderList>('/v1/sso/providers');
  return providers.filter(({ forPeople }) => forPeople).map(({ name }) => name);
}

/** Leaves the console for the provider's page. */
export async function beginSignIn(provider: string): Promise<void> {
  refusal.value = undefined;
  try {
    const redirectUri = location.origin + withBase(CALLBACK_PATH);
    const { url, handle } = await read<BegunSignIn>('/v1/sso:begin', undefined, { provider, redirectUri });
    sessionStorage.setItem(HANDLE_KEY, handle);
    sessionStorage.setItem(PAGE_KEY, address.value.pathname + address.value.search);
    location.assign(url);
  } catch (error) {
    refusal.value = messageOf(error);
  }
}

/**
 * Finishes this tab's sign-in if a provider has just sent the browser back. The provider's code is gone from the address
 * bar and the history before any request is sent.
 */
export async function finishSignIn(): Promise<void> {
  const { pathname, search } = address.value;
  if (pathname !== CALLBACK_PATH) return;
  const handle = take(HANDLE_KEY);
  const page = take(PAGE_KEY) ?? '/';
  replaceAddress(OWN_PAGE.test(page) ? page : '/');
  if (handle === null || search === '') return;
  needsToken.value = true;
  isFinishing.value = true;
  try {
    const request = { handle, callbackQuery: search.slice(1) };
    const { session } = await change<FinishedSignIn>('POST', '/v1/sso:finish', request);
    // Another tab may have signed in meanwhile, and the new session replaces its cookie.
    await endSession();
    await signIn(session?.token ?? '');
  } catch (error) {
    refusal.value = messageOf(error);
  } finally {
    isFinishing.value = false;
  }
}

function take(key: string): string | null {
  const value = sessionStorage.getItem(key);
  sessionStorage.removeItem(key);
  return value;
}
