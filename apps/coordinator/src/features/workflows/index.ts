import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Feature } from '../feature.js';
import { ChildReader, findingChildren } from './child-reader.js';
import type { ReadChildren } from './child-reader.js';

export { cancelOfChild, changeOfChild, isChildName } from './change-children.js';
export { checkStepsInSlices } from './check-steps.js';
export type { ReadChildren } from './child-reader.js';
export { correctedRetry, hasScheduleChanged, withRunValues } from './corrected-retry.js';
export { retryOfChild } from './retry-child.js';
export { signalStep } from './signal-step.js';
export { listChildren } from './list-children.js';

/** Makes the child jobs of a workflow or an array addressable by name, such as `ID.load` or `ID.17`. */
export function workflowsFeature({ view, history }: Kernel, options: { readonly findJob: FindJob }) {
  const modules = { view, history, findJob: options.findJob };
  const readChildren: ReadChildren = (parent, children) => new ChildReader(modules, parent, children);
  return {
    rpcs: {},
    exports: { findJob: findingChildren(modules), readChildren },
  } satisfies Feature;
}
export { withPendingReasons } from './pending-reasons.js';
