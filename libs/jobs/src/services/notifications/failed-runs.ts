import type { EndedRun, FailedRuns } from '../../model/records/cluster/notification.js';

// Decides which failed runs of a schedule a success settles (ADR 0057). The constants affect the replicated state, so
// changing one needs a new feature level.

/** The most failed runs that one incident lists. */
export const MAX_LISTED_RUNS = 50;
/** After this long, a failed run that nobody has repeated no longer keeps the incident of a working schedule open. */
export const GIVEN_UP_AFTER_MS = 7 * 24 * 3_600_000;

export const NO_FAILED_RUNS: FailedRuns = { open: [], passed: [], unlisted: 0 };

/** A run that has succeeded. */
export interface Success extends EndedRun {
  /** True for the first try of a run for the present. Only such a run shows that the schedule works now. */
  readonly isRegular: boolean;
  /** True if the run's nominal time says only when it was triggered, and not which day it is for. */
  readonly isForOtherDay: boolean;
  /** True if the schedule runs only on request, and so may never have a regular run. */
  readonly isOnRequest: boolean;
}

/** Adds a failed run, in place of an earlier failure of the same job. */
export function withFailure(runs: FailedRuns, failure: EndedRun): FailedRuns {
  const isOther = ({ jobId }: EndedRun): boolean => jobId !== failure.jobId;
  const earlier = runs.open.filter(isOther);
  const passed = runs.passed.filter(isOther);
  if (earlier.length + passed.length < MAX_LISTED_RUNS) return { ...runs, open: [...earlier, failure], passed };
  // The runs that the next regular success would pass over are dropped before those that wait for a person.
  const dropped = passed[0] ?? earlier.find(({ isCurrent }) => isCurrent) ?? earlier[0];
  const isKept = (run: EndedRun): boolean => run !== dropped;
  return { open: [...earlier.filter(isKept), failure], passed: passed.filter(isKept), unlisted: runs.unlisted + 1 };
}

/** Removes the runs that a success makes up for, and sets aside those that it passes over. Returns `runs` if none. */
export function withSuccess(runs: FailedRuns, success: Success): FailedRuns {
  const isLeft = (failure: EndedRun): boolean => !makesUpFor(success, failure);
  const left = runs.open.filter(isLeft);
  const open = left.filter((failure) => !passesOver(success, failure));
  const passed = [...runs.passed.filter(isLeft), ...left.filter((failure) => passesOver(success, failure))];
  const isSame = open.length === runs.open.length && passed.length === runs.passed.length;
  return isSame ? runs : { open, passed, unlisted: runs.unlisted };
}

/** Returns the time up to which a success keeps its schedule from being late, or 0. */
export function coveredThroughMs({ isRegular, isForOtherDay, ownValuesHash, nominalMs, endedAtMs }: Success): number {
  if (isForOtherDay || ownValuesHash !== '') return 0;
  return isRegular ? endedAtMs : nominalMs;
}

/**
 * Whether the success did the work of the failed run. On a day with one time, a trigger is for that time. On a day with
 * several, it is for none of them, and only repeats other runs that were for none.
 */
function makesUpFor(success: Success, failure: EndedRun): boolean {
  if (success.jobId === failure.jobId) return true;
  if (success.ownValuesHash !== failure.ownValuesHash || success.date !== failure.date) return false;
  if (success.nominalMs === failure.nominalMs) return true;
  if (success.noTime || failure.noTime) return success.origin === 'trigger' && isForNoTime(failure);
  return success.origin === 'trigger' || failure.origin === 'trigger';
}

/** Whether the success shows that the problem behind the failed run is over, although that run's work stays undone. */
function passesOver(success: Success, failure: EndedRun): boolean {
  const isGivenUp = success.endedAtMs - failure.endedAtMs >= GIVEN_UP_AFTER_MS;
  if (isGivenUp && (success.isRegular || success.isOnRequest)) return true;
  if (success.noTime && !isForNoTime(failure)) return false;
  const isLater = success.nominalMs >= failure.nominalMs;
  return success.isRegular && failure.isCurrent && isLater && success.ownValuesHash === failure.ownValuesHash;
}

/** A trigger lacks the mark `noTime` if it is older than the times of its day. */
function isForNoTime({ noTime, origin }: EndedRun): boolean {
  return noTime === true || origin === 'trigger';
}
