import { roundedNumbersIn, warnOfRoundedNumbers } from '../values/rounded-numbers.js';

/**
 * Parses an attempt's `result` as JSON, which is how a worker encodes return values other than strings and bytes.
 * Returns undefined if the result is empty or is not JSON. The type `Value` is not checked at run time.
 */
export function readJsonResult<Value = unknown>(result: Uint8Array): Value | undefined {
  try {
    const text = Buffer.from(result).toString('utf8');
    const value = JSON.parse(text) as Value;
    warnOfRoundedNumbers({ name: 'result', owner: 'an attempt' }, roundedNumbersIn(text), 'the bytes as text');
    return value;
  } catch {
    return undefined;
  }
}
