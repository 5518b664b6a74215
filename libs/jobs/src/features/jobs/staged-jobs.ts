import type { CommandEnvelope, StageJobs } from '../../model/commands/commands.js';
import { specsCharge } from '../../model/storage/charges.js';
import { refuseOverMemory } from '../backlog/memory-limits.js';
import { refuseSubmittedBundles } from '../bundles/check-bundles.js';
import { refuseUngrantedSecrets } from '../../services/secrets/grants.js';
import { createJob, beginJob } from '../../life-cycle/create-job.js';
import type { EntryContext } from '../../model/entry-context.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StagedSlice } from '../../model/tables/jobs/staged-jobs.js';
import { hasUniqueKey } from '../../model/tables/jobs/unique-keys.js';
import { refuseSubmittedValues } from '../../services/values/check-specs.js';

// Creating ten thousand jobs in one log entry would block all other commands, so a large submission takes three steps.
// First, `stageJobs` commands upload the jobs in batches ("slices"). Then one `submitJobs` command accepts all batches
// or none, and reserves the job ids. Finally, each `advanceTime` command creates the jobs of one batch. Any leader can
// finish that last step, even if the coordinator that received the submission has died.

export function stageJobs(
  state: JobsState,
  entry: EntryContext,
  { stagingId, specs }: StageJobs,
  envelope: CommandEnvelope,
): StoredReply {
  // Staged jobs get their ids before they are created, so they could not be merged with their duplicates.
  if (specs.some(hasUniqueKey)) return { type: 'refused', refusal: { code: 'stagedJobsLost' } };
  const { maxStagedJobs: limit } = state.options;
  if (state.staged.jobCount + specs.length > limit) return { type: 'refused', refusal: { code: 'tooManyJobs', limit } };
  const refused =
    refuseSubmittedBundles(state, { specs }, envelope) ??
    refuseSubmittedValues(state, { specs }, envelope) ??
    refuseUngrantedSecrets(state, specs) ??
    refuseOverMemory(state, specsCharge(specs));
  if (refused !== undefined) return refused;
  state.staged.set({ order: state.nextOrder(), stagingId, specs, atMs: entry.timeMs });
  return { type: 'jobsStaged' };
}

/** Removes one uploaded batch of a large submission, and creates the batch's jobs if the submission was accepted. */
export function endSlice(state: JobsState, entry: EntryContext, slice: StagedSlice): void {
  state.staged.delete(slice);
  if (slice.accepted === undefined) return;
  const { slot, firstIndex, principal, source } = slice.accepted;
  const origin = state.jobs.origins.of(principal, source);
  const submission = {
    slot,
    timeMs: slice.atMs,
    nextJobIndex: firstIndex,
    events: entry.events,
    eventQueues: entry.eventQueues,
  };
  for (const spec of slice.specs) beginJob(state, entry, createJob(state, submission, state.specs.share(spec), origin));
}
