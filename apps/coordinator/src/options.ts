import { formatAddress, MEMBER_ID, parseJoinToken } from '@synod/base';
import {
  CONSUL_OPTIONS,
  defineOptions,
  formatDuration,
  LOG_OPTIONS,
  option,
  PEER_OPTIONS,
  UsageError,
  ZOOKEEPER_OPTIONS,
} from '@synod/config';
import { MAX_FEATURE_LEVEL, MIN_SERVING_LEVEL } from '@synod/jobs';
import { isLoopback, isWildcardHost, parseAddress, serverCredentials } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import { ACCESS_OPTIONS } from './api/access/access-options.js';
import { BACKUP_OPTIONS } from './features/backup/backup-options.js';
import type { RecoverOptions } from './features/backup/recover-group.js';
import { BUNDLE_OPTIONS } from './features/bundles/bundle-options.js';
import { SIGNING_OPTIONS } from './features/join/signing-options.js';
import { ARCHIVE_OPTIONS } from './features/logs/archive/archive-options.js';
import { NOTIFY_OPTIONS } from './features/notifications/notify-options.js';
import { SECRETS_KEY_OPTIONS } from './features/secrets/keys/key-options.js';
import { STORE_OPTIONS } from './features/task-store/store-options.js';
import { VALUE_OPTIONS } from './features/values/value-options.js';
import { WEBHOOK_OPTIONS } from './features/webhooks/webhook-options.js';
import { DEFAULT_HISTORY_LIMITS } from './kernel/history/history.js';
import type { Member } from './kernel/members/member.js';
import { DEFAULT_TRIM_OPTIONS } from './kernel/replica/trim-policy.js';
import type { TrimOptions } from './kernel/replica/trim-policy.js';

const MIB = 2 ** 20;
const DAY_MS = 86_400_000;

export const DEFAULT_CLUSTER_NAME = 'synod';

export const COORDINATOR_OPTIONS = defineOptions({
  name: 'coordinator',
  summary: 'One member of the group that decides on every job and every assignment.',
  usualFlags: [
    '--id',
    '--listen',
    '--advertise',
    '--http-listen',
    '--data',
    '--initial-members',
    '--join',
    '--tls-cert',
    '--tls-key',
    '--tls-ca',
    '--backup-dir',
    '--config',
  ],
  options: {
    id: option.string({
      summary: 'Id of this member in the group. Never reuse an id, not even for a replacement machine',
      default: 'c1',
      pattern: MEMBER_ID,
      patternText: '1 to 64 of a-z, 0-9 and inner dashes',
    }),
    listen: option.address({ summary: 'Address of the gRPC server', default: '127.0.0.1:7401' }),
    advertise: option.address({
      summary: 'Address at which others reach this coordinator; default: the value of --listen',
    }),
    httpListen: option.string({
      summary: 'Address of the HTTP server, or off; default: the host of --listen, and its port + 100',
      valueName: 'host:port|off',
      pattern: /^(?:off|\S+:\d{1,5})$/,
      patternText: 'host:port, or off',
    }),
    data: option.string({ summary: 'Data directory', valueName: 'dir', default: '.synod-coordinator' }),
    initialMembers: option.list({
      summary:
        'Members of a new group, as id=host:port. Must be the same on every member, and is needed only at the first start. ' +
        'Default: this member alone',
      valueName: 'id=host:port,…',
      default: [],
    }),
    join: option.list({
      summary:
        'Coordinators of an existing group to join, instead of --initial-members. One reachable coordinator is enough. ' +
        'Needed only at the first start',
      valueName: 'host:port,…',
      default: [],
    }),
    joinToken: option.string({
      summary: 'Join token from `synod cluster invite`, required by --join',
      valueName: 'token',
      secret: true,
    }),
    replaces: option.string({
      summary: 'With --join: the member that this coordinator replaces, for example because that member lost its disk',
      valueName: 'id',
    }),
    autoJoin: option.boolean({
      summary:
        'For a coordinator that keeps its address when it loses its disk, as in a StatefulSet. If --data is empty and the group of --initial-members exists, ' +
        'joins it under --id plus a random suffix, and replaces the member at this address. ' +
        'Needs a certificate for a name such as c-* instead of a join token. Set it on every coordinator',
    }),
    restore: option.string({
      summary:
        'Backup to restore into a new group, or - for standard input. The group starts no jobs until `synod cluster release`. ' +
        'Needed only at the first start',
      valueName: 'file',
    }),
    recover: option.boolean({
      summary:
        'Forms a new group of this member alone, after the other members were permanently lost. Use it for one start only',
    }),
    survivor: option.list({
      summary:
        'With --recover: data directories of other surviving members, or copies of them, whose data is recovered too. They are only read, but ' +
        '--data needs room for a temporary copy',
      valueName: 'dir,…',
      default: [],
    }),
    beforeSlot: option.integer({
      summary:
        'With --recover: continues from the state before this slot, when its log entry stops every coordinator. ' +
        'The group starts no jobs until `synod cluster release`',
      unit: 'slot',
      min: 1,
      max: Number.MAX_SAFE_INTEGER,
    }),
    acceptLoss: option.boolean({
      summary:
        'With --recover: continues even if log entries that may have been acknowledged are unreadable or left out',
    }),
    clusterName: option.string({
      summary: 'Name of a new cluster, the same on every member. Members of clusters with different names never mix',
      defaultText: DEFAULT_CLUSTER_NAME,
      pattern: /^[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])?$/,
      patternText: '1 to 40 of a-z, 0-9 and inner dashes',
    }),
    logKeptSlots: option.integer({
      summary:
        'Number of log entries kept before the checkpoint, for members that lag. A higher number lets a member catch up ' +
        'from a longer outage without a snapshot',
      unit: 'entries',
      min: 100,
      max: 100_000_000,
      default: DEFAULT_TRIM_OPTIONS.keptSlots,
    }),
    logKeptMib: option.integer({
      summary:
        'Size of the log entries kept before the checkpoint. The lower of this limit and --log-kept-slots applies',
      unit: 'MiB',
      min: 1,
      max: 1_000_000,
      default: DEFAULT_TRIM_OPTIONS.keptBytes / MIB,
    }),
    featureLevelMax: option.integer({
      summary:
        'Highest feature level that this member reports as supported. New behaviour starts when all members support it. ' +
        'To keep an upgrade reversible, set it to the cluster’s current level on every member until all run the new version. ' +
        `A level below ${MIN_SERVING_LEVEL} is refused`,
      unit: 'level',
      min: 1,
      max: 1_000_000,
      default: 1_000_000,
    }),
    historyJobs: option.integer({
      summary:
        'Number of finished jobs kept in each coordinator’s history. Above it, the queue with the most jobs loses its oldest. The last runs of schedules stay',
      unit: 'jobs',
      min: 0,
      max: 1_000_000_000,
      default: DEFAULT_HISTORY_LIMITS.maxRecords,
    }),
    historyFor: option.durationMs({
      summary:
        'How long finished jobs are kept in the history. The last runs of schedules and a queue’s longer retention outlast the default, but not a value that you set',
      minMs: 1_000,
      maxMs: 3_650 * DAY_MS,
      defaultText: formatDuration(DEFAULT_HISTORY_LIMITS.keptForMs),
    }),
    ...ARCHIVE_OPTIONS,
    nodeStore: option.choice({
      summary:
        'Where this coordinator registers for discovery: only in the group’s own log, or also in Consul or ZooKeeper',
      choices: ['embedded', 'consul', 'zookeeper'],
      default: 'embedded',
    }),
    ...STORE_OPTIONS,
    ...BACKUP_OPTIONS,
    ...BUNDLE_OPTIONS,
    ...VALUE_OPTIONS,
    ...NOTIFY_OPTIONS,
    ...WEBHOOK_OPTIONS,
    ...CONSUL_OPTIONS,
    ...ZOOKEEPER_OPTIONS,
    ...PEER_OPTIONS,
    ...ACCESS_OPTIONS,
    ...SIGNING_OPTIONS,
    ...SECRETS_KEY_OPTIONS,
    ...LOG_OPTIONS,
  },
});

/**
 * Builds the options for deleting old entries of the replicated log. Small entries are deleted once at least `stepSlots`
 * of them can go. `stepSlots` is at most 5 % of `keptSlots`, the number of entries to keep.
 */
export function trimOptions(options: { readonly logKeptSlots: number; readonly logKeptMib: number }): TrimOptions {
  const { logKeptSlots: keptSlots, logKeptMib } = options;
  const stepSlots = Math.min(DEFAULT_TRIM_OPTIONS.stepSlots, Math.ceil(keptSlots / 20));
  return { ...DEFAULT_TRIM_OPTIONS, keptSlots, keptBytes: logKeptMib * MIB, stepSlots };
}

/** The highest feature level that this coordinator reports. Throws UsageError if it could not serve at that level. */
export function supportedLevel({ featureLevelMax }: { readonly featureLevelMax: number }): number {
  if (featureLevelMax >= MIN_SERVING_LEVEL) return Math.min(featureLevelMax, MAX_FEATURE_LEVEL);
  throw new UsageError(
    { code: 'outOfRange', option: 'feature-level-max' },
    `--feature-level-max ${featureLevelMax} is too low, because this version serves only from level ${MIN_SERVING_LEVEL}: ` +
      `leave the flag out, or set it to ${MIN_SERVING_LEVEL}. In a running cluster of 0.8, first restart each coordinator of 0.8 that way`,
  );
}

/** The validated options for joining a group, or undefined without `--join`. */
export function joining(options: {
  readonly join: readonly string[];
  readonly joinToken: string | undefined;
  readonly replaces: string | undefined;
  readonly initialMembers: readonly string[];
}): { readonly join: readonly string[]; readonly token: string; readonly replaces: string | undefined } | undefined {
  const { join, joinToken: token, replaces, initialMembers: named } = options;
  const refuse = (option: string, message: string): UsageError =>
    new UsageError({ code: 'invalidCombination', option }, message);
  if (join.length === 0) {
    if (token === undefined && replaces === undefined) return undefined;
    throw refuse(
      'join',
      '--join-token and --replaces are for a coordinator that joins a group: give the group’s address with --join',
    );
  }
  if (named.length > 0)
    throw refuse('join', '--join is for an existing group, --initial-members for a new one: give one of them');
  if (token === undefined) {
    throw refuse('join-token', '--join needs --join-token: `synod cluster invite` prints one');
  }
  const addresses = join.map((address) => formatAddress(parseAddress(address.trim())));
  return { join: addresses, token: parseJoinToken(token)?.invitation ?? token, replaces };
}

/**
 * Returns the validated options of `--recover`, which rebuilds a cluster that cannot go on. Undefined without that
 * flag.
 */
export function recovering(options: {
  readonly recover: boolean;
  readonly survivor: readonly string[];
  readonly acceptLoss: boolean;
  readonly beforeSlot?: number | undefined;
}): Pick<RecoverOptions, 'survivors' | 'acceptLoss' | 'beforeSlot'> | undefined {
  const { recover, survivor: survivors, acceptLoss, beforeSlot } = options;
  if (recover) return { survivors, acceptLoss, beforeSlot };
  if (survivors.length === 0 && !acceptLoss && beforeSlot === undefined) return undefined;
  const message =
    '--survivor, --before-slot and --accept-loss are for a cluster that cannot go on: they need --recover';
  throw new UsageError({ code: 'invalidCombination', option: 'recover' }, message);
}

/** The members named by `--initial-members`, sorted by id, or undefined if none were named. */
export function initialMembers(texts: readonly string[], id: string): readonly Member[] | undefined {
  if (texts.length === 0) return undefined;
  const members = texts.map((text) => {
    const match = /^([a-z0-9-]{1,64})=(.+:\d{1,5})$/.exec(text.trim());
    if (match?.[1] === undefined || match[2] === undefined) {
      throw new UsageError(
        { code: 'invalidCombination', option: 'initial-members' },
        `--initial-members: "${text}" is not id=host:port`,
      );
    }
    return { id: match[1], address: match[2] };
  });
  const ids = new Set(members.map((member) => member.id));
  if (ids.size !== members.length || !ids.has(id)) {
    throw new UsageError(
      { code: 'invalidCombination', option: 'initial-members' },
      ids.has(id)
        ? '--initial-members names an id twice'
        : `--initial-members does not name this coordinator (--id ${id}): add ${id}=host:port`,
    );
  }
  return members.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/**
 * Validates the listen and advertise addresses. Throws RpcSetupError or UsageError. Call this before initializing the
 * data directory. Otherwise a start with a wrong address would leave an initialized directory behind, which would block
 * a second try with the right address.
 */
export function checkAddresses(
  options: { readonly listen: string; readonly advertise: string | undefined },
  security: RpcSecurity,
): void {
  serverCredentials(options.listen, security);
  if (options.advertise !== undefined || !isWildcardHost(parseAddress(options.listen).host)) return;
  throw new UsageError(
    { code: 'invalidCombination', option: 'advertise' },
    `--listen ${options.listen} is a wildcard address, which others can't connect to: give --advertise host:port`,
  );
}

/** The default HTTP port is the gRPC port plus this offset. */
const HTTP_PORT_OFFSET = 100;

/**
 * The address of the HTTP server, or undefined if HTTP is off. Throws UsageError, or RpcSetupError for a malformed
 * address.
 */
export function httpAddress(options: {
  readonly listen: string;
  readonly httpListen: string | undefined;
}): string | undefined {
  const { listen, httpListen } = options;
  if (httpListen === 'off') return undefined;
  if (httpListen !== undefined) return formatAddress(parseAddress(httpListen));
  const { host, port } = parseAddress(listen);
  // Port 0 means "any free port". If the gRPC port is 0, let the HTTP server pick any free port too.
  if (port === 0) return formatAddress({ host, port });
  if (port + HTTP_PORT_OFFSET <= 65_535) return formatAddress({ host, port: port + HTTP_PORT_OFFSET });
  throw new UsageError(
    { code: 'invalidCombination', option: 'http-listen' },
    `--listen ${listen} leaves no port 100 above it for HTTP: give --http-listen host:port, or --http-listen off`,
  );
}

/**
 * Returns the HTTP address that this coordinator gives to others. If HTTP listens on all interfaces or on the same host
 * as gRPC, that is the advertised gRPC host with the HTTP port. Otherwise it is `bound`, the address on which HTTP
 * listens.
 */
export function advertisedHttp(bound: string, listen: string, advertised: string): string {
  const { host, port } = parseAddress(bound);
  const isSameHost = isWildcardHost(host) || host === parseAddress(listen).host;
  return isSameHost ? formatAddress({ host: parseAddress(advertised).host, port }) : bound;
}

/**
 * Throws if this coordinator would advertise a loopback address although other members run on other hosts. Those
 * members couldn't reach it. The usual cause is a restart that forgot the `--listen` flag.
 */
export function checkAdvertised(members: readonly Member[], advertised: string): void {
  const beyond = members.some((member) => !isLoopback(parseAddress(member.address).host));
  if (beyond && isLoopback(parseAddress(advertised).host)) {
    throw new UsageError(
      { code: 'invalidCombination', option: 'advertise' },
      `the others would look for this coordinator at ${advertised}, which only this host reaches: give --listen host:port, or --advertise host:port`,
    );
  }
}

export function checkStore(options: {
  readonly nodeStore: string;
  readonly consul: string | undefined;
  readonly zookeeper: string | undefined;
}): void {
  if (options.nodeStore === 'zookeeper' && options.zookeeper === undefined) {
    throw new UsageError(
      { code: 'invalidCombination', option: 'zookeeper' },
      '--node-store zookeeper needs --zookeeper, such as 127.0.0.1:2181',
    );
  }
  if (options.nodeStore !== 'consul' || options.consul !== undefined) return;
  throw new UsageError(
    { code: 'invalidCombination', option: 'consul' },
    "--node-store consul needs --consul URL, this host's Consul agent, such as http://127.0.0.1:8500",
  );
}
