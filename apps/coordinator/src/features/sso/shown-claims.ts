// Shows callers their own claims in a refusal, so that an admin can write a rule from it. The rules' values stay private.
import type { SsoProvider } from '@synod/jobs';
import { claimAt, isObject, MAX_QUOTED_CHARACTERS, printable, quoted, valuesOf } from './claims.js';
import type { Claims } from './claims.js';

/** gRPC cuts a message at 1,000 bytes. This leaves room for the count of the claims that don't fit. */
const MAX_MESSAGE_BYTES = 960;
/** A long list, such as that of the groups, must leave room for the other claims. */
const MAX_LIST_BYTES = 300;
/** The rules may name hundreds of claims that this account lacks. */
const MAX_MISSING_NAMES = 4;
const MAX_DEPTH = 4;
/** These claims describe the token rather than its holder, and would only hide the useful ones. */
const TECHNICAL_CLAIMS = /^(iss|aud|exp|iat|nbf|jti|sid|nonce|auth_time|[acs]t?_hash|_claim_\w+)$/;

/** Appends as many claims as fit to a message, and first those that the rules ask for. */
export function withClaims(message: string, provider: SsoProvider, claims: Claims): string {
  const asked = [...new Set(provider.rules.flatMap((rule) => Object.keys(rule.claims)))];
  const surplus = new Set(asked.filter((name) => claimAt(claims, name) === undefined).slice(MAX_MISSING_NAMES));
  const own = Object.entries(claims).flatMap(([key, value]) =>
    TECHNICAL_CLAIMS.test(key) ? [] : namesIn(value, [key]),
  );
  const shown = [...new Set([...asked, ...own])]
    .filter((name) => !surplus.has(name))
    .map((name) => `${printable(name, MAX_QUOTED_CHARACTERS)} ${claimText(claimAt(claims, name))}`);
  const start = `${message} Its claims: `;
  return start + joinWithin(shown, '; ', MAX_MESSAGE_BYTES - Buffer.byteLength(start));
}

/** Lists the names by which a rule would refer to the value at `path`, or to the values in it. */
function namesIn(value: unknown, path: readonly string[]): string[] {
  if (isObject(value) || (Array.isArray(value) && value.some(isObject))) {
    if (path.length >= MAX_DEPTH) return [];
    return Object.entries(value).flatMap(([key, member]) => namesIn(member, [...path, key]));
  }
  if (value === undefined) return [];
  const [first = ''] = path;
  if (path.length === 1 && !first.startsWith('/')) return [first];
  return [path.map((key) => `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('')];
}

function claimText(claim: unknown): string {
  if (claim === undefined) return 'is missing';
  const values = valuesOf(claim).map(quoted);
  return Array.isArray(claim) ? `= [${joinWithin(values, ', ', MAX_LIST_BYTES)}]` : `= ${values[0] ?? '?'}`;
}

/** An item that doesn't fit is counted, and shorter ones after it are still shown. */
function joinWithin(items: readonly string[], separator: string, maxBytes: number): string {
  const fitting: string[] = [];
  let leftBytes = maxBytes;
  for (const item of items) {
    const bytes = Buffer.byteLength(item + separator);
    if (bytes > leftBytes) continue;
    fitting.push(item);
    leftBytes -= bytes;
  }
  const more = items.length - fitting.length;
  return [...fitting, ...(more > 0 ? [`and ${more} more`] : [])].join(separator);
}
