import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { batchAt, contentOf, inChunks, openCheckpoint, OWNER, recordsOf } from './checkpoint.spec-support.js';
import type { CheckpointStore } from './checkpoint-store.js';
import { encodeKeyedRecord } from './keyed-record.js';
import { openEnvironment } from './lmdb-environment.js';
import type { WriteSink } from './lmdb-environment.js';
import { CHECKPOINT_MANIFEST_KEY, CHECKPOINT_TREES } from './lmdb-checkpoint-open.js';
import type { CheckpointEnvironment, CheckpointTreeName } from './lmdb-checkpoint-open.js';
import { openCheckpointStore } from './lmdb-checkpoint-store.js';
import { newDirectory, removeDirectories } from './storage.spec-support.js';

const opened: CheckpointStore[] = [];
let directory: string;

async function open(): Promise<CheckpointStore> {
  const image = await openCheckpoint(directory);
  opened.push(image);
  return image;
}

const dataFile = (): string => join(directory, 'image', 'data.mdb');

/** Writes to LMDB directly, bypassing the store, to simulate damage. */
async function tamper(write: (environment: CheckpointEnvironment, sink: WriteSink) => void): Promise<void> {
  const environment = openEnvironment<CheckpointTreeName>({
    path: join(directory, 'image'),
    treeNames: CHECKPOINT_TREES,
    mapSizeBytes: 2 ** 24,
  });
  await environment.commit((sink) => write(environment, sink));
  await environment.close();
}

beforeEach(async () => {
  directory = newDirectory();
  const image = await open();
  await image.write(batchAt(5, recordsOf(300, 'older')));
  await image.write(batchAt(9, recordsOf(300, 'newer')));
  await image.close();
});

afterEach(async () => {
  for (const image of opened.splice(0)) await image.close();
  removeDirectories();
});

const codeOf = (error: unknown): unknown => (error as { code?: unknown }).code;

const key = Buffer.from('j/000007');

test.each<[string, (environment: CheckpointEnvironment, sink: WriteSink) => void]>([
  ['is damaged', ({ trees }, sink) => sink.put(trees.records0, key, Buffer.alloc(40))],
  [
    'is that of another key',
    ({ trees }, sink) => sink.put(trees.records0, key, encodeKeyedRecord(Buffer.from('x'), key)),
  ],
  ['vanished', ({ trees }, sink) => sink.remove(trees.records0, key)],
  [
    'is valid, but of an older batch',
    ({ trees }, sink) => sink.put(trees.records0, key, encodeKeyedRecord(key, Buffer.from('older 7'))),
  ],
  [
    'came from nowhere',
    ({ trees }, sink) => sink.put(trees.records0, Buffer.from('z'), encodeKeyedRecord(Buffer.from('z'), key)),
  ],
])('a record that %s is found when all are read', async (_, write) => {
  await tamper(write);
  const image = await open();
  expect(image.state?.slot).toBe(9);
  await expect(contentOf(image.records())).rejects.toMatchObject({ code: 'imageDamaged' });
  await image.discard();
  await image.write(batchAt(1, recordsOf(10, 'anew')));
  await image.close();
  const again = await open();
  expect(again.state).toEqual({ slot: 1, stateHash: 'hash-1', records: 10 });
  expect((await contentOf(again.records())).size).toBe(10);
});

test.each<[string, (environment: CheckpointEnvironment, sink: WriteSink) => void]>([
  ['damaged', ({ trees }, sink) => sink.put(trees.head, CHECKPOINT_MANIFEST_KEY, Buffer.alloc(60))],
  ['gone', ({ trees }, sink) => sink.remove(trees.head, CHECKPOINT_MANIFEST_KEY)],
])('a manifest that is %s: no checkpoint, and the next batch begins a new one', async (_, write) => {
  await tamper(write);
  const image = await open();
  expect([image.state, image.absence, setAsideNames(image)]).toEqual([undefined, 'damaged', ['data.mdb.damaged']]);
  await image.write(batchAt(2, recordsOf(3, 'anew')));
  await image.close();
  const again = await open();
  expect([again.state?.records, (await contentOf(again.records())).size]).toEqual([3, 3]);
});

test('a file that LMDB itself refuses is no checkpoint and no refusal: it is set aside, and a new one is created', async () => {
  writeFileSync(dataFile(), Buffer.alloc(statSync(dataFile()).size, 7));
  const image = await open();
  expect([image.state, image.absence]).toEqual([undefined, 'damaged']);
  expect(readFileSync(`${dataFile()}.damaged`)[0]).toBe(7);
  await image.write(batchAt(3, recordsOf(300, 'anew')));
  await image.close();
  const again = await open();
  expect((await contentOf(again.records())).size).toBe(300);
});

const setAsideNames = (image: CheckpointStore): readonly string[] => image.setAsidePaths().map((it) => basename(it));

/** Reads every checkpoint that is set aside, and returns the slot and the number of records of each. */
async function readSetAside(image: CheckpointStore): Promise<readonly number[][]> {
  const found: number[][] = [];
  for await (const checkpoint of image.readSetAside())
    found.push([checkpoint.state.slot, (await contentOf(checkpoint.records())).size]);
  return found;
}

test('a checkpoint of another owner counts as none, and is kept for that owner', async () => {
  const image = await openCheckpointStore({ directory, owner: `${OWNER}2`, onFatal: () => undefined });
  expect([image.state, image.absence]).toEqual([undefined, 'foreign']);
  await image.keepSetAsideUntil(1);
  await image.write(batchAt(1, recordsOf(1, 'mine')));
  await image.close();
  const again = await open();
  expect([again.state, again.absence]).toEqual([undefined, 'foreign']);
  expect(await readSetAside(again)).toEqual([[9, 300]]);
});

test('a damaged checkpoint that is set aside outlives the good checkpoints of the directory’s next owner', async () => {
  const first = await open();
  await first.discard();
  await first.close();
  const next = await openCheckpointStore({ directory, owner: `${OWNER}2`, onFatal: () => undefined });
  await next.write(batchAt(1, recordsOf(1, 'mine')));
  await next.keepSetAsideUntil(1);
  await next.close();
  expect(await readSetAside(await open())).toEqual([[9, 300]]);
});

test('however many checkpoints are refused, the first and the largest other one are kept', async () => {
  const image = await open();
  await image.discard();
  for (const records of [1, 2_000, 2]) {
    await image.write(batchAt(records, recordsOf(records, 'later')));
    await image.discard();
  }
  await image.close();
  const again = await open();
  expect(await readSetAside(again)).toEqual([
    [9, 300],
    [2_000, 2_000],
  ]);
  expect(setAsideNames(again)).toEqual(['data.mdb.damaged', 'data.mdb.damaged-2']);
});

test('a file that LMDB refused is skipped when the checkpoints that are set aside are read', async () => {
  writeFileSync(dataFile(), Buffer.alloc(statSync(dataFile()).size, 7));
  await (await open()).close();
  const again = await open();
  expect([await readSetAside(again), setAsideNames(again)]).toEqual([[], ['data.mdb.damaged']]);
});

test('an older snapshot of LMDB, opened in silence, is the checkpoint of an earlier batch as it was', async () => {
  const bytes = readFileSync(dataFile());
  const newest = [0, 1].map((page) => bytes.readBigUInt64LE(page * 4096 + 152));
  const page = (newest[0] ?? 0n) > (newest[1] ?? 0n) ? 0 : 1;
  bytes.writeBigUInt64LE(1n, page * 4096 + 152);
  writeFileSync(dataFile(), bytes);
  const image = await open();
  expect(image.state).toEqual({ slot: 5, stateHash: 'hash-5', records: 300 });
  expect((await contentOf(image.records())).get('j/000007')).toBe('older 7');
});

test('a reading that is not finished in time ends by itself, so that LMDB uses its pages again', async () => {
  const image = await open();
  const reading = image.openReading({ maxDurationMs: 1 });
  const untilItEnds = async (): Promise<void> => {
    for (;;) {
      for await (const chunk of reading?.records() ?? []) expect(chunk.length).toBeGreaterThan(0);
      await nextTurn();
    }
  };
  await expect(untilItEnds()).rejects.toMatchObject({ facts: { code: 'readingTooLong', limitMs: 1 } });
  const growth: number[] = [];
  for (let slot = 10; slot < 40; slot++) {
    await image.write(batchAt(slot, recordsOf(300, `at ${String(slot)}`)));
    growth.push(image.stats().bytesOnDisk);
  }
  expect(growth.at(-1)).toBe(growth[9]);
  reading?.close();
});

test('a replacement goes in transactions of at most 2,000 records, beside the checkpoint, which stays until its end', async () => {
  const image = await open();
  await image.write(batchAt(11, recordsOf(10, 'old')));
  const before = image.state;
  const { flushes } = image.stats();
  const source = async function* (): AsyncGenerator<ReturnType<typeof recordsOf>> {
    yield* inChunks(recordsOf(5_000, 'x')) as AsyncGenerator<ReturnType<typeof recordsOf>>;
    expect(image.state).toEqual(before);
  };
  await image.replace({ slot: 50, stateHash: 'h', records: 5_000 }, source());
  expect(image.stats().flushes - flushes).toBe(6);
  expect(image.state).toMatchObject({ slot: 50, records: 5_000 });
});

test.each([0.1, 0.5, 0.9])(
  'a file of which only %d is left is found damaged, and does not kill its reader',
  async (share) => {
    truncateSync(dataFile(), Math.floor((statSync(dataFile()).size * share) / 4_096) * 4_096);
    const image = await open();
    const read =
      image.state === undefined ? image.absence : await contentOf(image.records()).then(() => 'whole', codeOf);
    expect(['damaged', 'imageDamaged']).toContain(read);
    await image.discard();
    await image.write(batchAt(1, recordsOf(300, 'anew')));
    expect((await contentOf(image.records())).size).toBe(300);
  },
);
