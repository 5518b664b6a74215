import { ballotFromWire, heartbeatFromWire, RequestRefusedError } from '@synod/contracts';
import type { WorkerLoad } from '@synod/contracts';
import { READ_WAIT_MS } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Kernel } from '../../kernel/kernel.js';
import { LinkBroken } from '../../kernel/leadership/leader-link.js';
import type { Feature } from '../feature.js';
import { agentRpcs } from './agent-rpcs.js';
import type { AgentSessionModules } from './agent-session.js';
import { AgentSessions } from './agent-sessions.js';
import { HeartbeatHub } from './heartbeat-hub.js';
import { HeartbeatPace } from './heartbeat-pace.js';
import { LivenessReader } from './liveness-reader.js';
import { LostDeclarer } from './lost-declarer.js';
import { ReportUrgency } from './report-urgency.js';
import { WorkerMoves } from './undelivered-attempts.js';
import { WorkerEvictor } from './worker-evictor.js';
import { WorkerLiveness } from './worker-liveness.js';
import { addWorkerMetrics } from './worker-metrics.js';
import { workerRpcs } from './worker-rpcs.js';

export { AgentSession } from './agent-session.js';
export type { OutputCopier } from './agent-session.js';
export { LivenessReader } from './liveness-reader.js';
export { LostDeclarer } from './lost-declarer.js';
export { podNamePrefix } from './pod-names.js';
export { WorkerEvictor } from './worker-evictor.js';
export { WorkerLiveness } from './worker-liveness.js';

export interface WorkersOptions {
  readonly propose: ProposeFor;
  /** If the cluster has more workers than this, they are asked to send heartbeats less often. Tests lower it. */
  readonly manyWorkers?: number;
  readonly outcomeSources?: AgentSessionModules['outcomeSources'];
  readonly leaderHints?: AgentSessionModules['leaderHints'];
  readonly withSecretValues?: AgentSessionModules['withSecretValues'];
}

/** What the workers feature exports to other features. */
export interface Workers {
  readonly sessions: AgentSessions;
  readonly heartbeats: HeartbeatHub;
  readonly pace: HeartbeatPace;
  /** The leader's record of when each worker last sent a heartbeat. */
  readonly liveness: WorkerLiveness;
  /** Lets any member, including a follower, read when the leader last heard from each worker. */
  readonly livenessReader: LivenessReader;
  readonly declarer: LostDeclarer;
  readonly evictor: WorkerEvictor;
  /** On the leader: records a heartbeat, whether it arrived here or was relayed by a follower. */
  readonly heard: (workerId: string, incarnation: number, load: WorkerLoad | undefined) => void;
  /** Returns the coordinator at which the worker last opened a session. */
  readonly coordinatorOf: (workerId: string) => string | undefined;
  /** Adds a listener that is called when a heartbeat makes a worker eligible for work. */
  readonly onAvailable: (listener: () => void) => void;
}

/**
 * Sets up the coordinator's management of workers: their sessions and heartbeats, the detection of lost workers, and
 * taking workers out of service (cordon and drain).
 */
export function workersFeature(kernel: Kernel, options: WorkersOptions) {
  const { view, reads, leadership, proposeAsLeader, clock, timers, logger } = kernel;
  const liveness = new WorkerLiveness(clock);
  const availableListeners: (() => void)[] = [];
  const heard: Workers['heard'] = (workerId, incarnation, load) => {
    if (!liveness.recordHeartbeat(workerId, incarnation, load)) return;
    for (const listener of availableListeners) listener();
  };
  const heartbeats = createHeartbeatHub(kernel, liveness, heard);
  const pace = new HeartbeatPace(view, options.manyWorkers);
  const livenessReader = new LivenessReader({
    view,
    liveness,
    timers,
    serving: () => leadership.serving,
    askLeader: (workerId) => leadership.link.workersHeard(workerId),
  });
  const sessions = new AgentSessions({
    coordinatorId: kernel.identity.nodeId,
    view,
    disconnected: (workerId, incarnation) => heartbeats.disconnected(workerId, incarnation),
  });
  const urgency = new ReportUrgency({
    coordinatorId: kernel.identity.nodeId,
    view,
    jobChanges: kernel.jobChanges,
    sendWaiting: () => kernel.sendWaitingCommands(),
  });

  kernel.onApplied((applied, envelopes) => {
    // When a worker comes online by opening a session, treat that as a heartbeat from the worker.
    for (const event of applied.events) {
      if (event.type === 'workerChanged' && event.state === 'online')
        liveness.recordHeartbeat(event.workerId, event.incarnation);
    }
    sessions.applied(applied);
    urgency.applied(applied, envelopes);
  });
  kernel.onReplaced(() => sessions.replaced());

  const exports: Workers = {
    sessions,
    heartbeats,
    pace,
    liveness,
    livenessReader,
    heard,
    coordinatorOf: (workerId) => view.worker(workerId)?.coordinatorId,
    declarer: new LostDeclarer({
      liveness,
      view,
      logger,
      propose: proposeAsLeader,
      confirm: () => leadership.confirm(),
    }),
    evictor: new WorkerEvictor({ view, clock, logger, propose: proposeAsLeader }),
    onAvailable: (listener) => availableListeners.push(listener),
  };
  const { leaderHints, withSecretValues, outcomeSources } = options;
  const session = {
    ...sessionModules(kernel, sessions, urgency),
    leaderHints,
    withSecretValues,
    outcomeSources,
    time: { clock, timers },
  };
  const endSessions = (): void => sessions.stop(new RequestRefusedError({ code: 'shuttingDown' }));
  return {
    rpcs: defineRpcs({
      ...workerRpcs({ view, reads, propose: options.propose, livenessReader, wallMs: () => clock.wallMs() }),
      ...agentRpcs({ session, sessions, heartbeats, pace, propose: session.propose, proposeFor: options.propose }),
    }),
    exports,
    metrics: (registry) => addWorkerMetrics(registry, view, () => sessions.count),
    status: () => ({ outdated: sessions.outdated }),
    start: () => heartbeats.start(),
    removed: endSessions,
    drain: endSessions,
    stop: () => heartbeats.stop(),
  } satisfies Feature;
}

function createHeartbeatHub(
  { leadership, timers }: Kernel,
  liveness: WorkerLiveness,
  recordHeartbeat: Workers['heard'],
): HeartbeatHub {
  return new HeartbeatHub({
    timers,
    serving: () => leadership.serving,
    recordHeartbeat,
    gone: (workerId, incarnation) => liveness.disconnected(workerId, incarnation),
    confirmHere: () => leadership.confirmBallot(),
    confirmAtLeader: async (marks, gone) => {
      const response = await leadership.link.relayHeartbeats([...marks], [...gone]);
      const confirmed = response.heartbeatsConfirmed;
      if (!confirmed?.leader) throw new LinkBroken('the leader did not confirm');
      return { covered: confirmed.heartbeats.map(heartbeatFromWire), ballot: ballotFromWire(confirmed.leader) };
    },
  });
}

function sessionModules(
  { identity, view, reads, propose, timers, logger, component }: Kernel,
  sessions: AgentSessions,
  urgency: ReportUrgency,
): AgentSessionModules {
  return {
    coordinatorId: identity.nodeId,
    clusterId: identity.clusterId,
    firstClusterId: identity.formerClusterIds?.at(-1),
    base: identity.base ?? 0,
    view,
    logger,
    component,
    propose: (command, timeoutMs) =>
      propose(command, { sheddable: false, timeoutMs, mayWait: urgency.mayWait(command) }),
    mayWait: (command) => urgency.mayWait(command),
    markAwaited: (command) => urgency.markAwaited(command),
    readPoint: () => reads.pass(READ_WAIT_MS),
    foundOutdated: (workerId, found) => {
      if (!sessions.noteOutdated(found)) return;
      logger.error(
        { worker: workerId, found },
        'a worker has served a newer state of the cluster than this one: see synod cluster status',
      );
    },
    opened: (session) => sessions.opened(session),
    outputCopier: () => sessions.outputCopier,
    moves: new WorkerMoves(timers),
  };
}
