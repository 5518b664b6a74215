import { randomUUID } from 'node:crypto';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { baseAt } from '@synod/consensus';
import { renameDurably } from '@synod/storage';

/** With what an empty data directory takes part in a group that is about to be, or that it joins. */
export interface FirstStart {
  readonly storageId: string;
  /** From where a group would count that this one founds: above all that an earlier one can have used. */
  readonly base: number;
}

const FILE = 'first-start.json';

/**
 * Others are told of it before the log is there: so it stands in the directory first, and a restart goes on with the same. A disk that is lost
 * meanwhile is told apart by it.
 */
export async function firstStart(directory: string, wallMs: number): Promise<FirstStart> {
  await mkdir(directory, { recursive: true });
  const file = join(directory, FILE);
  try {
    return JSON.parse(await readFile(file, 'utf8')) as FirstStart;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
  const made = { storageId: randomUUID(), base: baseAt(wallMs) };
  await writeFile(`${file}.new`, `${JSON.stringify(made)}\n`, { flush: true });
  await renameDurably(`${file}.new`, file);
  return made;
}
