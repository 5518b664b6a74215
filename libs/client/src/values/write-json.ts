import { randomUUID } from 'node:crypto';
import { invalid } from '../convert/checks.js';
import { fieldName, warnOfField, type FieldPath, type Place } from './field-warnings.js';
import { JsonChanges, type JsonChange } from './json-changes.js';
import { isObject } from './plain.js';
import { textOf } from './text-of.js';

export interface WrittenJson {
  readonly text: string;
  /** The fields that the receiver won't get as they were given. */
  readonly changes: readonly JsonChange[];
}

/**
 * Encodes a value as JSON, and warns of the fields that this changes. `field` names the value in an error.
 * @throws SynodClientError `invalidArgument` if JSON can't hold the value
 */
export function jsonText(value: unknown, place: Place, field = place.name): string {
  const { text, changes } = writeJson(value, field, place.isSecret);
  warnOfChanges(place, changes);
  return text;
}

/**
 * Like {@link jsonText}, but returns the changes instead of warning of them. With `isSecret`, an error has no details.
 * @throws SynodClientError `invalidArgument` if JSON can't hold the value
 */
export function writeJson(value: unknown, field: string, isSecret = false): WrittenJson {
  const written = tryToWrite(value, field, isSecret);
  if (written === undefined) throw invalid(field, `can't be written as JSON: it is a ${typeof value}`);
  return written;
}

export function warnOfChanges(place: Place, changes: readonly JsonChange[]): void {
  for (const { path, problem } of changes) warnOfField(place, path, problem);
}

/** Returns undefined for a value that has no JSON text, such as a function. */
function tryToWrite(value: unknown, field: string, isSecret: boolean): WrittenJson | undefined {
  try {
    const text = JSON.stringify(value) as string | undefined;
    if (text === undefined) return undefined;
    const { found, hasNegativeZero } = new JsonChanges(value);
    return { text: hasNegativeZero ? withNegativeZeros(value) : text, changes: found };
  } catch (error) {
    if (isSecret) throw invalid(field, "can't be written as JSON");
    const path = pathOfBigInt(value);
    const why = path === undefined ? textOf(error) : `${fieldName(field, path)} is a bigint: send it as a string`;
    throw invalid(field, `can't be written as JSON: ${why}`);
  }
}

/** Returns the path of the bigint at which `JSON.stringify` fails. Returns undefined if it fails for another reason. */
function pathOfBigInt(root: unknown): FieldPath | undefined {
  const paths = new Map<unknown, FieldPath>();
  let found: FieldPath | undefined;
  try {
    JSON.stringify(root, function (this: unknown, key, value: unknown) {
      const parent = paths.get(this);
      const path = parent === undefined ? [] : [...parent, Array.isArray(this) ? Number(key) : key];
      if (isObject(value)) paths.set(value, path);
      if (typeof value === 'bigint') found = path;
      return value;
    });
  } catch {
    // The caller reports the failure.
  }
  return found;
}

function withNegativeZeros(root: unknown): string {
  const marker = randomUUID();
  const text = JSON.stringify(root, (_key, value: unknown) => (Object.is(value, -0) ? marker : value));
  return text.replaceAll(`"${marker}"`, '-0');
}
