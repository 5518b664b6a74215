import { reservedFor } from '../../life-cycle/reserved-keys.js';
import { refused } from '../../model/commands/replies.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import { RESERVATION_SHARES_LEVEL } from '../../model/records/feature-levels.js';
import type { JobTerms } from '../../model/storage/job-entry.js';
import { scopedKey } from '../../model/tables/jobs/unique-keys.js';
import { reservationCapacity, spareRoom } from '../../model/key-capacity.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import { aliasedSpecsOf } from '../../model/records/workflows/step-graph.js';

/** Makes room for the keys that these specs would reserve, by removing expired reservations, or returns a refusal. */
export function makeRoomForReservations(state: JobsState, specs: readonly JobTerms[]): StoredReply | undefined {
  let queuesByNewKey: Map<string, string> | undefined;
  for (const spec of specs) {
    if (spec.uniqueForMs === undefined || reservedFor(state, spec) !== undefined) continue;
    queuesByNewKey ??= new Map();
    queuesByNewKey.set(scopedKey(spec.queue, spec.uniqueKey ?? ''), spec.queue);
  }
  if (queuesByNewKey === undefined) return undefined;
  const { keyReservations, timeMs, options } = state;
  const adding = queuesByNewKey.size;
  const limit = reservationCapacity(state);
  const spare = state.featureLevel >= RESERVATION_SHARES_LEVEL ? spareRoom(limit) : 0;
  const excess = keyReservations.size + adding - (limit - spare);
  // The limit may have fallen by millions, and one command must not remove them all.
  keyReservations.forgetExpired(timeMs, Math.min(excess, adding + options.maxJobsPerSlice));
  const left = limit - keyReservations.size - adding;
  if (left < 0) return refused({ code: 'uniqueKeysFull', limit });
  const queue = left < spare ? findLargestUser(state, queuesByNewKey.values(), spare) : undefined;
  return queue === undefined ? undefined : refused({ code: 'uniqueKeysFull', limit, queue });
}

/** Returns what a spec's aliases need room for, as if each were a reserved unique key. */
export function aliasesAsKeys(spec: JobSpec): readonly JobTerms[] {
  return aliasedSpecsOf(spec).map((it) => ({
    ...it,
    uniqueKey: it.alias as string,
    onDuplicate: 'drop',
    uniqueForMs: 0,
  }));
}

/**
 * Returns the first of these queues that would have more than `spare` keys, and no fewer than any queue has now. Each
 * queue is listed once for each of its new keys.
 */
function findLargestUser({ keyReservations }: JobsState, queues: Iterable<string>, spare: number): string | undefined {
  const held = keyReservations.queues;
  const counts = new Map<string, number>();
  for (const queue of queues) {
    const name = held.nameFor(queue);
    const count = (counts.get(name) ?? held.weightOf(name)) + 1;
    if (held.exceedsShare(count, spare)) return queue;
    counts.set(name, count);
  }
  return undefined;
}
