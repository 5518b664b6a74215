import type { EntryContext } from '../../model/entry-context.js';
import type { JobsState } from '../../model/jobs-state.js';
import { dropObject, dropUpload } from './drop-objects.js';

/** Drops one slice of the abandoned uploads, and one of the unused values whose retention is over. */
export function expireValues(state: JobsState, entry: EntryContext): void {
  const limit = state.options.maxJobsPerSlice;
  if (state.runValues.hasOutdated) state.runValues.releaseOutdated(limit);
  const store = state.valueStore.record;
  if (store === undefined) return;
  // An earlier command of this log entry may have named a value that is due.
  state.countValueUses();
  const timeMs = state.valueTimeMs;
  if (state.valueUploads.nextDueMs <= timeMs) {
    const abandoned = state.valueUploads.all().filter(({ expiresAtMs }) => expiresAtMs <= timeMs);
    for (const upload of abandoned.slice(0, limit)) dropUpload(state, entry, upload);
  }
  for (let dropped = 0; dropped < limit; dropped += 1) {
    const object = state.values.removeExpired(timeMs, store.keepForMs);
    if (object === undefined) return;
    dropObject(state, entry, object);
  }
}
