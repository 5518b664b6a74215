import fc from 'fast-check';
import type { StateChange } from './state-record.js';
import { count, text } from '../../record-declarations/cells.js';
import { record } from '../../record-declarations/records.js';
import { checkpointKey } from './checkpoint-keys.js';
import { HashSum } from './hash-sum.js';
import { Row, RowTable } from './rows.js';
import type { RowKind } from './rows.js';

class Note extends Row {
  constructor(
    readonly name: string,
    public size = 0,
  ) {
    super();
  }
}

const KIND: RowKind<Note, { readonly name: string; readonly size: number }> = {
  letter: 'x',
  shape: record({ name: text, size: count }),
  valueOf: ({ name, size }) => ({ name, size }),
  rowsPerPage: 4,
};

/** A row table together with the checkpoint that its changes add up to. */
class Table {
  readonly sum = new HashSum();
  readonly rows = new RowTable(KIND, this.sum);
  readonly checkpoint = new Map<string, unknown>();

  add(...names: readonly string[]): Note[] {
    const notes = names.map((name) => new Note(name));
    for (const note of notes) this.rows.add(note);
    return notes;
  }

  take(): readonly StateChange[] {
    const changes: StateChange[] = [];
    this.rows.settle();
    this.rows.take(changes);
    for (const { key, value } of changes) {
      if (value === undefined) this.checkpoint.delete(key);
      else this.checkpoint.set(key, value);
    }
    return changes;
  }

  hash(): string {
    this.rows.settle();
    return this.sum.digest([]);
  }

  hashFromNothing(): string {
    const sum = new HashSum();
    this.rows.addAllTo(sum);
    return sum.digest([]);
  }
}

const page = (number: number): string => checkpointKey('x', number);

describe('rows', () => {
  it('lie in pages in the order in which they came, and only pages with a change are written', () => {
    const table = new Table();
    const notes = table.add('a', 'b', 'c', 'd', 'e');
    expect(table.take().map(({ key }) => key)).toEqual([page(1), page(2)]);
    expect(table.take()).toEqual([]);
    (notes[4] as Note).size = 7;
    table.rows.change(notes[4] as Note);
    expect(table.take()).toEqual([{ key: page(2), value: [1, [['e'], [7]]] }]);
  });

  it('that come and go between two takes leave no trace', () => {
    const table = new Table();
    const before = table.hash();
    for (const note of table.add('a', 'b', 'c', 'd', 'e', 'f')) table.rows.remove(note);
    expect(table.hash()).toBe(before);
    expect(table.take()).toEqual([]);
    expect([...table.rows.records()]).toEqual([]);
  });

  it('that go from within a page leave the others there, and the last of a page takes it along', () => {
    const table = new Table();
    const [a, b, c, d] = table.add('a', 'b', 'c', 'd', 'e') as [Note, Note, Note, Note, Note];
    table.take();
    table.rows.remove(b);
    table.rows.remove(d);
    expect(table.take()).toEqual([{ key: page(1), value: [2, [['a', 'c'], [0]]] }]);
    table.rows.remove(a);
    table.rows.remove(c);
    expect(table.take()).toEqual([{ key: page(1), value: undefined }]);
    expect([...table.rows.records()].map(({ key }) => key)).toEqual([page(2)]);
  });

  it('come once and leave once', () => {
    const table = new Table();
    const [note] = table.add('a') as [Note];
    expect(() => table.rows.add(note)).toThrow('a row comes once');
    table.rows.remove(note);
    expect(() => table.rows.remove(note)).toThrow('a row leaves once');
    expect(() => table.rows.change(note)).toThrow('a row that changes is there');
  });

  it.each<[string, unknown]>([
    ['no list', 7],
    ['no rows', [0, [['a'], [0]]]],
    ['more rows than a page may have', [257, [['a'], [0]]]],
    ['a count that is none', ['1', [['a'], [0]]]],
  ])('are not restored from a page with %s', (_, value) => {
    expect(new Table().rows.restore(1, value, ({ name, size }) => new Note(name, size))).toBe(false);
  });

  it('that were prepared are not read again for the hash or the checkpoint', () => {
    const table = new Table();
    table.add(...'abcdefghij'.split(''));
    expect([4, 4, 4, 4].map((rows) => table.rows.prepare(rows))).toEqual([4, 4, 2, 0]);
    const valueOf = jest.spyOn(KIND, 'valueOf');
    expect(table.take()).toHaveLength(3);
    expect(valueOf).not.toHaveBeenCalled();
    valueOf.mockRestore();
  });

  it('are the same by checkpoint, by hash and by count after any changes, and go on so when they are restored', () => {
    const step = fc.record({
      do: fc.constantFrom('add', 'add', 'change', 'remove', 'remove', 'prepare', 'take', 'restore'),
      pick: fc.nat(),
    });
    fc.assert(
      fc.property(fc.array(step, { minLength: 10, maxLength: 150, size: 'max' }), (steps) => {
        let table = new Table();
        let notes: Note[] = [];
        for (const [at, it] of steps.entries()) {
          const place = it.pick % (notes.length || 1);
          const note = notes[place];
          if (it.do === 'add') notes.push(...table.add(`n${at}`));
          if (it.do === 'change' && note !== undefined) {
            note.size = at;
            table.rows.change(note);
          }
          if (it.do === 'remove' && note !== undefined) {
            table.rows.remove(note);
            notes.splice(place, 1);
          }
          if (it.do === 'prepare') expect(table.rows.prepare(2)).toBeLessThan(2 + KIND.rowsPerPage);
          if (it.do === 'take' || it.do === 'restore') {
            const atMost = table.rows.changedCount;
            expect(table.take().length).toBeLessThanOrEqual(atMost);
            expect(table.rows.changedCount).toBe(0);
            const records = Array.from(table.rows.records(), ({ key, value }) => [key, value]);
            expect(Object.fromEntries(table.checkpoint)).toEqual(Object.fromEntries(records));
          }
          if (it.do === 'restore') {
            const restored = new Table();
            const found: Note[] = [];
            for (const { key, value } of [...table.rows.records()].reverse()) {
              restored.checkpoint.set(key, value);
              const make = ({ name, size }: { name: string; size: number }): Note => {
                found.push(new Note(name, size));
                return found.at(-1) as Note;
              };
              const number = Number.parseInt(key.slice(2), 32);
              expect(restored.rows.restore(number, value, make)).toBe(true);
              expect(restored.rows.restore(number, value, make)).toBe(false);
            }
            expect(restored.hash()).toBe(table.hash());
            expect(found.map(({ name }) => name).sort()).toEqual(notes.map(({ name }) => name).sort());
            table = restored;
            notes = found;
          }
          expect(table.hash()).toBe(table.hashFromNothing());
        }
      }),
      { numRuns: 60 },
    );
  });
});
