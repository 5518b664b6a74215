import type { CancelTimer, Clock, Logger, Timers } from '@synod/base';
import { createMetrics, systemRandom } from '@synod/observability';
import { LEADER_HEALTH_NAME, ownCertificate } from '@synod/rpc';
import type { OwnCertificate, RpcServer } from '@synod/rpc';
import { createBallastIfRoom, diskHealth } from '@synod/storage';
import { createAccessCheck } from './api/access/access-check.js';
import type { AccessCheck } from './api/access/access-check.js';
import { proposeForCallers } from './api/access/propose-for.js';
import { timedProposals } from './api/command-metrics.js';
import { errorDescriber } from './api/describe-refusal.js';
import { createGrpcApi } from './api/grpc/grpc-api.js';
import { createHttpApi, memberOrigins } from './api/http/http-api.js';
import type { HttpServer } from './api/http/listener.js';
import { createWebhookServer } from './api/http/webhook-server.js';
import { eventLoopLoad, LeaderHints } from './api/leader-hints.js';
import type { Rpcs } from './api/rpc.js';
import { createFeatures } from './features.js';
import type { FeatureOptions } from './features.js';
import { KEYS_COMPONENT } from './features/secrets/index.js';
import { DESCRIPTORS_COMPONENT, DescriptorWatch, measureDescriptors } from './kernel/components/descriptor-watch.js';
import type { Components } from './kernel/components/components.js';
import { guardedMetrics } from './kernel/components/guarded-metrics.js';
import { CoordinatorKernel, logFailures } from './kernel/coordinator-kernel.js';
import type { ProcessStatus } from './kernel/coordinator-kernel.js';
import { watchPeers } from './kernel/members/peer-checks.js';
import { processMemory } from './kernel/memory/process-memory.js';
import { DataVolumes } from './kernel/replica/data-volumes.js';
import type { Die } from './kernel/replica/replica-host.js';
import { StartupProgress } from './kernel/replica/startup-progress.js';
import type { TrimOptions } from './kernel/replica/trim-policy.js';
import { checkLogOfLoneMember } from './kernel/state/damaged-log.js';
import type { Durable } from './kernel/storage/data-directory.js';
import { logOf } from './kernel/storage/data-directory.js';
import { ownVolume } from './kernel/storage/own-volume.js';
import { runDirectly } from './kernel/thread-pool.js';
import { buildTransport } from './kernel/transport/transport.js';
import type { Transport } from './kernel/transport/transport.js';
import { advertisedHttp } from './options.js';
import { ROUTE_ORDER } from './route-order.js';

export interface CoordinatorOptions extends FeatureOptions {
  /** The open data directory. The coordinator closes it when it stops. */
  readonly durable: Durable;
  /** The address of the HTTP server. If undefined, HTTP is not served. */
  readonly httpAddress?: string | undefined;
  /** The address of the gRPC server that asks for no client certificate. If undefined, there is none. */
  readonly tokenAddress?: string | undefined;
  /** If true, this coordinator requires tokens whatever the cluster's access mode is. */
  readonly requireTokens?: boolean | undefined;
  /** The highest feature level (version of the log's command set) that this coordinator supports. */
  readonly featureLevel: number;
  /** How much of the replicated log is kept so that lagging members can catch up. */
  readonly trim?: TrimOptions | undefined;
  readonly die: Die;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** How long calls in progress get to finish on shutdown. */
const STOP_GRACE_MS = 500;
/** How often a coordinator that has just started checks whether it has caught up. */
const STARTUP_CHECK_MS = 100;

/**
 * A coordinator process. It connects the replicated core (the kernel) and the features built on it to a real disk, to
 * the other members, and to the gRPC and HTTP servers.
 */
export class Coordinator {
  /** The declarations of all RPCs that this coordinator serves. */
  readonly rpcs: Rpcs;
  private readonly transport: Transport;
  private readonly disk: DataVolumes;
  private readonly descriptors: DescriptorWatch;
  private readonly kernel: CoordinatorKernel;
  private readonly accessCheck: AccessCheck;
  private readonly leaderHints: LeaderHints;
  private readonly grpc: RpcServer;
  private readonly tokenGrpc: RpcServer | undefined;
  private readonly http: HttpServer | undefined;
  private readonly webhookServer: HttpServer | undefined;
  private readonly startup: StartupProgress;
  private stopStartupChecks: CancelTimer | undefined;
  private stopWatchingPeers: CancelTimer | undefined;
  private started = false;
  private stopping: Promise<void> | undefined;
  private boundHttp: string | undefined;
  private ownUrl: string | undefined;

  constructor(private readonly options: CoordinatorOptions) {
    const { durable, address, httpAddress, directory, security, version, featureLevel, trim, die } = options;
    const { clock, timers, logger } = options;
    const transport = buildTransport(durable.roster, address, { security, clock, timers, logger });
    const disk = new DataVolumes(directory, ownVolume(logOf(directory)), {
      timers,
      logger,
      diskHealth,
      createBallast: createBallastIfRoom,
    });
    const kernel = new CoordinatorKernel({
      storage: durable,
      transport,
      featureLevel,
      trim,
      die,
      clock,
      timers,
      random: systemRandom,
      logger,
      memory: processMemory(),
      diskLevel: () => disk.level,
      roomToTrim: disk,
      processStatus: () => this.processStatus(),
    });

    const metrics = guardedMetrics(createMetrics(), kernel.components.get('metrics'));
    const accessCheck = createAccessCheck(kernel, { directory, security, requireTokens: options.requireTokens });
    const propose = proposeForCallers(timedProposals(kernel.propose, metrics, clock), kernel.view);
    const ownUrl = () => this.ownUrl;
    const { leadership, identity } = kernel;
    const leaderHints = new LeaderHints({
      leadership,
      nodeId: identity.nodeId,
      clock,
      timers,
      sampleLoad: eventLoopLoad(),
      lacksSecretsKey: () => kernel.components.get(KEYS_COMPONENT).degradation !== undefined,
    });
    const origins = memberOrigins(kernel, transport, ownUrl, options.notify?.consoleUrl);
    const featureHost = { propose, accessCheck, transport, leaderHints, ownUrl, origins, onThreadPool: runDirectly };
    const { features, rpcs, webhooks } = createFeatures(kernel, featureHost, options);
    kernel.install(features);
    kernel.registerMetrics(metrics);

    const describe = errorDescriber(kernel);
    this.grpc = createGrpcApi(kernel, { rpcs, accessCheck, describe, security });
    if (options.tokenAddress !== undefined) {
      this.tokenGrpc = createGrpcApi(kernel, { rpcs, accessCheck, describe, security, isTokenListener: true });
    }
    this.startup = new StartupProgress(kernel.identity.nodeId);
    const starting = () => !this.started;
    if (httpAddress !== undefined) {
      this.http = createHttpApi(kernel, {
        rpcs,
        routeOrder: ROUTE_ORDER,
        webhooks,
        accessCheck,
        describe,
        metrics,
        origins,
        tokensSuffice: options.tokenAddress !== undefined,
        address: httpAddress,
        security,
        version,
        consoleUrl: options.notify?.consoleUrl,
        starting,
        startup: this.startup,
        stopping: () => this.stopping !== undefined,
      });
    }
    const listener = options.webhooks?.listener;
    this.webhookServer = listener && createWebhookServer({ ...listener, webhooks, starting, describe, timers, logger });
    this.rpcs = rpcs;
    this.transport = transport;
    this.disk = disk;
    const component = kernel.components.get(DESCRIPTORS_COMPONENT);
    this.descriptors = new DescriptorWatch({ timers, component, measure: measureDescriptors });
    this.kernel = kernel;
    this.accessCheck = accessCheck;
    this.leaderHints = leaderHints;
  }

  /** The parts of this coordinator that may fail without stopping it. */
  get components(): Components {
    return this.kernel.components;
  }

  /** The bound address of the HTTP server, once it listens. */
  get httpAddress(): string | undefined {
    return this.boundHttp;
  }

  /**
   * Starts the coordinator, and resolves with the bound gRPC address once it listens. There may be no leader yet. If
   * this rejects, call `stop`.
   */
  async start(listen: string): Promise<string> {
    const { kernel, http } = this;
    const { durable, address, directory, security, die, logger } = this.options;
    await this.disk.start(this.kernel.replication.trimLog);
    // Start the HTTP server first, so that it answers health checks while the replicated state loads. Loading may take
    // a while.
    this.boundHttp = await http?.listen();
    if (http && this.boundHttp) this.ownUrl = `${http.scheme}://${advertisedHttp(this.boundHttp, listen, address)}`;
    const webhookAddress = await this.webhookServer?.listen();

    const recovered = await kernel.load();
    if (durable.roster.others.length === 0) checkLogOfLoneMember(recovered, directory, logger);
    await kernel.prepareFeatures();
    const bound = await this.grpc.listen(listen);
    const tokenAddress = await this.tokenGrpc?.listen(this.options.tokenAddress ?? '');
    const { host, levelGate } = kernel.replication;
    this.transport.start({
      disconnected: (peer) => host.peerDisconnected(peer),
      received: (message) => host.receive(message),
      superseded: (reason) => die(reason, 'superseded'),
    });
    kernel.start(recovered);
    durable.history.start();
    this.started = true;
    this.descriptors.start();
    this.followStartup();
    this.stopWatchingPeers = watchPeers({
      directory,
      clusterId: kernel.identity.clusterId,
      roster: durable.roster,
      levelGate,
      security,
      timers: kernel.timers,
      logger,
      die,
    });
    this.leaderHints.start(() => {
      for (const server of [this.grpc, this.tokenGrpc]) {
        server?.setServing(LEADER_HEALTH_NAME, this.leaderHints.invitesCallers);
      }
    });

    const { appliedSlot } = kernel.view;
    logger.info(
      {
        address: bound,
        httpAddress: this.boundHttp,
        webhookAddress,
        tokenAddress,
        members: kernel.members.members,
        appliedSlot,
      },
      'coordinator started',
    );
    return bound;
  }

  /**
   * Shuts down gracefully. Leadership is handed over first, then the servers close, and then the replica and the
   * features stop. Files are closed last, when nothing writes to them any more. Safe to call twice, and after a failed
   * start.
   */
  stop(): Promise<void> {
    this.stopping ??= this.stopOnce();
    return this.stopping;
  }

  /** Updates the progress between health checks, so that the first check of a busy cluster doesn't always fail. */
  private followStartup(): void {
    this.stopStartupChecks = this.kernel.timers.every(STARTUP_CHECK_MS, () => {
      this.startup.update(this.kernel.status());
      if (this.startup.hasCaughtUp) this.stopStartupChecks?.();
    });
  }

  private async stopOnce(): Promise<void> {
    this.stopStartupChecks?.();
    this.stopWatchingPeers?.();
    this.leaderHints.stop();
    this.descriptors.stop();
    const { kernel } = this;
    const { durable, logger } = this.options;
    await kernel.handOver();
    try {
      await Promise.all([
        kernel.drain(),
        this.grpc.stop(STOP_GRACE_MS),
        this.tokenGrpc?.stop(STOP_GRACE_MS),
        this.http?.stop(STOP_GRACE_MS),
        this.webhookServer?.stop(STOP_GRACE_MS),
      ]);
    } finally {
      kernel.stopReplica();
      this.transport.stop();
      this.disk.stop();
      await logFailures([kernel.stop(), this.accessCheck.stop()], logger);
      await logFailures([durable.snapshots.close()], logger);
      await logFailures([durable.checkpoint.close(), durable.history.stop(), durable.log.close()], logger);
    }
  }

  private processStatus(): ProcessStatus {
    const certificate = ownCertificate(this.options.security);
    return {
      httpAddress: this.ownUrl?.split('://')[1],
      diskFreeBytes: this.disk.freeBytes,
      certificate: certificate && {
        expiresAtMs: certificate.expiresAtMs,
        problem: certificateProblem(certificate, this.options.clock.wallMs()),
      },
    };
  }
}

function certificateProblem({ expiresAtMs, renewFromMs }: OwnCertificate, nowMs: number): string {
  if (expiresAtMs <= nowMs) return 'certificateExpired';
  return renewFromMs <= nowMs ? 'certificate' : '';
}
