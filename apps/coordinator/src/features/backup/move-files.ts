// Moves and removes the entries of a data directory. A folder such as `log/` may be a mount point, or a link to another
// volume. Such a folder stays in its place, and only its contents are moved.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { copyFile, lstat, mkdir, open, rename, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { flushDirectory, renameDurably } from '@synod/storage';

/** A file system creates this folder at its root, and only root may read it. */
const LOST_AND_FOUND = 'lost+found';
/** The errors with which removing or renaming a mount point or a linked folder fails. */
const FIXED_FOLDER_CODES: ReadonlySet<unknown> = new Set(['EBUSY', 'EXDEV', 'ENOTDIR', 'ENOTEMPTY']);

/** Whether there is a file at `path`, or a folder that is not empty. */
export function holdsData(path: string): boolean {
  return isFolder(path) ? contentsOf(path).length > 0 : existsSync(path);
}

/** Removes a file or a folder. A mount point or a linked folder is left empty. */
export async function removeData(path: string): Promise<void> {
  if (!isFolder(path)) return rm(path, { force: true });
  for (const name of contentsOf(path)) await rm(join(path, name), { recursive: true });
  await flushDirectory(path);
  await rmdir(path).catch(ignoreFixedFolder);
}

/** Moves a file or folder out of the data directory. After a crash, `aside` is either complete or absent. */
export async function moveAside(path: string, aside: string): Promise<void> {
  const isLinkedFolder = isFolder(path) && (await lstat(path)).isSymbolicLink();
  if (!isLinkedFolder) await rename(path, aside).catch(ignoreFixedFolder);
  if (existsSync(aside)) return;
  await copyDurably(path, `${aside}.incomplete`);
  await renameDurably(`${aside}.incomplete`, aside);
  await removeData(path);
}

/** Undoes `moveAside`, and replaces what is at `path`. After a crash, repeat the call if `aside` still exists. */
export async function moveBack(aside: string, path: string): Promise<void> {
  await removeData(path);
  if (!existsSync(path)) return rename(aside, path);
  await copyDurably(aside, path);
  await renameDurably(aside, `${aside}.incomplete`);
  await rm(`${aside}.incomplete`, { recursive: true });
}

async function copyDurably(from: string, to: string): Promise<void> {
  if (isFolder(from)) {
    await mkdir(to, { recursive: true });
    for (const name of contentsOf(from)) await copyDurably(join(from, name), join(to, name));
    return flushDirectory(to);
  }
  await copyFile(from, to);
  const copy = await open(to);
  await copy.sync().finally(() => copy.close());
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

function contentsOf(folder: string): string[] {
  return readdirSync(folder).filter((name) => name !== LOST_AND_FOUND);
}

function ignoreFixedFolder(error: unknown): void {
  if (!FIXED_FOLDER_CODES.has((error as NodeJS.ErrnoException).code)) throw error;
}
