import { isAuthentic, isTimely, TIMESTAMP_TOLERANCE_MS } from './verify.js';
import type { ValidKeys } from './verify.js';

function request(body: string, headers: Readonly<Record<string, string>>) {
  return { body: Buffer.from(body), header: (name: string) => headers[name] ?? '' };
}

// The examples that GitHub's documentation and the Standard Webhooks libraries publish.
const GITHUB_SIGNATURE = 'sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17';
const STANDARD_SIGNATURE = 'v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=';
const STANDARD_BODY = '{"test": 2432232314}';
const STANDARD_HEADERS = {
  'webhook-id': 'msg_p5jXN8AQM9LWM0D4loKWxJek',
  'webhook-timestamp': '1614265330',
  'webhook-signature': STANDARD_SIGNATURE,
};
const GITHUB: ValidKeys = { verify: 'github', key: "It's a Secret to Everybody" };
const STANDARD: ValidKeys = { verify: 'standard', key: 'whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw' };
const TOKEN: ValidKeys = { verify: 'token', key: 'a-token-of-some-length' };

it.each([
  ['the published example', 'Hello, World!', GITHUB_SIGNATURE, true],
  ['another body', 'Hello, World!\n', GITHUB_SIGNATURE, false],
  ['a signature that is cut short', 'Hello, World!', GITHUB_SIGNATURE.slice(0, -1), false],
  ['a signature without its prefix', 'Hello, World!', GITHUB_SIGNATURE.slice(7), false],
  ['no signature', 'Hello, World!', '', false],
])('github: %s', (_what, body, signature, isAccepted) => {
  expect(isAuthentic(request(body, { 'x-hub-signature-256': signature }), GITHUB)).toBe(isAccepted);
});

it.each([
  ['the published example', {}, true],
  ['one valid signature among several', { 'webhook-signature': `v1,AAAA v1a,BBBB ${STANDARD_SIGNATURE}` }, true],
  ['the signature under another version', { 'webhook-signature': STANDARD_SIGNATURE.replace('v1', 'v2') }, false],
  ['another id', { 'webhook-id': 'msg_other' }, false],
  ['another timestamp', { 'webhook-timestamp': '1614265331' }, false],
  ['no signature', { 'webhook-signature': '' }, false],
])('standard: %s', (_what, headers, isAccepted) => {
  expect(isAuthentic(request(STANDARD_BODY, { ...STANDARD_HEADERS, ...headers }), STANDARD)).toBe(isAccepted);
});

it.each([
  [{ authorization: `Bearer ${TOKEN.key}` }, true],
  [{ authorization: `bearer ${TOKEN.key}` }, true],
  [{ 'x-gitlab-token': TOKEN.key }, true],
  [{ authorization: `Bearer ${TOKEN.key}x` }, false],
  [{ authorization: 'Bearer ' }, false],
  [{}, false],
])('token: %j', (headers, isAccepted) => {
  expect(isAuthentic(request('', headers), TOKEN)).toBe(isAccepted);
});

it('the previous key is accepted too, but no key for another verification or without a webhook', () => {
  const withToken = request('', { authorization: `Bearer ${TOKEN.key}` });
  expect(isAuthentic(withToken, { verify: 'token', key: 'the-key-that-replaced-it', previousKey: TOKEN.key })).toBe(
    true,
  );
  expect(isAuthentic(withToken, { ...TOKEN, verify: 'github' })).toBe(false);
  expect(isAuthentic(withToken, undefined)).toBe(false);
});

it('a timestamp must be whole seconds, within five minutes before or after now', () => {
  const signedAtMs = 1_614_265_330_000;
  const signed = request('', STANDARD_HEADERS);
  const offsetsMs = [
    -TIMESTAMP_TOLERANCE_MS - 1,
    -TIMESTAMP_TOLERANCE_MS,
    TIMESTAMP_TOLERANCE_MS,
    TIMESTAMP_TOLERANCE_MS + 1,
  ];
  expect(offsetsMs.map((offsetMs) => isTimely(signed.header, 'standard', signedAtMs + offsetMs))).toEqual([
    false,
    true,
    true,
    false,
  ]);
  expect(
    isTimely(request('', { ...STANDARD_HEADERS, 'webhook-timestamp': '1614265330.0' }).header, 'standard', signedAtMs),
  ).toBe(false);
  expect(isTimely(request('', {}).header, 'standard', 0)).toBe(false);
});
