import { workerFits } from '@synod/jobs';
import type { Contender, HoldInForce, JobId, ReadyClass, WorkerHoldsView, WorkerRecord } from '@synod/jobs';
import { futureJobClass } from '../future-job.js';
import { ClassMerge } from '../order/class-merge.js';
import type { JobOrder } from '../order/job-order.js';
import { OrderChain } from '../order/order-chain.js';
import { isFree } from '../plan-round.js';
import type { PlanRound } from '../plan-round.js';
import { keepsOff } from './admission.js';

/** How many jobs of a class the planner skips in one round, in search of one that is short enough for a held worker. */
export const MAX_BACKFILL_SKIPS = 100;

const NONE: readonly never[] = [];

/** Applies the worker holds during one run of the planner. */
export class HoldRound {
  private readonly holds: readonly HoldInForce[];
  private readonly skipsByClass = new Map<string, number>();

  constructor(
    private readonly round: PlanRound,
    private readonly view: WorkerHoldsView | undefined,
    private readonly nowMs: () => number,
  ) {
    this.holds = view?.inForce() ?? NONE;
  }

  isHeld(workerId: string): boolean {
    return this.holds.some(({ hold }) => hold.workerId === workerId);
  }

  /**
   * Appends the suspects that have a hold to `order`. The planner drops a class at the first ordinary job that a hold
   * keeps off, so it might otherwise never reach a suspect of the same class, while the held worker stands empty.
   */
  withSuspects(order: JobOrder): JobOrder {
    if (this.holds.length === 0) return order;
    const suspects = this.holds.map(({ job }) => job).filter(({ maxNeighbours }) => maxNeighbours !== undefined);
    return new OrderChain(order, new ClassMerge(suspects.map(classOfOne).values()));
  }

  /** Returns the ids of the workers that have room for the job, but are held against it. */
  closedTo(readyClass: ReadyClass, jobId: JobId): readonly string[] {
    const holds = this.holdsWithRoom(readyClass);
    const job = holds.length === 0 ? undefined : this.view?.contender(jobId);
    if (job === undefined) return NONE;
    return holds
      .filter((held) => keepsOff(held, job, this.nowMs(), (wanted) => this.round.hasFree(this.indexOf(held), wanted)))
      .map(({ hold }) => hold.workerId);
  }

  /**
   * Call this when a job has found no worker. Counts a skip and returns true if the next job of the class is worth a
   * try, because it may have a shorter timeout.
   */
  trySkip(readyClass: ReadyClass): boolean {
    const hasGap = this.holdsWithRoom(readyClass).some(({ hold }) => (hold.freeAtMs ?? 0) > this.nowMs());
    if (!hasGap) return false;
    const skips = this.skipsByClass.get(readyClass.classKey) ?? 0;
    this.skipsByClass.set(readyClass.classKey, skips + 1);
    return skips < MAX_BACKFILL_SKIPS;
  }

  private holdsWithRoom(readyClass: ReadyClass): readonly HoldInForce[] {
    const { round, holds } = this;
    const { resources } = readyClass;
    if (holds.length === 0) return NONE;
    return holds.filter((held) => {
      if (resources === undefined && held.job.maxNeighbours === undefined) return false;
      const workerIndex = this.indexOf(held);
      const fits = workerFits(round.workers[workerIndex] as WorkerRecord, readyClass);
      return fits && isFree(round, workerIndex) && round.hasFree(workerIndex, resources ?? {});
    });
  }

  private indexOf({ hold }: HoldInForce): number {
    return this.round.indexById.get(hold.workerId) as number;
  }
}

function classOfOne({ jobId, classKey, spec, readyJob }: Contender): ReadyClass {
  return { ...futureJobClass(spec, jobId), classKey, first: () => readyJob, jobs: () => [readyJob].values() };
}
