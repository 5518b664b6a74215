import { CommandRefusedError } from '@synod/contracts';
import { CHILD_REVISIONS_LEVEL } from '@synod/jobs';
import type { CancelJob, ChangeJob, JobRecord, JobsView, RetryJob } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { isFinal } from '../../kernel/state/job-lookup.js';
import type { FindJob } from '../../kernel/state/job-lookup.js';

// Users can name a child job of a workflow or array through its parent, such as `ID.load` for the step `load`. Commands
// in the log can't use such names: they need the child's own id, or its parent's id and an index. These functions
// translate the names. Commands for other jobs are returned unchanged.

export interface ChildChangeModules {
  readonly findJob: FindJob;
  /** Resolves once `findJob` sees every write that was acknowledged before the call. */
  readonly readPoint: () => Promise<unknown>;
}

/** True if `jobId` names a child job through its parent, as `ID.load` names the step `load` of the workflow `ID`. */
export function isChildName(jobId: string): boolean {
  return jobId.includes('.');
}

/** Returns the job id with which the name of a child job begins. For a child without a job, that is its nearest job. */
export function leadingJobId(name: string): string {
  return name.split('.', 1)[0] as string;
}

/** Whether the child is inside a nested workflow that has no job, so that no command can reach it. */
export function lacksParentJob({ part }: JobRecord): boolean {
  return part !== undefined && isChildName(part.parent);
}

/** Returns the error for a request about a child for which {@link lacksParentJob} holds. */
export function parentNotStarted({ jobId, part }: JobRecord, advice: string): Error {
  return apiError(
    'JOB_STATE_UNFIT',
    `${jobId} is inside ${part?.parent}, which is still waiting for its turn: ${advice}.`,
  );
}

export async function cancelOfChild(
  modules: ChildChangeModules,
  command: CancelJob,
  view: Pick<JobsView, 'featureLevel'>,
): Promise<CancelJob> {
  const job = isChildName(command.jobId) ? await findChild(modules, command) : undefined;
  if (job?.part === undefined) return command;
  if (!isChildName(job.jobId)) return { ...command, jobId: job.jobId };
  if (lacksParentJob(job)) {
    if (isFinal(job)) return command;
    throw parentNotStarted(job, 'cancel that as a whole, or try again when it has started');
  }
  const { reason, force } = command;
  return {
    type: 'cancelJob',
    jobId: job.part.parent,
    part: job.part.index,
    reason,
    ...(force && { force }),
    ...whileWaiting(job, command, view),
  };
}

export async function changeOfChild(
  modules: ChildChangeModules,
  command: ChangeJob,
  view: Pick<JobsView, 'featureLevel'>,
): Promise<ChangeJob> {
  const job = isChildName(command.jobId) ? await findChild(modules, command) : undefined;
  if (job?.part === undefined) return command;
  if (command.correction !== undefined)
    throw new CommandRefusedError({ code: 'payloadUnchangeable', jobId: command.jobId, cause: 'childJob' });
  const { parent, index, step } = job.part;
  if (!isChildName(job.jobId) || isFinal(job)) return { ...command, jobId: job.jobId };
  if (lacksParentJob(job)) throw parentNotStarted(job, 'change that as a whole, or try again when it has started');
  // The child has no job yet. A step has a definition of its own in its workflow, but an array task has none.
  if (step !== undefined && command.delayMs === undefined)
    return { ...command, jobId: parent, part: index, ifRevision: undefined, ...whileWaiting(job, command, view) };
  throw apiError(
    'JOB_STATE_UNFIT',
    `${job.jobId} is still waiting for its turn: change ${parent} instead, or try again when its turn has come.`,
  );
}

/** A child that waits for its turn may get its job before the command is applied, so the log checks the revision too. */
function whileWaiting(
  child: JobRecord,
  { ifRevision }: CancelJob | ChangeJob,
  { featureLevel }: Pick<JobsView, 'featureLevel'>,
): Pick<CancelJob, 'ifPartRevision'> {
  if (ifRevision === undefined || isFinal(child) || featureLevel < CHILD_REVISIONS_LEVEL) return {};
  return { ifPartRevision: ifRevision };
}

/** Returns the child job that a command names, or undefined if it names none. Checks the command's `ifRevision`. */
export async function findChild(
  { findJob, readPoint }: ChildChangeModules,
  { jobId, ifRevision }: CancelJob | ChangeJob | RetryJob,
): Promise<JobRecord | undefined> {
  await readPoint();
  const job = await findJob(jobId);
  if (job?.part === undefined) return undefined;
  if (ifRevision === undefined || ifRevision === job.revision) return job;
  throw new CommandRefusedError({ code: 'revisionMismatch', revision: job.revision });
}

/** Returns the id of a child's own job. Throws if that job has not been created yet. */
export function ownId(job: JobRecord): string {
  if (!isChildName(job.jobId) || isFinal(job)) return job.jobId;
  throw apiError(
    'JOB_STATE_UNFIT',
    `${job.jobId} is still waiting for its turn, so there is nothing to retry. To see why, run: synod job explain ${job.jobId}`,
  );
}
