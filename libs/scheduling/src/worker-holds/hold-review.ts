import { workerFits } from '@synod/jobs';
import type { Contender, JobsView, WorkerHold, WorkerRecord } from '@synod/jobs';
import { compareForecasts, forecast, isOccupied } from './forecast.js';
import type { Stalls } from './stalls.js';

/** The most workers that are held at once. Further jobs get a hold when one of these holds ends. */
const MAX_HOLDS = 256;

/**
 * One decision about all holds. Jobs are passed to it in order, and each claims the workers that can run it. So jobs
 * that share workers get one hold between them, and jobs in separate pools get one each.
 */
export class HoldReview {
  private readonly byWorker = new Map<string, WorkerHold>();
  /** The workers that can run none of the jobs so far. Only these may be newly held. */
  private unclaimed: readonly WorkerRecord[];
  /** The workers that can run none of the jobs so far that have a hold. Only these may stay held. */
  private uncontested: readonly WorkerRecord[];

  /** `workers` are those that take jobs and are reachable. */
  constructor(
    private readonly view: JobsView,
    private readonly stalls: Stalls,
    workers: readonly WorkerRecord[],
    private readonly nowMs: number,
  ) {
    this.unclaimed = workers;
    this.uncontested = workers;
  }

  get holds(): WorkerHold[] {
    return [...this.byWorker.values()];
  }

  /** Considers a job that gets no hold, but comes before the jobs that follow. */
  claim(job: Contender): void {
    if (!job.isThrottled) this.unclaimed = this.unclaimed.filter((worker) => !workerFits(worker, job.spec));
  }

  /** Considers a job that has waited long enough for a hold. */
  start(job: Contender): void {
    this.holdBest(job, this.unclaimed);
  }

  /** Considers a job that has a hold. The hold stays, moves or ends. */
  renew(job: Contender, hold: WorkerHold): void {
    const worker = this.uncontested.find(({ workerId }) => workerId === hold.workerId);
    if (worker !== undefined && workerFits(worker, job.spec)) {
      const updated = this.withProgress(job, hold, worker);
      if (this.nowMs < updated.stallsAtMs) return this.add(job, updated);
      // A hold that is not in force has kept no job off its worker, so its end says nothing about that worker.
      if (!job.isThrottled) this.stalls.record(hold, worker, job);
    }
    this.holdBest(job, this.uncontested);
  }

  private withProgress(job: Contender, hold: WorkerHold, worker: WorkerRecord): WorkerHold {
    const current = forecast(this.view, worker, job);
    const occupants = current.occupants.filter(({ assignedAtMs }) => assignedAtMs <= hold.sinceMs).length;
    return {
      ...hold,
      occupants,
      stallsAtMs: occupants < hold.occupants ? this.nowMs + hold.stallTimeoutMs : hold.stallsAtMs,
      // This time never moves later, or each job that starts in the gap could make the gap longer for the next.
      freeAtMs: ifFinite(Math.min(current.freeAtMs, hold.freeAtMs ?? Infinity)),
    };
  }

  private holdBest(job: Contender, workers: readonly WorkerRecord[]): void {
    const { view, stalls, nowMs } = this;
    const { jobId, spec } = job;
    const occupied = workers.filter((worker) => workerFits(worker, spec) && isOccupied(worker, job));
    if (occupied.length === 0) return this.claim(job);
    // A job that can't start now takes no worker from another job.
    const taken = job.isThrottled ? [...view.workerHolds.stored(), ...this.holds] : [];
    const [best] = occupied
      .filter(({ workerId }) => !taken.some((hold) => hold.workerId === workerId))
      .filter(({ workerId }) => !stalls.isStuck(jobId, workerId))
      .map((worker) => forecast(view, worker, job))
      .sort(compareForecasts);
    if (best === undefined) return;
    const stallTimeoutMs = stalls.nextTimeoutMs(jobId);
    this.add(job, {
      workerId: best.workerId,
      jobId,
      sinceMs: nowMs,
      occupants: best.occupants.length,
      stallTimeoutMs,
      stallsAtMs: nowMs + stallTimeoutMs,
      freeAtMs: ifFinite(best.freeAtMs),
    });
  }

  private add(job: Contender, hold: WorkerHold): void {
    if (this.byWorker.size >= MAX_HOLDS) return;
    this.byWorker.set(hold.workerId, hold);
    // A throttled job claims nothing, so a later job may replace its hold.
    if (job.isThrottled) return;
    this.claim(job);
    this.uncontested = this.uncontested.filter((worker) => !workerFits(worker, job.spec));
  }
}

function ifFinite(timeMs: number): number | undefined {
  return timeMs === Infinity ? undefined : timeMs;
}
