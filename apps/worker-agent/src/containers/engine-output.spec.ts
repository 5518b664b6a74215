import { causeOf } from './engine-call.js';
import { proxyPasswords } from './proxy-passwords.js';

test.each([
  ["invalid ulimit type: as\nSee 'docker create --help'.\n", 'invalid ulimit type: as'],
  [
    "unknown flag: --x\n\nUsage:  docker create [OPTIONS]\n\nRun 'docker create --help' for more\n",
    'unknown flag: --x',
  ],
  ['WARNING: no swap limit\nthe cause\nits second line\n', 'the cause its second line'],
  ['Copying blob\nERRO[0000] the cause\nError: it failed\n', 'ERRO[0000] the cause Error: it failed'],
  [
    'level=error msg="error waiting for container: context canceled"\nError response from daemon: the cause\n',
    'the cause',
  ],
  ['Error: bad proxy http://robot:secret@proxy:3128\n', 'bad proxy http://proxy:3128'],
])('the cause in an engine’s error %j is %j', (stderr, cause) => {
  expect(causeOf({ status: 125, stdout: '', stderr })).toBe(cause);
});

test.each([
  ['HTTPS_PROXY=http://robot:p%40ss-word@proxy:3128', ['p%40ss-word', 'p@ss-word', btoa('robot:p@ss-word')]],
  ['all_proxy=robot:a@b@proxy:1080', ['robot:a@b']],
  ['http_proxy=http://a-token:@proxy', ['a-token']],
])('the credentials in %s are masked', (variable, forms) => {
  expect(proxyPasswords([variable]).map(String)).toEqual(expect.arrayContaining(forms));
});

test('a proxy without credentials, and other variables, are not masked', () => {
  expect(proxyPasswords(['HTTP_PROXY=http://proxy:3128', 'NO_PROXY=a,b', 'MAIL=ops@example.com'])).toEqual([]);
});
