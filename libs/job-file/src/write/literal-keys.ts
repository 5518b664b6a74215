import type { JobSpec, ScheduleDefinition } from '@synod/client';
import { StepOrder } from '@synod/wire/browser';
import { comparedPathFindings } from '../notices/compared-paths.js';
import { IGNORE_KEY, keyName, type Finding } from '../notices/finding.js';
import { commandErrors, orderErrors } from '../notices/job-errors.js';
import { jobKeyFindings } from '../notices/key-findings.js';
import { errorsWithoutTimes, scheduleErrors } from '../notices/schedule-errors.js';
import type { Fields } from '../read/fields.js';
import { allJobsOf } from '../read/inner-jobs.js';

/** Returns an `x-synod-ignore` field that lists the job's refused keys, so that its export can be applied again. */
export function literalKeysField(job: JobSpec): Fields {
  return ignoring(errorsIn(job));
}

/** Like {@link literalKeysField}, for a schedule and its job. */
export function literalKeysOfSchedule(spec: ScheduleDefinition): Fields {
  return ignoring([...scheduleErrors(spec), ...errorsIn(spec.job)]);
}

/**
 * Like {@link literalKeysOfSchedule}, for the console, which would grow by a quarter with the code that works out times.
 * So `until` is listed for every schedule that has both bounds and no next time, because it may never have had one.
 */
export function literalKeysWithoutTimes(spec: ScheduleDefinition, hasNextTime: boolean): Fields {
  const mayNeverFire = !hasNextTime && spec.startAtMs !== undefined && spec.endAtMs !== undefined;
  return ignoring([...(mayNeverFire ? [{ key: ['until'] }] : []), ...errorsWithoutTimes(spec), ...errorsIn(spec.job)]);
}

function errorsIn(job: JobSpec): Finding[] {
  return allJobsOf(job).flatMap((inner) => [...jobKeyFindings(inner), ...commandErrors(inner), ...stepErrors(inner)]);
}

function stepErrors({ workflow }: JobSpec): Finding[] {
  // An export writes `needs: []` where a step needs it.
  const steps = workflow?.steps.map((step) => ({ needs: {}, ...step })) ?? [];
  const order = new StepOrder(steps);
  const byName = new Map(steps.map((step) => [step.name, step]));
  return steps.flatMap((step) => [...orderErrors(step, order), ...comparedPathFindings(step, byName)]);
}

function ignoring(errors: readonly Pick<Finding, 'key'>[]): Fields {
  return errors.length === 0 ? {} : { [IGNORE_KEY]: [...new Set(errors.map(({ key }) => keyName(key)))] };
}
