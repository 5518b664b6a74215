import { shownView } from '@synod/jobs';
import { findingShown } from '../../api/shown-jobs.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';
import type { Feature } from '../feature.js';
import { viewOfCaller } from './awaited-runs.js';
import { ChildReader, findingChildren } from './child-reader.js';
import type { ReadChildren } from './child-reader.js';
import { workflowRpcs } from './workflow-rpcs.js';
import type { ExplainingViewOfCaller } from './workflow-rpcs.js';

export {
  cancelOfChild,
  changeOfChild,
  isChildName,
  lacksParentJob,
  leadingJobId,
  parentNotStarted,
} from './change-children.js';
export { checkStepsInSlices } from './check-steps.js';
export type { ReadChildren } from './child-reader.js';
export { withRunKeys } from './corrected-keys.js';
export { correctedRetry, describeCorrection, hasScheduleChanged, withRunValues } from './corrected-retry.js';
export { retryOfCorrectedRun } from './corrected-run.js';
export { itemsOnWayTo, nameWithItems, shownItem, showsItemsOf, withDisplayNames } from './display-names.js';
export { matchingItems } from './item-search.js';
export { withInnerSignals } from './inner-signals.js';
export { withMarks } from './marked-steps.js';
export { locateSteps, pathOfTarget } from './retry-scope.js';
export { warningOfMissingData } from './signal-warning.js';
export { replacementOf } from './replaced-children.js';
export { retryOfChild } from './retry-child.js';
export { planRetry, problemOfLostItems } from './retry-plan.js';
export { signalStep } from './signal-step.js';
export { listChildren } from './list-children.js';

export interface WorkflowsOptions {
  readonly findJob: FindJob;
  /** Without it, an awaited day is only named, and never makes a workflow count as stuck. */
  readonly explainingViewOfCaller?: ExplainingViewOfCaller;
}

/**
 * Makes the child jobs of a workflow or an array addressable by name, such as `ID.load` or `ID.17`, and serves
 * overviews of them. Its `findJob` returns jobs as users see them.
 */
export function workflowsFeature(kernel: Kernel, options: WorkflowsOptions) {
  const { history, reads, clock } = kernel;
  const view = shownView(kernel.view);
  const { explainingViewOfCaller = viewOfCaller } = options;
  const modules = { view, history, findJob: findingShown(view, options.findJob) };
  const readChildren: ReadChildren = (parent, children) => new ChildReader(modules, parent, children);
  const findJob = findingChildren(modules);
  return {
    rpcs: workflowRpcs({ view, reads, findJob, readChildren, explainingViewOfCaller, wallMs: () => clock.wallMs() }),
    exports: { findJob, readChildren },
  } satisfies Feature;
}
export { withPendingReasons } from './pending-reasons.js';
export { viewOfCaller } from './awaited-runs.js';
