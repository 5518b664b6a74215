import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { BatchChange, BlockKey, BlockShare, HistoryBlock, HistoryExtent, HistoryStore } from '@synod/storage';

/** A HistoryStore adapter under test, with its own empty storage. */
export interface HistoryStoreSubject {
  readonly store: HistoryStore;
  /** Closes the store and opens its storage again. */
  reopen(): Promise<HistoryStore>;
  /** Closes the store and deletes its storage. */
  dispose(): Promise<void>;
}

function share(group: string, jobs: number, atMs: number, numbers?: readonly number[]): BlockShare {
  return { group, jobs, bytes: 10 * jobs, oldestMs: atMs, newestMs: atMs + 1, numbers };
}

const key = (slot: number): BlockKey => ({ slot, part: 0 });

/** Removes the first blocks of these slots from the batch that starts with `batchSlot`. */
function removal(batchSlot: number, slots: readonly number[]): BatchChange {
  return { batch: key(batchSlot), removed: slots.map(key), replaced: [] };
}

/** Builds the history block for a log slot, containing the given jobs. */
function block(slot: number, jobs: readonly string[], changes: Partial<HistoryBlock> = {}): HistoryBlock {
  return {
    slot,
    part: 0,
    shares: [share('all', jobs.length, slot)],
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

const listed = (store: HistoryStore, below?: string, limit = 100): string[] => {
  const [slot = 0, index = 0] = below?.split('/').map(Number) ?? [];
  const jobs = store.jobsBelow(below === undefined ? undefined : { slot, index }, limit);
  return jobs.map((job) => `${String(job.slot)}/${String(job.index)} in ${keysOf([job.block]).join()}`);
};

function foundAbove(
  store: HistoryStore,
  wanted: readonly (readonly number[])[],
  slot: number,
  index: number,
): string[] {
  const jobs: string[] = [];
  let from: number | undefined;
  do {
    const some = store.jobsAbove(wanted, { slot, index }, from);
    jobs.push(...Array.from(some.jobs, (job) => `${String(job.slot)}/${String(job.index)}`));
    from = some.next;
  } while (from !== undefined);
  return jobs;
}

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
    groupTests(() => store);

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

    test('groups and notes are there after a reopening, and a note without a value is deleted', async () => {
      await store.write([block(7, ['1/0', '1/1']), block(8, ['2/0'])], through(8));
      await store.rewrite([removal(7, [7])], new Map(Object.entries({ first: { at: 1 }, second: { at: 2 } })));
      await store.rewrite([], new Map([['first', undefined]]));
      store = await subject.reopen();
      expect([store.isGrouped, [...store.groups]]).toEqual([true, [['all', { jobs: 1, bytes: 10 }]]]);
      expect([...store.notes]).toEqual([['second', { at: 2 }]]);
    });

    test('writes that are under way together are all there, and see each other’s extent', async () => {
      const slots = [1, 2, 3, 4, 5];
      const add = (slot: number) =>
        store.write([block(slot, ['1/0'])], (extent) => through(extent.throughSlot + slot)(extent));
      await Promise.all([...slots.map(add), store.rewrite([removal(1, [1])])]);
      expect([store.jobCount, store.extent.throughSlot]).toEqual([4, 15]);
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

  test('a lookup sees the writes since the last lookup, also after lookups of many other slots', async () => {
    const slots = [20, 120, 220, 320, 420, 520];
    const blocksOfAll = () => slots.map((slot) => keysOf(store().blocksOf({ slot, index: 0 })));
    await store().write(
      [
        block(
          600,
          slots.map((slot) => `${slot}/0`),
        ),
      ],
      through(600),
    );
    expect([blocksOfAll(), blocksOfAll()]).toEqual(Array(2).fill(slots.map(() => ['600.0'])));
    await store().write([block(601, ['520/0'])], through(601));
    expect(keysOf(store().blocksOf({ slot: 520, index: 0 }))).toEqual(['601.0', '600.0']);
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
        jobs.push(...Array.from(some.jobs, (job) => `${String(job.slot)}/${String(job.index)}`));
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
    for (const wanted of [[[1]], [[1], [2]], [[2, 3], [1]], [[65535]], [[2], [3]]]) {
      expect(foundAbove(store(), wanted, 0, 0)).toEqual(found(wanted).reverse());
    }
    for (const wanted of [[], [[1]]]) {
      expect(foundAbove(store(), wanted, 255, 7)).toEqual(['255/8', '255/9', '256/0', '800/2', '940/1']);
    }
    await store().rewrite([{ batch: key(900), removed: [], replaced: [block(900, ['255/7', '800/2'])] }]);
    expect(found([[1]])).toEqual(['940/1', '800/2', '255/9', '255/8', '255/7']);
    expect(found([[2]])).toEqual(['800/2', '255/8']);
    await store().rewrite([removal(900, [900, 901])]);
    expect(found([[1]])).toEqual(['940/1', '255/8']);
    expect(store().isIndexed).toBe(true);
  });
}

function groupTests(store: () => HistoryStore): void {
  const batchesOf = (group: string): string[] =>
    keysOf(
      store()
        .sharesOf(group, undefined, 100)
        .map(({ batch }) => batch),
    );

  test('a group has its total, and its batches in the order of their oldest jobs', async () => {
    const mixed = [share('a', 2, 500, [0, 2]), share('ab', 1, 400, [1])];
    const blocks = [
      block(10, ['1/0', '1/1', '1/2'], { shares: mixed }),
      block(11, ['2/0'], { shares: [share('a', 1, 300)] }),
    ];
    await store().write(blocks, through(11));
    await store().write([block(20, ['3/0'], { shares: [share('a', 1, 100)] })], through(20));
    expect(Object.fromEntries(store().groups)).toEqual({ a: { jobs: 4, bytes: 40 }, ab: { jobs: 1, bytes: 10 } });
    const [first] = store().sharesOf('a', undefined, 1);
    expect(first).toEqual({ batch: key(20), jobs: 1, bytes: 10, oldestMs: 100 });
    expect(store().sharesOf('a', first, 10)).toEqual([{ batch: key(10), jobs: 3, bytes: 30, oldestMs: 300 }]);
    expect(store().batch(key(10))[0]?.shares).toEqual(mixed);
    expect([store().batchOf(key(10)), store().batchOf(key(11)), store().batchOf(key(12))]).toEqual([
      key(10),
      key(10),
      undefined,
    ]);
  });

  test('a batch that loses jobs keeps its name and its other jobs, and nothing leads to the lost ones', async () => {
    await store().write([block(10, ['1/0']), block(11, ['1/1', '40/0']), block(12, ['1/0', '2/0'])], through(12));
    const replacement = block(11, ['1/1'], { records: Buffer.from('fewer'), shares: [share('kept', 1, 11)] });
    await store().rewrite([{ batch: key(10), removed: [key(10)], replaced: [replacement] }]);
    expect(listed(store())).toEqual(['2/0 in 12.0', '1/1 in 11.0', '1/0 in 12.0']);
    expect([...store().blocksOf({ slot: 1, index: 0 })]).toEqual([{ ...key(12), batch: key(10) }]);
    expect([store().has(key(10)), text(store().records(key(11))), store().jobCount]).toEqual([false, 'fewer', 3]);
    expect([batchesOf('all'), batchesOf('kept')]).toEqual([['10.0'], ['10.0']]);

    await store().rewrite([removal(10, [11, 12])]);
    expect([store().jobCount, listed(store()), store().groups.size, batchesOf('all')]).toEqual([0, [], 0, []]);
    expect([store().batch(key(10)), store().extent.throughSlot]).toEqual([[], 12]);
  });

  test('blocks that are fetched again between the blocks of a batch leave that batch intact', async () => {
    await store().write([block(10, ['1/0']), block(11, ['2/0']), block(12, ['3/0'])], through(12));
    await store().rewrite([removal(10, [10, 11])]);
    await store().write([block(10, ['1/0']), block(11, ['2/0'])], through(12));
    expect([store().batchOf(key(11)), store().batchOf(key(12))]).toEqual([key(11), key(10)]);
    await store().rewrite([removal(11, [11])]);
    expect([store().jobCount, listed(store())]).toEqual([1, ['3/0 in 12.0']]);
  });
}
