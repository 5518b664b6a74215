// A process can go on writing to an open file that has been deleted or moved, and every write succeeds. Only a
// comparison of the open file with its path shows that the next start won't find those writes.
import type { BigIntStats } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';

/** An open file that the next start would not find whole at its path. */
export interface FileLoss {
  readonly path: string;
  readonly how: 'removed or moved' | 'replaced' | 'truncated' | 'overwritten';
}

const GONE_CODES = new Set(['ENOENT', 'ENOTDIR', 'ESTALE']);
/** The last status of each open file. While the path leads to that inode, a check needs only one system call. */
const openedFiles = new WeakMap<FileHandle, BigIntStats>();

/**
 * Returns undefined if `path` still leads to the open file, and that file has at least `leastBytes`. Rejects if the
 * file system can't tell.
 */
export async function findFileLoss(path: string, handle: FileHandle, leastBytes = 0): Promise<FileLoss | undefined> {
  try {
    const named = await stat(path, { bigint: true });
    const isNamed = (opened: BigIntStats | undefined) => opened?.dev === named.dev && opened.ino === named.ino;
    if (!isNamed(openedFiles.get(handle))) openedFiles.set(handle, await handle.stat({ bigint: true }));
    if (!isNamed(openedFiles.get(handle))) return { path, how: 'replaced' };
    return named.size < leastBytes ? { path, how: 'truncated' } : undefined;
  } catch (error) {
    if (!GONE_CODES.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return { path, how: 'removed or moved' };
  }
}
