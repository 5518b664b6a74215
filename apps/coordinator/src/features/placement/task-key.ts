import type { JobSpec } from '@synod/jobs';

/**
 * Returns a key that groups similar jobs, whose durations can be compared. The key leaves out a job's
 * arguments, because they usually differ for every job.
 */
export function taskKeyOf({ queue, task }: JobSpec): string {
  switch (task.kind) {
    case 'exec': {
      const key = `${queue} exec ${task.script === undefined ? task.command : 'script'}`;
      return task.image === undefined ? key : `${key} in ${task.image}`;
    }
    case 'handler':
      return `${queue} handler ${task.handler}`;
    default:
      return `${queue} ${task.kind}`;
  }
}
