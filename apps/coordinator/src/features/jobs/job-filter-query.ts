import { time } from '../../api/http/query-time.js';

/** The fields of a job filter that an HTTP query may have. */
export const FILTER_FIELDS = [
  'states',
  'queue',
  'handler',
  'labels',
  'uniqueKey',
  'uniqueKeys',
  'limitKey',
  'schedule',
  'date',
  'worker',
  'text',
  'childJobs',
  'awaitingSignal',
  'needsAttention',
];

export const SUBMITTED_TIMES = {
  since: time('Only jobs that were submitted at this time or later'),
  until: time('Only jobs that were submitted before this time'),
};
