import type { JobsState } from '../../model/jobs-state.js';
import { KEY_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import type { NewKey } from '../../model/tables/keys/idempotency-keys.js';
import { noteDroppedKey } from './dropped-keys.js';
import { keyCapacity } from '../../model/key-capacity.js';
import { refusesKeys } from './room-for-keys.js';

/**
 * Stores an idempotency key that `state.keys.find` doesn't know, and reports the keys that have to make room for it.
 * `makeRoomForKeys` must have accepted the key.
 */
export function rememberKey(state: JobsState, newKey: NewKey): void {
  if (state.featureLevel < KEY_POOLS_LEVEL) return rememberAsBefore(state, newKey);
  const { kind } = newKey;
  const capacity = refusesKeys(state, kind) ? Infinity : keyCapacity(state, kind);
  for (const dropped of state.keys.add(newKey, state.timeMs, capacity)) {
    noteDroppedKey(state, kind, dropped);
  }
}

function rememberAsBefore(state: JobsState, { key, lifetimeMs, submission }: NewKey): void {
  const keyed = { key, atMs: state.timeMs, order: state.nextOrder(), ...submission };
  state.keys.earlier.add(lifetimeMs === undefined ? keyed : Object.assign(keyed, { lifetimeMs }));
}
