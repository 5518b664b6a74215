import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ignoresFailedLines } from './shell-lines.js';

// The Python library's tests read the same texts.
const { goesOn, isSafe } = JSON.parse(
  readFileSync(join(__dirname, '../../testdata/shell-lines.json'), 'utf8'),
) as Record<'goesOn' | 'isSafe', string[]>;

it.each(goesOn)('the shell text %j goes on after a failed line', (text) => {
  expect(ignoresFailedLines({ command: 'sh', args: ['-c', text] })).toBe(true);
});

it.each(isSafe)('the shell text %j ignores no failure by accident', (text) => {
  expect(ignoresFailedLines({ command: 'sh', args: ['-c', text] })).toBe(false);
});

it.each([
  ['/bin/bash -lc', true],
  ['bash -o pipefail -c', true],
  ['bash -c --', true],
  ['bash -c -x', true],
  ['bash -c -e', false],
  ['bash -ec', false],
  ['bash -e -c', false],
  ['bash -o errexit -c', false],
  ['bash run.sh -c', false],
  ['python3 -c', false],
])('whether %s goes on after a failed line is %s', (words, expected) => {
  const [command = '', ...options] = words.split(' ');
  expect(ignoresFailedLines({ command, args: [...options, 'a\nb'] })).toBe(expected);
});
