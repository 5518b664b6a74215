import { JobsError } from './jobs-error.js';
import { count, flag, integer, labels, only, optional, orUndefined, text, texts, word } from './cells.js';
import { HashLanes } from './hash-lanes.js';
import { choice, encodedOnce, list, LONG_LIST_ITEMS, record } from './records.js';
import { readAll, readOne, writeOne } from './shape.js';
import type { Shape } from './shape.js';

const fruit = record({ name: text, weight: count });
const basket = record({ owner: text, fruits: list(fruit), note: optional(text) });

function problemOf(read: () => unknown): string | undefined {
  try {
    read();
    return undefined;
  } catch (error) {
    if (error instanceof JobsError) return error.facts.code;
    throw error;
  }
}

describe('a column', () => {
  it('has one cell when all its values are equal, and one for each when not', () => {
    expect(text.write(['a', 'a', 'a'])).toEqual(['a']);
    expect(text.write(['a', 'b', 'a'])).toEqual(['a', 'b', 'a']);
    expect(texts.write([['a'], ['a']])).toEqual([['a']]);
    expect(labels.write([{ a: '1', b: '2' }, { b: '2', a: '1' }])).toEqual([{ a: '1', b: '2' }]); // oxfmt-ignore
  });

  it('of equal records is read as one object, in a list as well', () => {
    const pear = { name: 'pear', weight: 3 };
    const baskets = ['ann', 'bob'].map((owner) => ({ owner, fruits: [{ ...pear }, { ...pear }] }));
    const read = readAll(basket, basket.write(baskets), 2);
    expect(read).toEqual(baskets);
    expect(read[0]?.fruits).toBe(read[1]?.fruits);
    expect(read[0]?.fruits[0]).toBe(read[0]?.fruits[1]);
  });
});

describe('a record with a new optional field at its end', () => {
  const older = record({ owner: text });
  const newer = record({ owner: text, note: optional(text), size: orUndefined(count), urgent: optional(only(true)) });

  it('reads what was written before the field was there', () => {
    const column = older.write([{ owner: 'ann' }, { owner: 'bob' }]);
    expect(readAll(newer, column, 2)).toEqual([{ owner: 'ann' }, { owner: 'bob' }]);
    expect(Object.keys(readOne(newer, writeOne(older, { owner: 'ann' })))).toEqual(['owner', 'size']);
  });

  it('is written as before where the field has no value', () => {
    expect(newer.write([{ owner: 'ann', size: undefined }])).toEqual(older.write([{ owner: 'ann' }]));
  });

  it('is found damaged by a program that does not know the field, where it has a value', () => {
    const column = newer.write([{ owner: 'ann', size: undefined, note: 'n' }]);
    expect(problemOf(() => readOne(older, column))).toBe('recordDamaged');
  });
});

describe('the hash', () => {
  const hashOf = <Value>(shape: Shape<Value>, value: Value): string => {
    const lanes = new HashLanes().begin(0);
    shape.mix(lanes, value);
    const { a, b } = lanes.finish();
    return `${a} ${b}`;
  };

  it('differs for lists and texts that split the same content differently', () => {
    const pairs = record({ left: texts, right: texts });
    const all = [
      { left: ['a', 'b'], right: [] },
      { left: ['a'], right: ['b'] },
      { left: [], right: ['a', 'b'] },
      { left: ['ab'], right: [] },
      { left: ['', 'ab'], right: [] },
    ];
    expect(new Set(all.map((value) => hashOf(pairs, value))).size).toBe(all.length);
  });

  it('differs for what is absent, empty and 0, and for each kind of a choice', () => {
    const sized = record({ size: orUndefined(integer), name: optional(text), on: flag });
    const all = [{}, { size: 0 }, { size: -1 }, { size: 2 ** 32 }, { name: '' }, { name: 'a' }, { on: true }];
    const hashes = all.map((value) => hashOf(sized, { size: undefined, on: false, ...value }));
    expect(new Set(hashes).size).toBe(all.length);
    const kinds = choice('kind', { a: record({ kind: only('a') }), b: record({ kind: only('b') }) });
    expect(hashOf(kinds, { kind: 'a' })).not.toBe(hashOf(kinds, { kind: 'b' }));
  });
});

describe('the limit of a list', () => {
  const numbers = list(count);
  const sequence = (length: number, first: number) => Array.from({ length }, (_, at) => first + at);

  it('applies to each list, however many are written together', () => {
    const lists = [sequence(600_000, 0), sequence(600_000, 1)];
    expect(readAll(numbers, numbers.write(lists), 2).map((it) => it.at(-1))).toEqual([599_999, 600_000]);
  });

  it('lets many long lists of one item share their memory', () => {
    const lists = readAll(numbers, [Array<number>(1_000).fill(2 ** 20), [7]], 1_000);
    expect(new Set(lists).size).toBe(1);
    expect(lists[0]?.length).toBe(2 ** 20);
  });

  it('stops the writer too', () => {
    expect(() => writeOne(numbers, sequence(2 ** 20 + 1, 0))).toThrow('a list can be read back');
  });
});

describe('a damaged column', () => {
  it.each<[string, Shape<unknown>, unknown, number]>([
    ['a length that would take all memory', list(text), [[2 ** 50], ['a']], 1],
    ['lengths that its items do not fill', list(text), [Array<number>(1_000).fill(2 ** 20), ['a', 'b']], 1_000],
    ['a length with a fraction', list(text), [[0.5, 0.5], ['a']], 2],
    ['a negative length', list(text), [[-1, 2], ['a']], 2],
    ['a length that is no number', list(text), [['1'], ['a']], 1],
    ['fewer cells than rows', text, ['a', 'b'], 3],
    ['more cells than rows', text, ['a', 'b'], 1],
    ['no cell', text, [], 1],
    ['an unknown word', word('a', 'b'), ['toString'], 1],
    ['a count below 0', count, [-1], 1],
    ['an integer that is not safe', integer, [2 ** 60], 1],
    ['more fields than are declared', fruit, [['a'], [1], [1]], 1],
    ['a field less', fruit, [['a']], 1],
    ['an unknown kind', choice('kind', { a: record({ kind: only('a') }) }), ['constructor', []], 1],
    ['something where nothing but one word may be', only('a'), ['a'], 1],
    ['a place too few', orUndefined(text), [['a'], [1]], 2],
  ])('is found when it has %s', (_, shape, column, rows) => {
    expect(problemOf(() => readAll(shape, column, rows))).toBe('recordDamaged');
  });
});

describe('a long list that is encoded once', () => {
  const plain = list(fruit);
  const fruits = (name: string) => Array.from({ length: LONG_LIST_ITEMS }, (_, weight) => ({ name, weight }));

  function counted() {
    const write = jest.fn((values: Parameters<typeof plain.write>[0]) => plain.write(values));
    return { write, shape: encodedOnce({ ...plain, write }) };
  }

  it('gives the same column as any list, alone, with itself and with another list', () => {
    const { shape } = counted();
    const pears = fruits('pear');
    for (const values of [[pears], [pears, pears], [pears, fruits('plum')], [pears, []], [pears]]) {
      expect(shape.write(values)).toEqual(plain.write(values));
    }
  });

  it('is not encoded again when it is written again', () => {
    const { shape, write } = counted();
    const pears = fruits('pear');
    for (const values of [[pears], [pears], [pears, pears]]) shape.write(values);
    expect(write).toHaveBeenCalledTimes(1);
  });

  it('is not encoded at all after it was decoded', () => {
    const { shape, write } = counted();
    const column = writeOne(plain, fruits('pear'));
    expect(writeOne(shape, readOne(shape, column))).toEqual(column);
    expect(write).not.toHaveBeenCalled();
  });

  it('keeps its own column when it was decoded together with another list', () => {
    const { shape } = counted();
    const read = readAll(shape, plain.write([fruits('pear'), fruits('plum')]), 2);
    expect(shape.write(read.slice(0, 1))).toEqual(writeOne(plain, fruits('pear')));
  });
});
