import { unreachable } from '@synod/base';
import { carriedInputs, withInputs } from '../services/parameters/run-inputs.js';
import { isGranted } from '../services/secrets/grants.js';
import type { JobsState } from '../model/jobs-state.js';
import { CARRIED_INPUTS_LEVEL, LOST_SECRETS_LEVEL } from '../model/records/feature-levels.js';
import type { JobId, JobSpec, Task } from '../model/records/jobs/job.js';
import type { JobEntry } from '../model/storage/job-entry.js';
import { inheritableTask, withEnvironmentOf, withoutLostSecrets } from './on-failure-environment.js';

/** The label that tells an `onFailure` job the id of the job that failed. */
export const FAILED_JOB_LABEL = 'synod.failed-job';
export const FAILED_JOB_ENV = 'SYNOD_FAILED_JOB_ID';
export const FAILED_JOB_HEADER = 'Synod-Failed-Job-Id';

/**
 * Returns the spec of the job that follows the failure of `failed`, given its definition. The job gets the inputs of
 * the failed run, and the failed job's id in its labels and in its task's environment or headers.
 */
export function onFailureSpec(state: JobsState, defined: JobSpec, failed: JobEntry): JobSpec {
  const { featureLevel } = state;
  const mayUse = (secretName: string) => isGranted(state, secretName, defined.queue);
  let spec = defined;
  if (featureLevel >= LOST_SECRETS_LEVEL) spec = withoutLostSecrets(failed.spec, spec, mayUse);
  if (featureLevel >= CARRIED_INPUTS_LEVEL) spec = withEnvironmentOf(inheritableTask(failed, defined, mayUse), spec);
  const labels = { ...spec.labels, [FAILED_JOB_LABEL]: failed.jobId };
  const task = withFailedJob(spec.task, failed.jobId);
  return withInputs({ ...spec, labels, task }, carriedInputs(failed, featureLevel));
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
