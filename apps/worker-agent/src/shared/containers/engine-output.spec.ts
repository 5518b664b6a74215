import { causeOf } from './engine-call.js';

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
