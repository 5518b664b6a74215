import { count, only, orUndefined, text } from '../../../record-declarations/cells.js';
import { list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';

export const workerHold = record({
  workerId: text,
  /** The ready job for which the worker is held. */
  jobId: text,
  sinceMs: count,
  /**
   * How many attempts that were assigned by `sinceMs` are still in the job's way. The hold makes progress when
   * this number falls.
   */
  occupants: count,
  /** How long the hold may go without progress. */
  stallTimeoutMs: count,
  /** When the hold moves or ends, unless it makes progress first. */
  stallsAtMs: count,
  /** When the timeouts of the worker's attempts will have made room for the job. Undefined if they never will. */
  freeAtMs: orUndefined(count),
});
/** Keeps smaller jobs off a worker until it has room for a large job or a suspect. See ADR 0036. Available since feature level 11. */
export type WorkerHold = ValueOf<typeof workerHold>;

export const setWorkerHoldsCommand = record({ type: only('setWorkerHolds'), holds: list(workerHold) });
/** Replaces all worker holds. Only the leader proposes it. */
export type SetWorkerHolds = ValueOf<typeof setWorkerHoldsCommand>;
