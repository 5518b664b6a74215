import { hostname } from 'node:os';
import { VERSION } from '@synod/base';
import type { Logger } from '@synod/base';
import { restrictDirectory, rpcSecurity } from '@synod/config';
import { SECRETS_LABELS, type WorkerFeature } from '@synod/jobs';
import {
  BOOT_ID,
  createLogger,
  HAS_PROC,
  limitingMemoryGroup,
  systemClock,
  systemRandom,
  systemTimers,
  type RunningApp,
} from '@synod/observability';
import {
  AttemptValues,
  checkOwnIdentity,
  connect,
  CoordinatorAddresses,
  followCertificate,
  invitesCallers,
  LeaderSeeker,
  WorkerSession,
  type RpcSecurity,
} from '@synod/rpc';
import { lockDirectory, openSpool } from '@synod/storage';
import { services } from '@synod/wire';
import { ContainerHost, type ContainerHostModules } from './containers/container-host.js';
import { containerRules } from './config/container-rules.js';
import { ContainerEngine } from '../shared/containers/engine.js';
import { warnOfEngineAccess } from './containers/engine-access.js';
import { runTrial } from '../shared/containers/trial-container.js';
import { inheritedEnvironment } from '../shared/execution/inherited-environment.js';
import { AgentProcess } from './lifecycle/agent-process.js';
import { AttemptFiles } from './storage/attempt-files.js';
import { Discovery, openNodeStore } from './session/discovery.js';
import { deferStarts } from './guard-link/deferred-starts.js';
import { GuardLink, type GuardListener } from './guard-link/guard-link.js';
import { HostHealth, lackingBytesIn, shortageIn, TRIAL_KEY, trialOrder } from './health/host-health.js';
import { prepareCgroupTree } from '../shared/resources/cgroup-tree.js';
import { hostResources } from './resources/host-resources.js';
import type { HostResources } from './resources/host-resources.js';
import { isHostStopping } from './lifecycle/host-shutdown.js';
import { followedCluster, nextIncarnation } from './lifecycle/identity.js';
import { LongAttempts } from './output/long-attempts.js';
import { endOrphans, removeLeftovers } from './guard-link/orphans.js';
import { coordinatorBundles } from './preparation/bundle-download.js';
import { DirectoryPreparer } from './preparation/directory-preparer.js';
import { DownloadCache } from './preparation/download-cache.js';
import { Pruner } from './storage/pruner.js';
import { heartbeatsOf, logPusher } from './session/streams.js';
import { AgentSessionOwner } from './session/session-owner.js';
import { AttemptSpool } from './storage/spool-records.js';
import { ValueStorer } from './values/value-storer.js';
import { WorkerAgent, type WorkerAgentModules } from './assignments/worker-agent.js';
import { workerRules, type WorkerRules } from './config/worker-rules.js';
import { agentOptions, givenCoordinators, type AgentOptions } from './config/options.js';
import { dataDirectory, createDataDirectory, type DataDirectory } from '../shared/storage/data-directory.js';
import type { ReportTarget } from '../shared/protocol/guard-protocol.js';
import { isRootWithoutPtrace } from '../shared/platform/environments.js';
import { hostClock } from '../shared/platform/platform.js';

/** What the agent can't guarantee on a host without Linux's /proc, such as macOS. */
const WEAKER_WITHOUT_PROC = [
  "a process that leaves its command's process group, such as a daemon, is not stopped with the job",
  "if the guard dies, a command's other processes are stopped only if its first process is still running",
  'if the guard is frozen, or dies together with the agent, commands keep running after their lease has expired',
  "limits on memory, CPU and processes can't be enforced, and ulimits need the program prlimit",
];

export interface AgentEnvironment {
  /** Aborts when the process is asked to stop during startup. */
  readonly signal: AbortSignal;
  /** The path of the script that runs the guard, the helper process that starts and supervises jobs. */
  readonly guardEntry: string;
}

/** Starts a worker agent. Resolves when its first session is open. */
export async function bootstrap(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
  { signal, guardEntry }: AgentEnvironment,
): Promise<RunningApp> {
  const options = agentOptions.parse(argv, env);
  const log = createLogger({ name: 'worker-agent', level: options.logLevel, fields: { workerId: options.id } });
  const security = rpcSecurity(options);
  checkOwnIdentity(security, 'agent', options.id);
  followCertificate(security, log);
  const directory = dataDirectory(options.data);
  const host = hostResources(options, env);
  const rules = { ...(await workerRules(options, env, security, log)), containers: containerRules(options, env) };
  const problem = restrictDirectory(directory.root);
  if (problem !== undefined) log.warn({ problem }, 'the data directory is open to others');
  if (!HAS_PROC) log.warn({ weaker: WEAKER_WITHOUT_PROC }, 'this host has no /proc, so some guarantees are weaker');
  if (isRootWithoutPtrace()) {
    log.info(
      { guardLog: directory.guardLog },
      "no CAP_SYS_PTRACE: a daemon that hides its environment, such as ssh-agent, can outlive a cancelled job; the guard's log then names it",
    );
  }
  if (options.maxMemoryPercent !== undefined && limitingMemoryGroup() === undefined) {
    log.warn({}, '--max-memory-percent kills no command, because no control group limits the memory of this agent');
  }
  createDataDirectory(directory);
  const lock = lockDirectory(directory.root);
  try {
    // Leave the delegated group before starting a guard, which then inherits the leaf.
    if (options.cgroup !== undefined) prepareCgroupTree(options.cgroup, directory.root, log);
    const incarnation = nextIncarnation(directory, options.id, systemClock.wallMs());
    const store = await openSpool({ directory: directory.root, lock });
    const spool = new AttemptSpool(store, { log, timers });
    if (shortageIn(directory.root) === undefined) await spool.reserve();
    log.info({ incarnation, options: agentOptions.describe(options) }, 'starting');
    const app = assemble({
      options,
      security,
      log,
      directory,
      incarnation,
      guardEntry,
      spool,
      rules,
      host,
      env: inheritedEnvironment(env),
      close: async () => {
        await spool.close();
        lock.release();
      },
    });
    await app.start(signal);
    return { id: options.id, stop: () => app.stop(), abandon: () => app.abandon() };
  } catch (error) {
    lock.release();
    throw error;
  }
}

interface AgentInputs {
  readonly options: AgentOptions;
  readonly security: ReturnType<typeof rpcSecurity>;
  readonly log: Logger;
  readonly directory: DataDirectory;
  readonly incarnation: number;
  readonly guardEntry: string;
  readonly spool: AttemptSpool;
  readonly rules: WorkerRules;
  readonly host: HostResources;
  /** The environment of the container engine's client. */
  readonly env: NodeJS.ProcessEnv;
  readonly close: () => Promise<void>;
}

const FEATURES: readonly WorkerFeature[] = [
  'params',
  'prefetch',
  'recalls',
  'longTimeouts',
  'scripts',
  'webhooks',
  'files',
  'fetch',
  'snoozing',
  'values',
  'resultCopies',
];

const GUARD_TOO_OLD = 'its guard is from a release before 0.8: restart the agent once its jobs have finished';

const clock = hostClock;
const timers = systemTimers;

/** Creates the components and connects them, without starting any. */
function assemble(inputs: AgentInputs): AgentProcess {
  const { options, security, log, directory, incarnation, guardEntry, spool, env } = inputs;
  const worker = { workerId: options.id, incarnation };
  const { labels, capacity } = offerOf(options);
  const facts = { labels, capacity, version: VERSION, host: hostname() };
  const target = (): ReportTarget => ({ addresses: coordinators.all, security: { ...security }, worker: facts });
  const files = new AttemptFiles(directory);
  const coordinators = knownCoordinators(options, security);
  const health: HostHealth = new HostHealth({
    clock,
    timers,
    log,
    hasGuard: () => guard.connected,
    findProblem: () => (guard.isTooOld ? GUARD_TOO_OLD : shortageIn(directory.attempts)),
    tryStart: () => guard.send({ type: 'start', order: trialOrder(options.id), heardAtMs: 0 }),
    onChange: (problem) => agent.hostChanged(problem),
  });
  const cache = new DownloadCache({ directory: directory.cache, maxBytes: options.cacheBytes }, { clock, log });
  void cache.load();
  const values = new AttemptValues(options.id, { coordinators, security });
  const storer = new ValueStorer(directory, { values, clock, log, onStored: (bytes) => pruner.filesCopied(bytes) });
  const preparer = new DirectoryPreparer(
    { directory, rules: inputs.rules, maxFetchBytes: options.fetchBytes },
    {
      cache,
      bundles: coordinatorBundles(options.id, { coordinators, security, log }),
      values,
      clock,
      timers,
      log,
      onPrepared: (bytes) => pruner.filesCopied(bytes),
    },
  );
  const containers = containerHost(inputs, {
    isActive: (key) => agent.isActive(key),
    // The next session's Hello tells the cluster whether this worker takes containers.
    onChange: () => session.renew(),
  });
  const agent: WorkerAgent = new WorkerAgent(
    { workerId: options.id, bootId: BOOT_ID, capacity: options.capacity, rules: inputs.rules },
    {
      clock,
      timers,
      log,
      files,
      spool,
      preparer,
      storer,
      guard: guardPort(() => guard),
      hurryStarts: (keys) => guardEvents.hurry(keys),
      health,
      reportUnhealthy: (problem) => session.reportUnhealthy(problem),
      containers,
      endOrphans: (orphans) => endOrphans(orphans, { directory, log }),
      removeLeftovers: (key) => removeLeftovers(key, { directory, env, timers, log }, inputs.rules.workDirectory),
      onDoubt: () => session.renew(),
      onReports: () => session.flush(),
      onEnded: ({ ref, isCheck }) => (isCheck ? pruner.checkEnded(ref.jobId) : pruner.attemptEnded()),
    },
  );
  const guardEvents = deferStarts(guardListener(agent, health), { clock: systemClock, timers });
  const guard: GuardLink = new GuardLink(
    {
      ...worker,
      directory,
      guardEntry,
      guard: {
        streamBytes: options.outputBytes,
        orphanGraceMs: options.restartGrace,
        cgroup: options.cgroup,
        maxMemoryPercent: options.maxMemoryPercent,
      },
      target: target(),
    },
    { timers, log },
    guardEvents,
  );
  coordinators.onChange(() => guard.setTarget(target()));
  const heartbeats = heartbeatsOf(worker, agent, coordinators, { security, log, session: () => session });
  const logs = logPusher(agent, security, directory, log);
  const kept = { maxCount: options.keepAttempts, maxBytes: options.keepBytes };
  const pruner = new Pruner(kept, {
    timers,
    log,
    directory,
    files,
    isHeld: (key) => agent.isHeld(key),
    lackingBytes: () => lackingBytesIn(directory.attempts),
  });
  const owner = new AgentSessionOwner(
    { ...worker, ...facts },
    {
      agent,
      heartbeats,
      log,
      logs,
      longAttempts: new LongAttempts(directory, clock),
      runsHttp: true,
      host: inputs.host,
      runsParts: true,
      features: () => featuresOf(containers),
      withholdsGpus: () => containers?.gpuProblem !== undefined,
      stateLabels: () => containers?.stateLabels(labels) ?? {},
      onWelcome: () => app.welcomed(),
      onOutdated: () => app.outdated(),
    },
  );
  const random = systemRandom;
  const toSession = (address: string) => connect(services.AgentService, address, security);
  const leaderSeeker = new LeaderSeeker((address) => invitesCallers(address, security));
  const session: WorkerSession = new WorkerSession(
    options.id,
    {
      timers,
      random,
      coordinators,
      outbox: agent.outbox,
      connect: toSession,
      followed: followedCluster(directory),
      leaderSeeker,
    },
    owner,
  );
  const modules = { clock: systemClock, timers, random, logger: log };
  const nodeStore = openNodeStore(options.id, options, security, modules);
  const discovery = new Discovery({ store: nodeStore, coordinators, timers, log });
  const close = (): Promise<void> => {
    values.close();
    return inputs.close();
  };
  const app: AgentProcess = new AgentProcess(
    {
      onStop: options.onStop,
      isHostStopping,
      stopTimeoutMs: options.stopTimeout,
      worker: { ...worker, labels, capacity, version: VERSION },
    },
    { agent, guard, session, heartbeats, logs, pruner, health, containers, discovery, timers, log, close },
  );
  return app;
}

/** Returns undefined for an agent without `--containers`. */
function containerHost(
  { options, incarnation, directory, rules, env, log }: AgentInputs,
  { isActive, onChange }: Pick<ContainerHostModules, 'isActive' | 'onChange'>,
): ContainerHost | undefined {
  if (rules.containers === undefined) return undefined;
  const engine = new ContainerEngine(rules.containers.program, { env, timers });
  return new ContainerHost(
    { workerId: options.id, incarnation, rules: rules.containers },
    {
      engine,
      runTrial: (trial, order) => runTrial(engine, trial, { ...order, directory: directory.root }),
      timers,
      log,
      isActive,
      onChange,
      onFirstAnswer: () => void warnOfEngineAccess(engine, rules, log),
    },
  );
}

/** The features that the agent announces. */
function featuresOf(containers: ContainerHost | undefined): readonly WorkerFeature[] {
  const runsContainers = containers !== undefined && containers.problem === undefined;
  return runsContainers ? [...FEATURES, 'containers'] : FEATURES;
}

function guardListener(agent: WorkerAgent, health: HostHealth): GuardListener {
  return {
    welcomed: (attempts) => void agent.guardWelcomed(attempts),
    started: (process) => agent.guardStarted(process),
    ended: (key, ending) => {
      // The health check runs a no-op command to test that this host can start processes. If that command has ended,
      // pass its outcome to the health check. `guardEnded` is still called for it, and only tells the guard process to
      // forget the command.
      if (key === TRIAL_KEY) health.tried(ending);
      agent.guardEnded(key, ending);
    },
  };
}

/**
 * Returns the agent's interface to its guard process. `link` is a function because the connection to the guard is
 * created after the agent.
 */
function guardPort(link: () => GuardLink): WorkerAgentModules['guard'] {
  return {
    isConnected: () => link().connected,
    send: (message) => link().send(message),
    leaksEnvironment: () => link().leaksEnvironment,
  };
}

function offerOf({ labels, secrets, capacity }: AgentOptions) {
  return { labels: { ...labels, ...(secrets === undefined ? {} : SECRETS_LABELS) }, capacity };
}

function knownCoordinators(options: AgentOptions, security: RpcSecurity): CoordinatorAddresses {
  const inputs = givenCoordinators(options);
  // Fail at startup on an invalid or forbidden address, instead of on every connection attempt.
  for (const address of inputs) connect(services.AgentService, address, security).close();
  const coordinators = new CoordinatorAddresses();
  coordinators.set('options', inputs);
  return coordinators;
}
