import { randomBytes } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import { CliError } from '../errors/failure.js';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Writes a file that only its owner can read, and returns its size. The data is flushed to a temporary file and then
 * renamed, so even a power cut leaves no partial file under `path`. `what` names the file in error messages.
 */
export async function writeAtomically(
  path: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  what: string,
  owner?: Owner,
): Promise<number> {
  const unfinished = `${path}.${randomBytes(4).toString('hex')}.part`;
  let bytes = 0;
  try {
    const handle = await open(unfinished, 'wx', 0o600);
    try {
      if (owner !== undefined) await handle.chown(owner.uid, owner.gid);
      for await (const chunk of chunks) {
        await handle.appendFile(chunk);
        bytes += chunk.length;
      }
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(unfinished, path);
    return bytes;
  } catch (error) {
    await rm(unfinished, { force: true });
    throw writeFailure(error, what);
  }
}

/** Converts an error of the file system to a message for the user. Any other error is returned as it is. */
export function writeFailure(error: unknown, what: string): unknown {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === undefined || !/^E[A-Z]+$/.test(code)) return error;
  return new CliError('fileUnreadable', `${what} can't be written: ${message}`);
}
