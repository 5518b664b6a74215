import type { Ring } from '@synod/hashing';
import type { JobId, ReadyJob, Resources, WorkerRecord } from '@synod/jobs';

/**
 * The workers' loads and capacities during one run of the planner. Each array has one element per worker, in order of
 * worker id.
 */
export interface WorkerLoads {
  /**
   * For each worker: its active attempts, plus its new assignments that are not committed yet. These numbers never
   * decrease during a run of the planner.
   */
  readonly loads: Int32Array;
  readonly capacities: Int32Array;
  /** Each worker's capacity multiplied by its measured speed. */
  readonly weights: Float64Array;
  /**
   * For each worker: 1 if its speed should be measured again, otherwise 0. This applies to a worker that was last
   * measured as slow some time ago. While such a worker is idle, the planner assumes that it has full speed, so that it
   * gets a job from which to measure.
   */
  readonly trials: Uint8Array;
  /**
   * Breaks ties between equally good workers: the first one at or after this index wins, wrapping around to index 0.
   */
  readonly tieBreakIndex: number;
}

/** The fields of a job that a placement strategy can use. */
export interface PlacedJob {
  readonly jobId: JobId;
  readonly revision: number;
  readonly queue: string;
  readonly placementKey: string;
  readonly scheduledBy: ReadyJob['scheduledBy'];
}

/**
 * Chooses a worker for the job and returns the worker's index. Returns undefined if no suitable worker has room. The
 * caller then adds the job to the chosen worker's load. Other choosers may also raise workers' loads between two calls,
 * but no load falls during one planner run.
 */
export type Chooser = (job: PlacedJob) => number | undefined;

/** The state of the workers during one run of the planner. */
export interface PlanRound extends WorkerLoads {
  readonly roundNumber: number;
  /** All workers, sorted by id. Worker indexes throughout the planner refer to this list. */
  readonly workers: readonly WorkerRecord[];
  readonly workersRevision: number;
  readonly indexById: ReadonlyMap<string, number>;
  /**
   * Whether the worker may be given new jobs, as decided by the planner's caller. Cached for this run of the planner.
   */
  readonly accepts: (workerIndex: number) => boolean;
  /**
   * True if the worker has the `wanted` resources free. Resources count as taken by active attempts, and by planned
   * assignments that are not committed to the log yet. Once false, the answer stays false for this run of the planner.
   */
  readonly hasFree: (workerIndex: number, wanted: Resources) => boolean;
  /** Returns the hash ring of all online workers. */
  readonly ring: () => Ring;
  /**
   * Returns how many of the queue's jobs each worker has. This counts the worker's active attempts, plus the
   * assignments that were planned for it but are not committed to the log yet.
   */
  readonly queueLoads: (queue: string) => Int32Array;
  /** The choosers that this run has needed so far, by their cached strategies. They are freed with the run. */
  readonly choosers: Map<object, Chooser>;
}

export function hasRoom(round: WorkerLoads, workerIndex: number): boolean {
  return (round.loads[workerIndex] as number) < (round.capacities[workerIndex] as number);
}

/** Whether the worker has spare capacity and may be given new jobs. It doesn't check a job's own requirements. */
export function isFree(round: PlanRound, workerIndex: number): boolean {
  return hasRoom(round, workerIndex) && round.accepts(workerIndex);
}

/**
 * The fraction of the worker's capacity that would be in use with one more job. A slow worker counts as having less
 * capacity. It is safe to compare results with `===`, because equal fractions such as 1/3 and 2/6 give the same float.
 */
export function relativeLoad({ loads, capacities, weights, trials }: WorkerLoads, workerIndex: number): number {
  const load = loads[workerIndex] as number;
  if (load === 0 && trials[workerIndex] === 1) return 1 / (capacities[workerIndex] as number);
  return (load + 1) / (weights[workerIndex] as number);
}

/**
 * Returns a worker's rank among equally good workers, where the lowest rank wins. The worker at `tieBreakIndex` has
 * rank 0, the next has rank 1, and so on, wrapping around at the end of the list.
 */
export function turnOf({ loads, tieBreakIndex }: WorkerLoads, workerIndex: number): number {
  return workerIndex >= tieBreakIndex ? workerIndex - tieBreakIndex : workerIndex - tieBreakIndex + loads.length;
}
