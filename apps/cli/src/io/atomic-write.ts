import { randomBytes } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import { CliError } from '../errors/failure.js';

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

/** Nobody finds half a file under its name, not even after a power cut. Only its owner reads it. Gives its size. `what` it is, for errors. */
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
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined || !/^E[A-Z]+$/.test(code)) throw error;
    throw new CliError('fileUnreadable', `${what} can't be written: ${message}`);
  }
}
