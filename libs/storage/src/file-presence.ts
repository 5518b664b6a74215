// A process can go on writing to an open file that has been deleted or moved, and every write succeeds. Only a
// comparison of the open file with its path shows that the next start won't find those writes.
import { stat } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';

/** An open file that the next start would not find whole at its path. */
export interface FileLoss {
  readonly path: string;
  readonly how: 'removed or moved' | 'replaced' | 'truncated' | 'overwritten';
}

const GONE_CODES = new Set(['ENOENT', 'ENOTDIR', 'ESTALE']);

/**
 * Returns undefined if `path` still leads to the open file, and that file has at least `leastBytes`. Rejects if the
 * file system can't tell.
 */
export async function findFileLoss(path: string, handle: FileHandle, leastBytes = 0): Promise<FileLoss | undefined> {
  try {
    const [opened, named] = await Promise.all([handle.stat({ bigint: true }), stat(path, { bigint: true })]);
    if (opened.dev !== named.dev || opened.ino !== named.ino) return { path, how: 'replaced' };
    return opened.size < leastBytes ? { path, how: 'truncated' } : undefined;
  } catch (error) {
    if (!GONE_CODES.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
    return { path, how: 'removed or moved' };
  }
}
