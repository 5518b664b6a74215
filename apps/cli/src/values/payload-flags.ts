import { readBytes, UsageError, type UsageCommand } from '@synod/config';
import { VALUE_MAX_BYTES } from '@synod/wire';
import { CliError, EXIT } from '../errors/failure.js';
import { readAll, type CliIo } from '../io/io.js';
import { nameOfFile } from '../io/text-file.js';

export interface PayloadFlags {
  readonly payload?: string;
  readonly payloadFile?: string;
}

export function addPayloadFlags(command: UsageCommand): void {
  command
    .option('--payload <text>', 'input for the handler')
    .option('--payload-file <file>', "read the handler's input, up to 64 MiB, from this file; - reads standard input");
}

/** Returns the payload that the flags give, if any. @throws UsageError, CliError */
export async function payloadOf(io: CliIo, { payload, payloadFile }: PayloadFlags): Promise<Buffer | undefined> {
  if (payloadFile === undefined) return payload === undefined ? undefined : Buffer.from(payload);
  const option = '--payload-file';
  if (payload !== undefined)
    throw new UsageError({ code: 'invalidCombination', option }, `${option} and --payload exclude each other`);
  try {
    return payloadFile === '-' ? await readAll(io.stdin, VALUE_MAX_BYTES) : readBytes(payloadFile, VALUE_MAX_BYTES);
  } catch (error) {
    const start = `${option}: ${nameOfFile(payloadFile)}`;
    if (error instanceof RangeError)
      throw new CliError('inputTooLarge', `${start} has more than 64 MiB: pass the location of the data`, EXIT.usage);
    const why = (error as NodeJS.ErrnoException).code ?? String(error);
    throw new CliError('fileUnreadable', `${start} can't be read (${why})`, EXIT.usage);
  }
}

/** Refuses a payload for a job that is not a handler's. */
export function refusePayload({ payload, payloadFile }: PayloadFlags): void {
  if (payload === undefined && payloadFile === undefined) return;
  const option = payload === undefined ? '--payload-file' : '--payload';
  throw new UsageError({ code: 'invalidCombination', option }, `${option} belongs to --handler`);
}
