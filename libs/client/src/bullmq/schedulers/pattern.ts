// Translates a pattern of cron-parser, which BullMQ uses, into a cron expression that fires on the same days. BullMQ has
// already rejected the patterns that cron-parser can't read.
import { refuse } from '../errors.js';

const MACROS: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@hourly': '0 * * * *',
  '@minutely': '* * * * *',
  '@secondly': '* * * * * *',
  '@weekdays': '0 0 * * 1-5',
  '@weekends': '0 0 * * 0,6',
};
/** cron-parser puts the first of these in front of a pattern that has fewer than six fields. */
const MISSING_FIELDS = ['0', '*', '*', '*', '*', '*'];
const WEEKDAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];

export interface Pattern {
  /** The expression for the cluster. */
  readonly cron: string;
  readonly hours: ReadonlySet<number>;
  readonly firesOncePerHour: boolean;
}

export function translatePattern(pattern: string): Pattern {
  const given = (MACROS[pattern] ?? pattern).trim().toLowerCase().replaceAll('?', '*').split(/\s+/);
  const fields = [...MISSING_FIELDS.slice(0, MISSING_FIELDS.length - given.length), ...given];
  const [second = '', minute = '', hour = '', day = '', month = '', weekday = ''] = fields;
  if (/(?<!t)h/.test(given.join(' '))) refuse('H in a pattern', 'choose a value in its place');
  // BullMQ fires on the days that match either field, unless one is a lone `*`. In cron, a leading `*` is enough.
  const days = day === '*' || weekday === '*' ? day : day.replace(/^\*/, '1-31');
  const translated = [
    ...(second === '0' ? [] : [withoutWideSteps(second, 0, 59)]),
    withoutWideSteps(minute, 0, 59),
    withoutWideSteps(hour, 0, 23),
    withoutWideSteps(days, 1, 31).toUpperCase(),
    withoutWideSteps(withNumbers(month, MONTHS, 1), 1, 12),
    namedWeekdays(withNumbers(weekday, WEEKDAYS, 0)),
  ];
  return {
    cron: translated.join(' '),
    hours: new Set(valuesOf(hour, 0, 23)),
    firesOncePerHour: valuesOf(second, 0, 59).length * valuesOf(minute, 0, 59).length === 1,
  };
}

function withNumbers(field: string, names: readonly string[], first: number): string {
  return field.replace(/[a-z]{3}/g, (name) => String(names.indexOf(name) + first));
}

/** The cluster refuses a step that exceeds its field, and older clusters refuse one after a single value. */
function withoutWideSteps(field: string, min: number, max: number): string {
  const isPortable = (item: string) => !/^\d+\//.test(item) && Number(item.split('/')[1] ?? 1) <= max - min + 1;
  return field
    .split(',')
    .map((item) => (isPortable(item) ? item : valuesOf(item, min, max).join(',')))
    .join(',');
}

/** Names leave no doubt about Sunday, which the two dialects treat differently in steps. */
function namedWeekdays(field: string): string {
  if (field === '*') return field;
  const items = field.split(',').flatMap((item) => {
    const [, days = '', suffix = ''] = /^(.*?)(l|#\d+)?$/.exec(item) ?? [];
    return valuesOf(days, 0, 7).map((day) => `${WEEKDAYS[day % 7]}${suffix.toUpperCase()}`);
  });
  return [...new Set(items)].join(',');
}

function valuesOf(field: string, min: number, max: number): number[] {
  return field.split(',').flatMap((item) => {
    const [range = '', step] = item.replace('*', `${min}-${max}`).split('/');
    const [first = min, last = step ? max : first] = range.split('-').map(Number);
    const size = Number(step ?? 1);
    return Array.from({ length: Math.floor((last - first) / size) + 1 }, (_, index) => first + index * size);
  });
}
