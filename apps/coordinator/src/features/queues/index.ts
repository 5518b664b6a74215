import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { addQueueMetrics } from './queue-metrics.js';
import { queueRpcs } from './queue-rpcs.js';

export { refuseDroppedSettings } from './older-edits.js';

/**
 * Implements the queue operations: listing queues, setting their limits, pausing them, and retrying all their failed
 * jobs (a redrive).
 */
export function queuesFeature({ view, reads, clock }: Kernel, { propose }: { readonly propose: ProposeFor }) {
  return {
    rpcs: queueRpcs({ view, reads, propose, wallMs: () => clock.wallMs() }),
    metrics: (registry) => addQueueMetrics(registry, view, clock),
  } satisfies Feature;
}
