import { lstat, readdir, rename, rm, rmdir, stat, unlink } from 'node:fs/promises';
import { join } from 'node:path';

/** Returns the total size of the files in a directory and its subdirectories. Unreadable entries count as empty. */
export async function bytesIn(directory: string): Promise<number> {
  let bytes = 0;
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) bytes += await bytesIn(path);
    else bytes += (await stat(path).catch(() => undefined))?.size ?? 0;
  }
  return bytes;
}

/**
 * Deletes an attempt's directory. It is renamed first, so that nobody reads half-deleted output and takes it for
 * complete. If the process crashes after the rename, a later pruning run deletes the renamed directory. If the rename
 * fails because the disk is full, the directory is deleted under its original name.
 */
export async function removeAtOnce(directory: string): Promise<void> {
  const aside = `${directory}.removed`;
  await rename(directory, aside).catch(() => rm(directory, { recursive: true, force: true }));
  const isRemoved = await removeShallow(aside).catch(() => false);
  if (!isRemoved) await rm(aside, { recursive: true, force: true });
}

/**
 * Deletes a directory that holds only files and empty directories, as most attempts leave it. That takes fewer system
 * calls than a recursive `rm`. Rejects for any other directory, after deleting some of its files. Returns false for a
 * symlink, which must not be followed.
 */
async function removeShallow(directory: string): Promise<boolean> {
  if (!(await lstat(directory)).isDirectory()) return false;
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    await (entry.isDirectory() ? rmdir(path) : unlink(path));
  }
  await rmdir(directory);
  return true;
}
