// Decides what the claims of a verified token are good for.
import type { SignIn, SsoProvider, SsoProviderRecord, SsoRule } from '@synod/jobs';
import { rpcError } from '@synod/rpc';

export type Claims = Readonly<Record<string, unknown>>;

/** A verified person or program, and the rule that has matched. */
export interface Admission {
  readonly name: string;
  readonly signIn: SignIn;
  readonly rule: SsoRule;
}

/** OpenID Connect's own limit. */
const MAX_SUBJECT_CHARACTERS = 255;
const MAX_NAME_CHARACTERS = 128;
const MAX_QUOTED_CHARACTERS = 160;
/** gRPC cuts a message at 1,000 bytes, and the advice must not be cut off. */
const MAX_SHOWN_CLAIMS_BYTES = 650;
const MAX_SHOWN_DEPTH = 3;
/** Control characters, invisible formatting such as a change of direction, halves of characters and line breaks. */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
/** These claims describe the token rather than its holder, and would only hide the useful ones. */
const TECHNICAL_CLAIMS = /^(iss|aud|exp|iat|nbf|jti|sid|nonce|auth_time|[acs]t?_hash|_claim_\w+)$/;

export function refused(reason: string, message: string): Error {
  return rpcError('UNAUTHENTICATED', reason, message);
}

/** Finds the first rule whose claims all match. Throws an error that shows the claims if there is none. */
export function admit(provider: SsoProviderRecord, claims: Claims): Admission {
  const subject = claims['sub'];
  if (typeof subject !== 'string' || subject === '' || subject !== printable(subject, MAX_SUBJECT_CHARACTERS)) {
    throw refused(
      'IDENTITY_INVALID',
      `The claim sub must be printable text of 1 to ${MAX_SUBJECT_CHARACTERS} characters.`,
    );
  }
  const matching = provider.rules.filter((rule) => matches(rule, claims));
  const rule = matching.find((candidate) => !namesEmail(candidate) || hasVerifiedEmail(claims));
  if (rule === undefined && matching.length > 0) {
    const message = `A rule names your e-mail address, but ${provider.name} doesn't say that it is verified (email_verified).`;
    throw rpcError('PERMISSION_DENIED', 'EMAIL_UNVERIFIED', message);
  }
  if (rule === undefined) throw rpcError('PERMISSION_DENIED', 'NO_RULE_MATCHES', noRuleMessage(provider, claims));
  const ruleId = provider.ruleIds[provider.rules.indexOf(rule)] ?? 0;
  const signIn = { provider: provider.name, issuer: provider.issuer, subject, ruleId };
  return { name: nameIn(claims) ?? subject, signIn, rule };
}

/** Whether the rules, or the person's name, need a claim that is missing. */
export function lacksClaims({ rules }: SsoProvider, claims: Claims): boolean {
  const names = rules.flatMap((rule) => [...Object.keys(rule.claims), ...(namesEmail(rule) ? ['email_verified'] : [])]);
  return nameIn(claims) === undefined || names.some((name) => claimAt(claims, name) === undefined);
}

function matches(rule: SsoRule, claims: Claims): boolean {
  return Object.entries(rule.claims).every(([name, wanted]) => valuesOf(claimAt(claims, name)).includes(wanted));
}

function namesEmail(rule: SsoRule): boolean {
  return 'email' in rule.claims || '/email' in rule.claims;
}

function hasVerifiedEmail(claims: Claims): boolean {
  return valuesOf(claims['email_verified']).includes('true');
}

function nameIn(claims: Claims): string | undefined {
  const names = [hasVerifiedEmail(claims) && claims['email'], claims['preferred_username']];
  const name = names.find((candidate) => typeof candidate === 'string' && candidate !== '');
  return typeof name === 'string' ? printable(name, MAX_NAME_CHARACTERS) : undefined;
}

/** Returns the claim with this name, or the one that a JSON Pointer leads to. */
function claimAt(claims: Claims, name: string): unknown {
  const unescaped = (key: string) => key.replaceAll('~1', '/').replaceAll('~0', '~');
  let value: unknown = claims;
  for (const key of name.startsWith('/') ? name.slice(1).split('/').map(unescaped) : [name]) {
    value = isObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;
  }
  return value;
}

function isObject(value: unknown): value is Claims {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns a claim's values as text. A number that JSON may have rounded matches nothing. */
function valuesOf(claim: unknown): string[] {
  const isExact = (value: unknown) => ['string', 'boolean'].includes(typeof value) || Number.isSafeInteger(value);
  return [claim].flat().filter(isExact).map(String);
}

/** Shows the caller its own claims, and first those that the rules ask for. The rules' values stay private. */
function noRuleMessage(provider: SsoProvider, claims: Claims): string {
  const asked = provider.rules.flatMap((rule) => Object.keys(rule.claims));
  const shown = [...new Set([...asked, ...namesIn(claims)])].map((name) => {
    const claim = claimAt(claims, name);
    return `${printable(name, MAX_QUOTED_CHARACTERS)} ${claim === undefined ? 'is missing' : `= ${claimText(claim)}`}`;
  });
  const leftOut =
    '_claim_names' in claims || 'hasgroups' in claims
      ? ' The provider has left the groups out, because there are too many: let it send only those that are assigned to this application.'
      : '';
  const advice = `No rule of the provider ${provider.name} matches this account: ask an admin for one.${leftOut}`;
  return `${advice} Its claims: ${joinWithin(shown, '; ', MAX_SHOWN_CLAIMS_BYTES)}`;
}

/** Lists the claims' names as a rule would write them. */
function namesIn(claims: Claims, path: readonly string[] = []): string[] {
  return Object.entries(claims).flatMap(([key, value]) => {
    if (path.length === 0 && TECHNICAL_CLAIMS.test(key)) return [];
    const keys = [...path, key];
    if (isObject(value)) return keys.length < MAX_SHOWN_DEPTH ? namesIn(value, keys) : [];
    if (value === undefined) return [];
    return path.length === 0 ? key : keys.map((it) => `/${it.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  });
}

function claimText(claim: unknown): string {
  const values = valuesOf(claim).map(quoted);
  return Array.isArray(claim) ? `[${joinWithin(values, ', ', MAX_SHOWN_CLAIMS_BYTES / 2)}]` : (values[0] ?? '?');
}

function joinWithin(items: readonly string[], separator: string, maxBytes: number): string {
  let bytes = 0;
  const fitting = items.filter((item) => (bytes += Buffer.byteLength(item + separator)) <= maxBytes);
  const more = items.length - fitting.length;
  return [...fitting, ...(more > 0 ? [`and ${more} more`] : [])].join(separator);
}

/** Quotes text that a caller or a provider has chosen, for a message. */
export function quoted(text: string): string {
  return JSON.stringify(printable(text, MAX_QUOTED_CHARACTERS));
}

function printable(text: string, maxCharacters: number): string {
  return text.slice(0, maxCharacters).replace(UNPRINTABLE, '?');
}
