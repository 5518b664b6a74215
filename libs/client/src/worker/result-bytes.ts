import { types } from 'node:util';
import { placeInHandler, valueChanged, warnOfField } from '../values/field-warnings.js';
import { isUnset } from '../values/plain.js';
import { isWellFormed } from '../values/text-of.js';
import { jsonText } from '../values/write-json.js';

const JSON_SCALAR = /^\s*(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)\s*$/;

const READ_AS_JSON = valueChanged(
  'is a string that callers read as a number, a boolean or null: return JSON.stringify(text), or use defineHandler',
);
const NOT_UNICODE = valueChanged('is not valid Unicode, and arrives changed: encode binary data as base64');
const NOT_DATA = valueChanged('is a function or a symbol, which is not stored: return data instead');

/**
 * Encodes what a handler has returned: bytes and strings unchanged, and other values as JSON. Returns undefined if there
 * is no result. Warns if the caller will get another value.
 * @throws SynodClientError `invalidArgument` if JSON can't hold the value
 */
export function resultBytes(result: unknown, handlerName: string): Uint8Array | undefined {
  if (isUnset(result)) return undefined;
  // The report is sent later, and the handler may reuse its buffer for the next job.
  if (types.isUint8Array(result)) return Buffer.from(result);
  const place = placeInHandler('result', handlerName);
  if (typeof result === 'function' || typeof result === 'symbol') {
    warnOfField(place, [], NOT_DATA);
    return undefined;
  }
  if (typeof result !== 'string') return Buffer.from(jsonText(result, place));
  if (JSON_SCALAR.test(result)) warnOfField(place, [], READ_AS_JSON);
  if (!isWellFormed(result)) warnOfField(place, [], NOT_UNICODE);
  return Buffer.from(result);
}
