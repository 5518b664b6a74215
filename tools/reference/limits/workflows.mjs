import { bytes, count, duration, WIRE } from './figures.mjs';

const CONTRACTS = 'libs/contracts/src/limits.ts';
const RECORDS = 'libs/jobs/src/model/records';
const WORKFLOW = `${RECORDS}/workflows/workflow.ts`;
const CONDITION = 'libs/jobs/src/features/workflows/parse-condition.ts';
const REMEMBERED_RUN = 'libs/jobs/src/life-cycle/remember-run.ts';
const JOURNAL_SIGNALS = `${RECORDS}/journals/journal-signals.ts`;

export const WORKFLOWS = [
  {
    title: 'Workflows',
    rows: [
      ['Steps of a workflow, at all levels together', count(WIRE, 'STEPS_MAX')],
      ['Dependencies between the steps of one workflow', count(WIRE, 'NEEDS_MAX')],
      ['Levels of nested workflows below the outermost one', count(WIRE, 'NESTING_MAX_LEVELS')],
      ['Steps of nested workflows that could be under way at once', count(WIRE, 'INNER_STEPS_UNDER_WAY_MAX')],
      [
        'Items that are workflows and run at once, without `maxRunning`',
        count(WIRE, 'WORKFLOW_ITEMS_RUNNING_DEFAULT'),
        ', or fewer to stay within the limit above',
      ],
      [
        'What an array, a step with items, or the nested workflows of one run take from the backlog',
        'they start further items while ',
        count('libs/jobs/src/features/backlog/limits.ts', 'FREE_ROOM_PER_FAN_OUT_BYTE'),
        ' times as much is free, and as much as all such fan-outs take',
      ],
      [
        'What one job file includes with `workflow`',
        bytes('libs/config/src/text.ts', 'MAX_TEXT_BYTES'),
        '; a file counts each time that a step names it',
      ],
      [
        'Name of a workflow step',
        count(WIRE, 'STEP_NAME_MAX_CHARACTERS'),
        ' ASCII letters, digits, `_` and `-`, starting with a letter or digit',
      ],
      ['Size of a workflow, with what each step inherits', bytes(CONTRACTS, 'WORKFLOW_MAX_BYTES')],
      ["A schedule's workflow, with what each step inherits", bytes(WIRE, 'REPLY_ITEM_MAX_BYTES')],
      [
        'A workflow whose reply has the specs of its steps. Beyond that, fetch each step as `ID.STEP`.',
        count('libs/contracts/src/jobs/job-records.ts', 'MAX_SHOWN_STEPS'),
        ' steps and ',
        bytes(WIRE, 'REPLY_ITEM_MAX_BYTES'),
      ],
      ["The paths in a workflow's `files`, times its steps", bytes(CONTRACTS, 'INHERITED_FILES_MAX_BYTES')],
      [
        'A `when`',
        count(CONDITION, 'MAX_CONDITION_CHARACTERS'),
        ' characters, ',
        count(CONDITION, 'MAX_COMPARISONS'),
        ' comparisons, ',
        count(CONDITION, 'MAX_DEPTH'),
        ' levels',
      ],
      ['Items of a `forEach`', count(WORKFLOW, 'MAX_ITEMS'), '; more fail the step'],
      ['A result that `when` or `forEach` reads', bytes(WIRE, 'RESULT_MAX_BYTES')],
      [
        'Results that a workflow keeps for later steps',
        count(WORKFLOW, 'MAX_RESULT_UNITS'),
        ' characters; more fail the step. A stored result or an output counts as ',
        count(`${RECORDS}/values/kept-values.ts`, 'REFERENCE_UNITS'),
        ', so with a value store about 13,000 results fit',
      ],
      [
        'Steps upstream of its dependencies whose results a step gets',
        'the nearest ',
        count(`${RECORDS}/workflows/step-graph.ts`, 'MAX_EARLIER_STEPS'),
      ],
      [
        'The header `Synod-Results` or `Synod-Item`',
        bytes('apps/worker-agent/src/agent/assignments/assigned-spec.ts', 'MAX_HEADER_CHARACTERS'),
        '; a longer one is omitted',
      ],
      ['Data of a signal', bytes(WIRE, 'RESULT_MAX_BYTES')],
      [
        'Early signals that a workflow keeps',
        count('libs/jobs/src/features/signals/signal-job.ts', 'MAX_KEPT_SIGNAL_UNITS'),
        ' characters',
      ],
      [
        'Idempotency keys that a run remembers of the signals for its items and inner steps',
        'the latest ',
        count('libs/jobs/src/features/signals/inner-signal-keys.ts', 'MAX_INNER_SIGNAL_KEYS'),
      ],
      ['Timeout of a `wait` or a `poll`', duration(WIRE, 'DELAY_MAX_MS')],
      [
        'An `always` step of a stopped workflow, if it has no timeout or no worker takes it',
        duration('libs/jobs/src/features/workflows/clean-up.ts', 'CLEAN_UP_LIMIT_MS'),
        ' from the stop or from its turn, whichever is later; then it is cancelled',
      ],
      [
        'What a workflow remembers of items for a retry',
        'shares the limit of results, with ',
        count(REMEMBERED_RUN, 'MAX_SUCCEEDED_TASK_UNITS'),
        ' characters for steps that succeeded. A step beyond that is retried with all of its items, ',
        'and after allowed failures only by `workflow retry --from`',
      ],
      ['Tasks of an array', count(WIRE, 'ARRAY_MAX_SIZE')],
      ['Tasks of an array whose results and outcomes are collected', count(WORKFLOW, 'MAX_ITEMS')],
      [
        'Tasks of an array that keep their attempts through a retry',
        count(REMEMBERED_RUN, 'MAX_REMEMBERED_TASKS'),
        "; in a larger array, only those that didn't succeed",
      ],
      [
        'Array tasks that are ready or wait for a retry',
        count('libs/jobs/src/features/workflows/create-children.ts', 'MAX_READY_TASKS'),
        ', or ',
        count(WORKFLOW, 'MAX_ITEMS'),
        ' that poll; further tasks wait',
      ],
      [
        'Child jobs whose output `--follow` interleaves',
        count('apps/coordinator/src/features/logs/children/child-logs.ts', 'MAX_FOLLOWED'),
        '; the others follow as those finish',
      ],
      [
        "A child job's line that `--follow` keeps whole",
        bytes('apps/coordinator/src/features/logs/children/whole-lines.ts', 'MAX_HELD_BYTES'),
        '; a longer one may be split',
      ],
    ],
  },
  {
    title: 'Durable steps',
    rows: [
      ['Name of a durable step or a wait', count(WIRE, 'JOURNAL_NAME_MAX_CHARACTERS'), ' characters'],
      ['Name of a signal', count(WIRE, 'STEP_NAME_MAX_CHARACTERS'), ' letters, digits, `_` and `-`'],
      ["A durable step's result or a message's data, without a value store", bytes(WIRE, 'JOURNAL_VALUE_MAX_BYTES')],
      [
        "A job's journal, with received messages and the results of called jobs",
        count(WIRE, 'JOURNAL_MAX_ENTRIES'),
        ' entries and ',
        bytes(WIRE, 'JOURNAL_MAX_BYTES'),
        ', plus the entries, names and errors of `start`; more fail the job',
      ],
      [
        "A clean-up's wait for a stopped handler",
        'the grace period, plus `cleanUpTimeoutMs` or ',
        duration('libs/jobs/src/life-cycle/clean-up-clock.ts', 'MAX_STOPPED_HANDLER_WAIT_MS'),
        ', whichever is less; then it runs, and counts as `overlapped`',
      ],
      [
        "Any other job's wait for a stopped handler",
        'until ',
        duration('libs/jobs/src/life-cycle/clean-up-clock.ts', 'MAX_STOPPED_HANDLER_WAIT_MS'),
        ' after the grace period; then it goes on, and the stopped job needs attention',
      ],
      [
        "How far waiting for attempts puts off a clean-up's deadline",
        duration('libs/jobs/src/life-cycle/clean-up-clock.ts', 'MAX_CLEAN_UP_DELAY_MS'),
      ],
      ['Stopped handlers that the cluster knows of', count(WIRE, 'STOPPED_HANDLERS_MAX'), ' of each worker'],
      [
        'The journal and the called jobs of a job that cleans up',
        count(WIRE, 'CLEAN_UP_ROOM_FACTOR'),
        ' times their usual limits',
      ],
      [
        'What a received message takes of the journal',
        'at most its topic, its data and ',
        bytes(`${RECORDS}/journals/journal-sizes.ts`, 'RECEIVED_MESSAGE_BYTES'),
      ],
      [
        'Journals that a workflow or array keeps for a retry',
        bytes(`${RECORDS}/journals/kept-journals.ts`, 'MAX_KEPT_JOURNAL_BYTES'),
      ],
      [
        "A job's unread messages",
        count(WIRE, 'MAILBOX_MAX_MESSAGES'),
        ' messages and, without a value store, ',
        bytes(WIRE, 'MAILBOX_MAX_BYTES'),
      ],
      ["A message's `data` in a request; more needs `dataRef`", bytes(WIRE, 'SENT_DATA_MAX_BYTES')],
      [
        'Topics of one `receive` or `select`',
        count(WIRE, 'RECEIVE_TOPICS_MAX'),
        ', of ',
        count(WIRE, 'TOPIC_MAX_CHARACTERS'),
        ' characters each',
      ],
      ['Signals of one `select`', count(WIRE, 'SELECT_SIGNALS_MAX')],
      ["A job's published value, as JSON", bytes(WIRE, 'PUBLISHED_MAX_BYTES')],
      [
        'Names that one job gives to `patched`',
        count('libs/jobs/src/features/durable-steps/record-patch.ts', 'MAX_PATCHES'),
      ],
      [
        'Early signals that a handler job keeps',
        count(JOURNAL_SIGNALS, 'MAX_KEPT_SIGNALS'),
        ' signals and ',
        bytes(JOURNAL_SIGNALS, 'MAX_KEPT_SIGNAL_BYTES'),
      ],
      ['A sleep, the timeout of a wait, or `cleanUpTimeoutMs`', duration(WIRE, 'DELAY_MAX_MS')],
      [
        'Jobs that one job calls between restarts',
        count(WIRE, 'CALLED_JOBS_MAX'),
        ' jobs, ',
        count(WIRE, 'CALL_DEPTH_MAX'),
        ' levels deep, and ',
        bytes(`${RECORDS}/journals/call-limits.ts`, 'MAX_CALL_BYTES'),
        ' in one call',
      ],
    ],
  },
  {
    title: 'Stored values',
    rows: [
      ["A durable step's result, with a value store", bytes(WIRE, 'VALUE_MAX_BYTES')],
      [
        'Small values that are uploaded together, and share an object',
        count(WIRE, 'VALUE_BATCH_MAX_VALUES'),
        ' values and ',
        bytes(WIRE, 'VALUE_BATCH_MAX_BYTES'),
      ],
      ['Stored results that one workflow step gets', bytes(WIRE, 'EARLIER_RESULTS_MAX_BYTES')],
      [
        'Downloaded values that a worker keeps in memory',
        bytes('libs/rpc/src/worker/value-cache.ts', 'VALUE_CACHE_BYTES'),
      ],
      ['`outputs` of an attempt', count(WIRE, 'OUTPUTS_MAX'), ' paths and ', bytes(WIRE, 'OUTPUTS_MAX_BYTES')],
    ],
  },
];
