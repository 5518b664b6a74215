import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { errnoOf } from '../platform/platform.js';
import { isPrivateAddress, PrivateAddressError } from './addresses.js';

/** Stands for the address of a server behind a proxy, which only the proxy knows. */
export const BEHIND_PROXY = 'behind the proxy';

/**
 * Applies the rules for private networks to a request that a proxy will make, and throws if they forbid it. Returns an
 * address of the host that has passed the check, or undefined if the request may go to any address.
 */
export async function checkProxiedDestination(
  host: string,
  mayReachPrivate: (address: string) => boolean,
  signal: AbortSignal,
): Promise<string | undefined> {
  // No lookup is needed then, which matters where only the proxy can resolve names.
  if (mayReachPrivate(BEHIND_PROXY)) return undefined;
  const found = await addressesOf(host, signal).catch((cause: unknown) => {
    signal.throwIfAborted();
    const problem = `this host can't resolve ${host} (${errnoOf(cause)}), so it can't tell whether that is in a private network`;
    const advice =
      'to leave that to the proxy, start the worker agent with --http-private-redirects and without --http-forbid-private';
    throw new Error(`${problem}; ${advice}`, { cause });
  });
  // The proxy may choose any of the addresses.
  if (found.some(({ address }) => isPrivateAddress(address))) throw new PrivateAddressError(host);
  // The proxy may lack a route for IPv6.
  return (found.find(({ family }) => family === 4) ?? found[0])?.address;
}

/** A lookup can't be aborted, and may take long where no name server answers. An abort therefore only ends the wait. */
function addressesOf(host: string, signal: AbortSignal): Promise<LookupAddress[]> {
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason as Error);
    signal.addEventListener('abort', onAbort, { once: true });
    void lookup(host, { all: true })
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', onAbort));
  });
}
