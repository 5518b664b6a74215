import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { lockDirectory } from '@synod/storage';
import { readCheckpointFile } from '@synod/storage/internals';
import {
  contentsOf,
  damageText,
  digestsOf,
  LOG_FILE,
  migrate,
  newDirectory,
  removeDirectories,
  unpack,
  VERSION_0_1,
} from './directories.spec-support.js';
import { migrateDirectory } from './migrate-directory.js';
import { toBlocks } from './to-blocks.spec-support.js';

/** The hash of the state in the stored checkpoint. A test of the coordinator gets the same state from the log. */
const STATE_HASH = '2:bba35eef1a237d32';

afterAll(removeDirectories);

test('a directory of version 0.1 is converted whole, and nothing of its old files is left', async () => {
  const directory = unpack(VERSION_0_1);
  mkdirSync(join(directory, 'snapshots'));
  writeFileSync(join(directory, 'snapshots/outgoing.snapshot'), 'records of version 0.1');
  writeFileSync(join(directory, 'log/convert-to-segments'), '');
  const { entries, unknownSlots, checkpoint, jobCount, extent, files } = await contentsOf(directory);
  expect([entries.length, unknownSlots, jobCount]).toEqual([54, [], 40]);
  expect(checkpoint?.stateHash).toBe(STATE_HASH);
  expect(extent.throughSlot).toBe(checkpoint?.slot);
  expect(files).toEqual([
    'history/blocks/data.mdb',
    'image/data.mdb',
    'log/identity',
    LOG_FILE,
    'log/segments/000000000001.segment',
  ]);
});

test('a directory that is missing, empty or already converted is neither changed nor locked', async () => {
  const empty = newDirectory();
  await migrate(join(empty, 'missing'));
  await migrate(empty);
  expect(readdirSync(empty)).toEqual([]);

  const converted = unpack(VERSION_0_1);
  await contentsOf(converted);
  const before = digestsOf(converted);
  const lock = lockDirectory(join(converted, 'log'));
  await migrate(converted).finally(() => lock.release());
  expect(digestsOf(converted)).toEqual(before);
});

test.each(['log', 'image'])(
  'a directory is not converted while a coordinator has locked its folder %s',
  async (name) => {
    const directory = unpack(VERSION_0_1);
    const before = digestsOf(directory);
    const lock = lockDirectory(join(directory, name));
    await expect(migrate(directory)).rejects.toMatchObject({ code: 'directoryLocked' });
    lock.release();
    expect(digestsOf(directory)).toEqual(before);
    expect((await contentsOf(directory)).jobCount).toBe(40);
  },
);

test('if the copy of the history lacks a job, no old file is replaced, not even the log or the checkpoint', async () => {
  const directory = unpack(VERSION_0_1);
  const before = digestsOf(directory);
  const migrating = migrateDirectory(directory, {
    toBlocks: (slot, jobs, part) => toBlocks(slot, jobs.slice(1), part),
  });
  await expect(migrating).rejects.toMatchObject({ code: 'copyDiffers' });
  expect(digestsOf(directory)).toEqual(before);
});

test('a damaged log leaves the directory unchanged, and a recovery can convert the rest without it', async () => {
  const directory = unpack(VERSION_0_1);
  damageText(join(directory, LOG_FILE), 'storageId');
  const before = digestsOf(directory);
  await expect(migrate(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
  expect(digestsOf(directory)).toEqual(before);

  await migrateDirectory(directory, { toBlocks, withoutLog: true });
  expect(digestsOf(directory)[LOG_FILE]).toBe(before[LOG_FILE]);
  const hashes = [];
  for await (const { state } of readCheckpointFile(join(directory, 'image/data.mdb'))) hashes.push(state.stateHash);
  expect(hashes).toEqual([STATE_HASH]);
});

test('the blocks that an interrupted conversion has left are replaced, so that no job is doubled', async () => {
  const directory = unpack(VERSION_0_1);
  await contentsOf(directory);
  unpack({ 'history/data.mdb': 'history-0.1.mdb.gz' }, directory);
  expect((await contentsOf(directory)).jobCount).toBe(40);
});

test('a history that a later version has run without does not count as complete up to the checkpoint', async () => {
  const directory = unpack(VERSION_0_1);
  writeFileSync(join(directory, 'history-unwritten.json'), '{}');
  expect(await contentsOf(directory)).toMatchObject({ jobCount: 40, extent: { throughSlot: 0 } });
});

/** The size of the two meta pages with which an LMDB file starts. */
const META_BYTES = 2 * 4096;

test.each([
  ['is garbage', (bytes: Buffer) => bytes.fill('garbage')],
  ['is garbage after its meta pages', (bytes: Buffer) => bytes.fill('garbage', META_BYTES)],
  ['has lost its second half', (bytes: Buffer) => bytes.subarray(0, bytes.length / 2)],
])('a history that %s is kept under another name, and the rest is converted', async (_damage, damage) => {
  const directory = unpack(VERSION_0_1);
  const file = join(directory, 'history/data.mdb');
  writeFileSync(file, damage(readFileSync(file)));
  await migrate(directory);
  expect(readdirSync(join(directory, 'history'))).toEqual(['data.mdb.damaged']);
  expect((await contentsOf(directory)).checkpoint?.stateHash).toBe(STATE_HASH);
});

test('a directory whose log is gone gets no new one, but its checkpoint is converted for a recovery', async () => {
  const directory = unpack(VERSION_0_1);
  const before = digestsOf(directory);
  rmSync(join(directory, 'log'), { recursive: true });
  await migrate(directory);
  expect(existsSync(join(directory, 'log'))).toBe(false);
  expect(digestsOf(directory)['image/data.mdb']).not.toBe(before['image/data.mdb']);
});
