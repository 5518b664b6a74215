import type { JobRecord, JobSpec } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { ObservedEntry } from '../observed-entry.js';

const FIRST_LEVEL = 19;

/** Checks that a submission is answered only with jobs of its own handlers, if it is the last command of its entry. */
export function checkMergedHandlers({ commands, levelBefore, findJob }: ObservedEntry): void {
  const command = commands.at(-1)?.body;
  const reply = commands.at(-1)?.reply;
  if (levelBefore < FIRST_LEVEL || command?.type !== 'submitJobs') return;
  if (reply?.type !== 'jobsSubmitted' || reply.replayed) return;
  for (const position of reply.duplicates ?? []) {
    const spec = command.specs[position] as JobSpec;
    const jobId = reply.jobIds[position] ?? '';
    const job = findJob(jobId);
    const mayBeReplaced = command.specs.some(
      ({ onDuplicate }, later) =>
        later > position && reply.jobIds[later] === jobId && (onDuplicate === 'replace' || onDuplicate === 'cancel'),
    );
    if (job === undefined || mayBeReplaced || mayBeIdOfFlow(spec, job)) continue;
    expectThat(
      handlerOf(spec) === handlerOf(job.spec),
      'a submission is not merged into a job of another handler',
      () => `${handlerOf(spec)} into ${jobId}`,
    );
  }
}

/** A job's own id is shared by a handler and a workflow. The workflow may also hold that id for one of its steps. */
function mayBeIdOfFlow(spec: JobSpec, job: JobRecord): boolean {
  const specs = [spec, ...(spec.task.kind === 'workflow' ? spec.task.steps.map((step) => step.job) : [])];
  const isOwnId = spec.alias !== undefined || specs.some(({ keep }) => keep?.freesKey);
  return isOwnId && (handlerOf(spec) === undefined || handlerOf(job.spec) === undefined);
}

function handlerOf({ task }: JobSpec): string | undefined {
  return task.kind === 'handler' ? task.handler : undefined;
}
