import { bytes, count, WIRE } from './figures.mjs';

const ROUTE = 'apps/coordinator/src/api/http/route.ts';
const PREFETCH = 'libs/jobs/src/services/placement/prefetch.ts';

export const WORKERS = [
  {
    title: 'Workers',
    rows: [
      [
        'Name of a handler or a Python task',
        count(WIRE, 'HANDLER_NAME_MAX_CHARACTERS'),
        ' ASCII letters, digits, `.`, `_`, `-`, `:` and `/`, starting with a letter or digit',
      ],
      ['Handlers that one worker offers', count(WIRE, 'HANDLERS_MAX')],
      ['Capacity of one worker', count(WIRE, 'CAPACITY_MAX')],
      [
        'Jobs that a TypeScript or BullMQ worker [prefetches](queues.md#prefetching) by default',
        count(PREFETCH, 'PREFETCHED_PER_CAPACITY'),
        ' for each slot, and at most ',
        count(PREFETCH, 'MAX_PREFETCHED'),
      ],
      [
        'Jobs that a Python worker, or a worker with `prefetch: true`, prefetches',
        count(PREFETCH, 'MAX_WITH_PREFETCH_FEATURE'),
      ],
      [
        'Jobs that an agent prefetches',
        count(PREFETCH, 'PREFETCHED_PER_CAPACITY'),
        ' for each slot, and at most ',
        count(PREFETCH, 'MAX_WITH_PREFETCH_FEATURE'),
      ],
      [
        "BullMQ's jobs in one batch of a [move](bullmq.md#interrupted-moves)",
        count('libs/client/src/bullmq/move/queue-move.ts', 'MAX_BATCH_JOBS'),
      ],
      [
        'Message of a worker. A larger message ends the session.',
        bytes('libs/rpc/src/limits.ts', 'MAX_MESSAGE_BYTES'),
        ' and ',
        count(WIRE, 'REPORTS_MAX'),
        ' reports',
      ],
      [
        'Extra slots while handlers [wait for other jobs](safeguards.md)',
        count('libs/client/src/worker/safeguards/extra-slots/waiting-handlers.ts', 'MAX_EXTRA_SLOTS'),
        ' in TypeScript, and ',
        count('sdks/python/src/synod/worker/safeguards/extra_slots/in_supervisor.py', '_MAX_EXTRA_SLOTS'),
        ' in Python',
      ],
      ['[Pod templates](pods.md#templates) of a launcher', count(WIRE, 'POD_TEMPLATES_MAX')],
      ['Queues to which a pod template is granted by name', count(WIRE, 'POD_TEMPLATE_QUEUES_MAX')],
      [
        "List of the other launchers' pods that [wait for a quota](pods.md#quotas-and-slow-admission). A launcher ignores those that don't fit, which are the last in line.",
        'About ',
        bytes('libs/contracts/src/jobs/reply-sizes.ts', 'PAGE_MAX_BYTES'),
        ', or a few thousand pods',
      ],
    ],
  },
  {
    title: 'HTTP API',
    rows: [
      ['Body of a request', bytes(ROUTE, 'BODY_MAX_BYTES')],
      ['Body that holds the definitions of jobs', bytes(ROUTE, 'JOBS_BODY_MAX_BYTES')],
      [
        'Jobs in a [sorted list](queues.md#sorted-lists) without an index, through any API',
        count(WIRE, 'SORT_MAX_JOBS'),
      ],
      ['Levels of nesting in a body', count('apps/coordinator/src/api/http/validation.ts', 'MAX_LEVELS')],
      [
        'List of workers, queues, tokens or notifications without `pageSize`',
        'About ',
        bytes('apps/coordinator/src/api/optional-pages.ts', 'MAX_WHOLE_LIST_BYTES'),
      ],
    ],
  },
];
