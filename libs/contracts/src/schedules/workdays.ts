import type { ScheduleSpec, SetWorkdays } from '@synod/jobs';
import { ENUM_NAMES } from '@synod/wire';
import type { WireSetWorkdaysRequest } from '@synod/wire';
import { enumCodec } from '../enums.js';
import { enumValue } from '../validation/reader.js';
import { SCHEDULE_ID_RULE } from '../validation/rules.js';
import type { TimingQuery } from './schedule-timing.js';
import { shown, Violations } from '../validation/violations.js';

const DAY_MS = 86_400_000;

const WEEKDAYS = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const DEFAULT_WEEKDAYS = WEEKDAYS.slice(0, 5);
const MAX_LIST_ITEMS = 1_000;
const FIRST_DATE = '1970-01-01';
const LAST_DATE = '2199-12-31';

const readDayOffPolicy = enumValue(enumCodec(ENUM_NAMES.DayOffPolicy), 'skip');

/**
 * Validates a set of working days. The lists are sorted and freed of duplicates, so that equal sets compare as equal.
 * Throws `invalidRequest`, listing every problem.
 */
export function setWorkdaysFromWire({ name: givenName, spec }: WireSetWorkdaysRequest): SetWorkdays {
  const violations = new Violations();
  const name = violations.text('', 'name', givenName, SCHEDULE_ID_RULE);
  if (spec === null) violations.add('', 'spec', 'is missing: say which days are working days');
  const weekdays = readWeekdays(spec?.weekdays, violations);
  const except = readDates('except', spec?.except, violations);
  const also = readDates('also', spec?.also, violations);
  for (const date of also.filter((extra) => except.includes(extra))) {
    violations.add('spec', 'also', `has ${date}, which is in except too: remove it from one of them`);
  }
  violations.throwIfAny();
  return { type: 'setWorkdays', name, days: { weekdays, except, also } };
}

export function workdaysNameFromWire(request: { readonly name: string }): string {
  const violations = new Violations();
  const name = violations.text('', 'name', request.name, SCHEDULE_ID_RULE);
  violations.throwIfAny();
  return name;
}

/**
 * Reads the fields `workdays` and `onDayOff` of a message at `path`. The default policy is left out, so that naming it
 * changes no definition, and older clients can still edit the schedule.
 */
export function readWorkdays(
  wire: { readonly workdays?: string | undefined; readonly onDayOff?: unknown },
  path: string,
  violations: Violations,
): Pick<ScheduleSpec, 'workdays' | 'onDayOff'> {
  const onDayOff = readDayOffPolicy(wire.onDayOff, violations, path, 'on_day_off');
  if (wire.workdays === undefined) {
    if (onDayOff !== 'skip') {
      violations.add(path, 'on_day_off', 'needs workdays, which says what a day off is: name a set, or remove it');
    }
    return {};
  }
  const workdays = violations.text(path, 'workdays', wire.workdays, SCHEDULE_ID_RULE);
  return onDayOff === 'skip' ? { workdays } : { workdays, onDayOff };
}

/** Refuses to move an interval whose times of day vary. A change of the working days could repeat them (ADR 0078). */
export function requireMovableTimes(
  when: TimingQuery | undefined,
  { onDayOff }: Pick<ScheduleSpec, 'onDayOff'>,
  path: string,
  violations: Violations,
): void {
  if (onDayOff === undefined || when?.timing.kind !== 'every') return;
  const { everyMs } = when.timing;
  if (DAY_MS % everyMs === 0 || everyMs % DAY_MS === 0) return;
  violations.add(
    path,
    'on_day_off',
    'needs the same times on each day: use cron, or an interval that divides a day or is whole days',
  );
}

function readWeekdays(value: unknown, violations: Violations): readonly string[] {
  const given = violations.list('spec', 'weekdays', value, MAX_LIST_ITEMS);
  for (const day of given) {
    if (typeof day === 'string' && WEEKDAYS.includes(day)) continue;
    violations.add('spec', 'weekdays', `has ${shown(day)}: the days are ${WEEKDAYS.join(', ')}`);
  }
  return given.length === 0 ? DEFAULT_WEEKDAYS : WEEKDAYS.filter((day) => given.includes(day));
}

function readDates(field: string, value: unknown, violations: Violations): readonly string[] {
  const dates = new Set<string>();
  for (const date of violations.list('spec', field, value, MAX_LIST_ITEMS)) {
    if (isDate(date)) dates.add(date);
    else violations.add('spec', field, `has ${shown(date)}: write a date from 1970 to 2199, such as 2026-12-25`);
  }
  return [...dates].sort();
}

function isDate(value: unknown): value is string {
  if (typeof value !== 'string' || value < FIRST_DATE || value > LAST_DATE) return false;
  // `Date.parse` accepts other forms, and days such as 30 February. Neither is written back unchanged.
  const timeMs = Date.parse(value);
  return !Number.isNaN(timeMs) && new Date(timeMs).toISOString().slice(0, 10) === value;
}
