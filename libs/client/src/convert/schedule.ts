import { readSchedule, writeScheduleSpec, writeTiming } from '@synod/wire';
import type {
  GivenScheduleSpec,
  GivenTiming,
  ReadScheduleSpec,
  ReadTiming,
  WireSchedule,
  WireScheduleSpecInput,
  WireTimingInput,
} from '@synod/wire';
import type {
  OnRequest,
  Schedule,
  ScheduleDefinition,
  ScheduleSpec,
  ScheduleTiming,
} from '../schedules/schedule-types.js';
import { refuseUnset } from '../arguments/check-arguments.js';
import { settingsOf } from '../arguments/settings.js';
import { isObject, withoutUnset } from '../values/plain.js';
import { checked, fieldNamesOf, invalid, required, within } from './checks.js';
import { givenParameters } from './parameters.js';
import { givenSpec, withTask } from './spec.js';
import { withoutTrace } from './trace-labels.js';

const TIMING_FIELDS = ['cron', 'timeZone', 'dst', 'everyMs', 'offsetMs'];
const SCHEDULE_FIELDS = [...fieldNamesOf('ScheduleSpec'), ...TIMING_FIELDS];
const NEVER_FIRES = 'make a schedule that never fires by itself';
const UNSET_TIMING = { cron: NEVER_FIRES, everyMs: NEVER_FIRES, timing: NEVER_FIRES };

/** Converts a schedule to its protobuf form. @throws SynodClientError `invalidArgument` */
export function scheduleSpecToWire(spec: ScheduleDefinition | ScheduleSpec): WireScheduleSpecInput {
  const { timing, job, params, ...rules } = withNestedTiming(settingsOf(spec, 'spec', SCHEDULE_FIELDS));
  const given = {
    ...rules,
    timing: givenTiming(timing),
    params: params && givenParameters(params),
    job: required(job, 'job') && withoutTrace(within('job', () => givenSpec(job))),
  };
  return writeScheduleSpec(checked('ScheduleSpec', given));
}

/** Moves top-level timing fields, such as `cron`, into `timing`, which coordinators of all versions understand. */
function withNestedTiming(given: ScheduleDefinition | ScheduleSpec): ScheduleSpec {
  const { cron, timeZone, dst, everyMs, offsetMs, ...spec } = given as ScheduleSpec & GivenScheduleSpec;
  const { timing = { onRequest: true } }: Partial<ScheduleSpec> = spec;
  // A schedule that runs only on request keeps its time zone beside the timing.
  const isOnRequest = cron === undefined && everyMs === undefined && isObject(timing) && 'onRequest' in timing;
  const timingFields = Object.entries({
    cron,
    timeZone: isOnRequest ? undefined : timeZone,
    dst,
    everyMs,
    offsetMs,
  }).filter(([, value]) => value !== undefined);
  if (isOnRequest && spec.timing === undefined) refuseUnset(given, UNSET_TIMING);
  if (timingFields.length === 0) return { ...spec, timing, ...(timeZone === undefined ? {} : { timeZone }) };
  if (spec.timing !== undefined)
    throw invalid(timingFields[0]?.[0] ?? '', "can't be combined with `timing`: give only one of them");
  if (cron === undefined && everyMs === undefined)
    throw invalid(
      timingFields[0]?.[0] ?? '',
      'needs `cron` or `everyMs`: a schedule without them runs only on request',
    );
  return { ...spec, timing: Object.fromEntries(timingFields) as unknown as ScheduleTiming };
}

/**
 * Converts a schedule's cron expression or interval to its protobuf form. @throws SynodClientError `invalidArgument`
 */
export function timingToWire(timing: ScheduleTiming): WireTimingInput {
  return writeTiming(givenTiming(timing));
}

function givenTiming(given: ScheduleTiming | OnRequest): GivenTiming {
  const timing = withoutUnset(settingsOf(given, 'timing', [...TIMING_FIELDS, 'onRequest']));
  if ('onRequest' in timing) return checked('Timing', timing, 'timing.');
  if (!('cron' in timing)) return { interval: checked('IntervalTiming', timing, 'timing.') };
  const { cron: expression, ...rest } = timing;
  return { cron: checked('CronTiming', { timeZone: 'UTC', dst: 'cron' as const, ...rest, expression }, 'timing.') };
}

export function scheduleFromWire(wire: WireSchedule): Schedule {
  const { spec, fired, caughtUp, skipped, missed, ...schedule } = readSchedule(wire);
  return {
    ...schedule,
    spec: scheduleSpecOf(spec),
    counts: { fired, caughtUp, skipped, missed },
  };
}

export function scheduleSpecOf(spec: ReadScheduleSpec | undefined): Schedule['spec'] {
  return {
    overlap: 'skip',
    catchUp: 'latest',
    ...spec,
    timing: timingOf(spec?.timing),
    job: withTask(spec?.job ?? { queue: '' }),
  };
}

function timingOf({ cron, interval, onRequest }: Partial<ReadTiming> = {}): ScheduleTiming | OnRequest {
  if (onRequest) return { onRequest };
  if (cron === undefined) return interval ?? { everyMs: 0, offsetMs: 0 };
  const { expression, ...rest } = cron;
  return { cron: expression, ...rest };
}
