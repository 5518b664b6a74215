import { isUtf8 } from 'node:buffer';
import { UsageError } from '@synod/config';
import { SECRET_VALUE_MAX_BYTES } from '@synod/wire';
import { readAll } from './io.js';
import type { CliIo } from './io.js';

const FINAL_LINE_BREAK = /\r?\n$/;

/**
 * Reads a secret's value from standard input, without echo on a terminal. A single line loses its line break, as `echo`
 * adds one. Several lines stay as they are, because `ssh` refuses a key without its final line break.
 * @throws UsageError, which never quotes the value
 */
export async function readSecretValue({ stdin, askHidden }: CliIo, name: string): Promise<string> {
  const value = askHidden === undefined ? await readPiped(stdin) : await askHidden(`Value of ${name}: `);
  if (askHidden !== undefined && value.includes('\n')) {
    throw invalid(`has several lines, which a terminal may change. Use a file: synod secret set ${name} < FILE`);
  }
  if (value.trim() === '') throw invalid('is empty. Pass it on standard input, or use --keep-value to set only queues');
  if (Buffer.byteLength(value) > SECRET_VALUE_MAX_BYTES) throw tooLarge();
  return value;
}

async function readPiped(stdin: CliIo['stdin']): Promise<string> {
  const bytes = await readAll(stdin, SECRET_VALUE_MAX_BYTES + '\r\n'.length).catch((error: unknown) => {
    throw error instanceof RangeError ? tooLarge() : error;
  });
  if (bytes.includes(0) || !isUtf8(bytes)) throw invalid('is not UTF-8 text: encode it in base64');
  const text = bytes.toString();
  const line = text.replace(FINAL_LINE_BREAK, '');
  return line.includes('\n') ? text : line;
}

function tooLarge(): UsageError {
  return invalid(`is larger than ${SECRET_VALUE_MAX_BYTES / 1024} KiB`);
}

function invalid(problem: string): UsageError {
  return new UsageError({ code: 'invalidValue', option: 'value' }, `the secret's value ${problem}`);
}
