// Conversions between text and bytes. The state machine can't use Node.js's `Buffer`, and Node.js 20 has no
// `Uint8Array.fromBase64`.

declare const TextEncoder: new () => {
  encode(text: string): Uint8Array;
  encodeInto(text: string, target: Uint8Array): void;
};
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };
declare const atob: (base64: string) => string;
declare const btoa: (bytes: string) => string;

/** A part of a buffer. It is much cheaper to create than a `subarray`. */
export interface ByteRange {
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
}

export const utf8Encoder = new TextEncoder();
export const utf8Decoder = new TextDecoder();

const DIGIT_CODES = utf8Encoder.encode('ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/');
const DIGIT_VALUES = new Uint8Array(128);
for (const [value, code] of DIGIT_CODES.entries()) DIGIT_VALUES[code] = value;
const PADDING_CODE = '='.charCodeAt(0);
/** Saves an allocation when a short text is converted. */
const SCRATCH = new Uint8Array(16_384);

/** Whether decoding the text and encoding it again gives the same text. */
export function isCanonicalBase64(text: string): boolean {
  try {
    return btoa(atob(text)) === text;
  } catch {
    return false;
  }
}

/** The number of bytes that canonical base64 text stands for. */
export function decodedLength(text: string): number {
  return (text.length / 4) * 3 - Number(text.endsWith('=')) - Number(text.endsWith('=='));
}

/** Decodes canonical base64 text into `target`, starting at `offset`. */
export function decodeBase64Into(text: string, target: Uint8Array, offset: number): void {
  const digits = bufferFor(text.length);
  utf8Encoder.encodeInto(text, digits);
  const end = offset + decodedLength(text);
  for (let from = 0, to = offset; to < end; from += 4, to += 3) {
    const bits =
      (valueAt(digits, from) << 18) |
      (valueAt(digits, from + 1) << 12) |
      (valueAt(digits, from + 2) << 6) |
      valueAt(digits, from + 3);
    target[to] = bits >> 16;
    if (to + 1 < end) target[to + 1] = bits >> 8;
    if (to + 2 < end) target[to + 2] = bits;
  }
}

export function encodeBase64({ buffer, start, end }: ByteRange): string {
  const bytes = buffer.subarray(start, end);
  const length = Math.ceil(bytes.length / 3) * 4;
  const digits = bufferFor(length);
  for (let from = 0, to = 0; to < length; from += 3, to += 4) {
    const bits = (byteAt(bytes, from) << 16) | (byteAt(bytes, from + 1) << 8) | byteAt(bytes, from + 2);
    digits[to] = codeOf(bits >> 18);
    digits[to + 1] = codeOf(bits >> 12);
    digits[to + 2] = from + 1 < bytes.length ? codeOf(bits >> 6) : PADDING_CODE;
    digits[to + 3] = from + 2 < bytes.length ? codeOf(bits) : PADDING_CODE;
  }
  return utf8Decoder.decode(digits.subarray(0, length));
}

function bufferFor(length: number): Uint8Array {
  return length <= SCRATCH.length ? SCRATCH : new Uint8Array(length);
}

function valueAt(digits: Uint8Array, at: number): number {
  return DIGIT_VALUES[digits[at] as number] as number;
}

function byteAt(bytes: Uint8Array, at: number): number {
  return at < bytes.length ? (bytes[at] as number) : 0;
}

function codeOf(bits: number): number {
  return DIGIT_CODES[bits & 63] as number;
}
