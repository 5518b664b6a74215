import type { ChildPlace, JobRecord, RetryJob } from '@synod/jobs';
import { apiError } from '@synod/rpc';
import { isFinal } from '../../kernel/state/job-lookup.js';
import { findChild, leadingJobId, ownId } from './change-children.js';
import type { ChildChangeModules } from './change-children.js';
import { lineageOf, replacementOf } from './replaced-children.js';
import { keptProgress } from './retry-scope.js';

/**
 * Converts a command to retry a finished child job (a workflow step, an item of a step, or an array task) into the
 * matching command for its outermost job. `failedItemsOnly` is kept only where it has an effect.
 */
export async function retryOfChild(
  modules: ChildChangeModules,
  { failedItemsOnly, ...command }: RetryJob,
): Promise<RetryJob> {
  const job = await findChild(modules, command);
  if (job?.part === undefined) return command;
  if (!isFinal(job)) return { ...command, jobId: ownId(job) };
  const { outermost, places } = await lineageOf(modules.findJob, job.part);
  const replacedBy = await replacementOf(modules.findJob, job);
  if (replacedBy !== undefined) throw childReplaced(command.jobId, replacedBy);
  const jobId = (places[0] as ChildPlace).parent;
  if (outermost !== undefined && !isFinal(outermost)) throw parentUnfinished(command.jobId, outermost);
  const path = places.map(({ index }) => index);
  const isItem = job.part.step === undefined && path.length > 1;
  if (isItem && 'skipped' in job) throw itemSkipped(command.jobId, jobId);
  // The state machine can't tell how the other children ended unless the run has kept that.
  if (outermost !== undefined) keptProgress(outermost, path.slice(0, -1));
  const within = path.slice(0, isItem ? -2 : -1);
  const [part, item] = path.slice(within.length);
  const canResume = job.part.step !== undefined || job.spec.task.kind === 'workflow';
  const meansThisJob = command.ifRevision !== undefined || leadingJobId(command.jobId) !== jobId;
  return {
    ...command,
    // Another retry of the run that comes first may replace the job that the caller means.
    ifRevision: meansThisJob ? outermost?.revision : undefined,
    jobId,
    part: part as number,
    ...(item !== undefined && { item }),
    ...(within.length > 0 && { within }),
    ...(failedItemsOnly && canResume && { failedItemsOnly }),
  };
}

function childReplaced(child: string, replacedBy: string): Error {
  return apiError(
    'JOB_STATE_UNFIT',
    `${child} was replaced by ${replacedBy} in an earlier retry. To see how that went, run: synod job show ${replacedBy}. To run it again, run: synod job retry ${replacedBy}`,
    { metadata: { jobId: child, replacedBy } },
  );
}

function itemSkipped(item: string, workflow: string): Error {
  return apiError(
    'JOB_STATE_UNFIT',
    `${item} was skipped, because its item has failed in an earlier step. To make up for that, run: synod workflow retry ${workflow}`,
  );
}

function parentUnfinished(child: string, { jobId, state }: JobRecord): Error {
  return apiError(
    'JOB_STATE_UNFIT',
    `${child} can be retried only after ${jobId} has ended, which is ${state}. To wait for that, run: synod job wait ${jobId}`,
    { metadata: { jobId, state } },
  );
}
