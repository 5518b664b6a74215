import { bytes, count, duration, WIRE } from './figures.mjs';

const BUNDLES = 'libs/bundles/src/limits.ts';
const NAMED_SECRETS = 'libs/jobs/src/model/records/secrets/named-secret.ts';

export const COMMANDS = [
  {
    title: 'Commands',
    rows: [
      ['A script, an argument or a variable', 'less than ', bytes(WIRE, 'ARGUMENT_MAX_BYTES + 1')],
      [
        'A list of `files`',
        bytes(BUNDLES, 'BUNDLE_LIMITS.maxArchiveBytes'),
        ' compressed, ',
        bytes(BUNDLES, 'BUNDLE_LIMITS.maxUnpackedBytes'),
        ' unpacked, ',
        count(BUNDLES, 'BUNDLE_LIMITS.maxFiles'),
        ' files and folders',
      ],
      ['Files in `fetch`', count(WIRE, 'FETCH_MAX')],
      [
        'A `Retry-After` that a download waits for',
        duration('apps/worker-agent/src/agent/preparation/url-download.ts', 'MAX_RETRY_AFTER_MS'),
        '; a longer one fails the attempt',
      ],
      ['Mounts of a container', count(WIRE, 'MOUNTS_MAX')],
      ['Redirects of a request or a download', count(WIRE, 'REDIRECTS_MAX')],
    ],
  },
  {
    title: 'Secrets',
    rows: [
      [
        'Value of a secret',
        bytes(WIRE, 'SECRET_VALUE_MAX_BYTES'),
        '; in a header, one line of ',
        count(WIRE, 'HTTP_HEADER_MAX_CHARACTERS'),
        ' characters',
      ],
      ['Secrets of one job', count(WIRE, 'SECRETS_MAX')],
      ['Named secrets of one job, together', bytes(NAMED_SECRETS, 'MAX_TASK_SECRETS_BYTES')],
      [
        'Named secrets of a cluster',
        count(NAMED_SECRETS, 'MAX_NAMED_SECRETS'),
        ' secrets and ',
        bytes(NAMED_SECRETS, 'MAX_NAMED_SECRETS_BYTES'),
      ],
    ],
  },
  {
    title: 'Other keys of job files',
    rows: [
      ['Entries in `resources`, and in `constraints`', count(WIRE, 'DEMANDS_MAX')],
      ['`maxLostAttempts`', count(WIRE, 'LOST_ATTEMPTS_MAX')],
      ['Entries in `retry.notRetriedExitCodes`', count(WIRE, 'NOT_RETRIED_EXIT_CODES_MAX')],
      ['Entries in `retry.notRetriedErrors`', count(WIRE, 'NOT_RETRIED_ERRORS_MAX')],
      ['Entries in `poll.notYet`', count(WIRE, 'POLL_STATUSES_MAX')],
      ['Characters in `wait.prompt`', count('libs/contracts/src/workflows/signals.ts', 'PROMPT_RULE.maxCharacters')],
      ["Characters in a parameter's `description` or `pattern`", count(WIRE, 'PARAMETER_TEXT_MAX_CHARACTERS')],
      ["A schedule's `window` or `late`", duration(WIRE, 'DELAY_MAX_MS')],
    ],
  },
];
