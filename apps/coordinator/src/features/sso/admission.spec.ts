import type { SsoProviderRecord, SsoRule, TokenRole } from '@synod/jobs';
import { admit } from './admission.js';
import type { Account } from './claims.js';

const HOUR_MS = 3_600_000;

function rule(claims: SsoRule['claims'], role: TokenRole = 'reader', queues: string[] = []): SsoRule {
  return { claims, role, queues, ttlMs: HOUR_MS };
}

function providerWith(rules: readonly SsoRule[]): SsoProviderRecord {
  const unset = { clientSecret: '', scopes: [], ca: '', jwksUri: '', jwks: '', inCluster: false };
  const ruleIds = rules.map((_, index) => index + 1);
  return { name: 'company', issuer: 'https://login.example.com', audience: 'synod', rules, ruleIds, ...unset };
}

/** Returns the role that the account gets, or the reason of its refusal. */
function outcome(rules: readonly SsoRule[], account: Account): string {
  try {
    return admit(providerWith(rules), account).grant.role;
  } catch (error) {
    return (error as { reason: string }).reason;
  }
}

const known = (claims: object): Account => ({ claims: { sub: 'u1', org: 'acme', ...claims } });
const withoutUserInfo = (claims: object = {}): Account => ({ ...known(claims), userInfoFailure: 'status 401' });
const GROUPS_LEFT_OUT = known({ _claim_names: { groups: 'src1' } });
const CONTRACTORS = rule({ groups: 'contractors' }, 'reader');
const STAFF = rule({ org: 'acme' }, 'submitter');

describe('an account with an unknown claim', () => {
  it.each<[string, Account, string]>([
    ['the token names the groups as left out', GROUPS_LEFT_OUT, 'too many'],
    ['the token has hasgroups', known({ hasgroups: true }), 'too many'],
    ['the userinfo request has failed', withoutUserInfo(), 'userinfo request has failed (status 401)'],
  ])('is refused with the cause and its claims if %s, and a narrower rule might match', (_what, account, cause) => {
    expect(outcome([CONTRACTORS, STAFF], account)).toBe('CLAIM_UNKNOWN');
    expect(() => admit(providerWith([CONTRACTORS, STAFF]), account)).toThrow(cause);
    expect(() => admit(providerWith([CONTRACTORS, STAFF]), account)).toThrow('org = "acme"');
    expect(() => admit(providerWith([CONTRACTORS]), account)).toThrow(cause);
  });

  it.each<[TokenRole, string[], TokenRole, string[], boolean]>([
    ['submitter', [], 'submitter', [], true],
    ['operator', [], 'runner', ['a'], true],
    ['submitter', ['a', 'b'], 'reader', ['a'], true],
    ['admin', [], 'worker', [], true],
    ['runner', [], 'submitter', [], false],
    ['operator', ['a'], 'reader', [], false],
    ['operator', ['a'], 'reader', ['a', 'b'], false],
    ['operator', [], 'worker', [], false],
    ['worker', [], 'reader', [], false],
  ])(
    'that might be %s of %j gets a later rule for %s of %j: %s',
    (earlierRole, earlierQueues, role, queues, isAdmitted) => {
      const rules = [rule({ groups: 'a' }, earlierRole, earlierQueues), rule({ org: 'acme' }, role, queues)];
      expect(outcome(rules, GROUPS_LEFT_OUT)).toBe(isAdmitted ? role : 'CLAIM_UNKNOWN');
    },
  );

  it.each<[string, SsoRule[], Account]>([
    ['the rule that needs it comes later', [STAFF, CONTRACTORS], withoutUserInfo()],
    ['a known claim rules out the earlier rule', [rule({ groups: 'a', org: 'other' }), STAFF], GROUPS_LEFT_OUT],
    ['no rule needs it', [CONTRACTORS, STAFF], known({ _claim_names: { address: 'src1' } })],
    ['the ID token has the claim of the earlier rule', [CONTRACTORS, STAFF], withoutUserInfo({ groups: [] })],
    [
      'the address of the earlier rule is known to be unverified',
      [rule({ email: 'a@b' }), STAFF],
      withoutUserInfo({ email: 'a@b', email_verified: false }),
    ],
  ])('signs in if %s', (_what, rules, account) => {
    expect(outcome(rules, account)).toBe('submitter');
  });

  it.each<[string, SsoRule, Account]>([
    [
      'a member that the ID token lacks',
      rule({ '/access/synod/roles': 'a' }),
      withoutUserInfo({ access: { mail: {} } }),
    ],
    ['a pointer into it', rule({ '/groups/0': 'a' }), GROUPS_LEFT_OUT],
    ['whether its address is verified', rule({ email: 'a@b' }), withoutUserInfo({ email: 'a@b' })],
    ['its address', rule({ email: 'a@b' }), withoutUserInfo({ email_verified: false })],
  ])('is refused if a narrower rule needs %s', (_what, narrow, account) => {
    expect(outcome([narrow, STAFF], account)).toBe('CLAIM_UNKNOWN');
  });

  it('gets a session that records whether an earlier rule might have matched', () => {
    const provider = providerWith([rule({ groups: 'admins' }, 'admin'), STAFF]);
    expect(admit(provider, GROUPS_LEFT_OUT).signIn.hadUnknownClaim).toBe(true);
    expect(admit(provider, known({})).signIn).not.toHaveProperty('hadUnknownClaim');
  });

  it('gets no longer a session than a rule that might match would give', () => {
    const admins = { ...rule({ groups: 'admins' }, 'admin'), ttlMs: 1_000 };
    expect(admit(providerWith([admins, STAFF]), GROUPS_LEFT_OUT).grant).toMatchObject({
      role: 'submitter',
      ttlMs: 1_000,
    });
    expect(admit(providerWith([admins, STAFF]), known({})).grant.ttlMs).toBe(HOUR_MS);
  });
});

describe('a JSON Pointer in a rule', () => {
  const account = known({ identities: [{ provider: 'x' }, { provider: 'y' }], 'a/b': { 'c~1': 'x' }, '': 'x' });

  it.each([
    ['/identities/0/provider', 'x', true],
    ['/identities/1/provider', 'x', false],
    ['/identities/00/provider', 'x', false],
    ['/identities/-/provider', 'y', false],
    ['/identities/length', '2', false],
    ['/org/0', 'a', false],
    ['/a~1b/c~01', 'x', true],
    ['/', 'x', true],
  ])('such as %s with the value %s matches: %s', (pointer, value, isAdmitted) => {
    expect(outcome([rule({ [pointer]: value })], account)).toBe(isAdmitted ? 'reader' : 'NO_RULE_MATCHES');
  });

  it('is shown in a refusal as a rule would write it', () => {
    expect(() => admit(providerWith([CONTRACTORS]), account)).toThrow('/identities/1/provider = "y"; /a~1b/c~01 = "x"');
  });
});

it('the work on an account’s groups does not grow with the number of rules', () => {
  const countReads = (ruleCount: number) => {
    let reads = 0;
    const groups = Object.defineProperty<string[]>([], 0, { enumerable: true, get: () => `read-${(reads += 1)}` });
    const rules = Array.from({ length: ruleCount }, (_, index) => rule({ groups: `team-${index}` }));
    expect(outcome(rules, known({ groups }))).toBe('NO_RULE_MATCHES');
    return reads;
  };
  expect(countReads(500)).toBe(countReads(1));
});

describe('a refusal', () => {
  it('of an unverified address shows the claims', () => {
    const refuse = () => admit(providerWith([rule({ email: 'a@b' })]), known({ email: 'a@b', email_verified: false }));
    expect(refuse).toThrow(/verified.*email = "a@b".*email_verified = "false"/);
  });

  it("shows the account's claims within gRPC's limit, however many others the rules name", () => {
    const rules = Array.from({ length: 200 }, (_, index) => rule({ [`/resource_access/app${index}/roles`]: 'a' }));
    const groups = Array.from({ length: 500 }, (_, index) => `group-${index}`);
    const refuse = () => admit(providerWith(rules), known({ groups, roles: groups, teams: groups, last: 'z' }));
    expect(refuse).toThrow(/^(?=.*org = "acme")(?=.*last = "z").{1,1000}$/);
  });
});
