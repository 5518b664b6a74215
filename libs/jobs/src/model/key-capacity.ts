// All replicas must use the same values for the constants in this file, so a change needs a new feature level.
import type { JobsState } from './jobs-state.js';
import { LASTING_KEYS_LEVEL } from './records/feature-levels.js';
import type { KeyPoolKind } from './records/jobs/idempotency-key.js';

/** Users' keys may take this share of the backlog's budget, or of the voters' memory limit, in addition to the jobs. */
export const USER_KEYS_SHARE = 1 / 8;
/** What a key is charged: about 107 bytes, so that the default budget of 4 GiB allows exactly 5,000,000 keys. */
const KEY_BYTES = (4 * 2 ** 30 * USER_KEYS_SHARE) / 5_000_000;
/** Only the blocks of keys are on the JavaScript heap, and they take less than this fraction of the keys' charge. */
const HEAP_FRACTION = 1 / 16;
/** Half of a default history, so that the history seldom drops the record of a job that still counts as kept. */
const MAX_KEPT_JOBS = 500_000;
/** Expired keys are removed this late, so that many of them share one log entry. */
const REMOVAL_DELAY_MS = 1_000;

/** Returns how many keys a pool may hold. Reserved unique keys and kept jobs reduce the room for users' keys. */
export function keyCapacity(state: JobsState, kind: KeyPoolKind): number {
  if (kind === 'generated') return state.options.maxIdempotencyKeys;
  const reserved = Math.min(state.keyReservations.size, reservationCapacity(state));
  return roomForUsersKeys(state) - reserved - Math.min(state.keptJobs.size, keptJobsCapacity(state));
}

/** Reserved unique keys may take half of the room for users' keys. Idempotency keys get whatever they leave. */
export function reservationCapacity(state: JobsState): number {
  return Math.floor(roomForUsersKeys(state) / 2);
}

/** Returns the last tenth of a pool's room, which the queue with the most keys must leave to the others. */
export function spareRoom(capacity: number): number {
  return Math.ceil(capacity / 10);
}

/**
 * Returns when the leader should advance the time to remove expired reservations, or Infinity. New reservations remove
 * them too, but without this an idle cluster would go on warning of a nearly full pool.
 */
export function reservationsDueMs(state: JobsState): number {
  const { size } = state.keyReservations;
  const isHalfFull = size > 0 && 2 * size > reservationCapacity(state);
  return isHalfFull ? state.keyReservations.firstExpiryMs + REMOVAL_DELAY_MS : Infinity;
}

/** Like {@link reservationsDueMs}, for users' idempotency keys. */
export function userKeysDueMs(state: JobsState): number {
  const { weight, firstExpiryMs } = state.keys.pools.user;
  if (weight === 0 || state.featureLevel < LASTING_KEYS_LEVEL) return Infinity;
  return 2 * weight > keyCapacity(state, 'user') ? firstExpiryMs + REMOVAL_DELAY_MS : Infinity;
}

/** Kept jobs may take a quarter of the room, so their keys leave half of the reservations to unfinished jobs. */
export function keptJobsCapacity(state: JobsState): number {
  return Math.min(MAX_KEPT_JOBS, Math.floor(roomForUsersKeys(state) / 4));
}

function roomForUsersKeys({ options, backlog }: JobsState): number {
  let limitBytes = backlog.budgetBytes;
  for (const { totalBytes, heapBytes } of backlog.memoryLimits) {
    limitBytes = Math.min(limitBytes, totalBytes, heapBytes / HEAP_FRACTION);
  }
  return Math.min(options.maxUserKeys, Math.round((limitBytes * USER_KEYS_SHARE) / KEY_BYTES));
}
