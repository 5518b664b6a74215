import { isDeepStrictEqual } from 'node:util';
import { isPromiseLike, whenResolved } from '../promises.js';
import type { PayloadSchema } from '../worker/handlers/schema.js';
import { warnOfField, type FieldPath, type Place, type Problem } from './field-warnings.js';
import { isObject, type Fields } from './plain.js';
import { unlessThrown } from './text-of.js';
import type { Loss } from './write-json.js';

const MAX_WATCHED_FIELDS = 100;
const DROPPED: Problem = {
  code: 'SYNOD_FIELD_DROPPED',
  text: 'is not in the schema, which drops it: add the field to the schema, or leave it out',
};

/** A value that a schema has accepted, and what the schema made of it. */
export interface Validated {
  readonly schema: PayloadSchema<unknown>;
  readonly input: unknown;
  readonly output: unknown;
}

/**
 * Returns those losses of `original` that matter to the receiver. For example, a schema may take only the public fields
 * of a class instance.
 */
export function lastingLosses(
  original: unknown,
  losses: readonly Loss[],
  { schema, output }: Validated,
): readonly Loss[] {
  let lasting = losses.filter(({ path, value }) => !hasAt(output, path, value));
  if (lasting.length === 0) return lasting;
  // A loss is also harmless if the schema makes the same of the original as of its JSON form.
  probe(schema, original, (direct) => {
    if (direct === undefined) return;
    const isSame = isDeepStrictEqual(direct.value, output);
    lasting = isSame ? [] : lasting.filter(({ path }) => !hasAt(output, path, valueAt(direct.value, path)));
  });
  return lasting;
}

/**
 * Warns of the fields that the schema drops. A field that is missing from the output may also have been renamed or
 * combined by a transformation. So the schema runs once more, on a copy that notices which of these fields it reads.
 */
export function warnOfDroppedFields(place: Place, { schema, input, output }: Validated): void {
  const unread = new Set<FieldPath>();
  const watched = unlessThrown(() => withWatchedFields(input, output, [], unread));
  if (watched === undefined || unread.size === 0) return;
  probe(schema, watched, (accepted) => {
    if (accepted !== undefined) for (const path of unread) warnOfField(place, path, DROPPED);
  });
}

/** Returns the names of the fields that the schema's output lacks. All items of an array count as the same field. */
export function missingFields({ input, output }: Validated): readonly string[] {
  const missing = new Set<FieldPath>();
  unlessThrown(() => withWatchedFields(input, output, [], missing));
  return Array.from(missing, (path) => path.filter((key) => typeof key === 'string').join('.'));
}

/** Calls `next` with the schema's output, or with undefined if the schema refuses the value or throws. */
function probe(
  schema: PayloadSchema<unknown>,
  value: unknown,
  next: (accepted: { readonly value: unknown } | undefined) => void,
): void {
  const validation = unlessThrown(() => schema['~standard'].validate(value));
  const done = whenResolved(validation, (verdict) => next(verdict?.issues === undefined ? verdict : undefined));
  if (isPromiseLike(done)) done.then(undefined, () => next(undefined));
}

/** Returns `input` with a getter for each field that `output` lacks. The field's path is in `unread` until it is read. */
function withWatchedFields(input: unknown, output: unknown, path: FieldPath, unread: Set<FieldPath>): unknown {
  if (input === output || !isObject(input) || !isObject(output) || ArrayBuffer.isView(input)) return input;
  const items = Array.isArray(input) ? (input as readonly unknown[]) : undefined;
  let copy: object | undefined;
  const replace = (key: string | number, get: () => unknown) => {
    copy ??= items ? [...items] : { ...input };
    Object.defineProperty(copy, key, { get, enumerable: true });
  };
  for (const key of items?.keys() ?? Object.keys(input)) {
    const value = input[key];
    if (value === undefined || unread.size >= MAX_WATCHED_FIELDS) continue;
    if (Object.hasOwn(output, key)) {
      const watched = isObject(value) ? withWatchedFields(value, output[key], [...path, key], unread) : value;
      if (!Object.is(watched, value)) replace(key, () => watched);
    } else if (items === undefined) {
      const fieldPath = [...path, key];
      unread.add(fieldPath);
      replace(key, () => {
        unread.delete(fieldPath);
        return value;
      });
    }
  }
  return copy ?? input;
}

function hasAt(root: unknown, path: FieldPath, expected: unknown): boolean {
  return expected !== undefined && isDeepStrictEqual(valueAt(root, path), expected);
}

function valueAt(root: unknown, path: FieldPath): unknown {
  return path.reduce((value, key) => (value as Fields | null | undefined)?.[key], root);
}
