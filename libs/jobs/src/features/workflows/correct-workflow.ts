import type { JobsState } from '../../model/jobs-state.js';
import { jobSpec, workflowStep } from '../../model/records/jobs/job.js';
import type { JobRecord, JobSpec, Step, Task } from '../../model/records/jobs/job.js';
import type { JobOrigin } from '../../model/storage/job-origins.js';
import { stepSpec } from '../../model/records/workflows/child-specs.js';
import { ChildrenEntry } from '../../model/storage/children-entry.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import { RETRY_REPAIRS_LEVEL } from '../../model/records/feature-levels.js';
import { arraySpec } from '../../model/records/workflows/workflow.js';
import { isNested } from '../../model/records/workflows/nesting.js';
import { PARAMETERS_ROOT } from '../../model/records/workflows/conditions.js';
import { parameterAt } from './read-parameter.js';
import { parameterPathsOf } from './step-paths.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import { dropOutdatedJournals } from '../durable-steps/outdated-journals.js';
import { forgetFailedRun, markOtherValues } from '../../services/run-days/record-days.js';
import { redefineJob } from '../../life-cycle/redefine-job.js';

/** Whether `corrected` may replace the spec of a finished job. */
export function isCorrectionOf({ spec, firing }: JobRecord, corrected: JobSpec, featureLevel: number): boolean {
  if (spec.task.kind === 'workflow') return isCorrectionOfWorkflow(spec, corrected);
  if (featureLevel < RETRY_REPAIRS_LEVEL || firing === undefined) return false;
  return spec.queue === corrected.queue && changeOfShape(spec, corrected) === undefined;
}

/**
 * Returns what `corrected` changes about a job without steps that a retry can't change. An array keeps the states of its
 * tasks by index, and only a handler can have a journal.
 */
export function changeOfShape(spec: JobSpec, corrected: JobSpec): 'workflow' | 'handler' | 'tasks' | undefined {
  if (corrected.task.kind === 'workflow') return 'workflow';
  if ((spec.task.kind === 'handler') !== (corrected.task.kind === 'handler')) return 'handler';
  return spec.array?.size === corrected.array?.size && spec.broadcast === corrected.broadcast ? undefined : 'tasks';
}

/**
 * Whether `corrected` may replace the spec of a workflow that has run. The states and results of steps are stored by
 * index, and a result is kept only if another step depends on it. So the steps, their order and their dependencies must
 * stay the same.
 */
function isCorrectionOfWorkflow(spec: JobSpec, corrected: JobSpec): boolean {
  const steps = stepsOf(spec);
  const correctedSteps = stepsOf(corrected);
  if (steps.length !== correctedSteps.length || spec.queue !== corrected.queue) return false;
  return correctedSteps.every((step, index) => {
    const before = steps[index] as Step;
    return step.name === before.name && step.job.alias === before.job.alias && haveSameDependencies(step, before);
  });
}

/** Whether two steps depend on the same steps, with whatever outcomes. */
export function haveSameDependencies(left: Step, right: Step): boolean {
  const names = Object.keys(left.needs);
  return names.length === Object.keys(right.needs).length && names.every((name) => Object.hasOwn(right.needs, name));
}

/** Whether the step at `index` has the same items, array tasks, broadcast or inner steps in both specs of a workflow. */
export function keepsItems(spec: JobSpec, corrected: JobSpec, index: number): boolean {
  const before = stepsOf(spec)[index] as Step;
  const after = stepsOf(corrected)[index] as Step;
  if (before.forEach !== after.forEach || JSON.stringify(before.items) !== JSON.stringify(after.items)) return false;
  if ((isNested(before) || isNested(after)) && !mayResumeNested(spec, corrected, before, after)) return false;
  if (before.job.broadcast || after.job.broadcast) return before.job.broadcast === after.job.broadcast;
  const left = stepSpec(spec, before).array;
  const right = stepSpec(corrected, after).array;
  if (left === undefined || right === undefined) return left === right;
  return arraySpec.equal({ ...left, maxRunning: right.maxRunning, maxFailed: right.maxFailed }, right);
}

/** Whether a nested step keeps its parameters and its structure, so that only what its commands and requests do may differ. */
function mayResumeNested(spec: JobSpec, corrected: JobSpec, before: Step, after: Step): boolean {
  const hasSameValues = parameterPathsOf(before).every(
    ([, path]) =>
      path.step !== PARAMETERS_ROOT ||
      parameterAt(spec.inputs, path)?.value === parameterAt(corrected.inputs, path)?.value,
  );
  return hasSameValues && haveSameStructure(before.job.task, after.job.task);
}

function haveSameStructure(before: Task, after: Task): boolean {
  const isPlain = ({ kind }: Task): boolean => kind === 'exec' || kind === 'http';
  if (isPlain(before) && isPlain(after)) return true;
  if (before.kind !== 'workflow' || after.kind !== 'workflow') return jobSpec.fields.task.equal(before, after);
  if (before.steps.length !== after.steps.length) return false;
  if (!jobSpec.fields.task.equal(before, { ...after, steps: before.steps })) return false;
  return before.steps.every((step, index) => {
    const other = after.steps[index] as Step;
    const hasSameItems = step.job.array?.size === other.job.array?.size && step.job.broadcast === other.job.broadcast;
    const isSameStep = hasSameItems && workflowStep.equal(step, { ...other, job: step.job });
    return isSameStep && haveSameStructure(step.job.task, other.job.task);
  });
}

/**
 * Returns a copy of a workflow's children without the items and journals that the corrected spec makes invalid. `stamp`
 * makes new key scopes unique, and is undefined in a cluster that keeps no journals.
 */
export function correctedChildren(
  workflow: Pick<JobRecord, 'jobId' | 'spec'>,
  children: ChildrenEntry,
  corrected: JobSpec,
  stamp: string | undefined,
): ChildrenEntry {
  const parts = new ChildrenEntry(corrected, children.toRecord());
  if (parts.steps.length === 0) return parts;
  const keeps = (index: number): boolean => keepsItems(workflow.spec, corrected, index);
  if (stamp !== undefined) dropOutdatedJournals(workflow, corrected, parts, { stamp, keepsItems: keeps });
  for (const index of parts.notedIndexes()) if (!keeps(index)) parts.forgetTasks(index);
  return parts;
}

/**
 * Replaces the spec of a finished job with one for which {@link isCorrectionOf} holds. The author of the new spec
 * becomes the job's submitter, so that no command runs under the name of someone who didn't write it.
 */
export function correctJob(
  state: JobsState,
  job: JobEntry,
  corrected: JobSpec,
  { principal, source }: Pick<JobOrigin, 'principal' | 'source'>,
  stamp: string | undefined,
): void {
  const shared = state.specs.share(corrected);
  const parts = job.parts && correctedChildren(job, job.parts, shared.spec, stamp);
  const hasSameValues = JSON.stringify(job.spec.inputs?.params) === JSON.stringify(corrected.inputs?.params);
  const firing = hasSameValues ? job.firing : job.firing && markOtherValues(state, job.firing, corrected.inputs);
  // With other values, the run no longer stands for its day, so a waiting step must not advise retrying it.
  if (firing?.otherValues) forgetFailedRun(state, { scheduleId: firing.scheduleId, runId: job.jobId });
  const origin = state.jobs.origins.of(principal, source, firing);
  redefineJob(state, job, { shared, replacement: { origin, parts } });
}
