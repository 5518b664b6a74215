import { count, only, optional, text, word } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

const keepRule = record({
  /** How long the job itself is kept. */
  forMs: optional(count),
  /** At the job's end, its queue's kept jobs with the same outcome are cut to this number and this age. */
  maxJobs: optional(count),
  maxAgeMs: optional(count),
});
export type KeepRule = ValueOf<typeof keepRule>;

export const keepPolicy = record({
  succeeded: optional(keepRule),
  failed: optional(keepRule),
  cancelled: optional(keepRule),
  /** Set if the job's removal frees its reserved unique key. A step frees the key of its workflow. */
  freesKey: optional(only(true)),
});
export type KeepPolicy = ValueOf<typeof keepPolicy>;

const keptOutcome = word('succeeded', 'failed', 'cancelled');
export type KeptOutcome = ValueOf<typeof keptOutcome>;

/** Returns the outcome under which a job in this final state is kept. */
export function keptOutcomeOf(state: string): KeptOutcome {
  return state === 'succeeded' || state === 'cancelled' ? state : 'failed';
}

export const keptJob = record({
  /** The slot and the index in the job's id. */
  slot: count,
  index: count,
  /** Set for a workflow step. */
  parent: optional(record({ slot: count, index: count })),
  queue: text,
  outcome: keptOutcome,
  finishedAtMs: count,
  expiresAtMs: count,
  freesKey: optional(only(true)),
});
/** Says that a finished job is still kept (ADR 0099). The job's record is usually in the history. */
export type KeptJob = ValueOf<typeof keptJob>;
