import type { TokenRecord } from '@synod/jobs';
import { tokensCreatedBy, usersLeftSignedIn } from './created-tokens.js';

function token(tokenId: string, createdBy: string, changes: Partial<TokenRecord> = {}): TokenRecord {
  const grant = { role: 'admin', queues: [], expiresAtMs: undefined } as const;
  return { tokenId, name: 'ci', hash: '', ...grant, createdAtMs: 0, createdBy, revoked: false, ...changes };
}

const SESSION = token('s1', '', {
  name: 'ann@example.com',
  signIn: { provider: 'company', issuer: 'https://a', subject: 'u1', ruleId: 1 },
});
const TOKENS = [
  token('present-name', 'user ann@example.com (company u1)'),
  token('former-name', 'user Ann (Head Office) (company u1)'),
  token('no-name', 'user u1 (company)'),
  token('revoked', 'user u1 (company)', { revoked: true }),
  token('expired', 'user u1 (company)', { expiresAtMs: 1 }),
  token('indirect', 'token ci (revoked)'),
  token('other-subject', 'user bob (company u11)'),
  token('other-provider', 'user bob (partner u1)'),
];

function idsOf(sessions: readonly TokenRecord[], user: string, provider = ''): string[] {
  const access = { sessions: () => sessions, tokens: () => TOKENS };
  return tokensCreatedBy(access, { type: 'revokeSessions', user, provider }, 2).map(({ tokenId }) => tokenId);
}

describe("the list of a user's tokens", () => {
  const OF_ANN = ['present-name', 'former-name', 'no-name', 'indirect'];

  it('has the valid ones that were created under any name, directly or with another token', () => {
    expect(idsOf([SESSION], 'Ann@Example.com')).toEqual(OF_ANN);
  });

  it("is complete after the cluster has forgotten the user's sessions", () => {
    expect(idsOf([], 'ann@example.com')).toEqual(OF_ANN);
  });

  it('keeps to the provider that is named', () => {
    expect(idsOf([SESSION], 'u1', 'partner')).toEqual(['other-provider']);
  });
});

describe('the users that a revocation has left signed in', () => {
  function subjectsOf(...sessions: TokenRecord[]): string[] {
    const access = { sessions: () => sessions, tokens: () => TOKENS };
    const users = usersLeftSignedIn(access, { type: 'revokeSessions', user: 'Ann@Example.com', provider: '' });
    return users.map(({ subject }) => subject);
  }
  const RENAMED = { ...SESSION, name: 'ann.lee@example.com' };

  it('include one whose former name only a token records', () => {
    expect(subjectsOf(RENAMED)).toEqual(['u1']);
  });

  it('include one with a session under another name, once', () => {
    expect(subjectsOf({ ...SESSION, revoked: true }, RENAMED)).toEqual(['u1']);
  });

  it('include nobody whose sessions are all revoked', () => {
    expect(subjectsOf({ ...SESSION, revoked: true })).toEqual([]);
  });
});
