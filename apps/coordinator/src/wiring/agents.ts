import type { Clock, Logger, Timers } from '@synod/base';
import { equalBallots } from '@synod/consensus';
import type { Ballot } from '@synod/consensus';
import { ballotFromWire, heartbeatFromWire } from '@synod/contracts';
import type { Command, JobId, JobRecord } from '@synod/jobs';
import { messagesOf, unavailable } from '@synod/rpc';
import { Planner } from '@synod/scheduling';
import { AgentSessions } from '../features/workers/agent-sessions.js';
import { HeardWorkers } from '../features/workers/heard-workers.js';
import { HeartbeatHub } from '../features/workers/heartbeat-hub.js';
import { HeartbeatPace } from '../features/workers/heartbeat-pace.js';
import { WorkerLiveness } from '../features/workers/worker-liveness.js';
import { JobChanges } from '../kernel/state/job-changes.js';
import { LinkBroken } from '../kernel/leadership/leader-link.js';
import { LostDeclarer } from '../features/workers/lost-declarer.js';
import { PlannerLoop } from '../features/placement/planner-loop.js';
import { ScheduleLoop } from '../features/schedules/schedule-loop.js';
import { SpeedObserver } from '../features/placement/speed-observer.js';
import { TimeAdvancer } from '../features/jobs/time-advancer.js';
import { WorkerEvictor } from '../features/workers/worker-evictor.js';
import { JobLogs } from '../features/logs/job-logs.js';
import type { LogArchive } from '../features/logs/log-archive.js';
import { LogCollector } from '../features/logs/log-collector.js';
import { LogTails } from '../features/logs/log-tails.js';
import { relayedMetadata } from '../api/relayed.js';
import type { Replication } from '../kernel/replica/replication.js';
import type { Transport } from '../kernel/transport/transport.js';

export interface AgentsModules {
  readonly nodeId: string;
  readonly incarnation: number;
  readonly replication: Replication;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly findJob: (jobId: JobId) => Promise<JobRecord | undefined>;
  /** Logs that outlive their workers; undefined when none are kept. */
  readonly logArchive?: LogArchive | undefined;
  /** The other members. */
  readonly otherIds?: () => readonly string[];
  /** With more than these, each is wanted to send fewer heartbeats. */
  readonly manyWorkers?: number;
  /** Told of each pass of the planner. */
  readonly planned?: (assignments: number, durationMs: number) => void;
  /** Another member's answer to GetJobLogs; undefined when it is no member. */
  readonly jobLogsOf: Transport['jobLogs'];
}

export interface Agents {
  readonly liveness: WorkerLiveness;
  readonly heardWorkers: HeardWorkers;
  readonly heartbeats: HeartbeatHub;
  readonly pace: HeartbeatPace;
  readonly sessions: AgentSessions;
  readonly tails: LogTails;
  readonly jobLogs: JobLogs;
  readonly jobChanges: JobChanges;
  /** Undefined when no logs are kept. */
  readonly logKeeper: LogCollector | undefined;
  readonly plannerLoop: PlannerLoop;
  readonly timeKeeper: TimeAdvancer;
  readonly scheduleLoop: ScheduleLoop;
}

/** All that has to do with workers: their sessions, heartbeats and logs, and on the leader the planner. */
export function buildAgents(modules: AgentsModules): Agents {
  const { nodeId, replication, clock, timers, logger } = modules;
  const { view } = replication.state;
  const pace = new HeartbeatPace(view, modules.manyWorkers);
  const liveness = new WorkerLiveness(clock);
  const propose = (command: Command) => replication.propose(command, { sheddable: false, once: true });
  const declarer = new LostDeclarer({ liveness, view, logger, propose, confirm: () => replication.host.read() });
  const evictor = new WorkerEvictor({ view, clock, logger, propose });
  const speeds = new SpeedObserver({ view, clock, logger });
  const planner = new Planner({ speeds });
  const plannerLoop = new PlannerLoop({
    planner,
    liveness,
    declarer,
    evictor,
    view,
    clock,
    timers,
    propose,
    ...(modules.planned === undefined ? {} : { planned: modules.planned }),
  });
  const stamps = { view, clock: replication.stampClock, timers, logger, propose };
  const timeKeeper = new TimeAdvancer(stamps);
  const scheduleLoop = new ScheduleLoop(stamps);
  const heartbeats = buildHeartbeats(modules, liveness, plannerLoop);
  const heardWorkers = new HeardWorkers({
    view,
    liveness,
    timers,
    serving: () => replication.host.serving,
    askLeader: (workerId) => replication.link.workersHeard(workerId),
  });
  const sessions = new AgentSessions({
    coordinatorId: nodeId,
    view,
    disconnected: (workerId, incarnation) => {
      heartbeats.disconnected(workerId, incarnation);
    },
  });
  const tails = new LogTails(timers);
  const jobChanges = new JobChanges(timers);
  const jobLogs = buildJobLogs(modules, sessions, tails, jobChanges);
  const session = (workerId: string) => sessions.session(workerId);
  const { logArchive: archive } = modules;
  const logKeeper = archive === undefined ? undefined : new LogCollector({ archive, tails, session, timers, logger });
  const leaderParts = { plannerLoop, timeKeeper, scheduleLoop };
  const leadOrYield = leading(Object.values(leaderParts), () => replication.host.serving && view.hold === undefined);
  replication.state.onApplied((applied) => {
    // Opening a session is a sign of life, too.
    for (const event of applied.events) {
      if (event.type === 'workerChanged' && event.state === 'online')
        liveness.heardFrom(event.workerId, event.incarnation);
    }
    if (replication.host.serving) speeds.applied(applied);
    sessions.applied(applied);
    jobChanges.applied(applied);
    logKeeper?.applied(applied);
    plannerLoop.wake();
    timeKeeper.wake();
    scheduleLoop.applied(applied);
    leadOrYield();
  });
  replication.state.onReplaced(() => {
    sessions.replaced();
    jobChanges.replaced();
  });
  replication.board.onChange(({ serving }) => {
    leadOrYield();
    if (!serving) speeds.reset();
  });
  return { liveness, heardWorkers, heartbeats, pace, sessions, tails, jobLogs, jobChanges, logKeeper, ...leaderParts };
}

/** Has the parts lead, or yield, when that changes. A group that was restored from a backup starts nothing before it is released. */
export function leading(parts: readonly { lead(): void; yield(): void }[], shallLead: () => boolean): () => void {
  let leads = false;
  return () => {
    if (leads === shallLead()) return;
    leads = !leads;
    for (const part of parts) {
      if (leads) part.lead();
      else part.yield();
    }
  };
}

function buildHeartbeats(modules: AgentsModules, liveness: WorkerLiveness, plannerLoop: PlannerLoop): HeartbeatHub {
  const { host, link } = modules.replication;
  return new HeartbeatHub({
    timers: modules.timers,
    serving: () => host.serving,
    heard: (workerId, incarnation, load) => {
      if (liveness.heardFrom(workerId, incarnation, load)) plannerLoop.wake();
    },
    gone: (workerId, incarnation) => {
      liveness.disconnected(workerId, incarnation);
    },
    confirmHere: async (): Promise<Ballot> => {
      const before = host.leadership;
      await host.read();
      const after = host.leadership;
      if (before === undefined || after === undefined || !equalBallots(after.ballot, before.ballot)) {
        throw new LinkBroken('leadership changed');
      }
      return before.ballot;
    },
    confirmAtLeader: async (marks, gone) => {
      const response = await link.relayHeartbeats([...marks], [...gone]);
      const confirmed = response.heartbeatsConfirmed;
      if (!confirmed?.leader) throw new LinkBroken('the leader did not confirm');
      return { covered: confirmed.heartbeats.map(heartbeatFromWire), ballot: ballotFromWire(confirmed.leader) };
    },
  });
}

function buildJobLogs(
  modules: AgentsModules,
  sessions: AgentSessions,
  tails: LogTails,
  jobChanges: JobChanges,
): JobLogs {
  return new JobLogs({
    coordinatorId: modules.nodeId,
    tails,
    archive: modules.logArchive,
    others: modules.otherIds ?? (() => []),
    findJob: modules.findJob,
    session: (workerId) => sessions.session(workerId),
    coordinatorOf: (workerId) => modules.replication.state.view.worker(workerId)?.coordinatorId,
    relay: async function* (coordinatorId, tail, signal) {
      const call = modules.jobLogsOf(
        coordinatorId,
        { ...tail, stdoutPosition: String(tail.stdoutPosition), stderrPosition: String(tail.stderrPosition) },
        relayedMetadata(),
      );
      if (call === undefined) throw unavailable('COORDINATOR_UNKNOWN', `coordinator ${coordinatorId} is no member`);
      const cancel = (): void => {
        call.cancel();
      };
      signal.addEventListener('abort', cancel);
      try {
        yield* messagesOf(call);
      } finally {
        signal.removeEventListener('abort', cancel);
      }
    },
    jobChanged: (jobId, signal, orAfterMs) => jobChanges.next(jobId, signal, orAfterMs),
  });
}
