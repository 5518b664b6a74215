import { unreachable } from '@synod/base';
import { WORKFLOW_CORRECTIONS_LEVEL } from '../../state-machine/feature-levels.js';
import type { InnerSpec, JobId, JobSpec } from './job.js';

/** The label that tells an `onFailure` job the id of the job that failed. */
export const FAILED_JOB_LABEL = 'synod.failed-job';
export const FAILED_JOB_ENV = 'SYNOD_FAILED_JOB_ID';
export const FAILED_JOB_HEADER = 'Synod-Failed-Job-Id';

/**
 * Returns the spec of an `onFailure` job, with the failed job's id in its labels and in its task's environment or
 * headers. If the job is a workflow, each step gets the id in that way.
 */
export function onFailureSpec(spec: JobSpec, failedJobId: JobId, featureLevel: number): JobSpec {
  const labels = { ...spec.labels, [FAILED_JOB_LABEL]: failedJobId };
  const { task } = spec;
  if (task.kind !== 'workflow') return { ...spec, labels, task: withFailedJob(task, failedJobId) };
  if (featureLevel < WORKFLOW_CORRECTIONS_LEVEL) return { ...spec, labels };
  const steps = task.steps.map((step) => ({
    ...step,
    job: { ...step.job, task: withFailedJob(step.job.task, failedJobId) },
  }));
  return { ...spec, labels, task: { ...task, steps } };
}

function withFailedJob(task: InnerSpec['task'], failedJobId: JobId): InnerSpec['task'] {
  switch (task.kind) {
    case 'exec':
      return { ...task, env: { ...task.env, [FAILED_JOB_ENV]: failedJobId } };
    case 'http':
      return { ...task, headers: { ...task.headers, [FAILED_JOB_HEADER]: failedJobId } };
    case 'handler':
      return task;
    default:
      return unreachable(task);
  }
}
