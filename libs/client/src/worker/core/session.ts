import { randomInt } from 'node:crypto';
import { hostname } from 'node:os';
import { VERSION } from '@synod/base';
import type { CancelTimer } from '@synod/base';
import {
  AttemptValues,
  callOnOwnConnection,
  connect,
  CoordinatorAddresses,
  Heartbeats,
  invitesCallers,
  JournalOutbox,
  LeaderSeeker,
  LogPusher,
  ReportOutbox,
  type RpcSecurity,
  WorkerLease,
  WorkerSession,
  FollowedCluster,
} from '@synod/rpc';
import { services } from '@synod/wire';
import type {
  WireAssignment,
  WireAttemptReportInput,
  WireHelloInput,
  WireSessionResponse,
  WireWelcome,
} from '@synod/wire';
import { clientError, type SynodClientError } from '../../errors.js';
import { clusterTooOld, toClientError } from '../../connection/faults.js';
import type { SubmitMiddleware } from '../../middleware/submissions.js';
import { realTimers } from '../../real-time/timers.js';
import { systemTime, workerTimers } from '../../system-time.js';
import type { KeepPolicy } from '../../generated/input-types.js';
import type { Resources } from '../../types.js';
import { withoutUnset } from '../../values/plain.js';
import type { Handler } from '../handlers/context.js';
import type { HeldAttempt } from './attempt.js';
import type { AttemptEvents } from './attempt-events.js';
import { AttemptWarnings } from './attempt-warnings.js';
import { Availability } from './availability.js';
import { ArchiveBacklog } from './archive-backlog.js';
import type { LogOutput } from './log-output.js';
import { AttemptRunner, NOT_STARTED } from './runner.js';
import type { Safeguard } from './safeguard.js';
import { StartQueue } from './start-queue.js';
import { StoppedHandlers } from './stopped-handlers.js';

/** A cluster that offers this version of the journal has everything else that a handler needs. */
const MIN_JOURNAL_VERSION = 3;

const SWEEP_INTERVAL_MS = 100;
/** How long `stop` waits for handlers to return after it has aborted their signals. */
const ABORT_GRACE_MS = 1_000;

/** A worker's options, checked and with their defaults. */
export interface SessionOptions {
  readonly workerId: string;
  readonly incarnation: number;
  readonly addresses: readonly string[];
  readonly security: RpcSecurity;
  readonly capacity: number;
  readonly prefetch: boolean | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly resources: Resources | undefined;
  readonly keep?: KeepPolicy | undefined;
  readonly handlers: ReadonlyMap<string, Handler>;
  readonly submitMiddleware: readonly SubmitMiddleware[] | undefined;
  readonly logOutput: LogOutput | undefined;
  readonly isAdapter?: boolean | undefined;
  readonly inheritLimitKey?: boolean | undefined;
}

export interface SessionModules {
  readonly events: AttemptEvents;
  /** Called once, before the session is complete. The safeguards may use the session from their first event on. */
  createSafeguards(session: Session): readonly Safeguard[];
  /** Called whenever a coordinator has accepted the worker, unless the worker is stopping. */
  onAccepted(): void;
  onDisconnected(error: SynodClientError): void;
  /** Called once. `error` is undefined if `stop` was called. */
  onStopped(error: unknown): void;
}

/** The connection that a coordinator has accepted last. */
export interface OpenedSession {
  readonly hello: WireHelloInput;
  readonly welcome: WireWelcome;
  readonly address: string;
}

/** What a worker offers beyond its capacity. */
export interface ExtraSlots {
  readonly count: number;
  /** The sorted names of the only handlers for which the worker takes jobs while it has extra slots. */
  readonly handlers: readonly string[];
}

/** A worker's side of the protocol: it registers, keeps its lease, passes assignments to its runner, and drains. */
export class Session {
  readonly lease = new WorkerLease();
  readonly heartbeats: Heartbeats;
  readonly queue: StartQueue;
  readonly runner: AttemptRunner;
  readonly warnings: AttemptWarnings;
  opened: OpenedSession | undefined;
  private readonly coordinators = new CoordinatorAddresses();
  private readonly followed = new FollowedCluster();
  private readonly outbox = new ReportOutbox((fencingToken) => this.acknowledged(fencingToken));
  private readonly journalOutbox = new JournalOutbox();
  private readonly safeguards: readonly Safeguard[];
  private readonly availability: Availability;
  private readonly logs: LogPusher;
  private readonly archiveBacklog = new ArchiveBacklog(systemTime);
  private readonly values: AttemptValues;
  private readonly stream: WorkerSession;
  private phase: 'idle' | 'running' | 'draining' | 'stopped' = 'idle';
  private extraSlots: ExtraSlots | undefined;
  private prefetch: boolean | undefined;
  private hasStandIn = false;
  private helloSentAtMs = 0;
  private lastHello: WireHelloInput = {};
  private hasSaidGoodbye = false;
  /** True after a block of the event loop, until the reports that the block held up are acknowledged. */
  private hasDelayedReports = false;
  /** The timers that run until the worker has stopped. */
  private readonly timers: CancelTimer[] = [];
  private giveUpAtMs = Infinity;

  constructor(
    readonly options: SessionOptions,
    private readonly modules: SessionModules,
  ) {
    const { workerId, incarnation, security } = options;
    this.prefetch = options.prefetch;
    this.coordinators.set('options', options.addresses);
    const service = services.AgentService;
    this.logs = new LogPusher({
      read: ({ jobId, attempt, stdoutPosition, stderrPosition, forArchive }) =>
        this.runner.logOf(jobId, attempt)?.readingFrom(Number(stdoutPosition), Number(stderrPosition), forArchive),
      open: (address, over) => callOnOwnConnection(service, address, security, (client) => client.pushLogs(over)),
    });
    this.values = new AttemptValues(workerId, { coordinators: this.coordinators, security });
    const shared = { clock: systemTime, timers: workerTimers, coordinators: this.coordinators };
    // The session and the heartbeats use separate connections, so that heartbeats never queue behind payloads.
    this.heartbeats = new Heartbeats(
      { workerId, incarnation },
      {
        ...shared,
        shortestLeaseMs: () => this.runner.shortestLeaseMs,
        connect: (address) => connect(service, address, security, { ownConnection: true, keepalive: false }),
        onAcknowledged: (sentAtMs) => this.heartbeatAcknowledged(sentAtMs),
        onStranded: (silent, answering) => this.stream.leave(silent, answering),
      },
    );
    this.stream = new WorkerSession(
      workerId,
      {
        ...shared,
        outbox: this.outbox,
        journalOutbox: this.journalOutbox,
        random: { nextUint32: () => randomInt(2 ** 32) },
        connect: (address) => connect(service, address, security, { ownConnection: true }),
        followed: this.followed,
        leaderSeeker: new LeaderSeeker((address) => invitesCallers(address, security)),
      },
      {
        hello: () => this.hello(),
        welcomed: (welcome, address) => this.welcomed(welcome, address),
        caughtUp: () => this.queue.wake(),
        received: (message, address) => this.receive(message, address),
        closed: (cause, address) => this.sessionClosed(cause, address),
        recorded: (outcomes) => {
          for (const outcome of outcomes) modules.events.emitRecorded(outcome.fencingToken, outcome);
        },
        outputToCopy: () => [...this.runner.outputToCopy(), ...this.archiveBacklog.overdue()],
      },
    );
    this.warnings = new AttemptWarnings(workerId, systemTime);
    this.queue = new StartQueue(options.capacity, {
      time: { monotonicMs: () => systemTime.monotonicMs(), after: afterRealTime },
      mayStart: (attempt) => this.mayStart(attempt),
      giveBack: (attempt, reason) => this.runner.giveBack(attempt, reason),
    });
    const stoppedHandlers = new StoppedHandlers(() => this.availability.update());
    this.availability = new Availability({
      clock: systemTime,
      queue: this.queue,
      stoppedHandlers,
      session: this.stream,
    });
    this.safeguards = modules.createSafeguards(this);
    this.runner = new AttemptRunner(options.handlers, {
      clock: systemTime,
      lease: this.lease,
      queue: this.queue,
      stoppedHandlers,
      safeguards: this.safeguards,
      warnings: this.warnings,
      events: modules.events,
      logOutput: options.logOutput,
      archiveBacklog: () => (this.opened?.welcome.copiesOutput ? this.archiveBacklog : undefined),
      values: this.values,
      isAdapter: options.isAdapter,
      inheritLimitKey: options.inheritLimitKey,
      journal: {
        submitMiddleware: options.submitMiddleware,
        isInSession: () => this.stream.isCaughtUp,
        write: (write, onAnswer) => {
          this.journalOutbox.add(write, onAnswer);
          this.stream.flush();
        },
      },
      report: (fencingToken, report) => this.report(fencingToken, report),
      onDoubt: () => this.stream.renew(),
    });
  }

  get takesJobs(): boolean {
    return this.phase === 'running';
  }

  /** Connects, unless the session has been stopped. */
  start(): void {
    if (this.phase !== 'idle') return;
    this.phase = 'running';
    this.timers.push(workerTimers.every(SWEEP_INTERVAL_MS, () => this.sweep()));
    for (const safeguard of this.safeguards) safeguard.workerStarted?.();
    this.stream.start();
  }

  /** Takes no more jobs, and stops once all attempts are reported, or soon after `graceMs`. */
  stop(graceMs: number | undefined): void {
    if (this.phase === 'idle') this.finish(undefined);
    if (this.phase === 'running') {
      this.phase = 'draining';
      // Reconnect without advertising any handlers, so that the cluster assigns no more jobs to this worker.
      // Assignments that are already on their way are still run, unless they are prefetched.
      this.stream.renew();
      for (const safeguard of this.safeguards) safeguard.workerStopping?.();
    }
    const giveUpAtMs = systemTime.monotonicMs() + (graceMs ?? Infinity);
    if (this.phase === 'draining' && giveUpAtMs < this.giveUpAtMs) {
      this.giveUpAtMs = giveUpAtMs;
      this.timers.push(systemTime.after(graceMs ?? 0, () => this.giveUp()));
    }
  }

  setCapacity(capacity: number): void {
    this.queue.usualCapacity = capacity;
    this.queue.wake();
    // Several changes in a row become one message, because each message costs the cluster a log entry.
    setImmediate(() => this.availability.update());
  }

  allowPrefetching(isAllowed: boolean): void {
    const prefetch = isAllowed && this.options.prefetch;
    if (prefetch === this.prefetch) return;
    this.prefetch = prefetch;
    this.stream.renew();
  }

  /**
   * Says whether another thread answers recalls while a handler blocks the event loop. Without one, the worker prefetches
   * only if its option `prefetch` is true, because a block would make its prefetched jobs unchangeable.
   */
  setStandIn(hasStandIn: boolean): void {
    this.hasStandIn = hasStandIn;
    if (this.prefetch === undefined) this.stream.renew();
  }

  /** Offers the cluster these slots beyond the worker's capacity, or none. */
  offerExtraSlots(extraSlots: ExtraSlots | undefined): void {
    this.extraSlots = extraSlots;
    this.queue.extraSlots = extraSlots?.count ?? 0;
    this.stream.renew();
  }

  private giveUp(): void {
    if (this.phase !== 'draining') return;
    this.runner.endAll('stopped');
    // Give the aborted handlers a moment to stop, and then disconnect. The attempts of handlers that stop in time are
    // reported at once. The remaining jobs run on another worker after the cluster has declared this worker lost.
    const cancel = systemTime.after(ABORT_GRACE_MS, () => {
      if (!this.hasSaidGoodbye) this.finish(undefined);
    });
    this.timers.push(cancel);
  }

  private sweep(): void {
    this.warnings.sweep();
    this.runner.sweep();
    if (this.phase === 'draining') this.runner.recall('the worker is stopping');
    this.queue.sweep();
    this.availability.update();
    this.endWhenDrained();
  }

  private mayStart(attempt: HeldAttempt): boolean {
    if (attempt.isPrefetched && !this.takesJobs) return false;
    // A recall may have been sent while the worker had no session.
    if (attempt.isRecallable && !this.stream.isCaughtUp) return false;
    if (!this.runner.mayStart(attempt)) return false;
    if (this.outbox.isEmpty) this.hasDelayedReports = false;
    return !this.hasDelayedReports;
  }

  private report(fencingToken: string, report: WireAttemptReportInput): void {
    // An attempt that this worker didn't start, or stopped while draining, must not count as a loss of its job.
    const wouldCount = report.end?.outcome === 'ATTEMPT_STATE_LOST' && !this.runner.isFreeToGiveBack(fencingToken);
    if (wouldCount && (report.end?.errorType === NOT_STARTED || this.phase === 'draining')) {
      this.availability.givingBack(fencingToken);
    }
    this.stream.wantsOutcomes = this.modules.events.unrecorded.size > 0;
    this.outbox.add(fencingToken, report);
    this.stream.flush();
  }

  private acknowledged(fencingToken: string): void {
    this.runner.acknowledged(fencingToken);
    if (this.stream.wantsOutcomes) this.modules.events.emitRecorded(fencingToken);
    this.availability.acknowledged(fencingToken);
    if (this.hasDelayedReports) this.queue.wake();
  }

  private heartbeatAcknowledged(sentAtMs: number): void {
    this.runner.catchUp();
    this.lease.heard(sentAtMs, systemTime.monotonicMs());
    this.queue.wake();
  }

  /**
   * Takes over again after a block of the event loop, during which another session has spoken for this worker. `reason`
   * says why the worker takes no jobs until it has caught up.
   */
  resumeAfterBlock(reason: string): void {
    this.hasDelayedReports = true;
    this.runner.doubt();
    this.availability.blocked(reason);
    this.runner.stopUnsure();
  }

  private hello(): WireHelloInput {
    this.helloSentAtMs = systemTime.monotonicMs();
    this.lease.helloSent(this.helloSentAtMs);
    this.availability.update();
    this.lastHello = this.describe();
    return this.lastHello;
  }

  private describe(): WireHelloInput {
    const { extraSlots } = this;
    return {
      workerId: this.options.workerId,
      incarnation: this.options.incarnation,
      labels: withoutUnset(this.options.labels),
      capacity: this.availability.advertiseCapacity(),
      runsExec: false,
      runsParts: true,
      features: [
        'params',
        'webhooks',
        'journals',
        'journalsV2',
        'journalsV3',
        'values',
        'resultCopies',
        'storedMessages',
        ...((this.prefetch ?? this.hasStandIn) ? ['recalls'] : []),
        ...(this.prefetch ? ['prefetch'] : []),
        ...(extraSlots ? ['moreHandlers'] : []),
      ],
      resources: this.options.resources && withoutUnset(this.options.resources),
      handlers: this.phase === 'draining' ? [] : (extraSlots?.handlers ?? [...this.options.handlers.keys()].sort()),
      ...(this.options.keep && { keep: this.options.keep }),
      version: VERSION,
      host: hostname(),
      held: this.runner.refs(),
      stoppedHandlers: this.availability.advertiseStoppedHandlers(),
    };
  }

  private welcomed(welcome: WireWelcome, address: string): void {
    // Start this worker's lease, the time for which it may run jobs without hearing from a coordinator. The lease is
    // counted from when the worker sent its Hello message. The cluster counts from a later moment, when it recorded the
    // session. So the worker always stops its jobs before the cluster considers it lost.
    if (this.opened === undefined) this.lease.heard(this.helloSentAtMs, systemTime.monotonicMs());
    this.lease.welcomed();
    this.runner.welcomed();
    this.heartbeats.start(welcome, address);
    for (const ref of welcome.outdated) this.runner.dropOutdated(ref);
    this.opened = { hello: { ...this.lastHello, ...this.followed.served }, welcome, address };
    if (this.takesJobs) this.modules.onAccepted();
    this.runner.catchUp();
    this.availability.update();
    this.queue.wake();
  }

  private receive(message: WireSessionResponse, address: string): void {
    const { assignments, recall, cancellations, evictions, tailLogs } = message;
    this.runner.catchUp();
    if (tailLogs) this.logs.push(tailLogs, address);
    if (assignments) {
      if (isFromOldCluster(assignments.assignments)) return this.leaveOldCluster();
      for (const it of assignments.assignments) this.runner.assign(it);
      this.heartbeats.assigned();
    }
    if (recall) this.runner.recall('the cluster has recalled it');
    if (cancellations) {
      for (const ref of cancellations.withoutGrace) this.runner.cancel(ref, { force: true });
      for (const ref of cancellations.attempts) this.runner.cancel(ref);
    }
    if (evictions) for (const ref of evictions.attempts) this.runner.evict(ref);
  }

  /** Says goodbye before it stops the worker, so that the cluster knows that the assignments never started. */
  private leaveOldCluster(): void {
    const finish = () => this.finish(clusterTooOld('failedPrecondition'));
    if (this.runner.isEmpty) void this.stream.goodbye().then(finish);
    else finish();
  }

  private sessionClosed(cause: unknown, address: string): void {
    this.logs.stop();
    if (cause === undefined) return;
    const error = this.sessionError(cause, address);
    // Another thread of this worker has opened a session. That is no outage.
    if (error.facts.reason === 'SESSION_REPLACED' && !this.isDrained) return;
    if (isFatal(error)) this.finish(error);
    else if (this.isDrained) this.finish(undefined);
    else this.modules.onDisconnected(error);
  }

  private sessionError(cause: unknown, address: string): SynodClientError {
    const error = toClientError(cause);
    if (error.code !== 'unavailable') return error;
    const message = `the session with the coordinator at ${address} broke: ${error.message}`;
    const addresses = this.coordinators.all;
    return clientError('unavailable', message, { reason: error.facts.reason, addresses, cause });
  }

  private get isDrained(): boolean {
    return this.phase === 'draining' && this.runner.isEmpty && this.outbox.isEmpty;
  }

  private endWhenDrained(): void {
    if (!this.isDrained || !this.stream.isOpen) return;
    this.hasSaidGoodbye = true;
    void this.stream.goodbye().then(() => this.finish(undefined));
  }

  /** Stops the worker. `error` is undefined if `stop` was called. */
  finish(error: unknown): void {
    if (this.phase === 'stopped') return;
    this.phase = 'stopped';
    for (const cancel of this.timers.splice(0)) cancel();
    for (const safeguard of this.safeguards) safeguard.workerStopped?.();
    this.heartbeats.stop();
    this.stream.stop();
    this.logs.stop();
    if (error !== undefined) this.runner.endAll('stopped');
    this.runner.announceUnfinished();
    const { events } = this.modules;
    for (const fencingToken of events.unrecorded.keys()) events.emitRecorded(fencingToken);
    this.values.close();
    this.modules.onStopped(error);
  }
}

/** A timer for the pauses between handlers. With a fake timer, such a pause would never end. */
function afterRealTime(delayMs: number, callback: () => void): CancelTimer {
  const timer = realTimers.setTimeout(callback, delayMs);
  return () => realTimers.clearTimeout(timer);
}

/** Whether the assignments come from a cluster that would ignore a handler's snoozes, retries or durable calls. */
function isFromOldCluster([first]: readonly WireAssignment[]): boolean {
  return first !== undefined && first.journalVersion < MIN_JOURNAL_VERSION;
}

/** Whether the error is permanent, so that trying another coordinator would not help. */
function isFatal(error: SynodClientError): boolean {
  return ['incarnationOutdated', 'invalidArgument', 'unauthenticated', 'permissionDenied', 'unimplemented'].includes(
    error.code,
  );
}
