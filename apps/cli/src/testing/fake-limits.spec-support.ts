import { unary } from '@synod/rpc';
import type { WireLimitInput } from '@synod/wire';

export const LIMIT = { name: 'customer', settings: { queues: ['mail', 'webhooks'], maxRunningPerKey: 2 }, revision: 3 };

/** Answers as a cluster whose named limits never change. The end-to-end tests show what the commands change. */
export function fakeLimits(listed: () => WireLimitInput[]) {
  const changed = unary(async () => ({ revision: 4 }));
  const empty = unary(async () => ({}));
  return {
    listLimits: unary(async () => ({ limits: listed() })),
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
