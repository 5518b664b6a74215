import type { HttpRules } from '../protocol/guard-protocol.js';

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

export interface Redirect {
  readonly url: URL;
  /** The IP address that answered the request to `url`. */
  readonly from: string;
  readonly target: URL;
}

/** Returns where a response redirects to, or undefined if it is no redirect. Throws if no request can go there. */
export function redirectTarget(status: number, location: string | undefined, from: URL): URL | undefined {
  if (!REDIRECTS.has(status) || location === undefined) return undefined;
  // Node decodes headers as Latin-1. Percent-encode the non-ASCII bytes (usually UTF-8), as browsers do.
  const escaped = location.replace(/[\u0080-\u00ff]/g, (byte) => `%${byte.charCodeAt(0).toString(16)}`);
  if (!URL.canParse(escaped, from.href))
    throw new Error(`it was redirected to ${JSON.stringify(location.slice(0, 500))}, which is not a URL`);
  const target = new URL(escaped, from);
  if (target.protocol !== 'http:' && target.protocol !== 'https:') {
    throw new Error(`it was redirected to ${target.protocol}//, where no request can go`);
  }
  target.username = '';
  target.password = '';
  return target;
}

/**
 * Returns a function that says whether a redirect may lead to a private IP address. By default, that is allowed only
 * for a redirect back to the same server. The same origin isn't enough to prove that, since a host name can resolve
 * differently each time. So the IP address must be the same too. Behind a proxy the address is unknown, and the
 * origin has to do.
 */
export function privateAccessAfter({ url, from, target }: Redirect, rules: HttpRules): (address: string) => boolean {
  const isOwn = target.origin === url.origin;
  return (address) => !rules.forbidPrivate && (rules.privateRedirects || (isOwn && address === from));
}
