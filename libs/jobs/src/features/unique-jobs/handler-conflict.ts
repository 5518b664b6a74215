import type { JobsState } from '../../model/jobs-state.js';
import { HANDLER_CONFLICTS_LEVEL } from '../../model/records/feature-levels.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import type { HandlerConflict } from '../../model/records/jobs/unique-job.js';
import { scopedKey } from '../../model/tables/jobs/unique-keys.js';

/**
 * Finds the first spec of a submission that will be merged with a job of another handler. Call it before the jobs are
 * created, because a replacement leaves no trace of the earlier handler.
 */
export function findHandlerConflict(state: JobsState, specs: readonly JobSpec[]): HandlerConflict | undefined {
  if (state.featureLevel < HANDLER_CONFLICTS_LEVEL) return undefined;
  const earlierSpecs = new Map<string, JobSpec>();
  for (const spec of specs) {
    const { uniqueKey } = spec;
    if (uniqueKey === undefined) continue;
    const key = scopedKey(spec.queue, uniqueKey);
    const pending = earlierSpecs.get(key) ?? state.jobs.unique.mergeTarget(spec)?.spec;
    if (pending === undefined) earlierSpecs.set(key, spec);
    if (pending === undefined || handlerOf(pending) === handlerOf(spec)) continue;
    const replaced = spec.onDuplicate === 'replace';
    return { uniqueKey, handler: handlerOf(spec), pendingHandler: handlerOf(pending), replaced };
  }
  return undefined;
}

export function handlerOf({ task }: JobSpec): string {
  return task.kind === 'handler' ? task.handler : '';
}
