import type { EntryContext } from '../../../model/entry-context.js';
import type { JobsState } from '../../../model/jobs-state.js';
import { cancelCalledJobs } from './cancel-called-jobs.js';
import { cancelUnclaimedJobs } from './cancel-unclaimed-jobs.js';
import { releaseHeldJobs } from './held-jobs.js';
import { checkStoppingCalls, recordOutcomes } from './record-outcomes.js';

/**
 * Handles the callers and called jobs that the last command has finished. A called job reports to its caller, and a
 * caller cancels the jobs that it still waits for. A caller that may go on releases its held jobs. Those may be callers
 * too, so the loop runs once for each level.
 */
export function advanceCalls(state: JobsState, entry: EntryContext): void {
  while ((entry.finishedInCalls ?? entry.abandonedCalls ?? entry.resumedCallers) !== undefined) {
    const { finishedInCalls: finished = [], abandonedCalls = [], resumedCallers = [] } = entry;
    entry.abandonedCalls = undefined;
    entry.finishedInCalls = undefined;
    entry.resumedCallers = undefined;
    for (const caller of resumedCallers) releaseHeldJobs(state, entry, caller);
    recordOutcomes(state, entry, finished);
    for (const { caller, journal } of abandonedCalls) {
      cancelCalledJobs(state, entry, caller, journal);
      checkStoppingCalls(state, entry, caller);
    }
    for (const job of finished) {
      if (job.parts === undefined) cancelCalledJobs(state, entry, job);
      else cancelUnclaimedJobs(state, entry, job.parts);
    }
  }
}
