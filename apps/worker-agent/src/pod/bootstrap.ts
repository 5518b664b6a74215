import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION } from '@synod/base';
import type { Logger } from '@synod/base';
import type { WorkerFeature } from '@synod/jobs';
import { createLogger, systemRandom as random, systemTimers as timers, type RunningApp } from '@synod/observability';
import { proxyLogins, proxySettings } from '@synod/outbound';
import { AttemptValues, connect, CoordinatorAddresses, FollowedCluster, WorkerSession } from '@synod/rpc';
import type { RpcSecurity } from '@synod/rpc';
import { services } from '@synod/wire';
import { WorkerAgent, type WorkerAgentModules } from '../agent/assignments/worker-agent.js';
import { agentOptions } from '../agent/config/options.js';
import { LongAttempts } from '../agent/output/long-attempts.js';
import { coordinatorBundles } from '../agent/preparation/bundle-download.js';
import { DirectoryPreparer } from '../agent/preparation/directory-preparer.js';
import { DownloadCache } from '../agent/preparation/download-cache.js';
import { heartbeatsOf, logPusher } from '../agent/session/streams.js';
import { AttemptFiles } from '../agent/storage/attempt-files.js';
import { ValueStorer } from '../agent/values/value-storer.js';
import { hostClock as clock } from '../shared/platform/platform.js';
import { CA_FILE, NODE_VARIABLE, POD_ROOT, SECRET_DIRECTORY, SETTINGS_FILE } from '../shared/pods/pod-layout.js';
import type { PodSettings } from '../shared/pods/pod-layout.js';
import { createDataDirectory, dataDirectory } from '../shared/storage/data-directory.js';
import { imageEnvironment } from './image-environment.js';
import { PodGuard } from './pod-guard.js';
import { PodSession } from './pod-session.js';

const FEATURES: readonly WorkerFeature[] = ['values', 'resultCopies'];

/** A pod never restarts, so nobody would read a spool. */
const NO_SPOOL: WorkerAgentModules['spool'] = {
  recover: () => new Map(),
  put: () => Promise.resolve(true),
  delete: () => undefined,
};

/** Starts the runtime of a pod: an agent and its guard in one process, which run one attempt. */
export async function bootstrap(): Promise<RunningApp> {
  const settings = JSON.parse(readFileSync(join(SECRET_DIRECTORY, SETTINGS_FILE), 'utf8')) as PodSettings;
  const log = createLogger({ name: 'pod', level: 'warn' });
  const { pod, session } = assemble(settings, log);
  session.start();
  return { id: settings.name, stop: () => pod.interrupt() };
}

function assemble(settings: PodSettings, log: Logger): { readonly pod: PodSession; readonly session: WorkerSession } {
  const { [NODE_VARIABLE]: node = '', ...env } = imageEnvironment();
  const security = securityOf(settings);
  const worker = { workerId: settings.name, incarnation: clock.wallMs() };
  const { workerId } = worker;
  const coordinators = new CoordinatorAddresses();
  coordinators.set('options', settings.coordinators);
  const directory = dataDirectory(join(POD_ROOT, 'data'));
  createDataDirectory(directory);

  const { outputBytes, fetchBytes, cacheBytes } = agentOptions.parse([], {});
  const proxy = proxySettings(undefined, env);
  const rules = {
    http: { privateRedirects: false, forbidPrivate: false, proxy },
    hidden: proxyLogins(proxy, env),
    // The variables of the image and the pod template are meant for the job, whatever its user.
    keepEnv: ['*'],
  };
  const values = new AttemptValues(workerId, { coordinators, security });
  const cache = new DownloadCache({ directory: directory.cache, maxBytes: cacheBytes }, { clock, log });
  void cache.load();
  const bundles = coordinatorBundles(workerId, { coordinators, security, log });
  const guard = new PodGuard({ directory, env, outputBytes }, log);
  const agent: WorkerAgent = new WorkerAgent(
    { workerId, capacity: 1, rules },
    {
      clock,
      timers,
      log,
      guard,
      files: new AttemptFiles(directory),
      spool: NO_SPOOL,
      preparer: new DirectoryPreparer(
        { directory, rules, maxFetchBytes: fetchBytes },
        { cache, bundles, values, clock, timers, log, onPrepared: () => undefined },
      ),
      storer: new ValueStorer(directory, { values, clock, log, onStored: () => undefined }),
      endOrphans: () => Promise.resolve(),
      onDoubt: () => session.renew(),
      onReports: () => session.flush(),
      onEnded: () => pod.attemptEnded(),
    },
  );
  guard.connect(agent);

  const pod: PodSession = new PodSession(
    { ...worker, labels: {}, capacity: 1, version: VERSION, host: node },
    {
      agent,
      guard,
      log,
      timers,
      heartbeats: heartbeatsOf(worker, agent, coordinators, { security, log, session: () => session }),
      logs: logPusher(agent, security, directory, log),
      // A memory kill takes the runtime too, so the output is copied from the start.
      longAttempts: new LongAttempts(directory, clock, 0),
      features: () => FEATURES,
      exit: (status) => process.exit(status),
    },
  );
  const session: WorkerSession = new WorkerSession(
    workerId,
    {
      timers,
      random,
      coordinators,
      outbox: agent.outbox,
      connect: (address) => connect(services.AgentService, address, security),
      followed: new FollowedCluster(),
    },
    pod,
  );
  return { pod, session };
}

function securityOf({ credential, insecure }: PodSettings): RpcSecurity {
  const caFile = join(SECRET_DIRECTORY, CA_FILE);
  return { token: credential, insecure, tlsCaFile: existsSync(caFile) ? caFile : undefined };
}
