// The arguments of the methods in a client's groups, such as `client.queues`.
import { refuseKey } from '../admin/queue-keys.js';
import { CHECKED_LATER, needed, optional, options, type ArgumentRule } from './check-arguments.js';
import { CALL, CALL_OPTIONS } from './common-rules.js';

const NAME = needed('name');
const QUEUE = needed('queue');
const SCHEDULE_ID = needed('scheduleId');
const AT_REVISION = { ifRevision: 'number', ...CALL } as const;
const SCHEDULE_FILTER = options({ prefix: 'string', queue: 'string', handler: 'string', ...CALL });
const KEYS_OPTIONS = options({ search: 'string', paused: 'boolean', ...CALL });
const PAUSE = { forMs: 'number', reason: 'string', ...CALL } as const;

/** The rule for the options of a call that affects a whole queue or limit, where a caller may expect to name one key. */
function forWhole<Name extends string>(
  whole: 'queue' | 'limit',
  callForKey: string,
  rule: ArgumentRule<Name>,
): ArgumentRule<Name> {
  return (given) => {
    if (given !== undefined) refuseKey(given, whole, callForKey);
    return rule(given);
  };
}

export const QUEUE_CALLS = {
  list: [CALL_OPTIONS],
  get: [QUEUE, CALL_OPTIONS],
  set: [
    QUEUE,
    needed('settings', 'object'),
    forWhole('queue', 'queues.setKey(queue, key, limits)', options(AT_REVISION)),
  ],
  pause: [QUEUE, forWhole('queue', 'queues.pauseKey(queue, key)', options(PAUSE))],
  resume: [QUEUE, forWhole('queue', 'queues.resumeKey(queue, key)', CALL_OPTIONS)],
  reset: [QUEUE, forWhole('queue', 'queues.resetKey(queue, key)', CALL_OPTIONS)],
  redrive: [
    QUEUE,
    forWhole('queue', 'bulk.retry({ filter: { queue, limitKey } })', options({ limit: 'number', ...CALL })),
  ],
  keys: [QUEUE, KEYS_OPTIONS],
  getKey: [QUEUE, CHECKED_LATER, CALL_OPTIONS],
  setKey: [QUEUE, CHECKED_LATER, CHECKED_LATER, options(AT_REVISION)],
  pauseKey: [QUEUE, CHECKED_LATER, options(PAUSE)],
  resumeKey: [QUEUE, CHECKED_LATER, CALL_OPTIONS],
  resetKey: [QUEUE, CHECKED_LATER, CALL_OPTIONS],
} as const;

export const LIMIT_CALLS = {
  list: [CALL_OPTIONS],
  get: [NAME, CALL_OPTIONS],
  set: [
    NAME,
    needed('settings', 'object'),
    forWhole('limit', 'limits.setKey(name, key, limits)', options(AT_REVISION)),
  ],
  pause: [NAME, forWhole('limit', 'limits.pauseKey(name, key)', options(PAUSE))],
  resume: [NAME, forWhole('limit', 'limits.resumeKey(name, key)', CALL_OPTIONS)],
  reset: [NAME, forWhole('limit', 'limits.resetKey(name, key)', options(AT_REVISION))],
  delete: [NAME, forWhole('limit', 'limits.resetKey(name, key)', options({ force: 'boolean', ...AT_REVISION }))],
  keys: [NAME, KEYS_OPTIONS],
  getKey: [NAME, CHECKED_LATER, CALL_OPTIONS],
  setKey: [NAME, CHECKED_LATER, CHECKED_LATER, options(AT_REVISION)],
  pauseKey: [NAME, CHECKED_LATER, options(PAUSE)],
  resumeKey: [NAME, CHECKED_LATER, CALL_OPTIONS],
  resetKey: [NAME, CHECKED_LATER, CALL_OPTIONS],
} as const;

export const BULK_CALLS = {
  count: [optional('filter', 'object'), options({ groupBy: 'string', ...CALL })],
  stats: [optional('query', 'object'), CALL_OPTIONS],
  cancel: [CHECKED_LATER, CALL_OPTIONS],
  retry: [CHECKED_LATER, CALL_OPTIONS],
  change: [CHECKED_LATER, CALL_OPTIONS],
  delete: [CHECKED_LATER, CALL_OPTIONS],
} as const;

export const SCHEDULE_CALLS = {
  set: [
    SCHEDULE_ID,
    CHECKED_LATER,
    options({ paused: 'boolean', file: 'string', returnSchedule: 'boolean', ...AT_REVISION }),
  ],
  get: [SCHEDULE_ID, CALL_OPTIONS],
  count: [SCHEDULE_FILTER],
  delete: [SCHEDULE_ID, options(AT_REVISION)],
  pause: [SCHEDULE_ID, options({ reason: 'string', ...AT_REVISION })],
  resume: [SCHEDULE_ID, options(AT_REVISION)],
  trigger: [
    SCHEDULE_ID,
    options({ overlap: 'string', params: 'object', date: 'string', idempotencyKey: 'key', ...CALL }),
  ],
  backfill: [SCHEDULE_ID, needed('span', 'object'), CALL_OPTIONS],
  preview: [
    CHECKED_LATER,
    options({ count: 'number', afterMs: 'number', workdays: 'string', onDayOff: 'string', ...CALL }),
  ],
  dependents: [SCHEDULE_ID, optional('days', 'object'), CALL_OPTIONS],
  days: [SCHEDULE_ID, optional('days', 'object'), CALL_OPTIONS],
} as const;

export const SCHEDULE_ITERATORS = {
  list: [SCHEDULE_FILTER],
  calendar: [optional('query', 'object'), CALL_OPTIONS],
} as const;

export const WORKDAY_CALLS = {
  set: [NAME, CHECKED_LATER, CALL_OPTIONS],
  get: [NAME, CALL_OPTIONS],
  list: [CALL_OPTIONS],
  delete: [NAME, CALL_OPTIONS],
} as const;

export const DEFINITION_CALLS = {
  plan: [needed('definitions', 'list'), options({ pruneSet: 'string', allowEmpty: 'boolean', ...CALL })],
  apply: [CHECKED_LATER, options({ force: 'boolean', ...AT_REVISION })],
  prune: [needed('definition', 'object'), options({ force: 'boolean', ...AT_REVISION })],
} as const;

export const SECRET_CALLS = {
  set: [NAME, CHECKED_LATER, CALL_OPTIONS],
  list: [CALL_OPTIONS],
  delete: [NAME, CALL_OPTIONS],
  rekey: [CALL_OPTIONS],
} as const;

export const NOTIFICATION_CALLS = {
  set: [NAME, needed('spec', 'object'), CALL_OPTIONS],
  list: [CALL_OPTIONS],
  delete: [NAME, CALL_OPTIONS],
  test: [NAME, CALL_OPTIONS],
  redrive: [NAME, CALL_OPTIONS],
} as const;

export const BUNDLE_CALLS = {
  upload: [needed('archive', 'bytes'), CALL_OPTIONS],
  download: [needed('sha256'), CALL_OPTIONS],
} as const;

export const ACCESS_CALLS = {
  createToken: [needed('token', 'object'), CALL_OPTIONS],
  bootstrapToken: [needed('directory'), CALL_OPTIONS],
  tokens: [CALL_OPTIONS],
  revokeToken: [needed('id'), CALL_OPTIONS],
  caller: [CALL_OPTIONS],
  report: [CALL_OPTIONS],
  set: [needed('mode'), CALL_OPTIONS],
} as const;

export const ACCESS_ITERATORS = {
  audit: [optional('filter', 'object'), CALL_OPTIONS],
} as const;

export const SSO_CALLS = {
  set: [needed('providers', 'list'), CALL_OPTIONS],
  disable: [CALL_OPTIONS],
  get: [CALL_OPTIONS],
  sessions: [CALL_OPTIONS],
  revokeSessions: [needed('user'), options({ provider: 'string', ...CALL })],
  providers: [CALL_OPTIONS],
  beginSignIn: [needed('provider'), options({ redirectUri: 'string', ...CALL })],
  finishSignIn: [needed('handle'), options({ callbackQuery: 'string', ...CALL })],
  exchange: [needed('identityToken'), options({ renew: 'string', ...CALL })],
  signOut: [CALL_OPTIONS],
} as const;
