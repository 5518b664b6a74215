import { isSchedulable, workerHold } from '@synod/jobs';
import type { Contender, JobsView, SetWorkerHolds, WorkerHold } from '@synod/jobs';
import { HoldReview } from './hold-review.js';
import { Stalls } from './stalls.js';
import { WaitingLine } from './waiting-line.js';
import type { UnplacedJob } from './waiting-line.js';

/** How long a job waits for resources or isolation before a worker is held for it. */
export const HOLD_AFTER_MS = 3_000;

interface Candidate {
  readonly job: Contender;
  readonly hold?: WorkerHold;
  /** Whether the job has a hold, or has waited long enough for one. */
  readonly isDue: boolean;
}

/**
 * Decides on the leader which workers are held for large jobs and suspects (ADR 0036). Pass it to the `Planner`, which reports the
 * jobs that found no worker, and call `review` at intervals.
 */
export class HoldPlanner {
  private readonly line: WaitingLine;
  private readonly stalls: Stalls;

  /** `wallMs` must read the clock that timestamps the log entries. */
  constructor(
    private readonly view: JobsView,
    private readonly wallMs: () => number,
  ) {
    this.line = new WaitingLine(view.workerHolds);
    this.stalls = new Stalls(view);
  }

  /** The time that a command would get now. The state machine's own time stands still in a quiet cluster. */
  readonly nowMs = (): number => Math.max(Math.floor(this.wallMs()), this.view.timeMs);

  recordRound(unplaced: readonly UnplacedJob[]): void {
    this.line.record(unplaced, this.nowMs);
  }

  /** Returns the command that brings the stored holds up to date, or undefined if they are. */
  review(isReachable: (workerId: string) => boolean): SetWorkerHolds | undefined {
    const stored = this.view.workerHolds.stored();
    this.stalls.prune();
    const candidates = this.candidates(stored);
    const holds = candidates.some(({ isDue }) => isDue) ? this.decide(candidates, isReachable) : [];
    const isStored = (hold: WorkerHold): boolean => stored.some((other) => workerHold.equal(hold, other));
    return holds.length === stored.length && holds.every(isStored) ? undefined : { type: 'setWorkerHolds', holds };
  }

  /** Forgets all observations. Call it when leadership changes. */
  reset(): void {
    this.line.clear();
    this.stalls.clear();
  }

  /** Within a priority, jobs with a hold come first, because weights and turns reorder the jobs in every round. */
  private candidates(stored: readonly WorkerHold[]): Candidate[] {
    const { workerHolds } = this.view;
    const holders = stored.flatMap((hold) => {
      const job = workerHolds.contender(hold.jobId);
      return job === undefined ? [] : [{ job, hold, isDue: true }];
    });
    const others = this.line
      .refresh()
      .filter(({ job }) => !stored.some(({ jobId }) => jobId === job.jobId))
      .map(({ job, sinceMs }) => ({
        job,
        isDue: (job.spec.resources ?? job.maxNeighbours) !== undefined && this.nowMs() - sinceMs >= HOLD_AFTER_MS,
      }));
    return [...holders, ...others].sort((left, right) => right.job.priority - left.job.priority);
  }

  private decide(candidates: readonly Candidate[], isReachable: (workerId: string) => boolean): WorkerHold[] {
    const workers = this.view.workers().filter((worker) => isSchedulable(worker) && isReachable(worker.workerId));
    const review = new HoldReview(this.view, this.stalls, workers, this.nowMs());
    for (const { job, hold, isDue } of candidates) {
      if (hold !== undefined) review.renew(job, hold);
      else if (isDue) review.start(job);
      else review.claim(job);
    }
    return review.holds;
  }
}
