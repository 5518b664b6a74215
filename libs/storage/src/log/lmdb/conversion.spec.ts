import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { accept, ballotOf, newDirectory, removeDirectories } from '../../storage.spec-support.js';
import { hasLogSegments, segmentsOf } from '../segment-directory.js';
import { contentsOf, copyOf, flipBit, openLog } from '../segments/segments.spec-support.js';
import type { LogContents } from '../segments/segments.spec-support.js';
import { allowLogConversion } from './conversion.js';
import { dataFileOf } from './lmdb-log-open.js';

/** A log in LMDB with a trim, a hole, a damaged slot, and more entries than one commit of the conversion takes. */
let subject: string;
let expected: Omit<LogContents, 'reports'>;

beforeAll(async () => {
  subject = newDirectory();
  const log = await openLog(subject, { prefersLmdb: true });
  await log.append([
    { kind: 'promised', ballot: ballotOf(4) },
    { kind: 'peer', nodeId: 'c2', storageId: 'storage-2' },
    { kind: 'heardFlushes', byStorageId: new Map([['storage-2', 77]]) },
    ...Array.from({ length: 1_100 }, (_, index) => accept(index + 1, `text ${String(index + 1)}`)),
    accept(1_102, 'to be damaged'),
    { kind: 'trimmed', throughSlot: 10 },
  ]);
  await log.close();
  const bytes = readFileSync(dataFileOf(subject));
  flipBit(bytes, bytes.indexOf('to be damaged'));
  writeFileSync(dataFileOf(subject), bytes);
  const { reports: _reports, ...contents } = await contentsOf(copyOf(subject));
  expected = contents;
  expect([expected.held.size, expected.unknownSlots]).toEqual([1_090, [1_102]]);
});

afterAll(removeDirectories);

function allowedCopy(): string {
  const directory = copyOf(subject);
  allowLogConversion(directory);
  return directory;
}

test('a log stays in LMDB until its conversion is allowed, and while LMDB is preferred', async () => {
  const directory = copyOf(subject);
  await contentsOf(directory);
  expect(hasLogSegments(directory)).toBe(false);
  allowLogConversion(directory);
  await contentsOf(directory, { prefersLmdb: true });
  expect(hasLogSegments(directory)).toBe(false);
});

test('a conversion keeps the entries, the holes, the unknown slots, the promise and the peers', async () => {
  const directory = allowedCopy();
  expect(await contentsOf(directory)).toMatchObject(expected);
  expect(hasLogSegments(directory)).toBe(true);
  expect(readFileSync(dataFileOf(directory), 'latin1')).toContain('needs Synod 0.4');
  expect(await contentsOf(directory, { prefersLmdb: true })).toMatchObject(expected);
});

test('a conversion keeps the counts by which an older copy of a disk is noticed, and what is chosen', async () => {
  const directory = copyOf(subject);
  const before = await openLog(directory);
  await before.append([{ kind: 'chosenThrough', slot: 500 }]);
  await before.close();
  allowLogConversion(directory);
  const after = await openLog(directory);
  expect(after.recover(10)).toMatchObject({
    flushes: before.flushesEver,
    heardFlushes: new Map([['storage-2', 77]]),
    chosenThroughSlot: 500,
  });
  expect([after.identity, after.incarnation]).toEqual([before.identity, before.incarnation + 1]);
  await after.close();
});

test('a draft that a crash has left behind is never taken for the log, which an earlier version may have changed', async () => {
  const converted = allowedCopy();
  await contentsOf(converted);
  const directory = copyOf(subject);
  const log = await openLog(directory);
  await log.append([{ kind: 'promised', ballot: ballotOf(5) }]);
  await log.close();
  cpSync(segmentsOf(converted), join(directory, 'segments.new'), { recursive: true });
  expect(await contentsOf(directory)).toMatchObject({ ...expected, promisedRound: 5 });
  expect(existsSync(join(directory, 'segments.new'))).toBe(false);
});

test('a crash after the log in LMDB is gone leaves a draft that the next start completes', async () => {
  const directory = allowedCopy();
  await contentsOf(directory);
  renameSync(segmentsOf(directory), join(directory, 'segments.new'));
  expect(await contentsOf(directory)).toMatchObject(expected);
});

test('a damaged or missing placeholder is written again, but a second log in its place is refused', async () => {
  const directory = allowedCopy();
  await contentsOf(directory);
  const placeholder = readFileSync(dataFileOf(directory));
  rmSync(join(directory, 'log'), { recursive: true });
  expect(await contentsOf(directory)).toMatchObject(expected);
  expect(readFileSync(dataFileOf(directory))).toEqual(placeholder);
  cpSync(dataFileOf(subject), dataFileOf(directory));
  await expect(openLog(directory)).rejects.toMatchObject({ code: 'storeDamaged' });
});
