// Rewords the API's errors for people who have filled in a form, and have never seen the request.
import { exactly } from '../text/durations.js';
import { capitalized, spaced } from '../text/format.js';

/** The body of an error response from a coordinator. */
export interface Refusal {
  readonly code: string;
  readonly detail: string;
  readonly violations?: readonly Violation[];
  readonly metadata?: Readonly<Record<string, string>>;
}

interface Violation {
  readonly field: string;
  readonly description: string;
}

const MAX_SHOWN_VIOLATIONS = 3;

/**
 * The labels of form fields, by the end of their path in a request. The longest match wins. A field that isn't listed
 * has its name in words as its label, such as "Limit key" for `limitKey`.
 */
const LABELS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    scheduleId: 'Name',
    expression: 'Cron expression',
    script: 'Shell command',
    args: 'Shell command',
    url: 'URL',
    startToCloseTimeoutMs: 'Timeout',
    lateMs: 'Late after',
    catchUpWindowMs: 'Window',
    keepRuns: 'Runs to keep',
    overlap: 'If one still runs',
    toMs: 'Through',
    date: 'For the day',
    maxRunning: 'Runs at once',
    'settings.maxRunning': 'Jobs at once',
    'limits.maxRunning': 'Jobs at once',
    maxRunningPerKey: 'Jobs at once by key',
    'rate.tokens': 'Starts',
    'rate.perMs': 'In',
    'ratePerKey.tokens': 'Starts by key',
    'ratePerKey.perMs': 'Period by key',
    'ratePerKey.burst': 'Burst by key',
    maxPriority: 'Priority cap',
    maxUnfinished: 'Unfinished jobs',
    evictAfterMs: 'Move jobs after',
    since: 'Submitted since',
    sinceMs: 'Submitted since',
    until: 'Submitted before',
    untilMs: 'Submitted before',
    add: 'Workers that join',
    remove: 'Workers that leave',
  }),
);

/** The fields whose milliseconds are points in time, and not durations. */
const TIME_FIELD = /(^|\.)(from|to|since|until|\w+At)Ms$/;
/** The jobs and definitions of a pasted file have no form, so their paths are what locates a mistake. */
const FILE_FIELD = /^(specs|jobs|definitions)\[/;
const PARAMETER_FIELD = /\bparam(?:s|Values)\["([\w-]+)"\]$/;

export function refusalText({ code, detail, violations = [], metadata = {} }: Refusal): string {
  if (code === 'REVISION_MISMATCH') {
    return metadata['revision'] === '0'
      ? 'It was removed meanwhile, so nothing was changed.'
      : 'It was changed meanwhile, so your change was not made. Look at it again, then decide.';
  }
  if (code === 'KEYS_HAVE_SETTINGS' && metadata['queue'] !== undefined) {
    return 'The queue needs “Jobs at once by key” while a key has a pause or its own limits. Remove those first.';
  }
  if (code === 'JOB_STATE_UNFIT' && metadata['cause'] === 'cleanedUp') {
    return 'This retry would continue work that a clean-up has undone. Start the job over, or retry it from its first undo.';
  }
  if (code !== 'INVALID_REQUEST' || violations.length === 0) return detail;
  const shown = violations.slice(0, MAX_SHOWN_VIOLATIONS).map(violationText);
  const more = violations.length - shown.length;
  return `${shown.join('; ')}${more > 0 ? `; and ${more} more` : ''}.`;
}

function violationText({ field, description }: Violation): string {
  const [, parameter] = PARAMETER_FIELD.exec(field) ?? [];
  if (parameter !== undefined) return `${parameter} ${description}`;
  if (field === '') return description;
  if (FILE_FIELD.test(field)) return `${field}: ${description}`;
  const label = `“${labelOf(field)}”`;
  // The parser of cron expressions and intervals answers in whole sentences, which can't continue the label.
  if (description.endsWith('.')) return `${label}: ${description.slice(0, -1)}`;
  if (TIME_FIELD.test(field) && /^must be (an integer|>=)/.test(description))
    return `${label} must be a time after the start of 1970`;
  // Such a bound is that of the number's type, and the duration's own limit is lower.
  if (field.endsWith('Ms') && description.startsWith('must be <=')) return `${label} is too long`;
  const problem = description.replace('must be <=', 'must be at most').replace('must be >=', 'must be at least');
  return `${label} ${field.endsWith('Ms') ? withDurations(problem) : problem}`;
}

function labelOf(field: string): string {
  const names = field.replaceAll(/\[.*?\]/g, '').split('.');
  const [listed] = names.flatMap((_, start) => LABELS.get(names.slice(start).join('.')) ?? []);
  const words = spaced((names.at(-1) ?? '').replace(/Ms$/, ''));
  return listed ?? capitalized(words);
}

/** Writes milliseconds as forms take them: `an integer from 1000 to 60000 ms` becomes `from 1s to 1m`. */
function withDurations(description: string): string {
  return description
    .replace('an integer from', 'from')
    .replaceAll(/(?<= )(\d+)(?: ms\b|(?=,| to |$))/g, (_, durationMs: string) => exactly(durationMs));
}
