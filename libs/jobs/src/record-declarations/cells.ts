import { ABSENT, areEqual, damaged, NONE_GIVEN } from './shape.js';
import type { OptionalShape, Shape } from './shape.js';
import type { HashLanes } from './hash-lanes.js';
import { NO_LEVELS } from './levels.js';

interface Kind<Value> {
  /** The name of this type of value, as shown in error messages. */
  readonly name: string;
  readonly is: (value: unknown) => boolean;
  readonly mix: (lanes: HashLanes, value: Value) => void;
  readonly equal?: (left: Value, right: Value) => boolean;
}

/**
 * Creates the `Shape` (encoder, decoder and hash) for a field type that JSON can represent directly. The field's values
 * from many records are encoded together as one array. If all values are equal, the array holds that value only once.
 */
function cells<Value>({ name, is, mix, equal = isSame }: Kind<Value>): Shape<Value> {
  return {
    write: (values) => (values.length > 1 && areEqual(values, equal) ? [values[0]] : values),
    read(column, count) {
      if (!Array.isArray(column) || (column.length !== count && column.length !== 1)) {
        throw damaged(`has no column of ${name}`);
      }
      if (!column.every(is)) throw damaged(`has something else in place of ${name}`);
      return column as readonly Value[];
    },
    mix,
    equal,
    levels: NO_LEVELS,
    isCell: is,
  };
}

function isSame(left: unknown, right: unknown): boolean {
  return left === right;
}

export const text = cells<string>({
  name: 'a text',
  is: (value) => typeof value === 'string',
  mix: (lanes, value) => void lanes.text(value),
});

export const integer = cells<number>({
  name: 'an integer',
  is: Number.isSafeInteger,
  mix: (lanes, value) => void lanes.integer(value),
});

/** A non-negative integer. */
export const count = cells<number>({
  name: 'a count',
  is: (value) => Number.isSafeInteger(value) && (value as number) >= 0,
  mix: (lanes, value) => void lanes.integer(value),
});

export const flag = cells<boolean>({
  name: 'a flag',
  is: (value) => typeof value === 'boolean',
  mix: (lanes, value) => void lanes.flag(value),
});

/** A string that must be one of the given values. */
export function word<const Word extends string>(...words: readonly Word[]): Shape<Word> {
  const known: ReadonlySet<unknown> = new Set(words);
  const shape = cells<Word>({
    name: `one of ${words.join(', ')}`,
    is: (value) => known.has(value),
    mix: (lanes, value) => void lanes.text(value),
  });
  return { ...shape, levels: { members: Object.fromEntries(words.map((name) => [name, NO_LEVELS])) } };
}

export const texts = cells<readonly string[]>({
  name: 'a list of texts',
  is: (value) => Array.isArray(value) && value.every((it) => typeof it === 'string'),
  mix: (lanes, value) => void lanes.texts(value),
  equal: (left, right) => left.length === right.length && left.every((it, at) => it === right[at]),
});

/** A map from strings to strings. The order of the keys is irrelevant. */
export const labels = cells<Readonly<Record<string, string>>>({
  name: 'texts by name',
  is: (value) =>
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    Object.values(value).every((it) => typeof it === 'string'),
  mix: (lanes, value) => void lanes.textRecord(value),
  equal(left, right) {
    const names = Object.keys(left);
    if (names.length !== Object.keys(right).length) return false;
    return names.every((name) => Object.hasOwn(right, name) && left[name] === right[name]);
  },
});

/** A map from names to positive numbers, which may have fractions. The order of the keys is irrelevant. */
export const amounts = cells<Readonly<Record<string, number>>>({
  name: 'amounts by name',
  is: (value) =>
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    Object.values(value).every((it) => typeof it === 'number' && it > 0),
  mix: (lanes, value) => void lanes.text(amountsText(value)),
  equal: (left, right) => amountsText(left) === amountsText(right),
});

/**
 * Formats a map of resource amounts as text, such as `cpu=2,gpu=1`. The names are sorted, so equal maps give the same
 * text.
 */
export function amountsText(value: Readonly<Record<string, number>>): string {
  return Object.keys(value)
    .sort()
    .map((name) => `${name}=${value[name]}`)
    .join();
}

/**
 * A field with a constant value, such as the tag that distinguishes one kind of record from the others. It takes no
 * space when stored.
 */
export function only<const Word extends string | true>(value: Word): Shape<Word> {
  const all = [value];
  return {
    write: () => ABSENT,
    read(column) {
      if (column !== ABSENT) throw damaged(`has something else in place of ${String(value)}`);
      return all;
    },
    mix: () => undefined,
    equal: () => true,
    levels: NO_LEVELS,
  };
}

/** A field that is always present, but whose value may be `undefined`. */
export function orUndefined<Value>(shape: Shape<Value>): Shape<Value | undefined> {
  return {
    write(values) {
      const given = values.includes(undefined) ? values.filter((value) => value !== undefined) : (values as Value[]);
      if (given.length === 0) return ABSENT;
      const column = shape.write(given);
      return given.length === values.length ? [column] : [column, values.map((value) => (value === undefined ? 0 : 1))];
    },
    read(column, count) {
      if (column === ABSENT) return NONE_GIVEN;
      if (!Array.isArray(column) || column.length < 1 || column.length > 2)
        throw damaged('has a field that is neither there nor absent');
      const given: unknown = column[0];
      const places: unknown = column[1];
      return places === undefined ? shape.read(given, count) : readPlaces(shape, given, places, count);
    },
    mix(lanes, value) {
      lanes.flag(value !== undefined);
      if (value !== undefined) shape.mix(lanes, value);
    },
    equal: (left, right) => left === right || (left !== undefined && right !== undefined && shape.equal(left, right)),
    // A record doesn't ask for the level of a field that is undefined.
    levels: shape.levels,
  };
}

/**
 * Decodes an optional field of several records. `places` has one number per record: 1 if the record has the field, and
 * 0 if not. `column` holds the field's values for the records that have it.
 */
function readPlaces<Value>(
  shape: Shape<Value>,
  column: unknown,
  places: unknown,
  count: number,
): readonly (Value | undefined)[] {
  const isOne = Array.isArray(places) && places.length === count && places.every((it) => it === 0 || it === 1);
  if (!isOne) throw damaged('does not say where a field is absent');
  const there = places as readonly number[];
  const size = there.reduce((sum, it) => sum + it, 0);
  if (size === 0) throw damaged('says at length that a field is absent');
  const given = shape.read(column, size);
  let next = 0;
  return there.map((it) => (it === 0 ? undefined : given.length === 1 ? given[0] : given[next++]));
}

/** A field that is left out of the record when it has no value. */
export function optional<Value>(shape: Shape<Value>): OptionalShape<Value> {
  return { ...orUndefined(shape), isOptional: true, hashesAbsence: true };
}

/**
 * Declares an optional field that was added to a record type after its release. An absent value doesn't affect the
 * record's hash, so records written before the field existed keep their hashes.
 *
 * Two neighbouring fields of this kind hash alike when a value moves from one to the other. Give each a `tag`, which is
 * hashed with the value, to tell them apart. The tag of a released field must not change.
 */
export function added<Value>(shape: Shape<Value>, tag?: string): OptionalShape<Value> {
  return {
    ...optional(shape),
    hashesAbsence: false,
    mix(lanes, value) {
      if (value === undefined) return;
      if (tag !== undefined) text.mix(lanes, tag);
      shape.mix(lanes.flag(true), value);
    },
  };
}

/**
 * A marker that appears in the JSON of encoded records if and only if a record contains a value marked as secret.
 * Searching for it finds secrets without decoding the records. User data can't produce the marker: quotes inside
 * strings are escaped, and a user-defined key named `secret` never has a list as its value.
 */
export const SECRET_COLUMN = '{"secret":[';

/**
 * Declares a field that lists which of a record's values are secret. The field is encoded inside `{"secret":[…]}`, so
 * that encoded data with secrets can be found by searching for the text {@link SECRET_COLUMN}.
 */
export function secretMark<Value>(shape: Shape<Value>): Shape<Value> {
  return {
    mix: (lanes, value) => shape.mix(lanes, value),
    equal: (left, right) => shape.equal(left, right),
    levels: shape.levels,
    write: (values) => ({ secret: [shape.write(values)] }),
    read(column, count) {
      const inner = (column as { readonly secret?: unknown } | null | undefined)?.secret;
      if (!Array.isArray(inner)) throw damaged('has something else in place of the mark of a secret');
      return shape.read(inner[0], count);
    },
  };
}
