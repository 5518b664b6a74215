// Which steps, items and array tasks may be prefetched (ADR 0026). A step gets its job only when its needs and its
// condition let it run, and a cancellation or a change of any parent recalls that job. The rules in this file cover what
// a recall would reach too late. They decide what a log command does, so changing one needs a new feature level.
import type { JobsState } from '../../model/jobs-state.js';
import { STEP_PREFETCH_LEVEL } from '../../model/records/feature-levels.js';
import { hasEntries } from '../../model/records/journals/journal.js';
import { hasEnded } from '../../model/records/workflows/child-states.js';
import { earlierSteps, graphOf } from '../../model/records/workflows/step-graph.js';
import type { ChildPlace } from '../../model/records/workflows/workflow.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { Parents } from '../../model/tables/jobs/parents.js';

/** The BullMQ backend gives this label to the workflow of a flow, and the workflow passes it on to its steps. */
const BULLMQ_FLOW_LABEL = 'bullmq.flow';

/** Whether it makes no difference to the workflows and arrays above a job if the job is assigned before it can start. */
export function childSuitsPrefetching(
  { featureLevel, parents }: JobsState,
  job: JobEntry,
  place: ChildPlace,
  withRecalls: boolean,
): boolean {
  if (featureLevel < STEP_PREFETCH_LEVEL) {
    const { array } = parents.of(place).spec;
    return array?.maxRunning === 0 && array.maxFailed === 0;
  }
  // On a worker that answers no recalls, a prefetched step would count as started, and so would its workflow.
  if (place.step !== undefined && !withRecalls) return false;
  // The backend reads a flow's progress from its workflow, and removes a flow without a recall.
  if (job.spec.labels[BULLMQ_FLOW_LABEL] !== undefined) return false;
  // Giving a job back empties its journal. A retried task of a large array can inherit entries, but no attempt number.
  if (hasEntries(job.journal)) return false;
  return hasPlainParents(parents, place);
}

function hasPlainParents(parents: Parents, place: ChildPlace): boolean {
  const { spec, parts, part } = parents.of(place);
  if (spec.broadcast || spec.array?.maxRunning) return false;
  // A timeout or a sibling's failure would stop the job, and its worker could start it before it learns of that.
  if (parts.deadlineMs > 0 || spec.array?.maxFailed) return false;
  // A parent's new priority or queue skips its assigned jobs, so a job that is given back would miss it.
  if (parts.pendingChange !== undefined) return false;
  if (place.step !== undefined && !hasFinalInputs(parts, place.index)) return false;
  return part === undefined || hasPlainParents(parents, part);
}

/**
 * An attempt gets the results of earlier steps when it is assigned. After the failure of a watched step, some of those
 * steps may still be running.
 */
function hasFinalInputs({ steps, states }: ChildrenEntry, index: number): boolean {
  if (!graphOf(steps).hasWatchedNeeds) return true;
  return [...earlierSteps(steps, index)].every((earlier) => hasEnded(states.get(earlier)));
}
