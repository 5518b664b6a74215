import type { Clock, Logger, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import type { NodeStore } from '@synod/discovery';
import { createMetrics } from '@synod/observability';
import { callUnary } from '@synod/rpc';
import type { RpcSecurity, RpcServer } from '@synod/rpc';
import { diskHealth, createBallastIfRoom } from '@synod/storage';
import { EventLog } from './features/events/event-log.js';
import { MemberOrigins } from './api/http/member-origins.js';
import type { HttpServer } from './api/http/server.js';
import { addCoordinatorMetrics, plannerMetrics } from './kernel/kernel-metrics.js';
import { MemberManager } from './kernel/members/member-manager.js';
import type { NotifySettings } from './features/notifications/notify-options.js';
import { advertisedHttp } from './options.js';
import { findingChildren } from './features/workflows/child-reader.js';
import { DiskWatch } from './kernel/replica/disk-watch.js';
import { whyNoLeader } from './kernel/replica/fitness.js';
import type { TrimOptions } from './kernel/replica/trim-policy.js';
import type { DeathCause } from './kernel/replica/replica-host.js';
import { Signer } from './features/join/signer.js';
import type { SigningPlan } from './features/join/signing-options.js';
import { recoverState } from './kernel/state/load-state.js';
import type { BackupPlan } from './features/backup/backup-options.js';
import { buildAccess } from './wiring/access.js';
import type { Access } from './wiring/access.js';
import { buildAgents } from './wiring/agents.js';
import type { Agents } from './wiring/agents.js';
import { buildBackups } from './wiring/backups.js';
import type { Backups } from './wiring/backups.js';
import { buildCatchUp, restoreModules } from './kernel/snapshots/catch-up.js';
import type { CatchUp } from './kernel/snapshots/catch-up.js';
import type { Durable } from './kernel/storage/data-directory.js';
import { buildHttp } from './wiring/http.js';
import type { HttpModules } from './wiring/http.js';
import { buildNodeStore, join, ownNode } from './features/discovery/node-stores.js';
import type { DiscoverySettings } from './features/discovery/node-stores.js';
import { buildOutcomes } from './wiring/outcomes.js';
import type { Outcomes } from './wiring/outcomes.js';
import { buildOutsideStores } from './features/task-store/index.js';
import type { OutsideStores, OutsideStoresOptions } from './features/task-store/index.js';
import { buildReplication } from './kernel/replica/replication.js';
import type { Replication } from './kernel/replica/replication.js';
import { buildClientDoor, buildServer, ownStatus } from './wiring/server.js';
import type { ServerModules } from './wiring/server.js';
import { buildTransport } from './kernel/transport/transport.js';
import type { Transport } from './kernel/transport/transport.js';

export interface CoordinatorModules {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly durable: Durable;
  readonly security: RpcSecurity;
  readonly consul: DiscoverySettings;
  /** Stores of finished jobs that others run; undefined: none. */
  readonly outside?: OutsideStoresOptions | undefined;
  /** Where others reach it. */
  readonly address: string;
  /** Where HTTP is served; undefined: it isn't. */
  readonly httpAddress?: string | undefined;
  readonly directory: string;
  readonly version: string;
  /** The highest feature level that this member says it supports. */
  readonly featureLevel: number;
  /** How much of the log is kept for members that lag. */
  readonly trim?: TrimOptions | undefined;
  /** The backups that it makes by itself; undefined: none. */
  readonly backupPlan?: BackupPlan | undefined;
  /** How it signs certificates for join words; undefined: it doesn't. */
  readonly signingPlan?: SigningPlan | undefined;
  /** Where word and traces go; undefined: no mails, no traces. */
  readonly notify?: NotifySettings | undefined;
  /** Ends the process at once. */
  readonly die: (reason: string, cause: DeathCause) => void;
}

interface Parts {
  readonly replication: Replication;
  readonly keeper: MemberManager;
  readonly access: Access;
  readonly agents: Agents;
  readonly outcomes: Outcomes;
  readonly catchUp: CatchUp;
  readonly transport: Transport;
  /** Where it makes itself known: the group's own store, and those outside. */
  readonly stores: readonly NodeStore[];
  readonly outside: OutsideStores;
  readonly server: RpcServer;
  /** Undefined when no HTTP is served. */
  readonly http: HttpServer | undefined;
  readonly disk: DiskWatch;
  readonly backups: Backups | undefined;
}

/** Calls under way get so long to end. */
const STOP_GRACE_MS = 500;
/** A leader that stops hands over first, and waits for that so long at most. */
const HAND_OVER_MS = 2_000;

/** All parts of one coordinator, from its open data directory to its server. */
export class Coordinator {
  private readonly parts: Parts;
  private readonly signer: Signer | undefined;
  private started = false;
  private stopping: Promise<void> | undefined;
  private boundHttp: string | undefined;
  private ownUrl: string | undefined;

  constructor(private readonly modules: CoordinatorModules) {
    this.signer = buildSigner(modules);
    this.parts = buildParts(
      { ...modules, signer: this.signer, ownUrl: () => this.ownUrl },
      { starting: () => !this.started, stopping: () => this.stopping !== undefined },
    );
    const { roster } = modules.durable;
    roster.onChange(() => {
      if (this.started && roster.get(roster.selfId) === undefined) this.turnAway();
    });
  }

  /** Where HTTP is served, once it is. */
  get httpAddress(): string | undefined {
    return this.boundHttp;
  }

  /** Resolves with the bound address of gRPC when it listens; a leader is elected behind that. When it rejects, it has to be stopped. */
  async start(listen: string): Promise<string> {
    const { durable, logger, address, version, clock, featureLevel } = this.modules;
    const { log, image, history, logArchive, roster } = durable;
    const { replication, agents, catchUp, transport, stores, server, http, disk, backups } = this.parts;
    await disk.start();
    // Who looks after processes is answered while the state is loaded, which may take a while.
    this.boundHttp = await http?.listen();
    if (http && this.boundHttp) this.ownUrl = `${http.scheme}://${advertisedHttp(this.boundHttp, listen, address)}`;
    catchUp.gap.begin();
    const recovered = await recoverState({
      log,
      image,
      imaged: durable.imaged,
      logger,
      state: replication.state,
      ...restoreModules(clock, featureLevel),
      written: async () => {
        await Promise.all([history.written(), replication.checkpointWriter.written()]);
      },
    });
    await this.signer?.start();
    const bound = await server.listen(listen);
    transport.start({
      disconnected: (peer) => {
        replication.host.peerDisconnected(peer);
      },
      received: (message) => {
        replication.host.receive(message);
      },
      superseded: (reason) => {
        this.modules.die(reason, 'superseded');
      },
    });
    replication.start(recovered);
    agents.heartbeats.start();
    history.start();
    logArchive?.start();
    backups?.keeper.start();
    join(stores, ownNode(log.identity.nodeId, address, log.incarnation, version), logger);
    this.started = true;
    const { appliedSlot } = replication.state;
    logger.info(
      { address: bound, httpAddress: this.boundHttp, members: roster.members, appliedSlot },
      'coordinator started',
    );
    return bound;
  }

  /**
   * First another leader, then no new work, then no calls, then nothing that proposes, then no replica; the log last, when nothing writes any more.
   * Also for one whose start failed; twice is fine.
   */
  stop(): Promise<void> {
    this.stopping ??= this.stopOnce();
    return this.stopping;
  }

  private async stopOnce(): Promise<void> {
    const { replication, keeper, agents, catchUp, transport, stores, outside, server, http, disk, backups } =
      this.parts;
    const { log, image, snapshots, history, logArchive } = this.modules.durable;
    await this.handOver();
    keeper.yield();
    this.parts.outcomes.stop();
    agents.plannerLoop.yield();
    agents.logKeeper?.stop();
    agents.timeKeeper.yield();
    agents.scheduleLoop.yield();
    const backupsStopped = backups?.keeper.stop();
    agents.sessions.stop(new RequestRefusedError({ code: 'shuttingDown' }));
    try {
      await Promise.all([server.stop(STOP_GRACE_MS), http?.stop(STOP_GRACE_MS), this.signer?.stop(), backupsStopped]);
    } finally {
      replication.reads.stop();
      replication.gateway.stop();
      agents.heartbeats.stop();
      replication.featureLevels.yield();
      replication.comparison.stop();
      replication.link.stop();
      catchUp.fetcher.stop();
      catchUp.gap.stop();
      replication.host.stop();
      transport.stop();
      disk.stop();
      // What it still proposes is refused by now.
      await this.closeAll([...stores.map((store) => store.close()), outside.stop(), this.parts.access.stop()]);
      await this.closeAll([replication.checkpointWriter.stop()]);
      await this.closeAll([snapshots.close()]);
      await this.closeAll([image.close(), history.stop(), ...(logArchive ? [logArchive.stop()] : []), log.close()]);
    }
  }

  /** It was removed, and runs on until the others need nothing of it. It learns of no more outcomes: who waits for one should ask another. */
  private turnAway(): void {
    const { replication, agents } = this.parts;
    agents.sessions.stop(new RequestRefusedError({ code: 'shuttingDown' }));
    replication.reads.stop();
    replication.gateway.stop();
  }

  /** A leader that stops costs no election time-out: another takes over while this one still answers. */
  private async handOver(): Promise<void> {
    const { host } = this.parts.replication;
    if (!host.serving || this.modules.durable.roster.voters.length === 1) return;
    const { timers, logger } = this.modules;
    const tooLong = new Promise<'timedOut'>((resolve) => {
      timers.after(HAND_OVER_MS, () => {
        resolve('timedOut');
      });
    });
    const outcome = await Promise.race([host.transferLeadership(undefined), tooLong]);
    logger.info({ outcome }, 'this leader stops and asked another member to take over');
  }

  private async closeAll(closing: readonly Promise<void>[]): Promise<void> {
    for (const { reason, status } of (await Promise.allSettled(closing)) as { status: string; reason?: unknown }[]) {
      if (status === 'rejected') this.modules.logger.error({ error: reason }, 'a part did not stop in order');
    }
  }
}

function buildSigner(modules: CoordinatorModules): Signer | undefined {
  if (modules.signingPlan === undefined) return undefined;
  const { roster } = modules.durable;
  const memberAddresses = () => roster.members.map(({ address }) => address);
  return new Signer(modules.signingPlan, { ...modules, id: roster.selfId, memberAddresses });
}

/** Where it is in its life. */
type Phase = Pick<HttpModules, 'starting' | 'stopping'>;

function buildParts(modules: CoordinatorModules & Pick<ServerModules, 'signer' | 'ownUrl'>, phase: Phase): Parts {
  const { durable, security, directory, clock, timers, logger, featureLevel, die } = modules;
  const { log, image, history, logArchive, roster } = durable;
  const time = { clock, timers, logger };
  const { nodeId } = log.identity;
  const transport = buildTransport(roster, modules.address, { ...time, security });
  const metrics = createMetrics();
  const disk = new DiskWatch(directory, { timers, logger, diskHealth, makeBallast: createBallastIfRoom });
  const replication = buildReplication({
    ...time,
    log,
    image,
    roster,
    featureLevel,
    die,
    trim: modules.trim,
    diskLevel: () => disk.level,
    historyWritten: () => history.written(),
    send: (message) => {
      transport.send(message);
    },
    openForward: (leader) => transport.openForward(leader),
    snapshots: {
      fetch: (peer, aboveSlot) => {
        catchUp.fetcher.fetch(peer, aboveSlot);
      },
      install: (slot) => {
        catchUp.fetcher.install(slot);
      },
      discard: (slot) => {
        catchUp.fetcher.discard(slot);
      },
    },
    servedSlots: () => catchUp.server.servedSlots(),
  });
  const diskHasRoom = () => disk.level === 'ok';
  const catchUp = buildCatchUp({ ...time, durable, replication, transport, featureLevel, diskHasRoom, die });
  const access = buildAccess({ ...modules, replication, needsTokens: log.identity.needsTokens === true });
  const events = new EventLog();
  replication.state.onApplied((applied) => {
    events.append(applied);
    history.retired(applied.slot, applied.retired);
  });
  replication.state.onReplaced((slot) => {
    events.skipTo(slot);
  });
  const outside = buildOutsideStores({ ...modules, replication, findJob: catchUp.findJob });
  const findJob = findingChildren({ view: replication.state.view, history, findJob: outside.findJob });
  const jobLogsOf: Transport['jobLogs'] = (...call) => transport.jobLogs(...call);
  const agents = buildAgents({
    ...time,
    nodeId,
    incarnation: log.incarnation,
    replication,
    findJob,
    jobLogsOf,
    planned: plannerMetrics(metrics),
    logArchive,
    otherIds: () => roster.others.map(({ id }) => id),
  });
  const nodeStore = buildNodeStore(replication, time);
  const keeper = buildKeeper(modules, replication, catchUp);
  const backups = buildBackups({ ...modules, ...durable, replication, catchUp, transport });
  const outcomes = buildOutcomes({ ...modules, replication, metrics });
  const serverModules: ServerModules = {
    ...modules,
    log,
    history,
    roster,
    keeper,
    replication,
    agents,
    catchUp,
    snapshots: durable.snapshots,
    disk,
    events,
    transport,
    nodeStore,
    findJob,
    metrics,
    backups,
    outside,
    access,
    outcomes,
    nodesRenewed: (renewals) => nodeStore.heard(renewals),
  };
  const door = buildClientDoor(serverModules);
  const server = buildServer(serverModules, door);
  const http = buildHttpDoor(modules, serverModules, door, phase);
  const stores = [nodeStore, ...outside.nodeStores];
  return { ...serverModules, stores, outside, server, http };
}

function buildKeeper(
  { clock, timers, logger, durable: { roster } }: CoordinatorModules,
  { host, state, board }: Replication,
  { gap }: CatchUp,
): MemberManager {
  const keeper = new MemberManager({
    clock,
    timers,
    logger,
    host,
    view: state.view,
    roster,
    hasWholeHistory: async (id) => (id === roster.selfId ? !gap.isOpen : gap.isWholeAt(id)),
  });
  board.onChange(({ serving }) => {
    if (serving) keeper.lead();
    else keeper.yield();
  });
  return keeper;
}

/** The second door of the same handlers, and what is measured. */
function buildHttpDoor(
  { httpAddress, security, version, notify }: CoordinatorModules,
  modules: ServerModules,
  { context, eventWatch, describe, handlers }: ReturnType<typeof buildClientDoor>,
  phase: Phase,
): HttpServer | undefined {
  const { replication, agents, metrics, clock, timers, logger } = modules;
  const own = () => ownStatus(modules);
  addCoordinatorMetrics({
    metrics,
    own,
    clock,
    view: context.view,
    log: modules.log,
    agentSessions: () => agents.sessions.count,
    watches: () => eventWatch.count,
    gateway: () => replication.gateway.depth,
    plannerPassesInFlight: () => agents.plannerLoop.passesInFlight,
    backups: () => modules.backups?.keeper.knowledge,
  });
  if (httpAddress === undefined) return undefined;
  const { coordinatorId, reads, findJob } = context;
  const why = () => whyNoLeader(coordinatorId, replication.host.status(), clock.monotonicMs());
  const origins = new MemberOrigins({
    timers,
    consoleUrl: notify?.consoleUrl,
    ownUrl: modules.ownUrl,
    others: () => modules.roster.others.map(({ id }) => id),
    ask: async (id, deadlineMs) => {
      const { clusterId, member } = await callUnary(
        modules.transport.clusterClient(id),
        'getMemberStatus',
        { brief: true },
        { deadlineMs },
      );
      return clusterId === context.clusterId ? (member?.httpAddress ?? '') : '';
    },
  });
  return buildHttp({
    origins,
    clusterId: context.clusterId,
    handlers,
    describe,
    eventWatch,
    reads,
    findJob,
    metrics,
    version,
    security,
    timers,
    logger,
    ...phase,
    access: modules.access,
    address: httpAddress,
    jobLogs: agents.jobLogs,
    health: { own, coordinatorId, stopping: phase.stopping, whyNoLeader: why },
  });
}
