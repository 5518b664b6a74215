import { proxyLoginsIn } from './logins.js';

test.each([
  ['http://robot:p%40ss-word@proxy:3128', ['p%40ss-word', 'p@ss-word', btoa('robot:p@ss-word')]],
  ['robot:a@b@proxy:1080', ['robot:a@b']],
  ['http://a-long-token:@proxy', ['a-long-token']],
  ['http://a-long-token@proxy', ['a-long-token', btoa('a-long-token:')]],
])('the login in %s is masked', (url, forms) => {
  expect(proxyLoginsIn({ https_proxy: url })).toEqual(expect.arrayContaining(forms));
});

test('a short password alone, a proxy without a login, and other variables are not masked', () => {
  expect(proxyLoginsIn({ HTTP_PROXY: 'http://robot:test@proxy' })).not.toContain('test');
  expect(proxyLoginsIn({ HTTP_PROXY: 'http://proxy:3128', NO_PROXY: 'a,b', MAIL: 'ann:b@example.com' })).toEqual([]);
});
