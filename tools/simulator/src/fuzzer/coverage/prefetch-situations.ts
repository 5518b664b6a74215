import type { JobRecord } from '@synod/jobs';
import type { JobChange } from '../../checkers/observed-entry.js';
import { isPrefetched } from '../drawing/situation.js';

/** What must become of prefetched workflow steps in a campaign. `after` is such a step at the end of a log entry. */
const SITUATIONS: Readonly<Record<string, (after: JobRecord) => boolean>> = {
  prefetchedStepStarted: ({ attempts }) => attempts[0]?.startedAtMs !== undefined,
  prefetchedStepGivenBack: ({ state, attempts }) => state === 'ready' && attempts.length === 0,
  prefetchedStepCancelled: ({ state, attempts }) => state === 'cancelled' && attempts.length === 0,
  prefetchedStepLost: ({ attempts }) => attempts[0]?.end?.outcome === 'lost',
};

export const PREFETCH_SITUATIONS: readonly string[] = Object.keys(SITUATIONS);

/** Returns the names of the situations that a change of a job has reached. */
export function prefetchSituationsOf({ before, after }: JobChange): readonly string[] {
  if (before?.part?.step === undefined || !isPrefetched(before)) return [];
  return PREFETCH_SITUATIONS.filter((name) => SITUATIONS[name]?.(after));
}
