import type { Clock } from '@synod/base';
import type { WireStoppedHandlerInput } from '@synod/wire';
import { BLOCKED_BEFORE_START, BLOCKED_REASON, type Briefing, type ThreadEvent } from '../messages.js';
import type { RunningHandler, SharedState } from '../shared-state.js';
import { decodeSessionResponse, encodeDraining, encodeHello, encodeReport, encodeReports } from './agent-messages.js';
import type { StandbyAssignment, StandbyReport } from './agent-messages.js';
import type { GrpcCall, GrpcStream } from './grpc-stream.js';
import { hasHandler, type HandlerStops } from './handler-stops.js';

export interface StandbySessionModules {
  readonly clock: Clock;
  readonly shared: SharedState;
  readonly open: (call: GrpcCall) => GrpcStream;
  readonly post: (event: ThreadEvent) => void;
}

export interface StandbySessionOwner {
  readonly stops: HandlerStops;
  welcomed(address: string): void;
  /** Called when more stopped handlers are to be listed, which takes a new session. */
  reopen(): void;
  /** Called when a handler has outlasted its grace period. `reason` completes the sentence "…, and ". */
  overdue(reason: string): void;
  /** Called when the worker must keep its leases no longer. `reason` completes the sentence "…, and ". */
  giveUp(reason: string): void;
}

/** An attempt that the cluster has assigned to this worker, and whose end this session has not reported. */
interface ActiveAttempt extends StandbyAssignment {
  isStartReported: boolean;
}

const WELCOME_TIMEOUT_MS = 5_000;
/** The gRPC status with which a coordinator refuses a worker that a newer process has replaced. */
const FAILED_PRECONDITION = 9;

/**
 * One session of the standby thread. It closes the worker to new jobs, and reports what the blocked main thread can't.
 * It never repeats a report, because the next session learns from the coordinator which attempts are still active.
 */
export class StandbySession {
  readonly openedAtMs: number;
  private state: 'opening' | 'open' | 'closed' = 'opening';
  private readonly active = new Map<string, ActiveAttempt>();
  /** The stopped handlers in this session's Hello. */
  private readonly listed: readonly WireStoppedHandlerInput[];
  private readonly stream: GrpcStream;
  private sequence = 0;

  constructor(
    readonly address: string,
    private readonly briefing: Briefing,
    private readonly modules: StandbySessionModules,
    private readonly owner: StandbySessionOwner,
  ) {
    this.openedAtMs = modules.clock.monotonicMs();
    modules.post({ type: 'tookOver' });
    this.stream = modules.open({
      address,
      method: 'Session',
      settings: briefing.settings,
      onMessage: (message) => this.receive(message),
      onClose: (status) => {
        if (!this.isClosed && status === FAILED_PRECONDITION) owner.giveUp('the cluster has refused its session');
        this.state = 'closed';
      },
    });
    owner.stops.keepOnly(modules.shared.runningHandlers());
    this.listed = owner.stops.after(briefing.stoppedHandlers);
    this.stream.write(encodeHello(briefing.hello, this.listed));
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  /** Whether the worker has an unreported attempt that was not cancelled, and so could run elsewhere. */
  get holdsUpAttempts(): boolean {
    return [...this.active.values()].some(({ ref }) => this.owner.stops.cancelledAtMs(ref) === Infinity);
  }

  close(): void {
    this.state = 'closed';
    this.stream.cancel();
  }

  /**
   * Sends the reports that are due. If `givesBack` is true, attempts that haven't started return to their queues. If
   * `hasGivenUp` is true, all running handlers count as stopped, because their attempts are about to be lost.
   */
  check(givesBack: boolean, hasGivenUp: boolean): void {
    const { clock, shared } = this.modules;
    if (this.state === 'opening' && clock.monotonicMs() - this.openedAtMs >= WELCOME_TIMEOUT_MS) this.close();
    if (this.state !== 'open') return;
    const running = shared.runningHandlers();
    const reports: Buffer[] = [];
    for (const [token, attempt] of this.active) {
      const handler = running.get(token);
      let report: StandbyReport | undefined;
      if (handler !== undefined) report = this.reportOnRunning(attempt, handler, hasGivenUp);
      else if (givesBack) report = this.giveBack(attempt);
      if (report === undefined) continue;
      reports.push(encodeReport(attempt.ref, report));
      if (report.end !== undefined) this.active.delete(token);
    }
    if (reports.length > 0) this.stream.write(encodeReports(++this.sequence, reports));
    if (this.owner.stops.after(this.briefing.stoppedHandlers).length > this.listed.length) {
      this.owner.reopen();
    }
  }

  private reportOnRunning(
    attempt: ActiveAttempt,
    handler: RunningHandler,
    hasGivenUp: boolean,
  ): StandbyReport | undefined {
    const { startedAtMs, timesOutAtMs, killGraceMs } = handler;
    const { ref } = attempt;
    const { stops } = this.owner;
    const cancelledAtMs = stops.cancelledAtMs(ref);
    const isOverdue = this.modules.clock.monotonicMs() >= Math.min(timesOutAtMs, cancelledAtMs) + killGraceMs;
    if (isOverdue || hasGivenUp) stops.list(ref);
    // The report lets the job's successors go on, unless the cluster already knows that the handler is still running.
    if (isOverdue && hasHandler(this.listed, ref)) {
      const cause = cancelledAtMs < timesOutAtMs ? 'cancelled' : 'timedOut';
      this.modules.post({ type: 'overdue', ref, cause });
      this.owner.overdue(`job ${ref.jobId} ${cause === 'cancelled' ? 'was cancelled' : 'has timed out'}`);
      const message = "the worker's event loop was blocked, so the handler could not be stopped";
      return { startedAtMs, end: { outcome: cause, message } };
    }
    if (attempt.isStartReported) return undefined;
    attempt.isStartReported = true;
    return { startedAtMs };
  }

  private giveBack({ ref, isPrefetched }: ActiveAttempt): StandbyReport | undefined {
    if (!this.modules.shared.claimToGiveBack(BigInt(ref.fencingToken))) return undefined;
    // Giving a prefetched attempt back costs its job nothing, so the main thread has nothing to warn of.
    if (!isPrefetched) this.modules.post({ type: 'gaveBack', ref });
    return { end: { outcome: 'lost', message: BLOCKED_BEFORE_START, errorType: 'notStarted' } };
  }

  private receive(message: Buffer): void {
    if (this.isClosed) return;
    const { welcome, assigned, cancelled } = decodeSessionResponse(message);
    if (welcome !== undefined) this.welcomed(welcome.clusterId);
    for (const { ref, isPrefetched } of assigned) {
      this.active.set(ref.fencingToken, { ref, isPrefetched, isStartReported: false });
    }
    for (const ref of cancelled) {
      if (!this.active.has(ref.fencingToken)) continue;
      this.owner.stops.cancel(ref, this.modules.clock.monotonicMs());
      this.modules.post({ type: 'cancelled', ref });
    }
  }

  private welcomed(clusterId: string): void {
    if (clusterId !== this.briefing.clusterId) {
      this.close();
      this.owner.giveUp('its cluster has been replaced');
      return;
    }
    this.state = 'open';
    this.stream.write(encodeDraining(BLOCKED_REASON));
    this.owner.welcomed(this.address);
  }
}
