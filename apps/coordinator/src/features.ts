import type { ValueRef } from '@synod/jobs';
import type { RpcSecurity } from '@synod/rpc';
import type { AccessCheck } from './api/access/access-check.js';
import type { Permissions } from './api/access/permissions.js';
import { permissionsOf } from './api/api-permissions.js';
import type { MemberOrigins } from './api/http/member-origins.js';
import type { WebhookReceiver } from './api/http/webhook-route.js';
import type { LeaderHints } from './api/leader-hints.js';
import type { ProposeFor } from './api/rpc-context.js';
import { mergeRpcs } from './api/rpc.js';
import type { Rpcs } from './api/rpc.js';
import { accessFeature } from './features/access/index.js';
import { backlogFeature } from './features/backlog/index.js';
import type { BackupPlan } from './features/backup/backup-options.js';
import { backupFeature } from './features/backup/index.js';
import type { BundleSettings } from './features/bundles/bundle-options.js';
import { bundlesFeature } from './features/bundles/index.js';
import { clusterTimeFeature } from './features/cluster-time/index.js';
import { clusterFeature } from './features/cluster/index.js';
import type { FoundingFlags } from './features/cluster/index.js';
import { definitionsFeature } from './features/definitions/index.js';
import { deletionsFeature } from './features/deletions/index.js';
import { discoveryFeature } from './features/discovery/index.js';
import type { DiscoverySettings } from './features/discovery/node-stores.js';
import type { EventLog } from './features/events/event-log.js';
import { eventsFeature } from './features/events/index.js';
import type { Feature } from './features/feature.js';
import { jobFilesFeature } from './features/job-files/index.js';
import { jobsFeature } from './features/jobs/index.js';
import { joinFeature } from './features/join/index.js';
import type { SigningPlan } from './features/join/signing-options.js';
import type { ArchiveStores } from './features/logs/archive/open-log-archive.js';
import { logsFeature } from './features/logs/index.js';
import { notificationsFeature } from './features/notifications/index.js';
import type { NotifySettings } from './features/notifications/notify-options.js';
import { peersFeature } from './features/peers/index.js';
import { placementFeature } from './features/placement/index.js';
import { podsFeature } from './features/pods/index.js';
import { limitsFeature } from './features/limits/index.js';
import { queuesFeature } from './features/queues/index.js';
import { explainingViewOfCaller, schedulesFeature } from './features/schedules/index.js';
import { Keyring, KEYS_COMPONENT, secretsFeature, secretsKeysFeature } from './features/secrets/index.js';
import { ssoFeature } from './features/sso/index.js';
import { statsFeature } from './features/stats/index.js';
import { ignoringStoreOutage, taskStoreFeature } from './features/task-store/index.js';
import type { TaskStoreOptions } from './features/task-store/index.js';
import { telemetryFeature } from './features/telemetry/index.js';
import { valuesFeature } from './features/values/index.js';
import type { OwnStore } from './features/values/value-options.js';
import { webhooksFeature } from './features/webhooks/index.js';
import type { WebhookSettings } from './features/webhooks/webhook-options.js';
import { workersFeature } from './features/workers/index.js';
import type { Workers } from './features/workers/index.js';
import { workflowsFeature } from './features/workflows/index.js';
import { writesFeature } from './features/writes/index.js';
import type { CoordinatorKernel } from './kernel/coordinator-kernel.js';
import type { OnThreadPool } from './kernel/thread-pool.js';
import type { Transport } from './kernel/transport/transport.js';

/** The settings of all coordinator features. `createFeatures` passes each feature only the settings that it needs. */
export interface FeatureOptions {
  /** The address at which others reach this coordinator. */
  readonly address: string;
  readonly directory: string;
  readonly version: string;
  readonly security: RpcSecurity;
  readonly discovery: DiscoverySettings;
  /** The external database for finished jobs. If undefined, they are kept only in the coordinator's own history. */
  readonly taskStore?: TaskStoreOptions | undefined;
  /** Where job output is archived. If undefined, the output is kept only on the worker that ran the job. */
  readonly logArchive?: ArchiveStores | undefined;
  /** When and where to create scheduled backups. If undefined, none are scheduled. */
  readonly backupPlan?: BackupPlan | undefined;
  /** The budget and the retention of the files that travel with jobs. If undefined, the defaults apply. */
  readonly bundles?: BundleSettings | undefined;
  /** The store for large values. If undefined, this coordinator transfers none. */
  readonly valueStore?: OwnStore | undefined;
  /** The certificate authority's files. If undefined, this coordinator signs no certificates. */
  readonly signingPlan?: SigningPlan | undefined;
  /** The keys for named secrets. If undefined, this coordinator has none. */
  readonly keyring?: Keyring | undefined;
  /** The given flags that apply only to a new cluster. Those that differ from the cluster get a warning. */
  readonly foundingFlags?: FoundingFlags;
  /** Whether new members may join with their certificate alone. */
  readonly autoJoin?: boolean;
  /** The settings for sending email and exporting traces. If undefined, neither is sent. */
  readonly notify?: NotifySettings | undefined;
  /** The settings for incoming webhooks. If undefined, they have the default rate and no listener of their own. */
  readonly webhooks?: WebhookSettings | undefined;
}

/** Services of the coordinator process that features can use, such as its connections to the other members. */
export interface FeatureHost {
  readonly propose: ProposeFor;
  readonly accessCheck: AccessCheck;
  readonly transport: Transport;
  /** Without hints, clients and workers stay at their coordinators. */
  readonly leaderHints?: LeaderHints;
  /** The URL of this coordinator's HTTP server, once it listens. */
  readonly ownUrl: () => string | undefined;
  /** Where the members serve the console. Without it, a sign-in can return only to loopback. */
  readonly origins?: Pick<MemberOrigins, 'known'>;
  readonly onThreadPool: OnThreadPool;
}

export interface Features {
  readonly features: readonly Feature[];
  readonly rpcs: Rpcs;
  readonly webhooks: WebhookReceiver;
  /** This and `events` are for the simulator, which has no gRPC streams and serves sessions and watches itself. */
  readonly workers: Workers;
  readonly events: EventLog;
}

/**
 * Creates all of the coordinator's features, such as jobs and backups. The order matters: a feature may use the exports
 * of earlier features. The features are started in this order and stopped in reverse order.
 */
export function createFeatures(
  kernel: Pick<CoordinatorKernel, 'createFeature'>,
  host: FeatureHost,
  options: FeatureOptions,
): Features {
  const { accessCheck, transport, leaderHints, ownUrl, origins, onThreadPool } = host;
  const { address, directory, version, security, notify, backupPlan, signingPlan } = options;
  const { gate } = accessCheck;
  const keyring = options.keyring ?? new Keyring();
  const makesPlainBackups = backupPlan?.passphrase === '';

  const writes = kernel.createFeature('writes', writesFeature, host);
  const { propose } = writes.exports;
  const taskStore = kernel.createFeature('taskStore', taskStoreFeature, options.taskStore);
  const workflows = kernel.createFeature('workflows', workflowsFeature, {
    findJob: taskStore.exports.findJob,
    explainingViewOfCaller,
  });
  const { findJob, readChildren } = workflows.exports;
  const events = kernel.createFeature('events', eventsFeature, { findJob: ignoringStoreOutage(findJob) });
  const secretsKeys = kernel.createFeature(KEYS_COMPONENT, secretsKeysFeature, { propose, keyring, transport });
  const { memberKeys } = secretsKeys.exports;
  const secrets = kernel.createFeature('secrets', secretsFeature, { propose, keyring, memberKeys, makesPlainBackups });
  const { withSecretValues } = secrets.exports;
  const workers = kernel.createFeature('workers', workersFeature, {
    propose,
    leaderHints,
    withSecretValues,
    outcomeSources: { eventLog: events.exports.log, findJob },
  });
  const logs = kernel.createFeature('logs', logsFeature, {
    findJob,
    readChildren,
    workers: workers.exports,
    transport,
    security,
    checkMember: (asker, call): void => peers.exports.checkMember(asker, call),
    stores: options.logArchive,
  });
  const pods = kernel.createFeature('pods', podsFeature, { workers: workers.exports });
  const placement = kernel.createFeature('placement', placementFeature, { workers: workers.exports });
  const jobs = kernel.createFeature('jobs', jobsFeature, {
    propose,
    findJob,
    finishedJobs: taskStore.exports.history,
    listStored: taskStore.exports.listStored,
    storeValue: (bytes, call): Promise<ValueRef> => values.exports.storeValue(bytes, call),
    workers: workers.exports,
    transport,
    failed: (call, status) => gate.failed(call, status),
    leaderHints,
  });
  const deletions = kernel.createFeature('deletions', deletionsFeature, {
    deleteStored: taskStore.exports.deleteStored,
  });
  const webhooks = kernel.createFeature('webhooks', webhooksFeature, {
    ratePerSecond: options.webhooks?.ratePerSecond,
    transport,
    checkMember: (asker, call): void => peers.exports.checkMember(asker, call),
  });
  const schedules = kernel.createFeature('schedules', schedulesFeature, {
    gatherWebhookRefusals: webhooks.exports.gatherRefusals,
    propose,
    findJob,
    finishedJobs: taskStore.exports.history,
  });
  const queues = kernel.createFeature('queues', queuesFeature, { propose, workers: workers.exports });
  const limits = kernel.createFeature('limits', limitsFeature, { propose });
  const bundles = kernel.createFeature('bundles', bundlesFeature, { propose, onThreadPool, settings: options.bundles });
  const values = kernel.createFeature('values', valuesFeature, {
    propose,
    checkMember: (asker, call): void => peers.exports.checkMember(asker, call),
    findJob,
    transport,
    own: options.valueStore,
  });
  const backlog = kernel.createFeature('backlog', backlogFeature, { propose, transport });
  const stats = kernel.createFeature('stats', statsFeature);
  const telemetry = kernel.createFeature('telemetry', telemetryFeature, {
    stats: stats.exports,
    otlpEndpoint: notify?.otlpEndpoint,
  });
  const notifications = kernel.createFeature('notifications', notificationsFeature, {
    propose,
    findJob: ignoringStoreOutage(findJob),
    readChildren,
    memoryBytes: backlog.exports.memoryBytes,
    transport,
    smtp: notify?.smtp,
    proxy: notify?.proxy,
    consoleUrl: () => notify?.consoleUrl ?? ownUrl(),
    makesPlainBackups,
  });
  const definitions = kernel.createFeature('definitions', definitionsFeature, {
    onThreadPool,
    propose,
    notificationWarnings: notifications.exports.warnings,
  });
  const jobFiles = kernel.createFeature('jobFiles', jobFilesFeature);
  const access = kernel.createFeature('access', accessFeature, {
    propose,
    findJob,
    accessCheck,
    permissions: () => permissions,
    transport,
    directory,
    security,
  });
  const sso = kernel.createFeature('sso', ssoFeature, {
    propose,
    proxy: notify?.proxy,
    consoleOrigins: () => origins?.known() ?? [],
  });
  const discovery = kernel.createFeature('discovery', discoveryFeature, {
    settings: options.discovery,
    address,
    version,
  });
  const peers = kernel.createFeature('peers', peersFeature, {
    workers: workers.exports,
    nodesRenewed: discovery.exports.nodesRenewed,
    transport,
    needsTokens: () => gate.mode === 'tokens',
  });
  const backup = kernel.createFeature('backup', backupFeature, {
    propose,
    plan: backupPlan,
    keyring,
    peers: peers.exports,
    transport,
    security,
    version,
  });
  const cluster = kernel.createFeature('cluster', clusterFeature, {
    propose,
    transport,
    address,
    version,
    foundingFlags: options.foundingFlags ?? {},
    accessMode: () => gate.mode,
  });
  const clusterTime = kernel.createFeature('clusterTime', clusterTimeFeature, { propose, transport });
  const join = kernel.createFeature('join', joinFeature, {
    propose,
    signingPlan,
    secretsKeys: () => keyring.fileText(),
    autoJoin: options.autoJoin ?? false,
    memberManager: cluster.exports.memberManager,
    peers: peers.exports,
    transport,
    address,
    directory,
  });

  const features = [
    writes,
    taskStore,
    workflows,
    events,
    secretsKeys,
    secrets,
    workers,
    logs,
    placement,
    jobs,
    deletions,
    webhooks,
    schedules,
    queues,
    limits,
    bundles,
    values,
    backlog,
    stats,
    telemetry,
    notifications,
    definitions,
    jobFiles,
    access,
    sso,
    pods,
    discovery,
    peers,
    backup,
    cluster,
    clusterTime,
    join,
  ] as const;
  // Compilation fails here if no feature implements one of the RPCs in the protos.
  const rpcs = writes.exports.withIdentities(mergeRpcs(features));
  const permissions: Permissions = permissionsOf(rpcs);
  return { features, rpcs, webhooks: webhooks.exports.receiver, workers: workers.exports, events: events.exports.log };
}
