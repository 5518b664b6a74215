import type { Job, Parameter, ParameterValue } from '@synod/client';
import type { Column } from './table.js';
import { localTime } from './times.js';

const MAX_CHARACTERS = 200;
/** In a line that names a run, a value is cut at this length. */
const MAX_BRIEF_VALUE_CHARACTERS = 40;
/** A line that names a run takes no further parameters once it is this long. */
const MAX_BRIEF_CHARACTERS = 120;
/** In any two time zones, a time is less than this far from the noon of its day. */
const SAME_DAY_WITHIN_MS = 38 * 3_600_000;

/**
 * Says in one short line what a job's run is for, such as `2026-12-20 02:30 region=eu`. Empty if the run has neither a
 * date nor parameters.
 */
export function purposeText(job: Job): string {
  return [dayText(job), parametersText(job)].filter((part) => part !== '').join(' ');
}

/** Names the first parameters of a job's run in one short line. Empty if the run has none. */
export function parametersText({ spec: { params = [], paramValues = {} } }: Job): string {
  let text = '';
  for (const { name } of params) {
    if (text.length >= MAX_BRIEF_CHARACTERS) return `${text.trimStart()} …`;
    text += ` ${name}=${valueText(paramValues[name] ?? '', MAX_BRIEF_VALUE_CHARACTERS, '…')}`;
  }
  return text.trimStart();
}

/** Returns the column that says what each job is for, or no column if it would be empty. */
export function purposeColumns(jobs: readonly Job[]): Column<Job>[] {
  if (jobs.every((job) => purposeText(job) === '')) return [];
  return [{ title: 'for', value: (job) => purposeText(job) || '-', shrinks: true, dispensable: 6 }];
}

/** Formats a run's date with its nominal time, which tells the runs of one day apart. */
function dayText({ date, nominalMs }: Job): string {
  if (date === undefined || nominalMs === undefined) return date ?? '';
  const time = localTime(nominalMs).replace(/:00$/, '');
  if (time.startsWith(date)) return time;
  // The nominal time of a trigger for another day says only when it was triggered.
  const isOfThatDay = Math.abs(nominalMs - Date.parse(`${date}T12:00Z`)) < SAME_DAY_WITHIN_MS;
  return isOfThatDay ? `${date} (${time.slice('YYYY-'.length)})` : date;
}

/** Returns the lines of `job show` for a run's date and parameters. */
export function inputLines({ date, spec: { params = [], paramValues = {} } }: Job): [string, string][] {
  const values = params.map(({ name }) => `${name}=${valueText(paramValues[name] ?? '')}`);
  const lines: [string, string][] = [
    ['date', date ?? ''],
    ['params', values.join('\n')],
  ];
  return lines.filter(([, value]) => value !== '');
}

/** Returns one line of `schedule show` for each parameter. */
export function declarationLines(params: readonly Parameter[] = []): [string, string][] {
  return params.map((parameter) => ['param', declarationText(parameter)]);
}

function declarationText({ name, type = 'string', default: fallback, ...rules }: Parameter): string {
  const facts = [
    type,
    fallback === undefined ? 'required' : `default ${valueText(fallback)}`,
    ...(rules.enum === undefined ? [] : [`one of ${rules.enum.map((choice) => valueText(choice)).join(' | ')}`]),
    ...(rules.pattern === undefined ? [] : [`matches ${rules.pattern}`]),
  ];
  return `${name} (${facts.join(', ')})${rules.description === undefined ? '' : `: ${rules.description}`}`;
}

/** Formats a value on one line. Anything but a plain word is quoted as JSON, and a long value is cut. */
function valueText(value: ParameterValue, maxCharacters = MAX_CHARACTERS, cutMark = '… (see --output json)'): string {
  const text = String(value);
  const start = text.slice(0, maxCharacters);
  const shown = /^[\w.:/@+-]+$/.test(start) ? start : JSON.stringify(start);
  return start === text ? shown : shown + cutMark;
}
