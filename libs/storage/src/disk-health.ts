import { statfs } from 'node:fs/promises';

const MEBIBYTE = 2 ** 20;

export interface DiskHealthOptions {
  /**
   * Free bytes below which the disk is `low`. LMDB reports a full disk only by failing a commit, which is fatal, so
   * this must cover all writes between two checks, plus room for deleting. Default: 512 MiB or 10 % of the disk,
   * whichever is less.
   */
  readonly lowBytes?: number;
  /**
   * Free bytes below which the disk is `full`; at most `lowBytes`. Default: 64 MiB or 3 % of the disk, whichever is
   * less.
   */
  readonly fullBytes?: number;
}

/**
 * At `low`, a node avoids leading and writes only what it must. At `full`, it writes nothing, because a failed commit
 * would kill it. The space below the `full` watermark is kept for restarting and for deleting.
 */
export type DiskLevel = 'ok' | 'low' | 'full';

export interface DiskHealth {
  /** Bytes available to an unprivileged process. */
  readonly freeBytes: number;
  readonly totalBytes: number;
  readonly level: DiskLevel;
  /** True if `level` is `ok`. */
  readonly happy: boolean;
}

export interface Watermarks {
  readonly lowBytes: number;
  readonly fullBytes: number;
}

/** Returns the `low` and `full` watermarks for a disk of this size. */
export function watermarksOf(totalBytes: number, options: DiskHealthOptions = {}): Watermarks {
  const lowBytes = options.lowBytes ?? Math.min(512 * MEBIBYTE, totalBytes / 10);
  return { lowBytes, fullBytes: Math.min(lowBytes, options.fullBytes ?? Math.min(64 * MEBIBYTE, totalBytes * 0.03)) };
}

export function levelOf(freeBytes: number, { lowBytes, fullBytes }: Watermarks): DiskLevel {
  if (freeBytes < fullBytes) return 'full';
  return freeBytes < lowBytes ? 'low' : 'ok';
}

/** Checks the free space of the file system that holds `directory`. */
export async function diskHealth(directory: string, options: DiskHealthOptions = {}): Promise<DiskHealth> {
  const { bavail, blocks, bsize } = await statfs(directory);
  const freeBytes = bavail * bsize;
  const totalBytes = blocks * bsize;
  const level = levelOf(freeBytes, watermarksOf(totalBytes, options));
  return { freeBytes, totalBytes, level, happy: level === 'ok' };
}
