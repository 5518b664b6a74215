import { types } from 'node:util';
import type { Clock } from '@synod/base';
import type { WorkerLease } from '@synod/rpc';
import { LONG_ATTEMPT_MS } from '@synod/wire';
import type { WireAssignment, WireAttemptEndInput, WireAttemptRefInput, WireAttemptReportInput } from '@synod/wire';
import { compareDecimals } from '../convert/integers.js';
import { HeldAttempt, type HandlerContext } from './attempt.js';
import type { AttemptLog } from './attempt-log.js';
import { contextOf } from './context.js';
import { RecentLogs } from './recent-logs.js';
import { endOfCause, endOfError, endOfResult, endReport, startReport, type HandlerResult } from './outcome.js';
import { isPromiseLike } from './promises.js';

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
}

/** Runs this worker's attempts, and tracks each from its assignment until its final report is acknowledged. */
export class AttemptRunner {
  private readonly held = new Map<string, HeldAttempt>();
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
  private readonly recentLogs = new RecentLogs();

  constructor(
    private readonly handlers: ReadonlyMap<string, Handler>,
    private readonly modules: RunnerModules,
  ) {}

  get isEmpty(): boolean {
    return this.held.size === 0;
  }

  /**
   * The shortest lease of any running attempt. A lease is how long an attempt may run without a confirmed heartbeat.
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
    const { clock, lease } = this.modules;
    const attempt = new HeldAttempt(assignment, clock);
    // This worker's lease (its permission to run jobs) may have expired, so the job may already be running elsewhere.
    // Ignore the assignment and open a new session, in which the coordinator resends the assignments that are still
    // valid. Until then, ignore later assignments too. Accepting a later one would raise `highestToken`, and the resent
    // assignment would then be mistaken for a duplicate.
    if (!lease.isSure(attempt.leaseMs, clock.monotonicMs())) {
      this.inDoubt = true;
      return this.modules.onDoubt();
    }
    this.highestToken = assignment.fencingToken;
    this.held.set(attempt.fencingToken, attempt);
    this.recent.push(attempt);
    this.start(attempt);
  }

  private start(attempt: HeldAttempt): void {
    const handler = this.handlers.get(attempt.handlerName);
    if (handler === undefined) {
      const message = `this worker has no handler named ${attempt.handlerName}`;
      this.end(attempt, { outcome: 'ATTEMPT_STATE_FAILED', message });
      return;
    }
    let result: HandlerResult;
    try {
      result = handler(contextOf(attempt, attempt.payload));
      // Even the test for a promise can throw, because `then` may be a getter.
      if (isPromiseLike(result)) {
        Promise.resolve(result).then(
          (value) => this.end(attempt, endOfResult(attempt, value)),
          (error: unknown) => this.end(attempt, endOfError(attempt, error)),
        );
        return;
      }
    } catch (error) {
      this.end(attempt, endOfError(attempt, error));
      return;
    }
    this.end(attempt, endOfResult(attempt, result));
  }

  private end(attempt: HeldAttempt, end: WireAttemptEndInput): void {
    if (attempt.ended) return;
    attempt.ended = true;
    if (types.isUint8Array(end.stderrTail)) attempt.readableLog().close(end.stderrTail);
    else attempt.writtenLog?.close();
    if (attempt.endCause === 'outdated') this.drop(attempt);
    else this.modules.report(attempt.fencingToken, endReport(attempt, this.modules.clock.wallMs(), end));
  }

  /** Asks an attempt to stop because its job was cancelled. An unknown attempt has already finished, and is ignored. */
  cancel(ref: WireAttemptRefInput): void {
    this.held.get(String(ref.fencingToken))?.askToEnd('cancelled', this.modules.clock.monotonicMs());
  }

  /**
   * Asks an attempt to stop because this worker is being drained (emptied of jobs). Once the handler has stopped, the
   * attempt is reported as lost.
   */
  evict(ref: WireAttemptRefInput): void {
    this.held.get(String(ref.fencingToken))?.askToEnd('evicted', this.modules.clock.monotonicMs());
  }

  /**
   * Stops and forgets an outdated attempt. An attempt is outdated when the coordinators say that it is no longer its
   * job's current attempt.
   */
  dropOutdated(ref: WireAttemptRefInput): void {
    const attempt = this.held.get(String(ref.fencingToken));
    if (attempt === undefined) return;
    attempt.askToEnd('outdated', this.modules.clock.monotonicMs());
    if (attempt.ended) this.drop(attempt);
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
    const recent = this.recent;
    this.recent = [];
    for (const attempt of recent) if (!attempt.ended) this.modules.report(attempt.fencingToken, startReport(attempt));
    for (const attempt of this.held.values()) if (!attempt.ended) this.sweepAttempt(attempt, nowMs);
  }

  private sweepAttempt(attempt: HeldAttempt, nowMs: number): void {
    if (attempt.endCause === undefined) {
      if (nowMs - attempt.startedMonotonicMs >= attempt.timeoutMs) attempt.askToEnd('timedOut', nowMs);
      else if (this.modules.lease.hasLapsed(attempt.leaseMs, nowMs)) attempt.askToEnd('leaseLapsed', nowMs);
      return;
    }
    // The handler was asked to stop, but is still running. A cancelled or timed-out attempt is reported as finished
    // once the grace period is over. Any other attempt is not reported until its handler stops. Otherwise the cluster
    // would start the job on another worker while this handler still runs.
    const mayRunAgain = attempt.endCause !== 'cancelled' && attempt.endCause !== 'timedOut';
    if (mayRunAgain || nowMs - attempt.endAskedAtMs < attempt.killGraceMs) return;
    this.end(attempt, endOfCause(attempt.endCause, 'the handler did not heed its signal within the grace time'));
  }

  /** Asks every handler to stop. */
  endAll(cause: 'stopped'): void {
    for (const attempt of this.held.values()) attempt.askToEnd(cause, this.modules.clock.monotonicMs());
  }
}
