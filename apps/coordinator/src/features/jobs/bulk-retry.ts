import { countAllowedFailures, FINAL_JOB_STATES } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import { problemOfLostItems } from '../workflows/index.js';
import { retryJob } from './ended-jobs.js';
import type { EndedJobModules } from './ended-jobs.js';

/** The reason why a job was skipped, or undefined if it was retried. */
type Outcome = Promise<string | undefined>;

/**
 * Retries the jobs of one bulk action. A child job that didn't succeed is retried by retrying its workflow or array,
 * which runs all unsuccessful child jobs again. Retrying the children one by one wouldn't work: the first retry starts
 * the parent, and only a finished parent can be retried.
 */
export class BulkRetry {
  /** The outcome for each parent, so that a parent with several selected children is retried once. */
  private readonly parents = new Map<JobId, Outcome>();

  /** `findParent` returns undefined for a job that the caller may not see. */
  constructor(private readonly findParent: EndedJobModules['findJob']) {}

  async retry(modules: EndedJobModules, job: JobRecord): Outcome {
    const { part, state } = job;
    if (part !== undefined && FINAL_JOB_STATES.has(state)) {
      if (state === 'succeeded') return 'it is a child job that succeeded: use synod job retry';
      return this.retryParent(modules, part.parent, state === 'cancelled');
    }
    if (part !== undefined && job.waitReason === undefined) return 'it is still waiting for its turn';
    return retryUnlessItemsLost(modules, job);
  }

  private retryParent(modules: EndedJobModules, jobId: JobId, evenIfCancelled: boolean): Outcome {
    const retryOnce = async (): Outcome => {
      const parent = await this.findParent(jobId);
      if (parent === undefined)
        return `its parent ${jobId} is no longer known, or has steps in queues that you may not use`;
      const { part, state } = parent;
      if (part !== undefined) return this.retryParent(modules, part.parent, evenIfCancelled);
      const hasFailures = state === 'failed' || (state === 'succeeded' && countAllowedFailures(parent) > 0);
      if (!hasFailures && !(state === 'cancelled' && evenIfCancelled))
        return `the state of its parent ${jobId} is ${state}`;
      return retryUnlessItemsLost(modules, parent);
    };
    const outcome = this.parents.get(jobId) ?? retryOnce();
    this.parents.set(jobId, outcome);
    return outcome;
  }
}

async function retryUnlessItemsLost(modules: EndedJobModules, job: JobRecord): Outcome {
  const command = { type: 'retryJob', jobId: job.jobId, ifRevision: job.revision } as const;
  const problem = problemOfLostItems(job, command);
  if (problem === undefined) await retryJob(modules, command);
  return problem;
}
