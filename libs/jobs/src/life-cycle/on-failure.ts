import { unreachable } from '@synod/base';
import type { JobId, JobSpec, Task } from '../model/records/job.js';

/** The label that tells an `onFailure` job the id of the job that failed. */
export const FAILED_JOB_LABEL = 'synod.failed-job';
export const FAILED_JOB_ENV = 'SYNOD_FAILED_JOB_ID';
export const FAILED_JOB_HEADER = 'Synod-Failed-Job-Id';

/**
 * Returns the spec of an `onFailure` job, with the failed job's id in its labels and in its task's environment or
 * headers.
 */
export function onFailureSpec(spec: JobSpec, failedJobId: JobId): JobSpec {
  const labels = { ...spec.labels, [FAILED_JOB_LABEL]: failedJobId };
  return { ...spec, labels, task: withFailedJob(spec.task, failedJobId) };
}

function withFailedJob(task: Task, failedJobId: JobId): Task {
  switch (task.kind) {
    case 'exec':
      return { ...task, env: { ...task.env, [FAILED_JOB_ENV]: failedJobId } };
    case 'http':
      return { ...task, headers: { ...task.headers, [FAILED_JOB_HEADER]: failedJobId } };
    case 'handler':
    case 'wait':
    case 'workflow':
      return task;
    default:
      return unreachable(task);
  }
}
