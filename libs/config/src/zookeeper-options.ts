import { readHostAndPort } from '@synod/base';
import type { HostAndPort } from '@synod/base';
import { option } from './option.js';
import { UsageError } from './usage-error.js';

/** The options for connecting to ZooKeeper. */
export const ZOOKEEPER_OPTIONS = {
  zookeeper: option.string({
    summary: 'ZooKeeper servers and an optional chroot path, such as zk1:2181,zk2:2181,zk3:2181/prod',
    valueName: 'host:port,…[/path]',
    pattern: /^[^\s/,]+(?:,[^\s/,]+)*(?:\/\S*)?$/,
    patternText: 'host:port, with commas between several, and maybe a path',
    group: 'ZooKeeper',
  }),
  zookeeperAuth: option.string({
    summary:
      'ZooKeeper credentials, for the digest scheme or SASL (DIGEST-MD5). Only this user can then change the ' +
      'nodes that Synod creates',
    valueName: 'digest|sasl:user:password',
    pattern: /^(?:digest|sasl):[^:]+:.+$/,
    patternText: 'digest:user:password or sasl:user:password',
    secret: true,
    group: 'ZooKeeper',
  }),
};

export interface ZooKeeperValues {
  readonly zookeeper: string | undefined;
  readonly zookeeperAuth: string | undefined;
}

export interface ZooKeeperSettings {
  readonly servers: readonly HostAndPort[];
  /** The root path in ZooKeeper: `/`, or a path without a trailing slash. */
  readonly chroot: string;
  readonly auth:
    | { readonly scheme: 'digest' | 'sasl'; readonly username: string; readonly password: string }
    | undefined;
}

const DEFAULT_PORT = 2181;

/**
 * Converts the ZooKeeper options to the settings of the ZooKeeper node store in `libs/discovery`. Returns undefined if
 * no address is given. Throws UsageError.
 */
export function zookeeperSettings({ zookeeper, zookeeperAuth }: ZooKeeperValues): ZooKeeperSettings | undefined {
  if (zookeeper === undefined) {
    if (zookeeperAuth === undefined) return undefined;
    throw refused('--zookeeper-auth', '--zookeeper-auth needs --zookeeper host:port');
  }
  const slash = zookeeper.indexOf('/');
  const path = slash < 0 ? '/' : zookeeper.slice(slash);
  if (path !== '/' && !/^(?:\/(?!\.{1,2}(?:\/|$))[^/]+)+$/.test(path)) {
    throw refused('--zookeeper', `--zookeeper: ${path} is no path of ZooKeeper, such as /some/path`);
  }
  const [, scheme, username = '', password = ''] = /^(digest|sasl):([^:]+):(.+)$/.exec(zookeeperAuth ?? '') ?? [];
  return {
    servers: (slash < 0 ? zookeeper : zookeeper.slice(0, slash)).split(',').map(serverAt),
    chroot: path,
    auth: scheme === undefined ? undefined : { scheme: scheme as 'digest' | 'sasl', username, password },
  };
}

function serverAt(text: string): HostAndPort {
  const server = readHostAndPort(text, DEFAULT_PORT);
  if (server !== undefined) return server;
  throw refused(
    '--zookeeper',
    `--zookeeper: "${text}" is not of the form host:port, such as 10.0.0.1:${String(DEFAULT_PORT)}`,
  );
}

function refused(name: string, message: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option: name }, message);
}
