import { generateKeyPair } from 'jose';
import type { SsoProvider } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { MockProvider } from './mock-provider.spec-support.js';
import type { Answer } from './mock-provider.spec-support.js';
import { Provider } from './provider.js';

const SIGNED_IN = { claims: { sub: 'u1', groups: ['data'] } };
const containing = (text: string) => expect.stringContaining(text) as string;

let mock: MockProvider;
let clock: VirtualClock;
beforeEach(async () => {
  mock = await MockProvider.start();
  clock = new VirtualClock(Date.now());
});
afterEach(async () => {
  jest.restoreAllMocks();
  await mock.stop();
});

function providerWith(changes: Partial<SsoProvider> = {}): Provider {
  const rules = [{ claims: { groups: 'data' }, role: 'reader', queues: [], ttlMs: 1_000 }] as const;
  const unset = { clientSecret: '', scopes: [], ca: '', jwksUri: '', jwks: '', inCluster: false };
  const settings = { name: 'company', issuer: mock.issuer, audience: 'synod', rules, ...unset, ...changes };
  return new Provider(settings, { clock, timers: clock, proxy: undefined });
}

async function inBrowser(provider = providerWith(), answer = 'code=c') {
  const { state } = await provider.beginSignIn('http://127.0.0.1:7480/sign-in');
  mock.nonce = state.nonce;
  return provider.finishSignIn(state, `${answer}&state=${state.state}`);
}

async function onDevice(provider = providerWith()) {
  const { state } = await provider.beginSignIn('');
  return provider.finishSignIn(state, '');
}

describe('a client with a secret', () => {
  it.each([
    ['in the browser', inBrowser],
    ['on a device', onDevice],
  ])('tries the other method after invalid_client %s, and keeps to it', async (_where, signIn) => {
    mock.clientMethod = 'basic';
    const provider = providerWith({ clientSecret: 's' });
    expect(await signIn(provider)).toMatchObject(SIGNED_IN);
    expect(await signIn(provider)).toMatchObject(SIGNED_IN);
    expect(mock.tokenRequests).toEqual(['post', 'basic', 'basic']);
  });

  it('tries each method once, and then names the settings to check', async () => {
    mock.clientMethod = 'none';
    await expect(inBrowser(providerWith({ clientSecret: 's' }))).rejects.toThrow(/invalid_client.*clientSecret/);
    expect(mock.tokenRequests).toEqual(['post', 'basic']);
  });

  it('names the settings to check if a wrong secret is reported as access_denied', async () => {
    mock.answers.token = [[401, { error: 'access_denied', error_description: 'Unauthorized' }]];
    await expect(inBrowser(providerWith({ clientSecret: 's' }))).rejects.toThrow(/access_denied.*clientSecret/);
  });

  it('reports invalid_client if that request has spent the code, and succeeds the next time', async () => {
    mock.clientMethod = 'basic';
    mock.answers.token = [[400, { error: 'invalid_grant' }]];
    const provider = providerWith({ clientSecret: 's' });
    await expect(inBrowser(provider)).rejects.toThrow('invalid_client');
    expect(await inBrowser(provider)).toMatchObject(SIGNED_IN);
  });
});

describe('a sign-in in the browser', () => {
  it.each<[string, MockProvider['answers'], string, string]>([
    ["the keys can't be read", { keys: [[503]] }, 'FAILED_PRECONDITION', '/keys'],
    ['the answer to the code is lost', { token: ['reset'] }, 'FAILED_PRECONDITION', '/token'],
    ['a gateway gives up on the code', { token: [[504]] }, 'FAILED_PRECONDITION', 'status 504'],
    ['the code is turned away', { token: [[503]] }, 'UNAVAILABLE', 'status 503'],
    ['a rate limit is reached', { token: [[429, { error: 'too_many_requests' }]] }, 'UNAVAILABLE', 'status 429'],
  ])('in which %s can be retried only if the code is unused', async (_what, answers, status, cause) => {
    Object.assign(mock.answers, answers);
    await expect(inBrowser()).rejects.toMatchObject({
      status,
      reason: 'PROVIDER_UNREACHABLE',
      message: containing(cause),
    });
  });

  it.each<[Answer, string]>([
    [[401], '/userinfo: it has answered with status 401'],
    [[500], 'status 500'],
    ['reset', '/userinfo'],
    [[200, { sub: 'another', groups: ['data'] }], '"sub"'],
  ])('keeps the claims of the ID token if the userinfo endpoint answers %j', async (answer, cause) => {
    mock.answers.userinfo = [answer];
    const account = await inBrowser();
    expect(account).toMatchObject({ claims: { sub: 'u1' }, userInfoFailure: containing(cause) });
    expect(account).not.toHaveProperty('claims.groups');
  });

  it.each([
    [[], 'scopes: [profile, email]'],
    [['profile', 'email'], 'scopes: [openid]'],
  ])('with the scopes %j advises %s after invalid_scope', async (scopes, advice) => {
    await expect(inBrowser(providerWith({ scopes }), 'error=invalid_scope')).rejects.toThrow(advice);
    const asCognito = 'error=invalid_request&error_description=invalid_scope';
    await expect(inBrowser(providerWith({ scopes }), asCognito)).rejects.toThrow(advice);
  });
});

describe('the answer of the userinfo endpoint', () => {
  it('adds the nested claims that the ID token lacks, and replaces none', async () => {
    const idToken = await mock.sign({ access: { mail: { roles: ['own'] } } });
    mock.answers.token = [[200, { token_type: 'Bearer', access_token: 'a', id_token: idToken }]];
    mock.answers.userinfo = [[200, { sub: 'u1', access: { mail: { roles: ['other'] }, synod: { roles: ['guest'] } } }]];
    expect(await onDevice()).toHaveProperty('claims.access', { mail: { roles: ['own'] }, synod: { roles: ['guest'] } });
  });
});

describe('the device flow', () => {
  it.each<[Answer, object]>([
    [[400, { error: 'authorization_pending' }], { slowDown: false }],
    [[403, { error: 'authorization_pending' }], { slowDown: false }],
    [[428, { error: 'authorization_pending' }], { slowDown: false }],
    [[429, { error: 'slow_down' }], { slowDown: true }],
    [[429], { slowDown: true, problem: containing('status 429') }],
    [[502], { slowDown: true, problem: containing('status 502') }],
    ['reset', { slowDown: true, problem: containing('/token') }],
  ])('goes on after the answer %j', async (answer, progress) => {
    mock.answers.token = [answer];
    expect(await onDevice()).toEqual(progress);
  });

  it.each<[object, object]>([
    [{ verification_uri: 'https://a' }, { url: 'https://a', pollIntervalMs: 5_000 }],
    [
      { verification_url: 'https://a', interval: '2' },
      { url: 'https://a', pollIntervalMs: 2_000 },
    ],
    [
      { verification_uri: 'https://a', verification_uri_complete: 'https://a?u', interval: 0 },
      { url: 'https://a?u', pollIntervalMs: 5_000 },
    ],
  ])('begins with the fields %j', async (fields, begun) => {
    mock.answers.device = [[200, { device_code: 'd', user_code: 'u', expires_in: 600, ...fields }]];
    expect(await providerWith().beginSignIn('')).toMatchObject({ userCode: 'u', ...begun });
  });

  it.each<MockProvider['answers']>([
    { device: [[401, { error: 'invalid_client' }]] },
    { device: [[400, { error: 'unauthorized_client' }]] },
    { device: [[404]] },
    { token: [[401, { error: 'invalid_client' }]] },
    { token: [[400, { error: 'unsupported_grant_type' }]] },
    { token: [[200, { token_type: 'Bearer', access_token: 'a' }]] },
  ])('advises the browser after %j', async (answers) => {
    Object.assign(mock.answers, answers);
    await expect(onDevice()).rejects.toThrow('--no-device');
  });

  it.each(['access_denied', 'expired_token'])('ends after %s, without advising the browser', async (error) => {
    mock.answers.token = [[400, { error }]];
    await expect(onDevice()).rejects.toThrow(new RegExp(`${error}(?!.*--no-device)`));
  });
});

describe('a token without a key id', () => {
  it('is verified with whichever of the fitting keys has signed it', async () => {
    const second = await generateKeyPair('ES256');
    mock.keys.push(second);
    const provider = providerWith();
    expect(await provider.verify(await mock.sign({}, second))).toMatchObject({ sub: 'u1' });
    await expect(provider.verify(await mock.sign({ exp: 1 }, second))).rejects.toMatchObject({
      reason: 'IDENTITY_EXPIRED',
    });
    const forged = await mock.sign({}, await generateKeyPair('ES256'));
    await expect(provider.verify(forged)).rejects.toMatchObject({ reason: 'SIGNATURE_INVALID' });
  });

  it('is verified after the provider has replaced its only key', async () => {
    const provider = providerWith();
    await provider.verify(await mock.sign());
    mock.keys = [await generateKeyPair('ES256')];
    // jose measures the pause between its fetches with the host's clock.
    jest.spyOn(Date, 'now').mockReturnValue(Date.now() + 2_000);
    expect(await provider.verify(await mock.sign())).toMatchObject({ sub: 'u1' });
  });
});

describe('the question whether a provider serves people', () => {
  it('waits only once for a provider that hangs, and then offers it', async () => {
    mock.answers['openid-configuration'] = ['hang'];
    const provider = providerWith();
    const first = provider.mayHaveSignInPage();
    clock.advance(1_000);
    expect([await first, await provider.mayHaveSignInPage()]).toEqual([true, true]);
  });

  it('keeps the last answer while the provider hangs', async () => {
    mock.answers['openid-configuration'] = [[200, { issuer: mock.issuer }], 'hang'];
    const provider = providerWith();
    expect(await provider.mayHaveSignInPage()).toBe(false);
    clock.advance(3_600_000);
    expect(await provider.mayHaveSignInPage()).toBe(false);
  });
});
