import type { Rpcs } from '../api/rpc.js';
import type { FeatureHooks } from '../kernel/feature-hooks.js';

/** What a feature's `index.ts` builds from the kernel and its options. */
export interface Feature extends FeatureHooks {
  readonly rpcs: Partial<Rpcs>;
  /** What the feature offers to features later in the list. */
  readonly exports?: object;
}
