import { unreachable } from '@synod/base';
import type { Firing, JobSpec, Task } from '../../model/records/job.js';

/**
 * The names of the environment variables and HTTP headers that tell a job which schedule started it, and for which
 * scheduled time.
 */
export const SCHEDULE_ID_ENV = 'SYNOD_SCHEDULE_ID';
export const NOMINAL_TIME_ENV = 'SYNOD_NOMINAL_TIME_MS';
export const SCHEDULE_ID_HEADER = 'Synod-Schedule-Id';
export const NOMINAL_TIME_HEADER = 'Synod-Nominal-Time-Ms';

/**
 * Adds the schedule id and scheduled time to a task's environment or headers. This is done only when the spec is sent
 * to a worker. The stored spec thus stays the same for all of a schedule's jobs, so they can share it.
 */
export function withFiring(spec: JobSpec, firing: Firing | undefined): JobSpec {
  return firing === undefined ? spec : { ...spec, task: taskOf(spec.task, firing) };
}

function taskOf(task: Task, { scheduleId, nominalMs }: Firing): Task {
  switch (task.kind) {
    case 'exec':
      return { ...task, env: { ...task.env, [SCHEDULE_ID_ENV]: scheduleId, [NOMINAL_TIME_ENV]: `${nominalMs}` } };
    case 'http': {
      const facts = { [SCHEDULE_ID_HEADER]: scheduleId, [NOMINAL_TIME_HEADER]: `${nominalMs}` };
      return { ...task, headers: { ...task.headers, ...facts } };
    }
    case 'handler':
    case 'wait':
    case 'workflow':
      return task;
    default:
      return unreachable(task);
  }
}
