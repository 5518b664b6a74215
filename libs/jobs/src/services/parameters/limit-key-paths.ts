// Reads the key that a job's `limitKeyFrom` names. A key from a parameter is set when the job's spec gets its run's
// values, and a key from an item when that item's job is created. A job never runs without the key that it asks for.
import type { JobSpec } from '../../model/records/jobs/job.js';
import { ITEM_ROOT, PARAMETERS_ROOT, parseResultPath } from '../../model/records/workflows/conditions.js';
import type { ParameterValue } from '../../model/records/workflows/parameter.js';
import { isJson, plainText, valueAt } from '../../model/records/workflows/result-values.js';

/** The longest key, as for a `limitKey` in a request. Changing it needs a new feature level. */
export const MAX_LIMIT_KEY_CHARACTERS = 256;

// eslint-disable-next-line no-control-regex -- a key must not have control characters
const CONTROL_CHARACTER = /[\u0000-\u001f\u007f]/;

/** A key, or a sentence that says why there is none. The sentence never quotes the value, which may hold other data. */
export type FoundKey = { readonly limitKey: string } | { readonly problem: string };

type KeySource = Pick<JobSpec, 'limitKeyFrom'>;
type NamedValues = readonly Pick<ParameterValue, 'name' | 'value'>[];

/** Whether each item of a step has a key of its own. */
export function takesKeyFromItem({ limitKeyFrom }: KeySource): boolean {
  return limitKeyFrom !== undefined && parseResultPath(limitKeyFrom)?.step === ITEM_ROOT;
}

/** Returns the name of the parameter from which the job takes its key, if it takes it from one. */
export function keyParameterOf({ limitKeyFrom }: KeySource): string | undefined {
  const source = limitKeyFrom === undefined ? undefined : parseResultPath(limitKeyFrom);
  return source?.step === PARAMETERS_ROOT ? source.path[0] : undefined;
}

/** Reads a job's key from the values of its parameters. Returns undefined if the job takes no key from a parameter. */
export function keyFromParameters(spec: KeySource, params: NamedValues = []): FoundKey | undefined {
  const { limitKeyFrom } = spec;
  const name = keyParameterOf(spec);
  if (limitKeyFrom === undefined || name === undefined) return undefined;
  const parameter = params.find((known) => known.name === name);
  if (parameter === undefined) return refused(limitKeyFrom, 'is missing');
  return keyAt(limitKeyFrom, JSON.stringify(parameter.value), limitKeyFrom.split('.').slice(2));
}

/** Reads the key of one item. `limitKeyFrom` is a path into the item. */
export function keyFromItem(limitKeyFrom: string, item: string): FoundKey {
  // Items are kept as text, so a list's `null` can't be told from the word.
  const json = item === 'null' ? item : JSON.stringify(item);
  return keyAt(limitKeyFrom, json, limitKeyFrom.split('.').slice(1));
}

/** Returns the spec with the key that was found, or unchanged if none was. */
export function withFoundKey(spec: JobSpec, found: FoundKey | undefined): JobSpec {
  return found !== undefined && 'limitKey' in found ? Object.assign({}, spec, { limitKey: found.limitKey }) : spec;
}

function keyAt(limitKeyFrom: string, json: string, fields: readonly string[]): FoundKey {
  const value = valueAt(json, fields);
  if (value === undefined) return refused(limitKeyFrom, 'is missing');
  if (value === 'null') return refused(limitKeyFrom, 'is null');
  const limitKey = plainText(value);
  const problem = problemOfKey(limitKey);
  return problem === undefined ? { limitKey } : refused(limitKeyFrom, problem);
}

function problemOfKey(key: string): string | undefined {
  if (key === '') return 'is empty';
  if (/^\s*[[{]/.test(key) && isJson(key)) return 'is an object or a list';
  if (key.length > MAX_LIMIT_KEY_CHARACTERS) return `has ${key.length} characters`;
  if (CONTROL_CHARACTER.test(key)) return 'has a control character';
  return key.isWellFormed() ? undefined : 'is not valid Unicode';
}

function refused(limitKeyFrom: string, problem: string): FoundKey {
  const needed = `limitKeyFrom needs a number, or one line of 1 to ${MAX_LIMIT_KEY_CHARACTERS} characters`;
  return { problem: `${limitKeyFrom} ${problem}: ${needed}` };
}
