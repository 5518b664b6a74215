import { KEEP_EXPIRED_SESSION_MS, MAX_SESSIONS, MAX_SESSIONS_PER_SUBJECT } from '../../model/records/cluster/sso.js';
import type { SsoProvider, SsoRule } from '../../model/records/cluster/sso.js';
import type { SsoUsers } from '../../model/records/cluster/tokens.js';
import { SSO_LEVEL, SSO_USERS_LEVEL } from '../../model/records/feature-levels.js';
import { aSpec, Driver, refused } from '../../testing/machine.spec-support.js';

const HOUR_MS = 3_600_000;
const ISSUER = 'https://login.example.com';
const ruleFor = (groups: string): SsoRule => ({ claims: { groups }, role: 'submitter', queues: [], ttlMs: HOUR_MS });
const STARTED = { type: 'accessChanged', changed: true };

let driver: Driver;
beforeEach(() => {
  driver = new Driver();
  driver.command({ type: 'setFeatureLevel', level: SSO_LEVEL });
  setRules(ruleFor('a'), ruleFor('b'));
});

function setRules(...rules: SsoRule[]) {
  return setProvider({ rules });
}

function setProvider(settings: Pick<SsoProvider, 'rules' | 'for'>) {
  const unset = { clientSecret: '', scopes: [], ca: '', jwksUri: '', jwks: '', inCluster: false };
  return driver.command({
    type: 'setSso',
    providers: [{ name: 'company', issuer: ISSUER, audience: 'synod', ...settings, ...unset }],
  });
}

const signInOf = (subject: string, ruleId = 2) => ({ provider: 'company', issuer: ISSUER, subject, ruleId });
const tokenOf = (tokenId: string) =>
  ({ tokenId, name: 'ann', hash: 'h', role: 'submitter', queues: [], expiresAtMs: driver.nowMs + HOUR_MS }) as const;
const startCommand = (tokenId: string, subject = 'ann', ruleId = 2) =>
  ({ type: 'startSession', token: tokenOf(tokenId), signIn: signInOf(subject, ruleId) }) as const;
const start = (...given: Parameters<typeof startCommand>) => driver.command(startCommand(...given));
const renew = (tokenId: string) =>
  driver.command({ type: 'renewSession', tokenId, signIn: signInOf('ann'), expiresAtMs: driver.nowMs + HOUR_MS });

function startMany(subject: string, count: number): void {
  const commands = Array.from({ length: count }, (_, index) => startCommand(`${subject}-${index}`, subject));
  driver.apply(...commands.map((command) => driver.envelope(command)));
}

describe('a change of the rules', () => {
  it.each([
    ['a later rule is added', [ruleFor('a'), ruleFor('b'), ruleFor('c')], 0],
    ['an earlier rule is removed', [ruleFor('b')], 0],
    ['an earlier rule gives another role', [{ ...ruleFor('a'), role: 'admin' as const }, ruleFor('b')], 0],
    ['a new rule comes before its own', [ruleFor('c'), ruleFor('b')], 1],
    ['its rule gets a shorter lifetime', [ruleFor('a'), { ...ruleFor('b'), ttlMs: 1_000 }], 1],
    ['its rule is removed', [ruleFor('a')], 1],
  ])('in which %s ends the right number of sessions', (_change, rules, count) => {
    start('s1');
    expect(setRules(...rules)).toEqual({ type: 'sessionsEnded', count });
  });

  it.each([
    ['nothing changes', [ruleFor('a'), ruleFor('b')], 0],
    ['a later rule is added', [ruleFor('a'), ruleFor('b'), ruleFor('c')], 0],
    ['an earlier rule gives less', [{ ...ruleFor('a'), role: 'reader' as const }, ruleFor('b')], 1],
    ['an earlier rule gets a shorter lifetime', [{ ...ruleFor('a'), ttlMs: 1_000 }, ruleFor('b')], 1],
  ])(
    'in which %s ends the right number of sessions that an earlier rule might have matched',
    (_change, rules, count) => {
      driver.command({ type: 'setFeatureLevel', level: SSO_USERS_LEVEL });
      start('certain');
      driver.command({ ...startCommand('uncertain'), signIn: { ...signInOf('bob'), hadUnknownClaim: true } });
      expect(setRules(...rules)).toEqual({ type: 'sessionsEnded', count });
      expect(driver.machine.access.token('certain')).toMatchObject({ revoked: false });
    },
  );

  it('refuses a sign-in that was decided by a rule that is gone, even if that rule has come back', () => {
    setRules(ruleFor('a'));
    setRules(ruleFor('a'), ruleFor('b'));
    expect(start('s1')).toEqual(refused({ code: 'ssoRuleChanged' }));
  });
});

describe('a provider for people or for programs', () => {
  const setUsers = (users: SsoUsers) => setProvider({ rules: [ruleFor('a'), ruleFor('b')], for: users });
  const startAs = (tokenId: string, users: SsoUsers) => driver.command({ ...startCommand(tokenId), for: users });

  it('needs its feature level', () => {
    expect(setUsers('people')).toMatchObject({ refusal: { code: 'featureLevelTooLow' } });
  });

  it('ends the sessions that are known to have begun in the other way, and refuses new ones', () => {
    start('unrecorded');
    driver.command({ type: 'setFeatureLevel', level: SSO_USERS_LEVEL });
    startAs('person', 'people');
    startAs('program', 'programs');
    expect(setUsers('people')).toEqual({ type: 'sessionsEnded', count: 1 });
    expect(driver.machine.access.token('program')).toMatchObject({ revoked: true });
    expect(startAs('late', 'programs')).toEqual(refused({ code: 'ssoRuleChanged' }));
  });
});

describe('a revocation', () => {
  function revokedBy(user: string, provider = ''): string[] {
    driver.command({ type: 'revokeSessions', user, provider });
    return driver.machine.access
      .sessions()
      .flatMap(({ tokenId, revoked }) => (revoked ? tokenId : []))
      .sort();
  }

  beforeEach(() => {
    const sessions = [
      ['first', 'jörg', signInOf('u1')],
      ['renamed', 'jörg@example.com', signInOf('u1')],
      ['second-client', 'u1', { ...signInOf('u1'), provider: 'intranet' }],
      ['other-issuer', 'bob', { ...signInOf('u1'), issuer: 'https://other.example.com', provider: 'partner' }],
      ['namesake', 'Jörg', signInOf('u2')],
    ] as const;
    for (const [tokenId, name, signIn] of sessions) {
      driver.command({ type: 'startSession', token: { ...tokenOf(tokenId), name }, signIn });
    }
  });

  it.each([
    ['jörg', '', ['first', 'renamed', 'second-client']],
    ['JÖRG@Example.com', '', ['first', 'renamed', 'second-client']],
    ['jörg', 'company', ['first', 'renamed']],
    ['Jörg', '', ['namesake']],
    ['U1', '', []],
  ])('of %s at the provider %j ends the sessions of that issuer and subject', (user, provider, tokenIds) => {
    driver.command({ type: 'setFeatureLevel', level: SSO_USERS_LEVEL });
    expect(revokedBy(user, provider)).toEqual(tokenIds);
  });

  it('below its feature level ends only the sessions with exactly that name', () => {
    expect(revokedBy('JÖRG@Example.com')).toEqual([]);
    expect(revokedBy('jörg')).toEqual(['first']);
  });
});

describe('a session', () => {
  it('can be renewed after it has expired, unless it was revoked meanwhile', () => {
    start('s1');
    driver.nowMs += 2 * HOUR_MS;
    expect(renew('s1')).toEqual(STARTED);
    driver.nowMs += 2 * HOUR_MS;
    driver.command({ type: 'revokeSessions', user: 'ann', provider: '' });
    expect(renew('s1')).toEqual(refused({ code: 'sessionEnded' }));
  });

  it("is forgotten by its subject's next sign-in, a day after it has expired", () => {
    start('s1');
    driver.nowMs += HOUR_MS + KEEP_EXPIRED_SESSION_MS;
    start('s2');
    expect(driver.machine.access.sessions()).toMatchObject([{ tokenId: 's2' }]);
  });

  it('that has ended changes nothing in an open cluster, if its caller has no certificate', () => {
    start('s1');
    driver.command({ type: 'revokeToken', tokenId: 's1' });
    const caller = { address: 'here', tokenId: 's1', trusted: false, needsToken: true } as const;
    const submission = driver.envelope({ type: 'submitJobs', specs: [aSpec({})], idempotencyKey: '' }, { caller });
    expect(driver.apply(submission).replies).toEqual([refused({ code: 'tokenInvalid' })]);
  });
});

describe('the pool of sessions', () => {
  it("refuses a subject's sign-in at its cap rather than end a valid session, and admits other subjects", () => {
    startMany('ann', MAX_SESSIONS_PER_SUBJECT);
    expect(start('s1')).toEqual(
      refused({ code: 'tooManySessions', limit: MAX_SESSIONS_PER_SUBJECT, perSubject: true }),
    );
    expect(start('s2', 'bob')).toEqual(STARTED);
    driver.command({ type: 'revokeToken', tokenId: 'ann-7' });
    expect(start('s1')).toEqual(STARTED);
    expect(driver.machine.access.token('ann-7')).toBeUndefined();
  });

  it('takes sessions again when some have expired while a restored cluster is held', () => {
    startMany('ann', MAX_SESSIONS_PER_SUBJECT);
    driver.machine.beginNewGroup(1_000, driver.nowMs);
    driver.nowMs += HOUR_MS;
    expect(start('s1')).toEqual(STARTED);
  });

  it('leaves room for other tokens when it is full, and takes sessions again when some have expired', () => {
    for (let subject = 0; subject < MAX_SESSIONS / MAX_SESSIONS_PER_SUBJECT; subject += 1) {
      startMany(`program${subject}`, MAX_SESSIONS_PER_SUBJECT);
    }
    expect(start('s1')).toEqual(refused({ code: 'tooManySessions', limit: MAX_SESSIONS, perSubject: false }));
    expect(driver.command({ type: 'createToken', token: tokenOf('t1') })).toEqual(STARTED);
    driver.nowMs += HOUR_MS;
    expect(start('s1')).toEqual(STARTED);
  });
});
