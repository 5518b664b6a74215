import { nearestName, suggestionText } from './nearest-name.js';
import { decodeText, readBytes } from './text.js';
import { UsageError } from './usage-error.js';
import { Literal, readYaml } from './yaml-text.js';

/** A value from the configuration file, with its location, such as `synod.yaml:3`. */
export interface FileValue {
  /** A string, a {@link Literal}, or a list or mapping of strings. */
  readonly value: unknown;
  readonly place: string;
}

/** The size limit for a configuration file. */
const MAX_FILE_BYTES = 1_048_576;

/**
 * Reads a YAML configuration file, which must be a mapping with keys from `knownKeys`. Throws a {@link UsageError} with
 * the code `configUnreadable`, `notText`, `configInvalid` or `unknownKey`. A `configInvalid` error names the line, and
 * an `unknownKey` error suggests the most similar known key.
 */
export function readConfigFile(path: string, knownKeys: readonly string[]): ReadonlyMap<string, FileValue> {
  return parseConfig(path, decodeText(readFile(path), path), knownKeys);
}

function readFile(path: string): Uint8Array {
  try {
    return readBytes(path, MAX_FILE_BYTES);
  } catch (error) {
    const reason = error instanceof Error && 'code' in error ? String(error.code) : 'unknown reason';
    const text =
      error instanceof RangeError
        ? `configuration file ${path} is larger than ${MAX_FILE_BYTES} bytes`
        : `configuration file ${path} cannot be read (${reason}); give --config a file that is there and readable`;
    throw new UsageError({ code: 'configUnreadable', option: path }, text, { cause: error });
  }
}

function parseConfig(path: string, text: string, knownKeys: readonly string[]): ReadonlyMap<string, FileValue> {
  const refuse = (line: number, why: string): UsageError =>
    new UsageError({ code: 'configInvalid', option: path }, `${path}:${line}: ${why}`);
  const [document, second] = readYaml(text, path);
  if (second !== undefined) throw refuse(second.lineAt([]), 'a second document begins here: keep one');
  const values = new Map<string, FileValue>();
  if (document === undefined || document.value === null) return values;
  const { value: root, lineAt } = document;
  if (typeof root !== 'object' || Array.isArray(root) || root instanceof Literal)
    throw refuse(lineAt([]), 'must be a mapping of options to values, such as listen: …');

  for (const [key, value] of Object.entries(root)) {
    const place = `${path}:${lineAt([key])}`;
    if (!knownKeys.includes(key)) throw unknownKey(place, key, knownKeys);
    if (value !== null) values.set(key, { value: value instanceof Literal ? value : withTexts(value), place });
  }
  return values;
}

/** Converts the items of lists and mappings to strings, even if they look like numbers or booleans. */
function withTexts(value: unknown): unknown {
  if (value instanceof Literal) return value.text;
  if (Array.isArray(value)) return value.map(withTexts);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withTexts(part)]));
}

function unknownKey(place: string, key: string, knownKeys: readonly string[]): UsageError {
  const suggestion = nearestName(key, knownKeys) ?? nearestName(key.replaceAll('_', '-'), knownKeys);
  const facts = { code: 'unknownKey' as const, option: key, ...(suggestion === undefined ? {} : { suggestion }) };
  return new UsageError(facts, `${place}: unknown key ${JSON.stringify(key)}${suggestionText(suggestion)}`);
}
