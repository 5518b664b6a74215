import type { JobId } from '@synod/jobs';
import { apiError, RpcError } from '@synod/rpc';
import type { TaskStoreError } from '@synod/task-store';
import type { FindJob } from '../../kernel/state/job-lookup.js';

/** The error of a lookup that can't tell whether a job exists, because only the task store may have it. */
export function storeOutage(jobId: JobId, cause: TaskStoreError): RpcError {
  const reason = cause.facts.code === 'unavailable' ? cause.facts.reason : cause.message;
  return apiError(
    'TASK_STORE_UNAVAILABLE',
    `Job ${jobId} may be in the task store, which can't be read now (${reason}). Try again when synod cluster status shows that it is back.`,
  );
}

/**
 * Wraps a lookup for work that must go on during an outage of the task store, and only describes a job if it finds
 * one. Never use it to decide that a job is gone.
 */
export function ignoringStoreOutage(findJob: FindJob): FindJob {
  return (jobId) =>
    findJob(jobId).catch((error: unknown) => {
      if (error instanceof RpcError && error.reason === 'TASK_STORE_UNAVAILABLE') return undefined;
      throw error;
    });
}
