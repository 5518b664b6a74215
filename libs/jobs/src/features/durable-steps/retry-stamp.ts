import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { DURABLE_STEPS_LEVEL } from '../../model/records/feature-levels.js';

/**
 * Returns a text that is unique to this log entry, or undefined if the cluster keeps no journals. It includes the time,
 * because a slot number can repeat after a restore. A retry that gives steps new keys appends `@STAMP` to their scope.
 */
export function retryStamp({ featureLevel }: JobsState, { slot, timeMs }: EntryContext): string | undefined {
  return featureLevel >= DURABLE_STEPS_LEVEL ? `${slot}-${timeMs}` : undefined;
}

/** Returns the time of the last retry whose stamp is in the scope, or 0 if there is none. */
export function lastRetryInScope(scope: string): number {
  return Math.max(0, ...Array.from(scope.matchAll(/@\d+-(\d+)/g), ([, timeMs]) => Number(timeMs)));
}
