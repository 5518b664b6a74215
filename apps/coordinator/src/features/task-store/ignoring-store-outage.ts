import { RpcError } from '@synod/rpc';
import type { FindJob } from '../../kernel/state/job-lookup.js';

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
