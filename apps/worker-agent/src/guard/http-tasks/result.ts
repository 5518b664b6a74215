import { isUtf8 } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';
import { RESULT_MAX_BYTES } from '@synod/wire/limits';
import type { Answer } from '../../shared/http/exchange.js';

const KEPT_HEADERS: readonly string[] = [
  'content-encoding',
  'content-length',
  'content-type',
  'date',
  'etag',
  'last-modified',
  'location',
  'retry-after',
  'x-request-id',
];
const MAX_HEADER_CHARACTERS = 1_024;

/** Encodes a response as the attempt's result: JSON of at most {@link RESULT_MAX_BYTES}, truncating the body to fit. */
export function encodeResult({ status, headers, body, truncated }: Answer, url: string): Buffer {
  const kept = KEPT_HEADERS.flatMap((name) => {
    const value = headers[name];
    return value === undefined ? [] : [[name, readable(value).slice(0, MAX_HEADER_CHARACTERS)] as const];
  });
  const head = { status, url: url.slice(0, 8_192), headers: Object.fromEntries(kept) };
  const isText = isUtf8(body);
  for (let length = body.length; ; length = Math.floor(length * 0.9)) {
    const part = body.subarray(0, length);
    // The decoder holds back a final character that the truncation cut in half.
    const content = isText ? { body: new StringDecoder('utf8').write(part) } : { bodyBase64: part.toString('base64') };
    const encoded = Buffer.from(JSON.stringify({ ...head, ...content, truncated: truncated || length < body.length }));
    if (encoded.length <= RESULT_MAX_BYTES) return encoded;
  }
}

/** Re-decodes a header value as UTF-8 if it is valid UTF-8. Node decodes headers as Latin-1. */
function readable(value: string): string {
  const bytes = Buffer.from(value, 'latin1');
  return isUtf8(bytes) ? bytes.toString('utf8') : value;
}
