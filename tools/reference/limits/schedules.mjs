import { bytes, count, duration, WIRE } from './figures.mjs';

const RECORDS = 'libs/jobs/src/model/records';
const SCHEDULE = `${RECORDS}/schedules/schedule.ts`;
const RUN_USES = 'libs/jobs/src/model/tables/schedules/run-uses.ts';
const DELIVERIES = 'libs/jobs/src/model/tables/delivery-table.ts';
const NOTIFICATIONS = 'libs/jobs/src/services/notifications';
const COORDINATOR = 'apps/coordinator/src/features';

export const SCHEDULES = [
  {
    title: 'Schedules',
    rows: [
      ['Schedules in a cluster', count(`${RECORDS}/options.ts`, 'DEFAULT_JOBS_OPTIONS.maxSchedules')],
      [
        'Name of a schedule',
        count(WIRE, 'NODE_ID_MAX_CHARACTERS'),
        ' ASCII letters, digits, `.`, `_`, `-`, `:` and `/`, starting with a letter or digit',
      ],
      [
        '`--every`',
        duration('libs/cron/src/nominal-times.ts', 'MIN_INTERVAL_MS'),
        ' to ',
        duration('libs/cron/src/nominal-times.ts', 'MAX_INTERVAL_MS'),
      ],
      ['Description of a schedule, a job or a step', count(WIRE, 'DESCRIPTION_MAX_CHARACTERS'), ' characters'],
      ['`--jitter`', duration(WIRE, 'JITTER_MAX_MS')],
      ['`--keep-runs`', count(WIRE, 'KEEP_RUNS_MAX')],
      ["Lines in a schedule's ledger. The oldest are dropped.", count(SCHEDULE, 'MAX_KEPT_DECISIONS')],
      [
        'Waiting regular runs of a schedule. Further triggers are refused, and times are skipped unless `catchUp` is `all` or `window`.',
        count(SCHEDULE, 'MAX_WAITING_FIRINGS'),
      ],
      [
        'Times in one backfill, including days off, but not those that `--missing` leaves out',
        count(`${COORDINATOR}/schedules/repair-plan.ts`, 'MAX_PLANNED_RUNS'),
      ],
      ['`--max-running` of a backfill', count(SCHEDULE, 'MAX_BACKFILL_RUNNING')],
      [
        "Runs of each schedule that a backfill's `--dry-run` lists",
        count(`${COORDINATOR}/schedules/backfill-report.ts`, 'MAX_LISTED_RUNS'),
      ],
      ['Sets of working days in a cluster', count(`${RECORDS}/schedules/workdays.ts`, 'MAX_WORKDAY_SETS')],
      [
        "Dates in a set's `except`, and in its `also`",
        count('libs/contracts/src/schedules/workdays.ts', 'MAX_LIST_ITEMS'),
      ],
      [
        'Time to read an image with `import cronjobs --read-images`',
        duration('apps/cli/src/cronjobs/image-configs.ts', 'IMAGE_READ_TIMEOUT_MS'),
      ],
      // The limit of a gRPC message includes five bytes for a field's header.
      [
        'Definitions in one `synod apply`, without their files',
        bytes('libs/rpc/src/limits.ts', 'MAX_MESSAGE_BYTES - 5'),
      ],
    ],
  },
  {
    title: 'Schedules that wait for each other',
    rows: [
      ['Times a day of a schedule that others wait for', count(`${RECORDS}/schedules/day-times.ts`, 'MAX_TIMES_A_DAY')],
      ['`daysBefore`', count('libs/contracts/src/workflows/signals.ts', 'MAX_DAYS_BEFORE')],
      ['`timeout` of the wait', duration(WIRE, 'DELAY_MAX_MS')],
      [
        'Months for which a schedule remembers its days. Older days are unknown.',
        count(`${RECORDS}/schedules/run-days.ts`, 'MAX_KEPT_MONTHS'),
      ],
      [
        'Incomplete days with several times that a schedule remembers. Older ones are unknown.',
        count(`${RECORDS}/schedules/open-times.ts`, 'MAX_OPEN_DAYS'),
        ' days that lack at most ',
        count(`${RECORDS}/schedules/open-times.ts`, 'MAX_OPEN_TIMES'),
        ' times together',
      ],
      [
        'Runs of a schedule whose used days are remembered. The earliest are forgotten.',
        count(RUN_USES, 'MAX_REMEMBERED_RUNS'),
        ' runs with at most ',
        count(RUN_USES, 'MAX_REMEMBERED_USES'),
        ' waits together',
      ],
      ['Runs in one repair', count(`${COORDINATOR}/schedules/repair-plan.ts`, 'MAX_PLANNED_RUNS')],
      [
        'Days from `--from` to `--through` in `schedule days`',
        count(`${COORDINATOR}/schedules/days/days-rpcs.ts`, 'MAX_DAYS_BETWEEN'),
      ],
    ],
  },
  {
    title: 'Parameters',
    rows: [
      ['Parameters of a job or schedule', count(WIRE, 'PARAMETERS_MAX')],
      [
        'Name of a parameter',
        count(WIRE, 'PARAMETER_NAME_MAX_CHARACTERS'),
        ' ASCII letters, digits, `_` and `-`, starting with a letter',
      ],
      ['All declarations together', bytes(WIRE, 'PARAMETER_DECLARATIONS_MAX_BYTES')],
      ['Values in an `enum`', count(WIRE, 'PARAMETER_CHOICES_MAX')],
      [
        'One value',
        bytes('libs/jobs/src/model/records/workflows/parameter-types.ts', 'MAX_PARAMETER_BYTES'),
        ', without a NUL byte',
      ],
      [
        'All values of a run',
        bytes('libs/jobs/src/model/records/workflows/parameter-types.ts', 'MAX_PARAMETERS_BYTES'),
      ],
      [
        'The header `Synod-Params`',
        bytes('apps/worker-agent/src/agent/assignments/assigned-spec.ts', 'MAX_HEADER_CHARACTERS'),
        '; a longer one is omitted',
      ],
    ],
  },
  {
    title: 'Incoming webhooks',
    rows: [
      ['Body of a delivery', bytes(WIRE, 'WEBHOOK_BODY_MAX_BYTES')],
      [
        'Body that is too large, but whose signature is still verified so that the schedule lists its refusal',
        bytes(`${COORDINATOR}/webhooks/read-body.ts`, 'VERIFIED_BODY_MAX_BYTES'),
      ],
      [
        'Characters in a key',
        count(WIRE, 'WEBHOOK_KEY_MIN_CHARACTERS'),
        ' to ',
        count(WIRE, 'WEBHOOK_KEY_MAX_CHARACTERS'),
      ],
      ['`keyGrace`', duration(WIRE, 'WEBHOOK_KEY_GRACE_MAX_MS')],
      [
        "Difference between a signed time and the coordinator's clock",
        duration(`${COORDINATOR}/webhooks/verify.ts`, 'TIMESTAMP_TOLERANCE_MS'),
      ],
      [
        'Unfinished jobs of a schedule at which deliveries are refused',
        count('libs/jobs/src/features/webhooks/deliver-webhook.ts', 'MAX_UNFINISHED_WEBHOOK_JOBS'),
      ],
      ['Time for which a repeated delivery is recognised', duration(DELIVERIES, 'DELIVERY_LIFETIME_MS')],
      [
        'Remembered deliveries. The busiest schedule forgets its oldest.',
        count(DELIVERIES, 'MAX_DELIVERIES_PER_SCHEDULE'),
        ' for each schedule, and ',
        count(DELIVERIES, 'MAX_DELIVERIES'),
        ' in all',
      ],
      [
        'Refused deliveries that a schedule lists. The rest are counted.',
        count(`${RECORDS}/schedules/refused-deliveries.ts`, 'MAX_REFUSED_DELIVERIES'),
      ],
    ],
  },
  {
    title: 'Notifications',
    rows: [
      ['Notifications in a cluster', count(`${NOTIFICATIONS}/handlers.ts`, 'MAX_NOTIFICATIONS')],
      ['Recipients of a notification', count('libs/contracts/src/cluster/notifications.ts', 'MAX_RECEIVERS')],
      ['Tries to deliver a message before it becomes a dead letter', count(`${NOTIFICATIONS}/outbox.ts`, 'MAX_TRIES')],
      [
        'Failed runs that an incident follows. The rest are counted.',
        count(`${NOTIFICATIONS}/failed-runs.ts`, 'MAX_LISTED_RUNS'),
      ],
    ],
  },
];
