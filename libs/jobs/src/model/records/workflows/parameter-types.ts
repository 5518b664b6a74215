import { utf8Length } from '../journals/journal-sizes.js';
import { isDecimal } from './decimals.js';
import type { Parameter, ParameterType } from './parameter.js';
import { excerpt } from './result-values.js';

// The state machine checks the values that a step computes for a nested workflow. Changing a limit or a text in this
// file therefore needs a new feature level.

export const MAX_PARAMETER_BYTES = 16 * 1024;
/** The most that all parameters of one run may take together. */
export const MAX_PARAMETERS_BYTES = 64 * 1024;

/** How many allowed values an error message lists. */
const MAX_SHOWN_CHOICES = 20;
const DAYS_OF_MONTHS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

export const DATE_FORM = 'a day of the calendar, such as 2026-12-20';

/** How to recognize a value of each type, and the description that completes the message "must be …". */
const TYPES: Readonly<Record<ParameterType, { readonly accepts: (text: string) => boolean; readonly form: string }>> = {
  string: { accepts: () => true, form: 'text' },
  integer: { accepts: (text) => /^-?\d+$/.test(text), form: 'a whole number, such as 12' },
  number: { accepts: isDecimal, form: 'a number, such as 0.25' },
  boolean: { accepts: (text) => text === 'true' || text === 'false', form: 'true or false' },
  date: { accepts: isCalendarDay, form: DATE_FORM },
};

export function isCalendarDay(text: string): boolean {
  if (!/^\d{4}-\d\d-\d\d$/.test(text)) return false;
  const [year = 0, month = 0, day = 0] = text.split('-').map(Number);
  const isLeapYear = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0);
  const lastDay = month === 2 && isLeapYear ? 29 : (DAYS_OF_MONTHS[month - 1] ?? 0);
  return day >= 1 && day <= lastDay;
}

/** Says why a parameter of this type can't have the value. Returns undefined if it can. */
export function typeProblem(type: ParameterType, value: string): string | undefined {
  const bytes = utf8Length(value);
  if (bytes > MAX_PARAMETER_BYTES) {
    return `has ${bytes} bytes; at most ${MAX_PARAMETER_BYTES} are allowed: keep large data in a store and pass its address`;
  }
  if (value.includes('\0')) return 'contains a NUL byte, which no variable can hold: remove it';
  if (!value.isWellFormed()) return 'is not valid Unicode: encode binary data, for example as base64';
  return TYPES[type].accepts(value) ? undefined : `must be ${TYPES[type].form}, not ${quoted(value)}`;
}

/** Like {@link typeProblem}, and checks the allowed values too. Only a coordinator can check a pattern (ADR 0028). */
export function problemWithoutPattern({ type, enum: choices }: Parameter, value: string): string | undefined {
  const problem = typeProblem(type, value);
  if (problem !== undefined || choices === undefined || choices.includes(value)) return problem;
  const listed = choices.slice(0, MAX_SHOWN_CHOICES).map(quoted);
  return `must be one of ${listed.join(', ')}${choices.length > listed.length ? ', …' : ''}, not ${quoted(value)}`;
}

/** Says why the values are too large for one run. Returns undefined if they aren't. */
export function totalSizeProblem(values: readonly { readonly value: string }[]): string | undefined {
  const bytes = values.reduce((sum, { value }) => sum + utf8Length(value), 0);
  if (bytes <= MAX_PARAMETERS_BYTES) return undefined;
  return `have ${bytes} bytes together; at most ${MAX_PARAMETERS_BYTES} are allowed: keep large data in a store and pass its address`;
}

function quoted(value: string): string {
  return excerpt(JSON.stringify(value));
}
