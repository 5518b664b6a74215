import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { encrypt } from './encryption.js';
import { readValue } from './read-value.js';

const VALUE = Buffer.from('a value that is longer than one block');
const SHA256 = createHash('sha256').update(VALUE).digest('hex');
const KEY = '0f'.repeat(32);
/** Created with `openssl enc -aes-256-ctr`. Stores hold such objects, so the format must not change. */
const ENCRYPTED = Buffer.from('NN7ONhktQfaOEhm4BQYMnS2c8ehBCWEVtzNBPhCeI0t1Y344Hg==', 'base64');

/** Returns the value that the object holds, or what is wrong with the object. */
async function read(object: Buffer, encryptionKey: string | undefined) {
  const store = {
    async *read() {
      yield* Readable.from([object.subarray(0, 5), object.subarray(5)]);
    },
  };
  const stored = { object: 'a/1', sizeBytes: VALUE.length, encryptionKey };
  const chunks: Uint8Array[] = [];
  return (await readValue(store, SHA256, stored, (chunk) => void chunks.push(chunk))) ?? Buffer.concat(chunks);
}

it('an object without a key is read as it is', async () => {
  expect(await read(VALUE, undefined)).toEqual(VALUE);
});

it('an encrypted object is read with its key, and counts as damaged with another one', async () => {
  expect(await read(ENCRYPTED, KEY)).toEqual(VALUE);
  expect(await read(ENCRYPTED, 'f0'.repeat(32))).toBe('damaged');
});

it('each object is encrypted with a new key, even if its content is the same', async () => {
  const first = encrypt(Readable.from([VALUE]));
  const second = encrypt(Readable.from([VALUE]));
  expect(first.encryptionKey).not.toBe(second.encryptionKey);
  expect(await read(await buffer(first.chunks), first.encryptionKey)).toEqual(VALUE);
});
