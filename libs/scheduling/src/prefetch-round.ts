import { isSchedulable, prefetchLimit, workerFits } from '@synod/jobs';
import type { JobId, JobSpec, ReadyClass, WorkerRecord } from '@synod/jobs';
import type { IsolationRound } from './isolation-round.js';
import type { PlanRound } from './plan-round.js';
import type { HoldRound } from './worker-holds/hold-round.js';

/** What the planner needs to know to assign jobs to full workers. */
export interface PrefetchView {
  /** Returns a key that a ready job shares with similar jobs, or undefined if the job must not be prefetched. */
  kindOf(jobId: JobId): string | undefined;
  /** Returns the key that a job with this spec will have once it is submitted. */
  kindOfSubmission(spec: JobSpec): string | undefined;
  /** Whether this worker may prefetch a ready job, provided that the earlier jobs that it could run are assigned first. */
  allows(jobId: JobId, workerId: string): boolean;
  /** Returns, for each worker that should prefetch jobs of this kind, how many attempts it may have waiting. */
  depths(kind: string): ReadonlyMap<string, number>;
}

export const NO_PREFETCH: PrefetchView = {
  kindOf: () => undefined,
  kindOfSubmission: () => undefined,
  allows: () => false,
  depths: () => new Map(),
};

interface Candidate {
  readonly workerIndex: number;
  /** The load at which the worker gets no more jobs of this kind. */
  readonly maxLoad: number;
}

/** Chooses full workers for the jobs that found no free capacity, during one run of the planner. See ADR 0026. */
export class PrefetchRound {
  /** The workers that may still prefetch, in the order of their turns, by class and kind of job. */
  private readonly candidates = new Map<string, Candidate[]>();
  /** The classes whose next job found no worker. All jobs that the planner considers afterwards are less urgent. */
  private readonly waiting: ReadyClass[] = [];

  constructor(
    private readonly round: PlanRound,
    private readonly view: PrefetchView,
    private readonly holds: Pick<HoldRound, 'isHeld'>,
    private readonly isolation: Pick<IsolationRound, 'runsSuspects'>,
  ) {}

  /**
   * Returns the index of a worker that should prefetch the job, or undefined if the job has to wait. Call it in job
   * order. A worker that could run a waiting job prefetches no later job, so its next free capacity goes to the waiting
   * job.
   */
  choose(readyClass: ReadyClass, jobId: JobId): number | undefined {
    return this.chooseForKind(readyClass, this.view.kindOf(jobId), jobId);
  }

  /** Notes that the class's next job has to wait, although it has not been offered to {@link choose}. */
  passOver(readyClass: ReadyClass): void {
    if (!this.waiting.includes(readyClass)) this.waiting.push(readyClass);
  }

  /**
   * Like {@link choose}, for a job that is being submitted. The state machine decides later whether the job may be
   * prefetched. A job with resources never may, and would reserve resources that the worker doesn't have free.
   */
  chooseForSubmission(readyClass: ReadyClass, spec: JobSpec): number | undefined {
    return spec.resources === undefined ? this.chooseForKind(readyClass, this.view.kindOfSubmission(spec)) : undefined;
  }

  private chooseForKind(readyClass: ReadyClass, kind: string | undefined, jobId?: JobId): number | undefined {
    const candidates = kind === undefined ? [] : this.candidatesFor(readyClass, kind);
    for (let next = candidates.shift(); next !== undefined; next = candidates.shift()) {
      const { workerIndex, maxLoad } = next;
      if ((this.round.loads[workerIndex] as number) >= maxLoad || this.isAwaited(workerIndex)) continue;
      const { workerId } = this.round.workers[workerIndex] as WorkerRecord;
      if (this.isolation.runsSuspects(workerId)) continue;
      if (jobId !== undefined && !this.view.allows(jobId, workerId)) continue;
      candidates.push(next);
      return workerIndex;
    }
    this.waiting.push(readyClass);
    return undefined;
  }

  private isAwaited(workerIndex: number): boolean {
    const worker = this.round.workers[workerIndex] as WorkerRecord;
    return this.waiting.some((readyClass) => workerFits(worker, readyClass));
  }

  private candidatesFor(readyClass: ReadyClass, kind: string): Candidate[] {
    const key = `${readyClass.classKey} ${kind}`;
    const known = this.candidates.get(key);
    if (known !== undefined) return known;
    const { workers, indexById, accepts } = this.round;
    const candidates: Candidate[] = [];
    for (const [workerId, depth] of this.view.depths(kind)) {
      const workerIndex = indexById.get(workerId);
      if (workerIndex === undefined) continue;
      const worker = workers[workerIndex] as WorkerRecord;
      const isOpen = isSchedulable(worker) && accepts(workerIndex) && !this.holds.isHeld(workerId);
      if (!isOpen || !workerFits(worker, readyClass)) continue;
      candidates.push({ workerIndex, maxLoad: worker.capacity + Math.min(depth, prefetchLimit(worker)) });
    }
    this.candidates.set(key, candidates);
    return candidates;
  }
}
