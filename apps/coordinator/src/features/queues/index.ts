import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { addQueueMetrics } from './queue-metrics.js';
import { queueRpcs } from './queue-rpcs.js';

/** Lists queues, sets their limits, pauses them and redrives their failed jobs. */
export function queuesFeature({ view, reads, clock }: Kernel, { propose }: { readonly propose: ProposeFor }) {
  return {
    rpcs: queueRpcs({ view, reads, propose, wallMs: () => clock.wallMs() }),
    metrics: (registry) => addQueueMetrics(registry, view, clock),
  } satisfies Feature;
}
