import { types } from 'node:util';
import { placeInHandler, valueChanged, warnOfField, type Problem } from '../../values/field-warnings.js';
import { isObject } from '../../values/plain.js';
import { unlessThrown } from '../../values/text-of.js';
import { outputText } from '../../values/write-json.js';

/** Matches the start of every JSON text, and spares most other strings the attempt to parse them. */
const JSON_START = /^\s*(?:[[{"\d-]|true|false|null)/;

const READ_AS_NOTHING = valueChanged(
  'is null or an empty string, which callers read as undefined: return nothing, or use defineHandler',
);
const READ_AS_SCALAR = valueChanged(
  'is a string that callers read as a number, a boolean, null or another string: use defineHandler',
);
const READ_AS_OBJECT: Problem = {
  code: 'SYNOD_VALUE_CONVERTED',
  text: 'is a string that callers parse as JSON: return the value itself, or use defineHandler to send text',
};
const NOT_UNICODE = valueChanged('is not valid Unicode, and arrives changed: encode binary data as base64');
const NOT_DATA = valueChanged('is a function or a symbol, which is not stored: return data instead');

/**
 * Encodes what a handler has returned: bytes and strings unchanged, and other values as JSON. Returns undefined if there
 * is no result. Warns if the caller will get another value.
 * @throws SynodClientError `invalidArgument` if JSON can't hold the value
 */
export function resultBytes(result: unknown, handlerName: string): Uint8Array | undefined {
  if (result === undefined) return undefined;
  // The report is sent later, and the handler may reuse its buffer for the next job.
  if (types.isUint8Array(result)) return Buffer.from(result);
  const place = placeInHandler('result', handlerName);
  if (result === null || result === '') warnOfField(place, [], READ_AS_NOTHING);
  if (result === null) return undefined;
  if (typeof result === 'function' || typeof result === 'symbol') {
    warnOfField(place, [], NOT_DATA);
    return undefined;
  }
  if (typeof result !== 'string') return Buffer.from(outputText(result, place));
  const parsed = JSON_START.test(result) ? unlessThrown((): unknown => JSON.parse(result)) : undefined;
  if (parsed !== undefined) warnOfField(place, [], isObject(parsed) ? READ_AS_OBJECT : READ_AS_SCALAR);
  if (!result.isWellFormed()) warnOfField(place, [], NOT_UNICODE);
  return Buffer.from(result);
}
