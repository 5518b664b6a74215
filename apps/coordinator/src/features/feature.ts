import type { Rpcs } from '../api/rpc.js';
import type { FeatureHooks } from '../kernel/feature-hooks.js';

/**
 * One area of the coordinator's functionality, such as jobs or backups. Each is created by the `index.ts` in its
 * folder.
 */
export interface Feature extends FeatureHooks {
  readonly rpcs: Partial<Rpcs>;
  /** Functions and objects for use by the features that `createFeatures` creates after this one. */
  readonly exports?: object;
}
