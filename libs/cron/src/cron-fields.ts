import { cronInvalid } from './cron-error.js';

/** A validated cron expression with names replaced by numbers, as {@link WallTimes} passes it to croner. */
export interface CronPattern {
  /** Six fields: second, minute, hour, day of month, month, day of week. */
  readonly fields: string;
  /**
   * True if the second, minute or hour field starts with `*`. This matters when daylight saving time changes: such a
   * schedule simply follows the wall clock, whereas any other is treated as a fixed time of day that must run once. See
   * "special considerations" in cron(8).
   */
  readonly isWildcard: boolean;
  /**
   * If true, a date must match both the day-of-month field and the day-of-week field. If false, matching one of them is
   * enough. The value is true when at least one of the two fields starts with `*` (as in crontab(5)) or is `?`.
   */
  readonly bothDays: boolean;
}

interface FieldRules {
  readonly name: string;
  readonly minimum: number;
  readonly maximum: number;
  /** Lower-case names of the values. A name stands for its index plus `minimum`. */
  readonly names: readonly string[];
  /** Matches the field's special forms, such as `L`, `15W` or `5#2`. */
  readonly special: RegExp | undefined;
  readonly allowed: string;
}

const MONTHS = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const DAYS = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];
const COMBINED = 'combined as lists (1,2), ranges (1-5), steps (*/15, 5/15, 10-50/20) or *';

const SECOND = numeric('second', 0, 59);
const MINUTE = numeric('minute', 0, 59);
const HOUR = numeric('hour', 0, 23);
const DAY_OF_MONTH: FieldRules = {
  ...numeric('day of month', 1, 31),
  special: /^(?:l|(?:[1-9]|[12]\d|3[01])w|lw)$/,
  allowed: `1 to 31, L (last day), 15W (weekday nearest to the 15th), LW (last weekday), ${COMBINED}`,
};
const MONTH: FieldRules = {
  ...numeric('month', 1, 12),
  names: MONTHS,
  allowed: `1 to 12 or jan to dec, ${COMBINED}`,
};
const DAY_OF_WEEK: FieldRules = {
  ...numeric('day of week', 0, 7),
  names: DAYS,
  special: /^(?:[0-7]|sun|mon|tue|wed|thu|fri|sat)(?:#[1-5]|l)$/,
  allowed: `0 to 7 (0 and 7 are Sunday) or sun to sat, 5#2 (second Friday), 5L (last Friday), ${COMBINED}`,
};

/** The fields of an expression, in their order. */
export const CRON_FIELDS = [SECOND, MINUTE, HOUR, DAY_OF_MONTH, MONTH, DAY_OF_WEEK];

export const MACROS: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

const MAX_EXPRESSION_LENGTH = 1_000;

/**
 * Parses and validates a cron expression. It has either five fields, starting with the minute, or six, starting with
 * the second. Throws `cronInvalid`, which names the invalid field.
 */
export function parseCronFields(expression: string): CronPattern {
  const text = expression.trim();
  if (text.length > MAX_EXPRESSION_LENGTH) {
    throw cronInvalid('expression', `${text.slice(0, 40)}…`, `at most ${MAX_EXPRESSION_LENGTH} characters`);
  }
  const parts = (text.startsWith('@') ? macro(text) : text).split(/\s+/);
  if (parts.length === 5) parts.unshift('0');
  if (parts.length !== 6) {
    throw cronInvalid(
      'expression',
      text,
      'five fields (minute, hour, day of month, month, day of week), six with the second in front, or a macro such as @daily',
    );
  }
  const [second, minute, hour, dayOfMonth, month, dayOfWeek] = parts as [
    string,
    string,
    string,
    string,
    string,
    string,
  ];
  const fields = [
    checkedField(SECOND, second),
    checkedField(MINUTE, minute),
    checkedField(HOUR, hour),
    checkedField(DAY_OF_MONTH, dayOfMonth === '?' ? '*' : dayOfMonth),
    checkedField(MONTH, month),
    checkedField(DAY_OF_WEEK, dayOfWeek === '?' ? '*' : dayOfWeek),
  ];
  return {
    fields: fields.join(' '),
    isWildcard: [second, minute, hour].some((field) => field.startsWith('*')),
    bothDays: [dayOfMonth, dayOfWeek].some((field) => field.startsWith('*') || field === '?'),
  };
}

/**
 * Refuses a cron expression whose weekday numbers are ambiguous. Quartz and AWS number Sunday as 1, whereas cron
 * numbers it as 0. Two signs suggest that an expression was written for Quartz or AWS: a `?` field, or six fields with
 * a weekday such as `6L`. The `cronInvalid` error shows both interpretations, written with day names. Schedules that
 * are already stored are not checked.
 */
export function refuseForeignWeekdays(expression: string): void {
  const fields = expression.trim().split(/\s+/);
  const dayOfWeek = fields.at(-1) ?? '';
  const isForeign = fields.includes('?') || (fields.length === 6 && /\dl$/i.test(dayOfWeek));
  const withNames = (sunday: number): string =>
    dayOfWeek.replace(WEEKDAY_NUMBER, (digit) => DAYS[(Number(digit) - sunday + 7) % 7] ?? digit);
  if (!isForeign || fields.length < 5 || withNames(0) === dayOfWeek) return;
  const allowed = `names of days: ${withNames(1)} where 1 is Sunday, as Quartz and AWS count, or ${withNames(0)} where 0 is`;
  throw cronInvalid(DAY_OF_WEEK.name, dayOfWeek, allowed);
}

/** Matches a weekday number, but not the 2 in `mon#2` or a step size. */
const WEEKDAY_NUMBER = /(?<![#/\d])\d(?!\d)/g;

function macro(text: string): string {
  const name = text.toLowerCase();
  const fields = Object.hasOwn(MACROS, name) ? MACROS[name] : undefined;
  if (fields !== undefined) return fields;
  const known = Object.keys(MACROS).join(', ');
  const allowed = name === '@reboot' ? `${known}; a cluster has no reboot: submit a job instead` : known;
  throw cronInvalid('expression', text, allowed);
}

function numeric(name: string, minimum: number, maximum: number): FieldRules {
  const allowed = `${minimum} to ${maximum}, ${COMBINED}`;
  return { name, minimum, maximum, names: [], special: undefined, allowed };
}

function checkedField(rules: FieldRules, field: string): string {
  return field
    .toLowerCase()
    .split(',')
    .map((item) => checkedItem(rules, item))
    .join(',');
}

function checkedItem(rules: FieldRules, item: string): string {
  if (rules.special?.test(item) === true) return withNumbers(rules, item).toUpperCase();
  const match = /^(?:(\*)|([a-z0-9]+)(?:-([a-z0-9]+))?)(?:\/(\d+))?$/.exec(item);
  if (match === null) throw invalid(rules, item);
  const [, star, first, last, step] = match;
  const steps = step === undefined ? '' : `/${checkedStep(rules, item, step)}`;
  if (star !== undefined) return `*${steps}`;
  const from = valueOf(rules, item, first as string);
  if (last === undefined) {
    if (steps === '') return `${from}`;
    if (from > lastValue(rules)) throw cronInvalid(rules.name, item, `steps from Sunday as 0: write 0${steps}`);
    return `${from}-${lastValue(rules)}${steps}`;
  }
  // At the end of a range, `sun` means 7 rather than 0.
  const to = rules === DAY_OF_WEEK && last === 'sun' ? 7 : valueOf(rules, item, last);
  if (from > to)
    throw cronInvalid(rules.name, item, `a range that rises: write ${from}-${lastValue(rules)},${rules.minimum}-${to}`);
  return `${from}-${to}${steps}`;
}

function checkedStep(rules: FieldRules, item: string, step: string): number {
  const size = Number(step);
  const span = lastValue(rules) - rules.minimum + 1;
  if (size >= 1 && size <= span) return size;
  throw cronInvalid(rules.name, item, `a step of 1 to ${span}`);
}

function valueOf(rules: FieldRules, item: string, text: string): number {
  const place = rules.names.indexOf(text);
  if (place >= 0) return place + rules.minimum;
  if (!/^\d{1,2}$/.test(text)) throw invalid(rules, item);
  const value = Number(text);
  if (value < rules.minimum || value > rules.maximum) throw invalid(rules, item);
  return value;
}

function lastValue(rules: FieldRules): number {
  return rules === DAY_OF_WEEK ? 6 : rules.maximum;
}

/** Replaces a month or weekday name at the start of `item` with its number. For example, `fri#2` becomes `5#2`. */
function withNumbers(rules: FieldRules, item: string): string {
  return item.replace(/^[a-z]{3}/, (name) => {
    const place = rules.names.indexOf(name);
    return place < 0 ? name : `${place + rules.minimum}`;
  });
}

function invalid(rules: FieldRules, item: string): Error {
  return cronInvalid(rules.name, item, rules.allowed);
}
