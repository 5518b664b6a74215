import type { ParentEntry, Parents } from '../../model/tables/jobs/parents.js';
import { isStopping } from '../../model/records/jobs/phase.js';

/**
 * Counts the child jobs that keep a workflow or array from succeeding: those that failed or were cancelled, except for
 * those that `allowFailure` permits. Call it after all child jobs have ended.
 */
export function countFatalFailures(parents: Parents, parent: ParentEntry): number {
  const { parts } = parent;
  const { unsuccessful } = parts.states;
  if (unsuccessful === 0) return 0;
  if (parts.steps.length === 0) return allowsFailedItems(parents, parent, unsuccessful) ? 0 : unsuccessful;
  const allowed = parts.stepsWithAllowedFailures().filter((index) => parts.states.get(index) !== 'succeeded');
  return unsuccessful - allowed.length;
}

/** Items that a stop has cut short are never allowed to fail, and neither are `maxFailed` items or more. */
function allowsFailedItems(parents: Parents, array: ParentEntry, unsuccessful: number): boolean {
  const { part, spec } = array;
  if (part === undefined || !parents.of(part).parts.steps[part.index]?.allowFailure) return false;
  if (isStopping(array) || parents.willCancel(array)) return false;
  return unsuccessful < (spec.array?.maxFailed || Infinity);
}
