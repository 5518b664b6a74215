import { setImmediate as nextTurn } from 'node:timers/promises';
import { previewTimes } from '@synod/cron';
import type { NominalTimes } from '@synod/base';

/** Finding one time can take milliseconds, if the time zone's offsets in its year are not cached yet. */
const TIMES_PER_TURN = 10;

/** Returns the next `count` times after `afterMs`, or fewer if there are no more. The event loop turns meanwhile. */
export async function nextTimes(times: NominalTimes, afterMs: number, count: number): Promise<number[]> {
  const found: number[] = [];
  for (;;) {
    const batch = previewTimes(times, found.at(-1) ?? afterMs, Math.min(TIMES_PER_TURN, count - found.length));
    found.push(...batch);
    if (batch.length < TIMES_PER_TURN || found.length === count) return found;
    await nextTurn();
  }
}
