import { bytes, count, WIRE } from './figures.mjs';

const ROUTE = 'apps/coordinator/src/api/http/route.ts';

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
    ],
  },
  {
    title: 'HTTP API',
    rows: [
      ['Body of a request', bytes(ROUTE, 'BODY_MAX_BYTES')],
      ['Body that holds the definitions of jobs', bytes(ROUTE, 'JOBS_BODY_MAX_BYTES')],
      ['Levels of nesting in a body', count('apps/coordinator/src/api/http/validation.ts', 'MAX_LEVELS')],
      [
        'List of workers, queues, tokens or notifications without `pageSize`',
        'About ',
        bytes('apps/coordinator/src/api/optional-pages.ts', 'MAX_WHOLE_LIST_BYTES'),
      ],
    ],
  },
];
