import type { Command } from '@synod/jobs';
import { golden } from './golden.spec-support.js';
import type { GoldenCommand } from './golden.spec-support.js';

const signIn = { provider: 'company', issuer: 'https://a', subject: '7', ruleId: 2 };
const PROVIDER = {
  name: 'company',
  issuer: 'https://a',
  audience: 'synod',
  rules: [{ claims: { groups: 'data' }, role: 'reader', queues: ['q'], ttlMs: 1_000 }],
  clientSecret: 's',
  scopes: ['email'],
  ca: 'c',
  jwksUri: 'u',
  jwks: 'k',
  inCluster: false,
} as const;

const BODIES: readonly Command[] = [
  { type: 'setSso', providers: [PROVIDER] },
  {
    type: 'startSession',
    token: { tokenId: 'a1', name: 'ann', hash: 'h', role: 'reader', queues: ['q'], expiresAtMs: 5 },
    signIn,
  },
  { type: 'renewSession', tokenId: 'a1', signIn, expiresAtMs: 6 },
  { type: 'revokeSessions', user: 'ann', provider: 'company' },
];

// Sample commands for single sign-on. Tests compare their encoding with the bytes recorded in testdata/commands.txt.
export const GOLDEN_SSO_COMMANDS: readonly GoldenCommand[] = BODIES.map((body) => golden(body, JSON.stringify(body)));
