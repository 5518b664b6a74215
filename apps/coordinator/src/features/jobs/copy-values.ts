import { changedValuesFromWire } from '@synod/contracts';
import { withInputs } from '@synod/jobs';
import type { JobRecord, JobsView } from '@synod/jobs';
import { apiError } from '@synod/rpc';

/**
 * Returns `job` with the parameter values that a request gives for its copy. A job doesn't store which values are
 * allowed, so only the run of a schedule that still exists can get other values.
 */
export function withOtherValues(
  view: Pick<JobsView, 'schedule'>,
  job: JobRecord,
  given: Readonly<Record<string, string>>,
): JobRecord {
  if (Object.keys(given).length === 0) return job;
  const { jobId, firing, spec } = job;
  const schedule = firing && view.schedule(firing.scheduleId);
  if (schedule === undefined) {
    throw apiError(
      'JOB_STATE_UNFIT',
      `Job ${jobId} is not a run of an existing schedule, so its copy can't get other values: submit its job file with them.`,
    );
  }
  const params = changedValuesFromWire(given, spec, schedule.spec.params ?? []);
  return { ...job, spec: withInputs(spec, { ...spec.inputs, params }) };
}
