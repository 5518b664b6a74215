import type { PlacementOptions } from '@synod/jobs';
import type { Chooser, PlanRound } from '../plan-round.js';

/**
 * Implements one placement policy for jobs with the same worker requirements. It is called once in each planner run that
 * needs it. `fitting` lists, in ascending order, the indexes of the active workers that meet the jobs' requirements.
 * Some of those workers may be full.
 *
 * A strategy is reused across planner runs, so that a policy such as round-robin continues where it stopped. It may be
 * discarded at any time, and always is when the leader changes. Only the chooser may hold on to `round`, which has
 * data for every worker: there can be thousands of strategies, each last used in a different run.
 */
export type PlacementStrategy = (round: PlanRound, fitting: readonly number[]) => Chooser;

/** Creates a policy's strategy from the job's placement options. */
export type StrategyFactory = (options: PlacementOptions) => PlacementStrategy;
