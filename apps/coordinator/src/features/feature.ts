import type { Rpcs } from '../api/rpc.js';
import type { FeatureHooks } from '../kernel/feature-hooks.js';

/**
 * One area of the coordinator's functionality, such as jobs or backups. Each feature has a folder under `features/`,
 * whose `index.ts` creates it.
 */
export interface Feature extends FeatureHooks {
  readonly rpcs: Partial<Rpcs>;
  /**
   * Functions and objects that this feature offers to other features. Only features that are created later can use
   * them.
   */
  readonly exports?: object;
}
