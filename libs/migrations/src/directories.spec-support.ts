import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { openHistoryStore, openLogStore } from '@synod/storage';
import type { LogStore } from '@synod/storage';
import { readCheckpointFile } from '@synod/storage/internals';
import { migrateDirectory } from './migrate-directory.js';
import { toBlocks } from './to-blocks.spec-support.js';

const directories: string[] = [];

export function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'synod-migrations-'));
  directories.push(directory);
  return directory;
}

export function removeDirectories(): void {
  for (const directory of directories.splice(0)) rmSync(directory, { recursive: true, force: true });
}

/** The files of a data directory, and the files in `testdata` that hold them. README.md describes those. */
type StoredFiles = Readonly<Record<string, string>>;

export const LOG_FILE = 'log/log/data.mdb';
export const LMDB_LOG: StoredFiles = { [LOG_FILE]: 'log.mdb.gz' };
export const VERSION_0_1: StoredFiles = {
  'log/identity': 'data-0.1/identity.gz',
  [LOG_FILE]: 'data-0.1/log.mdb.gz',
  'image/data.mdb': 'data-0.1/image.mdb.gz',
  'history/data.mdb': 'history-0.1.mdb.gz',
};

export function unpack(files: StoredFiles, directory = newDirectory()): string {
  for (const [path, stored] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), gunzipSync(readFileSync(join(__dirname, '../testdata', stored))));
  }
  return directory;
}

export function migrate(directory: string): Promise<void> {
  return migrateDirectory(directory, { toBlocks });
}

/** Opens the log as a start does, after the migration. */
export async function openLog(directory: string): Promise<LogStore> {
  await migrate(directory);
  const identityIfNew = (): never => {
    throw new Error('the log was taken for a new one');
  };
  return openLogStore({ directory: join(directory, 'log'), identityIfNew, onFatal: () => undefined });
}

/** Migrates a directory, and returns what its log, its checkpoint and its history then hold. */
export async function contentsOf(directory: string) {
  const log = await openLog(directory);
  const { promised, lastSlot, unknownSlots } = log.recover();
  const entries = log.read(1, lastSlot, Infinity);
  await log.close();
  let checkpoint;
  for await (const { state } of readCheckpointFile(join(directory, 'image/data.mdb'))) checkpoint = state;
  const history = openHistoryStore(join(directory, 'history/blocks'));
  const { jobCount, extent } = history;
  await history.close();
  return { promised, entries, unknownSlots, checkpoint, jobCount, extent, files: Object.keys(digestsOf(directory)) };
}

/** The digest of each file in a directory, apart from lock files. */
export function digestsOf(directory: string): Record<string, string> {
  const paths = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(directory, path)).isFile() && !basename(path).includes('lock'))
    .sort();
  const digestOf = (path: string) =>
    createHash('sha256')
      .update(readFileSync(join(directory, path)))
      .digest('hex');
  return Object.fromEntries(paths.map((path) => [path, digestOf(path)]));
}

/** Flips a bit in every copy of `text` in a file. */
export function damageText(file: string, text: string): void {
  const bytes = readFileSync(file);
  expect(bytes.includes(text)).toBe(true);
  for (let at = bytes.indexOf(text); at >= 0; at = bytes.indexOf(text)) bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  writeFileSync(file, bytes);
}
