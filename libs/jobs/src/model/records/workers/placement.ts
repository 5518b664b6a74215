import { count, optional, text, word } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

/** All placement policies, in the order of the documentation. */
export const PLACEMENT_POLICIES = [
  'leastLoaded',
  'consistentHash',
  'random',
  'roundRobin',
  'weightedRoundRobin',
  'powerOfChoices',
  'boundedHash',
  'binPack',
  'spread',
] as const;

export const placementPolicy = word(...PLACEMENT_POLICIES);
/** How a worker is chosen among those that can run a job and have room. See docs/using/placement.md. */
export type PlacementPolicy = ValueOf<typeof placementPolicy>;

export const placementOptions = record({
  /**
   * For the `powerOfChoices` policy: how many workers are picked at random and compared for each job. From 2 to 16,
   * default 2.
   */
  choices: optional(count),
  /**
   * For the `boundedHash` policy: the most load that one worker may get, in percent of its fair share. A worker's fair
   * share of the total load is proportional to its capacity. From 101 to 1,000, default 125.
   */
  loadFactorPercent: optional(count),
  /**
   * For the `spread` policy: the name of a worker label, such as `zone`. Jobs are spread evenly over the label's values
   * first, and then over the workers. Without it, jobs are simply spread over the workers.
   */
  spreadLabel: optional(text),
});
/** Parameters of the placement policies. Each belongs to one policy, and is absent when its default applies. */
export type PlacementOptions = ValueOf<typeof placementOptions>;

export const placement = record({ policy: placementPolicy, options: optional(placementOptions) });
export type Placement = ValueOf<typeof placement>;

/** The placement fields of a job spec. */
export interface PlacementRequest {
  readonly placement: PlacementPolicy;
  readonly placementOptions?: PlacementOptions;
  readonly ownPlacement?: true;
}

/**
 * Returns the placement policy and options that choose a worker for the job. The job's own setting comes first, then
 * its queue's default, then the `leastLoaded` policy.
 */
export function placementOf(job: PlacementRequest, queueDefault?: Placement): Placement {
  const { placement: policy, placementOptions: options } = job;
  if (queueDefault !== undefined && policy === 'leastLoaded' && job.ownPlacement !== true) return queueDefault;
  return options === undefined ? { policy } : { policy, options };
}

export const workerChoice = record({
  policy: placementPolicy,
  /** The number of workers that matched the job and had room. */
  candidates: count,
  /**
   * The load, in percent, that each worker would have with this job added. The chosen worker comes first, followed by
   * the least loaded of the other candidates.
   */
  scores: list(record({ workerId: text, loadPercent: count })),
});
/**
 * A record of why the planner chose a worker, kept for jobs that request resources or have constraints. It is only
 * shown to users, and affects no decision.
 */
export type WorkerChoice = ValueOf<typeof workerChoice>;
