// Reads and writes the file of `synod sso set`. The cluster checks the values, and this checks the file's form.
import { dirname, resolve } from 'node:path';
import type { SsoProvider, SsoRule, SsoUsers, TokenRole } from '@synod/client';
import { formatDuration, Literal, nearestName, option, readYaml, suggestionText, UsageError } from '@synod/config';
import type { YamlPath } from '@synod/config';
import { ENUM_NAMES, SESSION_TTL_MAX_MS } from '@synod/wire';
import type { CliIo } from '../io/io.js';
import { nameOfFile, readText } from '../io/text-file.js';

/** These keys hold text, which `KEYFile` may take from a file instead. */
const DOCUMENT_KEYS = ['clientSecret', 'ca', 'jwks'] as const;
const PROVIDER_KEYS = ['for', 'issuer', 'audience', 'rules', 'scopes', 'jwksUri', 'inCluster'].concat(
  DOCUMENT_KEYS.flatMap((key) => [key, `${key}File`]),
);
const RULE_KEYS = ['claims', 'role', 'queues', 'ttl'];
const USERS = Object.keys(ENUM_NAMES.SsoUsers);
const ROLES = Object.keys(ENUM_NAMES.TokenRole);
const TTL = option.durationMs({ summary: '', minMs: 1_000, maxMs: SESSION_TTL_MAX_MS });

/** A value of the file, which knows its place for error messages. */
class Entry {
  constructor(
    readonly value: unknown,
    private readonly path: YamlPath,
    private readonly placeOf: (path: YamlPath) => string,
  ) {}

  get isGiven(): boolean {
    return this.value !== undefined;
  }

  at(key: string | number): Entry {
    return new Entry((this.value as Record<string, unknown> | undefined)?.[key], [...this.path, key], this.placeOf);
  }

  error(problem: string): UsageError {
    const place = this.placeOf(this.path);
    const name = this.path.findLast((key) => typeof key === 'string') ?? 'the file';
    return new UsageError({ code: 'configInvalid', option: place }, `${place}: ${name} ${problem}`);
  }

  /** Returns the keys of a mapping. Any key is allowed if `known` is undefined. */
  keys(known?: readonly string[]): string[] {
    const { value } = this;
    if (typeof value !== 'object' || value === null || Array.isArray(value) || value instanceof Literal)
      throw this.error(this.isGiven ? 'must be a mapping' : 'is missing');
    const unknown = known && Object.keys(value).find((key) => !known.includes(key));
    if (known === undefined || unknown === undefined) return Object.keys(value);
    throw this.at(unknown).error(
      `is an unknown key${suggestionText(nearestName(unknown, known)) || `: use ${known.join(', ')}`}`,
    );
  }

  items(): Entry[] {
    if (!Array.isArray(this.value)) throw this.error(this.isGiven ? 'must be a list' : 'is missing');
    return this.value.map((_item, index) => this.at(index));
  }

  /** A number keeps its spelling, because ids may have many digits or begin with 0. */
  text(): string {
    if (this.value instanceof Literal) return this.value.text;
    if (typeof this.value === 'string' && this.value !== '') return this.value;
    if (this.value && typeof this.value === 'object') throw this.error('must be one value, not a list or mapping');
    throw this.error(this.isGiven ? 'is empty' : 'is missing');
  }
}

export interface SsoFile {
  readonly providers: readonly SsoProvider[];
  /** Returns the error for a field that the cluster has refused, such as `providers[0].rules[1].claims`. */
  errorAt(field: string, problem: string): UsageError;
}

/** @throws UsageError with the file's name and line */
export async function readSsoFile(io: CliIo, path: string): Promise<SsoFile> {
  const name = nameOfFile(path);
  const [document, second] = readYaml(await readText(io, path), name);
  const root = new Entry(document?.value ?? {}, [], (at) => `${name}:${document?.lineAt(at) ?? 1}`);
  if (second !== undefined) throw root.error('has several documents: keep one');
  root.keys(['providers']);
  const names = root.at('providers').keys();
  const readDocument = (file: string) => readText(io, resolve(dirname(path), file));
  const providers: SsoProvider[] = [];
  for (const key of names)
    providers.push({ name: key, ...(await readProvider(root.at('providers').at(key), readDocument)) });
  return {
    providers,
    errorAt(field, problem) {
      const [, provider, rule, key] = /^providers\[(\d+)\](?:\.rules\[(\d+)\])?\.(\w+)/.exec(field) ?? [];
      if (key === undefined) return root.at('providers').error(problem);
      const entry = root.at('providers').at(names[Number(provider)] ?? '');
      const fileKey = key.replace(/_(.)/g, (_match, letter: string) => letter.toUpperCase());
      return (rule === undefined ? entry : entry.at('rules').at(Number(rule))).at(fileKey).error(problem);
    },
  };
}

async function readProvider(
  entry: Entry,
  readDocument: (file: string) => Promise<string>,
): Promise<Omit<SsoProvider, 'name'>> {
  entry.keys(PROVIDER_KEYS);
  const documents: Partial<Record<(typeof DOCUMENT_KEYS)[number], string>> = {};
  for (const key of DOCUMENT_KEYS) {
    const file = entry.at(`${key}File`);
    if (file.isGiven && entry.at(key).isGiven) throw file.error(`excludes ${key}: give one of them`);
    if (file.isGiven) documents[key] = (await readDocument(file.text())).trim();
    else if (entry.at(key).isGiven) documents[key] = entry.at(key).text();
    if (documents[key] === '') throw file.error('names an empty file');
  }
  const scopes = entry.at('scopes');
  const jwksUri = entry.at('jwksUri');
  const inCluster = entry.at('inCluster');
  if (inCluster.isGiven && !['true', 'false'].includes(inCluster.text()))
    throw inCluster.error('must be true or false');
  const users = entry.at('for');
  if (users.isGiven && !USERS.includes(users.text())) throw users.error(`must be ${USERS.join(' or ')}`);
  return {
    ...(users.isGiven && { for: users.text() as SsoUsers }),
    issuer: entry.at('issuer').text(),
    audience: entry.at('audience').text(),
    rules: entry.at('rules').items().map(readRule),
    ...documents,
    ...(scopes.isGiven && { scopes: scopes.items().map((scope) => scope.text()) }),
    ...(jwksUri.isGiven && { jwksUri: jwksUri.text() }),
    ...(inCluster.isGiven && { inCluster: inCluster.text() === 'true' }),
  };
}

function readRule(entry: Entry): SsoRule {
  entry.keys(RULE_KEYS);
  const claims = entry.at('claims');
  const role = entry.at('role');
  const queues = entry.at('queues');
  const ttl = entry.at('ttl');
  if (!ROLES.includes(role.text())) throw role.error(`must be one of ${ROLES.join(', ')}`);
  if (queues.isGiven && queues.items().length === 0) throw queues.error('is empty: leave it out to allow all queues');
  const ttlMs = ttl.isGiven ? TTL.schema.safeParse(ttl.text()) : undefined;
  if (ttlMs?.success === false)
    throw ttl.error(`must be a duration from 1s to ${formatDuration(SESSION_TTL_MAX_MS)}, such as 12h`);
  return {
    claims: Object.fromEntries(claims.keys().map((name) => [name, readClaim(claims.at(name))])),
    role: role.text() as TokenRole,
    ...(queues.isGiven ? { queues: queues.items().map((queue) => queue.text()) } : { allQueues: true }),
    ...(ttlMs && { ttlMs: ttlMs.data as number }),
  };
}

function readClaim(entry: Entry): string {
  const { value } = entry;
  if (Array.isArray(value)) throw entry.error('must have one value: write a rule for each');
  if (value && typeof value === 'object' && !(value instanceof Literal))
    throw entry.error('must have one value: name a nested claim as in /realm_access/roles');
  return entry.text();
}

/** Returns the providers in the form of the file. */
export function ssoFileContent(providers: readonly SsoProvider[]): object {
  const entries = providers.map(({ name, rules, ...settings }) => {
    const written = rules.map(({ claims, role, queues, ttlMs = 0 }) => ({
      claims,
      role,
      ...(queues?.length && { queues }),
      ttl: formatDuration(ttlMs),
    }));
    return [name, { ...settings, rules: written }] as const;
  });
  return { providers: Object.fromEntries(entries) };
}
