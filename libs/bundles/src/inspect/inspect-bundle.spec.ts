import { folder, type Tree } from '../folders.spec-support.js';
import { findingsOfUse, inspectPacked, packBundle, type Finding } from '../index.js';

const inspect = async (directory: string, paths = ['.']) =>
  inspectPacked(await packBundle(directory, paths), directory);
const short = (findings: readonly Finding[]) => findings.map(({ kind, path }) => `${kind} ${path}`);
const findingsIn = async (directory: string, paths?: string[]) => short((await inspect(directory, paths)).findings);

it.each<[Tree, string[]]>([
  [{ 'model.bin': 'version https://git-lfs.github.com/spec/v1\noid sha256:1\n' }, ['lfsPointer model.bin']],
  [{ 'venv/pyvenv.cfg': 'home = /usr', 'venv/a.sh': 'a\r\n' }, ['environment venv/']],
  [
    { 'a.sh': 'ls\r\n', b: '#!/usr/bin/env bash\r\nls', 'c.csv': 'a\r\n', 'd.py': '#!/bin/python\r\n' },
    ['crlf a.sh', 'crlf b'],
  ],
  [{ a: '\ufeff#!/bin/sh\nls', 'b.csv': '\ufeffa' }, ['byteOrderMark a']],
])('the files %j have the findings %j', async (tree, expected) => {
  expect(await findingsIn(folder(tree))).toEqual(expected);
});

it('a virtual environment that links to this machine’s Python is refused as such', async () => {
  const directory = folder({ 'venv/pyvenv.cfg': '', 'venv/bin/python': { link: '/usr/bin/python3' } });
  await expect(packBundle(directory, ['.'])).rejects.toThrow('"venv/" is a virtual environment');
});

describe('the use of bundles', () => {
  const tree: Tree = {
    '.gitignore': 'dist/',
    'dist/app': { executable: '' },
    'plain.sh': 'ls',
    'good.sh': { executable: 'ls' },
    'windows.py': { executable: '#!/usr/bin/python3\r\n' },
    'lib/start': { link: '../plain.sh' },
  };

  it.each([
    [[], []],
    [['./good.sh', 'bin/unknown'], []],
    [['./plain.sh'], ['notExecutable plain.sh']],
    [['lib/start'], ['notExecutable plain.sh']],
    [['./windows.py'], ['crlf windows.py']],
    [['dist/app'], ['programIgnored dist/app']],
  ])('by a job that starts %j has the findings %j', async (programs, expected) => {
    expect(findingsOfUse([await inspect(folder(tree))], { programs, isComplete: true }).map(short)).toEqual([expected]);
  });

  it('names a link without a target, unless another bundle has the target', async () => {
    const directory = folder({ ...tree, 'lib/loop': { link: 'loop' } });
    const lib = await inspect(directory, ['lib']);
    const target = await inspect(directory, ['plain.sh']);
    const use = { programs: [], isComplete: true };
    expect(short(findingsOfUse([lib], use).flat())).toEqual(['danglingLink lib/loop', 'danglingLink lib/start']);
    expect(short(findingsOfUse([lib, target], use).flat())).toEqual(['danglingLink lib/loop']);
  });
});
