import { JobsError } from './jobs-error.js';
import type { HashLanes } from './hash-lanes.js';
import type { Levels } from './levels.js';

/**
 * Describes one type of stored value. From this one declaration come the value's TypeScript type ({@link ValueOf}), its
 * encoding, its validation, its hash, its equality and the feature level that it needs. The log, checkpoints and the job history all use that encoding.
 * `cells.ts` has the shapes of simple values, and `records.ts` those of composite values.
 *
 * A list of records is encoded field by field. For a list of jobs, first come all their queue names, then all their
 * labels, and so on. The values of one field are called a column. If all values in a column are equal, only one is
 * written, and it is read back as one shared object. A thousand identical jobs therefore take the space of one, in the
 * log and in memory.
 */
export interface Shape<Value> {
  /** Encodes a list of one or more values as a single piece of JSON data, called a column. */
  write(values: readonly Value[]): unknown;
  /**
   * Decodes `column`, the JSON data that `write` produced from a list of `count` values. If all the values were equal,
   * the result may hold that value only once. Throws `recordDamaged` if the data is invalid.
   */
  read(column: unknown, count: number): readonly Value[];
  /** Feeds the value into a running hash. Two different values of this type never feed it the same data. */
  mix(lanes: HashLanes, value: Value): void;
  equal(left: Value, right: Value): boolean;
  readonly levels: Levels<Value>;
  /** Present if a column is simply the array of its values. Tells whether a decoded value is valid. */
  readonly isCell?: (value: unknown) => boolean;
}

/** Describes how to encode, decode and hash a record field that may be absent. */
export interface OptionalShape<Value> extends Shape<Value | undefined> {
  readonly isOptional: true;
  /** Whether an absent value adds the flag `false` to the hash. Otherwise it adds nothing. */
  readonly hashesAbsence: boolean;
}

export type ValueOf<Declared> = Declared extends Shape<infer Value> ? Value : never;

/**
 * The value that is stored in place of an optional field when none of the records encoded together has that field. The
 * decoder also uses this value for a field that didn't exist in the Synod version that wrote the data.
 */
export const ABSENT = 0;

/** What the column {@link ABSENT} of an optional field decodes to. */
export const NONE_GIVEN: readonly undefined[] = [undefined];

/** Encodes a single value, as a list of one. */
export function writeOne<Value>(shape: Shape<Value>, value: Value): unknown {
  return shape.write([value]);
}

export function readOne<Value>(shape: Shape<Value>, column: unknown): Value {
  return shape.read(column, 1)[0] as Value;
}

/** Decodes what `shape.write` produced into exactly `count` values. Equal values may be the same object. */
export function readAll<Value>(shape: Shape<Value>, column: unknown, count: number): readonly Value[] {
  return spread(shape.read(column, count), count);
}

/**
 * Expands decoded values to `count` elements. The encoding stores equal values only once, so `values` has either one
 * element, which is repeated, or `count` elements, which are returned unchanged.
 */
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
