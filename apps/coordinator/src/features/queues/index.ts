import { shownView } from '@synod/jobs';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import type { Workers } from '../workers/index.js';
import { explainQueueRpcs } from './explain-queue.js';
import { queueKeyRpcs } from './queue-key-rpcs.js';
import { addQueueMetrics } from './queue-metrics.js';
import { queueRpcs } from './queue-rpcs.js';

export { findBusiest, listKeys } from './key-listing.js';
export type { KeyFilter, ListedKeys } from './key-listing.js';
export { refuseDroppedSettings } from './older-edits.js';

interface QueuesOptions {
  readonly propose: ProposeFor;
  readonly workers: Pick<Workers, 'livenessReader'>;
}

/**
 * Implements the queue operations: listing queues, limiting and pausing them or their keys, and retrying all their failed
 * jobs (a redrive).
 */
export function queuesFeature(kernel: Kernel, { propose, workers }: QueuesOptions) {
  const { reads, history, clock } = kernel;
  const view = shownView(kernel.view);
  const wallMs = () => clock.wallMs();
  return {
    rpcs: defineRpcs({
      ...queueRpcs({ view, reads, history, propose, wallMs }),
      ...queueKeyRpcs({ view, reads, history, propose, wallMs }),
      ...explainQueueRpcs({ view, reads, wallMs, livenessReader: workers.livenessReader }),
    }),
    metrics: (registry) => addQueueMetrics(registry, view, clock),
  } satisfies Feature;
}
