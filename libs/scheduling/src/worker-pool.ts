import { assert } from '@synod/base';
import type { Placement, WorkerChoice, WorkerNeeds } from '@synod/jobs';
import { isSchedulable, workerFits } from '@synod/jobs';
import { isFree, relativeLoad } from './plan-round.js';
import type { Chooser, PlacedJob, PlanRound } from './plan-round.js';
import { createStrategy, strategyKey } from './policies/strategies.js';
import type { PlacementStrategy } from './policies/strategy.js';

interface KeptStrategy {
  readonly strategy: PlacementStrategy;
  roundNumber: number;
}

/**
 * The most placement strategies that one worker pool caches. When the cache is full, the strategies that the current
 * planning pass has not used are dropped.
 */
const MAX_STRATEGIES = 64;
/** How many runner-up workers have their scores recorded, besides the chosen worker. */
const OTHERS_SCORED = 3;

/**
 * The workers that meet one set of job requirements, and the placement strategies that choose among those workers. The
 * list of workers is cached. It is rebuilt when a worker joins, leaves, changes its description, or starts or stops
 * accepting jobs. Each time the leader plans assignments, a strategy is set up only when a job first needs it.
 */
export class WorkerPool {
  private workersRevision = -1;
  /**
   * The indexes, in ascending order, of the workers that are online, accept new jobs, and meet this pool's job
   * requirements.
   */
  private fitting: readonly number[] = [];
  private readonly strategies = new Map<string, KeptStrategy>();
  private roundNumber = -1;

  constructor(
    private readonly needs: WorkerNeeds,
    /** The ids of workers to exclude even though they meet the job requirements. */
    private readonly without: ReadonlySet<string> = new Set(),
  ) {}

  get lastUsedRound(): number {
    return this.roundNumber;
  }

  enter(round: PlanRound): void {
    if (this.roundNumber === round.roundNumber) return;
    this.roundNumber = round.roundNumber;
    if (this.workersRevision === round.workersRevision) return;
    this.workersRevision = round.workersRevision;
    const fitting: number[] = [];
    for (const [workerIndex, worker] of round.workers.entries()) {
      const isOpen = isSchedulable(worker) && !this.without.has(worker.workerId);
      if (isOpen && workerFits(worker, this.needs)) fitting.push(workerIndex);
    }
    this.fitting = fitting;
  }

  /** Returns the index of the worker that the policy chooses, or undefined if no worker has room. */
  choose(round: PlanRound, placement: Placement, job: PlacedJob): number | undefined {
    const workerIndex = this.chooserOf(round, placement)(job);
    assert(
      workerIndex === undefined || isFree(round, workerIndex),
      'a policy chooses a worker that has room',
      () => placement.policy,
    );
    return workerIndex;
  }

  /**
   * Computes scores for the chosen worker and for the least loaded other workers, to explain the choice to users. Call
   * this before the job is added to the chosen worker's load.
   */
  scores(round: PlanRound, chosen: number): Omit<WorkerChoice, 'policy'> {
    const narrowed = this.narrowed(round);
    const others = this.fitting.filter((workerIndex) => workerIndex !== chosen && isFree(narrowed, workerIndex));
    others.sort((left, right) => relativeLoad(round, left) - relativeLoad(round, right));
    const scores = [chosen, ...others.slice(0, OTHERS_SCORED)].map((workerIndex) => ({
      workerId: round.workers[workerIndex]?.workerId ?? '',
      loadPercent: Math.round(100 * relativeLoad(round, workerIndex)),
    }));
    return { candidates: others.length + 1, scores };
  }

  /**
   * Returns a view of the planning state in which workers without enough free resources are ineligible. Placement
   * policies therefore don't have to check resources themselves.
   */
  private narrowed(round: PlanRound): PlanRound {
    const { resources } = this.needs;
    if (resources === undefined) return round;
    return { ...round, accepts: (workerIndex) => round.accepts(workerIndex) && round.hasFree(workerIndex, resources) };
  }

  private chooserOf(round: PlanRound, placement: Placement): Chooser {
    const key = strategyKey(placement);
    let kept = this.strategies.get(key);
    if (kept === undefined) {
      this.dropUnused();
      kept = { strategy: createStrategy(placement), roundNumber: -1 };
      this.strategies.set(key, kept);
    }
    let chooser = round.choosers.get(kept);
    if (chooser === undefined) {
      kept.roundNumber = round.roundNumber;
      chooser = kept.strategy(this.narrowed(round), this.fitting);
      round.choosers.set(kept, chooser);
    }
    return chooser;
  }

  /**
   * Keeps the cache of placement strategies small by dropping unused ones. Each combination of placement options gets
   * its own strategy, so the cache could otherwise grow forever.
   */
  private dropUnused(): void {
    if (this.strategies.size < MAX_STRATEGIES) return;
    for (const [key, { roundNumber }] of this.strategies) {
      if (roundNumber !== this.roundNumber) this.strategies.delete(key);
    }
  }
}
