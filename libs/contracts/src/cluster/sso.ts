import type { RevokeSessions, SetSso, SsoProvider, SsoRule } from '@synod/jobs';
import {
  ENUM_NAMES,
  HIDDEN_CLIENT_SECRET,
  SESSION_TTL_DEFAULT_MS,
  SESSION_TTL_MAX_MS,
  SSO_MAX_BYTES,
  SSO_MAX_PROVIDERS,
  SSO_MAX_RULE_CLAIMS,
  SSO_MAX_RULES,
} from '@synod/wire';
import type {
  WireRevokeSessionsRequest,
  WireSetSsoRequest,
  WireSsoProvider,
  WireSsoProviderInput,
  WireSsoRule,
} from '@synod/wire';
import { enumCodec } from '../enums.js';
import { Violations } from '../validation/violations.js';
import { readGrant, tokenRoles } from './access.js';

// Validates SsoService requests and converts its responses. Each `…FromWire` function throws `invalidRequest` with all
// violations.

const ssoUsers = enumCodec(ENUM_NAMES.SsoUsers);

const NAME_RULE = { maxCharacters: 64, pattern: /^[\w.-]+$/, form: 'ASCII letters, digits and . _ -' };
const WORD_RULE = { maxCharacters: 256, pattern: /^[!-~]+$/, form: 'ASCII without spaces' };
const DOCUMENT_RULE = { maxCharacters: 64 * 1024 };
const MAX_SCOPES = 20;
const MAX_CLAIM_CHARACTERS = 512;

/** Every token of a public provider has these claims, so they tell nobody apart. */
const COMMON_CLAIMS = new Set(['iss', 'aud', 'email_verified']);

/** `present` are the cluster's providers, whose secrets stay if the request has them in their hidden form. */
export function setSsoFromWire(request: WireSetSsoRequest, present: readonly SsoProvider[]): SetSso {
  const violations = new Violations();
  const given = violations.messages('', 'providers', request.providers, SSO_MAX_PROVIDERS) as WireSsoProvider[];
  const providers = given.map((wire, index) => readProvider(wire, `providers[${index}]`, present, violations));
  if (given.length === 0 && !request.disable)
    violations.add('', 'providers', 'is empty: to turn single sign-on off, say so with disable');
  if (given.length > 0 && request.disable) violations.add('', 'disable', 'excludes providers: give one of them');
  for (const [index, { name, issuer, audience }] of providers.entries()) {
    const earlier = providers.slice(0, index);
    if (earlier.some((other) => other.name === name)) violations.add(`providers[${index}]`, 'name', 'is given twice');
    if (earlier.some((other) => other.issuer === issuer && other.audience === audience))
      violations.add(`providers[${index}]`, 'audience', 'is given twice for this issuer: put all its rules together');
  }
  if (providers.flatMap(({ rules }) => rules).length > SSO_MAX_RULES)
    violations.add('', 'providers', `may have ${SSO_MAX_RULES} rules at most`);
  if (Buffer.byteLength(JSON.stringify(providers)) > SSO_MAX_BYTES)
    violations.add('', 'providers', `may take ${SSO_MAX_BYTES} bytes at most`);
  violations.throwIfAny();
  return { type: 'setSso', providers };
}

function readProvider(
  wire: WireSsoProvider,
  prefix: string,
  present: readonly SsoProvider[],
  violations: Violations,
): SsoProvider {
  const scopes = violations.list(prefix, 'scopes', wire.scopes, MAX_SCOPES);
  const rules = violations.messages(prefix, 'rules', wire.rules, SSO_MAX_RULES) as WireSsoRule[];
  if (rules.length === 0) violations.add(prefix, 'rules', 'is empty, so nobody could sign in: add a rule');
  const users = ssoUsers.fromWire(wire.for);
  if (users === undefined && wire.for !== 'SSO_USERS_UNSPECIFIED')
    violations.add(prefix, 'for', 'must be people or programs');
  const provider = {
    name: violations.text(prefix, 'name', wire.name, { ...NAME_RULE, required: true }),
    issuer: violations.text(prefix, 'issuer', wire.issuer, { ...WORD_RULE, required: true }),
    audience: violations.text(prefix, 'audience', wire.audience, { ...WORD_RULE, required: true }),
    rules: rules.map((rule, index) => readRule(rule, `${prefix}.rules[${index}]`, violations)),
    clientSecret: violations.text(prefix, 'client_secret', wire.clientSecret, { maxCharacters: 1_024 }),
    scopes: scopes.map((scope) => violations.text(prefix, 'scopes', scope, { ...WORD_RULE, required: true })),
    ca: violations.text(prefix, 'ca', wire.ca, DOCUMENT_RULE),
    jwksUri: violations.text(prefix, 'jwks_uri', wire.jwksUri, WORD_RULE),
    jwks: violations.text(prefix, 'jwks', wire.jwks, DOCUMENT_RULE),
    inCluster: violations.flag(prefix, 'in_cluster', wire.inCluster),
    ...(users && { for: users }),
  };
  checkConnection(provider, prefix, violations);
  if (provider.clientSecret !== HIDDEN_CLIENT_SECRET) return provider;
  // A secret is kept only for the same issuer, because it is sent to that issuer.
  const former = present.find(({ issuer, audience }) => issuer === provider.issuer && audience === provider.audience);
  if (!former?.clientSecret)
    violations.add(prefix, 'client_secret', 'is hidden, and this issuer and audience have none yet: give the secret');
  return { ...provider, clientSecret: former?.clientSecret ?? '' };
}

function checkConnection(provider: SsoProvider, prefix: string, violations: Violations): void {
  const { issuer, jwksUri, jwks, inCluster, ca } = provider;
  for (const [field, url] of Object.entries({ issuer, jwks_uri: jwksUri })) {
    if (url !== '' && !isProviderUrl(url))
      violations.add(prefix, field, 'must be an https URL without a login, or an http URL on loopback');
  }
  if (/[?#]|\/\.well-known\//.test(issuer))
    violations.add(prefix, 'issuer', 'must be the claim iss, without a query or the path of a discovery document');
  if ([jwksUri, jwks, inCluster].filter(Boolean).length > 1)
    violations.add(prefix, 'jwks', 'jwks, jwks_uri and in_cluster exclude each other: give one');
  if (provider.for === 'people' && hasOwnKeySource(provider))
    violations.add(
      prefix,
      'for',
      "can't be people with jwks, jwksUri or inCluster: people need the provider's discovery document",
    );
  if (ca !== '' && (!ca.includes('-----BEGIN CERTIFICATE-----') || ca.includes('PRIVATE KEY')))
    violations.add(prefix, 'ca', 'must be PEM certificates, without a private key');
  if (jwks !== '' && !isPublicKeySet(jwks))
    violations.add(prefix, 'jwks', 'must be a JSON Web Key Set that has only public keys');
}

/** Whether the settings say where the keys come from. The provider's discovery document is then never read. */
export function hasOwnKeySource({ jwks, jwksUri, inCluster }: SsoProvider): boolean {
  return jwks !== '' || jwksUri !== '' || inCluster;
}

/** Whether a provider may be called at this URL. */
export function isProviderUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const url = new URL(text);
  return url.username === '' && url.password === '' && (url.protocol === 'https:' || isPlainLoopback(url));
}

export function isPlainLoopback(url: URL): boolean {
  return url.protocol === 'http:' && isLoopbackUrl(url);
}

/** Whether this is an HTTP or HTTPS address on the host of whoever calls it. */
export function isLoopbackUrl({ protocol, hostname }: URL): boolean {
  return /^https?:$/.test(protocol) && /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}

/** Returns the keys that lead to a rule's claim. A name that begins with `/` is a JSON Pointer (RFC 6901). */
export function claimPath(name: string): readonly [string, ...string[]] {
  if (!name.startsWith('/')) return [name];
  const [first = '', ...rest] = name
    .slice(1)
    .split('/')
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
  return [first, ...rest];
}

function isPublicKeySet(text: string): boolean {
  try {
    const { keys } = JSON.parse(text) as { readonly keys: readonly object[] };
    return keys.length > 0 && keys.every((key) => 'kty' in key && !('d' in key) && !('k' in key));
  } catch {
    return false;
  }
}

function readRule(wire: WireSsoRule, prefix: string, violations: Violations): SsoRule {
  const claims = violations.map(prefix, 'claims', wire.claims, SSO_MAX_RULE_CLAIMS, (name, value) => {
    if (name === '' || value === '') return 'must not be empty';
    const isTooLong = Math.max(name.length, value.length) > MAX_CLAIM_CHARACTERS;
    return isTooLong ? `must have at most ${MAX_CLAIM_CHARACTERS} characters` : undefined;
  });
  if (Object.keys(claims).every((name) => COMMON_CLAIMS.has(claimPath(name)[0])))
    violations.add(prefix, 'claims', 'would match everybody: name a claim besides iss, aud and email_verified');
  const { role, queues } = readGrant(wire, prefix, violations);
  if (queues.length > 0 === wire.allQueues) violations.add(prefix, 'queues', 'give either queues or all_queues');
  const ttlRule = { min: 1_000, max: SESSION_TTL_MAX_MS, fallback: SESSION_TTL_DEFAULT_MS };
  return { claims, role, queues, ttlMs: violations.integer(prefix, 'ttl_ms', Number(wire.ttlMs), ttlRule) };
}

export function revokeSessionsFromWire(request: WireRevokeSessionsRequest): RevokeSessions {
  const violations = new Violations();
  const user = violations.text('', 'user', request.user, { maxCharacters: 256, required: true });
  const provider = violations.text('', 'provider', request.provider, NAME_RULE);
  violations.throwIfAny();
  return { type: 'revokeSessions', user, provider };
}

export function ssoProviderToWire(provider: SsoProvider): WireSsoProviderInput {
  const { name, issuer, audience, rules, clientSecret, scopes, ca, jwksUri, jwks, inCluster } = provider;
  return {
    name,
    issuer,
    audience,
    rules: rules.map((rule) => ({ ...rule, role: tokenRoles.toWire[rule.role], allQueues: rule.queues.length === 0 })),
    clientSecret: clientSecret && HIDDEN_CLIENT_SECRET,
    scopes,
    ca,
    jwksUri,
    jwks,
    inCluster,
    for: provider.for ? ssoUsers.toWire[provider.for] : 'SSO_USERS_UNSPECIFIED',
  };
}
