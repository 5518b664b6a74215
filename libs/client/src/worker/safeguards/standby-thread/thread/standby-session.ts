import type { Clock } from '@synod/base';
import { BLOCKED_BEFORE_START, BLOCKED_REASON, type Briefing, type ThreadEvent } from '../messages.js';
import type { RunningHandler, SharedState } from '../shared-state.js';
import { decodeSessionResponse, encodeDraining, encodeReport, encodeReports } from './agent-messages.js';
import type { StandbyAssignment, StandbyReport } from './agent-messages.js';
import type { GrpcCall, GrpcStream } from './grpc-stream.js';

export interface StandbySessionModules {
  readonly clock: Clock;
  readonly shared: SharedState;
  readonly open: (call: GrpcCall) => GrpcStream;
  readonly post: (event: ThreadEvent) => void;
}

export interface StandbySessionOwner {
  welcomed(address: string): void;
  /** Called when the worker must keep its leases no longer. `reason` completes the sentence "…, and ". */
  giveUp(reason: string): void;
}

/** An attempt that the cluster has assigned to this worker, and whose end this session has not reported. */
interface ActiveAttempt extends StandbyAssignment {
  isStartReported: boolean;
  cancelledAtMs: number;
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
  private isDraining = false;
  private readonly active = new Map<string, ActiveAttempt>();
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
    this.stream.write(briefing.hello);
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  close(): void {
    this.state = 'closed';
    this.stream.cancel();
  }

  /** Sends the reports that are due. If `givesBack` is true, attempts that haven't started return to their queues. */
  check(givesBack: boolean): void {
    const { clock, shared } = this.modules;
    if (this.state === 'opening' && clock.monotonicMs() - this.openedAtMs >= WELCOME_TIMEOUT_MS) this.close();
    if (this.state !== 'open') return;
    const running = shared.runningHandlers();
    const reports: Buffer[] = [];
    for (const [token, attempt] of this.active) {
      const handler = running.get(token);
      let report: StandbyReport | undefined;
      if (handler !== undefined) report = this.reportOnRunning(attempt, handler);
      else if (givesBack) report = this.giveBack(attempt);
      if (report === undefined) continue;
      reports.push(encodeReport(attempt.ref, report));
      if (report.end !== undefined) this.active.delete(token);
    }
    if (reports.length > 0) this.stream.write(encodeReports(++this.sequence, reports));
  }

  private reportOnRunning(attempt: ActiveAttempt, handler: RunningHandler): StandbyReport | undefined {
    const { startedAtMs, timesOutAtMs, killGraceMs } = handler;
    const { ref, cancelledAtMs } = attempt;
    if (this.modules.clock.monotonicMs() >= Math.min(timesOutAtMs, cancelledAtMs) + killGraceMs) {
      const isCancelled = cancelledAtMs < timesOutAtMs;
      this.owner.giveUp(`job ${ref.jobId} ${isCancelled ? 'was cancelled' : 'has timed out'}`);
      const message = "the worker's event loop was blocked, so the handler could not be stopped";
      return { startedAtMs, end: { outcome: isCancelled ? 'cancelled' : 'timedOut', message } };
    }
    if (attempt.isStartReported) return undefined;
    attempt.isStartReported = true;
    return { startedAtMs };
  }

  private giveBack({ ref, isPrefetched }: ActiveAttempt): StandbyReport | undefined {
    if (!this.isDraining || !this.modules.shared.claimToGiveBack(BigInt(ref.fencingToken))) return undefined;
    // Giving a prefetched attempt back costs its job nothing, so the main thread has nothing to warn of.
    if (!isPrefetched) this.modules.post({ type: 'gaveBack', ref });
    return { end: { outcome: 'lost', message: BLOCKED_BEFORE_START, errorType: 'notStarted' } };
  }

  private receive(message: Buffer): void {
    if (this.isClosed) return;
    const { welcome, assigned, cancelled } = decodeSessionResponse(message);
    if (welcome !== undefined) this.welcomed(welcome.clusterId, welcome.knowsReady);
    for (const { ref, isPrefetched } of assigned) {
      this.active.set(ref.fencingToken, { ref, isPrefetched, isStartReported: false, cancelledAtMs: Infinity });
    }
    for (const ref of cancelled) {
      const attempt = this.active.get(ref.fencingToken);
      if (attempt?.cancelledAtMs !== Infinity) continue;
      attempt.cancelledAtMs = this.modules.clock.monotonicMs();
      this.modules.post({ type: 'cancelled', ref });
    }
  }

  private welcomed(clusterId: string, knowsReady: boolean): void {
    if (clusterId !== this.briefing.clusterId) {
      this.close();
      this.owner.giveUp('its cluster has been replaced');
      return;
    }
    this.state = 'open';
    // A coordinator that doesn't know Ready would never give the worker a job again.
    this.isDraining = knowsReady;
    if (knowsReady) this.stream.write(encodeDraining(BLOCKED_REASON));
    this.owner.welcomed(this.address);
  }
}
