import { isSchedulable, mayShareWorker, workerFits } from '@synod/jobs';
import type { IsolationView, ProposedAssignment, ReadyClass, WorkerRecord } from '@synod/jobs';
import { isFree } from './plan-round.js';
import type { PlanRound } from './plan-round.js';
import type { Reservations } from './reservations.js';

/**
 * How many suspects without a worker the planner passes over in one round. Beyond that, the later jobs of a class wait
 * for its suspects, so that the cost of a plan doesn't depend on the backlog.
 */
const MAX_SUSPECT_SKIPS = 1_000;

/** Keeps suspects apart from other jobs during one run of the planner. */
export class IsolationRound {
  /** The ids of the workers that are closed to ordinary jobs. */
  readonly isolatedWorkers: string[];
  /** The limits on neighbours of each worker's suspects, including those whose assignment is only proposed. */
  private readonly suspectsByWorker: Map<string, number[]>;
  /** The classes and limits for which no worker is left. Workers only fill up during a round. */
  private readonly exhausted = new Set<string>();
  private skips = 0;

  constructor(
    private readonly round: PlanRound,
    view: IsolationView | undefined,
    private readonly reservations: Reservations,
  ) {
    this.suspectsByWorker = view?.suspectsByWorker() ?? new Map<string, number[]>();
    this.isolatedWorkers = [...this.suspectsByWorker.keys()].sort();
    for (const { workerId, maxNeighbours } of reservations.suspects.values()) this.add(workerId, maxNeighbours);
  }

  runsSuspects(workerId: string): boolean {
    return this.suspectsByWorker.has(workerId);
  }

  /**
   * Proposes a worker for a suspect. `propose` applies the job's policy to all workers but the given ones. A suspect joins
   * other suspects if it can, because each idle worker that it takes is closed to all ordinary jobs.
   */
  place(
    readyClass: ReadyClass,
    maxNeighbours: number,
    propose: (excluded: readonly string[]) => ProposedAssignment | undefined,
  ): ProposedAssignment | undefined {
    const key = `${maxNeighbours} ${readyClass.classKey}`;
    if (this.exhausted.has(key)) return undefined;
    const workerIds = this.round.workers.map(({ workerId }) => workerId);
    const proposeAmong = (allowed: readonly string[]): ProposedAssignment | undefined => {
      const allowedIds = new Set(allowed);
      return allowed.length === 0 ? undefined : propose(workerIds.filter((workerId) => !allowedIds.has(workerId)));
    };
    const open = workerIds.filter((_, workerIndex) => this.admits(workerIndex, readyClass, maxNeighbours));
    if (open.length === 0) this.exhausted.add(key);
    const proposed = proposeAmong(open.filter((workerId) => this.runsSuspects(workerId))) ?? proposeAmong(open);
    if (proposed !== undefined) this.reserve(proposed, maxNeighbours);
    return proposed;
  }

  /** Call this when a suspect has found no worker. Returns true if the next job of its class is worth a try. */
  trySkip(): boolean {
    this.skips += 1;
    return this.skips <= MAX_SUSPECT_SKIPS;
  }

  private reserve({ jobId, workerId }: ProposedAssignment, maxNeighbours: number): void {
    const { workers, indexById } = this.round;
    if (workers[indexById.get(workerId) as number]?.launcher !== undefined) return;
    this.reservations.suspects.set(jobId, { workerId, maxNeighbours });
    this.add(workerId, maxNeighbours);
  }

  private add(workerId: string, maxNeighbours: number): void {
    if (!this.runsSuspects(workerId)) this.isolatedWorkers.push(workerId);
    this.suspectsByWorker.set(workerId, [...(this.suspectsByWorker.get(workerId) ?? []), maxNeighbours]);
  }

  private admits(workerIndex: number, readyClass: ReadyClass, maxNeighbours: number): boolean {
    const { round } = this;
    const worker = round.workers[workerIndex] as WorkerRecord;
    if (!isSchedulable(worker) || !isFree(round, workerIndex) || !workerFits(worker, readyClass)) return false;
    if (readyClass.resources !== undefined && !round.hasFree(workerIndex, readyClass.resources)) return false;
    const suspects = this.suspectsByWorker.get(worker.workerId) ?? [];
    return worker.launcher !== undefined || mayShareWorker(maxNeighbours, round.loads[workerIndex] as number, suspects);
  }
}
