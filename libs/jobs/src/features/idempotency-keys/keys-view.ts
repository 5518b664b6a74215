import type { JobsState } from '../../model/jobs-state.js';
import { KEY_POOLS_LEVEL } from '../../model/records/feature-levels.js';
import type { KeyDrops, KeyPoolKind } from '../../model/records/jobs/idempotency-key.js';
import { keyCapacity } from './key-capacity.js';

export interface KeyPoolUsage {
  readonly kind: KeyPoolKind;
  /** What the stored keys count as. Expired keys are included until they are removed. */
  readonly keys: number;
  readonly maxKeys: number;
}

/** Read access to the pools of idempotency keys. Both lists are empty below feature level 13. */
export interface KeysView {
  pools(): readonly KeyPoolUsage[];
  /** The queues that have lost keys before the end of their lifetime. */
  drops(): readonly KeyDrops[];
}

const POOL_KINDS: readonly KeyPoolKind[] = ['user', 'generated'];

/** `current` is a function, because a snapshot replaces the state. */
export function keysView(current: () => JobsState): KeysView {
  return {
    pools() {
      const state = current();
      if (state.featureLevel < KEY_POOLS_LEVEL) return [];
      return POOL_KINDS.map((kind) => ({
        kind,
        keys: state.keys.pools[kind].weight,
        maxKeys: keyCapacity(state, kind),
      }));
    },
    drops: () => current().keyDrops.all(),
  };
}
