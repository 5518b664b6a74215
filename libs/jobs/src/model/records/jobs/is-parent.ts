import type { JobSpec } from './job.js';

/** Whether the spec is a workflow, an array or a broadcast: a job that runs child jobs instead of running itself. */
export function isParent({ task, array, broadcast }: JobSpec): boolean {
  return task.kind === 'workflow' || array !== undefined || broadcast !== undefined;
}
