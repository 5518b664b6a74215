import { randomUUID } from 'node:crypto';
import { types } from 'node:util';
import { invalid } from '../convert/checks.js';
import { warnOnce } from '../warnings.js';
import { fieldName, valueChanged, warnOfField, type FieldPath, type Place } from './field-warnings.js';
import { isOrdinary, jsonFormOf, lossOf, possibleLossOf } from './json-form.js';
import { isObject, isPlainObject, type Fields } from './plain.js';
import { bigintOf } from './read-json.js';
import { textOf, unlessThrown } from './text-of.js';

/** A field that doesn't arrive with all of its content. */
export interface Loss {
  readonly path: FieldPath;
  readonly value: unknown;
  /** The message after the field's name. It names the lost content and the remedy, and never quotes the value. */
  readonly text: string;
  /** If true, the content may well be complete, so the value is sent with a warning. */
  readonly isUncertain?: boolean;
}

export interface WrittenJson {
  readonly text: string;
  readonly losses: readonly Loss[];
  /** Whether the value has a field that `JSON.stringify` can't be trusted with, such as a Set or a bigint. */
  readonly isUnusual: boolean;
}

const CYCLE_IN_COLLECTION = 'contains itself through a Set, a Map or an Error, which are left empty: remove the cycle';

/**
 * Encodes a payload, a message or other input as JSON. `field` names the value in an error, which has no details if the
 * value is secret.
 * @throws SynodClientError `invalidArgument` if JSON can't hold all of the value's content
 */
export function inputText(value: unknown, field: string, isSecret = false): string {
  const { text, losses } = writeJson(value, field, isSecret);
  refuseLosses(losses, field, isSecret);
  return text;
}

/**
 * Encodes what a handler has produced as JSON. The work is done, so lost content causes only a warning.
 * @throws SynodClientError `invalidArgument` if the value has no JSON text at all
 */
export function outputText(value: unknown, place: Place, field = place.name): string {
  const { text, losses } = writeJson(value, field, place.isSecret);
  warnOfLosses(place, losses);
  return text;
}

/**
 * Refuses a certain loss, and warns once of each uncertain one.
 * @throws SynodClientError `invalidArgument`
 */
export function refuseLosses(losses: readonly Loss[], field: string, isSecret = false): void {
  for (const { path, text, isUncertain } of losses) {
    const name = isSecret ? field : fieldName(field, path);
    const description = isSecret ? `has a part that ${text}` : text;
    if (!isUncertain) throw invalid(name, description);
    warnOnce('SYNOD_VALUE_CHANGED', text, `${name} ${description}`);
  }
}

export function warnOfLosses(place: Place, losses: readonly Loss[]): void {
  for (const { path, text } of losses) warnOfField(place, path, valueChanged(text));
}

/**
 * Encodes a value as JSON, and lists the fields that lose content. With `isSecret`, an error has no details.
 * @throws SynodClientError `invalidArgument` if the value has no JSON text at all
 */
export function writeJson(value: unknown, field: string, isSecret = false): WrittenJson {
  if (value === undefined || typeof value === 'function' || typeof value === 'symbol') {
    throw invalid(field, `can't be written as JSON: it is a ${typeof value}`);
  }
  let plainText: string | undefined;
  try {
    plainText = JSON.stringify(value);
    if (isOrdinary(value)) return { text: plainText, losses: [], isUnusual: false };
  } catch {
    // The cause may be a bigint. Any other cause is met again below.
  }
  try {
    return writeUnusual(value);
  } catch (error) {
    // The fallback writes Sets, Maps and Errors as `{}`. It has no text yet if `JSON.stringify` refused a bigint.
    plainText ??= unlessThrown(() => writeUnusual(value, (unchanged) => unchanged).text);
    if (plainText === undefined)
      throw invalid(field, `can't be written as JSON${isSecret ? '' : `: ${textOf(error)}`}`);
    return { text: plainText, losses: [{ path: [], value, text: CYCLE_IN_COLLECTION }], isUnusual: true };
  }
}

function writeUnusual(root: unknown, formOf = jsonFormOf): WrittenJson {
  const losses: Loss[] = [];
  const paths = new Map<unknown, FieldPath>();
  // Node 20 lacks `JSON.rawJSON`, so a number's literal is written as a marked string, which then loses its quotes.
  const marker = randomUUID();

  function replace(this: Fields, key: string, value: unknown): unknown {
    const parentPath = paths.get(this);
    const path = parentPath === undefined ? [] : [...parentPath, Array.isArray(this) ? Number(key) : key];
    // `value` is what `toJSON` has returned, which is null for an invalid Date.
    const given = value === null && types.isDate(this[key]) ? this[key] : value;
    const isMethod = typeof value === 'function' && !isPlainObject(this) && !Array.isArray(this);
    const loss = isMethod ? undefined : lossOf(given);
    const text = loss ?? possibleLossOf(given);
    if (text !== undefined) losses.push({ path, value: given, text, isUncertain: loss === undefined });
    const form = formOf(value);
    if (isObject(form)) paths.set(form, path);
    const literal = exactLiteralOf(form);
    return literal === undefined ? form : marker + literal;
  }

  const marked = JSON.stringify(root, replace) as string | undefined;
  if (marked === undefined) throw new TypeError('its toJSON returns nothing');
  return { text: marked.replaceAll(new RegExp(`"${marker}([^"]*)"`, 'g'), '$1'), losses, isUnusual: true };
}

/** Returns the literal for a number that `JSON.stringify` would refuse, or write so that another number is read. */
function exactLiteralOf(value: unknown): string | undefined {
  if (typeof value === 'bigint') return String(value);
  if (Object.is(value, -0)) return '-0';
  if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return undefined;
  // Without an exponent, the digits of a rounded number would pass for an exact integer.
  return bigintOf(String(value)) === undefined ? undefined : value.toExponential();
}
