import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { UsageError } from './usage-error.js';

/** The size limit for a job file, crontab or other text input. */
export const MAX_TEXT_BYTES = 64 * 1024 * 1024;

/**
 * Decodes UTF-8, or UTF-16 with a byte-order mark. Strips the mark and normalizes line endings to \n. `name` labels the
 * input in errors. Any other encoding throws UsageError `notText` with the line number. Guessing the encoding would be
 * unsafe, because a misread job file could run the wrong command.
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  const [first, second, third] = bytes;
  const isLittle = first === 0xff && second === 0xfe;
  if (isLittle || (first === 0xfe && second === 0xff)) return withLines(decodeUtf16(bytes, isLittle, name), name);
  const text = first === 0xef && second === 0xbb && third === 0xbf ? bytes.subarray(3) : bytes;
  if (!isUtf8(text)) throw notText(name, lineOfFault(text), 'is not UTF-8: save it as UTF-8');
  return withLines(Buffer.from(text.buffer, text.byteOffset, text.byteLength).toString('utf8'), name);
}

function decodeUtf16(bytes: Uint8Array, isLittle: boolean, name: string): string {
  try {
    return new TextDecoder(isLittle ? 'utf-16le' : 'utf-16be', { fatal: true }).decode(bytes);
  } catch {
    throw notText(name, 1, 'begins as UTF-16 and is not: save it as UTF-8');
  }
}

function withLines(text: string, name: string): string {
  const at = text.indexOf('\0');
  if (at !== -1)
    throw notText(
      name,
      text.slice(0, at).split('\n').length,
      "contains a NUL byte, so it isn't a text file: save it as UTF-8",
    );
  return text.includes('\r') ? text.replaceAll(/\r\n?/g, '\n') : text;
}

const LINE_FEED = 10;

/** Returns the number, starting at 1, of the first line that isn't valid UTF-8. */
function lineOfFault(bytes: Uint8Array): number {
  for (let start = 0, line = 1; ; line += 1) {
    const end = bytes.indexOf(LINE_FEED, start);
    if (end === -1 || !isUtf8(bytes.subarray(start, end))) return line;
    start = end + 1;
  }
}

function notText(name: string, line: number, what: string): UsageError {
  return new UsageError({ code: 'notText', option: name, line }, `${name}:${line} ${what}`);
}

/**
 * Reads a file, or a pipe such as /dev/stdin. @throws RangeError if it has more than `maxBytes`, or the system's error
 * if reading fails
 */
export function readBytes(path: string, maxBytes: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const parts: Buffer[] = [];
    for (let size = 0; ;) {
      const part = Buffer.allocUnsafe(CHUNK_BYTES);
      const count = readSync(file, part);
      if (count === 0) return Buffer.concat(parts, size);
      parts.push(part.subarray(0, count));
      size += count;
      if (size > maxBytes) throw new RangeError(`more than ${maxBytes} bytes`);
    }
  } finally {
    closeSync(file);
  }
}

const CHUNK_BYTES = 1024 * 1024;
