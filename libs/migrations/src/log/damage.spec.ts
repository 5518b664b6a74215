import { readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Slot } from '@synod/consensus';
import type { RecoveredLog } from '@synod/storage';
import { encodeEntry, getBytes, seal, uint64Key } from '@synod/storage/internals';
import type { EncodedEntry, WriteSink } from '@synod/storage/internals';
import { LMDB_LOG, LOG_FILE, migrate, openLog, removeDirectories, unpack } from '../directories.spec-support.js';
import { MANIFEST_KEY, PEERS_KEY, PROMISE_KEY } from './head-records.js';
import { openLogEnvironment } from './lmdb-log-open.js';
import type { LogEnvironment } from './lmdb-log-open.js';
import { checkSnapshots } from './snapshot-check.js';

// The stored log is trimmed through slot 10, and chosen through 250. It holds the slots through 1,100, and 1,105.
const TRIMMED_SLOT = 10;
const LAST_SLOT = 1_105;
/** Where the checksums start in a digest. */
const CHECKSUMS_AT = 45;

type Trees = LogEnvironment['trees'];
type Tree = Trees['head'];

let directory: string;
let file: string;

beforeEach(() => {
  directory = unpack(LMDB_LOG);
  file = join(directory, LOG_FILE);
});

afterEach(removeDirectories);

async function recovered(checkpointSlot = TRIMMED_SLOT): Promise<RecoveredLog> {
  const log = await openLog(directory);
  const found = log.recover(checkpointSlot);
  await log.close();
  return found;
}

async function commit(write: (trees: Trees, sink: WriteSink) => void): Promise<void> {
  const environment = openLogEnvironment(join(directory, 'log'));
  await environment.commit((sink) => write(environment.trees, sink));
  await environment.close();
}

/**
 * Simulates damage. It also increments the commit counter in the manifest, as every real commit does. Otherwise the
 * reader would detect a wrong counter instead of the damage that the test is about.
 */
function tamper(write: (trees: Trees, sink: WriteSink) => void): Promise<void> {
  return commit((trees, sink) => {
    write(trees, sink);
    const manifest = copyOfRecord(trees.head, MANIFEST_KEY);
    manifest.writeBigUInt64BE(manifest.readBigUInt64BE(5) + 1n, 5);
    sink.put(trees.head, MANIFEST_KEY, seal(manifest));
  });
}

function copyOfRecord(tree: Tree, key: Buffer): Buffer {
  return Buffer.from(getBytes(tree, key) ?? []);
}

function flipBit(bytes: Buffer, offset: number, bit = 0): Buffer {
  bytes.writeUInt8(bytes.readUInt8(offset) ^ (1 << bit), offset);
  return bytes;
}

function otherEntry(slot: Slot): EncodedEntry {
  return encodeEntry({ slot, ballot: { round: 0, priority: 0, nodeId: 'c1' }, entry: { kind: 'noop' } });
}

function slots(first: Slot, last: Slot): Slot[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}

test('a listed slot whose record vanished is unknown, and bounds what is chosen', async () => {
  await tamper(({ entries }, sink) => sink.remove(entries, uint64Key(100)));
  expect(await recovered()).toMatchObject({ unknownSlots: [100], chosenThroughSlot: 99, lastSlot: LAST_SLOT });
});

test('a valid record of an older commit, brought back by an old page, is unknown', async () => {
  await tamper(({ entries }, sink) => sink.put(entries, uint64Key(17), otherEntry(17).bytes));
  expect((await recovered()).unknownSlots).toEqual([17]);
});

test.each([
  ['its text', 45],
  ['its ballot', 21],
])('P14: one flipped bit in %s makes a record unknown, though it says the checksum that it had', async (_what, at) => {
  await tamper(({ entries }, sink) =>
    sink.put(entries, uint64Key(270), flipBit(copyOfRecord(entries, uint64Key(270)), at)),
  );
  expect((await recovered()).unknownSlots).toEqual([270]);
});

test('a record in a slot that is listed as a hole makes the slot unknown', async () => {
  await tamper(({ entries }, sink) => sink.put(entries, uint64Key(1_103), otherEntry(1_103).bytes));
  expect((await recovered()).unknownSlots).toEqual([1_103]);
});

test('a digest that vanished makes its whole block unknown, no more', async () => {
  await tamper(({ digests }, sink) => sink.remove(digests, uint64Key(1)));
  expect((await recovered()).unknownSlots).toEqual(slots(129, 256));
});

test('P14: the holes in a block whose digest vanished are unknown, not empty', async () => {
  await tamper(({ digests }, sink) => sink.remove(digests, uint64Key(8)));
  expect((await recovered()).unknownSlots).toEqual(slots(1_025, LAST_SLOT));
});

test('a digest and a record of an older commit, consistent with each other, make every slot unknown', async () => {
  await tamper(({ digests, entries }, sink) => {
    const older = otherEntry(15);
    const digest = copyOfRecord(digests, uint64Key(0));
    digest.writeUInt32BE(older.checksum, CHECKSUMS_AT + 4 * (older.slot - 1));
    sink.put(digests, uint64Key(0), seal(digest));
    sink.put(entries, uint64Key(older.slot), older.bytes);
  });
  expect((await recovered()).unknownSlots).toEqual(slots(TRIMMED_SLOT + 1, LAST_SLOT));
});

test('damage in trimmed slots is ignored, and damage below a checkpoint bounds nothing', async () => {
  await tamper(({ entries }, sink) => {
    for (const slot of [5, 100, 240, 280]) sink.remove(entries, uint64Key(slot));
  });
  expect(await recovered(200)).toMatchObject({ chosenThroughSlot: 239, damagedSlots: [100], unknownSlots: [240, 280] });
});

describe.each([
  ['the promise', 'head', PROMISE_KEY, 'promiseDamaged'],
  ['the peers', 'peers', PEERS_KEY, 'storeDamaged'],
] as const)('the record of %s', (what, tree, key, code) => {
  test.each([
    ['gone', () => undefined],
    ['valid, but of another commit', (record: Buffer) => seal(flipBit(record, 12, 2))],
    ['damaged', (record: Buffer) => flipBit(record, 12, 2)],
  ])(`a log whose record of ${what} is %s is refused at every start`, async (_how, change) => {
    await tamper((trees, sink) => {
      const bytes = change(copyOfRecord(trees[tree], key));
      if (bytes === undefined) sink.remove(trees[tree], key);
      else sink.put(trees[tree], key, bytes);
    });
    await expect(recovered()).rejects.toMatchObject({ code });
    await expect(recovered()).rejects.toMatchObject({ code });
  });
});

test('a commit that did not raise the sequence is found: the snapshots are not consecutive', async () => {
  await commit(({ entries }, sink) => sink.remove(entries, uint64Key(300)));
  await expect(recovered()).rejects.toMatchObject({ code: 'storeDamaged' });
});

test.each([
  ['gone', () => rmSync(file)],
  ['empty', () => truncateSync(file)],
  ['cut short', () => truncateSync(file, 5_000)],
  ['all zeros', () => writeFileSync(file, Buffer.alloc(40_960))],
])('a formatted directory whose log is %s is never formatted again', async (_what, breakLog) => {
  writeFileSync(join(directory, 'log/identity'), JSON.stringify({ storageId: 'storage-of-c1' }));
  breakLog();
  await expect(recovered()).rejects.toMatchObject({ name: 'StorageError' });
});

test('a formatted directory whose log is an LMDB file without records is never formatted again', async () => {
  writeFileSync(join(directory, 'log/identity'), JSON.stringify({ storageId: 'storage-of-c1' }));
  rmSync(file);
  await openLogEnvironment(join(directory, 'log')).close();
  await expect(migrate(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
});

test.each([0, 1])(
  'a flip of any bit of the transaction id in meta page %i is found, so LMDB opens no older snapshot',
  (page) => {
    const bytes = readFileSync(file);
    expect(checkSnapshots(file, 'head').kind).toBe('intact');
    for (let bit = 0; bit < 64; bit++) {
      writeFileSync(file, flipBit(Buffer.from(bytes), page * 4096 + 152 + (bit >> 3), bit & 7), { flag: 'r+' });
      expect(checkSnapshots(file, 'head').kind).toBe('damaged');
    }
  },
);

test('a flipped bit in the header of a page of entries is refused with a message, before LMDB can crash on it', async () => {
  const bytes = readFileSync(file);
  const at = bytes.indexOf('text 150');
  writeFileSync(file, flipBit(bytes, at - (at % 4096) + 18));
  await expect(recovered()).rejects.toMatchObject({ code: 'storeDamaged' });
});
