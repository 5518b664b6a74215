import { assert } from '@synod/base';
import { ABSENT, areEqual, damaged, spread } from './shape.js';
import type { OptionalShape, Shape, ValueOf } from './shape.js';
import { HashLanes } from './hash-lanes.js';
import { choiceLevels, listLevels, recordLevels } from './levels.js';
import type { Levels } from './levels.js';

/** The fields of a record, in their order on disk. A new field must be optional and go at the end (ADR 0004). */
export type Fields = Readonly<Record<string, Shape<unknown>>>;

type OptionalNames<Declared extends Fields> = {
  [Name in keyof Declared]: Declared[Name] extends OptionalShape<unknown> ? Name : never;
}[keyof Declared];

type Flat<Type> = { [Name in keyof Type]: Type[Name] };

/** The TypeScript type of a record with these fields. */
export type RecordOf<Declared extends Fields> = Flat<
  { readonly [Name in keyof Omit<Declared, OptionalNames<Declared>>]: ValueOf<Declared[Name]> } & {
    readonly [Name in OptionalNames<Declared>]?: Exclude<ValueOf<Declared[Name]>, undefined>;
  }
>;

/** The declaration of a record type. It exposes its field declarations, so that other record types can reuse them. */
export interface RecordShape<Declared extends Fields> extends Shape<RecordOf<Declared>> {
  readonly fields: Declared;
}

type AnyRecord = Record<string, unknown>;

export function record<const Declared extends Fields>(fields: Declared): RecordShape<Declared> {
  return new DeclaredRecord(fields) as unknown as RecordShape<Declared>;
}

/**
 * Encodes, decodes, hashes and compares one type of record. The code for each of these is generated on first use,
 * because a program needs only a few of them, and generating all would slow its start.
 */
class DeclaredRecord implements Shape<AnyRecord> {
  readonly levels: Levels<AnyRecord>;
  private readonly fieldCount: number;
  private readColumns: ColumnsReader | undefined;

  constructor(readonly fields: Fields) {
    this.levels = recordLevels(fields);
    this.fieldCount = Object.keys(fields).length;
  }

  get write(): Shape<AnyRecord>['write'] {
    return this.keep('write', writer(this.fields));
  }

  get mix(): Shape<AnyRecord>['mix'] {
    return this.keep('mix', mixer(this.fields));
  }

  get equal(): Shape<AnyRecord>['equal'] {
    return this.keep('equal', comparer(this.fields));
  }

  read(column: unknown, count: number): readonly AnyRecord[] {
    if (!Array.isArray(column) || column.length > this.fieldCount) throw damaged('has no list of columns');
    this.readColumns ??= reader(this.fields);
    return this.readColumns(column, count);
  }

  /**
   * Caches a generated function. The function is stored as an own property of this object, so later accesses find it
   * directly and no longer call the getter of the same name.
   */
  private keep<Made>(name: keyof Shape<AnyRecord>, made: Made): Made {
    Object.defineProperty(this, name, { value: made });
    return made;
  }
}

type ColumnsReader = (columns: readonly unknown[], count: number) => readonly AnyRecord[];

// The functions below are generated from source text so that they access fields by literal name. V8 then knows each
// field's offset, which makes encoding, decoding and hashing several times faster. The names come only from
// declarations in this library.
/* eslint-disable no-restricted-globals */
/* oxlint-disable typescript/no-implied-eval */

/**
 * Generates the function that encodes a list of records, one field at a time. If a field has the same value (by `===`)
 * in all records, as most fields do, that value is written only once.
 */
function writer(fields: Fields): Shape<AnyRecord>['write'] {
  const steps = Object.keys(fields).map((name, at) => {
    const field = `[${JSON.stringify(name)}]`;
    return `cell = values[0]${field};
      for (same = 1; same < values.length && values[same]${field} === cell; ) same += 1;
      if (same < values.length) columns.push(shape${at}.write(values.map((value) => value${field})));
      else columns.push(cell === undefined ? ${ABSENT} : shape${at}.write([cell]));`;
  });
  const body = `const columns = []; let cell, same; ${steps.join(' ')}
    while (columns.length > 0 && columns[columns.length - 1] === ${ABSENT}) columns.pop();
    return columns;`;
  return withShapes(fields, `(values) => { ${body} }`) as Shape<AnyRecord>['write'];
}

function mixer(fields: Fields): Shape<AnyRecord>['mix'] {
  const calls = Object.keys(fields).map((name, at) => `shape${at}.mix(lanes, value[${JSON.stringify(name)}]);`);
  return withShapes(fields, `(lanes, value) => { ${calls.join(' ')} }`) as Shape<AnyRecord>['mix'];
}

function comparer(fields: Fields): Shape<AnyRecord>['equal'] {
  const checks = Object.keys(fields).map((name, at) => {
    const [left, right] = ['left', 'right'].map((side) => `${side}[${JSON.stringify(name)}]`);
    return `if (${left} !== ${right} && !shape${at}.equal(${left}, ${right})) return false;`;
  });
  const body = `if (left === right) return true; ${checks.join(' ')} return true;`;
  return withShapes(fields, `(left, right) => { ${body} }`) as Shape<AnyRecord>['equal'];
}

/**
 * Compiles the source code `text` into a function. In that code, the variable `shape0` is the encoder and decoder
 * (`Shape`) of the record's first field, `shape1` that of the second field, and so on.
 */
function withShapes(fields: Fields, text: string): unknown {
  const shapes = Object.values(fields);
  const make = new Function(...shapes.map((_, at) => `shape${at}`), `return ${text}`);
  return (make as (...shapes: unknown[]) => unknown)(...shapes);
}

/**
 * Generates the function that decodes a list of records. Each field is decoded to an array with that field's value for
 * every record. If an array has only one element, all records share that value. If that is so for every field, only one
 * record is built.
 */
function reader(fields: Fields): ColumnsReader {
  const reads: string[] = [];
  const always: string[] = [];
  const sometimes: string[] = [];
  for (const [at, [name, shape]] of Object.entries(fields).entries()) {
    reads.push(`const values${at} = shape${at}.read(columns[${at}] ?? ${ABSENT}, count);
      if (values${at}.length !== 1) size = count;`);
    const cell = `values${at}[values${at}.length === 1 ? 0 : row]`;
    if ('isOptional' in shape) {
      sometimes.push(`cell = ${cell}; if (cell !== undefined) made[${JSON.stringify(name)}] = cell;`);
    } else always.push(`${JSON.stringify(name)}: ${cell}`);
  }
  const body = `let size = 1, cell; ${reads.join(' ')}
    const rows = new Array(size);
    for (let row = 0; row < size; row += 1) {
      const made = { ${always.join(', ')} }; ${sometimes.join(' ')}
      rows[row] = made;
    }
    return rows;`;
  return withShapes(fields, `(columns, count) => { ${body} }`) as ColumnsReader;
}
/* oxlint-enable typescript/no-implied-eval */
/* eslint-enable no-restricted-globals */

/**
 * Declares a union of record types that are told apart by the field named `tag`. Each record type must declare that
 * field as `only(NAME)`, where NAME is the key under which the type is listed in the union.
 */
export function choice<Tag extends string, const Kinds extends Readonly<Record<string, Shape<unknown>>>>(
  tag: Tag,
  kinds: Kinds,
): Shape<ValueOf<Kinds[keyof Kinds]>> {
  const shapes = kinds as unknown as Readonly<Record<string, Shape<AnyRecord>>>;
  const shapeOf = (kind: unknown): Shape<AnyRecord> => {
    if (typeof kind !== 'string' || !Object.hasOwn(shapes, kind)) throw damaged(`has an unknown ${tag}`);
    return shapes[kind] as Shape<AnyRecord>;
  };
  const declared: Shape<AnyRecord> = {
    write(values) {
      const [first] = values as readonly [AnyRecord];
      if (values.every((value) => value[tag] === first[tag])) {
        return [first[tag], shapeOf(first[tag]).write(values)];
      }
      const tags = values.map((value) => value[tag] as string);
      const found = [...new Set(tags)];
      const columns = found.map((kind) => shapeOf(kind).write(values.filter((value) => value[tag] === kind)));
      return [tags, ...columns];
    },
    read(column, count) {
      const [tags, ...columns] = listOf(column, `has no ${tag}`);
      if (typeof tags === 'string') return shapeOf(tags).read(columns[0], count);
      const kinds = listOf(tags, `has no ${tag}`) as readonly string[];
      if (kinds.length !== count) throw damaged(`does not say the ${tag} of all`);
      const found = [...new Set(kinds)];
      const rows = found.map((kind, at) => {
        const size = kinds.filter((it) => it === kind).length;
        return spread(shapeOf(kind).read(columns[at], size), size).values();
      });
      return kinds.map((kind) => rows[found.indexOf(kind)]?.next().value as AnyRecord);
    },
    mix(lanes, value) {
      const kind = value[tag] as string;
      shapeOf(kind).mix(lanes.text(kind), value);
    },
    equal: (left, right) => left === right || (left[tag] === right[tag] && shapeOf(left[tag]).equal(left, right)),
    levels: choiceLevels(tag, kinds),
  };
  return declared as unknown as Shape<ValueOf<Kinds[keyof Kinds]>>;
}

const EMPTY: readonly never[] = Object.freeze([]);
/**
 * The longest list that is written or read. The limit keeps a corrupt length from exhausting memory. It applies to each
 * list by itself, so it doesn't depend on which records are encoded together.
 */
const MAX_LIST_ITEMS = 2 ** 20;

/**
 * Declares a field whose value is a list of items. The values of this field in several records are encoded together:
 * first the length of each list, then the items of all the lists.
 */
export function list<Item>(item: Shape<Item>): Shape<readonly Item[]> {
  const equal = (left: readonly Item[], right: readonly Item[]): boolean =>
    left === right || (left.length === right.length && left.every((it, at) => item.equal(it, right[at] as Item)));
  return {
    write(values) {
      const different = areEqual(values, equal) ? values.slice(0, 1) : values;
      const items: Item[] = [];
      for (const value of different) {
        assert(value.length <= MAX_LIST_ITEMS, 'a list can be read back');
        for (const it of value) items.push(it);
      }
      return [different.map(({ length }) => length), items.length === 0 ? ABSENT : item.write(items)];
    },
    read(column, count) {
      const [given, itemColumn] = listOf(column, 'has no list');
      const lengths = listOf(given, 'has a list without its length') as readonly number[];
      if (lengths.length !== count && lengths.length !== 1) throw damaged('does not say the lengths of all lists');
      if (!lengths.every(isListLength)) throw damaged('has a list without its length');
      const size = lengths.reduce((sum, length) => sum + length, 0);
      const items = size === 0 ? EMPTY : item.read(itemColumn, size);
      if (items.length !== size) return listsOfOneItem(items[0] as Item, lengths);
      if (lengths.length === 1) return [items];
      let next = 0;
      return lengths.map((length) => (length === 0 ? EMPTY : items.slice(next, (next += length))));
    },
    mix(lanes, value) {
      lanes.word(value.length);
      for (const it of value) item.mix(lanes, it);
    },
    equal,
    levels: listLevels(item.levels),
  };
}

function isListLength(length: number): boolean {
  return Number.isInteger(length) && length >= 0 && length <= MAX_LIST_ITEMS;
}

/** Builds lists whose items are all equal, and were therefore stored once. Lists of the same length share one array. */
function listsOfOneItem<Item>(item: Item, lengths: readonly number[]): (readonly Item[])[] {
  const byLength = new Map<number, readonly Item[]>([[0, EMPTY]]);
  return lengths.map((length) => {
    const items = byLength.get(length) ?? new Array<Item>(length).fill(item);
    byLength.set(length, items);
    return items;
  });
}

function listOf(value: unknown, problem: string): readonly unknown[] {
  if (!Array.isArray(value)) throw damaged(problem);
  return value as readonly unknown[];
}

/**
 * Caches the hash of a large immutable value, so that it isn't recomputed whenever the record that contains it changes.
 */
export function hashedOnce<Value extends object>(shape: Shape<Value>): Shape<Value> {
  const known = new WeakMap<Value, HashLanes>();
  return {
    write: (values) => shape.write(values),
    read: (column, count) => shape.read(column, count),
    levels: shape.levels,
    equal: (left, right) => shape.equal(left, right),
    mix(lanes, value) {
      let own = known.get(value);
      if (own === undefined) {
        own = new HashLanes().begin(0);
        shape.mix(own, value);
        known.set(value, own.finish());
      }
      lanes.word(own.a).word(own.b).textUnits += own.textUnits;
    },
  };
}

/** The length from which {@link encodedOnce} caches a list. For a shorter list, the cache would mostly cost memory. */
export const LONG_LIST_ITEMS = 500;

/**
 * Caches the encoding of a long immutable list, so that it isn't recomputed whenever the record that contains it is
 * measured or written. A list that was decoded keeps the column that it came from. The cache applies only when the list
 * is encoded without other lists, because different lists share their columns.
 */
export function encodedOnce<Item>(shape: Shape<readonly Item[]>): Shape<readonly Item[]> {
  const columns = new WeakMap<readonly Item[], unknown>();
  return {
    levels: shape.levels,
    mix: (lanes, value) => shape.mix(lanes, value),
    equal: (left, right) => shape.equal(left, right),
    write(values) {
      const [first] = values as readonly [readonly Item[]];
      if (first.length < LONG_LIST_ITEMS || values.some((value) => value !== first)) return shape.write(values);
      if (!columns.has(first)) columns.set(first, shape.write([first]));
      return columns.get(first);
    },
    read(column, count) {
      const values = shape.read(column, count);
      const [first] = values as readonly [readonly Item[]];
      if (values.length === 1 && first.length >= LONG_LIST_ITEMS) columns.set(first, column);
      return values;
    },
  };
}
