import { WORKFLOW_CORRECTIONS_LEVEL } from '@synod/jobs';
import type { ChildPlace, JobRecord, JobsView, RetryJob } from '@synod/jobs';
import { failedPrecondition } from '@synod/rpc';
import { isFinal } from '../../kernel/state/job-lookup.js';
import { findChild, ownId } from './change-children.js';
import type { ChildChangeModules } from './change-children.js';

/**
 * Converts a command to retry a finished child job (a workflow step, an item of a step, or an array task) into the
 * matching command for its workflow or array. `failedItemsOnly` is kept only where it has an effect, so that a cluster
 * below feature level 10 doesn't refuse the retry.
 */
export async function retryOfChild(
  modules: ChildChangeModules,
  { failedItemsOnly, ...command }: RetryJob,
  view: Pick<JobsView, 'featureLevel'>,
): Promise<RetryJob> {
  const job = await findChild(modules, command);
  if (job?.part === undefined) return command;
  if (!isFinal(job)) return { ...command, jobId: ownId(job) };
  const { parent, index, step: name } = job.part;
  const parentJob = await modules.findJob(parent);
  const step = parentJob?.part;
  const outermost = step === undefined ? parentJob : await modules.findJob(step.parent);
  if (outermost !== undefined && !isFinal(outermost)) throw parentUnfinished(command.jobId, outermost);
  const ofParent = { ...command, ifRevision: undefined };
  if (step !== undefined) {
    if ('skipped' in job) throw itemSkipped(command.jobId, step);
    checkItemKept(outermost, step, index);
    return { ...ofParent, jobId: step.parent, part: step.index, item: index };
  }
  const skipsItems = failedItemsOnly && name !== undefined && view.featureLevel >= WORKFLOW_CORRECTIONS_LEVEL;
  return { ...ofParent, jobId: parent, part: index, ...(skipsItems && { failedItemsOnly }) };
}

function itemSkipped(item: string, { parent }: ChildPlace): Error {
  return failedPrecondition(
    'JOB_STATE_UNFIT',
    `${item} was skipped, because its item has failed in an earlier step. To make up for that, run: synod workflow retry ${parent}`,
  );
}

function parentUnfinished(child: string, { jobId, state }: JobRecord): Error {
  return failedPrecondition(
    'JOB_STATE_UNFIT',
    `${child} can be retried only after ${jobId} has ended, which is ${state}. To wait for that, run: synod job wait ${jobId}`,
    { metadata: { jobId, state } },
  );
}

/** Throws if the finished workflow doesn't know how the step's other items ended, so that they would all run again. */
function checkItemKept(workflow: JobRecord | undefined, step: ChildPlace, item: number): void {
  if (workflow === undefined) return;
  const tasks = workflow.parts?.notes.find(({ index }) => index === step.index)?.tasks;
  if (tasks !== undefined && item < tasks.size) return;
  const retryCommand = `synod workflow retry ${step.parent} --from ${step.step ?? ''}`;
  throw failedPrecondition(
    'JOB_STATE_UNFIT',
    `This run has not kept the items of step ${step.step ?? ''}, so a single item can't be retried. To retry all of them, run: ${retryCommand}`,
  );
}
