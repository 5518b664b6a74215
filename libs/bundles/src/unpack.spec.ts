import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { archiveOf, folder, link, type RawEntry, rawTar } from './folders.spec-support.js';
import { BUNDLE_LIMITS, packBundle, unpackBundle, verifyBundle } from './index.js';

describe('unpacking', () => {
  it('restores contents, executable bits, links and empty directories', async () => {
    const source = folder({
      'run.sh': { executable: 'echo' },
      'lib/a': 'a',
      'lib/b': { link: '../run.sh' },
      'out/': '',
    });
    const { archive, sha256 } = await packBundle(source, ['.']);
    const target = join(folder(), 'new');
    await unpackBundle(archive, target, { sha256 });

    expect(readFileSync(join(target, 'lib/b'), 'utf8')).toBe('echo');
    expect(readlinkSync(join(target, 'lib/b'))).toBe('../run.sh');
    expect(lstatSync(join(target, 'run.sh')).mode & 0o100).toBe(0o100);
    expect((await packBundle(target, ['.'])).sha256).toBe(sha256);
  });

  it('drops the setuid bit', async () => {
    const target = folder();
    await unpackBundle(archiveOf({ path: 'a', mode: 0o6777 }), target);
    expect(lstatSync(join(target, 'a')).mode & 0o7022).toBe(0);
  });

  it('merges directories, and replaces links without following them', async () => {
    const root = folder({
      'outside/file': 'kept',
      'work/directory': { link: '../outside' },
      'work/file': { link: '../outside/file' },
      'work/lib/old': '',
      'work/replaced/old': '',
    });
    const paths = ['directory/file', 'file', 'lib/new', 'replaced'];
    await unpackBundle(archiveOf(...paths.map((path) => ({ path, content: 'new' }))), join(root, 'work'));

    expect(readFileSync(join(root, 'outside/file'), 'utf8')).toBe('kept');
    expect(readdirSync(join(root, 'work/lib'))).toEqual(['new', 'old']);
    for (const path of paths) expect(readFileSync(join(root, 'work', path), 'utf8')).toBe('new');
  });

  it.each<[string, RawEntry[]]>([
    ['a path with ..', [{ path: 'a/../../b' }]],
    ['an absolute path', [{ path: '/nowhere/a' }]],
    ['a long name with ..', [{ type: 'NextFileHasLongPath', path: 'x', content: '../b\0' }, { path: 'b' }]],
    ['a pax name with ..', [{ type: 'ExtendedHeader', path: 'x', content: '13 path=../b\n' }, { path: 'b' }]],
    ['a link to the outside', [link('a/b', '../..')]],
    ['an absolute link', [link('a', '/nowhere')]],
    ['a chain of links to the outside', [link('d/a', '..'), link('b', 'd/a/..')]],
    ['a file below a link', [link('a', '.'), { path: 'a/b' }]],
    ['a link in place of a directory', [{ path: 'a/b' }, link('a', '.')]],
    ['a link in place of the root', [link('.', 'a')]],
    ['a path that appears twice', [{ path: 'a' }, { path: './a' }]],
    ['a hard link', [{ type: 'Link', path: 'a', linkpath: 'first' }]],
    ['a device', [{ type: 'CharacterDevice', path: 'a' }]],
    ['a pipe', [{ type: 'FIFO', path: 'a' }]],
    ['.git', [{ path: 'a/.git/config' }]],
  ])('refuses %s, and writes nothing', async (_, entries) => {
    const root = folder();
    const unpacking = unpackBundle(archiveOf({ path: 'first' }, ...entries), join(root, 'work'));
    await expect(unpacking).rejects.toMatchObject({ code: 'BUNDLE_PATH_REFUSED' });
    expect(readdirSync(root)).toEqual([]);
  });

  it('refuses another bundle than the expected one', async () => {
    const unpacking = unpackBundle(archiveOf({ path: 'a' }), folder(), { sha256: '0'.repeat(64) });
    await expect(unpacking).rejects.toMatchObject({ code: 'BUNDLE_HASH_MISMATCH' });
  });
});

describe('verifying', () => {
  const tar = rawTar([{ path: 'a', content: 'a'.repeat(2000) }]);

  it("gives one id whatever the order, the owners and the directories' entries", async () => {
    const plain = archiveOf({ path: 'lib/a', content: 'a' }, { path: 'b' });
    const decorated = archiveOf(
      { type: 'GlobalExtendedHeader', path: 'pax_global_header', content: '13 comment=a\n' },
      { type: 'Directory', path: './' },
      { path: './b', uid: 7, mtime: new Date(1e12) },
      { path: './lib/a', content: 'a' },
      { type: 'Directory', path: './lib/' },
    );
    expect(await verifyBundle(decorated)).toEqual(await verifyBundle(plain));
  });

  it.each<[string, Buffer]>([
    ['no bytes', Buffer.alloc(0)],
    ['a tar that is not compressed', tar],
    ['compressed text', gzipSync('text'.repeat(1000))],
    ['an archive that was compressed twice', gzipSync(gzipSync(tar))],
    ['a truncated archive', gzipSync(tar).subarray(0, -4)],
    ['a truncated tar', gzipSync(tar.subarray(0, 1024))],
    ['entries after the end', gzipSync(Buffer.concat([tar, tar]))],
    ['a huge extended header', archiveOf({ type: 'ExtendedHeader', path: 'x', size: 2 ** 30 })],
  ])('refuses %s', async (_, archive) => {
    await expect(verifyBundle(archive)).rejects.toMatchObject({ code: 'BUNDLE_MALFORMED' });
  });

  it('refuses an archive without files', async () => {
    await expect(verifyBundle(archiveOf())).rejects.toMatchObject({ code: 'BUNDLE_EMPTY' });
  });

  it('refuses a huge file by its header', async () => {
    const verifying = verifyBundle(archiveOf({ path: 'a', size: 2 ** 40 }));
    await expect(verifying).rejects.toMatchObject({ facts: { limit: 'maxUnpackedBytes' } });
  });

  it.each<[string, Buffer]>([
    ['padding', Buffer.concat([tar, Buffer.alloc(2 ** 21)])],
    ['repeated directories', rawTar(Array.from({ length: 3000 }, () => ({ type: 'Directory', path: 'a' })))],
  ])('stops decompressing endless %s', async (_, bomb) => {
    const limits = { ...BUNDLE_LIMITS, maxUnpackedBytes: 10_000, maxFiles: 10 };
    await expect(verifyBundle(gzipSync(bomb), { limits })).rejects.toThrow('too many headers or too much padding');
  });

  it('counts directories that have no entry of their own', async () => {
    const verifying = verifyBundle(archiveOf({ path: 'a/b/c/d' }), { limits: { ...BUNDLE_LIMITS, maxFiles: 3 } });
    await expect(verifying).rejects.toMatchObject({ facts: { limit: 'maxFiles' } });
  });
});
