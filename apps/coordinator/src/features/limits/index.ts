import { shownView } from '@synod/jobs';
import type { ProposeFor } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { limitKeyRpcs } from './limit-key-rpcs.js';
import { addLimitMetrics } from './limit-metrics.js';
import { limitRpcs } from './limit-rpcs.js';

export { maySeeLimit } from './limit-access.js';

/** Implements the operations on named limits, which several queues share, and on their keys. */
export function limitsFeature(kernel: Kernel, { propose }: { readonly propose: ProposeFor }) {
  const { reads, history, clock } = kernel;
  const view = shownView(kernel.view);
  return {
    rpcs: defineRpcs({
      ...limitRpcs({ view, reads, propose }),
      ...limitKeyRpcs({ view, reads, propose, history, wallMs: () => clock.wallMs() }),
    }),
    metrics: (registry) => addLimitMetrics(registry, view),
  } satisfies Feature;
}
