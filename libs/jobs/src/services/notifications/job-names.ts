import type { JobNames } from '../../model/records/cluster/notification.js';
import type { JobSpec } from '../../model/records/jobs/job.js';

/** Returns what an alert calls a job, and its limit key and description. Neither a payload nor a secret is read. */
export function namesOfJob({ task, labels, limitKey, description }: JobSpec): JobNames {
  const name = labels['name'];
  return {
    ...(task.kind === 'handler' && { handler: task.handler }),
    ...(name && { name }),
    ...(limitKey && { limitKey }),
    ...(description && { description }),
  };
}
