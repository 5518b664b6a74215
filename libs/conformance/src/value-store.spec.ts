import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, mkdtempSync, openSync, promises, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { systemTimers } from '@synod/observability';
import { VirtualClock } from '@synod/testkit';
import { openValueStore } from '@synod/value-store';
import { listed, valueStoreConformance, writeBytes } from './value-store-conformance.js';

const scratch = mkdtempSync(join(tmpdir(), 'synod-values-'));
afterAll(() => rmSync(scratch, { recursive: true, force: true }));

let count = 0;
const newPath = (): string => join(scratch, String((count += 1)), 'values');
const open = (name: string, timers = systemTimers) => openValueStore({ kind: 'directory', name }, { timers });

valueStoreConformance('directory', () => open(newPath()));

test('a directory store keeps its files private to the user', async () => {
  const root = newPath();
  const store = await open(root);
  await store.create();
  await writeBytes(store, 'a/1', Buffer.from('one'));
  const modes = ['', 'a', 'a/1'].map((path) => statSync(join(root, path)).mode & 0o777);
  expect(modes).toEqual([0o700, 0o700, 0o600]);
});

test('a directory store without its root is unavailable, and a write does not create the root', async () => {
  const root = newPath();
  const store = await open(root);
  await store.create();
  rmSync(root, { recursive: true });
  const calls = [
    () => writeBytes(store, 'a/1', Buffer.from('one')),
    () => buffer(store.read('a/1')),
    () => store.has('a/1'),
    () => store.delete({ key: 'a/1' }),
    () => listed(store.list('a')),
  ];
  for (const call of calls) await expect(call()).rejects.toMatchObject({ code: 'unavailable' });
  expect(existsSync(root)).toBe(false);
});

test('a directory store whose file operations hang times out, and leaves threads for other work', async () => {
  const root = mkdtempSync(join(scratch, 'hanging-'));
  // Opening a named pipe for reading blocks until it has a writer.
  execFileSync('mkfifo', [join(root, 'pipe')]);
  const clock = new VirtualClock();
  const store = await open(root, clock);
  const reads = Array.from({ length: 8 }, () => buffer(store.read('pipe')).catch((error: unknown) => error));
  const other = await open(newPath());
  await other.create();
  clock.advance(30_000);
  expect(await Promise.all(reads)).toMatchObject(reads.map(() => ({ code: 'unavailable' })));
  closeSync(openSync(join(root, 'pipe'), 'w'));
});

describe('on a mount that remembers absent names', () => {
  afterEach(() => jest.restoreAllMocks());

  /** Stores `a/1`, and hides `name`. NFS finds a name again once its parent has been opened, and FUSE doesn't. */
  async function storeThatHides(name: string, mount: 'NFS' | 'FUSE') {
    const root = newPath();
    const store = await open(root);
    await store.create();
    await writeBytes(store, 'a/1', Buffer.from('one'));
    const hidden = join(root, name);
    let isHidden = true;
    for (const method of ['open', 'opendir', 'stat', 'unlink'] as const) {
      const real = promises[method] as (...args: unknown[]) => Promise<never>;
      jest.spyOn(promises, method).mockImplementation(async (...args: unknown[]) => {
        const path = String(args[0]);
        if (mount === 'NFS' && method !== 'stat' && path === dirname(hidden)) isHidden = false;
        if (isHidden && path.startsWith(hidden)) throw Object.assign(new Error('ENOENT'), { code: 'ENOENT' });
        return real(...args);
      });
    }
    return store;
  }

  test.each(['a', 'a/1'])('a directory store finds an object although NFS remembers %s as absent', async (name) => {
    const fresh = () => {
      jest.restoreAllMocks();
      return storeThatHides(name, 'NFS');
    };
    expect(String(await buffer((await fresh()).read('a/1')))).toBe('one');
    expect(await (await fresh()).has('a/1')).toBe(true);
    expect(await listed((await fresh()).list('a'))).toEqual([{ key: 'a/1' }]);
    const store = await fresh();
    await store.delete({ key: 'a/1' });
    expect(await listed(store.list('a'))).toEqual([]);
  });

  test('an object that is listed but cannot be opened is unavailable, and not missing', async () => {
    const store = await storeThatHides('a/1', 'FUSE');
    await expect(buffer(store.read('a/1'))).rejects.toMatchObject({ code: 'unavailable' });
    await expect(buffer(store.read('a/2'))).rejects.toMatchObject({ code: 'missing' });
  });

  test('a folder that is listed but cannot be opened is unavailable, and not empty', async () => {
    const store = await storeThatHides('a', 'FUSE');
    for (const call of [() => buffer(store.read('a/1')), () => store.has('a/1'), () => listed(store.list('a'))]) {
      await expect(call()).rejects.toMatchObject({ code: 'unavailable' });
    }
  });
});
