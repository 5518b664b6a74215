import { bytes, count, duration, WIRE } from './figures.mjs';

const COORDINATOR = 'apps/coordinator/src';
const OPTIONS = 'libs/jobs/src/model/records/options.ts';
const AUDIT = 'libs/jobs/src/model/tables/audit-table.ts';
const KEEP_RUNS = 'libs/jobs/src/features/schedules/keep-runs.ts';
const EVENTS = `${COORDINATOR}/features/events/event-log.ts`;
const LOGS = `${COORDINATOR}/features/logs`;
const COLLECTOR = `${LOGS}/copying/log-collector.ts`;
const FORGETTER = `${COORDINATOR}/features/deletions/deletion-forgetter.ts`;
const STUCK_JOBS = `${COORDINATOR}/features/workflows/stuck-jobs.ts`;
const SEGMENTS = 'libs/storage/src/log/segments/segment-space.ts';
const RECENT_LOGS = 'libs/client/src/worker/core/recent-logs.ts';
const OUTPUT_HOLDS = 'apps/worker-agent/src/shared/output/output-holds.ts';

export const STORAGE = [
  {
    title: 'What a cluster keeps',
    rows: [
      ['`--keep-succeeded` and `--keep-failed`', duration(WIRE, 'DELAY_MAX_MS')],
      [
        'Finished jobs under keep policies',
        count('libs/jobs/src/model/key-capacity.ts', 'MAX_KEPT_JOBS'),
        ', and at most a quarter of the room for idempotency keys',
      ],
      ['Attempts in a job’s record. The oldest are dropped.', count(OPTIONS, 'MAX_KEPT_ATTEMPTS')],
      [
        'Dead letters that a redrive reaches. Older ones move to the history.',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxDeadLetters'),
        ', with ',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxDeadLetterTextUnits'),
        ' characters together',
      ],
      [
        'Other finished jobs in memory, which were retried by hand or lost an attempt. Older ones move to the history.',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxFinishedJobs'),
        ', with ',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxFinishedTextUnits'),
        ' characters together, or less with little memory',
      ],
      [
        'Records of kept runs that would otherwise be gone. The largest schedule loses its oldest.',
        bytes(`${COORDINATOR}/kernel/history/history-limits.ts`, 'KEPT_RUNS_BYTES'),
      ],
      [
        'Bundles that a schedule keeps for its runs. The oldest expire.',
        count(KEEP_RUNS, 'MAX_BUNDLES_PER_SCHEDULE'),
        ', or its equal share of ',
        count(KEEP_RUNS, 'MAX_BUNDLES'),
      ],
      [
        'Idempotency keys that clients generate. The busiest queue loses its oldest.',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxIdempotencyKeys'),
      ],
      [
        '[Writes](writes.md) that are remembered for their retries. The oldest are forgotten.',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxWrites'),
        ', with ',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxWriteAnswerUnits'),
        ' characters of answers',
      ],
      [
        'Characters in the answer that is kept for the repeat of a write',
        count('apps/coordinator/src/features/writes/write-call.ts', 'MAX_ANSWER_UNITS'),
      ],
      [
        'Audit records in each category. The busiest caller loses its oldest.',
        count(AUDIT, 'MAX_AUDIT_RECORDS'),
        ', or about ',
        bytes(AUDIT, 'MAX_CHARACTERS'),
      ],
      [
        'Events, or fewer with little memory. A reader that needs an older one gets an error.',
        'the latest ',
        count(EVENTS, 'DEFAULT_MAX_EVENTS'),
        ', and ',
        bytes(EVENTS, 'MAX_OLDER_BYTES'),
        ' of older ones',
      ],
      [
        'Minutes of statistics, for all queues together. Beyond that, a queue’s statistics are partial.',
        count(`${COORDINATOR}/features/stats/job-stats.ts`, 'MAX_QUEUE_TALLIES'),
      ],
      [
        'Unsent notification messages. `synod notify list` counts the dropped ones.',
        count('libs/jobs/src/services/notifications/outbox.ts', 'MAX_OUTBOX_MESSAGES'),
      ],
      [
        'Incidents. Further problems share one collective incident.',
        count('libs/jobs/src/services/notifications/incidents.ts', 'MAX_INCIDENTS'),
      ],
      [
        'Offline workers. Beyond that, a worker is forgotten, with its cordon.',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxOfflineWorkers'),
      ],
      [
        'Registered nodes. A dropped node is listed when it registers again.',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxNodes'),
      ],
      [
        'Deletions that a member or the task store has yet to carry out',
        count(OPTIONS, 'DEFAULT_JOBS_OPTIONS.maxPendingDeletions'),
      ],
      [
        'Time for which a deletion is remembered at least',
        duration(FORGETTER, 'REMEMBERED_MS'),
        ', unless more than ',
        count(FORGETTER, 'CROWDED_JOBS'),
        ' are remembered',
      ],
      ['Jobs that one call of a bulk action changes. It returns a cursor for the rest.', count(WIRE, 'BULK_MAX_JOBS')],
      ['Unique keys in a filter', count(WIRE, 'FILTER_MAX_UNIQUE_KEYS')],
    ],
  },
  {
    title: 'Output of jobs',
    rows: [
      ['End of each stream that a job’s record keeps', bytes(`${LOGS}/recorded-output.ts`, 'MAX_TAIL_BYTES')],
      [
        'End of an attempt’s output that a handler worker keeps',
        bytes('libs/client/src/worker/core/attempt-log.ts', 'MAX_KEPT_BYTES'),
      ],
      [
        'Finished attempts whose output a handler worker keeps. The busiest queue loses its oldest.',
        count(RECENT_LOGS, 'LIMITS.maxCount'),
        ', with ',
        bytes(RECENT_LOGS, 'LIMITS.maxSize'),
        ' together',
      ],
      [
        'Attempts in the log archive. The busiest queue loses its oldest.',
        count(`${LOGS}/archive/archive-options.ts`, 'archiveSettings({}).maxLogs'),
      ],
      [
        'Archived output of one attempt. Of a longer output, the start and the end are kept.',
        'a quarter of the archive, and at most ',
        bytes(`${LOGS}/archive/log-archive.ts`, 'MAX_LOG_BYTES'),
      ],
      [
        'Inodes that the log archive leaves free. It removes copies to do so.',
        count('libs/storage/src/disk-reserve.ts', 'RESERVED_INODES'),
        ', or a fifth of all if that is less',
      ],
      [
        'Running attempts whose output a coordinator copies at once. Further ones take turns.',
        count(COLLECTOR, 'RUNNING_LIMITS.maxActive'),
        ', and ',
        count(COLLECTOR, 'RUNNING_LIMITS.maxActivePerQueue'),
        ' of one queue',
      ],
      [
        'Finished attempts whose output waits to be copied. The busiest queue loses its oldest.',
        count(COLLECTOR, 'FINISHED_LIMITS.maxTasks'),
      ],
      ['Output that a job keeps when the rest is cleared', bytes(WIRE, 'KEPT_OUTPUT_MAX_BYTES')],
      ['Characters of an attempt’s error message. The rest is cut off.', count(WIRE, 'MESSAGE_MAX_CHARACTERS')],
      [
        'Time that a stopping worker waits for its output to be archived',
        duration(WIRE, 'OUTPUT_COPY_WAIT_MS'),
        ', or up to ',
        duration(WIRE, 'OUTPUT_COPY_WAIT_MAX_MS'),
        ' while copies are being finished',
      ],
      [
        'Time that a job blocks for a lossless reader. Then the oldest output is dropped.',
        duration(OUTPUT_HOLDS, 'MAX_STALL_MS'),
        ', or ',
        duration(OUTPUT_HOLDS, 'HOLD_TTL_MS'),
        ' if the reader has disconnected',
      ],
    ],
  },
  {
    title: 'Coordinators',
    rows: [
      [
        'Size of a segment of the log, which grows with the log',
        bytes(SEGMENTS, 'FIRST_SEGMENT_BYTES'),
        ' to ',
        bytes(SEGMENTS, 'MAX_SEGMENT_BYTES'),
      ],
      [
        'Cached job specs, which equal jobs share. A new spec replaces an older one.',
        count('libs/jobs/src/model/storage/shared-specs.ts', 'CACHE_SIZE'),
      ],
      [
        'Counters of limit keys, of 4 bytes each. Their memory is taken as new keys come, and is not given back.',
        count('libs/jobs/src/model/tables/backlog/shared-charges.ts', 'BUCKETS'),
      ],
      ['Streams of events', count(`${COORDINATOR}/features/events/event-watch.ts`, 'MAX_WATCHES')],
      ['Connections to `--webhook-listen`', count(`${COORDINATOR}/api/http/webhook-server.ts`, 'MAX_CONNECTIONS')],
      [
        'Series of one metric. New ones are counted under `other` until a restart.',
        count('libs/observability/src/metrics.ts', 'DEFAULT_MAX_SERIES'),
      ],
      [
        'Spans that wait for the trace collector. New ones are dropped.',
        count(`${COORDINATOR}/features/telemetry/trace-export.ts`, 'MAX_WAITING_SPANS'),
      ],
      [
        'Wait before spans are sent again, without `Retry-After`',
        duration(`${COORDINATOR}/features/telemetry/trace-export.ts`, 'MAX_BACKOFF_MS'),
      ],
      [
        "Wait that the trace collector's `Retry-After` can ask for",
        duration(`${COORDINATOR}/features/telemetry/trace-export.ts`, 'MAX_RETRY_AFTER_MS'),
      ],
      [
        'Log lines that wait for the reader of stderr. The oldest are dropped.',
        bytes('libs/observability/src/line-writer.ts', 'MAX_QUEUED_BYTES'),
      ],
    ],
  },
  {
    title: 'Console',
    rows: [
      ['A pasted job file', bytes(`${COORDINATOR}/features/job-files/job-file-checker.ts`, 'MAX_TEXT_BYTES')],
      [
        'Workflows and arrays that are checked for being stuck',
        count(STUCK_JOBS, 'MAX_EXAMINED'),
        ', of which ',
        count(STUCK_JOBS, 'MAX_LISTED'),
        ' are listed',
      ],
      [
        'Jobs that are counted by key, where the queue has no such count',
        'the newest ',
        count(`${COORDINATOR}/features/queues/key-loads.ts`, 'MAX_SCANNED'),
        ' in each state',
      ],
    ],
  },
];
