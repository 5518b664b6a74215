import { types } from 'node:util';
import type { Clock } from '@synod/base';
import type { WorkerLease } from '@synod/rpc';
import { LONG_ATTEMPT_MS } from '@synod/wire';
import type { WireAssignment, WireAttemptEndInput, WireAttemptRefInput, WireAttemptReportInput } from '@synod/wire';
import { compareDecimals } from '../../convert/integers.js';
import { detachFromEmitter, whenAbandoned } from '../abandoned-promise.js';
import { HeldAttempt, REASONS, type EndCause, type HandlerContext, type WaitObserver } from './attempt.js';
import type { AttemptEvents } from './attempt-events.js';
import type { AttemptLog } from './attempt-log.js';
import { isCausedByAbort, runInScope } from './attempt-scope.js';
import { contextOf } from '../handlers/context.js';
import { AttemptRuns, type JournalWriter } from '../durable/attempt-runs.js';
import { warnOfLateError, type AttemptWarnings } from './attempt-warnings.js';
import { endOfInterruption, type Interruptions } from '../safeguards/interruptions/interruptions.js';
import type { LogOutput } from './log-output.js';
import { RecentLogs } from './recent-logs.js';
import { endOfCause, endOfError, endOfResult, endReport, startReport, type HandlerResult } from './outcome.js';
import { isPromiseLike } from '../../promises.js';
import { isSnooze } from '../handlers/snooze.js';
import { BLOCKED_BEFORE_START } from '../safeguards/standby-thread/messages.js';
import type { StandbyThread } from '../safeguards/standby-thread/standby-thread.js';
import type { StartQueue } from './start-queue.js';
import type { Subprocesses } from '../safeguards/subprocesses.js';
import { createsOwnContext } from '../handlers/typed-handler.js';

/** Runs one attempt of a job. Throwing fails the attempt. A handler must stop when `context.signal` aborts. */
export type Handler = (context: HandlerContext) => HandlerResult;

/** A handler, with the name by which jobs refer to it. */
export interface NamedHandler {
  readonly name: string;
  readonly run: Handler;
}

export interface RunnerModules {
  readonly clock: Clock;
  readonly lease: Pick<WorkerLease, 'isSure' | 'hasLapsed'>;
  /**
   * Queues a report on an attempt, to be sent to the coordinator. When the cluster has confirmed an attempt's final
   * report, the session calls {@link AttemptRunner.acknowledged} with the same fencing token.
   */
  report(fencingToken: string, report: WireAttemptReportInput): void;
  /**
   * Called when an assignment arrived so late that it may be outdated. The worker must then open a new session, in
   * which the coordinator resends the assignments that are still valid.
   */
  onDoubt(): void;
  /** Without a queue, as in a test client, each handler starts as soon as it is assigned. */
  readonly queue?: Pick<StartQueue, 'add' | 'markOverdue' | 'release'>;
  readonly standby?: Pick<StandbyThread, 'catchUp' | 'claim' | 'release'>;
  readonly interruptions?: Pick<Interruptions, 'review'>;
  readonly subprocesses?: Pick<Subprocesses, 'findRunning'>;
  readonly warnings?: Omit<AttemptWarnings, 'sweep'>;
  readonly events?: Pick<AttemptEvents, 'emit'>;
  readonly waits?: WaitObserver;
  readonly logOutput?: LogOutput | undefined;
  /** Without a journal, a handler that uses durable steps fails. */
  readonly journal?: JournalWriter;
}

/** The error type of a lost attempt that certainly never ran. Even an at-most-once job then runs again. */
export const NOT_STARTED = 'notStarted';

/** A handler starts only if less than this share of its lease has passed since the last acknowledged heartbeat. */
const FRESH_LEASE_SHARE = 0.6;

/** Runs this worker's attempts, and tracks each from its assignment until its final report is acknowledged. */
export class AttemptRunner {
  private held = new Map<string, HeldAttempt>();
  /**
   * The attempts whose start has not been reported yet. The periodic `sweep()` reports them. An attempt that finishes
   * before the next sweep sends only its final report.
   */
  private recent: HeldAttempt[] = [];
  /**
   * The highest fencing token of any accepted assignment. Tokens only increase, so an assignment whose token is not
   * higher is a duplicate.
   */
  private highestToken = '0';
  private inDoubt = false;
  /** Set once all handlers were asked to stop. No handler starts after that. */
  private isStopped = false;
  private readonly recentLogs = new RecentLogs();
  private readonly runs: AttemptRuns;

  constructor(
    private readonly handlers: ReadonlyMap<string, Handler>,
    private readonly modules: RunnerModules,
  ) {
    this.runs = new AttemptRuns({
      clock: modules.clock,
      journal: modules.journal,
      confirmOwnership: (attempt) => this.confirmOwnership(attempt),
      onStale: (attempt) => this.askToEnd(attempt, 'outdated'),
      endWithoutHandler: (attempt) => this.threw(attempt, undefined),
    });
  }

  get isEmpty(): boolean {
    return this.held.size === 0;
  }

  /**
   * The shortest lease of any unfinished attempt. A lease is how long an attempt may run without a confirmed heartbeat.
   * Returns 0 if some attempt has no lease, and Infinity if nothing is running.
   */
  get shortestLeaseMs(): number {
    let shortestMs = Infinity;
    for (const { ended, leaseMs } of this.held.values()) {
      if (!ended) shortestMs = Math.min(shortestMs, leaseMs === Infinity ? 0 : leaseMs);
    }
    return shortestMs;
  }

  /**
   * Called when a session with a coordinator is established. The coordinator then resends any assignments that this
   * worker is missing.
   */
  welcomed(): void {
    this.inDoubt = false;
  }

  assign(assignment: WireAssignment): void {
    if (this.inDoubt || compareDecimals(assignment.fencingToken, this.highestToken) <= 0) return;
    const { clock, lease, queue, logOutput, waits } = this.modules;
    const attempt: HeldAttempt = new HeldAttempt(
      assignment,
      clock,
      (error) => this.uncaughtError(attempt, error),
      this.runs,
      logOutput,
      waits,
    );
    // This worker's lease (its permission to run jobs) may have expired, so the job may already be running elsewhere.
    // Ignore the assignment and open a new session, in which the coordinator resends the assignments that are still
    // valid. Until then, ignore later assignments too. Accepting a later one would raise `highestToken`, and the resent
    // assignment would then be mistaken for a duplicate.
    if (!lease.isSure(attempt.leaseMs, clock.monotonicMs())) return this.doubt();
    this.highestToken = assignment.fencingToken;
    this.held.set(attempt.fencingToken, attempt);
    if (this.isStopped) this.askToEnd(attempt, 'stopped');
    else if (queue === undefined) this.start(attempt);
    else queue.add(attempt);
  }

  /** Accepts and starts nothing until a new session has shown which attempts are still valid. */
  doubt(): void {
    this.inDoubt = true;
    this.modules.onDoubt();
  }

  /** Whether an attempt that has waited for its turn certainly still belongs to this worker. */
  mayStart(attempt: HeldAttempt): boolean {
    const { clock, lease, standby } = this.modules;
    standby?.catchUp();
    if (this.inDoubt || attempt.ended) return false;
    const nowMs = clock.monotonicMs();
    if (lease.isSure(attempt.leaseMs, nowMs)) return !lease.hasLapsed(FRESH_LEASE_SHARE * attempt.leaseMs, nowMs);
    this.doubt();
    return false;
  }

  /**
   * Whether a running attempt may start a durable step. After a long silence, such as a freeze of the process, another
   * attempt may have finished that step already. A new session then shows whether this attempt is still valid.
   */
  private confirmOwnership(attempt: HeldAttempt): boolean {
    const { clock, lease, standby } = this.modules;
    standby?.catchUp();
    if (this.inDoubt) return false;
    if (lease.isSure(attempt.nominalLeaseMs, clock.monotonicMs())) return true;
    this.stopUnsure();
    this.doubt();
    return false;
  }

  /** Calls the attempt's handler. */
  start(attempt: HeldAttempt): void {
    const { lease, queue, standby } = this.modules;
    attempt.begin();
    if (standby?.claim(attempt) === false) {
      attempt.handlerState = 'waiting';
      queue?.release(attempt);
      return this.giveBack(attempt, BLOCKED_BEFORE_START);
    }
    attempt.startedInContact = lease.isSure(attempt.nominalLeaseMs, attempt.startedMonotonicMs);
    this.recent.push(attempt);
    this.callHandler(attempt);
  }

  /** Returns an attempt that has not started to the cluster. */
  giveBack(attempt: HeldAttempt, message: string): void {
    this.end(attempt, { outcome: 'ATTEMPT_STATE_LOST', errorType: NOT_STARTED, message });
  }

  private callHandler(attempt: HeldAttempt): void {
    const handler = this.handlers.get(attempt.handlerName);
    if (handler === undefined) {
      const message = `this worker has no handler named ${attempt.handlerName}`;
      this.returned(attempt, { outcome: 'ATTEMPT_STATE_FAILED', message });
      return;
    }
    let result: HandlerResult;
    try {
      const context = createsOwnContext(handler) ? attempt : contextOf(attempt, attempt.payload);
      result = runInScope(attempt, () => handler(context));
      // Even the test for a promise can throw, because `then` may be a getter.
      if (isPromiseLike(result)) {
        attempt.promise = Promise.resolve(result);
        attempt.promise.then(
          (value) => this.resolved(attempt, value),
          (error: unknown) => this.threw(attempt, error),
        );
        return;
      }
    } catch (error) {
      this.threw(attempt, error);
      return;
    }
    this.resolved(attempt, result);
  }

  /** Fails the attempt for an error that its handler can't catch, such as one in a timer, and asks the handler to stop. */
  private uncaughtError(attempt: HeldAttempt, error: unknown): void {
    if (attempt.handlerState === 'running' && attempt.endCause === undefined) {
      detachFromEmitter(error);
      attempt.error = error;
      attempt.uncaughtErrorEnd = endOfError(attempt, error);
      this.askToEnd(attempt, 'uncaughtError');
    } else if (!isCausedByAbort(error)) {
      warnOfLateError(attempt, error);
    }
    // The handler may be waiting for the very callback that has thrown. It would then keep its slot for ever.
    if (attempt.promise !== undefined) whenAbandoned(attempt.promise, () => this.threw(attempt, undefined));
    attempt.promise = undefined;
    attempt.leaving?.weaken();
    attempt.durableRun?.uncaughtError();
  }

  private resolved(attempt: HeldAttempt, result: HandlerResult): void {
    attempt.hasHandlerEnded = true;
    if (attempt.durableRun === undefined) this.returned(attempt, endOfResult(attempt, result));
    else void attempt.durableRun.settle().then(() => this.returned(attempt, endOfResult(attempt, result)));
  }

  private returned(attempt: HeldAttempt, end: WireAttemptEndInput, error?: unknown): void {
    // A handler may still settle after its attempt has ended without it, for example if it has raced a durable wait
    // against a timer.
    if (attempt.handlerState === 'returned') return;
    const { interruptions } = this.modules;
    this.release(attempt, end);
    const isFailure = end.outcome === 'ATTEMPT_STATE_FAILED' && !isSnooze(end);
    if (interruptions === undefined || !isFailure) return this.endAfterSubprocesses(attempt, end);
    interruptions.review(error, attempt.startedMonotonicMs, (isInterrupted) => {
      // An at-most-once job can't run again, so it keeps its error.
      const runsAgain = isInterrupted && attempt.spec.mode !== 'atMostOnce';
      this.endAfterSubprocesses(attempt, runsAgain ? endOfInterruption(end) : end);
    });
  }

  private threw(attempt: HeldAttempt, error: unknown): void {
    if (attempt.handlerState === 'returned') return;
    attempt.error ??= error;
    attempt.hasHandlerEnded = true;
    if (attempt.durableRun === undefined) this.returned(attempt, endOfError(attempt, error), error);
    else void attempt.durableRun.settle().then(() => this.returned(attempt, endOfError(attempt, error), error));
  }

  /** Frees the slot of a handler that has returned. Unless it succeeded, the work that it left running must stop. */
  private release(attempt: HeldAttempt, end: WireAttemptEndInput): void {
    attempt.handlerState = 'returned';
    attempt.promise = undefined;
    this.modules.warnings?.checkWorkingDirectory(attempt);
    if (end.outcome !== 'ATTEMPT_STATE_SUCCEEDED') attempt.abort('the attempt has ended without success');
    this.modules.standby?.release(attempt);
    this.modules.queue?.release(attempt);
  }

  /**
   * Ends the attempt. If it has neither succeeded nor snoozed, its subprocesses first get the grace period to exit, so
   * that they don't run beside the retry. They are not killed, because other jobs may share them.
   */
  private endAfterSubprocesses(attempt: HeldAttempt, end: WireAttemptEndInput): void {
    const { clock, subprocesses, warnings } = this.modules;
    const mayLeaveWork = end.outcome === 'ATTEMPT_STATE_SUCCEEDED' || isSnooze(end);
    const subprocess = mayLeaveWork ? undefined : subprocesses?.findRunning(attempt);
    if (subprocess === undefined) return this.end(attempt, end);
    const nowMs = clock.monotonicMs();
    attempt.delayedEnd ??= { end, untilMs: nowMs + attempt.killGraceMs };
    if (nowMs >= attempt.delayedEnd.untilMs) warnings?.subprocessLeft(attempt, subprocess.spawnfile);
    else if (!this.isStopped) return;
    this.end(attempt, end);
  }

  private end(attempt: HeldAttempt, end: WireAttemptEndInput): void {
    if (attempt.ended) return;
    attempt.replayLog?.endReplay();
    attempt.durableRun?.flushErrors(end.outcome === 'ATTEMPT_STATE_SUCCEEDED');
    attempt.ended = true;
    attempt.durableRun?.wake();
    if (end.outcome === 'ATTEMPT_STATE_LOST') this.modules.warnings?.lost(attempt, end.message ?? '');
    else this.warnIfSilent(attempt);
    if (types.isUint8Array(end.stderrTail)) attempt.readableLog().close(end.stderrTail);
    else attempt.writtenLog?.close();
    // The event comes first, because a test client starts the job's next attempt as soon as it has the report.
    this.announce(attempt, end);
    if (attempt.endCause === 'outdated') this.drop(attempt);
    else this.modules.report(attempt.fencingToken, endReport(attempt, this.modules.clock.wallMs(), end));
  }

  private announce(attempt: HeldAttempt, end: WireAttemptEndInput): void {
    this.modules.events?.emit(attempt, end);
    // An error can refer to the promise of an abandoned handler, which must be able to become garbage.
    attempt.error = undefined;
  }

  /** Announces the attempts that a stopped worker leaves behind, because their handlers may never return. */
  announceUnfinished(): void {
    for (const attempt of this.held.values()) {
      if (!attempt.ended) this.announce(attempt, endOfCause('stopped'));
    }
  }

  /** Warns if the cluster went without a heartbeat for longer than the job allows, while the handler ran. */
  private warnIfSilent(attempt: HeldAttempt): void {
    const { clock, lease, standby, warnings } = this.modules;
    if (!attempt.startedInContact) return;
    standby?.catchUp();
    if (!lease.isSure(attempt.nominalLeaseMs, clock.monotonicMs())) warnings?.probablyLost(attempt);
  }

  /** Aborts the handler's signal, or ends the attempt at once if its handler has not started. */
  private askToEnd(attempt: HeldAttempt | undefined, cause: EndCause): void {
    if (attempt === undefined || attempt.ended || attempt.endCause !== undefined) return;
    attempt.askToEnd(cause, this.modules.clock.monotonicMs());
    // Warn now, because the handler may never return.
    if (isLoss(cause)) this.modules.warnings?.lost(attempt, REASONS[cause]);
    if (attempt.handlerState !== 'waiting') return;
    const end = endOfCause(cause);
    if (isLoss(cause)) this.giveBack(attempt, end.message ?? '');
    else this.end(attempt, end);
  }

  /** Asks an attempt to stop because its job was cancelled. An unknown attempt has already finished, and is ignored. */
  cancel(ref: WireAttemptRefInput): void {
    this.askToEnd(this.held.get(String(ref.fencingToken)), 'cancelled');
  }

  /**
   * Asks an attempt to stop because this worker is being drained (emptied of jobs). Once the handler has stopped, the
   * attempt is reported as lost.
   */
  evict(ref: WireAttemptRefInput): void {
    this.askToEnd(this.held.get(String(ref.fencingToken)), 'evicted');
  }

  /**
   * Stops and forgets an outdated attempt. An attempt is outdated when the coordinators say that it is no longer its
   * job's current attempt.
   */
  dropOutdated(ref: WireAttemptRefInput): void {
    const attempt = this.held.get(String(ref.fencingToken));
    this.askToEnd(attempt, 'outdated');
    if (attempt?.ended) this.drop(attempt);
  }

  /**
   * Stops the handlers whose lease lapsed at any time in this session. Call this after a block of the event loop, during
   * which no sweep could notice a lapse that later heartbeats have since covered up.
   */
  stopUnsure(): void {
    const { clock, lease } = this.modules;
    const nowMs = clock.monotonicMs();
    for (const attempt of this.held.values()) {
      if (attempt.handlerState !== 'running' || lease.isSure(attempt.leaseMs, nowMs)) continue;
      this.askToEnd(attempt, hasTimedOut(attempt, nowMs) ? 'timedOut' : 'leaseLapsed');
    }
  }

  /** Ends an attempt before its next durable step returns, so that the job runs again at once. For test clients. */
  interrupt(fencingToken: string): void {
    this.held.get(fencingToken)?.durableRun?.exitWith({ kind: 'snoozed', delayMs: 0 });
  }

  /** Forgets an attempt whose final report the cluster has acknowledged. */
  acknowledged(fencingToken: string): void {
    const attempt = this.held.get(fencingToken);
    if (attempt !== undefined) this.drop(attempt);
  }

  /** Forgets an attempt, but keeps its log readable for a while. */
  private drop(attempt: HeldAttempt): void {
    this.held.delete(attempt.fencingToken);
    if (attempt.writtenLog !== undefined) this.recentLogs.add(attempt, attempt.writtenLog);
  }

  /** The log of an attempt that is running on this worker or finished recently. */
  logOf(jobId: string, attempt: number): AttemptLog | undefined {
    for (const held of this.held.values())
      if (held.jobId === jobId && held.attempt === attempt) return held.ended ? held.writtenLog : held.readableLog();
    return this.recentLogs.find(jobId, attempt);
  }

  /** Lists the running attempts whose logs the cluster should copy: long attempts, and those whose logs fill up. */
  outputToCopy(): WireAttemptRefInput[] {
    const longBeforeMs = this.modules.clock.monotonicMs() - LONG_ATTEMPT_MS;
    const refs: WireAttemptRefInput[] = [];
    for (const { jobId, attempt, fencingToken, ended, writtenLog, startedMonotonicMs } of this.held.values()) {
      if (ended || writtenLog === undefined || writtenLog.bytes === 0) continue;
      if (startedMonotonicMs <= longBeforeMs || writtenLog.isFillingUp) refs.push({ jobId, attempt, fencingToken });
    }
    return refs;
  }

  /** Lists the attempts that this worker has, in order of assignment, for the Hello message that opens a session. */
  refs(): WireAttemptRefInput[] {
    return [...this.held.values()].map(({ jobId, attempt, fencingToken }) => ({ jobId, attempt, fencingToken }));
  }

  /**
   * Checks all attempts, and is called periodically. Reports the attempts that have started, and acts on those whose
   * timeout, grace period or lease has run out.
   */
  sweep(): void {
    const nowMs = this.modules.clock.monotonicMs();
    // A long-lived map keeps its deleted values alive until the next full garbage collection: see `SlidingWindow`.
    this.held = new Map(this.held);
    const recent = this.recent;
    this.recent = [];
    for (const attempt of recent) if (!attempt.ended) this.modules.report(attempt.fencingToken, startReport(attempt));
    for (const attempt of this.held.values()) {
      if (attempt.handlerState === 'running') this.sweepAttempt(attempt, nowMs);
      else if (attempt.delayedEnd && !attempt.ended) this.endAfterSubprocesses(attempt, attempt.delayedEnd.end);
    }
  }

  private sweepAttempt(attempt: HeldAttempt, nowMs: number): void {
    // A step may be waiting for `confirmOwnership`.
    attempt.durableRun?.wake();
    if (attempt.endCause === undefined) {
      if (hasTimedOut(attempt, nowMs)) this.askToEnd(attempt, 'timedOut');
      else if (this.modules.lease.hasLapsed(attempt.leaseMs, nowMs)) this.askToEnd(attempt, 'leaseLapsed');
      return;
    }
    if (nowMs - attempt.endAskedAtMs < attempt.killGraceMs) return;
    attempt.handlerState = 'overdue';
    this.modules.queue?.markOverdue(attempt);
    this.modules.warnings?.overdue(attempt);
    // A cancelled, timed-out or failed attempt is reported as finished now. A lost one is not reported until its handler
    // stops. Otherwise the cluster would start the job on another worker while this handler still runs.
    if (isLoss(attempt.endCause)) return this.announce(attempt, endOfCause(attempt.endCause));
    const detail = 'the handler did not heed its signal within the grace time';
    this.end(attempt, attempt.uncaughtErrorEnd ?? endOfCause(attempt.endCause, detail));
  }

  /** Asks every handler to stop, and gives back the attempts that have not started or arrive later. */
  endAll(cause: 'stopped'): void {
    this.isStopped = true;
    for (const attempt of this.held.values()) {
      // A handler that has returned keeps its outcome.
      if (attempt.handlerState !== 'returned') this.askToEnd(attempt, cause);
    }
  }
}

/** Whether an attempt that stops for this cause counts as lost, so that its job runs again. */
function isLoss(cause: EndCause): boolean {
  return cause !== 'cancelled' && cause !== 'timedOut' && cause !== 'uncaughtError';
}

function hasTimedOut({ startedMonotonicMs, timeoutMs }: HeldAttempt, nowMs: number): boolean {
  return nowMs - startedMonotonicMs >= timeoutMs;
}
