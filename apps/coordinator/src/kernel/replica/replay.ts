import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Entry, Slot } from '@synod/consensus';
import { assert } from '@synod/base';
import type { LogStore } from '@synod/storage';

const CHUNK_BYTES = 8 * 1024 * 1024;

/**
 * Brings the state machine up to date at startup, by applying the chosen log entries that follow the checkpoint.
 * Applying entries causes disk writes. This awaits `pause` after each chunk of entries, so that those writes don't pile
 * up in memory.
 */
export async function replay(
  log: Pick<LogStore, 'read'>,
  imageSlot: Slot,
  throughSlot: Slot,
  apply: (slot: Slot, entry: Entry) => void,
  pause: () => Promise<void>,
): Promise<void> {
  let next = imageSlot + 1;
  while (next <= throughSlot) {
    const entries = log.read(next, throughSlot, CHUNK_BYTES);
    assert(entries.length > 0, 'I5 every chosen slot is in the log', () => `slot ${String(next)}`);
    for (const { slot, entry } of entries) {
      assert(slot === next, 'I5 every chosen slot is in the log', () => `slot ${String(next)}`);
      apply(slot, entry);
      next = slot + 1;
    }
    // Yield to the event loop, so that the process can handle signals during a long replay.
    await nextTurn();
    await pause();
  }
}
