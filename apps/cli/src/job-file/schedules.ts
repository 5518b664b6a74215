import type { JobSpec, ScheduleDefinition } from '@synod/client';
import { parseTime } from '../flags/time-text.js';
import {
  flag,
  isFields,
  keysOf,
  malformed,
  messageOf,
  needsOne,
  parsed,
  refuseUnknown,
  scalar,
  type Fields,
  type Reader,
} from './fields.js';
import type { FilePlace } from './file-place.js';

/** A schedule of a file. */
export interface ScheduleOfFile {
  readonly place: FilePlace;
  readonly scheduleId: string;
  readonly spec: ScheduleDefinition;
  /** Undefined: as it is; true or false: to be paused, or to go on. */
  readonly paused: boolean | undefined;
  readonly pauseReason?: string | undefined;
}

/** Reads what a schedule runs. */
export type JobReader = (job: unknown, place: FilePlace) => JobSpec;

const WHEN = ['cron', 'timeZone', 'dst', 'every', 'offset', 'everyMs', 'offsetMs'] as const;
const KEYS: readonly string[] = [
  'cron',
  'timeZone',
  'dst',
  'every',
  'offset',
  'jitter',
  'overlap',
  'catchUp',
  'window',
  'from',
  'until',
  'paused',
  'job',
  'jobs',
  ...keysOf('ScheduleSpec').filter((key) => key !== ''),
];

/**
 * `schedules: {backup: {cron: "30 2 * * *", timeZone: Europe/Berlin, job: {exec: …}}}`: all that is to be set of each; keys are those of
 * `synod schedule create`. Which words there are for `dst`, `overlap` and `catchUp` is for the client to say.
 */
export function parseSchedules(schedules: unknown, place: FilePlace, parseJob: JobReader): ScheduleOfFile[] {
  if (!isFields(schedules)) throw malformed(place, 'needs a mapping of ids to schedules');
  return Object.entries(schedules).map(([scheduleId, fields]) => {
    const at = place.at(scheduleId);
    const paused =
      isFields(fields) && fields['paused'] !== undefined ? flag(fields['paused'], at.at('paused')) : undefined;
    return { place: at, scheduleId, spec: parseSchedule(fields, at, parseJob), paused };
  });
}

/** One of them. */
export function parseSchedule(fields: unknown, at: FilePlace, parseJob: JobReader): ScheduleDefinition {
  if (!isFields(fields)) throw malformed(at, 'needs a mapping');
  refuseUnknown(fields, KEYS, at);
  const { job, jobs, timing, ...rules } = fields;
  if (job === undefined && jobs === undefined) throw malformed(at, 'has no job: say what it runs');
  needsOne(fields, ['job', 'jobs'], at);
  const twice = timing === undefined ? undefined : WHEN.find((key) => rules[key] !== undefined);
  if (twice !== undefined) throw malformed(at.at(twice, ''), `has timing, and ${twice} beside it: give one of them`);
  const spec = rulesOf({ ...rules, ...besideJob(timing ?? {}, at) }, at);
  return {
    ...spec,
    job: job === undefined ? parseJob({ jobs }, at) : parseJob(job, at.at('job')),
  } as ScheduleDefinition;
}

/** The same in the forms of the client, `{cron, timeZone}`, and of HTTP's answers, `{cron: {expression, timeZone}}`. */
function besideJob(timing: unknown, at: FilePlace): Fields {
  if (!isFields(timing)) throw malformed(at.at('timing'), 'needs a mapping');
  const { cron, interval } = timing;
  if (isFields(interval)) return interval;
  if (!isFields(cron)) return timing;
  const { expression, ...clock } = cron;
  return { cron: expression, ...clock };
}

/** All but its job. */
function rulesOf(fields: Fields, at: FilePlace): Omit<ScheduleDefinition, 'job'> {
  const { timeZone } = fields;
  const bound: Reader = (value, place) =>
    parsed(value, place, (text) => parseTime(text, timeZone === undefined ? undefined : () => scalar(timeZone, at)));
  const rules = messageOf<Partial<Record<string, unknown>>>('ScheduleSpec', fields, at, {
    startAtMs: bound,
    endAtMs: bound,
  });
  const { cron, everyMs: every, offsetMs: offset, dst, catchUpWindowMs } = rules;
  needsOne({ cron, every }, ['cron', 'every'], at);
  const stray = Object.entries(cron === undefined ? { timeZone, dst } : { offset }).find(
    ([, value]) => value !== undefined,
  );
  if (stray !== undefined)
    throw malformed(at, `has the key ${stray[0]}, which goes with ${cron === undefined ? 'cron' : 'every'}`);
  return { ...(catchUpWindowMs === undefined ? {} : { catchUp: 'window' }), ...rules };
}
