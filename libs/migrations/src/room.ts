import { statSync } from 'node:fs';
import { dirname } from 'node:path';
import { diskHealth } from '@synod/storage';
import { watermarksOf } from '@synod/storage/internals';
import { notEnoughRoom } from './migration-error.js';
import type { Migration } from './migration.js';

/**
 * A converted copy takes at most this multiple of the old file's size. The worst case is a log of tiny entries, whose
 * segments are about 1.6 times as large as its LMDB file.
 */
const MAX_GROWTH = 2;
/** Even the copy of a tiny file needs room for preallocated segments or for LMDB's own pages. */
const MIN_COPY_BYTES = 2 ** 20;
/** An error asks for this much more, because the next try creates lock files before it measures the disk again. */
const LOCK_FILE_BYTES = 64 * 1024;

/** Whether one of the old files is on a disk that counts as `full`. */
export async function isAnyDiskFull(migrations: readonly Migration[]): Promise<boolean> {
  const disks = await Promise.all(migrations.map(({ file }) => diskHealth(file)));
  return disks.some(({ level }) => level === 'full');
}

/** Throws `notEnoughRoom` unless each disk can hold all of its copies at once, without becoming `full`. */
export async function requireRoomFor(migrations: readonly Migration[]): Promise<void> {
  const disks = new Map<number, { readonly directory: string; readonly copyBytes: number }>();
  for (const { file } of migrations) {
    const { dev, size } = statSync(file);
    const { directory, copyBytes } = disks.get(dev) ?? { directory: dirname(file), copyBytes: 0 };
    disks.set(dev, { directory, copyBytes: copyBytes + Math.max(MIN_COPY_BYTES, size * MAX_GROWTH) });
  }
  for (const { directory, copyBytes } of disks.values()) {
    const { freeBytes, totalBytes } = await diskHealth(directory);
    const neededBytes = Math.ceil(copyBytes + watermarksOf(totalBytes).fullBytes);
    // Some network file systems report no sizes at all.
    if (totalBytes > 0 && freeBytes < neededBytes) {
      throw notEnoughRoom(directory, neededBytes + LOCK_FILE_BYTES, freeBytes);
    }
  }
}
