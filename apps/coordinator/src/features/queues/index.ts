import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { addQueueMetrics } from './queue-metrics.js';
import { queueRpcs } from './queue-rpcs.js';

/** Limits, pauses and redrives of queues. */
export function queuesFeature({ view, reads, clock }: Kernel, { propose }: { readonly propose: ProposeFor }) {
  return {
    rpcs: queueRpcs({ view, reads, propose, wallMs: () => clock.wallMs() }),
    metrics: (registry) => addQueueMetrics(registry, view, clock),
  } satisfies Feature;
}
