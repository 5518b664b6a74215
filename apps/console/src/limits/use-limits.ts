import type { LimitList } from '../api/types.js';
import { useLive, type Live } from '../live/use-live.js';

/** Loads the named limits that the user may see. A token sees only the limits whose queues it all covers. */
export function useLimits(isNeeded = true): Live<LimitList> {
  return useLive(isNeeded ? '/v1/limits' : undefined, ['queues', 'jobs'], { idleMs: 10_000 });
}
