import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commandsOf } from '@synod/consensus';
import { openLogStore } from '@synod/storage';
import { SegmentLog } from '@synod/storage/internals';
import {
  damageText,
  digestsOf,
  LMDB_LOG,
  LOG_FILE,
  migrate,
  newDirectory,
  openLog,
  removeDirectories,
  unpack,
} from '../directories.spec-support.js';
import { hasLmdbLog, openLogEnvironment } from './lmdb-log-open.js';
import { LmdbLog } from './lmdb-log.js';
import { hasStoredLog } from './log-migration.js';

afterEach(() => jest.restoreAllMocks());
afterAll(removeDirectories);

test('a conversion keeps the entries, the holes, the promise, the peers and all counts of a log', async () => {
  const log = await openLog(unpack(LMDB_LOG));
  expect([log.identity.storageId, log.incarnation]).toEqual(['storage-of-c1', 2]);
  expect(log.recover(10)).toMatchObject({
    promised: { round: 4, priority: 0, nodeId: 'c1' },
    trimmedThroughSlot: 10,
    chosenThroughSlot: 250,
    lastSlot: 1_105,
    unknownSlots: [],
    peers: new Map([['c2', 'storage-2']]),
    flushes: 6,
    heardFlushes: new Map([['storage-2', 77]]),
  });
  const texts = log
    .read(1, 1_105, Infinity)
    .map(({ slot, entry }) => [slot, Buffer.concat(commandsOf(entry)).toString()]);
  const slots = [...Array.from({ length: 1_090 }, (_, index) => index + 11), 1_105];
  expect(texts).toEqual(slots.map((slot) => [slot, `text ${slot}`]));
  await log.close();
});

test('a damaged slot is unknown after a conversion, until it is accepted again', async () => {
  const directory = unpack(LMDB_LOG);
  damageText(join(directory, LOG_FILE), 'text 1105');
  const log = await openLog(directory);
  const { unknownSlots, promised: ballot } = log.recover(10);
  expect(unknownSlots).toEqual([1_105]);
  await log.append([{ kind: 'accepted', accepted: { slot: 1_105, ballot, entry: { kind: 'noop' } } }]);
  expect(log.recover(10).unknownSlots).toEqual([]);
  await log.close();
});

test('a log whose identity and peers fill several pages is converted', async () => {
  const log = await openLog(unpack({ [LOG_FILE]: 'log-of-60-members.mdb.gz' }));
  expect([log.identity.initialMembers.length, log.recover().peers.size]).toEqual([60, 60]);
  await log.close();
});

test('the reader of logs in LMDB, which earlier versions have, refuses a converted log as another version', async () => {
  const directory = unpack(LMDB_LOG);
  await migrate(directory);
  expect(readFileSync(join(directory, LOG_FILE), 'latin1')).toContain('needs Synod 0.4');
  expect(() => hasLmdbLog(join(directory, 'log'))).toThrow('an LMDB file of another version');
});

test('a log in LMDB counts as stored without its identity file, and no new log is ever created over it', async () => {
  const directory = unpack(LMDB_LOG);
  const before = digestsOf(directory);
  expect(hasStoredLog(join(directory, 'log'))).toBe(true);
  const opening = openLogStore({ directory: join(directory, 'log'), identityIfNew: jest.fn() });
  await expect(opening).rejects.toMatchObject({ code: 'unsupportedFormat' });
  expect(digestsOf(directory)).toEqual(before);
});

test('a file that a first start was killed in before it had an identity makes way for a new log', async () => {
  const directory = newDirectory();
  await openLogEnvironment(join(directory, 'log')).close();
  await migrate(directory);
  expect(existsSync(join(directory, LOG_FILE))).toBe(false);
});

test('a draft that a crash has left is never taken for the log, which an earlier version may have changed', async () => {
  const other = unpack({ [LOG_FILE]: 'log-of-60-members.mdb.gz' });
  await migrate(other);
  const directory = unpack(LMDB_LOG);
  cpSync(join(other, 'log/segments.new'), join(directory, 'log/segments.new'), { recursive: true });
  const log = await openLog(directory);
  expect(log.recover(10).lastSlot).toBe(1_105);
  await log.close();
});

test('a log beside the identity file of another one is refused, and stays in LMDB', async () => {
  const directory = unpack(LMDB_LOG);
  const file = join(directory, 'log/identity');
  writeFileSync(file, JSON.stringify({ storageId: 'another' }));
  await expect(migrate(directory)).rejects.toMatchObject({ code: 'unsupportedFormat' });
  expect(hasLmdbLog(join(directory, 'log'))).toBe(true);
  rmSync(file);
  await (await openLog(directory)).close();
});

test('segments with a record that was damaged on its way do not replace the log', async () => {
  const directory = unpack(LMDB_LOG);
  const before = digestsOf(directory);
  jest
    .spyOn(LmdbLog.prototype, 'recordOf')
    .mockImplementationOnce((slot) => ({ slot, bytes: Buffer.alloc(50, 1), checksum: 1 }));
  await expect(migrate(directory)).rejects.toMatchObject({ code: 'copyDiffers' });
  expect(digestsOf(directory)).toEqual(before);
});

test('segments that the disk has not stored do not replace the log, and are not reported as its damage', async () => {
  const directory = unpack(LMDB_LOG);
  const before = digestsOf(directory);
  jest.spyOn(SegmentLog.prototype, 'commit').mockResolvedValue();
  await expect(migrate(directory)).rejects.toMatchObject({ code: 'copyDiffers' });
  expect(digestsOf(directory)).toEqual(before);
});
