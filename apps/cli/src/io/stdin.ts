import { CliError, EXIT } from '../errors/failure.js';
import { readAll, type CliIo } from './io.js';

/**
 * The most bytes that the CLI reads from standard input, because more would not fit into one request. The cluster has
 * its own limit, which is 256 KiB by default.
 */
const MAX_STDIN_BYTES = 4 * 1024 * 1024;

/** Reads standard input to its end. @throws CliError `inputTooLarge` */
export async function readStdin(io: CliIo): Promise<Buffer> {
  try {
    return await readAll(io.stdin, MAX_STDIN_BYTES);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new CliError(
      'inputTooLarge',
      'the standard input has more than 4 MiB; put it where the job can fetch it',
      EXIT.usage,
    );
  }
}
