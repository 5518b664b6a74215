import { generator } from './log/crash-model.spec-support.js';
import type { CheckpointBatch, CheckpointChange } from './checkpoint-store.js';
import { batchAt } from './checkpoint.spec-support.js';

/** Generates batch `number` (from 1, also its slot) for `seed`. It adds, changes and removes some of 400 records. */
export function checkpointBatchOf(seed: number, number: number): CheckpointBatch {
  const random = generator(seed * 1_000_003 + number);
  const changes = Array.from({ length: 1 + random(40) }, (_, index): CheckpointChange => {
    const key = `j/${String(random(400)).padStart(4, '0')}`;
    if (random(5) === 0) return { key, bytes: undefined };
    const text = `${String(number)}.${String(index)}:${'x'.repeat(random(12) === 0 ? 5_000 : random(80))}`;
    return { key, bytes: new Uint8Array(Buffer.from(text)) };
  });
  return batchAt(number, changes);
}

/** Returns the expected records of the checkpoint after the first `batches` batches. */
export function imageAfter(seed: number, batches: number): Map<string, string> {
  const held = new Map<string, string>();
  for (let number = 1; number <= batches; number++) {
    for (const { key, bytes } of checkpointBatchOf(seed, number).changes) {
      if (bytes === undefined) held.delete(key);
      else held.set(key, Buffer.from(bytes).toString());
    }
  }
  return held;
}
