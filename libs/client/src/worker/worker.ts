import { randomInt, randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import timers from 'node:timers';
import { VERSION } from '@synod/base';
import type { CancelTimer } from '@synod/base';
import {
  callOnOwnConnection,
  connect,
  CoordinatorAddresses,
  Heartbeats,
  invitesCallers,
  JournalOutbox,
  LeaderSeeker,
  LogPusher,
  ReportOutbox,
  WorkerLease,
  WorkerSession,
  FollowedCluster,
} from '@synod/rpc';
import { CAPACITY_MAX, services } from '@synod/wire';
import type { WireAttemptReportInput, WireHelloInput, WireSessionResponse, WireWelcome } from '@synod/wire';
import { callGuarded } from '../callbacks.js';
import { clientError, type SynodClientError } from '../errors.js';
import { toClientError } from '../faults.js';
import { withMiddleware, type DurableMiddleware } from '../middleware/attempts.js';
import { checkedMiddleware } from '../middleware/chain.js';
import type { SubmitMiddleware } from '../middleware/submissions.js';
import { systemTime } from '../system-time.js';
import type { ClientSecurity } from '../channels.js';
import { addressesOr, tokenOr, warnOfSingleAddress } from '../addresses.js';
import type { Resources } from '../types.js';
import { withoutUnset } from '../values/plain.js';
import type { HeldAttempt } from './core/attempt.js';
import { AttemptEvents, type WorkerEvents } from './core/attempt-events.js';
import { AttemptWarnings } from './core/attempt-warnings.js';
import { Availability } from './core/availability.js';
import { handlersByName, invalidOption, type WorkerHandlers } from './handlers/handlers.js';
import { Interruptions } from './safeguards/interruptions/interruptions.js';
import { logOutputOf, type LogOutput } from './core/log-output.js';
import { ProcessHooks } from './core/process-hooks.js';
import { AttemptRunner, NOT_STARTED, type Handler } from './core/runner.js';
import { BLOCKED_BEFORE_START } from './safeguards/standby-thread/messages.js';
import { StandbyThread } from './safeguards/standby-thread/standby-thread.js';
import { StartQueue } from './core/start-queue.js';
import { Subprocesses } from './safeguards/subprocesses.js';
import { MAX_EXTRA_SLOTS, WaitingHandlers } from './safeguards/extra-slots/waiting-handlers.js';

const SWEEP_INTERVAL_MS = 100;
/** How long `stop` waits for handlers to return after it has aborted their signals. */
const ABORT_GRACE_MS = 1_000;
const DEFAULT_CAPACITY = 10;
const DEFAULT_MAX_BLOCKED_MS = 300_000;

/** Node's own timer functions, which stay the same when a user's test installs fake timers. */
const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = timers;

export interface SynodWorkerOptions {
  /** The coordinators' addresses, as host:port. One is enough. The default is the same as for {@link SynodClient}. */
  readonly addresses?: readonly string[];
  readonly security?: ClientSecurity;
  /** A token with the role `worker`, if the cluster requires tokens. Defaults to the variable `SYNOD_TOKEN`. */
  readonly token?: string | undefined;
  /**
   * The worker's id, which must be unique in the cluster. If two processes use the same id, the older worker stops.
   * Defaults to the host name with a random suffix.
   */
  readonly workerId?: string;
  /** How many attempts the worker runs concurrently, from 1 to 10,000. Defaults to 10. */
  readonly capacity?: number;
  readonly labels?: Readonly<Record<string, string>>;
  /** The resources that jobs can reserve on this worker. Defaults to none. */
  readonly resources?: Resources;
  readonly handlers: WorkerHandlers;
  /** Functions that run around each attempt. The first is the outermost. */
  readonly middleware?: readonly DurableMiddleware[] | undefined;
  /** Functions that run around each `context.call` and `context.callAll`, as they do around a client's submissions. */
  readonly submitMiddleware?: readonly SubmitMiddleware[] | undefined;
  /** Is awaited before the worker connects. If it throws, the worker stops, and `start` rejects with that error. */
  readonly onStart?: (() => unknown) | undefined;
  /** Is awaited after the last attempt, before `stop` and `stopped` settle. It isn't called if `onStart` has thrown. */
  readonly onStop?: (() => unknown) | undefined;
  /**
   * Where the lines of `context.log` go besides the attempt's log. By default, each is written to stderr as one line of
   * JSON, with the job's id. Give a function to pass them to your logger instead, or `false` to turn this off.
   */
  readonly log?: LogOutput | boolean | undefined;
  /**
   * How long the worker keeps its jobs while its event loop is blocked without a break. Defaults to five minutes. With
   * 0, the worker starts no thread for heartbeats, and a block that outlasts a job's `lostAfterMs` loses that job.
   */
  readonly maxBlockedMs?: number | undefined;
  /** The safeguards to turn off, or `'all'`. The manual's page on safeguards has the rule of each. */
  readonly disableSafeguards?: readonly string[] | 'all' | undefined;
  /** Called when the session with a coordinator breaks. The worker reconnects automatically. */
  readonly onDisconnected?: (error: SynodClientError) => void;
}

type Phase = 'idle' | 'starting' | 'running' | 'draining' | 'stopped';

/**
 * A worker that runs handlers for jobs. It reconnects indefinitely, and keeps its attempts across reconnections. It
 * stops only when `stop` is called, a newer worker registers with the same id, or the cluster rejects its credentials
 * or options.
 */
export class SynodWorker {
  readonly workerId: string;
  /** Resolves when the worker has stopped. Rejects if the worker stopped for any reason other than `stop`. */
  readonly stopped: Promise<void>;
  private readonly incarnation = Date.now();
  private readonly capacity: number;
  private readonly handlers: ReadonlyMap<string, Handler>;
  private readonly coordinators = new CoordinatorAddresses();
  private readonly followed = new FollowedCluster();
  private readonly lease = new WorkerLease();
  private readonly outbox = new ReportOutbox((fencingToken) => this.acknowledged(fencingToken));
  private readonly journalOutbox = new JournalOutbox();
  private readonly interruptions = new Interruptions(systemTime);
  private readonly subprocesses = new Subprocesses();
  private readonly events = new AttemptEvents(systemTime);
  private readonly hooks: ProcessHooks;
  private readonly warnings: AttemptWarnings;
  private readonly queue: StartQueue;
  private readonly standby: StandbyThread;
  private readonly availability: Availability;
  private readonly waitingHandlers: WaitingHandlers;
  private readonly runner: AttemptRunner;
  private readonly heartbeats: Heartbeats;
  private readonly logs: LogPusher;
  private readonly session: WorkerSession;
  private phase: Phase = 'idle';
  private helloSentAtMs = 0;
  private lastHello: WireHelloInput = {};
  private hasSaidGoodbye = false;
  /** True after a block of the event loop, until the reports that the block held up are acknowledged. */
  private hasDelayedReports = false;
  /** The timers that run until the worker has stopped. */
  private readonly timers: CancelTimer[] = [];
  private giveUpAtMs = Infinity;
  private resolveStopped: () => void = () => undefined;
  private rejectStopped: (error: unknown) => void = () => undefined;
  private firstWelcome: { resolve: () => void; reject: (error: unknown) => void } | undefined;
  private started: Promise<void> | undefined;

  constructor(private readonly options: SynodWorkerOptions) {
    warnOfSingleAddress(options);
    const addresses = addressesOr(options.addresses);
    this.capacity = options.capacity ?? DEFAULT_CAPACITY;
    this.handlers = withMiddleware(handlersByName(options.handlers), options.middleware);
    this.hooks = new ProcessHooks(options.onStart, options.onStop);
    const maxBlockedMs = !this.isOn('standby-thread') ? 0 : (options.maxBlockedMs ?? DEFAULT_MAX_BLOCKED_MS);
    checkOptions({ addresses, capacity: this.capacity, handlers: this.handlers, maxBlockedMs });
    this.coordinators.set('options', addresses);
    this.workerId = options.workerId ?? `${hostname()}-${randomUUID().slice(0, 8)}`;
    this.stopped = new Promise((resolve, reject) => {
      this.resolveStopped = resolve;
      this.rejectStopped = reject;
    });
    this.stopped.catch(() => undefined);
    const security = { insecure: false, ...options.security, token: tokenOr(options.token) };
    const service = services.AgentService;
    this.logs = new LogPusher({
      read: ({ jobId, attempt, stdoutPosition, stderrPosition }) =>
        this.runner.logOf(jobId, attempt)?.readingFrom(Number(stdoutPosition), Number(stderrPosition)),
      open: (address, over) => callOnOwnConnection(service, address, security, (client) => client.pushLogs(over)),
    });
    const modules = { clock: systemTime, timers: systemTime, coordinators: this.coordinators };
    // The session and the heartbeats use separate connections, so that heartbeats never queue behind payloads.
    this.heartbeats = new Heartbeats(
      { workerId: this.workerId, incarnation: this.incarnation },
      {
        ...modules,
        shortestLeaseMs: () => this.runner.shortestLeaseMs,
        connect: (address) => connect(service, address, security, { ownConnection: true, keepalive: false }),
        onAcknowledged: (sentAtMs) => this.heartbeatAcknowledged(sentAtMs),
        onStranded: (silent, answering) => this.session.leave(silent, answering),
      },
    );
    this.session = new WorkerSession(
      this.workerId,
      {
        ...modules,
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
        received: (message, address) => this.receive(message, address),
        closed: (cause, address) => this.sessionClosed(cause, address),
        outputToCopy: () => this.runner.outputToCopy(),
      },
    );
    this.warnings = new AttemptWarnings(this.workerId, systemTime);
    this.standby = new StandbyThread(
      {
        workerId: this.workerId,
        incarnation: this.incarnation,
        capacity: this.capacity + MAX_EXTRA_SLOTS,
        maxBlockedMs,
        addresses,
        security,
      },
      {
        lease: this.lease,
        heartbeats: this.heartbeats,
        onTookOver: () => this.resumeAfterBlock(),
        onCancelled: (ref) => this.runner.cancel(ref),
        onGaveBack: (ref) => this.warnings.lost(ref, BLOCKED_BEFORE_START),
      },
    );
    this.queue = new StartQueue(this.capacity, {
      time: { monotonicMs: () => systemTime.monotonicMs(), after: afterRealTime },
      mayStart: (attempt) => this.mayStart(attempt),
      start: (attempt) => this.runner.start(attempt),
      giveBack: (attempt, reason) => this.runner.giveBack(attempt, reason),
    });
    this.availability = new Availability({ clock: systemTime, queue: this.queue, session: this.session });
    this.waitingHandlers = new WaitingHandlers(this.handlers, this.capacity, {
      clock: systemTime,
      isRunning: (attempt) => this.queue.isRunning(attempt),
      takesJobs: () => this.phase === 'running',
      onChange: () => {
        this.queue.extraSlots = this.waitingHandlers.extraSlots?.count ?? 0;
        this.session.renew();
      },
    });
    this.runner = new AttemptRunner(this.handlers, {
      clock: systemTime,
      lease: this.lease,
      queue: this.queue,
      standby: this.standby,
      ...(this.isOn('interruptions') && { interruptions: this.interruptions }),
      ...(this.isOn('leftovers') && { subprocesses: this.subprocesses }),
      warnings: this.warnings,
      events: this.events,
      ...(this.isOn('extra-slots') && { waits: this.waitingHandlers }),
      logOutput: logOutputOf(options.log),
      journal: {
        submitMiddleware: checkedMiddleware('submitMiddleware', options.submitMiddleware),
        write: (write, onAnswer) => {
          this.journalOutbox.add(write, onAnswer);
          this.session.flush();
        },
      },
      report: (fencingToken, report) => this.report(fencingToken, report),
      onDoubt: () => this.session.renew(),
    });
  }

  /** Starts the worker. Keeps trying to connect, and resolves when a coordinator has accepted the worker. */
  start(): Promise<void> {
    this.started ??= new Promise<void>((resolve, reject) => {
      this.firstWelcome = { resolve, reject };
      this.phase = 'starting';
      const starting = this.hooks.start();
      if (starting === undefined) return this.connect();
      starting.then(() => this.connect()).catch((error: unknown) => this.finish(error ?? new Error('onStart threw')));
    });
    return this.started;
  }

  private isOn(safeguard: string): boolean {
    const { disableSafeguards = [] } = this.options;
    return disableSafeguards !== 'all' && !disableSafeguards.includes(safeguard);
  }

  private connect(): void {
    // The worker may have been stopped during `onStart`.
    if (this.phase !== 'starting') return;
    this.phase = 'running';
    this.timers.push(systemTime.every(SWEEP_INTERVAL_MS, () => this.sweep()));
    this.interruptions.startObserving();
    this.subprocesses.startObserving();
    this.standby.start();
    this.session.start();
  }

  /** Calls `listener` whenever an attempt ends in that way. The worker doesn't wait for it, and warns if it throws. */
  on<Name extends keyof WorkerEvents>(name: Name, listener: (event: WorkerEvents[Name]) => unknown): this {
    this.events.on(name, listener);
    return this;
  }

  /** Removes a listener. */
  off<Name extends keyof WorkerEvents>(name: Name, listener: (event: WorkerEvents[Name]) => unknown): this {
    this.events.off(name, listener);
    return this;
  }

  /**
   * Stops the worker gracefully: it accepts no new attempts, waits for running attempts, reports their results and
   * disconnects. After `graceMs`, the remaining handlers' signals are aborted and the cluster runs their jobs again. By
   * default, there is no time limit. The cluster may then take a few more seconds to copy the handlers' logs.
   *
   * Call it again with a shorter `graceMs` to hurry a stop that is under way. The earliest deadline applies.
   */
  async stop({ graceMs }: { readonly graceMs?: number } = {}): Promise<void> {
    if (this.phase === 'idle' || this.phase === 'starting') this.finish(undefined);
    if (this.phase === 'running') {
      this.phase = 'draining';
      // Reconnect without advertising any handlers, so that the cluster assigns no more jobs to this worker.
      // Assignments that are already on their way are still run.
      this.session.renew();
      this.interruptions.workerStopping();
    }
    const giveUpAtMs = systemTime.monotonicMs() + (graceMs ?? Infinity);
    if (this.phase === 'draining' && giveUpAtMs < this.giveUpAtMs) {
      this.giveUpAtMs = giveUpAtMs;
      this.timers.push(systemTime.after(graceMs ?? 0, () => this.giveUp()));
    }
    const hasDeadline = giveUpAtMs < Infinity;
    const cancel = hasDeadline ? systemTime.after(graceMs ?? 0, () => this.hooks.abandonStart()) : undefined;
    await this.stopped.catch(() => undefined);
    cancel?.();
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
    this.standby.pulse(!this.runner.isEmpty);
    this.standby.catchUp();
    this.warnings.sweep();
    this.runner.sweep();
    this.waitingHandlers.sweep();
    this.queue.sweep();
    this.availability.update();
    this.endWhenDrained();
  }

  private mayStart(attempt: HeldAttempt): boolean {
    if (!this.runner.mayStart(attempt)) return false;
    if (this.outbox.isEmpty) this.hasDelayedReports = false;
    return !this.hasDelayedReports;
  }

  private report(fencingToken: string, report: WireAttemptReportInput): void {
    // A job is not to blame if this worker doesn't start it, or stops in the middle of it.
    const isLost = report.end?.outcome === 'ATTEMPT_STATE_LOST';
    if (isLost && (report.end?.errorType === NOT_STARTED || this.phase === 'draining')) {
      this.availability.givingBack(fencingToken);
    }
    this.outbox.add(fencingToken, report);
    this.session.flush();
  }

  private acknowledged(fencingToken: string): void {
    this.runner.acknowledged(fencingToken);
    this.availability.acknowledged(fencingToken);
    if (this.hasDelayedReports) this.queue.wake();
  }

  private heartbeatAcknowledged(sentAtMs: number): void {
    this.standby.catchUp();
    this.lease.heard(sentAtMs, systemTime.monotonicMs());
    this.standby.brief();
    this.queue.wake();
  }

  /** Takes the session back from the standby thread. */
  private resumeAfterBlock(): void {
    this.hasDelayedReports = true;
    this.runner.doubt();
    this.availability.blocked();
    this.runner.stopUnsure();
  }

  private hello(): WireHelloInput {
    this.helloSentAtMs = systemTime.monotonicMs();
    this.lease.helloSent(this.helloSentAtMs);
    this.lastHello = this.describe();
    return this.lastHello;
  }

  private describe(): WireHelloInput {
    const { extraSlots } = this.waitingHandlers;
    return {
      workerId: this.workerId,
      incarnation: this.incarnation,
      labels: withoutUnset(this.options.labels ?? {}),
      capacity: this.availability.advertiseCapacity(),
      runsExec: false,
      runsParts: true,
      features: ['params', 'webhooks', 'journals', ...(extraSlots ? ['moreHandlers'] : [])],
      resources: this.options.resources && withoutUnset(this.options.resources),
      handlers: this.phase === 'draining' ? [] : (extraSlots?.handlers ?? [...this.handlers.keys()].sort()),
      version: VERSION,
      host: hostname(),
      held: this.runner.refs(),
    };
  }

  private welcomed(welcome: WireWelcome, address: string): void {
    // Start this worker's lease, the time for which it may run jobs without hearing from a coordinator. The lease is
    // counted from when the worker sent its Hello message. The cluster counts from a later moment, when it recorded the
    // session. So the worker always stops its jobs before the cluster considers it lost.
    if (this.firstWelcome !== undefined) this.lease.heard(this.helloSentAtMs, systemTime.monotonicMs());
    this.lease.welcomed();
    this.runner.welcomed();
    this.heartbeats.start(welcome, address);
    for (const ref of welcome.outdated) this.runner.dropOutdated(ref);
    this.firstWelcome?.resolve();
    this.firstWelcome = undefined;
    this.standby.welcomed(welcome, address, { ...this.lastHello, ...this.followed.served });
    this.standby.catchUp();
    this.availability.update();
    this.queue.wake();
  }

  private receive(message: WireSessionResponse, address: string): void {
    const { assignments, cancellations, evictions, tailLogs } = message;
    this.standby.catchUp();
    if (tailLogs) this.logs.push(tailLogs, address);
    if (assignments) {
      for (const it of assignments.assignments) this.runner.assign(it);
      this.heartbeats.assigned();
    }
    if (cancellations) for (const ref of cancellations.attempts) this.runner.cancel(ref);
    if (evictions) for (const ref of evictions.attempts) this.runner.evict(ref);
  }

  private sessionClosed(cause: unknown, address: string): void {
    this.logs.stop();
    if (cause === undefined) return;
    const error = this.sessionError(cause, address);
    // The worker's own standby thread has opened a session. That is no outage.
    if (error.facts.reason === 'SESSION_REPLACED' && !this.isDrained) return;
    if (isFatal(error)) this.finish(error);
    else if (this.isDrained) this.finish(undefined);
    else callGuarded('onDisconnected', () => this.options.onDisconnected?.(error));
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
    if (!this.isDrained || !this.session.isOpen) return;
    this.hasSaidGoodbye = true;
    void this.session.goodbye().then(() => this.finish(undefined));
  }

  /** Stops the worker. `error` is undefined if `stop` was called. */
  private finish(error: unknown): void {
    if (this.phase === 'stopped') return;
    this.phase = 'stopped';
    for (const cancel of this.timers.splice(0)) cancel();
    this.interruptions.stopObserving();
    this.subprocesses.stopObserving();
    this.standby.stop();
    this.heartbeats.stop();
    this.session.stop();
    this.logs.stop();
    if (error !== undefined) this.runner.endAll('stopped');
    this.runner.announceUnfinished();
    void this.hooks.stop().then(() => {
      this.firstWelcome?.reject(
        error ?? clientError('closed', 'the worker was stopped before a coordinator accepted it'),
      );
      if (error === undefined) this.resolveStopped();
      else this.rejectStopped(error);
    });
  }
}

/** A timer for the pauses between handlers. With a fake timer, such a pause would never end. */
function afterRealTime(delayMs: number, callback: () => void): CancelTimer {
  const timer = setRealTimeout(callback, delayMs);
  return () => clearRealTimeout(timer);
}

interface CheckedOptions {
  readonly addresses: readonly string[];
  readonly capacity: number;
  readonly handlers: ReadonlyMap<string, Handler>;
  readonly maxBlockedMs: number;
}

function checkOptions({ addresses, capacity, handlers, maxBlockedMs }: CheckedOptions): void {
  if (addresses.length === 0) throw invalidOption('addresses', 'give a worker the address of one coordinator at least');
  if (!Number.isInteger(capacity) || capacity < 1 || capacity > CAPACITY_MAX)
    throw invalidOption('capacity', `a worker's capacity is a whole number from 1 to ${CAPACITY_MAX}, not ${capacity}`);
  if (handlers.size === 0) throw invalidOption('handlers', 'give a worker one handler at least');
  if (typeof maxBlockedMs !== 'number' || !(maxBlockedMs >= 0))
    throw invalidOption('maxBlockedMs', `maxBlockedMs is a number of milliseconds, 0 or more, not ${maxBlockedMs}`);
}

/** Whether the error is permanent, so that trying another coordinator would not help. */
function isFatal(error: SynodClientError): boolean {
  return ['incarnationOutdated', 'invalidArgument', 'unauthenticated', 'permissionDenied', 'unimplemented'].includes(
    error.code,
  );
}
