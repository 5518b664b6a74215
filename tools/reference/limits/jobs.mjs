import { bytes, count, duration, WIRE } from './figures.mjs';

const NAMED_LIMITS = 'libs/jobs/src/model/records/queues/limit.ts';
const OPTIONS = 'libs/jobs/src/model/records/options.ts';
const LOG = 'libs/contracts/src/limits.ts';
const COMMANDS = 'apps/coordinator/src/kernel/commands';
const LARGE_CALLS = 'libs/client/src/connection/large-calls.ts';
const JOB_TIMES = 'libs/jobs/src/model/records/jobs/job-times.ts';
const HTTP_SNOOZE = 'apps/worker-agent/src/guard/http-tasks/snooze.ts';
const WITH_VALUE_STORE = [', or ', bytes(WIRE, 'VALUE_MAX_BYTES'), ' with a [value store](../using/large-values.md)'];

export const JOBS = [
  {
    title: 'Jobs',
    rows: [
      ['Standard input of a command', bytes(WIRE, 'PAYLOAD_MAX_BYTES')],
      ['Payload of a handler', bytes(WIRE, 'PAYLOAD_MAX_BYTES'), ...WITH_VALUE_STORE],
      ['Result of a job', bytes(WIRE, 'RESULT_MAX_BYTES'), ...WITH_VALUE_STORE],
      ["The value in a handler's progress", bytes(WIRE, 'PROGRESS_VALUE_MAX_BYTES')],
      ['A job that is attached to an event', bytes(WIRE, 'EVENT_JOB_MAX_BYTES'), '; a larger one is omitted'],
      ['Labels of a job', count(WIRE, 'LABELS_MAX')],
      ['Characters in the name of a label', count(WIRE, 'LABEL_NAME_MAX_CHARACTERS')],
      ['Characters in the value of a label', count(WIRE, 'LABEL_VALUE_MAX_CHARACTERS')],
      ['`--priority`', '-', count(WIRE, 'PRIORITY_MAX'), ' to ', count(WIRE, 'PRIORITY_MAX')],
      ['`--delay`, `--start-within` and `--unique-for`', duration(WIRE, 'DELAY_MAX_MS')],
      ['`--timeout` of an attempt', duration(WIRE, 'TIMEOUT_MAX_MS')],
      ['`--kill-grace`, the time between SIGTERM and SIGKILL', duration(WIRE, 'KILL_GRACE_MAX_MS')],
      [
        '`--lost-after`, the time without a heartbeat before an attempt is lost',
        duration(WIRE, 'LOST_AFTER_MIN_MS'),
        ' to ',
        duration(WIRE, 'LOST_AFTER_MAX_MS'),
      ],
    ],
  },
  {
    title: 'Submissions',
    rows: [
      ['Jobs in one submission', count(WIRE, 'SUBMIT_MAX_JOBS')],
      [
        'Jobs in one submission that has unique keys or aliases',
        count('apps/coordinator/src/features/jobs/submissions.ts', 'MAX_UNSTAGED_JOBS'),
      ],
      [
        'Size of one submission with what workflow steps inherit, but without payloads that a value store can take',
        'just under ',
        bytes(LOG, 'LOG_ENTRY_MAX_BYTES'),
      ],
      [
        'Memory to read one request, at about 1.5 KiB for each job or workflow step',
        "a quarter of the coordinator's JavaScript heap, which is 90,000 steps with 1 GiB of memory",
      ],
      [
        'Large submissions and messages that a TypeScript client has in progress. Further ones [wait](libraries.md#bursts-of-large-jobs).',
        bytes(LARGE_CALLS, 'MAX_BYTES_IN_FLIGHT'),
        ' in requests of at least ',
        bytes(LARGE_CALLS, 'LARGE_CALL_BYTES'),
      ],
      [
        'Large submissions, messages and files that a coordinator is writing to the log. Further ones wait.',
        bytes(`${COMMANDS}/gateway-options.ts`, 'DEFAULT_GATEWAY_LIMITS.maxLargeBytes'),
        ' in commands of at least ',
        bytes(`${COMMANDS}/large-commands.ts`, 'LARGE_COMMAND_BYTES'),
      ],
      ['Characters in an idempotency key', count(WIRE, 'IDEMPOTENCY_KEY_MAX_CHARACTERS')],
      ['`--idempotency-key-lifetime`', duration(WIRE, 'KEY_LIFETIME_MAX_MS')],
      ['Characters in a unique key', count(WIRE, 'UNIQUE_KEY_MAX_CHARACTERS')],
      ['Unfinished jobs in a cluster', count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxUnfinishedJobs')],
      [
        'Memory for unfinished jobs, as set by `synod cluster backlog --budget`',
        bytes(WIRE, 'BACKLOG_BUDGET_MIN_BYTES'),
        ' to ',
        bytes(WIRE, 'BACKLOG_BUDGET_MAX_BYTES'),
      ],
    ],
  },
  {
    title: 'Retries',
    rows: [
      ['Tries of a job, including the first', count(WIRE, 'RETRY_ATTEMPTS_MAX')],
      [
        'Attempts that a job may lose to drains, to shutdowns of hosts or container engines, and to disruptions of pods. Further losses to shutdowns and disruptions count towards `maxLostAttempts`.',
        count('libs/jobs/src/model/records/options.ts', 'MAX_EXCUSED_LOSSES'),
      ],
      [
        'Wait of a job from its second loss on, which doubles with each loss',
        duration(JOB_TIMES, 'FIRST_LOSS_BACK_OFF_MS'),
        ' to ',
        duration(JOB_TIMES, 'MAX_LOSS_BACK_OFF_MS'),
      ],
      [
        "Jitter that shortens this wait. It separates a job that kills its worker from the worker's shorter jobs, if a worker is there when their waits end.",
        count(JOB_TIMES, 'LOSS_JITTER_PERCENT'),
        '%',
      ],
      ['`--retry-initial`', duration(WIRE, 'BACKOFF_INITIAL_MAX_MS')],
      ['`--retry-max`', duration(WIRE, 'BACKOFF_MAX_MS')],
      ["Delay of a handler's `retry` or `snooze`", duration(WIRE, 'DELAY_MAX_MS')],
      ['`--max-snoozes` of an HTTP request', count(WIRE, 'HTTP_SNOOZES_MAX')],
      [
        'Snooze of an HTTP request. A `Retry-After` outside this range counts as its nearest end.',
        duration(HTTP_SNOOZE, 'MIN_SNOOZE_MS'),
        ' to ',
        duration(HTTP_SNOOZE, 'MAX_SNOOZE_MS'),
      ],
      ['Snoozes of a job in a test client', count('libs/client/src/testing/test-snooze.ts', 'MAX_SNOOZES')],
      [
        'Restarts of a job in the TypeScript test client',
        count('libs/client/src/testing/test-snooze.ts', 'MAX_RESTARTS'),
      ],
      [
        'Tasks of an array in the TypeScript test client',
        count('libs/client/src/testing/check-workflow.ts', 'MAX_ARRAY_SIZE'),
      ],
    ],
  },
  {
    title: 'Queues',
    rows: [
      ['Queues with settings', count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxQueues')],
      [
        'Name of a queue',
        count(WIRE, 'QUEUE_NAME_MAX_CHARACTERS'),
        ' ASCII letters, digits, `.`, `_` and `-`, starting with a letter or digit',
      ],
      ['Characters in a limit key', count(WIRE, 'LIMIT_KEY_MAX_CHARACTERS')],
      ['`--max-running`', count(WIRE, 'MAX_RUNNING_MAX')],
      ['`--max-running-per-key`', count(WIRE, 'MAX_RUNNING_PER_KEY_MAX')],
      ['`--weight`', '1 to ', count(WIRE, 'QUEUE_WEIGHT_MAX')],
      ['Starts in a rate, and its burst', count(WIRE, 'RATE_TOKENS_MAX')],
      ['Period of a rate', duration(WIRE, 'RATE_PER_MAX_MS')],
      [
        'Keys with their own limits or a pause, in the cluster. One queue or named limit may have four fifths of them.',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxKeySettings'),
      ],
      ['Named limits', count(NAMED_LIMITS, 'MAX_NAMED_LIMITS')],
      ['Queues in a named limit', count(NAMED_LIMITS, 'MAX_QUEUES_PER_LIMIT')],
      ['Named limits of one queue', count(NAMED_LIMITS, 'MAX_LIMITS_PER_QUEUE')],
      ["Characters in the reason for a key's pause", count(WIRE, 'KEY_PAUSE_REASON_MAX_CHARACTERS')],
      [
        'Keys of a queue whose `--rate-per-key` is refilling. At the limit, the queue starts no jobs.',
        count('libs/jobs/src/model/tables/queues/key-rates.ts', 'MAX_REFILLING_KEYS'),
      ],
      [
        'Workers that are held for large jobs. Further large jobs wait without a hold.',
        count('libs/scheduling/src/worker-holds/hold-review.ts', 'MAX_HOLDS'),
      ],
    ],
  },
];
