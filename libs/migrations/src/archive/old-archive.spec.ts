import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openEmbeddedTaskStore } from '@synod/task-store';
import { newDirectory, removeDirectories } from '../directories.spec-support.js';
import { openOldArchive } from './old-archive.js';

/** The size of the two meta pages with which an LMDB file starts. */
const META_BYTES = 2 * 4096;

afterAll(removeDirectories);

test('an old archive that is garbage after its meta pages is refused, and does not crash the process', async () => {
  const directory = newDirectory();
  const store = await openEmbeddedTaskStore({ directory });
  await store.close();
  const file = join(directory, 'data.mdb');
  writeFileSync(file, readFileSync(file).fill('garbage', META_BYTES));
  await expect(openOldArchive(directory)).rejects.toThrow('is damaged');
});
