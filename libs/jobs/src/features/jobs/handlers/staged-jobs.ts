import type { StageJobs } from '../../../state-machine/commands.js';
import { createJob } from '../create-job.js';
import type { EntryContext } from '../../../state-machine/entry-context.js';
import type { StoredReply } from '../../../state-machine/replies.js';
import type { JobsState } from '../../../state-machine/jobs-state.js';
import type { StagedSlice } from '../state/staged-jobs.js';
import { beginJob } from '../transitions.js';

// Ten thousand jobs in one entry would keep all others waiting while they are decoded and made. So a large submission takes three steps:
// `stageJobs` brings its slices, one `submitJobs` accepts all of them or none and gives them their ids, and each `advanceTime` makes the jobs
// of one slice. The last step needs nothing of the coordinator that was asked: any leader finishes it.

export function stageJobs(state: JobsState, entry: EntryContext, { stagingId, specs }: StageJobs): StoredReply {
  const { maxStagedJobs: limit } = state.options;
  if (state.staged.jobCount + specs.length > limit) return { type: 'refused', refusal: { code: 'tooManyJobs', limit } };
  state.staged.set({ order: state.nextOrder(), stagingId, specs, atMs: entry.timeMs });
  return { type: 'jobsStaged' };
}

/** The slice is there no more: it has become jobs if it was accepted. */
export function endSlice(state: JobsState, entry: EntryContext, slice: StagedSlice): void {
  state.staged.delete(slice);
  if (slice.accepted === undefined) return;
  const { slot, firstIndex, principal, source } = slice.accepted;
  const origin = state.jobs.origins.of(principal, source);
  const submission = { slot, timeMs: slice.atMs, nextJobIndex: firstIndex, events: entry.events };
  for (const spec of slice.specs) beginJob(state, entry, createJob(state, submission, state.specs.share(spec), origin));
}
