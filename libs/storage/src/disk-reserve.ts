// A coordinator whose log has no room accepts nothing, not even the commands that would free space. So all other writers
// leave a reserve. They do so on every disk, because containers, subvolumes and network mounts hide which directories
// share their space with a log.
//
// The checkpoint and the history's new records may use the reserve. The log is trimmed only after both are written, so
// holding them back would fill the disk with log entries instead.
import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { formatBytes } from '@synod/base';
import { watermarksOf } from './disk-health.js';

/**
 * The free space that each kind of data leaves, as a multiple of the space at which a disk counts as `low`. The kinds
 * differ so that a disk that is filled with one kind still has room for the kinds below it.
 */
const RESERVE_FACTORS = {
  /** Copies that are deleted when space runs short: the log archive. */
  evictable: 2,
  /** Data that stays for its retention: values and backups. */
  retained: 1.5,
  /** What members need to catch up and jobs need to run: snapshots, fetched history, and an agent's files. */
  working: 0.75,
} as const;

export type DataKind = keyof typeof RESERVE_FACTORS;

/** Evictable data leaves this many inodes, or this share of all if that is less. Other kinds leave fewer, in proportion. */
const RESERVED_INODES = 10_000;
const RESERVED_INODES_SHARE = 1 / 5;

export interface DiskSpace {
  readonly freeBytes: number;
  /** 0 if the file system doesn't report its size. */
  readonly totalBytes: number;
  readonly freeInodes: number;
  /** 0 if the file system doesn't limit the number of files. */
  readonly totalInodes: number;
}

/** What a writer may still use. A number is negative if a part of the reserve is already taken. */
export interface SpareRoom {
  readonly bytes: number;
  readonly inodes: number;
}

export function toDiskSpace({ bavail, blocks, bsize, ffree, files }: StatsFs): DiskSpace {
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize, freeInodes: ffree, totalInodes: files };
}

/** Measures the file system that holds `path`. */
export async function diskSpace(path: string): Promise<DiskSpace> {
  return toDiskSpace(await statfs(path));
}

export function spareRoom({ freeBytes, totalBytes, freeInodes, totalInodes }: DiskSpace, kind: DataKind): SpareRoom {
  const factor = RESERVE_FACTORS[kind];
  const lowInodes = Math.min(RESERVED_INODES, totalInodes * RESERVED_INODES_SHARE) / RESERVE_FACTORS.evictable;
  return {
    bytes: totalBytes === 0 ? Infinity : freeBytes - factor * watermarksOf(totalBytes).lowBytes,
    inodes: totalInodes === 0 ? Infinity : freeInodes - factor * lowInodes,
  };
}

/**
 * Rejects if `bytes` more would reach into the reserve of the file system that holds `path`. The error has the code
 * `ENOSPC`, so callers handle it like a full disk. Call this before each chunk, because others write meanwhile.
 */
export async function requireRoom(path: string, bytes: number, kind: DataKind): Promise<void> {
  const space = await diskSpace(path);
  const spare = spareRoom(space, kind);
  if (spare.bytes >= bytes && spare.inodes > 0) return;
  const reserve = spare.inodes > 0 ? formatBytes(Math.round(space.freeBytes - spare.bytes)) : 'inodes';
  const message = `ENOSPC: no space left on device, whose last ${reserve} Synod keeps in reserve: free or add space`;
  throw Object.assign(new Error(message), { code: 'ENOSPC' });
}

/** Passes on chunks that are to be written at `path`, and throws like {@link requireRoom} when one doesn't fit. */
export async function* whileRoomLasts(
  path: string,
  chunks: AsyncIterable<Uint8Array>,
  kind: DataKind,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    await requireRoom(path, chunk.length, kind);
    yield chunk;
  }
}
