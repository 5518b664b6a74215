import { cancelUnfinished } from '../../life-cycle/cancel.js';
import { endWaitsFor } from '../../life-cycle/shorten-waits.js';
import type { CancelJob } from '../../model/commands/commands.js';
import type { EntryContext } from '../../model/entry-context.js';
import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import { hasChildren } from '../../model/tables/jobs/parents.js';
import { hasEnded } from '../../model/records/workflows/child-states.js';
import type { JobEntry } from '../../model/storage/job-entry.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import { refuseOtherRevision } from '../workflows/child-revisions.js';

/**
 * Cancels a job. A job that has no worker yet is cancelled immediately. For a job that has a worker, the running
 * attempt is only asked to stop. The job's final state then depends on how that attempt ends.
 */
export function cancelJob(state: JobsState, entry: EntryContext, command: CancelJob): StoredReply {
  const { jobId } = command;
  const job = state.jobs.find(jobId);
  if (job === undefined) return { type: 'refused', refusal: { code: 'jobUnknown', jobId } };
  const { ifRevision } = command;
  if (ifRevision !== undefined && ifRevision !== job.revision) {
    return { type: 'refused', refusal: { code: 'revisionMismatch', revision: job.revision } };
  }
  if (command.part !== undefined) return cancelChild(state, entry, job, command.part, command);
  const alreadyFinal = FINAL_JOB_STATES.has(job.state);
  if (!alreadyFinal) cancelUnfinished(state, entry, job, command.reason, command.force === true);
  const endedWaits = alreadyFinal && command.force === true && endWaitsFor(state, entry, job.jobId);
  return { type: 'jobCancelled', jobId: job.jobId, alreadyFinal, ...(endedWaits && { endedWaits }) };
}

function cancelChild(
  state: JobsState,
  entry: EntryContext,
  parent: JobEntry,
  index: number,
  { reason, force, ifPartRevision }: CancelJob,
): StoredReply {
  const jobId = `${parent.jobId}.${index}`;
  if (!hasChildren(parent) || index >= parent.parts.states.size)
    return { type: 'refused', refusal: { code: 'jobUnknown', jobId } };
  const outdated = refuseOtherRevision(parent, index, ifPartRevision);
  if (outdated !== undefined) return outdated;
  const { parts } = parent;
  const alreadyFinal = hasEnded(parts.states.get(index));
  const live = parts.live.get(index);
  if (live !== undefined) cancelUnfinished(state, entry, live, reason, force === true);
  else if (!alreadyFinal) {
    parts.end(index, 'cancelled', reason);
    state.jobs.touch(parent);
    state.parents.changed.add(parent);
  }
  return { type: 'jobCancelled', jobId, alreadyFinal };
}
