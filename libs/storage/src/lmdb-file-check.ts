import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fillUp, hasMetaPages } from './lmdb-pages.js';

/**
 * Makes the LMDB file in `directory` safe to open, if there is one. Throws if the start of the file is damaged, because
 * LMDB would crash the process on it.
 */
export function checkLmdbFile(directory: string): void {
  const file = join(directory, 'data.mdb');
  if (!existsSync(file)) return;
  if (!hasMetaPages(file)) throw new Error(`${file} is damaged`);
  fillUp(file);
}
