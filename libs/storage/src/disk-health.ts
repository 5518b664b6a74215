import { statfs } from 'node:fs/promises';

const MEBIBYTE = 2 ** 20;

export interface DiskHealthOptions {
  /**
   * The number of free bytes below which the disk counts as `low`. Default: 512 MiB or 10 % of the disk, whichever is
   * less. LMDB notices a full disk only when a commit fails, and that kills the process. So this margin must cover
   * everything written between two checks of the disk, plus the space needed to delete data.
   */
  readonly lowBytes?: number;
  /**
   * Free bytes below which the disk is `full`; at most `lowBytes`. Default: 64 MiB or 3 % of the disk, whichever is
   * less.
   */
  readonly fullBytes?: number;
}

/**
 * How much free space a disk has left. At `low`, a node avoids being the leader and makes only essential writes. At
 * `full`, it writes nothing, because a failed write would kill the process. The space that still remains at `full` is
 * reserved for restarting and for deleting data.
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

/** Returns the amounts of free space below which a disk of this size counts as `low` and as `full`. */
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
