import { reservedFor } from '../../life-cycle/reserved-keys.js';
import { refused } from '../../model/commands/replies.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobTerms } from '../../model/storage/job-entry.js';
import { scopedKey } from '../../model/tables/jobs/unique-keys.js';
import { reservationCapacity } from '../../model/key-capacity.js';

/** Makes room for the keys that these specs would reserve, by removing expired reservations, or returns a refusal. */
export function makeRoomForReservations(state: JobsState, specs: readonly JobTerms[]): StoredReply | undefined {
  let newKeys: Set<string> | undefined;
  for (const spec of specs) {
    if (spec.uniqueForMs === undefined || reservedFor(state, spec) !== undefined) continue;
    newKeys ??= new Set();
    newKeys.add(scopedKey(spec.queue, spec.uniqueKey ?? ''));
  }
  if (newKeys === undefined) return undefined;
  const { keyReservations, timeMs, options } = state;
  const limit = reservationCapacity(state);
  const excess = keyReservations.size + newKeys.size - limit;
  // The limit may have fallen by millions, and one command must not remove them all.
  keyReservations.forgetExpired(timeMs, Math.min(excess, newKeys.size + options.maxJobsPerSlice));
  return keyReservations.size + newKeys.size > limit ? refused({ code: 'uniqueKeysFull', limit }) : undefined;
}
