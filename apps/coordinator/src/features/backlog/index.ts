import { totalmem } from 'node:os';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { addBacklogMetrics } from './backlog-metrics.js';
import { backlogRpcs } from './backlog-rpcs.js';

export { backlogWarnings, warningText } from './backlog-warnings.js';
export type { MemberMemory } from './backlog-warnings.js';

/** Sets the budget for unfinished jobs, and reports how near they are to their limits. */
export function backlogFeature({ view }: Kernel, { propose }: { readonly propose: ProposeFor }) {
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return {
    rpcs: backlogRpcs(propose),
    exports: { memoryBytes },
    metrics: (registry) => addBacklogMetrics(registry, view, memoryBytes),
    status: () => ({ memoryBytes }),
  } satisfies Feature;
}
