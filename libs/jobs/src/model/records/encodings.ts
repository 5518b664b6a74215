// Conversions between text and bytes. The core has no types of the platform, so this file declares the few pure
// functions that it uses. Node.js 20 has no `Uint8Array.fromBase64`, which leaves `Buffer` for native base64.

declare const TextEncoder: new () => { encode(text: string): Uint8Array };
declare const TextDecoder: new (
  encoding?: 'utf-8',
  options?: { fatal: boolean; ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };
declare const Buffer: {
  from(text: string, encoding: 'base64'): Bytes;
  from(memory: ArrayBufferLike, offset: number, length: number): Bytes;
};

interface Bytes extends Uint8Array {
  toString(encoding?: 'base64'): string;
  write(text: string, encoding: 'base64'): number;
}

/** A part of a buffer. It is much cheaper to create than a `subarray`. */
export interface ByteRange {
  readonly buffer: Uint8Array;
  readonly start: number;
  readonly end: number;
}

export const utf8Encoder = new TextEncoder();
export const utf8Decoder = new TextDecoder();
const exactUtf8Decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Whether decoding the text and encoding it again gives the same text. */
export function isCanonicalBase64(text: string): boolean {
  return Buffer.from(text, 'base64').toString('base64') === text;
}

/** The number of bytes that canonical base64 text stands for. */
export function decodedLength(text: string): number {
  return (text.length / 4) * 3 - Number(text.endsWith('=')) - Number(text.endsWith('=='));
}

/** Decodes canonical base64 text into `target`, starting at `offset`. */
export function decodeBase64Into(text: string, target: Uint8Array, offset: number): void {
  Buffer.from(target.buffer, target.byteOffset + offset, decodedLength(text)).write(text, 'base64');
}

export function encodeBase64({ buffer, start, end }: ByteRange): string {
  return Buffer.from(buffer.buffer, buffer.byteOffset + start, end - start).toString('base64');
}

/** Decodes base64 as UTF-8, and keeps a byte order mark. Returns undefined if the bytes are not valid UTF-8. */
export function utf8FromBase64(text: string): string | undefined {
  try {
    return exactUtf8Decoder.decode(Buffer.from(text, 'base64'));
  } catch {
    return undefined;
  }
}
