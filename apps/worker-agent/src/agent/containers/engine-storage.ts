import { statfsSync } from 'node:fs';

const ENOUGH_BYTES = 2 ** 30;
const ENOUGH_FILES = 10_000;
/** On a small file system, this share of its bytes and inodes is enough. */
const ENOUGH_SHARE = 0.1;

export function isOutOfSpace(problem: string): boolean {
  return /no space left|disk quota/i.test(problem);
}

/**
 * Whether the engine's disk has room for an ordinary image. A failed pull frees what it wrote, so a disk that was too
 * full is rarely full to the last byte. Returns true if this host can't see that disk.
 */
export function hasRoom(storageDirectory: string | undefined): boolean {
  if (storageDirectory === undefined) return true;
  try {
    const { bavail, blocks, bsize, ffree, files } = statfsSync(storageDirectory);
    const hasBytes = bavail * bsize >= Math.min(ENOUGH_BYTES, blocks * bsize * ENOUGH_SHARE);
    return hasBytes && ffree >= Math.min(ENOUGH_FILES, files * ENOUGH_SHARE);
  } catch {
    return true;
  }
}
