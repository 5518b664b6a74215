import { JobsError } from '../state-machine/jobs-error.js';
import type { HashLanes } from './hash-lanes.js';

/**
 * The single declaration of a kind of value. It determines the value's type ({@link ValueOf}), its encoding in the log,
 * in checkpoints and in history, its validation when read, its hash and its equality. `cells.ts` has the simple shapes,
 * and `records.ts` the composite ones.
 *
 * Values are written by column: for many jobs, first all queues, then all labels, and so on. If all values in a column
 * are equal, only one is written, and it is read back as one shared object. A thousand identical jobs therefore take
 * the space of one, in the log and in memory.
 */
export interface Shape<Value> {
  /** Encodes one or more values as a column of plain JSON data. */
  write(values: readonly Value[]): unknown;
  /** Decodes a column into `count` values, or into a single value that applies to all rows. Throws `recordDamaged`. */
  read(column: unknown, count: number): readonly Value[];
  /** Feeds the value into a hash. Different values of one shape never produce the same input. */
  mix(lanes: HashLanes, value: Value): void;
  equal(left: Value, right: Value): boolean;
}

/** The shape of a record field that may be absent. */
export interface OptionalShape<Value> extends Shape<Value | undefined> {
  readonly isOptional: true;
}

export type ValueOf<Declared> = Declared extends Shape<infer Value> ? Value : never;

/** Encodes a column without values. Also stands in for a column that an older program did not write. */
export const ABSENT = 0;

/** Encodes a single value as a column. */
export function writeOne<Value>(shape: Shape<Value>, value: Value): unknown {
  return shape.write([value]);
}

export function readOne<Value>(shape: Shape<Value>, column: unknown): Value {
  return shape.read(column, 1)[0] as Value;
}

/** Decodes a column into exactly `count` values. Several of them may be the same object. */
export function readAll<Value>(shape: Shape<Value>, column: unknown, count: number): readonly Value[] {
  return spread(shape.read(column, count), count);
}

/** Repeats a single shared value `count` times. A list that already has `count` values is returned unchanged. */
export function spread<Value>(values: readonly Value[], count: number): readonly Value[] {
  return values.length === count ? values : new Array<Value>(count).fill(values[0] as Value);
}

/** Whether all values are equal, so that only one of them needs to be stored. */
export function areEqual<Value>(values: readonly Value[], equal: (left: Value, right: Value) => boolean): boolean {
  const first = values[0] as Value;
  for (let at = 1; at < values.length; at += 1) {
    const value = values[at] as Value;
    if (value !== first && !equal(value, first)) return false;
  }
  return true;
}

export function damaged(problem: string): JobsError {
  return new JobsError({ code: 'recordDamaged', problem }, `A stored record is damaged: it ${problem}.`);
}
