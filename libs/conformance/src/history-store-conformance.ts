import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { BlockKey, HistoryBlock, HistoryExtent, HistoryStore } from '@synod/storage';

/** A HistoryStore adapter under test, with its own empty storage. */
export interface HistoryStoreSubject {
  readonly store: HistoryStore;
  /** Closes the store and opens its storage again. */
  reopen(): Promise<HistoryStore>;
  /** Closes the store and deletes its storage. */
  dispose(): Promise<void>;
}

/** Builds the history block for a log slot, containing the given jobs. */
function block(slot: number, jobs: readonly string[], changes: Partial<HistoryBlock> = {}): HistoryBlock {
  return {
    slot,
    part: 0,
    finishedAtMs: slot,
    jobs: jobs.flatMap((job) => job.split('/').map(Number)),
    records: Buffer.from(`records of ${String(slot)}`),
    terms: new Map(),
    ...changes,
  };
}

const text = (bytes: Uint8Array | undefined): string | undefined =>
  bytes === undefined ? undefined : Buffer.from(bytes).toString();
const keysOf = (blocks: Iterable<BlockKey>): string[] =>
  [...blocks].map(({ slot, part }) => `${String(slot)}.${String(part)}`);
const through =
  (throughSlot: number) =>
  (extent: HistoryExtent): HistoryExtent => ({ ...extent, throughSlot });
const ALL = { maxJobs: 0, finishedBeforeMs: 0 };

const listed = (store: HistoryStore, below?: string, limit = 100): string[] => {
  const [slot = 0, index = 0] = below?.split('/').map(Number) ?? [];
  const jobs = store.jobsBelow(below === undefined ? undefined : { slot, index }, limit);
  return jobs.map((job) => `${String(job.slot)}/${String(job.index)} in ${keysOf([job.block]).join()}`);
};

/** Registers the tests that every HistoryStore adapter must pass. */
export function historyStoreConformance(name: string, open: () => Promise<HistoryStoreSubject>): void {
  describe(`history store (${name})`, () => {
    let subject: HistoryStoreSubject;
    let store: HistoryStore;

    beforeEach(async () => {
      subject = await open();
      store = subject.store;
    });

    afterEach(() => subject.dispose());

    readTests(() => store);
    termTests(() => store);
    pruneTests(() => store);

    test('blocks and extent are there after a reopening', async () => {
      expect([store.extent, store.jobCount]).toEqual([{ throughSlot: 0, missing: undefined }, 0]);
      const missing = { from: { slot: 3, part: 1 }, throughSlot: 5, preferredId: 'c2' };
      await store.write([block(7, ['1/0', '1/1'])], () => ({ throughSlot: 7, missing }));
      store = await subject.reopen();
      expect([store.extent, store.jobCount]).toEqual([{ throughSlot: 7, missing }, 2]);
      expect(text(store.records({ slot: 7, part: 0 }))).toBe('records of 7');
      expect(store.records({ slot: 7, part: 1 })).toBeUndefined();
      await store.write([], (extent) => ({ ...extent, missing: undefined }));
      store = await subject.reopen();
      expect([store.extent, store.jobCount]).toEqual([{ throughSlot: 7, missing: undefined }, 2]);
    });

    test('prunes no block from a slot on that is to be kept, though its write begins before', async () => {
      for (const slots of [[1], [2, 3], [4]])
        await store.write(
          slots.map((slot) => block(slot, [`${String(slot)}/0`])),
          through(4),
        );
      expect([await store.prune({ ...ALL, keptFromSlot: 0 }), await store.prune({ ...ALL, keptFromSlot: 3 })]).toEqual([
        0, 1,
      ]);
      expect(keysOf(store.blocksFrom({ slot: 0, part: 0 }, 4, 1_000))).toEqual(['2.0', '3.0', '4.0']);
    });

    test('writes that are under way together are all there, and see each other’s extent', async () => {
      const slots = [1, 2, 3, 4, 5];
      const add = (slot: number) =>
        store.write([block(slot, ['1/0'])], (extent) => through(extent.throughSlot + slot)(extent));
      await Promise.all([...slots.map(add), store.prune({ maxJobs: 100, finishedBeforeMs: 0 })]);
      expect([store.jobCount, store.extent.throughSlot]).toEqual([5, 15]);
    });
  });
}

function readTests(store: () => HistoryStore): void {
  test('slots that submitted more jobs than a call takes arguments are listed like others', async () => {
    const many = 130_000;
    const jobs = Array.from({ length: 2 * many }, (_, at) => (at % 2 === 0 ? 40 : (at - 1) / 2));
    await store().write([block(50, ['20/7']), block(51, [], { jobs })], through(51));
    const found = store().jobsBelow(undefined, many + 1);
    expect([found.length, found[0]?.index, found.at(-1)?.slot]).toEqual([many + 1, many - 1, 20]);
  });

  test('a job is found in each block that has it, newest first, whatever the order of writes', async () => {
    await store().write([block(40, ['20/3', '2/1']), block(41, ['20/4'])], through(41));
    await store().write([block(50, ['20/3'])], through(50));
    await store().write([block(30, ['20/3'], { part: 2 }), block(31, ['19/3', '20/0'])], through(50));
    expect(keysOf(store().blocksOf({ slot: 20, index: 3 }))).toEqual(['50.0', '40.0', '30.2']);
    expect(keysOf(store().blocksOf({ slot: 2, index: 1 }))).toEqual(['40.0']);
    for (const job of [
      { slot: 20, index: 1 },
      { slot: 3, index: 3 },
      { slot: 2 ** 40, index: 0 },
    ]) {
      expect(keysOf(store().blocksOf(job))).toEqual([]);
    }
  });

  test('jobs are listed newest first, each once, from below one', async () => {
    await store().write([block(100, ['1/0', '15/2', '16/0', '90/1']), block(101, ['15/10', '33/0'])], through(101));
    await store().write([block(102, ['15/2', '2/1048575'])], through(102));
    const all = [
      '90/1 in 100.0',
      '33/0 in 101.0',
      '16/0 in 100.0',
      '15/10 in 101.0',
      '15/2 in 102.0',
      '2/1048575 in 102.0',
      '1/0 in 100.0',
    ];
    expect(listed(store())).toEqual(all);
    expect(listed(store(), undefined, 3)).toEqual(all.slice(0, 3));
    expect(listed(store(), '16/0', 2)).toEqual(all.slice(3, 5));
    expect(listed(store(), '15/3')).toEqual(all.slice(4));
    expect(listed(store(), '1/0')).toEqual([]);
    expect(listed(store(), `${String(2 ** 45)}/7`)).toEqual(all);
  });

  test('blocks are read in their order, up to a slot and a size', async () => {
    await store().write([block(5, ['1/0']), block(5, ['1/1'], { part: 1 }), block(9, ['2/0'])], through(9));
    await store().write([block(2, ['1/5'])], through(9));
    const read = (slot: number, part: number, throughSlot = 100, maxBytes = 1_000) =>
      keysOf(store().blocksFrom({ slot, part }, throughSlot, maxBytes));
    expect(read(0, 0)).toEqual(['2.0', '5.0', '5.1', '9.0']);
    expect(read(5, 1)).toEqual(['5.1', '9.0']);
    expect(read(3, 0, 5)).toEqual(['5.0', '5.1']);
    expect(read(0, 0, 100, 30)).toEqual(['2.0', '5.0']);
    expect(read(0, 0, 100, 1)).toEqual(['2.0']);
    expect(read(10, 0)).toEqual([]);
    expect(text(store().blocksFrom({ slot: 9, part: 0 }, 9, 1)[0]?.records)).toBe('records of 9');
  });
}

function termTests(store: () => HistoryStore): void {
  test('jobs are found by their terms: all of them, one word of each, newest first, across writes', async () => {
    const terms = (words: Readonly<Record<number, readonly number[]>>): Partial<HistoryBlock> => {
      return { terms: new Map(Object.entries(words).map(([term, numbers]) => [Number(term), numbers])) };
    };
    const first = block(900, ['1/0', '255/7', '256/0', '800/2'], terms({ 1: [0, 1, 2, 3], 2: [0, 3], 3: [1] }));
    await store().write([first, block(901, ['255/9'], terms({ 1: [0], 3: [0] }))], through(901));
    await store().write([block(950, ['255/8', '940/1'], terms({ 1: [0, 1], 2: [0], 65535: [1] }))], through(950));
    const found = (wanted: readonly (readonly number[])[], below?: string): string[] => {
      const [slot = 0, index = 0] = below?.split('/').map(Number) ?? [];
      const jobs: string[] = [];
      let from: number | undefined;
      do {
        const some = store().jobsWith(wanted, below === undefined ? undefined : { slot, index }, from);
        jobs.push(...some.jobs.map((job) => `${String(job.slot)}/${String(job.index)}`));
        from = some.next;
      } while (from !== undefined);
      return jobs;
    };
    expect(found([[1]])).toEqual(['940/1', '800/2', '256/0', '255/9', '255/8', '255/7', '1/0']);
    expect(found([[1], [2]])).toEqual(['800/2', '255/8', '1/0']);
    expect(found([[2, 3], [1]])).toEqual(['800/2', '255/9', '255/8', '255/7', '1/0']);
    expect(found([[65535]])).toEqual(['940/1']);
    expect(found([[2], [3]])).toEqual([]);
    expect(found([[4], [1]])).toEqual([]);
    expect(found([[1]], '255/8')).toEqual(['255/7', '1/0']);
    await store().prune({ maxJobs: 2, finishedBeforeMs: 0 });
    expect(found([[1]])).toEqual(['940/1', '255/8']);
    expect(store().isIndexed).toBe(true);
  });
}

function pruneTests(store: () => HistoryStore): void {
  test('the oldest go, by number and by age, with all that leads to them', async () => {
    for (const slot of [10, 20, 30, 40])
      await store().write([block(slot, ['1/0', `${String(slot)}/1`])], through(slot));
    expect(await store().prune({ maxJobs: 8, finishedBeforeMs: 10 })).toBe(0);
    expect(await store().prune({ maxJobs: 5, finishedBeforeMs: 0 })).toBe(2);
    expect([store().jobCount, keysOf(store().blocksFrom({ slot: 0, part: 0 }, 100, 1_000))]).toEqual([
      6,
      ['20.0', '30.0', '40.0'],
    ]);
    expect(await store().prune({ maxJobs: 100, finishedBeforeMs: 31 })).toBe(4);
    expect(keysOf(store().blocksOf({ slot: 1, index: 0 }))).toEqual(['40.0']);
    expect(listed(store())).toEqual(['40/1 in 40.0', '1/0 in 40.0']);
    expect(await store().prune(ALL)).toBe(2);
    expect([store().jobCount, listed(store()), store().extent.throughSlot]).toEqual([0, [], 40]);
  });

  test('more than one transaction takes is pruned in one call', async () => {
    for (let write = 0; write < 7; write += 1) {
      const slots = Array.from({ length: 300 }, (_none, index) => 1 + write * 300 + index);
      await store().write(
        slots.map((slot) => block(slot, [`${String(slot)}/0`])),
        through(write * 300 + 300),
      );
    }
    expect(await store().prune({ maxJobs: 300, finishedBeforeMs: 0 })).toBe(1_800);
    expect([store().jobCount, listed(store(), undefined, 1_000).length]).toEqual([300, 300]);
    expect(keysOf(store().blocksFrom({ slot: 0, part: 0 }, 1_801, 1_000))).toEqual(['1801.0']);
  });
}
