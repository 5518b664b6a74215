import { hostOf, isListed, portOf } from './host-list.js';

/** Which proxy serves which requests. It is plain data, so that an agent can send it to its guard. */
export interface ProxySettings {
  /** False without `--outbound-proxy`. The URLs are then those of the ignored variables, without their logins. */
  readonly isEnabled: boolean;
  /** The URL of the proxy for `http:` requests. */
  readonly http?: string | undefined;
  /** The URL of the proxy for `https:` requests. */
  readonly https?: string | undefined;
  /** The hosts that are reached directly, in the format of `NO_PROXY`. */
  readonly noProxy: string;
}

const LOOPBACK = 'localhost,127.0.0.0/8,::1';

/** Returns the proxy for a request to `url`, or undefined if the request goes directly. */
export function proxyFor(url: URL, settings: ProxySettings | undefined): URL | undefined {
  return settings?.isEnabled === true ? matchingProxy(url, settings) : undefined;
}

/**
 * Returns the text to append to the message of a request that got no answer. It names the proxy that was used, or the
 * variable that was ignored. It is empty if no proxy applies to `url`.
 */
export function routeNote(url: URL, settings: ProxySettings | undefined): string {
  const proxy = settings && matchingProxy(url, settings);
  if (proxy === undefined) return '';
  if (settings?.isEnabled === true) return ` (through the proxy ${proxy.origin})`;
  const variable = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  return ` (${variable} is set, but is used only with --outbound-proxy env)`;
}

function matchingProxy(url: URL, settings: ProxySettings): URL | undefined {
  const text = url.protocol === 'https:' ? settings.https : settings.http;
  if (text === undefined || isListed(hostOf(url), portOf(url), settings.noProxy)) return undefined;
  const proxy = new URL(text);
  // A proxy on another host would take a loopback address to mean that host.
  return isLoopback(url) && !isLoopback(proxy) ? undefined : proxy;
}

function isLoopback(url: URL): boolean {
  return isListed(hostOf(url), portOf(url), LOOPBACK);
}
