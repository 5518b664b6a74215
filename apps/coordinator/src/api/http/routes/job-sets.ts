import { duration, time, withTimes } from '../query-time.js';
import type { Route } from '../route.js';
import type { UnaryRoute, UnaryRoutes } from '../unary-route.js';

const READ = { tag: 'jobs', service: 'JobService', method: 'GET' } as const;
const BULK = { ...READ, method: 'POST', bodyRequired: true, responseField: 'result', problems: [409] } as const;
const PREVIEW = { filter: { queue: 'mail' }, dryRun: true };

const FILTER = ['states', 'queue', 'labels', 'schedule', 'worker', 'text'];
const SUBMITTED = {
  since: time('Only jobs that were submitted at this time or later'),
  until: time('Only jobs that were submitted before this time'),
};

const LIST: UnaryRoute = {
  ...READ,
  path: '/v1/jobs',
  rpc: 'listJobs',
  summary: 'Jobs, newest first, a page at a time',
  inQuery: ['pageSize', 'pageToken', ...FILTER, 'parent', 'view'],
};
const COUNT: UnaryRoute = {
  ...READ,
  path: '/v1/jobs:count',
  rpc: 'countJobs',
  summary: 'How many jobs a filter finds',
  inQuery: ['groupBy'],
  restOfQuery: { field: 'filter', message: 'JobFilter', names: FILTER },
};
const STATS: UnaryRoute = {
  ...READ,
  path: '/v1/stats',
  rpc: 'getStats',
  summary: 'Outcomes, waits and durations over time',
  inQuery: ['queue'],
};
const ACTIONS: readonly UnaryRoute[] = [
  { ...BULK, path: '/v1/jobs:cancel', rpc: 'cancelJobs', summary: 'Cancel many jobs', example: PREVIEW },
  { ...BULK, path: '/v1/jobs:retry', rpc: 'retryJobs', summary: 'Run many jobs again', example: PREVIEW },
  {
    ...BULK,
    path: '/v1/jobs:change',
    rpc: 'changeJobs',
    summary: 'Change the priority or the queue of many jobs',
    example: { ...PREVIEW, priority: 5 },
  },
];

/** What is about many jobs at once. */
export function jobSetRoutes(unary: UnaryRoutes): Route[] {
  return [
    ...[LIST, COUNT].map((spec) => withTimes(unary.route(spec), SUBMITTED)),
    withTimes(unary.route(STATS), {
      since: time('From this time on, within the last 24 hours'),
      step: duration('Of each point: whole minutes, such as 5m.'),
    }),
    ...ACTIONS.map((spec) => withEmptyLists(unary.route(spec))),
  ];
}

/** The ids of a preview that found nothing are no job. The wire can't tell them from none, and would take the whole filter. */
function withEmptyLists(route: Route): Route {
  const nothing = { status: 200, json: { jobIds: [], skipped: [], more: false } };
  const isEmpty = (jobIds: unknown): boolean => Array.isArray(jobIds) && jobIds.length === 0;
  return { ...route, handle: (input) => (isEmpty(input.body['jobIds']) ? nothing : route.handle(input)) };
}
