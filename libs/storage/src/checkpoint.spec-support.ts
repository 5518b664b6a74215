import type { CheckpointBatch, CheckpointRecord, CheckpointStore } from './checkpoint-store.js';
import { openCheckpointStore } from './lmdb-checkpoint-store.js';

export const OWNER = 'cluster/1/storage-of-c1';

export function openCheckpoint(
  directory: string,
  more: { onFatal?: (error: Error) => void } = {},
): Promise<CheckpointStore> {
  return openCheckpointStore({ directory, owner: OWNER, onFatal: () => undefined, ...more });
}

/** Creates `count` records with numbered keys after `prefix`, each containing `text`. */
export function recordsOf(count: number, text: string, prefix = 'j/'): CheckpointRecord[] {
  return Array.from({ length: count }, (_, index) => ({
    key: `${prefix}${String(index).padStart(6, '0')}`,
    bytes: new Uint8Array(Buffer.from(`${text} ${String(index)}`)),
  }));
}

export function batchAt(slot: number, changes: CheckpointBatch['changes']): CheckpointBatch {
  return { slot, stateHash: `hash-${String(slot)}`, changes };
}

export async function* inChunks(
  records: readonly CheckpointRecord[],
  size = 500,
): AsyncGenerator<readonly CheckpointRecord[]> {
  for (let from = 0; from < records.length; from += size) yield records.slice(from, from + size);
}

export async function contentOf(source: AsyncIterable<readonly CheckpointRecord[]>): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for await (const chunk of source) {
    for (const { key, bytes } of chunk) found.set(key, Buffer.from(bytes).toString());
  }
  return found;
}
