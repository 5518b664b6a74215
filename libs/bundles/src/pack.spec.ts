import { createHash, randomBytes } from 'node:crypto';
import { chmodSync, linkSync, symlinkSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folder, type Tree } from './folders.spec-support.js';
import { BUNDLE_LIMITS, packBundle, verifyBundle } from './index.js';

async function packedFiles(directory: string, paths: string[]): Promise<string[]> {
  const { entries } = await packBundle(directory, paths);
  return entries.filter((entry) => entry.kind !== 'directory').map((entry) => entry.path);
}

describe("a bundle's id", () => {
  const tree: Tree = { 'run.sh': { executable: 'echo' }, 'lib/a.py': 'a', 'lib/b': { link: 'a.py' } };

  it('is the hash that the README describes', async () => {
    const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
    const fields = [
      ['directory', 'lib', ''],
      ['file', 'lib/a.py', sha256('a')],
      ['link', 'lib/b', 'a.py'],
      ['executable', 'run.sh', sha256('echo')],
    ];
    expect((await packBundle(folder(tree), ['.'])).sha256).toBe(sha256(`${fields.flat().join('\0')}\0`));
  });

  it('ignores times, other mode bits, and how the paths were written', async () => {
    const other = folder(tree);
    utimesSync(join(other, 'lib/a.py'), 1, 1);
    chmodSync(join(other, 'lib/a.py'), 0o600);
    const packed = await packBundle(other, ['./run.sh', 'lib/b', 'lib/', join(other, 'lib/a.py')]);
    expect(packed.sha256).toBe((await packBundle(folder(tree), ['.'])).sha256);
  });

  it('is the same when the archive is verified, also with long and unusual names', async () => {
    const long = `${'d'.repeat(120)}/${'ü'.repeat(110)}`;
    const directory = folder({ [long]: 'x', far: { link: long }, '日本 語=.txt': '', '...': '', '@a': '', 'e/': '' });
    const { archive, sha256, entries, unpackedBytes } = await packBundle(directory, ['.']);
    expect(await verifyBundle(archive)).toEqual({ sha256, entries, unpackedBytes });
  });
});

describe('.gitignore', () => {
  it('is heeded at every depth, and the deeper file wins', async () => {
    const directory = folder({
      '.gitignore': '*.log\nbuild/\n/top\n',
      'a.log': '',
      'A.LOG': '',
      top: '',
      'build/x': '',
      'sub/.gitignore': '!keep.log\n!build/\n',
      'sub/keep.log': '',
      'sub/top': '',
      'sub/build/x': '',
      'sub/build/y.log': '',
      'sub/build/z/w': '',
    });
    expect(await packedFiles(directory, ['.'])).toEqual([
      '.gitignore',
      'A.LOG',
      'sub/.gitignore',
      'sub/build/x',
      'sub/build/z/w',
      'sub/keep.log',
      'sub/top',
    ]);
    expect((await packBundle(directory, ['.'])).ignored).toEqual(['a.log', 'build/', 'sub/build/y.log', 'top']);
  });

  it("is heeded in parent directories up to the repository's root, and no further", async () => {
    const directory = folder({
      '.gitignore': '*.py',
      'repo/.git/HEAD': '',
      'repo/.gitignore': '.env\n/jobs/lib/data',
      'repo/jobs/lib/.env': '',
      'repo/jobs/lib/data': '',
      'repo/jobs/lib/a.py': '',
    });
    expect(await packedFiles(join(directory, 'repo/jobs'), ['lib'])).toEqual(['lib/a.py']);
  });

  it("doesn't hold back a file or a directory that is named", async () => {
    const directory = folder({
      '.gitignore': 'dist\ncache/\n*.map\n.env',
      '.env': '',
      'dist/a/b.js': '',
      'dist/b.map': '',
    });
    expect(await packedFiles(directory, ['.env', 'dist/'])).toEqual(['.env', 'dist/a/b.js']);
  });

  it('causes a refusal if it leaves nothing of a named directory', async () => {
    const directory = folder({ '.gitignore': '*.csv', 'data/2026/a.csv': '' });
    await expect(packBundle(directory, ['data'])).rejects.toMatchObject({ code: 'BUNDLE_PATH_IGNORED' });
  });

  it('leaves no trace of a directory that holds only ignored files', async () => {
    const clean = { '.gitignore': '*.pyc', 'a.py': '' };
    const used = await packBundle(folder({ ...clean, '__pycache__/a.pyc': '' }), ['.']);
    expect(used.sha256).toBe((await packBundle(folder(clean), ['.'])).sha256);
  });
});

describe('packing', () => {
  it('leaves out every .git', async () => {
    const directory = folder({ '.git/config': '', 'module/.git': 'gitdir: ..', 'module/a': '' });
    expect(await packedFiles(directory, ['.'])).toEqual(['module/a']);
  });

  it('sends the target of a named link, and hard links as files', async () => {
    const directory = folder({ 'v2/a': 'a', current: { link: 'v2' } });
    linkSync(join(directory, 'v2/a'), join(directory, 'v2/b'));
    expect(await packedFiles(directory, ['current/'])).toEqual(['current/a', 'current/b']);
  });

  it.each<[string, Tree, string]>([
    ['a path outside', {}, '../secret'],
    ['a named link to the outside', { 'base/a': { link: '../secret' } }, 'a'],
    ['a path through a link to the outside', { 'base/up': { link: '..' } }, 'up/secret'],
    ['a link to the outside in a directory', { 'base/lib/a': { link: '../../secret' } }, 'lib'],
    ['an absolute link', { 'base/lib/a': { link: '/nowhere' } }, 'lib'],
    ['a chain of links to the outside', { 'base/a': { link: '.' }, 'base/b': { link: 'a/..' } }, '.'],
    ['a file in .git', { 'base/.git/config': '' }, '.git/config'],
    ['a named link into .git', { 'base/.git/config': '', 'base/a': { link: '.git/config' } }, 'a'],
    ['a name with a line break', { 'base/a\nb': '' }, '.'],
    ['an empty path', {}, ''],
  ])('refuses %s', async (_, tree, path) => {
    const base = join(folder({ secret: '', 'base/': '', ...tree }), 'base');
    await expect(packBundle(base, [path])).rejects.toMatchObject({ code: 'BUNDLE_PATH_REFUSED' });
  });

  it("refuses a name or a link's target that is not UTF-8, unless it is ignored", async () => {
    const directory = folder({ 'names/a': '', 'links/a': '' });
    writeFileSync(Buffer.from(join(directory, 'names/café.log'), 'latin1'), '');
    symlinkSync(Buffer.from('café', 'latin1'), join(directory, 'links/b'));
    await expect(packBundle(directory, ['names'])).rejects.toMatchObject({ code: 'BUNDLE_PATH_REFUSED' });
    await expect(packBundle(directory, ['links'])).rejects.toMatchObject({ code: 'BUNDLE_PATH_REFUSED' });
    writeFileSync(join(directory, '.gitignore'), '*.log');
    expect(await packedFiles(directory, ['names'])).toEqual(['names/a']);
  });

  it('names a path that is missing', async () => {
    const directory = folder();
    await expect(packBundle(directory, ['a.py'])).rejects.toMatchObject({
      facts: { code: 'BUNDLE_PATH_UNREADABLE', path: join(directory, 'a.py') },
    });
  });
});

describe('the limits', () => {
  it('allow 4 MiB that cannot be compressed', async () => {
    const { archive, sha256 } = await packBundle(folder({ random: randomBytes(4 * 2 ** 20) }), ['random']);
    expect((await verifyBundle(archive)).sha256).toBe(sha256);
  });

  it.each([
    ['maxArchiveBytes', 1000],
    ['maxUnpackedBytes', 1000],
    ['maxFiles', 2],
  ])('%s: packing and verifying name the largest files', async (limit, value) => {
    const directory = folder({ 'lib/a': 'a', 'lib/b': randomBytes(2000) });
    const limits = { ...BUNDLE_LIMITS, [limit]: value };
    const largest = [
      { path: 'lib/b', sizeBytes: 2000 },
      { path: 'lib/a', sizeBytes: 1 },
    ];
    const refusal = {
      facts: { code: 'BUNDLE_TOO_LARGE', limit, largest },
      message: expect.stringContaining('"lib/b" (2 KiB)') as string,
    };
    await expect(packBundle(directory, ['.'], { limits })).rejects.toMatchObject(refusal);
    await expect(verifyBundle((await packBundle(directory, ['.'])).archive, { limits })).rejects.toMatchObject(refusal);
  });

  it('refuse a huge file without reading it', async () => {
    const directory = folder({ huge: '' });
    truncateSync(join(directory, 'huge'), 2 ** 36);
    await expect(packBundle(directory, ['.'])).rejects.toMatchObject({ facts: { limit: 'maxUnpackedBytes' } });
  });

  it('name the directory that holds most of too many files', async () => {
    const directory = folder({ a: '', 'web/deps/a': '', 'web/deps/b': '', 'web/deps/c': '' });
    const limits = { ...BUNDLE_LIMITS, maxFiles: 3 };
    await expect(packBundle(directory, ['.'], { limits })).rejects.toThrow('many of them in "web/deps/"');
  });
});
