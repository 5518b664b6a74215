import { randomUUID } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { baseAt } from '@synod/consensus';
import { renameDurably } from '@synod/storage';

/** The identity that a coordinator with an empty data directory presents when it founds or joins a group. */
export interface FirstStart {
  readonly storageId: string;
  /**
   * The number from which log slots count up if this coordinator founds the group. It is above every slot that an
   * earlier group can have used.
   */
  readonly base: number;
}

const FILE = 'first-start.json';

/**
 * Loads or creates the identity that a new coordinator presents to the other members. The identity must survive a
 * restart, but the coordinator has no log to store it in yet, so it is saved in a file of its own. If the disk is lost,
 * a new identity is generated, from which the other members can tell that the data is gone.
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
