import { parseJson } from '../values/read-json.js';

/**
 * Parses an attempt's `result` as JSON, which is how a worker encodes return values other than strings and bytes.
 * Returns undefined if the result is empty or is not JSON. The type `Value` is not checked at run time.
 */
export function readJsonResult<Value = unknown>(result: Uint8Array): Value | undefined {
  try {
    return parseJson(Buffer.from(result).toString('utf8'), { name: 'result', owner: 'an attempt' }) as Value;
  } catch {
    return undefined;
  }
}
