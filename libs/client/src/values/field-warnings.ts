import { warnOnce } from '../warnings.js';

/** The keys and array indexes that lead to a field inside a value. */
export type FieldPath = readonly (string | number)[];

/** Names a value in a warning, as in "`payload` of `the handler mail`". */
export interface Place {
  readonly name: string;
  readonly owner: string;
  /** If true, messages name no field of the value, because keys can be data. */
  readonly isSecret?: boolean;
}

export interface Problem {
  /** The warning's code, by which a program can filter it. */
  readonly code: string;
  /** What happens to the field, and the remedy. The text follows the field's name, and never quotes its value. */
  readonly text: string;
}

/** Keys can be data, such as user names. Without this limit, every job could cause another warning. */
const MAX_FIELDS_PER_PROBLEM = 10;
const MAX_REMEMBERED_PROBLEMS = 1_000;
const MAX_PATH_CHARACTERS = 200;

/** The fields that were reported, for each problem of each place. */
const reportedFields = new Map<string, Set<string>>();

/** Warns once of a problem with a field. All items of an array count as the same field. */
export function warnOfField({ name, owner, isSecret }: Place, fieldPath: FieldPath, { code, text }: Problem): void {
  const path = isSecret ? [] : fieldPath;
  const problem = `${name} ${owner} ${text}`;
  const fields = reportedFields.get(problem) ?? new Set();
  const field = path.filter((key) => typeof key === 'string').join('.');
  if (fields.has(field) || fields.size >= MAX_FIELDS_PER_PROBLEM) return;
  if (reportedFields.size >= MAX_REMEMBERED_PROBLEMS) reportedFields.clear();
  reportedFields.set(problem, fields.add(field));
  warnOnce(code, `${problem} ${field}`, `${fieldName(name, path)} of ${owner} ${text}`);
}

/** Formats a field as in `payload.lines[2].price`. */
export function fieldName(name: string, path: FieldPath): string {
  const keys = path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${key}`));
  return name + keys.join('').slice(0, MAX_PATH_CHARACTERS);
}

export function placeInHandler(name: string, handler: string, isSecret = false): Place {
  return { name, owner: `the handler ${handler}`, isSecret };
}

/** Creates the problem of a value that doesn't arrive as it was sent. */
export function valueChanged(text: string): Problem {
  return { code: 'SYNOD_VALUE_CHANGED', text };
}
