import { isUtf8 } from 'node:buffer';
import { encodingOf, savedSecret } from '@synod/base';
import { UsageError } from '@synod/config';
import { SECRET_VALUE_MAX_BYTES } from '@synod/wire';
import { readAll } from './io.js';
import type { CliIo } from './io.js';

/** Room for the byte-order mark and the line breaks that are not part of the value. */
const MAX_DROPPED_BYTES = 64;

/**
 * Reads a secret's value from standard input, without echo on a terminal.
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
  const bytes = await readAll(stdin, SECRET_VALUE_MAX_BYTES + MAX_DROPPED_BYTES).catch((error: unknown) => {
    throw error instanceof RangeError ? tooLarge() : error;
  });
  if (encodingOf(bytes) !== 'utf-8') throw invalid('is saved as UTF-16: save it as UTF-8');
  if (bytes.includes(0) || !isUtf8(bytes)) throw invalid('is not UTF-8 text: encode it in base64');
  return savedSecret(bytes.toString());
}

function tooLarge(): UsageError {
  return invalid(`is larger than ${SECRET_VALUE_MAX_BYTES / 1024} KiB`);
}

function invalid(problem: string): UsageError {
  return new UsageError({ code: 'invalidValue', option: 'value' }, `the secret's value ${problem}`);
}
