import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { bootstrapFile } from '@synod/rpc';
import { untilTrue } from '../../stalls/waiting.js';
import { SECRET } from '../specs.js';
import { addSecretsKey, MEASURED } from '../testbed.js';
import type { Calls } from './context.js';

const BACKLOG = { queue: 'backlog' };
const KEY = { ...BACKLOG, limitKey: 'key-0' };
const LIMIT = { name: 'customer' };
const LIMIT_KEY = { ...LIMIT, limitKey: KEY.limitKey };
const NOTIFICATION = { name: 'everything' };

/** The calls for queues, named limits, secrets, notifications and access. */
export const SETTING_CALLS = {
  ListQueues: ({ send }) => send('all', {}),
  GetQueue: ({ send }) => send('a backlog', BACKLOG),
  async SetQueue({ send }) {
    await send('limits for the keys of a backlog', { ...BACKLOG, settings: { fair: true, maxRunningPerKey: 2 } });
    await send('the retention of a history', { queue: 'history', settings: { keepSucceededMs: 86_400_000 } });
  },
  ExplainQueue: ({ send }) => send('a backlog', BACKLOG),
  PauseQueue: ({ send }) => send('a backlog', BACKLOG),
  ResumeQueue: ({ send }) => send('a backlog', BACKLOG),
  ListQueueKeys: ({ send }) => send('a backlog', { ...BACKLOG, pageSize: 1_000 }),
  GetQueueKey: ({ send }) => send('a key of a backlog', KEY),
  SetQueueKey: ({ send }) => send('the highest limit', { ...KEY, limits: { maxRunning: 10_000 } }),
  PauseQueueKey: ({ send }) => send('a key of a backlog', KEY),
  ResumeQueueKey: ({ send }) => send('a key of a backlog', KEY),
  ResetQueueKey: ({ send }) => send('a key of a backlog', KEY),
  ResetQueue: ({ send }) => send('a backlog', BACKLOG),
  RedriveQueue: ({ send }) => send('dead letters', { queue: 'failures' }),

  SetLimit: ({ send }) => send('over a backlog', { ...LIMIT, settings: { queues: ['backlog'], maxRunningPerKey: 2 } }),
  ListLimits: ({ send }) => send('all', {}),
  GetLimit: ({ send }) => send('over a backlog', LIMIT),
  PauseLimit: ({ send }) => send('over a backlog', LIMIT),
  ResumeLimit: ({ send }) => send('over a backlog', LIMIT),
  ListLimitKeys: ({ send }) => send('a backlog', { ...LIMIT, pageSize: 1_000 }),
  GetLimitKey: ({ send }) => send('a key of a backlog', LIMIT_KEY),
  SetLimitKey: ({ send }) => send('the highest limit', { ...LIMIT_KEY, limits: { maxRunning: 10_000 } }),
  PauseLimitKey: ({ send }) => send('a key of a backlog', LIMIT_KEY),
  ResumeLimitKey: ({ send }) => send('a key of a backlog', LIMIT_KEY),
  ResetLimitKey: ({ send }) => send('a key of a backlog', LIMIT_KEY),
  ResetLimit: ({ send }) => send('over a backlog', LIMIT),
  DeleteLimit: ({ send }) => send('over a backlog', LIMIT),

  ListSecrets: ({ send }) => send('all', {}),
  DeleteSecret: ({ send }) => send('a secret that all schedules use', { name: SECRET }),
  SetSecret: ({ send }) =>
    send('a secret that all schedules use', { name: SECRET, value: 'another value', queues: ['reports'] }),
  async RekeySecrets({ api, cluster, meter }) {
    addSecretsKey(cluster);
    await meter.measure('all', () =>
      untilTrue('the new key to be used', async () => (await api.call('RekeySecrets', {})).rekeyed > 0),
    );
  },

  SetNotification: ({ send, receiverUrl }) => send('for all alerts', { ...NOTIFICATION, spec: { to: [receiverUrl] } }),
  ListNotifications: ({ send }) => send('all', {}),
  TestNotification: ({ send }) => send('one receiver', NOTIFICATION),
  RedriveNotification: ({ send }) => send('without dead letters', NOTIFICATION),
  DeleteNotification: ({ send }) => send('for one queue', { name: 'notification-0' }),

  CreateToken: ({ send }) => send('one more', { name: 'deploy', role: 'TOKEN_ROLE_SUBMITTER' }),
  async BootstrapToken({ send, cluster }) {
    const proof = randomUUID();
    writeFileSync(bootstrapFile(cluster.dataOf(MEASURED), proof), '');
    await send('one more', { proof });
  },
  ListTokens: ({ send }) => send('all', {}),
  async RevokeToken({ send, api }) {
    const { id } = await api.call('CreateToken', { name: 'revoked', role: 'TOKEN_ROLE_READER' });
    await send('one token', { id });
  },
  GetCaller: ({ send }) => send('without a token', {}),
  GetAccessReport: ({ send }) => send('all', {}),
  SetAccess: ({ send }) => send('open', { access: 'ACCESS_MODE_OPEN' }),
  async ListAudit({ send }) {
    await send('a full page', { pageSize: 1_000 });
    await send('a caller without records', { principal: 'nobody' });
  },
} satisfies Partial<Calls>;
