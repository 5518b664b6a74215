import type { Logger } from '@synod/base';
import type { Clock, Timers } from '@synod/base';
import { ZERO_BALLOT } from '@synod/consensus';
import type { MemberSet } from '@synod/consensus';
import { memberSetFromWire } from '@synod/contracts';
import type { JobId, JobRecord } from '@synod/jobs';
import type { NodeStore } from '@synod/discovery';
import { registryServiceHandlers } from '@synod/discovery';
import type { ExposedMetrics } from '@synod/observability';
import { callUnary, checkSpeaksAs, createRpcServer, invalidArgument, ownCertificate } from '@synod/rpc';
import type { CallContext, Handlers, OwnCertificate, RpcSecurity, RpcServer } from '@synod/rpc';
import type { LogStore } from '@synod/storage';
import { services } from '@synod/wire';
import type { StatusDescription, WireJoinGroupRequest } from '@synod/wire';
import { knowsProcesses } from '../api/access/access-options.js';
import { methodAt } from '../api/access/permissions.js';
import { proposeForCallers } from '../api/access/propose-for.js';
import type { EventLog } from '../features/events/event-log.js';
import { EventWatch } from '../features/events/event-watch.js';
import { backupToWire } from '../features/backup/backup-status.js';
import { timedProposals } from '../kernel/kernel-metrics.js';
import type { MemberManager } from '../kernel/members/member-manager.js';
import type { Roster } from '../kernel/members/roster.js';
import { accessServiceHandlers } from '../features/access/access-rpcs.js';
import { agentServiceHandlers } from '../features/workers/agent-rpcs.js';
import type { DiskWatch } from '../kernel/replica/disk-watch.js';
import type { SnapshotSource } from '../kernel/snapshots/snapshot-source.js';
import { atLeader } from '../api/at-leader.js';
import { clusterServiceHandlers } from '../features/cluster/cluster-rpcs.js';
import { describeRefusal } from '../api/describe-refusal.js';
import { jobServiceHandlers } from '../features/jobs/job-rpcs.js';
import { NO_LEADERSHIP } from '../kernel/member-status.js';
import type { OwnStatus } from '../kernel/member-status.js';
import { noteRequest } from '../api/access/note-request.js';
import { notificationServiceHandlers } from '../features/notifications/notification-rpcs.js';
import { paxosServiceHandlers } from '../features/peers/peer-rpcs.js';
import { placementServiceHandlers } from '../features/placement/placement-rpcs.js';
import { queueServiceHandlers } from '../features/queues/queue-rpcs.js';
import { isRelayed, relayedMetadata } from '../api/relayed.js';
import type { RpcContext } from '../api/rpc-context.js';
import { scheduleServiceHandlers } from '../features/schedules/schedule-rpcs.js';
import { Submissions } from '../features/jobs/submissions.js';
import { workerServiceHandlers } from '../features/workers/worker-rpcs.js';
import type { Signer } from '../features/join/signer.js';
import type { History } from '../kernel/history/history.js';
import type { Access } from './access.js';
import type { Agents } from './agents.js';
import { backupSource } from './backups.js';
import type { Backups } from './backups.js';
import type { CatchUp } from '../kernel/snapshots/catch-up.js';
import { GROUP_ID } from '../kernel/storage/data-directory.js';
import type { Outcomes } from './outcomes.js';
import type { OutsideStores } from '../features/task-store/index.js';
import type { Replication } from '../kernel/replica/replication.js';
import type { Transport } from '../kernel/transport/transport.js';

/** What has to know all that was acknowledged waits so long for a leader. */
const READ_PATIENCE_MS = 10_000;
/** How long another coordinator may take to say whom it has refused. */
const REPORT_DEADLINE_MS = 1_000;

export interface ServerModules {
  readonly log: LogStore;
  readonly history: History;
  readonly roster: Roster;
  readonly keeper: MemberManager;
  /** Undefined without the authority's key. */
  readonly signer: Signer | undefined;
  readonly snapshots: SnapshotSource;
  readonly address: string;
  /** Of this coordinator's console; undefined without HTTP. */
  readonly ownUrl: () => string | undefined;
  readonly outcomes: Outcomes;
  readonly version: string;
  readonly security: RpcSecurity;
  readonly featureLevel: number;
  readonly replication: Replication;
  readonly access: Access;
  readonly directory: string;
  readonly agents: Agents;
  readonly catchUp: CatchUp;
  readonly disk: DiskWatch;
  readonly events: EventLog;
  readonly transport: Transport;
  /** Undefined when this coordinator makes none by itself. */
  readonly backups: Backups | undefined;
  readonly nodeStore: NodeStore;
  readonly nodesRenewed: (renewals: readonly { nodeId: string; incarnation: number }[]) => void;
  readonly findJob: (jobId: JobId) => Promise<JobRecord | undefined>;
  readonly outside: Pick<OutsideStores, 'finished' | 'status'>;
  readonly metrics: ExposedMetrics;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** What answers clients, whichever door they come through. */
export interface ClientDoor {
  readonly context: RpcContext;
  readonly eventWatch: EventWatch;
  readonly describe: (error: unknown) => StatusDescription | undefined;
  readonly handlers: ClientHandlers;
}

/** By the name of their service. */
type ClientHandlers = {
  readonly [Name in Exclude<keyof typeof services, 'AgentService' | 'PaxosService' | 'RegistryService'>]: Handlers<
    (typeof services)[Name]
  >;
};

/** Handlers of the services that clients use: those of gRPC and of HTTP are the same ones. */
export function buildClientDoor(modules: ServerModules): ClientDoor {
  const { log, replication, metrics, clock } = modules;
  const context: RpcContext = {
    coordinatorId: log.identity.nodeId,
    clusterId: log.identity.clusterId,
    view: replication.state.view,
    reads: replication.reads,
    propose: proposeForCallers(timedProposals(replication.propose, metrics, clock), replication.state.view),
    findJob: modules.findJob,
  };
  const eventWatch = new EventWatch(modules.events, modules.findJob);
  const describe = (error: unknown): StatusDescription | undefined =>
    describeRefusal(error, () => ({
      nodeId: log.identity.nodeId,
      leader: replication.board.current?.leader,
      replica: replication.host.status(),
      nowMs: clock.monotonicMs(),
    }));
  return { context, eventWatch, describe, handlers: clientHandlers(modules, { context, eventWatch, describe }) };
}

function clientHandlers(
  modules: ServerModules,
  { context, eventWatch, describe }: Omit<ClientDoor, 'handlers'>,
): ClientHandlers {
  const { agents, outcomes, clock, timers } = modules;
  const { pacing } = modules.replication;
  const wallMs = () => clock.wallMs();
  return {
    JobService: jobServiceHandlers({
      ...context,
      eventWatch,
      describe,
      jobLogs: agents.jobLogs,
      jobChanges: agents.jobChanges,
      history: modules.outside.finished,
      wallMs,
      stats: outcomes.stats,
      ownHistory: modules.history,
      submissions: new Submissions({ ...context, jobChanges: agents.jobChanges, clock, timers, pacing }),
      pacing,
      heardWorkers: agents.heardWorkers,
      failed: (call, status) => modules.access.gate.failed(call, status),
      relayedElsewhere: () => (modules.catchUp.gap.isOpen ? completeClients(modules) : undefined),
    }),
    QueueService: queueServiceHandlers({ ...context, wallMs }),
    NotificationService: notificationServiceHandlers({ ...context, ...outcomes, wallMs }),
    WorkerService: workerServiceHandlers({
      ...context,
      heardWorkers: agents.heardWorkers,
      wallMs,
    }),
    PlacementService: placementServiceHandlers(context),
    ScheduleService: scheduleServiceHandlers({ ...context, wallMs }),
    ClusterService: clusterHandlers(modules, context),
    AccessService: accessServiceHandlers({
      ...context,
      ...modules.access,
      directory: modules.directory,
      wallMs,
      knowsProcesses: () => knowsProcesses(modules.security),
      peerIds: () => modules.roster.others.map(({ id }) => id),
      reportOf: (id) =>
        callUnary(
          modules.transport.accessClient(id),
          'getAccessReport',
          {},
          { deadlineMs: REPORT_DEADLINE_MS, metadata: relayedMetadata() },
        ),
    }),
  };
}

/** The gRPC server of a coordinator with all its services; it listens when asked to. */
export function buildServer(modules: ServerModules, { context, handlers, describe }: ClientDoor): RpcServer {
  const { log, replication } = modules;
  const { gate, handshakeRefused } = modules.access;
  const server = createRpcServer({
    security: modules.security,
    logger: modules.logger,
    describe,
    handshakeRefused,
    guard: (path) => gate.guard(methodAt(path)),
    failed: (call, status) => gate.failed(call, status),
  });
  server
    .addService(services.JobService, handlers.JobService)
    .addService(services.QueueService, handlers.QueueService)
    .addService(services.WorkerService, handlers.WorkerService)
    .addService(services.PlacementService, handlers.PlacementService)
    .addService(services.ScheduleService, handlers.ScheduleService)
    .addService(services.NotificationService, handlers.NotificationService)
    .addService(services.ClusterService, handlers.ClusterService)
    .addService(services.AccessService, handlers.AccessService)
    .addService(services.RegistryService, registryServiceHandlers(modules.nodeStore));
  addAgentService(server, modules, context);
  addPaxosService(server, modules);
  replication.board.onChange(({ leader, serving }) => {
    const usable = serving || (leader !== undefined && leader !== log.identity.nodeId);
    for (const name of ['', 'synod.v1.JobService', 'synod.v1.AgentService']) server.setServing(name, usable);
  });
  return server;
}

/** What workers use. */
function addAgentService(server: RpcServer, modules: ServerModules, context: RpcContext): void {
  const { log, replication, agents } = modules;
  const { clusterId, nodeId } = log.identity;
  server.addService(
    services.AgentService,
    agentServiceHandlers({
      session: {
        coordinatorId: nodeId,
        clusterId,
        base: log.identity.base ?? 0,
        view: context.view,
        logger: modules.logger,
        propose: (command, timeoutMs) => replication.propose(command, { sheddable: false, timeoutMs }),
        readPoint: () => context.reads.pass(READ_PATIENCE_MS),
        foundOutdated: (workerId, found) => {
          if (!agents.sessions.noteOutdated(found)) return;
          modules.logger.error(
            { worker: workerId, found },
            'a worker has served a later cluster than this: see its status',
          );
        },
        opened: (session) => agents.sessions.opened(session),
      },
      sessions: agents.sessions,
      heartbeats: agents.heartbeats,
      pace: agents.pace,
      tails: agents.tails,
      proposeFor: context.propose,
      propose: (command, timeoutMs) => replication.propose(command, { sheddable: false, timeoutMs }),
    }),
  );
}

/** What other coordinators use. */
function addPaxosService(server: RpcServer, modules: ServerModules): void {
  const { log, replication, agents } = modules;
  const { host, proposals, board, comparison } = replication;
  const { clusterId, nodeId } = log.identity;
  server.addService(
    services.PaxosService,
    paxosServiceHandlers({
      receive: (message) => {
        host.receive(message);
      },
      peerDisconnected: (peer) => {
        host.peerDisconnected(peer);
      },
      logger: modules.logger,
      serving: () => host.serving,
      ballot: () => board.current?.ballot ?? ZERO_BALLOT,
      leader: () => board.current?.leader,
      proposals,
      read: (promise) => host.read(promise),
      heard: (workerId, incarnation, load) => {
        if (agents.liveness.heardFrom(workerId, incarnation, load)) agents.plannerLoop.wake();
      },
      gone: (workerId, incarnation) => {
        agents.liveness.disconnected(workerId, incarnation);
      },
      workersHeard: (workerId) => agents.heardWorkers.known(workerId),
      nodesRenewed: modules.nodesRenewed,
      compareStates: (member, hashes) => comparison.report(member, hashes),
      clusterId,
      groupId: GROUP_ID,
      snapshots: modules.catchUp.server,
      history: modules.catchUp.serveHistory,
      isMember: (id) => id !== nodeId && modules.roster.get(id) !== undefined,
      exchangeOpened: (from, address, answer) => {
        if (address !== '') modules.roster.foundAt(from, address);
        return modules.transport.heard(from, answer);
      },
      storageIdOf: (peer) => storageIdOf(modules, peer),
      backup: (name) => modules.backups?.store.read(name),
      roster: modules.roster,
      base: log.identity.base ?? 0,
      formerClusterIds: log.identity.formerClusterIds ?? [],
      needsTokens: () => modules.access.gate.mode === 'tokens',
      join: (request, call) => joinAtLeader(modules, request, call),
    }),
  );
}

/** A coordinator that joins may ask anybody. */
function joinAtLeader(modules: ServerModules, request: WireJoinGroupRequest, call: CallContext): Promise<MemberSet> {
  const { transport, keeper, replication, timers, clock, roster } = modules;
  const { member, token } = request;
  if (member === null) throw invalidArgument([{ field: 'member', description: 'say who joins' }]);
  const { nodeId, address, storageId, replaces } = member;
  const relayed = isRelayed(call);
  if (!relayed) checkSpeaksAs(nodeId, call);
  const joining = { nodeId, address, storageId, votes: false, ...(replaces === '' ? {} : { replaces }) };
  const leader = () => replication.board.current?.leader;
  const leadershipChange = () => replication.board.nextChange(timers);
  return atLeader(
    { coordinatorId: roster.selfId, clock, leader, leadershipChange },
    { relayed, remainingMs: call.remainingMs },
    {
      here: () => keeper.join(joining, token),
      there: async (at, deadlineMs) => {
        const options = { deadlineMs, metadata: relayedMetadata() };
        const { group } = await callUnary(transport.paxosClient(at), 'joinGroup', request, options);
        return memberSetFromWire(group?.members ?? null);
      },
    },
  );
}

/** That of a member that joined stands in the log; that of the others is as they were first heard. */
function storageIdOf({ roster, replication }: ServerModules, peer: string): string | undefined {
  const member = roster.set.members.find(({ nodeId }) => nodeId === peer);
  return member?.storageId === undefined || member.storageId === ''
    ? replication.host.storageIdOf(peer)
    : member.storageId;
}

function clusterHandlers(modules: ServerModules, context: RpcContext) {
  const { log, replication } = modules;
  return clusterServiceHandlers({
    clusterId: context.clusterId,
    coordinatorId: context.coordinatorId,
    address: modules.address,
    incarnation: log.incarnation,
    version: modules.version,
    view: context.view,
    own: () => ownStatus(modules),
    peers: () => modules.roster.others,
    learners: () => modules.roster.members.filter(({ votes }) => !votes).map(({ id }) => id),
    client: (peer) => modules.transport.clusterClient(peer),
    transfer: (to) => replication.host.transferLeadership(to),
    leadershipChange: () => replication.board.nextChange(modules.timers),
    clock: modules.clock,
    keeper: modules.keeper,
    signer: modules.signer,
    base: log.identity.base ?? 0,
    propose: (command, call) => context.propose(command, { sheddable: false }, call),
    note: (...asked) => noteRequest(context, ...asked),
    readPoint: () => context.reads.pass(READ_PATIENCE_MS),
    backup: backupSource(modules),
    ownBackups: () => (modules.backups === undefined ? null : backupToWire(modules.backups.keeper.knowledge)),
  });
}

function certificateProblem({ expiresAtMs, renewFromMs }: OwnCertificate, nowMs: number): string {
  if (expiresAtMs <= nowMs) return 'certificateExpired';
  return renewFromMs <= nowMs ? 'certificate' : '';
}

export function ownStatus(modules: ServerModules): OwnStatus {
  const { log, replication, catchUp, disk } = modules;
  const { state, host, board, health } = replication;
  const { role, leader, ballot } = board.current ?? NO_LEADERSHIP;
  const level = disk.level;
  const certificate = ownCertificate(modules.security);
  return {
    role,
    leader,
    ballot,
    httpAddress: modules.ownUrl()?.split('://')[1],
    appliedSlot: state.appliedSlot,
    // Most who ask don't read it.
    get stateHash() {
      return state.stateHash();
    },
    logBytes: log.stats().bytesOnDisk,
    featureLevel: state.view.featureLevel,
    maxFeatureLevel: modules.featureLevel,
    disk: level === 'ok' && health.diskIsSlow ? 'slow' : level,
    diskFreeBytes: disk.freeBytes,
    snapshot: catchUp.fetcher.progress,
    historyGap: catchUp.gap.isOpen,
    outdated: modules.agents.sessions.outdated,
    certificate: certificate && {
      expiresAtMs: certificate.expiresAtMs,
      problem: certificateProblem(certificate, modules.clock.wallMs()),
    },
    replica: host.status(),
    stores: modules.outside.status(),
    nowMs: modules.clock.monotonicMs(),
  };
}

/** The other members' job services, the leader's first: while records are missing here they answer what would be wrong here. */
function completeClients(modules: ServerModules): InstanceType<(typeof services)['JobService']>[] {
  const leader = modules.replication.board.current?.leader;
  const others = modules.roster.others.map(({ id }) => id);
  const inOrder = [...others.filter((id) => id === leader), ...others.filter((id) => id !== leader)];
  return inOrder.map((id) => modules.transport.jobClient(id)).filter((client) => client !== undefined);
}
