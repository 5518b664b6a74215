import type { ChangeJob, RetryJob } from '../../../state-machine/commands.js';
import type { EntryContext } from '../../../state-machine/entry-context.js';
import { emitJobEvent } from '../../../state-machine/entry-context.js';
import { FINAL_JOB_STATES } from '../job.js';
import type { JobId, JobRecord, JobSpec } from '../job.js';
import type { JobEntry } from '../state/job-entry.js';
import type { JobsState } from '../../../state-machine/jobs-state.js';
import type { StoredReply } from '../../../state-machine/replies.js';
import { endWait, reopenJob } from '../transitions.js';

/** A job that has ended runs again; one that waits waits no longer. Any other has nothing to be retried. */
export function retryJob(state: JobsState, entry: EntryContext, command: RetryJob): StoredReply {
  const { ended } = command;
  if (ended !== undefined && state.jobs.find(command.jobId) === undefined)
    return runAgain(state, entry, command, ended);
  const job = findJob(state, command);
  if ('type' in job) return job;
  if (!mayRunAgain(job.toRecord(), command)) return unfit(job);
  if (job.state === 'waiting') {
    endWait(state, entry, job);
  } else if (FINAL_JOB_STATES.has(job.state)) {
    if (!hasRoom(state)) return tooManyJobs(state);
    reopenJob(state, entry, job, command.part);
  } else {
    return unfit(job);
  }
  return changed(job);
}

/** A job that has left the state comes back as history has it. Had it come back since, it would have stayed: see `isSettled`. */
function runAgain(state: JobsState, entry: EntryContext, command: RetryJob, ended: JobRecord): StoredReply {
  const { jobId, ifRevision } = command;
  if (ended.jobId !== jobId || !FINAL_JOB_STATES.has(ended.state)) return jobUnknown(jobId);
  if (ifRevision !== undefined && ifRevision !== ended.revision) return revisionMismatch(ended.revision);
  if (!mayRunAgain(ended, command)) return unfit(ended);
  if (!hasRoom(state)) return tooManyJobs(state);
  const job = state.jobs.bringBack(ended, state.specs.share(ended.spec), state.nextOrder());
  if (job === undefined) return jobUnknown(jobId);
  reopenJob(state, entry, job, command.part);
  return changed(job);
}

/** Another priority or queue: for a job of which no attempt is under way, as that holds the limits of the queue it began in. */
export function changeJob(state: JobsState, entry: EntryContext, command: ChangeJob): StoredReply {
  const job = findJob(state, command);
  if ('type' in job) return job;
  if (job.state !== 'waiting' && job.state !== 'ready') return unfit(job);
  const { spec } = job;
  const next = changedSpec(spec, command);
  if (next === spec) return changed(job);
  // Its steps would stay where they are.
  if (spec.task.kind === 'workflow' && next.queue !== spec.queue) return unfit(job);
  state.jobs.respecify(job, state.specs.share(next));
  const { jobId, priority } = job;
  emitJobEvent(entry, job, { type: 'jobChanged', jobId, priority, queue: next.queue });
  return changed(job);
}

/** Priority 0 is told by its absence, as in a submission. */
function changedSpec(spec: JobSpec, { priority = spec.priority ?? 0, queue = spec.queue }: ChangeJob): JobSpec {
  if (priority === (spec.priority ?? 0) && queue === spec.queue) return spec;
  const { priority: _, ...rest } = spec;
  return priority === 0 ? { ...rest, queue } : { ...rest, queue, priority };
}

function findJob(state: JobsState, { jobId, ifRevision }: RetryJob | ChangeJob): JobEntry | StoredReply {
  const job = state.jobs.find(jobId);
  if (job === undefined) return jobUnknown(jobId);
  return ifRevision === undefined || ifRevision === job.revision ? job : revisionMismatch(job.revision);
}

function hasRoom({ unfinishedCount, options }: JobsState): boolean {
  return unfinishedCount < options.maxUnfinishedJobs;
}

function tooManyJobs({ options }: JobsState): StoredReply {
  return { type: 'refused', refusal: { code: 'tooManyJobs', limit: options.maxUnfinishedJobs } };
}

function jobUnknown(jobId: JobId): StoredReply {
  return { type: 'refused', refusal: { code: 'jobUnknown', jobId } };
}

function revisionMismatch(revision: number): StoredReply {
  return { type: 'refused', refusal: { code: 'revisionMismatch', revision } };
}

/** A part that has ended runs again through its parent alone, when that has ended too. */
function mayRunAgain({ part, parts, state }: JobRecord, command: RetryJob): boolean {
  if (!FINAL_JOB_STATES.has(state)) return command.part === undefined;
  return part === undefined && (command.part === undefined || command.part < (parts?.size ?? 0));
}

function unfit({ jobId, state }: Pick<JobRecord, 'jobId' | 'state'>): StoredReply {
  return { type: 'refused', refusal: { code: 'jobStateUnfit', jobId, state } };
}

function changed({ jobId, revision }: JobEntry): StoredReply {
  return { type: 'jobChanged', jobId, revision };
}
