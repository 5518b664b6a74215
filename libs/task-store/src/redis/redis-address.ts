import { formatAddress, readHostAndPort } from '@synod/base';
import type { HostAndPort } from '@synod/base';
import { invalidArgument } from '../task-store-error.js';

export interface RedisCredentials {
  readonly username: string | undefined;
  readonly password: string;
}

/** A parsed Redis URL. */
export interface RedisAddress {
  readonly nodes: readonly HostAndPort[];
  readonly username: string | undefined;
  readonly password: string | undefined;
  readonly database: number;
  /** The master's name, if the nodes are Sentinels. */
  readonly sentinel: string | undefined;
  /** The user and password for the Sentinels, if the URL gives them their own. */
  readonly sentinelCredentials: RedisCredentials | undefined;
  /** Whether the Sentinels use TLS, if the URL says so. */
  readonly sentinelTls: boolean | undefined;
  /** True if the nodes belong to a Redis Cluster. */
  readonly isCluster: boolean;
  /** Set if TLS is used. The values are paths of PEM files. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string } | undefined;
}

export const REDIS_URL_FORM =
  'redis[s]://[user:password@]host[:port][,host…][/database], with ?sentinel=MASTER for Sentinels ' +
  '(and if they differ from the master &sentinel-user=USER&sentinel-password=PASSWORD&sentinel-tls=no), ' +
  '?cluster=yes for a Redis Cluster, and with rediss ?ca=FILE&cert=FILE&key=FILE';

const FORM = /^(rediss?):\/\/(?:([^@/?]*)@)?([^/?@]+)(?:\/(\d*))?(?:\?(.*))?$/;
const DEFAULT_PORT = 6379;
const SENTINEL_PORT = 26_379;
const SENTINEL_PARAMETERS = ['sentinel-user', 'sentinel-password', 'sentinel-tls'];
const PARAMETERS = new Set(['sentinel', 'cluster', 'ca', 'cert', 'key', ...SENTINEL_PARAMETERS]);

/** Parses a Redis URL. Throws `invalidArgument`, whose message never contains the password. */
export function parseRedisUrl(url: string): RedisAddress {
  const [, scheme, credentials, hosts = '', database, query] = FORM.exec(url) ?? refuse();
  const parameters = new URLSearchParams(query);
  const { sentinel, cluster, ca, cert, key } = Object.fromEntries(parameters) as Readonly<Record<string, string>>;
  const isCluster = cluster === 'yes';
  const isSecure = scheme === 'rediss';
  const isUnknown =
    [...parameters.keys()].some((name) => !PARAMETERS.has(name)) || (cluster !== undefined && !isCluster);
  const hasStrayFile = !isSecure && (ca ?? cert ?? key) !== undefined;
  const contradicts = isCluster && (sentinel !== undefined || Number(database ?? 0) > 0);
  if (isUnknown || hasStrayFile || contradicts || (cert === undefined) !== (key === undefined)) refuse();
  const port = sentinel === undefined ? DEFAULT_PORT : SENTINEL_PORT;
  const [username, password] = credentialsIn(credentials);
  return {
    nodes: hosts.split(',').map((host) => readHostAndPort(host, port) ?? refuse()),
    username,
    password,
    database: Number(database ?? 0),
    sentinel,
    ...sentinelSettingsIn(query ?? '', isSecure),
    isCluster,
    tls: isSecure ? { ...(ca === undefined ? {} : { ca }), ...(cert && key ? { cert, key } : {}) } : undefined,
  };
}

/** Describes the address for people, without the password. */
export function describeRedis({ nodes, sentinel }: RedisAddress): string {
  const where = nodes.map(formatAddress).join(',');
  return sentinel === undefined ? `Redis at ${where}` : `Redis ${sentinel} of the Sentinels at ${where}`;
}

function sentinelSettingsIn(
  query: string,
  isSecure: boolean,
): Pick<RedisAddress, 'sentinelCredentials' | 'sentinelTls'> {
  // Keep a plus sign in a password, which URLSearchParams would turn into a space.
  const parameters = new URLSearchParams(query.replaceAll('+', '%2B'));
  const [username, password, tls] = SENTINEL_PARAMETERS.map((name) => parameters.get(name) ?? undefined);
  if (!parameters.has('sentinel') && (username ?? password ?? tls) !== undefined) refuse();
  if (username === '' || password === '' || (username !== undefined && password === undefined)) refuse();
  if (tls !== undefined && !(isSecure && ['yes', 'no'].includes(tls))) refuse();
  return {
    sentinelCredentials: password === undefined ? undefined : { username, password },
    sentinelTls: tls === undefined ? undefined : tls === 'yes',
  };
}

/** Splits credentials of the form `user:password`, `:password` or just `password`. */
function credentialsIn(text: string | undefined): [string | undefined, string | undefined] {
  if (text === undefined || text === '') return [undefined, undefined];
  const colon = text.indexOf(':');
  try {
    const username = decodeURIComponent(text.slice(0, Math.max(0, colon)));
    return [username === '' ? undefined : username, decodeURIComponent(text.slice(colon + 1))];
  } catch {
    return refuse();
  }
}

function refuse(): never {
  throw invalidArgument('the address of Redis', REDIS_URL_FORM);
}
