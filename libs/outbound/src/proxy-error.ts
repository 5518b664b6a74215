import { TypedError } from '@synod/base';

export type ProxyFacts =
  /** The proxy can't be reached, or refuses the login. No request of this host gets through. */
  | { readonly code: 'proxyUnusable' }
  /** The proxy works, but may not or can't connect to this destination. */
  | { readonly code: 'proxyRefused'; readonly status: number };

/** A request did not get past the proxy, so its destination has received nothing. */
export class ProxyError extends TypedError<ProxyFacts> {}

export function proxyUnreachable(proxy: URL, cause: unknown): ProxyError {
  const { message, code = '' } = cause as NodeJS.ErrnoException;
  const advice = /SELF_SIGNED|UNABLE_TO/.test(code)
    ? "; to trust it, set NODE_EXTRA_CA_CERTS to its authority's PEM file"
    : '';
  const text = `the proxy ${proxy.origin} can't be reached: ${message || code}${advice}`;
  return new ProxyError({ code: 'proxyUnusable' }, text, { cause });
}

export function proxyRefusal(proxy: URL, destination: string, status: number): ProxyError {
  // The standard status is 407, but tinyproxy answers a wrong password with 401.
  if (status === 407 || status === 401) {
    const problem = proxy.username === '' ? 'demands a login' : 'refused the login';
    const text = `the proxy ${proxy.origin} ${problem} (status ${status}): check the user and password in its URL`;
    return new ProxyError({ code: 'proxyUnusable' }, text);
  }
  const text = `the proxy ${proxy.origin} did not connect to ${destination} (status ${status})`;
  return new ProxyError({ code: 'proxyRefused', status }, text);
}
