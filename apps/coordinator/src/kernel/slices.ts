import { setImmediate as nextTurn } from 'node:timers/promises';

/**
 * A long computation that can be interrupted. The generator yields how much it has done since it last yielded. The unit
 * is the work of converting one ordinary job or step, which takes 10 to 30 µs.
 */
export type SlicedWork<Result> = Generator<number, Result>;

/** How much work is done in one turn of the event loop. */
const SLICE_UNITS = 200;

/** Runs computations one after another, and lets the event loop turn whenever together they have filled a slice. */
export class Slicer {
  private units = 0;

  async run<Result>(work: SlicedWork<Result>): Promise<Result> {
    for (;;) {
      const progress = work.next();
      if (progress.done) return progress.value;
      this.units += progress.value;
      if (this.units >= SLICE_UNITS) {
        this.units = 0;
        await nextTurn();
      }
    }
  }
}

/** Runs `work` to its end, and lets the event loop turn after each slice. Work that fits one slice runs at once. */
export function runInSlices<Result>(work: SlicedWork<Result>): Promise<Result> {
  return new Slicer().run(work);
}

/** Like `items.map(convert)`, but lets the event loop turn after each slice. An item counts as one unit of work. */
export function mapInSlices<Item, Result>(items: readonly Item[], convert: (item: Item) => Result): Promise<Result[]> {
  return runInSlices(convertEach(items, convert));
}

function* convertEach<Item, Result>(items: readonly Item[], convert: (item: Item) => Result): SlicedWork<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    results.push(convert(item));
    yield 1;
  }
  return results;
}
