import { unary } from '@synod/rpc';

const LIMIT = { name: 'customer', settings: { queues: ['mail', 'webhooks'], maxRunningPerKey: 2 }, revision: 3 };

/** Answers as a cluster with one named limit that never changes. The end-to-end tests show what the commands change. */
export function fakeLimits() {
  const changed = unary(async () => ({ revision: 4 }));
  const empty = unary(async () => ({}));
  return {
    listLimits: unary(async () => ({ limits: [LIMIT] })),
    getLimit: unary(async () => ({ limit: LIMIT })),
    setLimit: changed,
    pauseLimit: changed,
    resumeLimit: changed,
    resetLimit: changed,
    deleteLimit: empty,
    listLimitKeys: empty,
    getLimitKey: empty,
    setLimitKey: changed,
    pauseLimitKey: empty,
    resumeLimitKey: empty,
    resetLimitKey: empty,
  };
}
