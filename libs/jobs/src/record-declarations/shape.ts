import { JobsError } from '../state-machine/jobs-error.js';
import type { HashLanes } from './hash-lanes.js';

/**
 * What a kind of value is, declared once. From the declaration follow the value's type ({@link ValueOf}), how it lies in the log, in checkpoints and in
 * history, the checks when it is read back, its hash, and what is equal to it. `cells.ts` has the simple kinds, `records.ts` those made of others.
 *
 * Values are written by column: of many jobs all queues, then all labels, and so on. A column in which all values are equal has one cell, and is
 * read as one object for all: a thousand jobs that are alike take the room of one, in the log and in memory.
 */
export interface Shape<Value> {
  /** Plain data for JSON. At least one value. */
  write(values: readonly Value[]): unknown;
  /** The values of a column: as many as `count`, or one that stands for all of them. Throws `recordDamaged`. */
  read(column: unknown, count: number): readonly Value[];
  /** Feeds the value to a hash; no two different values of a kind feed the same. */
  mix(lanes: HashLanes, value: Value): void;
  equal(left: Value, right: Value): boolean;
}

/** In a record: the field may be absent. */
export interface OptionalShape<Value> extends Shape<Value | undefined> {
  readonly isOptional: true;
}

export type ValueOf<Declared> = Declared extends Shape<infer Value> ? Value : never;

/** A column in which no value is there, and one that a newer program declares and an older one did not write. */
export const ABSENT = 0;

/** One value, as a column of its own. */
export function writeOne<Value>(shape: Shape<Value>, value: Value): unknown {
  return shape.write([value]);
}

export function readOne<Value>(shape: Shape<Value>, column: unknown): Value {
  return shape.read(column, 1)[0] as Value;
}

/** All values, each in its place: some may be the same object. */
export function readAll<Value>(shape: Shape<Value>, column: unknown, count: number): readonly Value[] {
  return spread(shape.read(column, count), count);
}

/** A value that stands for all takes all places. */
export function spread<Value>(values: readonly Value[], count: number): readonly Value[] {
  return values.length === count ? values : new Array<Value>(count).fill(values[0] as Value);
}

/** Whether one value stands for all. */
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
