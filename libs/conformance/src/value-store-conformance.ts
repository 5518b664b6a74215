import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { ValueStore } from '@synod/value-store';

const MIB = 1024 * 1024;

/** Collects everything that a listing yields. */
export function listed<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  return Readable.from(items).toArray() as Promise<Item[]>;
}

/** Writes `bytes` in pieces whose size fits no chunk or part. */
export function writeBytes(store: ValueStore, key: string, bytes: Buffer): Promise<void> {
  const pieces = [];
  for (let offset = 0; offset < bytes.length; offset += 100_003) pieces.push(bytes.subarray(offset, offset + 100_003));
  return store.write(key, Readable.from(pieces), bytes.length);
}

/** Registers the tests that every ValueStore adapter must pass. `open` returns a new, empty store. */
export function valueStoreConformance(name: string, open: () => Promise<ValueStore>): void {
  describe(`value store (${name})`, () => {
    let store: ValueStore;

    beforeEach(async () => {
      store = await open();
      await store.create();
    });

    afterEach(() => store.close());

    const keysIn = async (folder: string) => (await listed(store.list(folder))).map(({ key }) => key).sort();

    test.each([0, 1, 5 * MIB, 5 * MIB + 1, 10 * MIB])(
      'an object of %i bytes is read as it was written',
      async (size) => {
        const bytes = randomBytes(size);
        await writeBytes(store, 'a/1', bytes);
        expect((await buffer(store.read('a/1'))).equals(bytes)).toBe(true);
        expect(await store.has('a/1')).toBe(true);
        expect(await listed(store.listUploads('a'))).toEqual([]);
      },
    );

    test.each([
      { offset: 0, sizeBytes: 1 },
      { offset: 1_000, sizeBytes: 300_000 },
      { offset: MIB - 10, sizeBytes: 20 },
      { offset: MIB, sizeBytes: 20 },
    ])('a read of $sizeBytes bytes at $offset yields what an object of 1 MiB has there', async (range) => {
      const bytes = randomBytes(MIB);
      await writeBytes(store, 'a/1', bytes);
      const expected = bytes.subarray(range.offset, range.offset + range.sizeBytes);
      expect((await buffer(store.read('a/1', range))).equals(expected)).toBe(true);
      await expect(buffer(store.read('a/2', range))).rejects.toMatchObject({ code: 'missing' });
    });

    test('an object that was never written is missing, whether or not its folder exists', async () => {
      await writeBytes(store, 'a/1', Buffer.from('one'));
      for (const key of ['a/2', 'b/1']) {
        await expect(buffer(store.read(key))).rejects.toMatchObject({ code: 'missing' });
        expect(await store.has(key)).toBe(false);
      }
    });

    test('a listing has the objects of its folder, and none of a folder whose name starts alike', async () => {
      for (const key of ['a/1', 'a/2', 'ab/3']) await writeBytes(store, key, Buffer.from(key));
      expect(await keysIn('a')).toEqual(['a/1', 'a/2']);
      expect(await keysIn('c')).toEqual([]);
      expect((await listed(store.folders())).sort()).toEqual(['a', 'ab']);
    });

    test('a deleted object is missing, and deleting it again is no error', async () => {
      for (const key of ['a/1', 'a/2']) await writeBytes(store, key, Buffer.from(key));
      await store.delete({ key: 'a/1' });
      await store.delete({ key: 'a/1' });
      expect(await store.has('a/1')).toBe(false);
      expect(await keysIn('a')).toEqual(['a/2']);
    });

    test('a write whose body fails rejects with the error of the body', async () => {
      const failure = new Error('the caller has gone');
      async function* body() {
        yield randomBytes(6 * MIB);
        throw failure;
      }
      await expect(store.write('a/1', body(), 7 * MIB)).rejects.toBe(failure);
    });

    test('what an unfinished write has stored is listed, and can be deleted', async () => {
      let leftovers: unknown[] = [];
      const inFolder = async () => [...(await listed(store.list('a'))), ...(await listed(store.listUploads('a')))];
      async function* body() {
        yield randomBytes(6 * MIB);
        const found = await inFolder();
        for (const object of found) await store.delete(object);
        leftovers = await inFolder();
        throw new Error(`found ${found.map(({ key }) => key).join()}`);
      }
      await expect(store.write('a/1', body(), 7 * MIB)).rejects.toThrow(/^found a\/1$/);
      expect(leftovers).toEqual([]);
    });

    test('a reader that stops early leaves the store usable', async () => {
      await writeBytes(store, 'a/1', randomBytes(2 * MIB));
      for await (const chunk of store.read('a/1')) if (chunk.length > 0) break;
      expect(await buffer(store.read('a/1'))).toHaveLength(2 * MIB);
    });
  });
}
