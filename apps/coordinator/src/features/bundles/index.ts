import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { OnThreadPool } from '../../kernel/thread-pool.js';
import type { Feature } from '../feature.js';
import { addBundleMetrics } from './bundle-metrics.js';
import { DEFAULT_BUNDLE_SETTINGS } from './bundle-options.js';
import type { BundleSettings } from './bundle-options.js';
import { bundleRpcs } from './bundle-rpcs.js';
import { BundleUploads } from './bundle-uploads.js';

export interface BundlesOptions {
  readonly propose: ProposeFor;
  readonly settings: BundleSettings | undefined;
  readonly onThreadPool: OnThreadPool;
}

/** Stores the files that travel with jobs, and hands them to agents. */
export function bundlesFeature(kernel: Kernel, options: BundlesOptions) {
  const { propose, onThreadPool, settings = DEFAULT_BUNDLE_SETTINGS } = options;
  const { view, reads, timers } = kernel;
  const uploads = new BundleUploads({ view, propose, timers, onThreadPool, settings });
  return {
    rpcs: bundleRpcs({ view, reads, propose, uploads }),
    metrics: (registry) => addBundleMetrics(registry, view.bundles, settings),
  } satisfies Feature;
}
