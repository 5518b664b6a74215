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
 * Implements one placement policy for jobs with the same worker requirements. An instance lives across plans, so that
 * policies such as round-robin continue where they stopped. Its state may be discarded at any time, and always is when
 * the leader changes.
 */
export interface PlacementStrategy {
  /**
   * Called at the start of a plan. `fitting` holds the ascending indexes of the active workers that fit the jobs. Some
   * may be full.
   */
  begin(round: PlanRound, fitting: readonly number[]): void;
  /**
   * Returns the index of a worker that fits, has room and is eligible, or undefined if there is none. The caller then
   * raises that worker's load. Other strategies may raise loads between calls, but loads never fall within a plan.
   */
  choose(job: PlacedJob): number | undefined;
}

/** Creates a policy's strategy from the job's placement options. */
export type StrategyFactory = (options: PlacementOptions) => PlacementStrategy;
