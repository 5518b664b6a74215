import { join } from 'node:path';
import { checkLmdbFile } from '@synod/storage';
import { isWellFormed } from '@synod/storage/internals';

/** Makes the LMDB file in `folder` safe to open. Throws if any page is malformed, because LMDB would crash on it. */
export function checkOldLmdbFile(folder: string): void {
  const file = join(folder, 'data.mdb');
  if (!isWellFormed(file, 'writing')) throw new Error(`${file} is damaged`);
  checkLmdbFile(folder);
}
