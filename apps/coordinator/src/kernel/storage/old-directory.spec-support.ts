import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';

const STORED = join(__dirname, '../../../../../libs/migrations/testdata/data-0.1');
const FILES = {
  'log/identity': 'identity.gz',
  'log/log/data.mdb': 'log.mdb.gz',
  'image/data.mdb': 'image.mdb.gz',
  'history/data.mdb': 'history.mdb.gz',
};

/**
 * Writes a data directory that version 0.1 wrote until it was killed: a checkpoint, and a log that continues after it.
 * The jobs were submitted with the CLI of that version.
 */
export function writeOldDirectory(directory: string): void {
  for (const [path, file] of Object.entries(FILES)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), gunzipSync(readFileSync(join(STORED, file))));
  }
}
