// Each value is encrypted with a random key of its own, which only the cluster's state holds (ADR 0098). The cipher
// needs no authentication tag, because every read checks the value against its SHA-256 hash from that state.
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';

const ALGORITHM = 'aes-256-ctr';
const KEY_BYTES = 32;
/** A fixed initial counter is safe only because no key encrypts more than one value. */
const INITIAL_COUNTER = Buffer.alloc(16);

type Chunks = AsyncIterable<Uint8Array>;

/** Encrypts a value with a new key, which is returned in hexadecimal digits. The value's size stays the same. */
export function encrypt(chunks: Chunks): { readonly chunks: Chunks; readonly encryptionKey: string } {
  const { cipher, encryptionKey } = newCipher();
  return { chunks: through(cipher, chunks), encryptionKey };
}

/** Like {@link encrypt}, for a value in memory. */
export function encryptBytes(bytes: Uint8Array): { readonly bytes: Uint8Array; readonly encryptionKey: string } {
  const { cipher, encryptionKey } = newCipher();
  return { bytes: cipher.update(bytes), encryptionKey };
}

function newCipher() {
  const key = randomBytes(KEY_BYTES);
  return { cipher: createCipheriv(ALGORITHM, key, INITIAL_COUNTER), encryptionKey: key.toString('hex') };
}

/** A changed object decrypts without an error, so the caller must check the hash of the result. */
export function decrypt(chunks: Chunks, encryptionKey: string): Chunks {
  return through(createDecipheriv(ALGORITHM, Buffer.from(encryptionKey, 'hex'), INITIAL_COUNTER), chunks);
}

/** Counter mode holds no bytes back, so there is no final block. */
async function* through(cipher: { update(chunk: Uint8Array): Uint8Array }, chunks: Chunks): Chunks {
  for await (const chunk of chunks) yield cipher.update(chunk);
}
