import { isParent } from '@synod/jobs';
import type { JobSpec, ReadyClass, ReadyJob } from '@synod/jobs';

/** Whether a job with this spec runs on a worker, and needn't wait for a time. */
export function mayStartAtOnce(spec: JobSpec): boolean {
  return !isParent(spec) && (spec.delayMs ?? 0) === 0 && spec.runAtMs === undefined;
}

/**
 * Describes a job that is being submitted as if it were ready, in a class of its own. The job has no id yet, so the
 * caller makes one up.
 */
export function futureJobClass(spec: JobSpec, jobId: string): ReadyClass {
  const { queue, workerLabels, resources, constraints, placement, placementKey, priority = 0 } = spec;
  const task: ReadyClass['task'] =
    spec.task.kind === 'handler' ? { kind: 'handler', handler: spec.task.handler } : { kind: spec.task.kind };
  const job: ReadyJob = { jobId, revision: 0, priority, placement, placementKey };
  if (spec.limitKey !== undefined) Object.assign(job, { limitKey: spec.limitKey });
  if (spec.ownPlacement) Object.assign(job, { ownPlacement: true });
  return {
    classKey: `future ${JSON.stringify([queue, task, workerLabels, resources, constraints])}`,
    queue,
    task,
    workerLabels,
    resources,
    constraints,
    first: () => job,
    jobs: () => [job].values(),
  };
}
