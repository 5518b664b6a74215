import { ENVIRONMENT_KEYS } from '../read/environment.js';
import { RUN_KEYS } from '../read/job-keys.js';
import { WHEN } from '../read/schedules.js';
import { JOB_PROPERTIES } from './jobs.js';
import { messageSchema, pick, withExtensionKeys } from './messages.js';
import { described, FLAG, hasOneOf, listOf, mapOf, oneOrListOf, ref, TEXT } from './values.js';
import type { Properties, Schema } from './values.js';

const PAUSED = described(
  'Whether it is paused. `synod submit` pauses or resumes it; `synod apply` heeds this key only when it creates it.',
  FLAG,
);

const SET = described('The set that `synod apply` puts it in, in place of `--set`.', TEXT);

const RATES: Properties = {
  rate: described('How many attempts may start in a period, such as `100/1m`.', { type: 'string' }),
  ratePerKey: described('How many attempts of each limit key may start in a period, such as `10/1s`.', {
    type: 'string',
  }),
};

const QUEUE = messageSchema('QueueSettings', {
  ...RATES,
  defaultRate: described('The rate that applies while `rate` is unset.', { type: 'string' }),
  paused: PAUSED,
  set: SET,
});

const LIMIT: Schema = {
  ...messageSchema('LimitSettings', { ...RATES, paused: PAUSED, set: SET }),
  required: ['queues'],
};

const NOTIFICATION: Schema = {
  ...messageSchema('NotificationSpec', { to: oneOrListOf(TEXT), on: oneOrListOf({ type: 'string' }), set: SET }),
  required: ['to'],
};

const WORKDAYS = messageSchema('WorkdaysSpec', {
  weekdays: { ...listOf({ enum: ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'] }), minItems: 1 },
  set: SET,
});

const TIMING = described("The schedule's timing as the API has it, in place of `cron` or `every`.", {
  type: 'object',
  propertyNames: { enum: [...WHEN, 'interval', 'onRequest'] },
});

const SCHEDULE: Schema = {
  ...messageSchema('ScheduleSpec', {
    cron: described('A cron expression with five fields, or six with seconds first, or a macro such as `@daily`.', {
      type: 'string',
    }),
    job: ref('job'),
    ...pick(JOB_PROPERTIES, ['jobs', 'params', ...ENVIRONMENT_KEYS, ...RUN_KEYS]),
    webhook: { ...messageSchema('WebhookSpec'), required: ['verify'] },
    paused: PAUSED,
    set: SET,
    timing: TIMING,
  }),
  ...hasOneOf(['job', 'jobs']),
};

function definitions(definition: Schema): Schema {
  return mapOf(withExtensionKeys(definition));
}

/** The sections of a job file that define things by name. */
export const SECTIONS: Properties = {
  schedules: described(
    'Schedules by name. One without `cron` and `every` runs only on request.',
    definitions(SCHEDULE),
  ),
  queues: described('The settings of queues, by name.', definitions(QUEUE)),
  limits: described('Named limits, which count the jobs of several queues together.', definitions(LIMIT)),
  notifications: described('Who is alerted when something goes wrong, by name.', definitions(NOTIFICATION)),
  workdays: described('Sets of working days, by name, for the key `workdays` of schedules.', definitions(WORKDAYS)),
};
