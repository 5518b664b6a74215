import { bytes, count, duration, WIRE } from './figures.mjs';

const SSO = 'libs/jobs/src/model/records/cluster/sso.ts';

export const CLUSTER = [
  {
    title: 'Access',
    rows: [
      ['Valid access tokens', count('libs/jobs/src/model/records/cluster/tokens.ts', 'MAX_TOKENS')],
      ['Queues that one token names', count(WIRE, 'TOKEN_MAX_QUEUES')],
      ['`--ttl` of an access token', duration(WIRE, 'TOKEN_TTL_MAX_MS')],
      ['Sessions of single sign-on', count(SSO, 'MAX_SESSIONS')],
      ['Sessions of one person or program', count(SSO, 'MAX_SESSIONS_PER_SUBJECT')],
      ['`ttl` of a session', duration(WIRE, 'SESSION_TTL_MAX_MS')],
      ['Providers of single sign-on', count(WIRE, 'SSO_MAX_PROVIDERS')],
      ['Rules of all providers', count(WIRE, 'SSO_MAX_RULES')],
      ['Claims in one rule', count(WIRE, 'SSO_MAX_RULE_CLAIMS')],
      ['All providers and rules together', bytes(WIRE, 'SSO_MAX_BYTES')],
      ['Identity token', bytes(WIRE, 'IDENTITY_TOKEN_MAX_BYTES')],
      [
        'Valid join tokens of one coordinator',
        count('apps/coordinator/src/features/join/join-token-store.ts', 'MAX_VALID_JOIN_TOKENS'),
      ],
      ['Uses of one join token', count('libs/base/src/join-token.ts', 'MAX_JOIN_TOKEN_USES')],
      [
        'Uploaders that a bundle remembers',
        count('libs/jobs/src/model/records/values/bundle.ts', 'MAX_UPLOADERS'),
        '; an earlier one must upload it again',
      ],
      [
        '`refusals.log`',
        bytes('apps/coordinator/src/api/access/refusals.ts', 'MAX_FILE_BYTES'),
        '; then it is rotated to `refusals.log.1`',
      ],
    ],
  },
  {
    title: 'External stores',
    rows: [
      [
        "A job's record in Redis",
        bytes('apps/coordinator/src/features/task-store/task-records.ts', 'MAX_RECORD_BYTES'),
        '; a larger one stays only in the history',
      ],
      [
        'Extra records kept while Redis is unreachable',
        count('apps/coordinator/src/kernel/history/history-pruner.ts', 'MAX_HELD_JOBS'),
        '; then the oldest are lost, and the status reports it',
      ],
    ],
  },
];
