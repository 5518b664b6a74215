import { count, optional, text, word } from '../../record-declarations/cells.js';
import { list, record } from '../../record-declarations/records.js';
import type { ValueOf } from '../../record-declarations/shape.js';

/** All of them, in the order of the documentation. */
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
/** How a worker is chosen among those that can run a job and have room. See docs/PLACEMENT.md. */
export type PlacementPolicy = ValueOf<typeof placementPolicy>;

export const placementOptions = record({
  /** `powerOfChoices`: workers that are drawn, 2 to 16; default 2. */
  choices: optional(count),
  /** `boundedHash`: the most that a worker may be loaded, in percent of the mean by capacity, 101 to 1,000; default 125. */
  loadFactorPercent: optional(count),
  /** `spread`: the label of workers over whose values jobs are spread first; default: over workers alone. */
  spreadLabel: optional(text),
});
/** What a policy goes by; each belongs to one policy and is absent for its default. */
export type PlacementOptions = ValueOf<typeof placementOptions>;

export const placement = record({ policy: placementPolicy, options: optional(placementOptions) });
export type Placement = ValueOf<typeof placement>;

/** What a job says of its placement. */
export interface PlacementWish {
  readonly placement: PlacementPolicy;
  readonly placementOptions?: PlacementOptions;
  readonly ownPlacement?: true;
}

/** What counts: the job's own word, else its queue's, else `leastLoaded`. */
export function placementOf(job: PlacementWish, queueDefault?: Placement): Placement {
  const { placement: policy, placementOptions: options } = job;
  if (queueDefault !== undefined && policy === 'leastLoaded' && job.ownPlacement !== true) return queueDefault;
  return options === undefined ? { policy } : { policy, options };
}

export const workerChoice = record({
  policy: placementPolicy,
  /** Workers that fitted and had room. */
  candidates: count,
  /** The chosen one, then the least loaded others; each with the part of it that would be in use with the job. */
  scores: list(record({ workerId: text, loadPercent: count })),
});
/** What the planner saw when it placed a job with resources or constraints. It is for people, and decides nothing. */
export type WorkerChoice = ValueOf<typeof workerChoice>;
