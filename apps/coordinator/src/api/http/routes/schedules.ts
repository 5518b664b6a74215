import { time, withTimes } from '../query-time.js';
import type { Route } from '../route.js';
import type { UnaryRoute, UnaryRoutes } from '../unary-route.js';

const OF_SCHEDULE = { tag: 'schedules', service: 'ScheduleService', inPath: ['scheduleId'] } as const;
const PATH = '/v1/schedules/{scheduleId}';

const NIGHTLY = { cron: '30 2 * * *', timeZone: 'Europe/Berlin' };

const ROUTES: readonly UnaryRoute[] = [
  {
    ...OF_SCHEDULE,
    method: 'GET',
    path: '/v1/schedules',
    rpc: 'listSchedules',
    inPath: [],
    inQuery: ['pageSize', 'pageToken'],
    summary: 'Schedules in order of their ids, a page at a time',
  },
  {
    ...OF_SCHEDULE,
    method: 'GET',
    path: PATH,
    rpc: 'getSchedule',
    responseField: 'schedule',
    summary: 'One schedule with its ledger of firings',
    problems: [404],
  },
  {
    ...OF_SCHEDULE,
    method: 'PUT',
    path: PATH,
    rpc: 'setSchedule',
    bodyRequired: true,
    summary: 'Make a schedule, or replace its definition',
    problems: [409],
    example: { spec: { ...NIGHTLY, job: { exec: { command: 'echo', args: ['good night'] } } } },
  },
  {
    ...OF_SCHEDULE,
    method: 'DELETE',
    path: PATH,
    rpc: 'deleteSchedule',
    inQuery: ['ifRevision'],
    summary: 'Delete a schedule; its jobs go on',
    problems: [404, 409],
  },
  {
    ...OF_SCHEDULE,
    method: 'POST',
    path: `${PATH}:pause`,
    rpc: 'pauseSchedule',
    summary: 'Fire no more until it is resumed',
    problems: [404, 409],
    example: { reason: 'holidays' },
  },
  {
    ...OF_SCHEDULE,
    method: 'POST',
    path: `${PATH}:resume`,
    rpc: 'resumeSchedule',
    summary: 'End a pause',
    problems: [404, 409],
  },
  {
    ...OF_SCHEDULE,
    method: 'POST',
    path: `${PATH}:trigger`,
    rpc: 'triggerSchedule',
    summary: 'Fire now',
    problems: [404, 409],
  },
  {
    ...OF_SCHEDULE,
    method: 'POST',
    path: `${PATH}:backfill`,
    rpc: 'backfillSchedule',
    bodyRequired: true,
    summary: 'Fire for the nominal times of a stretch of time',
    problems: [404, 409],
    example: { fromMs: '1767225600000', toMs: '1767312000000' },
  },
  {
    ...OF_SCHEDULE,
    method: 'POST',
    path: '/v1/schedules:preview',
    rpc: 'previewSchedule',
    inPath: [],
    bodyRequired: true,
    summary: 'The next times of a schedule, or of a timing',
    problems: [404],
    example: { ...NIGHTLY, count: 5 },
  },
];

const CALENDAR: UnaryRoute = {
  ...OF_SCHEDULE,
  method: 'GET',
  path: '/v1/schedules:calendar',
  rpc: 'getCalendar',
  inPath: [],
  inQuery: ['scheduleId', 'pageToken'],
  summary: 'Past and coming times of schedules',
  problems: [404],
};

export function scheduleRoutes(unary: UnaryRoutes): Route[] {
  const span = { from: time('Nominal times from this one on'), to: time('Nominal times before this one', true) };
  return [...ROUTES.map((spec) => unary.route(spec)), withTimes(unary.route(CALENDAR), span)];
}
