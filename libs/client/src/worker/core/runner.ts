import { types } from 'node:util';
import type { Clock } from '@synod/base';
import type { WorkerLease } from '@synod/rpc';
import { LONG_ATTEMPT_MS, RESULT_MAX_BYTES } from '@synod/wire';
import type { WireAssignment, WireAttemptEndInput, WireAttemptRefInput, WireAttemptReportInput } from '@synod/wire';
import { compareDecimals } from '../../convert/integers.js';
import { isPromiseLike } from '../../promises.js';
import { AttemptRuns, type JournalWriter } from '../durable/attempt-runs.js';
import { contextOf, type Handler, type HandlerResult } from '../handlers/context.js';
import { createsOwnContext } from '../handlers/typed-handler.js';
import { AttemptStore, NO_TRANSFERS, type StoreProblem, type ValueTransfers } from '../stored-values/attempt-store.js';
import { storeEnd } from '../stored-values/stored-ends.js';
import { createAttempt, REASONS, type AttemptModules, type HeldAttempt } from './attempt.js';
import type { AttemptEvents } from './attempt-events.js';
import type { ArchiveBacklog } from './archive-backlog.js';
import type { AttemptLog } from './attempt-log.js';
import { runInAttempt, runOutsideAttempts } from './attempt-scope.js';
import { occupiesSlot, type AttemptStart, type StopCause, type StopRequest } from './attempt-state.js';
import type { AttemptWarnings } from './attempt-warnings.js';
import type { LogOutput } from './log-output.js';
import {
  endOfCause,
  endOfError,
  endOfResult,
  endOfStoreProblem,
  endOfUncaughtError,
  endReport,
  startReport,
} from './outcome.js';
import { RecentLogs } from './recent-logs.js';
import type { Safeguard } from './safeguard.js';
import { ROUTINE_REASONS, type StartQueue } from './start-queue.js';
import type { StoppedHandlers } from './stopped-handlers.js';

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
  readonly queue?: Pick<StartQueue, 'takeFreeSlot' | 'turnOf' | 'markOverdue' | 'release'>;
  readonly stoppedHandlers?: Pick<StoppedHandlers, 'add' | 'hasRoomFor'>;
  readonly safeguards?: readonly Safeguard[];
  readonly warnings?: Omit<AttemptWarnings, 'sweep'>;
  readonly events?: Pick<AttemptEvents, 'emit' | 'unrecorded'>;
  readonly logOutput?: LogOutput | undefined;
  /** Returns the backlog for the cluster's log archive, or undefined if the cluster has none. */
  readonly archiveBacklog?: () => ArchiveBacklog | undefined;
  /** Only a test whose handlers use no durable steps may leave this out. */
  readonly journal?: JournalWriter;
  /** Without this, an attempt that needs the value store fails. */
  readonly values?: ValueTransfers;
  /** True if the handlers only pass their jobs on to another library, such as BullMQ. They get an `AdapterContext`. */
  readonly isAdapter?: boolean | undefined;
  readonly inheritLimitKey?: boolean | undefined;
}

/** The causes of a stop that don't come from the attempt's own work. */
type OutsideCause = Exclude<StopCause, 'uncaughtError'>;

/** The error type of a lost attempt that certainly never ran. Even an at-most-once job then runs again. */
export const NOT_STARTED = 'notStarted';

/** A handler starts only if less than this share of its lease has passed since the last acknowledged heartbeat. */
const FRESH_LEASE_SHARE = 0.6;

/**
 * Runs this worker's attempts, and tracks each from its assignment until its final report is acknowledged. The runner
 * decides when an attempt moves to another of the states in `attempt-state.ts`.
 */
export class AttemptRunner {
  /** Set once all handlers were asked to stop. No handler starts after that. */
  isStopped = false;
  private held = new Map<string, HeldAttempt>();
  /**
   * The attempts whose start has not been reported yet. The periodic `sweep()` reports them. An attempt that finishes
   * before the next sweep sends only its final report.
   */
  private readonly recent: HeldAttempt[] = [];
  /**
   * The highest fencing token of any accepted assignment. Tokens only increase, so an assignment whose token is not
   * higher is a duplicate.
   */
  private highestToken = '0';
  private inDoubt = false;
  /** The attempts with an uncaught error whose handlers are still awaited, and when each is abandoned. */
  private readonly abandonAtMs = new Map<HeldAttempt, number>();
  private readonly recentLogs = new RecentLogs();
  private readonly safeguards: readonly Safeguard[];
  private readonly attemptModules: AttemptModules;

  constructor(
    private readonly handlers: ReadonlyMap<string, Handler>,
    private readonly modules: RunnerModules,
  ) {
    const { clock, journal, logOutput, safeguards = [], archiveBacklog } = modules;
    const runs = new AttemptRuns({
      clock,
      journal,
      confirmOwnership: (attempt) => this.confirmOwnership(attempt),
      onStale: (attempt) => this.askToStop(attempt, 'outdated'),
    });
    this.safeguards = safeguards;
    this.attemptModules = {
      clock,
      safeguards,
      logOutput,
      archiveBacklog,
      inheritLimitKey: modules.inheritLimitKey,
      createDurableRun: (attempt, assignment) => runs.create(attempt, assignment),
      createStore: (attempt) => this.createStore(attempt),
      failWithUncaught: (attempt, error) => this.failWithUncaught(attempt, error),
    };
  }

  private createStore(attempt: HeldAttempt): AttemptStore {
    return new AttemptStore(this.modules.values ?? NO_TRANSFERS, {
      ref: { jobId: attempt.jobId, attempt: attempt.attempt, fencingToken: attempt.fencingToken },
      warn: (message) => attempt.warn(message),
      onNotHeld: () => runOutsideAttempts(() => this.askToStop(attempt, 'notHeld')),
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
    for (const { state, leaseMs } of this.held.values()) {
      if (state.kind !== 'ended') shortestMs = Math.min(shortestMs, leaseMs === Infinity ? 0 : leaseMs);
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
    const { clock, lease } = this.modules;
    const attempt = createAttempt(assignment, this.attemptModules);
    // This worker's lease (its permission to run jobs) may have expired, so the job may already be running elsewhere.
    // Ignore the assignment and open a new session, in which the coordinator resends the assignments that are still
    // valid. Until then, ignore later assignments too. Accepting a later one would raise `highestToken`, and the resent
    // assignment would then be mistaken for a duplicate.
    if (!lease.isSure(attempt.leaseMs, clock.monotonicMs())) return this.doubt();
    this.highestToken = assignment.fencingToken;
    this.held.set(attempt.fencingToken, attempt);
    if (this.isStopped) this.askToStop(attempt, 'stopped');
    else void this.run(attempt, assignment);
  }

  /**
   * Takes an attempt from its assignment to its outcome. A handler that ignores its signal stays here, while `sweep`
   * reports the attempt. Every `await` is conditional, because most attempts need few of them, and each costs CPU time.
   */
  private async run(attempt: HeldAttempt, { spec, part, inlineResultMaxBytes }: WireAssignment): Promise<void> {
    const { queue } = this.modules;
    // The download comes before the queue, which checks that the attempt is still this worker's when it starts.
    if (spec?.handler?.payloadRef || part?.storedResults.length) {
      await attempt
        .loadInputs()
        .catch((problem: StoreProblem) => this.end(attempt, endOfStoreProblem(attempt, problem)));
      if (attempt.state.kind === 'ended') return;
    }
    if (queue?.takeFreeSlot(attempt) === false) await queue.turnOf(attempt);
    const start = this.begin(attempt);
    if (start === undefined) return queue?.release(attempt);

    let result: HandlerResult;
    let thrown: { readonly error: unknown } | undefined;
    try {
      result = callHandler(this.handlers.get(attempt.handlerName), attempt, this.modules.isAdapter);
      // Even the test for a promise can throw, because `then` may be a getter.
      if (isPromiseLike(result)) result = await attempt.waitForHandler(result);
    } catch (error) {
      thrown = { error };
      attempt.recordError(error);
    }

    // The handler's running steps can still change the outcome.
    attempt.markHandlerEnded();
    if (attempt.durableRun !== undefined) await attempt.durableRun.settle(thrown);
    let end = thrown === undefined ? endOfResult(attempt, result) : endOfError(attempt, thrown.error);

    attempt.markReturned();
    this.abandonAtMs.delete(attempt);
    if (end.outcome !== 'ATTEMPT_STATE_SUCCEEDED') attempt.abort('the attempt has ended without success');
    queue?.release(attempt);

    for (const safeguard of this.safeguards) {
      const reviewed = safeguard.attemptEnded?.(attempt, end, start);
      if (reviewed !== undefined) end = await reviewed;
    }
    // The handler has returned, so the job's timeout doesn't apply to this upload.
    const stored = storeEnd(end, inlineResultMaxBytes || RESULT_MAX_BYTES, attempt);
    if (stored !== undefined) end = await stored.catch((problem: StoreProblem) => endOfStoreProblem(attempt, problem));
    if (attempt.durableRun === undefined) return this.end(attempt, end);
    // After a misuse or an uncaught error, steps may have been abandoned while they were doing work to be undone.
    if (isLastTryCutShort(attempt, end)) this.modules.stoppedHandlers?.add(attempt, this.modules.clock.monotonicMs());
    this.endWithOpenTries(attempt, end);
  }

  /** Moves the attempt to `running`. Returns undefined if it has ended, or if a safeguard has had it given back. */
  private begin(attempt: HeldAttempt): AttemptStart | undefined {
    if (attempt.state.kind !== 'waiting') return undefined;
    const { clock, lease } = this.modules;
    const monotonicMs = clock.monotonicMs();
    const wasInContact = lease.isSure(attempt.nominalLeaseMs, monotonicMs);
    const start = { wallMs: clock.wallMs(), monotonicMs, wasInContact };
    for (const safeguard of this.safeguards) {
      const refusal = safeguard.attemptStarting?.(attempt, start);
      if (refusal === undefined) continue;
      this.giveBack(attempt, refusal);
      return undefined;
    }
    attempt.markRunning(start);
    this.recent.push(attempt);
    return start;
  }

  /** Lets the safeguards pass on what they know of the lease and the session. Call this before acting on either. */
  catchUp(): void {
    for (const safeguard of this.safeguards) safeguard.catchUp?.();
  }

  /** Accepts and starts nothing until a new session has shown which attempts are still valid. */
  doubt(): void {
    this.inDoubt = true;
    this.modules.onDoubt();
  }

  /** Whether an attempt that has waited for its turn certainly still belongs to this worker. */
  mayStart(attempt: HeldAttempt): boolean {
    const { clock, lease } = this.modules;
    this.catchUp();
    if (this.inDoubt || attempt.state.kind !== 'waiting') return false;
    const nowMs = clock.monotonicMs();
    if (lease.isSure(attempt.leaseMs, nowMs)) return !lease.hasLapsed(FRESH_LEASE_SHARE * attempt.leaseMs, nowMs);
    this.doubt();
    return false;
  }

  /**
   * Whether a running attempt may start a durable step. After a long silence, such as a freeze of the process, another
   * attempt may have finished that step already. A new session then shows whether this attempt is still valid.
   * Without a session, the job may have been cancelled unnoticed.
   */
  private confirmOwnership(attempt: HeldAttempt): boolean {
    const { clock, lease } = this.modules;
    this.catchUp();
    if (this.inDoubt) return false;
    if (lease.isSure(attempt.nominalLeaseMs, clock.monotonicMs())) return this.modules.journal?.isInSession?.() ?? true;
    this.stopUnsure();
    this.doubt();
    return false;
  }

  /** Returns a waiting attempt to the cluster. */
  giveBack(attempt: HeldAttempt, message: string): void {
    this.end(attempt, endOfGivingBack(message));
  }

  /** Gives back the prefetched attempts that wait for a slot or for their inputs, and reports the starts of the others. */
  recall(reason: string): void {
    for (const attempt of this.held.values()) {
      if (attempt.isPrefetched && attempt.state.kind === 'waiting') this.giveBack(attempt, reason);
    }
    this.reportStarts();
  }

  private reportStarts(): void {
    for (const attempt of this.recent.splice(0)) {
      if (attempt.state.kind !== 'ended') this.modules.report(attempt.fencingToken, startReport(attempt));
    }
  }

  private failWithUncaught(attempt: HeldAttempt, error: unknown): boolean {
    if (!occupiesSlot(attempt.state) || this.abandonAtMs.has(attempt)) return false;
    const askedAtMs = this.modules.clock.monotonicMs();
    this.abandonAtMs.set(attempt, askedAtMs + attempt.killGraceMs);
    if (attempt.state.kind !== 'running') return false;
    const end = endOfUncaughtError(attempt, error);
    return attempt.askToStop({ cause: 'uncaughtError', error, end, askedAtMs, isForced: false });
  }

  /** Ends an attempt whose failure may belong to a running step with a retry policy. */
  private endWithOpenTries(attempt: HeldAttempt, end: WireAttemptEndInput): void {
    const replaced = attempt.durableRun?.openTries.replaceEnd(attempt, end);
    if (replaced === undefined) this.end(attempt, end);
    else void replaced.then((outcome) => this.end(attempt, outcome));
  }

  /** Decides the attempt's outcome and reports it, unless that has been done. `cause` is why it had to stop, if it had to. */
  private end(attempt: HeldAttempt, end: WireAttemptEndInput, cause = attempt.state.stop?.cause): void {
    if (attempt.state.kind === 'ended') return;
    attempt.replayLog?.endReplay();
    if (attempt.durableRun !== undefined || attempt.replayLog !== undefined) {
      attempt.durable().finish(end, attempt.error !== undefined);
    }
    attempt.markEnded();
    if (end.outcome === 'ATTEMPT_STATE_LOST') this.warnOfLoss(attempt, end.message ?? '');
    else this.warnIfSilent(attempt);
    if (types.isUint8Array(end.stderrTail)) attempt.readableLog().close(end.stderrTail);
    else attempt.writtenLog?.close();
    // The event comes first, because a test client starts the job's next attempt as soon as it has the report.
    this.modules.events?.emit(attempt, end);
    // The cluster refuses the report on an outdated attempt, but its answer says what it has recorded instead.
    if (cause === 'outdated' && !this.modules.events?.unrecorded.has(attempt.fencingToken)) this.drop(attempt);
    else this.modules.report(attempt.fencingToken, endReport(attempt, this.modules.clock.wallMs(), end));
  }

  private warnOfLoss(attempt: HeldAttempt, cause: string): void {
    if (ROUTINE_REASONS.has(cause) || this.isFreeToGiveBack(attempt.fencingToken)) return;
    this.modules.warnings?.lost(attempt, cause);
  }

  /** Whether the attempt was prefetched and has not started. Giving it back is routine, and costs its job nothing. */
  isFreeToGiveBack(fencingToken: string): boolean {
    const attempt = this.held.get(fencingToken);
    return attempt?.isPrefetched === true && attempt.state.start === undefined;
  }

  /** Announces the attempts that a stopped worker leaves behind, because their handlers may never return, and stops their transfers. */
  announceUnfinished(): void {
    for (const attempt of this.held.values()) {
      if (attempt.state.kind === 'ended') continue;
      this.modules.events?.emit(attempt, endOfCause('stopped'));
      attempt.store().stop();
    }
  }

  /** Warns if the cluster went without a heartbeat for longer than the job allows, while the handler ran. */
  private warnIfSilent(attempt: HeldAttempt): void {
    const { clock, lease, warnings } = this.modules;
    const isInContact = (): boolean => lease.isSure(attempt.nominalLeaseMs, clock.monotonicMs());
    if (!attempt.state.start?.wasInContact || isInContact()) return;
    this.catchUp();
    if (!isInContact()) warnings?.probablyLost(attempt);
  }

  /** Aborts the handler's signal, or ends the attempt at once if its handler has not started. */
  private askToStop(attempt: HeldAttempt | undefined, cause: OutsideCause, isForced = false): void {
    if (attempt === undefined) return;
    if (attempt.state.kind === 'waiting') return this.endBeforeStart(attempt, cause);
    const isFirstRequest = attempt.askToStop({ cause, askedAtMs: this.modules.clock.monotonicMs(), isForced });
    // Warn now, because the handler may never return.
    if (isFirstRequest && isLoss(cause)) this.warnOfLoss(attempt, REASONS[cause]);
  }

  private endBeforeStart(attempt: HeldAttempt, cause: OutsideCause): void {
    const end = endOfCause(cause);
    // A cancelled job whose recallable attempt is given back ends without any attempt, as a waiting job does.
    if (!isLoss(cause) && !attempt.isRecallable) return this.end(attempt, end);
    this.warnOfLoss(attempt, REASONS[cause]);
    this.end(attempt, endOfGivingBack(end.message ?? ''), cause);
  }

  /** Asks an attempt to stop because its job was cancelled. An unknown attempt has already finished, and is ignored. */
  cancel(ref: WireAttemptRefInput, { force = false } = {}): void {
    const attempt = this.held.get(String(ref.fencingToken));
    if (attempt?.state.stop === undefined) this.askToStop(attempt, 'cancelled', force);
    // A cancelled job doesn't run again, so the report of its lost attempt need not wait for the handler.
    else if (attempt.state.kind === 'overdue' && isLoss(attempt.state.stop.cause))
      this.end(attempt, endOfCause(attempt.state.stop.cause));
    else if (force) attempt.forceStop();
  }

  /** Lists a handler whose attempt another thread has reported as cancelled or timed out, until the handler returns. */
  listAsStopped(ref: WireAttemptRefInput, cause: 'cancelled' | 'timedOut'): void {
    const attempt = this.held.get(String(ref.fencingToken));
    if (attempt === undefined) return;
    this.askToStop(attempt, cause);
    this.modules.stoppedHandlers?.add(attempt, this.modules.clock.monotonicMs());
  }

  /**
   * Asks an attempt to stop because this worker is being drained (emptied of jobs). Once the handler has stopped, the
   * attempt is reported as lost.
   */
  evict(ref: WireAttemptRefInput): void {
    this.askToStop(this.held.get(String(ref.fencingToken)), 'evicted');
  }

  /**
   * Stops and forgets an outdated attempt. An attempt is outdated when the coordinators say that it is no longer its
   * job's current attempt.
   */
  dropOutdated(ref: WireAttemptRefInput): void {
    const attempt = this.held.get(String(ref.fencingToken));
    this.askToStop(attempt, 'outdated');
    if (attempt?.state.kind === 'ended') this.drop(attempt);
  }

  /**
   * Stops the handlers whose lease lapsed at any time in this session. Call this after a block of the event loop, during
   * which no sweep could notice a lapse that later heartbeats have since covered up.
   */
  stopUnsure(): void {
    const { clock, lease } = this.modules;
    const nowMs = clock.monotonicMs();
    for (const attempt of this.held.values()) {
      const { state } = attempt;
      if (state.kind !== 'running' || lease.isSure(attempt.leaseMs, nowMs)) continue;
      this.askToStop(attempt, hasTimedOut(attempt, state.start, nowMs) ? 'timedOut' : 'leaseLapsed');
    }
  }

  /** Ends an attempt before its next durable step returns, so that the job runs again at once. For test clients. */
  interrupt(fencingToken: string): void {
    this.held.get(fencingToken)?.durableRun?.state.exitWith({ kind: 'snoozed', delayMs: 0 });
  }

  /** Forgets an attempt whose final report the cluster has acknowledged. */
  acknowledged(fencingToken: string): void {
    const attempt = this.held.get(fencingToken);
    if (attempt !== undefined) this.drop(attempt);
  }

  /** Forgets an attempt, but keeps its log readable for a while. */
  private drop(attempt: HeldAttempt): void {
    this.held.delete(attempt.fencingToken);
    if (attempt.writtenLog !== undefined && !isForgotten(attempt)) this.keepLog(attempt, attempt.writtenLog);
  }

  private keepLog({ jobId, attempt, fencingToken, queue, waitsForArchive }: HeldAttempt, log: AttemptLog): void {
    const addToRecent = () => this.recentLogs.add({ jobId, attempt, queue }, log);
    const backlog = waitsForArchive && log.needsArchive() ? this.modules.archiveBacklog?.() : undefined;
    if (backlog === undefined) return addToRecent();
    log.close();
    backlog.add({ jobId, attempt, fencingToken }, log, addToRecent);
  }

  /** The log of an attempt that is running on this worker or finished recently. */
  logOf(jobId: string, attempt: number): AttemptLog | undefined {
    for (const held of this.held.values()) {
      if (held.jobId !== jobId || held.attempt !== attempt || isForgotten(held)) continue;
      return held.state.kind === 'ended' ? held.writtenLog : held.readableLog();
    }
    return this.recentLogs.find(jobId, attempt) ?? this.modules.archiveBacklog?.()?.find(jobId, attempt);
  }

  /** Lists the running attempts whose logs the cluster should copy: long attempts, and those whose logs fill up. */
  outputToCopy(): WireAttemptRefInput[] {
    const longBeforeMs = this.modules.clock.monotonicMs() - LONG_ATTEMPT_MS;
    const refs: WireAttemptRefInput[] = [];
    for (const { jobId, attempt, fencingToken, state, writtenLog } of this.held.values()) {
      if (state.kind === 'waiting' || state.kind === 'ended') continue;
      if (writtenLog === undefined || writtenLog.bytes === 0) continue;
      const isLong = state.start.monotonicMs <= longBeforeMs;
      if (isLong || writtenLog.isFillingUp) refs.push({ jobId, attempt, fencingToken });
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
    for (const safeguard of this.safeguards) safeguard.sweep?.(this.held);
    const nowMs = this.modules.clock.monotonicMs();
    // A long-lived map keeps its deleted values alive until the next full garbage collection: see `SlidingWindow`.
    this.held = new Map(this.held);
    this.reportStarts();
    for (const attempt of this.held.values()) {
      const { state } = attempt;
      if (state.kind !== 'running' && state.kind !== 'stopping') continue;
      // A step may be waiting for `confirmOwnership`.
      attempt.durableRun?.state.wake();
      if (state.kind === 'running') this.sweepRunning(attempt, state.start, nowMs);
      else this.sweepStopping(attempt, state.stop, nowMs);
    }
    for (const [attempt, atMs] of this.abandonAtMs) if (nowMs >= atMs) attempt.abandon();
  }

  private sweepRunning(attempt: HeldAttempt, start: AttemptStart, nowMs: number): void {
    if (hasTimedOut(attempt, start, nowMs)) this.askToStop(attempt, 'timedOut');
    else if (this.modules.lease.hasLapsed(attempt.leaseMs, nowMs)) this.askToStop(attempt, 'leaseLapsed');
  }

  private sweepStopping(attempt: HeldAttempt, { cause, askedAtMs, isForced }: StopRequest, nowMs: number): void {
    // After an uncaught error, the handler is abandoned when its grace period ends, and so never becomes overdue.
    if (cause === 'uncaughtError') return;
    // The cluster doesn't wait for the report of an attempt that it has declared lost, so it must know at once.
    const mayBeLost = cause === 'leaseLapsed' || cause === 'outdated';
    const hasRoom = this.modules.stoppedHandlers?.hasRoomFor(attempt, nowMs) ?? true;
    if (mayBeLost && hasRoom) this.modules.stoppedHandlers?.add(attempt, nowMs);
    // The successors of a handler that can't be listed yet are held back by its unreported attempt.
    if (!isForced && (!hasRoom || nowMs - askedAtMs < attempt.killGraceMs)) return;
    attempt.markOverdue();
    this.modules.queue?.markOverdue(attempt);
    if (hasRoom) this.modules.stoppedHandlers?.add(attempt, nowMs);
    if (!isForced) this.modules.warnings?.overdue(attempt);
    // A cancelled or timed-out attempt is reported as finished now. A lost one is not reported until its handler
    // stops. Otherwise the cluster would start the job on another worker while this handler still runs.
    if (isLoss(cause)) return this.modules.events?.emit(attempt, endOfCause(cause));
    const detail = 'the handler did not heed its signal within the grace time';
    this.endWithOpenTries(attempt, endOfCause(cause, detail));
  }

  /** Asks every handler to stop, and gives back the attempts that have not started or arrive later. */
  endAll(cause: 'stopped'): void {
    this.isStopped = true;
    for (const attempt of this.held.values()) {
      // A handler that has returned keeps its outcome, unless that waits for the value store.
      if (attempt.state.kind === 'returned') attempt.store().stopWaiting();
      else this.askToStop(attempt, cause);
    }
  }
}

function callHandler(handler: Handler | undefined, attempt: HeldAttempt, isAdapter = false): HandlerResult {
  if (handler === undefined) {
    throw Object.assign(new Error(`this worker has no handler named ${attempt.handlerName}`), {
      name: 'UnknownHandler',
    });
  }
  if (isAdapter) return handler(attempt);
  const context = createsOwnContext(handler) ? attempt : contextOf(attempt, attempt.payload);
  return runInAttempt(attempt, () => handler(context));
}

/** Whether the attempt was stopped or has misused its steps, and its job gets no further try. */
function isLastTryCutShort(attempt: HeldAttempt, end: WireAttemptEndInput): boolean {
  const cause = attempt.state.stop?.cause;
  if (attempt.misuse !== undefined || cause === 'cancelled') return true;
  if (cause === undefined || isLoss(cause)) return false;
  return !attempt.retries.isRetriedAfter(end) && !attempt.durableRun?.openTries.takesFailureOf(attempt);
}

/** Whether an attempt that stops for this cause counts as lost, so that its job runs again. */
function isLoss(cause: StopCause): boolean {
  return cause !== 'cancelled' && cause !== 'timedOut' && cause !== 'uncaughtError';
}

/** Whether the cluster forgets this attempt, so that its number belongs to the job's next attempt. */
function isForgotten({ isRecallable, state }: HeldAttempt): boolean {
  return isRecallable && state.kind === 'ended' && state.start === undefined;
}

function endOfGivingBack(message: string): WireAttemptEndInput {
  return { outcome: 'ATTEMPT_STATE_LOST', errorType: NOT_STARTED, message };
}

function hasTimedOut({ timeoutMs }: HeldAttempt, start: AttemptStart, nowMs: number): boolean {
  return nowMs - start.monotonicMs >= timeoutMs;
}
