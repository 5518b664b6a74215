import { setImmediate as nextTurn } from 'node:timers/promises';

/**
 * A long computation that can be interrupted. The generator yields the number of items, such as jobs or steps, that it
 * has worked on since it last yielded.
 */
export type SlicedWork<Result> = Generator<number, Result>;

/** How many items are worked on in one turn of the event loop. Each takes 10 to 50 µs. */
export const SLICE_ITEMS = 50;

/** Runs `work` to its end, and lets the event loop turn after each slice. Work that fits one slice runs at once. */
export async function runInSlices<Result>(work: SlicedWork<Result>): Promise<Result> {
  for (let items = 0; ;) {
    const progress = work.next();
    if (progress.done) return progress.value;
    items += progress.value;
    if (items >= SLICE_ITEMS) {
      items = 0;
      await nextTurn();
    }
  }
}
