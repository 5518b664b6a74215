import { randomUUID } from 'node:crypto';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { baseAt } from '@synod/consensus';
import { renameDurably } from '@synod/storage';

/** The identity that a coordinator with an empty data directory presents when it founds or joins a group. */
export interface FirstStart {
  readonly storageId: string;
  /**
   * The slot number after which the replicated log starts, if this coordinator creates a new cluster. It is higher than
   * any slot number that an earlier cluster can have used.
   */
  readonly base: number;
}

const FILE = 'first-start.json';

/**
 * Loads or creates the identity that a new coordinator presents to the other members. The identity must survive a
 * restart, but the coordinator has no log to store it in yet, so it is saved in a separate file. A coordinator that
 * loses its disk generates a new identity, which tells the other members that its data is gone.
 */
export async function firstStart(directory: string, wallMs: number): Promise<FirstStart> {
  await mkdir(directory, { recursive: true });
  const file = join(directory, FILE);
  try {
    return JSON.parse(await readFile(file, 'utf8')) as FirstStart;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  const created = { storageId: randomUUID(), base: baseAt(wallMs) };
  await writeFile(`${file}.new`, `${JSON.stringify(created)}\n`, { flush: true });
  await renameDurably(`${file}.new`, file);
  return created;
}

/**
 * Deletes the saved identity once the log holds it. Otherwise a coordinator that lost only its log would present the
 * same identity again, although it has forgotten its promises.
 */
export async function forgetFirstStart(directory: string): Promise<void> {
  await rm(join(directory, FILE), { force: true });
}
