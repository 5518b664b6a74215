import { tokenIn, unary } from '@synod/rpc';
import type { Handlers } from '@synod/rpc';
import type { services, WireAccessTokenInput } from '@synod/wire';

const TOKEN: WireAccessTokenInput = { id: 'a1', name: 'ann', role: 'TOKEN_ROLE_READER', state: 'TOKEN_STATE_VALID' };
const MADE = { token: 'synod_secret', id: 'a1' };
const PAUSED = {
  sequence: 7,
  principal: 'token ann (a1)',
  subject: 'AUDIT_SUBJECT_QUEUE',
  target: 'mail',
  action: 'paused',
} as const;

/** A fake access service for a cluster that doesn't require tokens. Its only token is `synod_secret`. */
export const FAKE_ACCESS: Handlers<(typeof services)['AccessService']> = {
  createToken: unary(() => MADE),
  bootstrapToken: unary(() => MADE),
  listTokens: unary(() => ({ tokens: [TOKEN] })),
  revokeToken: unary(() => ({})),
  getCaller: unary((_, { metadata }) => ({
    access: 'ACCESS_MODE_OPEN',
    ...(tokenIn(metadata) === MADE.token ? { principal: 'token ann (a1)', token: TOKEN } : {}),
  })),
  getAccessReport: unary(() => ({
    access: 'ACCESS_MODE_OPEN',
    refused: [{ reason: 'TOKEN_MISSING' }],
    unreachable: ['c3'],
  })),
  setAccess: unary(({ access }) => ({ adminToken: access === 'ACCESS_MODE_TOKENS' ? MADE.token : '' })),
  listAudit: unary(({ target }) => ({ records: target === '' ? [PAUSED] : [] })),
};
