import type { JobId, PlacementOptions } from '@synod/jobs';
import type { PlanRound } from '../plan-round.js';

/** The fields of a job that a placement strategy can use. */
export interface PlacedJob {
  readonly jobId: JobId;
  readonly revision: number;
  readonly queue: string;
  readonly placementKey: string;
}

/**
 * Implements one placement policy for jobs with the same worker requirements. An instance is reused across planner
 * runs, so that a policy such as round-robin continues where it stopped. The instance may be discarded at any time, and
 * always is when the leader changes.
 */
export interface PlacementStrategy {
  /**
   * Called at the start of each planner run. `fitting` lists, in ascending order, the indexes of the active workers
   * that meet the jobs' requirements. Some of those workers may be full.
   */
  begin(round: PlanRound, fitting: readonly number[]): void;
  /**
   * Chooses a worker for the job and returns the worker's index. Returns undefined if no suitable worker has room. The
   * caller then adds the job to the chosen worker's load. Other strategies may also raise workers' loads between two
   * calls, but no load falls during one planner run.
   */
  choose(job: PlacedJob): number | undefined;
}

/** Creates a policy's strategy from the job's placement options. */
export type StrategyFactory = (options: PlacementOptions) => PlacementStrategy;
