import type { BundlesView } from '@synod/jobs';
import type { ExposedMetrics } from '@synod/observability';
import type { BundleSettings } from './bundle-options.js';

export function addBundleMetrics(metrics: ExposedMetrics, bundles: BundlesView, settings: BundleSettings): void {
  metrics.observed('synod_bundles', 'Stored bundles of files', [], () => [{ value: bundles.usage().count }]);
  metrics.observed('synod_bundle_used_bytes', 'Bytes that bundles and uploads take from the budget', [], () => [
    { value: bundles.usage().usedBytes },
  ]);
  metrics.observed('synod_bundle_budget_bytes', 'The budget for bundles, from --bundle-budget', [], () => [
    { value: settings.bundleBudget },
  ]);
}
