import { CommandRefusedError } from '@synod/contracts';
import type { CancelJob, ChangeJob, JobRecord, RetryJob } from '@synod/jobs';
import { failedPrecondition } from '@synod/rpc';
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

export async function cancelOfChild(modules: ChildChangeModules, command: CancelJob): Promise<CancelJob> {
  const job = isChildName(command.jobId) ? await findChild(modules, command) : undefined;
  if (job?.part === undefined) return command;
  if (!isChildName(job.jobId)) return { ...command, jobId: job.jobId };
  return { type: 'cancelJob', jobId: job.part.parent, part: job.part.index, reason: command.reason };
}

export async function changeOfChild(modules: ChildChangeModules, command: ChangeJob): Promise<ChangeJob> {
  const job = isChildName(command.jobId) ? await findChild(modules, command) : undefined;
  return job === undefined ? command : { ...command, jobId: ownId(job) };
}

/**
 * Converts a command to retry a finished child job (a workflow step or array task) into the matching command for its
 * parent. A workflow step that runs one job per item can only be retried as a whole, so a retry of a single item's job
 * is refused.
 */
export async function retryOfChild(modules: ChildChangeModules, command: RetryJob): Promise<RetryJob> {
  const job = await findChild(modules, command);
  if (job?.part === undefined) return command;
  if (!isFinal(job)) return { ...command, jobId: ownId(job) };
  const { parent, index } = job.part;
  const step = (await modules.findJob(parent))?.part;
  if (step !== undefined) {
    const retryCommand = `synod workflow retry ${step.parent} --from ${step.step ?? ''}`;
    throw failedPrecondition(
      'JOB_STATE_UNFIT',
      `A single item of a step can't be retried. To retry all of its items, run: ${retryCommand}`,
    );
  }
  return { type: 'retryJob', jobId: parent, part: index, ifRevision: undefined };
}

async function findChild(
  { findJob, readPoint }: ChildChangeModules,
  { jobId, ifRevision }: CancelJob | ChangeJob | RetryJob,
): Promise<JobRecord | undefined> {
  await readPoint();
  const job = await findJob(jobId);
  if (job?.part === undefined) return undefined;
  if (ifRevision === undefined || ifRevision === job.revision) return job;
  throw new CommandRefusedError({ code: 'revisionMismatch', revision: job.revision });
}

function ownId(job: JobRecord): string {
  if (!isChildName(job.jobId) || isFinal(job)) return job.jobId;
  throw failedPrecondition(
    'JOB_STATE_UNFIT',
    `${job.jobId} is still waiting for its turn: until then it can only be cancelled.`,
  );
}
