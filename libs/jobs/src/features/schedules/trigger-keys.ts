import { assert } from '@synod/base';
import type { EntryContext } from '../../state-machine/entry-context.js';
import type { JobsState } from '../../state-machine/jobs-state.js';
import { mintJobId, parseJobId } from '../jobs/job-id.js';
import type { JobId } from '../jobs/job.js';

/** Returns the job that an earlier trigger of the schedule submitted with this idempotency key, if there is one. */
export function jobOfTriggerKey(
  state: JobsState,
  entry: EntryContext,
  scheduleId: string,
  idempotencyKey: string | undefined,
): JobId | undefined {
  if (idempotencyKey === undefined) return undefined;
  const known = state.keys.find(storedKey(scheduleId, idempotencyKey), entry.timeMs);
  return known && mintJobId(state.options.groupId, known.slot, known.firstIndex);
}

/** Stores a trigger's idempotency key with the job that the trigger submitted. The key must be new. */
export function rememberTriggerKey(
  state: JobsState,
  entry: EntryContext,
  scheduleId: string,
  idempotencyKey: string,
  jobId: JobId,
): void {
  const id = parseJobId(jobId);
  assert(id !== undefined, 'a triggered job has a valid id');
  state.keys.add({
    key: storedKey(scheduleId, idempotencyKey),
    // A trigger carries no job specs, so there is no hash to compare.
    specsHashA: 0,
    specsHashB: 0,
    slot: id.slot,
    firstIndex: id.index,
    count: 1,
    atMs: entry.timeMs,
    order: state.nextOrder(),
  });
}

/**
 * Gives each schedule its own keys. No user's key contains a line break, so a trigger can't take the key of a
 * submission or of another schedule.
 */
function storedKey(scheduleId: string, idempotencyKey: string): string {
  return `${scheduleId}\n${idempotencyKey}`;
}
