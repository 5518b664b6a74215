import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { Limiter } from '../../model/tables/queues/limiter.js';
import { reindex } from './reindex.js';

/**
 * The most jobs that a change of one key offers or withdraws at once, in slices. Moving a job decodes nothing, so it is
 * much cheaper than visiting it in a sweep. Changing this figure needs a new feature level.
 */
const MOVED_SLICES_PER_KEY = 32;

/**
 * Applies a change in a key's room to its ready jobs, in all queues of the limiter. Returns how many of those jobs the
 * planner is now offered.
 *
 * A queue's own `maxRunningPerKey` bounds this work. A named limit needs no such setting, and so may offer a key's whole
 * backlog. If there are too many jobs to move in one command, their queue is re-indexed in slices instead.
 */
export function settleKey(state: JobsState, entry: EntryContext, limiter: Limiter, key: string): number {
  let movesLeft = MOVED_SLICES_PER_KEY * state.options.maxJobsPerSlice;
  let offered = 0;
  for (const queue of limiter.members) {
    const moves = queue.limits.length === 0 ? 0 : (queue.keys?.movesToSettle(key) ?? 0);
    if (moves > movesLeft) {
      reindex(state, entry, queue);
    } else {
      movesLeft -= moves;
      offered += queue.keys?.settle(key) ?? 0;
    }
  }
  return offered;
}
