// The rules of Python's test client for the fields that a coordinator checks with a parser (ADR 0093). A pattern may
// accept more than its parser, such as a cron expression for 30 February, but never less.

export function addSyntaxRules({ CronTiming, HttpTask, IntervalTiming, ScheduleSpec, Step }, source) {
  for (const expression of [ScheduleSpec.cron, CronTiming.expression]) {
    expression.pattern = cronPattern(source);
    expression.form = 'a cron expression with each value in its range, such as "30 6 * * mon-fri" or "@daily"';
  }
  for (const interval of [ScheduleSpec.everyMs, IntervalTiming.everyMs]) {
    Object.assign(interval, { min: source.MIN_INTERVAL_MS, max: source.MAX_INTERVAL_MS, unit: 'ms', multipleOf: 1000 });
  }
  HttpTask.method.pattern = new RegExp(`^${anyOf(source.METHODS)}$`);
  HttpTask.method.form = `one of ${source.METHODS.join(', ')}`;
  Step.forEach.pattern = source.RESULT_PATH;
  Step.forEach.form = 'the name of a result, such as "extract.files"';
}

/** Returns the pattern as text, in Python's syntax. */
function cronPattern({ CRON_FIELDS, MACROS }) {
  // Python matches in ASCII mode, whereas the parser also splits at the spaces of Unicode.
  const space = String.raw`(?u:[\s\ufeff])`;
  const [second, ...others] = CRON_FIELDS.map(fieldPattern);
  const fields = `(${second}${space}+)?${others.join(`${space}+`)}`;
  return String.raw`(?i)^${space}*${anyOf([...Object.keys(MACROS), fields])}${space}*\Z`;
}

function fieldPattern({ minimum, maximum, names, special }) {
  const numbers = Array.from({ length: maximum - minimum + 1 }, (_, index) => minimum + index);
  const value = anyOf([`0?${anyOf(numbers)}`, ...names]);
  const range = String.raw`(\*|${value}(-${value})?)(/0*[1-9]\d?)?`;
  // Only the two fields for days have special forms, and they also accept a question mark.
  const specialForms = special ? [special.source.replaceAll(/^\^|\$$/g, ''), String.raw`\?`] : [];
  const item = anyOf([range, ...specialForms]);
  return `${item}(,${item})*`;
}

function anyOf(patterns) {
  return `(${patterns.join('|')})`;
}
