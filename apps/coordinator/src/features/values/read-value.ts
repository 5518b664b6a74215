import { createHash } from 'node:crypto';
import type { StoredValue } from '@synod/jobs';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import { decrypt } from './encryption.js';
import type { Loss } from './value-errors.js';

/**
 * Reads a value from its object, and passes its chunks to `take`. The last chunk is passed only if the hash and the size are
 * right, so that nobody receives the whole of a damaged value. Resolves with what is wrong with the object, if anything.
 */
export async function readValue(
  store: Pick<ValueStore, 'read'>,
  sha256: string,
  { object, offset, sizeBytes, encryptionKey }: StoredValue,
  take: (chunk: Uint8Array) => Promise<void> | void,
): Promise<Loss | undefined> {
  const hash = createHash('sha256');
  let readBytes = 0;
  let held: Uint8Array | undefined;
  try {
    const stored = store.read(object, offset === undefined ? undefined : { offset, sizeBytes });
    for await (const chunk of encryptionKey === undefined ? stored : decrypt(stored, encryptionKey)) {
      readBytes += chunk.length;
      if (readBytes > sizeBytes) return 'damaged';
      hash.update(chunk);
      if (held !== undefined) await take(held);
      held = chunk;
    }
  } catch (error) {
    if (error instanceof ValueStoreError && error.code === 'missing') return 'missing';
    throw error;
  }
  if (hash.digest('hex') !== sha256) return 'damaged';
  if (held !== undefined) await take(held);
  return undefined;
}
