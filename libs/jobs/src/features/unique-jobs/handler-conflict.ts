import type { JobsState } from '../../model/jobs-state.js';
import { HANDLER_CONFLICTS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { isAlias } from '../../model/records/jobs/key-reservation.js';
import type { HandlerConflict } from '../../model/records/jobs/unique-job.js';
import { exclusiveKey, replacesPending, scopedKey } from '../../model/tables/jobs/unique-keys.js';
import { handlerHashOf, originalOf, replacesOriginal } from '../../life-cycle/reserved-keys.js';

/** The handler name that is reported for a finished job, because a key's reservation stores only the name's hash. */
const UNKNOWN_HANDLER = '(unknown)';

/**
 * Finds the first spec of a submission that will be merged with a job of another handler. Call it before the jobs are
 * created, because a replacement leaves no trace of the earlier handler.
 */
export function findHandlerConflict(state: JobsState, specs: readonly JobSpec[]): HandlerConflict | undefined {
  if (state.featureLevel < HANDLER_CONFLICTS_LEVEL) return undefined;
  const earlierSpecs = new Map<string, JobSpec>();
  for (const spec of specs) {
    const uniqueKey = exclusiveKey(spec);
    if (uniqueKey === undefined) continue;
    const key = scopedKey(spec.queue, uniqueKey);
    const original = originalOf(state, spec);
    // The holder of an alias may be a workflow, so only the reservation knows the handler of the step.
    if (original && (original.job === undefined || (original.reservation && isAlias(original.reservation)))) {
      // Without a reservation, the original has only the spec's alias.
      if (original.reservation === undefined || original.reservation.handlerHash === handlerHashOf(spec)) continue;
      return { uniqueKey, handler: handlerOf(spec), pendingHandler: UNKNOWN_HANDLER, replaced: false };
    }
    const pending = earlierSpecs.get(key) ?? original?.job?.spec;
    if (pending === undefined) earlierSpecs.set(key, spec);
    if (pending === undefined || handlerOf(pending) === handlerOf(spec)) continue;
    const replaced = original ? replacesOriginal(spec, original) : replacesPending(spec);
    return { uniqueKey, handler: handlerOf(spec), pendingHandler: handlerOf(pending), replaced };
  }
  return undefined;
}

export function handlerOf({ task }: JobSpec): string {
  return task.kind === 'handler' ? task.handler : '';
}
