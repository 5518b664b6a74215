// All replicas must use the same values for the constants in this file, so a change needs a new feature level.
import type { JobsState } from '../../model/jobs-state.js';
import { KEY_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import { keyDropsId } from '../../model/records/jobs/idempotency-key.js';
import type { DroppedKey, KeyDrops, KeyKind } from '../../model/records/jobs/idempotency-key.js';
import { noteKeyLost } from '../../services/notifications/alerts.js';

/**
 * A key that is dropped at a younger age causes a warning and an alert, because its request may still be repeated. A
 * library retries for 30 s by default, and the sender of a webhook retries by itself mostly within an hour. Every busy
 * cluster drops older keys of these two kinds, which is only counted.
 */
export const KEY_NEEDED_FOR_MS: Readonly<Record<KeyKind, number>> = {
  user: Infinity,
  generated: 30_000,
  webhook: 3_600_000,
};
/** The warning lasts as long as the dropped key would have, but no longer than this. */
const MAX_WARNING_MS = 24 * 3_600_000;
/** For each kind of key, the drops of this many queues are counted. The queue with the oldest last drop makes room. */
const MAX_COUNTED_QUEUES = 100;

/** Counts a key that was dropped before the end of its lifetime, and raises an alert if it may still be needed. */
export function noteDroppedKey(state: JobsState, kind: KeyKind, { queue, atMs, lifetimeMs }: DroppedKey): void {
  if (state.featureLevel < KEY_POOLS_LEVEL) return;
  const { keyDrops, timeMs } = state;
  const known = keyDrops.get(keyDropsId({ kind, queue }));
  if (known === undefined) makeRoom(state, kind);
  const isNeeded = timeMs - atMs < KEY_NEEDED_FOR_MS[kind];
  const warnsUntilMs = isNeeded ? Math.min(atMs + lifetimeMs, timeMs + MAX_WARNING_MS) : 0;
  keyDrops.set({
    order: known?.order ?? state.nextOrder(),
    kind,
    queue,
    count: (known?.count ?? 0) + 1,
    lastAtMs: timeMs,
    warnsUntilMs: Math.max(warnsUntilMs, known?.warnsUntilMs ?? 0),
  });
  if (isNeeded) noteKeyLost(state, kind, queue);
}

function makeRoom({ keyDrops }: JobsState, kind: KeyKind): void {
  const counted = keyDrops.all().filter((drops) => drops.kind === kind);
  if (counted.length >= MAX_COUNTED_QUEUES) keyDrops.delete(counted.reduce(longerAgo));
}

function longerAgo(left: KeyDrops, right: KeyDrops): KeyDrops {
  return right.lastAtMs < left.lastAtMs ? right : left;
}
