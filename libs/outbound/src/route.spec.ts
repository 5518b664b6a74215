import { proxyLogins } from './logins.js';
import { proxySettings } from './options.js';
import { proxyFor, routeNote } from './route.js';

const PROXY = 'http://proxy.test:3128';
const originFor = (url: string, value: string | undefined, env = {}) =>
  proxyFor(new URL(url), proxySettings(value, env))?.origin;

describe('the route of a request', () => {
  it('ignores the variables without the option, and a failure then says so', () => {
    const settings = proxySettings(undefined, { HTTPS_PROXY: PROXY, HTTP_PROXY: 'socks5://x', NO_PROXY: 'own.test' });
    expect(proxyFor(new URL('https://a.test'), settings)).toBeUndefined();
    expect(routeNote(new URL('https://a.test'), settings)).toContain('--outbound-proxy env');
    expect(routeNote(new URL('https://own.test'), settings)).toBe('');
  });

  it('follows the variable of its scheme, and prefers the name in lower case', () => {
    const env = { https_proxy: 'lower.test:1', HTTPS_PROXY: PROXY };
    expect(originFor('https://a.test', 'env', env)).toBe('http://lower.test:1');
    expect(originFor('http://a.test', 'env', env)).toBeUndefined();
  });

  it('leads to loopback through a proxy only if the proxy is on the same host', () => {
    for (const url of ['http://localhost:1', 'http://127.0.0.9', 'https://[::1]']) {
      expect(originFor(url, PROXY)).toBeUndefined();
      expect(originFor(url, 'http://127.0.0.1:3128')).toBe('http://127.0.0.1:3128');
    }
  });

  it.each([
    ['*', 'https://a.test', true],
    ['b.test, A.test', 'https://a.test', true],
    ['a.test', 'https://www.a.test.', true],
    ['.a.test', 'https://a.test', true],
    ['*.a.test', 'https://www.a.test', true],
    ['a.test', 'https://extra.test', false],
    ['a.test:443', 'https://a.test', true],
    ['a.test:443', 'http://a.test', false],
    ['192.0.2.0/24', 'http://192.0.2.7', true],
    ['192.0.2.0/30', 'http://192.0.2.7', false],
    ['2.7', 'http://192.0.2.7', false],
    ['2001:db8::/32', 'http://[2001:db8::1]', true],
    ['[2001:db8::1]:80', 'http://[2001:db8::1]', true],
    ['192.0.2.0/99,,/', 'http://192.0.2.7', false],
  ])('with NO_PROXY=%s to %s is direct: %s', (list, url, isDirect) => {
    expect(originFor(url, PROXY, { NO_PROXY: list })).toBe(isDirect ? undefined : PROXY);
  });
});

describe('the settings of a proxy', () => {
  it.each([
    ['true', {}],
    ['socks5://ann:sesame@proxy.test', {}],
    ['http://ann:12/sesame@proxy.test', {}],
    ['env', {}],
    ['env', { HTTPS_PROXY: 'http://ann:open#sesame@proxy.test' }],
  ])('refuse %s with the variables %j, without quoting the password', (value, env) => {
    const refusal = { code: 'invalidValue', message: expect.not.stringContaining('sesame') as string };
    expect(() => proxySettings(value, env)).toThrow(expect.objectContaining(refusal) as Error);
  });

  it('list every form of a login, also from variables that are not used', () => {
    const env = { all_proxy: 'ann:a%40b@proxy.test', HTTP_PROXY: 'http://bob@proxy.test:1' };
    expect(proxyLogins(proxySettings(undefined, env), env)).toEqual(['ann:a%40b', 'ann:a@b', btoa('ann:a@b')]);
  });
});
