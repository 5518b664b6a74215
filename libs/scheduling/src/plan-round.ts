import type { Ring } from '@synod/hashing';
import type { Resources, WorkerRecord } from '@synod/jobs';

/**
 * The loads and weights of all workers during one plan. Each array is indexed by position in the sorted worker list.
 */
export interface WorkerLoads {
  /** Each worker's active attempts plus the assignments proposed for it. Loads only increase within a plan. */
  readonly loads: Int32Array;
  readonly capacities: Int32Array;
  /** Each worker's capacity multiplied by its measured speed. */
  readonly weights: Float64Array;
  /**
   * 1 if the worker is slow and has no recent speed measurement, otherwise 0. While idle, such a worker is treated as
   * having full speed, so that it gets a job and is measured again.
   */
  readonly trials: Uint8Array;
  /**
   * The index of the worker that wins ties. The following workers come next, wrapping around at the end of the list.
   */
  readonly tieBreakIndex: number;
}

/** The state of the workers during one plan. */
export interface PlanRound extends WorkerLoads {
  readonly roundNumber: number;
  /** All workers, sorted by id. Worker indexes throughout the planner refer to this list. */
  readonly workers: readonly WorkerRecord[];
  readonly workersRevision: number;
  readonly indexById: ReadonlyMap<string, number>;
  /** Whether the planner's caller considers the worker eligible for new work. The answer is cached for the plan. */
  readonly accepts: (workerIndex: number) => boolean;
  /**
   * Whether the worker has the `wanted` resources left after its active attempts and proposed assignments. Once false,
   * the answer stays false for the rest of the plan.
   */
  readonly hasFree: (workerIndex: number, wanted: Resources) => boolean;
  /** Returns the hash ring of all online workers. */
  readonly ring: () => Ring;
  /** Returns one queue's active attempts plus proposed assignments, by worker index. */
  readonly queueLoads: (queue: string) => Int32Array;
}

export function hasRoom(round: WorkerLoads, workerIndex: number): boolean {
  return (round.loads[workerIndex] as number) < (round.capacities[workerIndex] as number);
}

/** Whether the worker has room and is eligible. The caller has already checked that the worker fits the job. */
export function isFree(round: PlanRound, workerIndex: number): boolean {
  return hasRoom(round, workerIndex) && round.accepts(workerIndex);
}

/**
 * The fraction of the worker's capacity that would be in use with one more job. A slow worker counts as having less
 * capacity. Results can be compared exactly, because equal fractions of small integers give identical floating-point
 * values.
 */
export function relativeLoad({ loads, capacities, weights, trials }: WorkerLoads, workerIndex: number): number {
  const load = loads[workerIndex] as number;
  if (load === 0 && trials[workerIndex] === 1) return 1 / (capacities[workerIndex] as number);
  return (load + 1) / (weights[workerIndex] as number);
}

/** The worker's rank for breaking ties: its distance from `tieBreakIndex`, wrapping around at the end of the list. */
export function turnOf({ loads, tieBreakIndex }: WorkerLoads, workerIndex: number): number {
  return workerIndex >= tieBreakIndex ? workerIndex - tieBreakIndex : workerIndex - tieBreakIndex + loads.length;
}
