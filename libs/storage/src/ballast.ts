import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { open, rm, stat, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { diskHealth, watermarksOf } from './disk-health.js';
import type { DiskHealthOptions } from './disk-health.js';
import { flushDirectory, renameDurably, writeAll } from './durable-file.js';

export interface BallastOptions extends DiskHealthOptions {
  /**
   * The size of the ballast file, which reserves disk space for emergencies. Defaults to 64 MiB or 3 % of the disk,
   * whichever is less. That matches the default amount of free space below which the disk counts as `full`.
   */
  readonly ballastBytes?: number;
}

/**
 * The state of the ballast file, which reserves disk space for emergencies. `held`: the file exists. `released`: it was
 * just deleted so that the node can start. `absent`: there is no such file.
 */
export type BallastState = 'held' | 'released' | 'absent';

const BALLAST_FILE = 'ballast';
const STEP_BYTES = 2 ** 20;

/**
 * Deletes the ballast file if free space is so short that the disk counts as `full` (see `DiskLevel`). The ballast file
 * exists only to reserve disk space for this case. A node has to write a few pages in order to start, so it couldn't
 * start on a full disk. With the freed space it can start, report the problem, and delete old log entries.
 *
 * Call this before opening the stores in `directory`, which must exist.
 */
export async function releaseBallastIfFull(directory: string, options: BallastOptions = {}): Promise<BallastState> {
  const file = join(directory, BALLAST_FILE);
  await rm(`${file}.new`, { force: true });
  const { level } = await diskHealth(directory, options);
  const isHeld = (await allocatedBytes(file)) > 0;
  if (level !== 'full' || !isHeld) return isHeld ? 'held' : 'absent';
  await rm(file, { force: true });
  await flushDirectory(directory);
  return 'released';
}

/**
 * Creates the ballast file, which reserves disk space for emergencies. Does nothing if the file exists, or if creating
 * it would leave the disk low on space. Call it after formatting a directory and then periodically, never concurrently.
 * On failure it removes the partial file and rejects with the file system's error.
 */
export async function createBallastIfRoom(directory: string, options: BallastOptions = {}): Promise<BallastState> {
  const file = join(directory, BALLAST_FILE);
  const { freeBytes, totalBytes } = await diskHealth(directory, options);
  const ballastBytes = Math.floor(options.ballastBytes ?? Math.min(64 * 2 ** 20, totalBytes * 0.03));
  const held = await allocatedBytes(file);
  if (held >= ballastBytes) return 'held';
  if (freeBytes - ballastBytes < watermarksOf(totalBytes, options).lowBytes) return held > 0 ? 'held' : 'absent';
  try {
    await fill(`${file}.new`, ballastBytes);
    await renameDurably(`${file}.new`, file);
  } catch (error) {
    await rm(`${file}.new`, { force: true });
    throw error;
  }
  return 'held';
}

async function fill(path: string, bytes: number): Promise<void> {
  const file = await open(path, 'w', 0o644);
  try {
    if (!(await reserve(path, bytes))) await writeRandomBytes(file, bytes);
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * Reserves disk space for a file with `fallocate`, and returns false if that fails. `fallocate` writes no data, so it
 * doesn't delay the node's log writes as filling the file would.
 */
async function reserve(path: string, bytes: number): Promise<boolean> {
  // Ignore the exit status of `fallocate`, and check afterwards how much space the file really occupies. The program
  // may be missing, and on some file systems it reports success without allocating anything.
  const ended = new Promise((end) => execFile('fallocate', ['-l', String(bytes), path], { env: process.env }, end));
  await ended.catch(() => undefined);
  return (await allocatedBytes(path)) >= bytes;
}

/** Fills the file with random bytes, which no file system can compress or store sparsely. */
async function writeRandomBytes(file: FileHandle, bytes: number): Promise<void> {
  const step = randomBytes(Math.min(STEP_BYTES, bytes));
  for (let position = 0; position < bytes;) {
    position = await writeAll(file, step.subarray(0, Math.min(step.length, bytes - position)), position);
  }
}

/** Returns the disk space that a file really occupies, not counting sparse regions; 0 if it doesn't exist. */
async function allocatedBytes(path: string): Promise<number> {
  try {
    const { blocks, size } = await stat(path);
    return Math.min(size, blocks * 512);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw error;
  }
}
