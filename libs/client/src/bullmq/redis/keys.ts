import { warn } from '../errors.js';

const KEY_NAMES = [
  '',
  'active',
  'completed',
  'de',
  'delayed',
  'events',
  'failed',
  'id',
  'limiter',
  'marker',
  'meta',
  'paused',
  'pc',
  'prioritized',
  'repeat',
  'stalled',
  'stalled-check',
  'wait',
  'waiting-children',
];

function missingKey(name: string): undefined {
  warn(
    `queue.keys["${name}"] is undefined on Synod, so a Redis command with that key finds nothing. ` +
      "Use the queue's methods, such as getJobSchedulers or getJobCounts.",
  );
}

/** Stands in for `queue.keys`. Its properties aren't enumerable, so logging a queue causes no warning. */
export const REDIS_KEYS: Record<string, string> = Object.defineProperties(
  {},
  Object.fromEntries(KEY_NAMES.map((name) => [name, { get: () => missingKey(name) }])),
);
