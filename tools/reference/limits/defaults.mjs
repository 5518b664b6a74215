import { bytes, count, duration, WIRE } from './figures.mjs';

const CLIENT = 'libs/client/src';

export const DEFAULTS = [
  {
    title: 'Jobs',
    rows: [
      ['`lostAfter`, the time without a heartbeat before an attempt is lost', duration(WIRE, 'LOST_AFTER_DEFAULT_MS')],
      ['`maxLostAttempts`', count(WIRE, 'LOST_ATTEMPTS_DEFAULT')],
      ['`killGrace`, the time between SIGTERM and SIGKILL', duration(WIRE, 'KILL_GRACE_DEFAULT_MS')],
      ['Tries of a retry policy without `maxAttempts`', count(WIRE, 'RETRY_ATTEMPTS_DEFAULT')],
      ['First wait of a retry policy', duration(WIRE, 'BACKOFF_INITIAL_DEFAULT_MS')],
      ['Longest wait of a retry policy', duration(WIRE, 'BACKOFF_MAX_DEFAULT_MS')],
      ['Jitter of a retry policy', count(WIRE, 'BACKOFF_JITTER_DEFAULT_PERCENT'), ' %'],
      ['Timeout of an HTTP request', duration(WIRE, 'REQUEST_TIMEOUT_DEFAULT_MS')],
      ['Time between two checks of a job that polls', duration(WIRE, 'POLL_EVERY_DEFAULT_MS')],
      ['Timeout of a job that polls', duration(WIRE, 'POLL_TIMEOUT_DEFAULT_MS')],
      [
        'Lifetime of an idempotency key',
        duration('libs/jobs/src/model/records/options.ts', 'DEFAULT_JOBS_OPTIONS.idempotencyKeyLifetimeMs'),
      ],
      [
        'Time for which a [keep policy](storage.md#keep-policies) keeps a job, in a queue without a retention',
        duration('libs/jobs/src/life-cycle/keep-jobs.ts', 'DEFAULT_KEPT_FOR_MS'),
      ],
      [
        'Load factor of `boundedHash`',
        count('libs/scheduling/src/policies/bounded-hash.ts', 'DEFAULT_LOAD_FACTOR_PERCENT'),
        ' %',
      ],
      [
        'Workers that `powerOfChoices` compares',
        count('libs/scheduling/src/policies/power-of-choices.ts', 'DEFAULT_CHOICES'),
      ],
    ],
  },
  {
    title: 'Cluster',
    rows: [
      ['Runs that a schedule keeps', count(WIRE, 'KEEP_RUNS_DEFAULT')],
      ['Jobs in one page of a list', count(WIRE, 'PAGE_DEFAULT_JOBS')],
      ['Budget of the backlog', bytes('libs/jobs/src/model/tables/backlog/backlog-account.ts', 'DEFAULT_BUDGET_BYTES')],
      ['`ttl` of a session of single sign-on', duration(WIRE, 'SESSION_TTL_DEFAULT_MS')],
      ['Lifetime of a join token', duration('apps/coordinator/src/features/join/invite.ts', 'DEFAULT_TTL_MS')],
      ['Deadline of an HTTP call', duration('apps/coordinator/src/api/http/http-call.ts', 'DEFAULT_TIMEOUT_MS')],
      [
        "Time between two of a worker's heartbeats",
        duration('apps/coordinator/src/features/workers/heartbeat-pace.ts', 'HEARTBEAT_INTERVAL_MS'),
      ],
    ],
  },
  {
    title: 'TypeScript library',
    rows: [
      ["Deadline of a client's call", duration(`${CLIENT}/client.ts`, 'DEFAULT_DEADLINE_MS')],
      ['`capacity` of a worker', count(`${CLIENT}/worker/worker.ts`, 'DEFAULT_CAPACITY')],
      ['`maxBlockedMs` of a worker', duration(`${CLIENT}/worker/worker.ts`, 'DEFAULT_MAX_BLOCKED_MS')],
      [
        "First wait of a durable step's retry policy",
        duration(`${CLIENT}/worker/durable/step-policy.ts`, 'DEFAULT_INITIAL_MS'),
      ],
    ],
  },
];
