import { VERSION } from '@synod/base';
import { backupPassphrase, restrictDirectory, rpcSecurity } from '@synod/config';
import { createLogger, standardError, systemClock, systemTimers } from '@synod/observability';
import type { AppContext, RunningApp } from '@synod/observability';
import { checkOwnIdentity, followCertificate, httpsCredentials, serverCredentials } from '@synod/rpc';
import { loadWire } from '@synod/wire';
import { checkRequireTokens } from './api/access/access-options.js';
import { Coordinator } from './coordinator.js';
import { backupPlan } from './features/backup/backup-options.js';
import { readAuthority } from './features/join/authority-files.js';
import { checkAutoJoin, storedMemberId } from './features/join/auto-join.js';
import { signingPlan } from './features/join/signing-options.js';
import { archiveSettings } from './features/logs/archive/archive-options.js';
import { openLogArchive } from './features/logs/archive/open-log-archive.js';
import { notifySettings } from './features/notifications/notify-options.js';
import { Keyring } from './features/secrets/keyring.js';
import { secretsKeySource } from './features/secrets/keys/key-options.js';
import { checkStores } from './features/task-store/store-options.js';
import { openOwnStore } from './features/values/value-options.js';
import { webhookSettings } from './features/webhooks/webhook-options.js';
import { endProcess } from './kernel/death.js';
import { historyLimits } from './kernel/history/history-limits.js';
import type { Die } from './kernel/replica/replica-host.js';
import { startWatched } from './kernel/storage/start-watched.js';
import { openMember } from './open-member.js';
import {
  checkAddresses,
  checkAdvertised,
  checkStore,
  COORDINATOR_OPTIONS,
  DEFAULT_CLUSTER_NAME,
  httpAddress,
  initialMembers,
  joining,
  recovering,
  supportedLevel,
  trimOptions,
} from './options.js';

/** Starts a coordinator, and resolves when it is listening. A leader is elected afterwards. */
export async function bootstrap(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
  { signal, onEscapedError }: Pick<AppContext, 'signal'> & Partial<AppContext> = {
    signal: new AbortController().signal,
  },
): Promise<RunningApp> {
  const options = COORDINATOR_OPTIONS.parse([...argv], env);
  const members = initialMembers(options.initialMembers, options.id);
  const address = options.advertise ?? options.listen;
  checkAdvertised(members ?? [], address);
  const featureLevel = supportedLevel(options);
  checkStore(options);
  checkStores(options);
  const security = rpcSecurity(options);
  checkAddresses(options, security);
  checkOwnIdentity(security, 'coordinator', options.id);
  checkAutoJoin(options, security);
  checkRequireTokens(options, security);
  const http = httpAddress(options);
  if (http !== undefined) httpsCredentials(http, security);
  if (options.tokenListen !== undefined) serverCredentials(options.tokenListen, security);
  const backups = backupPlan(options);
  const notify = notifySettings(options, env);
  const webhooks = webhookSettings(options, security);
  const signing = signingPlan(options);
  if (signing !== undefined) await readAuthority(signing);
  const keySource = secretsKeySource(options);
  const valueStore = await openOwnStore(options, { timers: systemTimers, proxy: notify.proxy });
  // A coordinator serves all gRPC services, and loading their definitions together is faster than one at a time.
  loadWire();
  const { data: directory, clusterName = DEFAULT_CLUSTER_NAME, autoJoin } = options;
  const id = (autoJoin ? storedMemberId(directory) : undefined) ?? options.id;
  const logger = createLogger({ name: 'coordinator', level: options.logLevel, fields: { node: id } });
  followCertificate(security, logger);
  const clock = systemClock;
  const timers = systemTimers;
  const problem = restrictDirectory(directory);
  if (problem !== undefined) logger.warn({ problem }, 'the data directory is open to others');
  const durable = await openMember({
    clock,
    timers,
    logger,
    directory,
    id,
    address,
    listen: options.listen,
    clusterName,
    members,
    security,
    signal,
    featureLevel,

    history: historyLimits(options.historyJobs, options.historyFor),
    access: options.access,
    requireTokens: options.requireTokens,
    joining: joining(options),
    autoJoin,
    restore: options.restore,
    backupKey: backupPassphrase(options),
    secretsKeyFile: options.secretsKeyFile,
    recovery: recovering(options),
    print: (text) => standardError().write(text),
  });
  const { nodeId } = durable.log.identity;
  let archiveFailure: { readonly error: unknown } | undefined;
  const settings = archiveSettings(options);
  const { clusterId } = durable.log.identity;
  const redisUrl = options.taskStoreLogs ? options.taskStore : undefined;
  const logArchive =
    settings &&
    (await openLogArchive({ directory, clusterId, settings, redisUrl }).catch((error: unknown) => {
      archiveFailure = { error };
      return undefined;
    }));
  const die: Die = (reason, cause, slot) => endProcess({ nodeId, directory, reason, cause, slot });
  const coordinator = new Coordinator({
    clock,
    timers,
    logger,
    durable,
    security,
    discovery: options,
    taskStore: options,
    logArchive,
    notify,
    webhooks,
    address,
    directory,
    version: VERSION,
    httpAddress: http,
    tokenAddress: options.tokenListen,
    trim: trimOptions(options),
    backupPlan: backups,
    bundles: options,
    valueStore,
    signingPlan: signing,
    keyring: new Keyring(keySource),
    foundingFlags: options,
    requireTokens: options.requireTokens,
    autoJoin,
    featureLevel,
    die,
  });
  const { components } = coordinator;
  if (archiveFailure) components.get('logs').failUntilRestart(archiveFailure.error, 'could not open the log archive');
  // The log and the state machine catch their own errors and end the process, so an error that escapes is not theirs.
  // Nobody knows which work it has cut short, so only a restart clears it.
  onEscapedError?.((error) => components.get('background').failUntilRestart(error));
  const service = {
    start: () => {
      checkAdvertised(durable.roster.others, address);
      return coordinator.start(options.listen);
    },
    stop: () => coordinator.stop(),
  };
  const { started: bound, stop } = await startWatched(service, directory, { log: durable.log, timers, logger, die });
  const boundHttp = coordinator.httpAddress;
  const addresses = { address: bound, ...(boundHttp === undefined ? {} : { httpAddress: boundHttp }) };
  return { id: nodeId, ...addresses, stop };
}
