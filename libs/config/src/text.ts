import { closeSync, openSync, readSync } from 'node:fs';
import { encodingOf } from '@synod/base';
import { UsageError } from './usage-error.js';

/** The size limit for a job file, crontab or other text input. */
export const MAX_TEXT_BYTES = 64 * 1024 * 1024;

/** What a decoder that isn't fatal puts in the place of invalid bytes. */
const REPLACEMENT_CHARACTER = '\uFFFD';

/**
 * Decodes UTF-8, or UTF-16 with a byte-order mark. Strips the mark and normalizes line endings to \n. `name` labels the
 * input in errors. Any other encoding throws UsageError `notText` with the line number. Guessing the encoding would be
 * unsafe, because a misread job file could run the wrong command.
 */
export function decodeText(bytes: Uint8Array, name: string): string {
  const text = decode(bytes, name);
  if (text.includes('\0')) {
    throw notText(name, lineOf('\0', text), "contains a NUL byte, so it isn't a text file: save it as UTF-8");
  }
  return text.replaceAll(/\r\n?/g, '\n');
}

function decode(bytes: Uint8Array, name: string): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const line = lineOf(REPLACEMENT_CHARACTER, new TextDecoder(encoding).decode(bytes));
    const problem = encoding === 'utf-8' ? 'is not UTF-8' : 'begins as UTF-16 and is not';
    throw notText(name, line, `${problem}: save it as UTF-8`);
  }
}

/** Returns the number, starting at 1, of the first line that contains `character`. */
function lineOf(character: string, text: string): number {
  return text.slice(0, text.indexOf(character)).split('\n').length;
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
