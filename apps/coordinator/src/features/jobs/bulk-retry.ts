import { countAllowedFailures, FINAL_JOB_STATES, hasLaterPayload } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import { leadingJobId, problemOfLostItems, replacementOf } from '../workflows/index.js';
import { retryJob } from './ended-jobs.js';
import type { EndedJobModules } from './ended-jobs.js';
import { endedCall, prepareJournalRetry } from './journal-retry.js';
import type { JournalRetryModules } from './journal-retry.js';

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
  constructor(
    private readonly findParent: EndedJobModules['findJob'],
    private readonly journals: JournalRetryModules,
  ) {}

  /** Notes the jobs that earlier tries of the action have retried, so that their parents are not retried again. */
  async noteRetried(jobIds: readonly JobId[]): Promise<void> {
    for (const jobId of jobIds) {
      let retriedId: JobId | undefined = jobId;
      while (retriedId !== undefined && !this.parents.has(retriedId)) {
        this.parents.set(retriedId, Promise.resolve(undefined));
        retriedId = (await this.findParent(retriedId))?.part?.parent;
      }
    }
  }

  async retry(modules: EndedJobModules, job: JobRecord): Outcome {
    const { part, state } = job;
    // The caller may already have compensated for the job's failure, or have called another job in its place.
    const call = endedCall(this.journals, job);
    if (call !== undefined)
      return `its caller ${call.jobId} no longer waits for it: retry the caller, or use synod job retry`;
    if (part !== undefined && FINAL_JOB_STATES.has(state)) {
      if (state === 'succeeded') return 'it is a child job that succeeded: use synod job retry';
      const replacedBy = await replacementOf(this.findParent, job);
      // This action may itself have retried the run, for another of its child jobs.
      if (replacedBy !== undefined && !this.parents.has(leadingJobId(replacedBy)))
        return `an earlier retry has replaced it with ${replacedBy}`;
      return this.retryParent(modules, part.parent, state === 'cancelled');
    }
    if (part !== undefined && job.waitReason === undefined) return 'it is still waiting for its turn';
    return this.retryUnlessWorkRepeats(modules, job);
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
      return this.retryUnlessWorkRepeats(modules, parent);
    };
    const outcome = this.parents.get(jobId) ?? retryOnce();
    this.parents.set(jobId, outcome);
    return outcome;
  }

  /** Skips a job whose retry would repeat finished work, because a bulk action can't warn about a job it retries. */
  private async retryUnlessWorkRepeats(modules: EndedJobModules, job: JobRecord): Outcome {
    const { jobId, revision, state } = job;
    if (state === 'succeeded' && hasLaterPayload(job)) {
      return 'it has restarted, and would repeat only its last round: use synod job retry or synod job resubmit';
    }
    const asked = { type: 'retryJob', jobId, ifRevision: revision } as const;
    const problem = problemOfLostItems(job, asked);
    if (problem !== undefined) return problem;
    const { command, journal } = await prepareJournalRetry(this.journals, job, asked);
    const repeating = (journal?.restartedChildren ?? 0) + (journal?.recreatedCalledJobs ?? 0);
    if (repeating > 0 && state !== 'succeeded') {
      return `its child jobs may repeat durable steps: use synod job retry ${jobId}`;
    }
    await retryJob(modules, command);
    return undefined;
  }
}
